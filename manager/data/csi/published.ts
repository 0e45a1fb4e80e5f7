import { deepEqual } from '#model/schema/equality.js'
import { storageDriverOn } from '#model/node.js'
import { clusterMounts, isPlaced, type Task } from '#model/task.js'
import { hasOneWritingNode, PublishState, VolumeAvailability, type Volume, type VolumePublish } from '#model/volume.js'
import { rejectTask } from '../../orchestrator/rules/reject-task.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** The tasks that may use the volume on their nodes. */
function usersOf(tx: ReadTx, volumeId: string): Task[] {
  return tx.tasksUsing('volume', volumeId).filter(isPlaced)
}

function writesTo(task: Task, volumeId: string): boolean {
  const chosen = task.volumes?.attachments.find(({ id }) => id === volumeId)
  return clusterMounts(task).some(({ target, readOnly }) => target === chosen?.target && !readOnly)
}

/** How the nodes get a volume to which only one of them may write. */
interface WritingPlan {
  /** Attachments that have to end before the writer's node gets the volume, although tasks use them. */
  blocking: VolumePublish[]
  /** The writer's node, while it has to wait for them. */
  waiting?: string
  isReadOnly(nodeId: string): boolean
}

/**
 * CSI cannot change an attachment, so one in the wrong mode is made again. That happens only when a writer needs it: a
 * node that a writer has left keeps its attachment for its readers until then.
 */
function planWriting(tx: ReadTx, volume: Volume, users: readonly Task[]): WritingPlan {
  if (!hasOneWritingNode(volume.spec.accessMode)) return { blocking: [], isReadOnly: () => false }
  const writer = users.find((task) => writesTo(task, volume.id))?.nodeId
  const isReadOnly = (nodeId: string): boolean => nodeId !== writer && tx.get('node', nodeId) !== undefined
  const own = volume.published.find(({ nodeId }) => nodeId === writer)
  if (writer === undefined || (own && !own.readOnly)) return { blocking: [], isReadOnly }
  // Readers on a node that was removed would get a writable attachment again.
  const canEnd = (nodeId: string): boolean => isReadOnly(nodeId) || !users.some((task) => task.nodeId === nodeId)
  const blocking = volume.published.filter((entry) => entry === own || (!entry.readOnly && canEnd(entry.nodeId)))
  return { blocking, ...(blocking.length > 0 && { waiting: writer }), isReadOnly }
}

/** Where the volume has to be, given the tasks that use it. */
function wantedPublications(tx: ReadTx, volume: Volume, users: readonly Task[], plan: WritingPlan): VolumePublish[] {
  const needed = new Set(users.map(({ nodeId }) => nodeId))
  const present = volume.published.map((entry): VolumePublish => {
    const next = (state: PublishState): VolumePublish => ({ ...entry, state, message: '' })
    const { nodeId, state } = entry
    // Nobody can unmount it on a node that is gone.
    if (!tx.get('node', nodeId))
      return state === PublishState.pendingUnpublish ? entry : next(PublishState.pendingUnpublish)
    if (needed.has(nodeId) && !plan.blocking.includes(entry)) return entry
    if (state === PublishState.published) return next(PublishState.pendingNodeUnpublish)
    // The call may have had its effect before anyone recorded it.
    return state === PublishState.pendingPublish ? next(PublishState.pendingUnpublish) : entry
  })
  const added = [...needed].flatMap((nodeId): VolumePublish[] => {
    const node = tx.get('node', nodeId)
    if (!node || nodeId === plan.waiting || present.some((entry) => entry.nodeId === nodeId)) return []
    const csiNodeId = storageDriverOn(node, volume.spec.driver.name)?.nodeId ?? ''
    const entry = { nodeId: node.id, csiNodeId, state: PublishState.pendingPublish, publishContext: {}, message: '' }
    return [plan.isReadOnly(nodeId) ? { ...entry, readOnly: true } : entry]
  })
  return [...present, ...added]
}

/** Brings the list of a volume's nodes up to date, and ends the tasks that have to leave it. */
export function settle(tx: WriteTx, volumeId: string, nowMs: number): void {
  const volume = tx.get('volume', volumeId)
  if (!volume) return
  const users = usersOf(tx, volumeId)
  const plan = planWriting(tx, volume, users)
  const ending = new Set<string>(
    plan.blocking.flatMap(({ nodeId, state }) => (state === PublishState.published ? nodeId : [])),
  )
  for (const task of users) {
    const reject = (err: string): void =>
      rejectTask(tx, task, { message: 'task rejected by volume enforcer', err }, nowMs)
    if (volume.spec.availability === VolumeAvailability.drain) reject('attached to volume which is being drained')
    else if (ending.has(task.nodeId) && !writesTo(task, volumeId))
      reject(`CSI volume ${volume.spec.name} is attached again, because its writer moves`)
  }
  const published = wantedPublications(tx, volume, users, plan)
  if (deepEqual(published, volume.published)) return
  tx.update('volume', { ...volume, published })
}
