import { listFailoverMounts } from '../data/failover.js'
import type { ServiceSpec } from '../service.js'
import { howToSet, labelInFile } from './advice.js'
import { valueOf, type Setting } from './setting.js'
import { labelSetsOf, settings, type LabelSet } from './settings.js'
import { volumeSettings } from './volume-settings.js'
import { limited } from './warnings.js'

/** A sentence for each route or protection that the service has with `old` and lacks with `next`, and how to keep it. */
export function lostSettings(old: ServiceSpec, next: ServiceSpec, isFromFile = false): string[] {
  const [before, after] = [labelSetsOf(old), labelSetsOf(next)]
  // The next deployment would undo a flag, and the client that sends whole files knows skep's keys.
  const isOnlyInFile = isFromFile && next.defaults !== undefined
  const sentences = settings.flatMap((setting) => {
    if (!setting.lost) return []
    const nextLabels = labelsWith(setting, after)
    const ending = [...labelsWith(setting, before)].filter(
      ([volume]) => setting !== volumeSettings.copies || !isCopiedByKey(next, volume),
    )
    return ending.flatMap(([volume, labels]) =>
      (setting.lost?.(valueOf(setting, labels), valueOf(setting, nextLabels.get(volume)), labels) ?? []).map(
        (what) => `${what}${volume === undefined ? '' : ` of volume ${volume}`}. ${howToKeep(setting, isOnlyInFile)}`,
      ),
    )
  })
  return limited(sentences, 'routes or protections').map((sentence) => `service ${next.name} loses ${sentence}`)
}

/** What a service does for its volumes, such as `the standby copy of volume data`. It ends with the service. */
export function volumeProtectionsOf(spec: ServiceSpec): string[] {
  return [...labelsWith(volumeSettings.copies, labelSetsOf(spec)).keys()].flatMap((volume = '') =>
    lostProtectionsOf(spec, undefined, volume).map((what) => `${what} of volume ${volume}`),
  )
}

/** The copies that a volume has with `old` and lacks with `next`, such as `the standby copy`. */
export function lostProtectionsOf(old: ServiceSpec, next: ServiceSpec | undefined, volume: string): string[] {
  if (next && isCopiedByKey(next, volume)) return []
  const { copies } = volumeSettings
  const [before, after] = [old, next].map((spec) => spec && labelsWith(copies, labelSetsOf(spec)).get(volume))
  return (before && copies.lost?.(valueOf(copies, before), valueOf(copies, after), before)) ?? []
}

/** With `x-failover`, a volume needs no label for its standby copy. */
function isCopiedByKey(spec: ServiceSpec, volume: string | undefined): boolean {
  return listFailoverMounts(spec).some(({ source }) => source === volume)
}

/** By the names of volumes. Of several mounts of a volume, one with the label counts. */
function labelsWith(setting: Setting, sets: readonly LabelSet[]): Map<string | undefined, LabelSet['labels']> {
  const found = new Map<string | undefined, LabelSet['labels']>()
  for (const { on, labels, volume } of sets)
    if (on === setting.on && found.get(volume)?.[setting.label] === undefined) found.set(volume, labels)
  return found
}

function howToKeep(setting: Setting, isOnlyInFile: boolean): string {
  const { composeKey: key } = setting
  if (isOnlyInFile) return `To keep that, put it back into ${key ? `"${key}"` : labelInFile(setting)}`
  return `To keep that, ${howToSet(setting)}`
}
