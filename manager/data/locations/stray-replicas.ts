/*
 * Replicas that were spread over the nodes before they shared their data have one volume of a name on each node. Nothing
 * can merge those. So a replica that is not on its service's node gets a record of its own, which keeps it with its data.
 */
import { groupBy } from '#base/group.js'
import { strayLocationId, volumeLocationId, type VolumeLocation } from '#model/data/volume-location.js'
import { hasEnded } from '#model/data/volume-move.js'
import { nodeName } from '#model/node.js'
import type { Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { tasksUsingVolumes } from '../rules/moving-tasks.js'
import { listSplitLocations } from '../rules/split-volumes.js'
import { holdersMax, lastStarted, ownLocation, runsAwayFrom } from '../rules/volume-homes.js'

/** The replica whose node becomes the service's: the lowest, unless another is where other services have the volume. */
export function chooseFirstReplica(tx: ReadTx, volume: string, tasks: readonly Task[]): Task | undefined {
  const records = tx.byIdPrefix('volumeLocation', volumeLocationId(volume), holdersMax)
  const replicas = lastOfEachSlot(tasks)
  return replicas.find((task) => records.some(({ nodeId }) => nodeId === task.nodeId)) ?? replicas[0]
}

/** Once the service has had a record, a task that has ended elsewhere may only be older than a move, and does not count. */
export function recordStrays(
  tx: WriteTx,
  service: Service,
  volume: string,
  tasks: readonly Task[],
  isFirstRecord: boolean,
): void {
  const { id: serviceId, spec } = service
  const home = ownLocation(tx, service, volume)
  const hasReplicas = spec.mode.kind === 'replicated' && spec.mode.replicas > 1 && !service.runs
  for (const task of lastOfEachSlot(tasks)) {
    const id = strayLocationId(volume, spec.name, task.slot)
    const [stray, node] = [tx.get('volumeLocation', id), tx.get('node', task.nodeId)]
    if (stray) {
      if (stray.nodeId === home?.nodeId) tx.remove('volumeLocation', id)
      else if (stray.serviceId !== serviceId) tx.update('volumeLocation', { ...stray, serviceId })
    } else if (home && home.kind !== 'mounted' && node && hasReplicas) {
      if (isFirstRecord ? node.id === home.nodeId : !runsAwayFrom(tx, home, task)) continue
      const place = { slot: task.slot, nodeId: node.id, nodeName: nodeName(node), kind: 'unchecked' as const }
      tx.create('volumeLocation', { id, volume, serviceId, serviceName: spec.name, ...place })
    }
  }
}

/** Whether the record's tasks can do without it, now that its volume is gone: the rest of a split volume is elsewhere. */
export function isSurplus(tx: ReadTx, record: VolumeLocation): boolean {
  return (
    tx.movesOfVolume(record.volume).every(hasEnded) &&
    tasksUsingVolumes(tx, record.nodeId, [record.volume]).length === 0 &&
    listSplitLocations(tx, record).length > 0
  )
}

function lastOfEachSlot(tasks: readonly Task[]): Task[] {
  const slots = [...groupBy(tasks, ({ slot }) => slot).values()]
  return slots.flatMap((ofSlot) => lastStarted(ofSlot) ?? []).sort((a, b) => a.slot - b.slot)
}
