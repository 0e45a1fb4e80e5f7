import { invalid } from '#base/errors.js'
import { backupSeriesLabel } from './volume-backup.js'
import type { MountSpec } from '../containers/container-spec.js'
import type { TaskSpec } from '../service.js'

/** The labels of a volume that schedule its backups. */
export const BackupLabel = {
  schedule: 'skep.backup.schedule',
  repository: 'skep.backup.to',
  keep: 'skep.backup.keep',
  /** Only in the mount of a service. */
  secret: 'skep.backup.secret',
  /** Only on a volume that no service describes. */
  credentialsFile: 'skep.backup.credentials-file',
} as const

/** For how many seconds a copy of the volume may pause containers. It can be changed on an existing volume. */
export const maxPauseLabel = 'skep.max-pause-seconds'
/** The limit without that label, and for a freeze that is not for a copy. */
export const defaultPauseMaxMs = 30_000

/** The schedule that stands for none, whatever the other labels say. */
export const scheduleOff = 'off'

export type Labels = Readonly<Record<string, string>>

/** True for a misspelt one too, so that it is refused instead of ignored. */
export function isBackupLabel(key: string): boolean {
  return /^skep[._-]backup/i.test(key) && key !== backupSeriesLabel
}

export function backupLabelsOf(labels: Labels | null | undefined): Record<string, string> {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([key]) => isBackupLabel(key)))
}

export function withoutBackupLabels(labels: Labels | undefined): Record<string, string> {
  return Object.fromEntries(Object.entries(labels ?? {}).filter(([key]) => !isBackupLabel(key)))
}

export function asksForBackups(labels: Labels = {}): boolean {
  return Object.keys(labels).some(isBackupLabel) && labels[BackupLabel.schedule] !== scheduleOff
}

/** Whether a mount asks for backups of its own. A schedule alone says when its stack's backups take the volume. */
export function hasOwnRepository(labels: Labels = {}): boolean {
  return asksForBackups(labels) && Object.keys(labels).some((key) => isBackupLabel(key) && key !== BackupLabel.schedule)
}

export function mountsWithBackups({ container }: TaskSpec): MountSpec[] {
  return (container?.mounts ?? []).filter(({ volume }) => hasOwnRepository(volume?.labels))
}

/** The value of `maxPauseLabel`. `where` follows the label's name in the error. Throws `invalid`. */
export function parseMaxPauseMs(text: string, where = ''): number {
  const seconds = Number(text)
  if (seconds > 0 && seconds <= 86_400) return seconds * 1000
  throw invalid(`the label ${maxPauseLabel}${where} must be a number above 0, up to 86400: ${JSON.stringify(text)}`)
}
