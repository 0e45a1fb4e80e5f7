import { boundedMessageOf } from '#base/bounded-text.js'
import { TimeLimit } from '#base/clock.js'
import { errorCodeOf, kindOf, unavailable } from '#base/errors.js'
import type { KeepSelection, SkippedSource, SourceSelection } from '#model/backups/backup-jobs.js'
import { toLayerSource } from '#model/backups/saved-layers.js'
import type { LeftOut, SavedGroup } from '#model/backups/stack-backup.js'
import type { SnapshotCause, StackSnapshot } from '#model/backups/stack-snapshot.js'
import { NodeState } from '#model/node.js'
import type { AskDeps } from '#model/questions/question.js'
import { explainRefusal } from '../../stacks/rules/operations/turns.js'
import { runBackupJob } from './node-jobs.js'
import {
  describeForSnapshot,
  listGaps,
  listSkippedMounts,
  listSnapshotData,
  type SnapshotContents,
} from './snapshot-contents.js'
import { explainUselessRest, skipAll } from './snapshot-parts.js'
import { hasDatabase } from './snapshot-reach.js'
import { listExpendable } from './snapshot-retention.js'
import { explainTooLarge, listSnapshotNodes } from './snapshots.js'
import type { IncludedData } from './stack-data.js'
import type { ReadTx, Store } from '../../store/store.js'

/** A plan waits this long for a node that is still counting files. The snapshot itself checks the room again. */
const checkTimeoutMs = 10_000

export interface SnapshotCheck {
  /** Each says why no snapshot can be taken. */
  obstacles: string[]
  leftOut: LeftOut[]
  bytes: number
  /** False if the nodes have none of the volumes. */
  hasData: boolean
  /** Some data has no room, and nothing else is in the way. */
  lacksOnlyRoom?: boolean
}

/**
 * Asks the nodes whether a snapshot of the stack fits, and changes nothing. If only a part fits, the rest is left out as
 * `no-room`, or is an obstacle if the snapshot `mustBeWhole`. `planned` is the store with the revision that needs it, which
 * decides which other snapshots may make room.
 */
export async function checkSnapshot(
  deps: AskDeps & { store: Store },
  stack: string,
  cause: SnapshotCause,
  data = listSnapshotData(deps.store.view(), stack),
  { mustBeWhole = false, planned }: { mustBeWhole?: boolean; planned?: ReadTx } = {},
): Promise<SnapshotCheck> {
  const view = deps.store.view()
  // No layer keeps a snapshot from being taken.
  const contents = describeForSnapshot(view, stack, { ...data, layers: [] })
  const check = { obstacles: listKnownObstacles(view, contents, data.included), leftOut: [...data.leftOut], bytes: 0 }
  if (check.obstacles.length > 0) return { ...check, hasData: true }
  let sourceCount = contents.description.data.flatMap(({ sources }) => sources).length
  using limit = new TimeLimit(deps.clock, checkTimeoutMs, () => unavailable('the node is still measuring'))
  const { signal } = limit
  const answers: { nodeId: string; skipped: SkippedSource[] }[] = []
  const refusals: string[] = []
  await Promise.all(
    listSnapshotNodes(contents).map(async ({ nodeId, nodeName }) => {
      try {
        const selection = selectSources(planned ?? view, { ...contents, cause, isOptional: !mustBeWhole }, nodeId)
        const result = await runBackupJob(deps, nodeId, 'checkKeep', selection, { signal })
        sourceCount -= result.skipped.filter(({ reason }) => reason === 'unused').length
        check.bytes += result.bytes
        answers.push({ nodeId, skipped: result.skipped })
      } catch (thrown) {
        if (!mustBeWhole && errorCodeOf(thrown) === 'no-room') {
          answers.push({ nodeId, skipped: skipAll(contents.description, nodeId) })
          refusals.push(explainNodeError(nodeName, thrown))
          return
        }
        // A node that is away for a moment is no reason to ask whether to go on without a snapshot.
        if (!signal.aborted && !isPassing(thrown)) check.obstacles.push(explainNodeError(nodeName, thrown))
      }
    }),
  )
  for (const { nodeId, skipped } of answers)
    check.leftOut.push(...listSkippedMounts(contents.description, nodeId, skipped))
  const gaps = listGaps(view, check.leftOut)
  const lacksOnlyRoom =
    check.obstacles.length === 0 && gaps.length > 0 && gaps.every(({ reason }) => reason === 'no-room')
  const useless = explainUselessRest(contents.description, answers)
  if (useless !== undefined) check.obstacles.push(...(refusals.length > 0 ? refusals : [useless]))
  return { ...check, hasData: sourceCount > 0, lacksOnlyRoom }
}

/** Whether a node may well succeed if it is asked again. */
export const isPassing = (thrown: unknown): boolean => ['unavailable', 'deadline'].includes(kindOf(thrown))

export function explainNodeError(nodeName: string, thrown: unknown): string {
  return `on ${nodeName}, ${boundedMessageOf(thrown)}`
}

/** The reasons against a snapshot for which no node has to be asked. */
export function listKnownObstacles(
  tx: ReadTx,
  contents: SnapshotContents,
  included: readonly IncludedData[] = [],
): string[] {
  const refusal = explainRefusal(tx, 'snapshot', { stack: contents.description.stack })
  return refusal === undefined ? listLastingObstacles(tx, contents, included) : [refusal]
}

/** The known obstacles that do not end with some operation. */
export function listLastingObstacles(
  tx: ReadTx,
  contents: SnapshotContents,
  included: readonly IncludedData[],
): string[] {
  const ofNodes = listSnapshotNodes(contents).map(({ nodeId, nodeName }) => {
    const node = tx.get('node', nodeId)
    if (!node) return `node ${nodeName} was removed`
    return node.status.state === NodeState.down ? `node ${nodeName} is down` : undefined
  })
  const ofMounts = included.map(({ obstacle }) => obstacle)
  return [explainTooLarge(contents.description), ...ofNodes, ...ofMounts].filter((text) => text !== undefined)
}

/** The part of a snapshot that one node has to keep. */
export function selectSources(
  tx: ReadTx,
  snapshot: SnapshotContents & Pick<StackSnapshot, 'cause' | 'isOptional'>,
  nodeId: string,
): KeepSelection {
  const { description, cause, isOptional } = snapshot
  // If not all has room, a known database stays rather than other data.
  const rank = (group: SavedGroup): number => Number(hasDatabase(description, group))
  const groups = description.data.filter((group) => group.nodeId === nodeId).sort((a, b) => rank(b) - rank(a))
  return {
    ...selectData(snapshot, nodeId),
    expendableIds: listExpendable(tx, nodeId, { stack: description.stack, cause }).map(({ keptId }) => keptId),
    // The snapshot of a fork becomes its volumes.
    mayPack: cause !== 'fork',
    optionalGroups: isOptional ? groups.map(({ sources }) => sources.map(({ name }) => name)) : undefined,
  }
}

export function selectData({ description, limits }: SnapshotContents, nodeId: string): SourceSelection {
  const own = limits.filter((one) => one.nodeId === nodeId)
  const layers = description.layers?.filter((one) => one.nodeId === nodeId) ?? []
  return {
    sources: [
      ...description.data
        .flatMap((group) => (group.nodeId === nodeId ? group.sources : []))
        .map(({ name, path }) => ({ name, path })),
      ...layers.map(toLayerSource),
    ],
    optedOut: own.flatMap(({ optedOut }) => optedOut),
    owner: own.find(({ owner }) => owner !== undefined)?.owner,
  }
}
