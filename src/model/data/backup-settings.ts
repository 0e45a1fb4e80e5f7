import { invalid, messageOf } from '#base/errors.js'
import { asksForBackups, BackupLabel, isBackupLabel, scheduleOff, type Labels } from './backup-labels.js'
import { parseRepository } from './backup-repository.js'
import { parseSchedule } from '../jobs/cron.js'

/** What the labels of a volume say about its backups. */
export interface BackupSettings {
  schedule: string
  repository: string
  /** 0 keeps all. */
  keep: number
  /** The name of a secret, or the path of a file. */
  credentialsFrom: string
}

/** Whether the labels are in the mount of a service, or on a volume of one host. */
export type LabelPlace = 'service' | 'host'

/** Undefined if the labels ask for no backups. Throws `invalid` with the right form. */
export function parseBackupLabels(volume: string, labels: Labels, place: LabelPlace): BackupSettings | undefined {
  try {
    return asksForBackups(labels) ? readSettings(labels, place) : undefined
  } catch (thrown) {
    throw invalid(`volume ${volume}: ${messageOf(thrown)}`, thrown)
  }
}

function readSettings(labels: Labels, place: LabelPlace): BackupSettings {
  const known: readonly string[] = Object.values(BackupLabel)
  const unknown = Object.keys(labels).find((key) => isBackupLabel(key) && !known.includes(key))
  if (unknown !== undefined) throw invalid(`unknown label ${unknown}: use ${known.join(', ')}`)
  const need = (key: string, example: string): string => {
    if (!labels[key]) throw invalid(`backups need the label ${key}, as in ${key}=${example}`)
    return labels[key]
  }
  const schedule = need(BackupLabel.schedule, `@daily, or ${scheduleOff}`)
  parseSchedule(schedule)
  const repository = parseRepository(need(BackupLabel.repository, '/mnt/backups')).text
  const keepText = labels[BackupLabel.keep]
  const keep = keepText === undefined ? 0 : parseKeep(keepText)
  const { secret, credentialsFile } = BackupLabel
  if (place === 'service' && credentialsFile in labels)
    throw invalid(`a service takes the credentials from a secret: use ${secret} instead of ${credentialsFile}`)
  if (place === 'host' && secret in labels)
    throw invalid(`only the mount of a service can name a secret: put the labels there, or use ${credentialsFile}`)
  const credentialsFrom =
    place === 'service' ? need(secret, 'NAME') : parseCredentialsFile(need(credentialsFile, '/etc/skep/restic.env'))
  return { schedule, repository, keep, credentialsFrom }
}

export function parseKeep(text: string): number {
  if (/^[1-9]\d{0,5}$/.test(text)) return Number(text)
  throw invalid(`${BackupLabel.keep} must be a number from 1, as in ${BackupLabel.keep}=7: leave it out to keep all`)
}

export function parseCredentialsFile(path: string): string {
  if (path.startsWith('/')) return path
  throw invalid(`${BackupLabel.credentialsFile} must be an absolute path on the daemon's host`)
}
