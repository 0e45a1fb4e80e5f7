import { compileTemplate } from '#base/template/template.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { NodeState, type Node } from '#model/node.js'
import { listPinnedBuilds, mountedIdsOf, pinnedIdsOf } from '#model/images/pinned-image.js'
import { isUpdateOver, type ServiceSpec, type TaskSpec } from '#model/service.js'
import type { ServiceNeeds, VolumeProtection } from '#model/services/service-needs.js'
import { isPlaced } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { TaskTemplateValues } from '#model/services/task-template.js'
import { listProtectedStacks, protectedStackOf } from '../stacks/rules/protection.js'
import { keptServices } from '../stacks/rules/stack-entries.js'
import type { ReadTx } from '../store/store.js'
import { isCleanupOn } from './cluster-info.js'

/** Each number is tried in each template. Names that are left over count as needed. */
const slotsMax = 1_000

/**
 * The images of all services, and the volumes of a node that a service mounts, whether it has a task there or not:
 * it may be scaled to 0, or wait for the node. A volume, and an image that no registry has, is also needed for a
 * rollback.
 */
export function serviceNeeds(tx: ReadTx, node: Node, volumes: readonly string[]): ServiceNeeds {
  const images = new Set<string>()
  const mounted = new Set<string>()
  const users = new Map<string, string>()
  const protection: VolumeProtection = { stacks: listProtectedStacks(tx), mounted: {} }
  const slots = new Set([node.id as string])
  for (const name of volumes) {
    // The slot of a volume can only be one of the numbers in its name.
    const numbers = (name.match(/\d+/g) ?? []).map((digits) => digits.replace(/^0+/, ''))
    if (slots.size < slotsMax) for (const number of numbers) slots.add(number)
    else if (numbers.some((number) => !slots.has(number))) mounted.add(name)
  }
  for (const service of tx.list('service')) {
    const { spec, previousSpec } = service
    const protectedStack = protectedStackOf(tx, spec)
    // Tasks of the previous version may start without a rollback.
    const isOpen = !isUpdateOver(service.updateStatus?.state) || !service.worked.current
    for (const one of previousSpec ? [spec, previousSpec] : [spec]) {
      const { image, mounts = [] } = one.task.container ?? {}
      if (image !== undefined && (one === spec || isOpen)) images.add(image)
      for (const { id } of listPinnedBuilds(one)) images.add(id)
      for (const { type, source } of mounts) {
        if (type === 'image') images.add(source)
        if (type !== 'volume') continue
        for (const name of namesOf(source, slots, (slot) => valuesOf(service.id, one, node, slot))) {
          mounted.add(name)
          if (one === spec) users.set(name, spec.name)
          if (protectedStack !== undefined && volumes.includes(name)) protection.mounted[name] = protectedStack
        }
      }
    }
  }
  for (const { spec } of keptServices(tx)) for (const { id } of listPinnedBuilds(spec)) images.add(id)
  for (const image of preStartImages(tx)) images.add(image)
  // After several updates that did not finish, a task may be older than both specs.
  for (const task of tx.tasksByNode(node.id))
    if (isPlaced(task) && task.spec.container) for (const image of imagesOf(task.spec)) images.add(image)
  const isOnlyHere = (name: string): boolean =>
    tx.byIdPrefix('volumeLocation', volumeLocationId(name), Infinity).every(({ nodeId }) => nodeId === node.id)
  const asked = new Set(volumes)
  const named = [...users].filter(([name]) => asked.has(name) && isOnlyHere(name))
  const copied = volumes.filter((name) => !mounted.has(name) && hasDefaultCopy(tx, node, name))
  return {
    ...(copied.length > 0 && { copied: { volumes: copied } }),
    ...(named.length > 0 && { users: { services: Object.fromEntries(named) } }),
    volumes: volumes.filter((name) => mounted.has(name)),
    images: [...images],
    ...(protection.stacks.length > 0 && { protection }),
  }
}

/** A copy on a node that is away cannot be waited for. */
function hasDefaultCopy(tx: ReadTx, node: Node, volume: string): boolean {
  const isReady = (id: string): boolean => tx.get('node', id)?.status.state === NodeState.ready
  return tx
    .standbysOfVolume(volume)
    .some(({ isDefault, primaryId, holderIds }) => isDefault && primaryId === node.id && holderIds.some(isReady))
}

/**
 * The images that the automatic cleanup leaves. Nobody has asked for it, so it also leaves those that a rollback could
 * pull again: their registry may be gone by then.
 */
export function cleanupNeeds(tx: ReadTx, node: Node): ServiceNeeds {
  const specs = new Set<TaskSpec>(keptServices(tx).map(({ spec }) => spec.task))
  for (const task of tx.tasksByNode(node.id)) if (isPlaced(task)) specs.add(task.spec)
  for (const { id, spec, previousSpec, updateStatus } of tx.list('service')) {
    specs.add(spec.task)
    if (!previousSpec) continue
    specs.add(previousSpec.task)
    // Until an update completes, a slot may keep a version that is older than both, and move here with it.
    if (updateStatus?.state !== 'completed')
      for (const task of tx.tasksByService(id)) if (task.desiredState <= TaskState.complete) specs.add(task.spec)
  }
  // A swarm that was just restored does not know the services that were deployed after its backup.
  const isRestoring = tx.list('cluster')[0]?.scheduleHold?.isHeld === true
  return {
    volumes: [],
    images: [...new Set([...specs].flatMap(imagesOf).concat(preStartImages(tx)))],
    allowsCleanup: isCleanupOn(tx) && !isRestoring,
  }
}

/** A `pre_start` runs again with each update, and its job is gone in between. Rollbacks skip it. */
function preStartImages(tx: ReadTx): string[] {
  const hooks = tx.list('service').flatMap(({ spec }) => spec.before?.preStart ?? [])
  return hooks.flatMap(({ image, fixedImage }) => fixedImage?.builds.map(({ id }) => id) ?? (image || []))
}

function imagesOf(spec: TaskSpec): string[] {
  if (!spec.container) return []
  const mounted = spec.container.mounts.filter(({ type }) => type === 'image').map(({ source }) => source)
  return [spec.container.image, ...pinnedIdsOf(spec), ...mounted, ...mountedIdsOf(spec)]
}

function namesOf(source: string, slots: ReadonlySet<string>, values: (slot: string) => TaskTemplateValues): string[] {
  if (!source.includes('{{')) return [source]
  try {
    const fillIn = compileTemplate(source, { strictFields: true })
    return [...slots].map((slot) => fillIn(values(slot)))
  } catch {
    // No task can fill it in either.
    return []
  }
}

/** Without a task's id and name: no later task mounts a volume that is named after them. */
function valuesOf(serviceId: string, spec: ServiceSpec, { id, description }: Node, slot: string): TaskTemplateValues {
  const { os = '', architecture = '' } = description?.platform ?? {}
  return {
    Service: { ID: serviceId, Name: spec.name, Labels: new Map(Object.entries(spec.labels)) },
    Task: { ID: '', Name: '', Slot: slot },
    Node: { ID: id, Hostname: description?.hostname ?? '', Platform: { OS: os, Architecture: architecture } },
  }
}
