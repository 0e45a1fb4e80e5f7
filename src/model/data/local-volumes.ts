import { kindOf } from '#base/errors.js'
import type { MountSpec } from '../containers/container-spec.js'
import type { TaskId } from '../ids.js'
import type { Service, ServiceSpec, TaskSpec } from '../service.js'
import type { Task } from '../task.js'
import { fillIn, taskTemplateValues } from '../services/task-template-values.js'

export const volumeNamePattern = /^[a-zA-Z0-9][\w.-]{1,254}$/

/** The parts of a task that the names of its volumes depend on. */
export type VolumeUser = Pick<Task, 'spec' | 'serviceId' | 'serviceAnnotations' | 'slot'>

/** A named volume whose data is in a directory of the node. */
export interface LocalVolume {
  name: string
  /** Whether each slot has a name of its own, as with `{{.Task.Slot}}`. */
  isPerSlot: boolean
  readOnly: boolean
}

/** The mounts of named volumes that neither a plugin provides nor options mount from elsewhere. */
export function localVolumeMounts({ container }: TaskSpec): MountSpec[] {
  return (container?.mounts ?? []).filter(isLocalVolumeMount)
}

export function isLocalVolumeMount({ type, source, volume }: MountSpec): boolean {
  const { name = '', options = {} } = volume?.driver ?? {}
  return type === 'volume' && source !== '' && ['', 'local'].includes(name) && !options['type'] && !options['device']
}

/** A mount's source with its templates filled in. Undefined if it is empty, or depends on the task's id or node. */
export function lastingSourceOf(task: VolumeUser, source: string): Omit<LocalVolume, 'readOnly'> | undefined {
  if (!source.includes('{{')) return source === '' ? undefined : { name: source, isPerSlot: false }
  const name = volumeName(source, task, 'a')
  if (name === '' || name !== volumeName(source, task, 'b')) return undefined
  return { name, isPerSlot: name !== volumeName(source, { ...task, slot: task.slot + 1 }, 'a') }
}

/** The local volumes of a task that its successor needs too. A name with the task's id or its node is not among them. */
export function localVolumesOf(task: VolumeUser): LocalVolume[] {
  const volumes = new Map<string, LocalVolume>()
  for (const { source, readOnly } of localVolumeMounts(task.spec)) {
    const lasting = lastingSourceOf(task, source)
    if (!lasting) continue
    const { name, isPerSlot } = lasting
    volumes.set(name, { name, isPerSlot, readOnly: readOnly && (volumes.get(name)?.readOnly ?? true) })
  }
  return [...volumes.values()]
}

/** A task that the service would create for the slot, as far as its volumes are concerned. */
export function volumeUserOf({ id, spec }: Pick<Service, 'id' | 'spec'>, slot: number): VolumeUser {
  return { spec: spec.task, serviceId: id, serviceAnnotations: { name: spec.name, labels: spec.labels }, slot }
}

/** The number of slots of a service or job. Undefined for a global one, whose tasks never change their node. */
export function slotCountOf({ mode }: Pick<ServiceSpec, 'mode'>): number | undefined {
  if (mode.kind === 'replicated') return mode.replicas
  return mode.kind === 'replicatedJob' ? mode.totalCompletions : undefined
}

/** The name for a task and a node that have `mark` for all their own values. Empty if the node will reject it. */
function volumeName(source: string, task: VolumeUser, mark: string): string {
  const marked = { ...task, id: mark as TaskId, nodeId: '' as const, annotations: { name: '', labels: {} } }
  const node = { id: mark, hostname: mark, platform: { os: mark, architecture: mark } }
  try {
    return fillIn(source, taskTemplateValues(marked, node))
  } catch (thrown) {
    if (kindOf(thrown) !== 'invalid') throw thrown
    return ''
  }
}

/** The volume that a mount gives to a slot. Undefined unless it is local and outlives its task. */
export function volumeOfMount(
  service: Pick<Service, 'id' | 'spec'>,
  mount: MountSpec,
  slot: number,
): LocalVolume | undefined {
  const isLocal = service.spec.task.container !== undefined && isLocalVolumeMount(mount)
  const lasting = isLocal ? lastingSourceOf(volumeUserOf(service, slot), mount.source) : undefined
  return lasting && { name: lasting.name, isPerSlot: lasting.isPerSlot, readOnly: mount.readOnly }
}
