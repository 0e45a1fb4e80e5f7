import { localVolumeMounts, slotCountOf, type LocalVolume } from '#model/data/local-volumes.js'
import { strayLocationId, volumeLocationId, type VolumeLocation } from '#model/data/volume-location.js'
import { volumePolicyOf } from '#model/data/volume-policy.js'
import type { NodeId } from '#model/ids.js'
import { nodeName } from '#model/node.js'
import type { Service } from '#model/service.js'
import { replicasShareData } from '#model/stacks/task-groups.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { chooseFirstReplica, recordStrays } from './stray-replicas.js'
import { batch } from '../../store/batch.js'
import type { Steps } from '../../store/steps.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { stopsForMove } from '../rules/moving-volumes.js'
import {
  boundVolumes,
  hasStarted,
  holdersMax,
  isOfReplicatedService,
  lastStarted,
  ownLocation,
} from '../rules/volume-homes.js'

/** Records on which node services use their local volumes. It reads that from the tasks. */
class LocationRecorder implements LoopHandler {
  readonly name = 'volume location recorder'
  /** The slots to look at, by service id. */
  private readonly due = new Map<string, Set<number>>()

  constructor(private readonly deps: LoopDeps) {}

  reset(): void {
    this.due.clear()
  }

  *read(tx: ReadTx): Steps {
    for (const services of tx.listInParts('service')) {
      for (const service of services) this.noteService(tx, service)
      yield
    }
  }

  observe(change: StoreChange): void {
    if (change.table === 'task' && change.action === 'update') {
      const { old, object: task } = change
      // Scaling down to one replica shows in the desired states of the other slots.
      const isStep = old.status.state !== task.status.state || old.desiredState !== task.desiredState
      if (isStep || localVolumeMounts(old.spec).length !== localVolumeMounts(task.spec).length) this.noteTask(task)
    } else if (change.table === 'service' && change.action === 'remove') {
      this.due.delete(change.object.id)
    } else if (change.table === 'service' && change.old && change.old.specVersion !== change.object.specVersion) {
      this.noteService(this.deps.store.view(), change.object)
    }
  }

  async run(): Promise<void> {
    const { store } = this.deps
    if (this.due.size === 0) return
    const slots = [...this.due].flatMap(([serviceId, some]) => {
      const service = store.view().get('service', serviceId)
      // Right after scaling down, an only replica may have thousands of slots. One look covers them all.
      return (service && hasOnePlace(service) ? [undefined] : [...some]).map((slot) => ({ serviceId, slot }))
    })
    this.due.clear()
    await batch(store, slots, (tx, { serviceId, slot }) => {
      const service = tx.get('service', serviceId)
      // If it was scaled meanwhile, that change makes it due again.
      if (service && hasOnePlace(service) === (slot === undefined))
        recordUses(tx, service, slot === undefined ? tx.tasksByService(serviceId) : tx.tasksBySlot(serviceId, slot))
    })
  }

  private noteService(tx: ReadTx, service: Service): void {
    const specs = [service.spec, ...(service.previousSpec ? [service.previousSpec] : [])]
    if (specs.some(({ task }) => localVolumeMounts(task).length > 0))
      for (const task of tx.tasksByService(service.id)) this.noteTask(task)
  }

  private noteTask({ serviceId, slot, spec, status }: Task): void {
    if (slot > 0 && status.state >= TaskState.running && localVolumeMounts(spec).length > 0)
      this.due.set(serviceId, (this.due.get(serviceId) ?? new Set<number>()).add(slot))
  }
}

/** Whether several slots may have used one volume, so that they have to be looked at together. */
function hasOnePlace({ spec }: Service): boolean {
  return (slotCountOf(spec) ?? 0) <= 1 || replicasShareData(spec)
}

function recordUses(tx: WriteTx, service: Service, candidates: readonly Task[]): void {
  const users = new Map<string, { volume: LocalVolume; tasks: Task[] }>()
  for (const task of candidates) {
    // Slots that are being removed by scaling down must not be taken for the one that stays.
    if (task.nodeId === '' || task.desiredState === TaskState.remove) continue
    for (const volume of boundVolumes(tx, service, task)) {
      const entry = users.get(volume.name) ?? { volume, tasks: [] }
      users.set(volume.name, entry)
      entry.tasks.push(task)
    }
  }
  for (const { volume, tasks } of users.values()) {
    const atHome = tasks.filter(
      ({ slot }) => !tx.get('volumeLocation', strayLocationId(volume.name, service.spec.name, slot)),
    )
    const isShared = !volume.isPerSlot && replicasShareData(service.spec)
    const isNew = ownLocation(tx, service, volume.name) === undefined
    if (isShared && (slotCountOf(service.spec) ?? 0) > 1) {
      const first = isNew ? chooseFirstReplica(tx, volume.name, atHome) : undefined
      if (first) recordUse(tx, service, volume, first)
    } else {
      const wantedSlots = new Set(atHome.filter(isRunningOrAboutTo).map((task) => task.slot))
      const last = wantedSlots.size <= 1 ? lastStarted(atHome) : undefined
      if (last) recordUse(tx, service, volume, last)
    }
    if (isShared) recordStrays(tx, service, volume.name, tasks, isNew)
  }
}

/** A record follows the data: to a task that was allowed to start on another node. */
function recordUse(tx: WriteTx, service: Service, { name: volume, readOnly }: LocalVolume, task: Task): void {
  const id = volumeLocationId(volume, service.spec.name)
  const old = tx.get('volumeLocation', id)
  const own = ownLocation(tx, service, volume)
  const node = tx.get('node', task.nodeId)
  if (own?.nodeId === task.nodeId && own.slot === task.slot) return
  if (own && !(hasStarted(task) && (isRunningOrAboutTo(task) || task.meta.createdAtMs > own.meta.updatedAtMs))) return
  // The times above may come from the clocks of two leaders. A task from before a move must never undo it.
  const isLeftByMove = tx
    .movesOfVolume(volume)
    .some((move) => move.sourceId === task.nodeId && move.targetId === own?.nodeId)
  // A new leader may look here before it has told the task to stop.
  if (isLeftByMove && (!isRunningOrAboutTo(task) || stopsForMove(tx, task))) return
  if (!old && volumePolicyOf(service.spec) === 'fresh') return
  const location = {
    id,
    volume,
    serviceId: service.id,
    serviceName: service.spec.name,
    slot: task.slot,
    nodeId: task.nodeId as NodeId,
    nodeName: node ? nodeName(node) : task.nodeId,
    kind: own?.nodeId === task.nodeId ? own.kind : 'unchecked',
    ...(old?.nodeId === task.nodeId && old.data && { data: old.data }),
    ...(old?.protectedBy && { protectedBy: old.protectedBy }),
  }
  if (old) tx.update('volumeLocation', { ...location, meta: old.meta })
  else tx.create('volumeLocation', location)
  if (old && old.nodeId !== task.nodeId && !readOnly && service.spec.mode.kind === 'replicated')
    moveFollowers(tx, old, location)
}

/** Jobs and removed services that used the volume on the node which a service has left must not lead back to the old copy. */
function moveFollowers(
  tx: WriteTx,
  from: VolumeLocation,
  { nodeId, nodeName: name }: Pick<VolumeLocation, 'nodeId' | 'nodeName'>,
): void {
  for (const { data: _, ...record } of tx.byIdPrefix('volumeLocation', volumeLocationId(from.volume), holdersMax))
    if (record.nodeId === from.nodeId && !isOfReplicatedService(tx, record))
      tx.update('volumeLocation', { ...record, nodeId, nodeName: name, kind: 'unchecked' })
}

function isRunningOrAboutTo({ desiredState, status }: Task): boolean {
  return desiredState <= TaskState.complete && status.state <= TaskState.running
}

/** The loop that records where local volumes are. Start it while leading. */
export function locationRecorderLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, LocationRecorder)
}
