import { boundedMessageOf } from '#base/bounded-text.js'
import { TimeLimit } from '#base/clock.js'
import { notFound, unavailable } from '#base/errors.js'
import { shortId } from '#base/short-id.js'
import type { Actor } from '#model/access/actor.js'
import { describeGaps } from '#model/backups/backup-gaps.js'
import { newestBackupOf } from '#model/backups/stack-backup-record.js'
import { describeBackupReason, type MomentList, type StackMoment } from '#model/backups/stack-moment.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { describeUnreadable } from '#model/backups/unreadable-records.js'
import { membersOf } from '../../stacks/rules/members.js'
import type { ReadTx } from '../../store/store.js'
import type { RestoreDeps } from '../restore/steps.js'
import { withFinalLayers } from '../rules/left-layers.js'
import { findBackupPlace } from '../rules/place.js'
import { mayUseFormer } from '../rules/removed-stacks.js'
import { describeWithAllData } from '../rules/snapshot-contents.js'
import { confirmSnapshots } from '../rules/snapshot-losses.js'
import { nameSavedData } from '../rules/snapshot-reach.js'
import { isFormer, isMoment, listAllSnapshots } from '../rules/snapshots.js'
import { compareData, encodeNodeMoment, momentOfSnapshot } from './describe.js'
import { findHeldMoments, mayUseKeptData } from './held-copies.js'

/** A repository that is out of reach must not hide the snapshots for long. */
const repositoryTimeoutMs = 20_000
export const nodesTimeoutMs = 60_000

/** The snapshots that the actor may return to, in any state. */
export function listMomentSnapshots(tx: ReadTx, stack: string, actor: Actor): StackSnapshot[] {
  const mayUse = mayUseKeptData(tx, stack, actor)
  return listAllSnapshots(tx, stack).filter(
    (one) => isMoment(one) && (isFormer(one) ? mayUseFormer(tx, one, actor) : mayUse),
  )
}

export const namePresentData = (tx: ReadTx, stack: string): string[] =>
  nameSavedData(describeWithAllData(tx, stack).data.flatMap(({ sources }) => sources))

/** Asks the nodes and the repository, so that it offers nothing which is known to be gone. */
export async function listMoments(deps: RestoreDeps, stack: string, actor: Actor): Promise<MomentList> {
  const { store, clock } = deps
  const listKept = (): StackSnapshot[] =>
    listMomentSnapshots(store.view(), stack, actor).filter(({ state }) => state === 'kept')
  using limit = new TimeLimit(clock, nodesTimeoutMs, () => unavailable('the nodes are slow to answer: try again'))
  const present = namePresentData(store.view(), stack)
  const [held, backups] = await Promise.all([
    findHeldMoments(deps, stack, actor, limit.signal),
    listBackups(deps, stack, present),
    confirmSnapshots(deps, listKept()),
  ])
  const isWhole = ({ description }: StackSnapshot): boolean =>
    description.data.every(
      ({ nodeId, sources }) => !sources.some(({ heldAs }) => heldAs && held.isMissing(nodeId, heldAs)),
    )
  const onNodes = [
    ...listKept()
      .filter(isWhole)
      .map((one) => momentOfSnapshot(withFinalLayers(store.view(), one, held.left))),
    ...held.moments,
  ]
  const moments = [...onNodes.map((one) => encodeNodeMoment(one, present)), ...backups.moments]
  const unasked = [...held.unasked, ...backups.unasked]
  const isMissing = membersOf(store.view(), stack, 'service').length === 0
  const isRemoved = isMissing && !store.view().byName('service', stack)
  if (isMissing && moments.length === 0 && backups.unasked.length === 0)
    throw notFound(`stack ${stack} not found, and nothing is kept of it: "skep stack ls" shows the stacks`)
  return { moments: moments.sort((a, b) => b.timeMs - a.timeMs), unasked, isRemoved }
}

/** Only the newest backup's contents are known without a start of restic for each. */
async function listBackups(
  { store, clock, openCatalog }: RestoreDeps,
  stack: string,
  present: readonly string[],
): Promise<Omit<MomentList, 'isRemoved'>> {
  const place = findBackupPlace(store.view())
  if (!place || !openCatalog) return { moments: [], unasked: [] }
  const last = newestBackupOf(store.view().get('stackBackup', stack))
  using limit = new TimeLimit(clock, repositoryTimeoutMs, () => unavailable('it does not answer'))
  try {
    const listing = await openCatalog(place, limit.signal).list()
    const { stacks, twinIds = [] } = listing
    const moments = stacks
      .filter((backup) => backup.stack === stack && !twinIds.includes(backup.id))
      .map(({ id, timeMs, revision, bytes, ...rest }): StackMoment => {
        const { data, lacks } = id === last?.id ? compareData(last, present) : { data: [], lacks: [] }
        return {
          id: shortId(id),
          kind: 'backup',
          state: 'kept',
          error: '',
          timeMs,
          reason: describeBackupReason(rest),
          ...(rest.isIncremental && { isIncremental: true }),
          revision,
          places: ['repository'],
          bytes,
          data,
          lacks: [...new Set([...lacks, ...describeGaps(rest)])],
          expiresAtMs: 0,
        }
      })
    return {
      moments,
      unasked: describeUnreadable(listing).map((reason) => ({ place: 'a part of the repository', reason })),
    }
  } catch (thrown) {
    return { moments: [], unasked: [{ place: 'the repository', reason: boundedMessageOf(thrown) }] }
  }
}
