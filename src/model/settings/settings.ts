import { backupSettings } from './backup-settings.js'
import { containerSettings } from './container-settings.js'
import { failoverSettings } from './failover-settings.js'
import { scheduleSettings } from './schedule-settings.js'
import { serviceSettings } from './service-settings.js'
import type { Carrier, Setting } from './setting.js'
import { volumeSettings } from './volume-settings.js'
import type { Labels } from '../data/backup-labels.js'
import type { ServiceSpec } from '../service.js'

export const settings: readonly Setting[] = [
  serviceSettings,
  scheduleSettings,
  backupSettings,
  failoverSettings,
  containerSettings,
  volumeSettings,
].flatMap((group) => Object.values<Setting>(group))

const byLabel = new Map(settings.map((setting) => [setting.label, setting]))
const families = settings.filter(({ label }) => label.endsWith('.'))

/** The setting that a label belongs to, on whatever object it is. */
export function findSetting(label: string): Setting | undefined {
  return byLabel.get(label) ?? families.find((family) => label.startsWith(family.label))
}

/** The labels of one object in a service's spec. */
export interface LabelSet {
  on: Carrier
  labels: Labels
  /** For a volume, its name in messages. */
  volume?: string
}

export function labelSetsOf({ labels, task: { container } }: Pick<ServiceSpec, 'labels' | 'task'>): LabelSet[] {
  return [
    { on: 'service', labels },
    { on: 'container', labels: container?.labels ?? {} },
    ...(container?.mounts ?? []).flatMap(({ source, target, volume }): LabelSet[] =>
      volume ? [{ on: 'volume', labels: volume.labels, volume: source || `at ${target}` }] : [],
    ),
  ]
}

/** A setting on the object where it takes effect. */
export interface SettingUse extends LabelSet {
  setting: Setting
  label: string
  text: string
}

export function usesIn(sets: readonly LabelSet[]): SettingUse[] {
  return sets.flatMap((set) =>
    Object.entries(set.labels).flatMap(([label, text]) => {
      const setting = findSetting(label)
      return setting?.on === set.on ? [{ ...set, setting, label, text }] : []
    }),
  )
}

/** Whether a job that skep derives from a service gets this label of the service. */
export function isInherited(label: string): boolean {
  return findSetting(label)?.isNotInherited !== true
}

/** The text that is stored for a value of a flag or Compose key. Undefined if the value removes the label. */
export function labelTextFor(setting: Setting, typed: string): string | undefined {
  const text = setting.respell?.(typed) ?? typed
  return setting.isRemovedBy?.(text) ? undefined : text
}

/** The labels in their stored spelling. */
export function respellLabels(on: Carrier, labels: Labels): Record<string, string> {
  const respelled = usesIn([{ on, labels }]).map(({ setting, label, text }): [string, string] => [
    label,
    setting.respell?.(text) ?? text,
  ])
  return { ...labels, ...Object.fromEntries(respelled) }
}

/** The spec with all its settings in their stored spelling. */
export function respellSpec(spec: ServiceSpec): ServiceSpec {
  const labels = respellLabels('service', spec.labels)
  const { container } = spec.task
  if (!container) return { ...spec, labels }
  const mounts = container.mounts.map((mount) =>
    mount.volume
      ? { ...mount, volume: { ...mount.volume, labels: respellLabels('volume', mount.volume.labels) } }
      : mount,
  )
  const respelled = { ...container, labels: respellLabels('container', container.labels), mounts }
  return { ...spec, labels, task: { ...spec.task, container: respelled } }
}
