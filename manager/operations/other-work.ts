/* The operations that leave a stack's code as it is. */
import { rfc3339 } from '#base/clock.js'
import { asSentence } from '#base/sentence.js'
import { nameAuthor } from '#model/access/actor.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { OperationJson } from '#model/stacks/stack-operations.js'
import { explainLackOfRoom } from '../stack-copies/rules/snapshot-parts.js'
import { isOfCommand, momentIdOf } from '../stack-copies/rules/snapshots.js'
import type { ReadTx } from '../store/store.js'
import { listActivities, type Activity } from '../stacks/rules/operations/activities.js'
import { describeActivity } from '../stacks/rules/operations/activity-text.js'

const kinds = {
  'awaited-backup': 'recovery',
  recovery: 'recovery',
  move: 'move',
  build: 'build',
  backup: 'backup',
  test: 'test',
} as const

const progressOf = (DoneBytes = 0, TotalBytes = 0): Pick<OperationJson, 'Progress'> =>
  TotalBytes > 0 ? { Progress: { DoneBytes: Math.min(DoneBytes, TotalBytes), TotalBytes } } : {}

/** Only while they run. Their results are in the stack's status, and a failure is a problem of the swarm. */
export function listOtherWork(tx: ReadTx, stack: string): OperationJson[] {
  return (Object.keys(kinds) as (keyof typeof kinds)[]).flatMap((kind) =>
    listActivities(tx, { stack }, [kind]).map((activity) => ({
      ID: kind,
      Kind: kinds[kind],
      State: 'running' as const,
      Message: asSentence(describeActivity(activity)),
      ...measureActivity(tx, activity),
    })),
  )
}

function measureActivity(tx: ReadTx, activity: Activity): Pick<OperationJson, 'Progress'> {
  if (activity.kind === 'move') return progressOf(activity.move.copiedBytes, activity.move.totalBytes)
  const progress = activity.kind === 'backup' ? tx.get('stackBackup', activity.stack)?.progress : undefined
  return progressOf(progress?.doneBytes, progress?.totalBytes)
}

/** The newest of a stack's snapshots that a user has asked for. */
export function describeRequestedSnapshot(snapshots: readonly StackSnapshot[]): OperationJson | undefined {
  const snapshot = snapshots
    .filter((one) => one.cause === 'request' && !isOfCommand(one))
    .sort((a, b) => a.meta.createdAtMs - b.meta.createdAtMs)
    .at(-1)
  if (!snapshot || snapshot.state === 'gone') return undefined
  const { stack, state, error, description, meta } = snapshot
  const common = { ID: momentIdOf(snapshot), Kind: 'snapshot', By: nameAuthor(snapshot.actor) } as const
  if (state === 'taking')
    return {
      ...common,
      State: 'running',
      Message: `Taking a snapshot of ${stack}…${error && ` Waiting: ${error}`}`,
      Time: rfc3339(meta.createdAtMs),
      ...progressOf(snapshot.copiedBytes, description.bytes),
    }
  const failure = (Message: string): OperationJson => ({
    ...common,
    State: 'failed',
    Message,
    Time: rfc3339(state === 'kept' ? description.timeMs : meta.updatedAtMs),
  })
  if (state === 'failed') return failure(`No snapshot of ${stack} was taken. ${asSentence(error)}`)
  const lack = explainLackOfRoom(description)
  if (lack !== '') return failure(`The snapshot of ${stack} is not complete, because ${lack}.`)
  return { ...common, State: 'done', Message: `Took a snapshot of ${stack}.`, Time: rfc3339(description.timeMs) }
}
