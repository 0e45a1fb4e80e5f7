import { asksForBackups, hasOwnRepository, scheduleOff } from '../data/backup-labels.js'
import { parseSchedule } from '../jobs/cron.js'
import type { ServiceSpec } from '../service.js'
import { howToSet, labelInFile } from './advice.js'
import { valueOf, type Setting } from './setting.js'
import { labelSetsOf, settings, type LabelSet } from './settings.js'
import { volumeSettings } from './volume-settings.js'
import { limited } from './warnings.js'

const sampledRunsMax = 30

/** A sentence for each route or protection that the service has with `old` and lacks with `next`, and how to keep it. */
export function lostSettings(old: ServiceSpec, next: ServiceSpec, isFromFile = false): string[] {
  const [before, after] = [labelSetsOf(old), labelSetsOf(next)]
  // The next deployment would undo a flag, and the client that sends whole files knows skep's keys.
  const isOnlyInFile = isFromFile && next.defaults !== undefined
  const sentences = settings.flatMap((setting) => {
    if (!setting.lost) return []
    const nextLabels = labelsWith(setting, after)
    return [...labelsWith(setting, before)].flatMap(([volume, labels]) =>
      (setting.lost?.(valueOf(setting, labels), valueOf(setting, nextLabels.get(volume)), labels) ?? []).map(
        (what) => `${what}${volume === undefined ? '' : ` of volume ${volume}`}. ${howToKeep(setting, isOnlyInFile)}`,
      ),
    )
  })
  return limited(sentences, 'routes or protections').map((sentence) => `service ${next.name} loses ${sentence}`)
}

/** What a service does for its volumes, such as `the scheduled backups of volume data`. It ends with the service. */
export function volumeProtectionsOf(spec: ServiceSpec): string[] {
  const { backupSchedule, copies } = volumeSettings
  return [backupSchedule, copies].flatMap((setting: Setting) =>
    [...labelsWith(setting, labelSetsOf(spec))].flatMap(([volume, labels]) =>
      (setting.lost?.(valueOf(setting, labels), undefined, labels) ?? []).map((what) => `${what} of volume ${volume}`),
    ),
  )
}

/** The backups and copies that a volume has with `old` and lacks with `next`, such as `the standby copy`. */
export function lostProtectionsOf(
  old: ServiceSpec,
  next: ServiceSpec | undefined,
  volume: string,
  compared: readonly Setting[] = [volumeSettings.backupSchedule, volumeSettings.backupKeep, volumeSettings.copies],
): string[] {
  const lost = compared.flatMap((setting) => {
    const [before, after] = [old, next].map((spec) => spec && labelsWith(setting, labelSetsOf(spec)).get(volume))
    return (before && setting.lost?.(valueOf(setting, before), valueOf(setting, after), before)) ?? []
  })
  if (lost.length > 0 || !next) return lost
  // The estimates are rough, so a schedule that only moves its runs must pass.
  const isShorter = backupSpanMs(next, volume) <= backupSpanMs(old, volume) / 2
  return isShorter ? ['the older backups'] : []
}

/** About how far back the kept backups reach. NaN if the volume has no schedule, or keeps all. */
function backupSpanMs(spec: ServiceSpec, volume: string): number {
  const { backupSchedule, backupKeep } = volumeSettings
  const labels = labelsWith(backupSchedule, labelSetsOf(spec)).get(volume)
  const [text = scheduleOff, keep] = [valueOf(backupSchedule, labels), valueOf(backupKeep, labels)]
  if (text === scheduleOff || keep === undefined) return NaN
  const schedule = parseSchedule(text)
  const runs = Math.min(keep, sampledRunsMax)
  const firstMs = schedule.nextAfter(0)
  let lastMs = firstMs
  for (let run = 0; run < runs && lastMs < Infinity; run++) lastMs = schedule.nextAfter(lastMs)
  return ((lastMs - firstMs) / runs) * keep
}

/** By the names of volumes. Of several mounts of a volume, one with the label counts. */
function labelsWith(setting: Setting, sets: readonly LabelSet[]): Map<string | undefined, LabelSet['labels']> {
  const found = new Map<string | undefined, LabelSet['labels']>()
  // A schedule without a repository makes no backups of its own.
  const counts = ({ labels }: LabelSet): boolean =>
    setting !== volumeSettings.backupSchedule || !asksForBackups(labels) || hasOwnRepository(labels)
  for (const { on, labels, volume } of sets.filter(counts))
    if (on === setting.on && found.get(volume)?.[setting.label] === undefined) found.set(volume, labels)
  return found
}

function howToKeep(setting: Setting, isOnlyInFile: boolean): string {
  const { composeKey: key } = setting
  if (isOnlyInFile) return `To keep that, put it back into ${key ? `"${key}"` : labelInFile(setting)}`
  const forDocker = key ? `. "docker stack deploy" ignores "${key}", and needs ${labelInFile(setting)}` : ''
  return `To keep that, ${howToSet(setting)}${forDocker}`
}
