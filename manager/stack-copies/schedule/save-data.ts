import { conflict, errorCodeOf, internal, kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { ResultOf } from '#model/backups/backup-jobs.js'
import { belongsToHost, leftOutReasons } from '#model/backups/left-out.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import { wholeSwarm, type LastStackBackup, type SkippedSource } from '#model/backups/stack-backup-record.js'
import { isUnmounted, type SavedGroup, type SavedSource } from '#model/backups/stack-backup.js'
import { nextTimeMs } from '#model/data/backup-schedule.js'
import { partWithin } from '#model/data/directory-move.js'
import type { VolumeBackup } from '#model/data/volume-backup.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { stampField } from '#model/data/volume-stamp.js'
import { NodeState } from '#model/node.js'
import { deepEqual } from '#model/schema/equality.js'
import { cleanPath } from '#model/data/task-data.js'
import { stackOf } from '../../stacks/rules/members.js'
import { explainActivity } from '../../stacks/rules/operations/activity-text.js'
import { findBlocker } from '../../stacks/rules/operations/turns.js'
import { findRole, groupData, isOnlyRead, listUsers, type Group } from '../rules/groups.js'
import type { IncludedLayer } from '../rules/replica-layers.js'
import { describeGroups, describeOrder, describePart, reportSaving } from './orders.js'
import { runOnNode, type Run } from './run.js'
import { groupLayers, isUserOf, planLayers, readLayers, referToEarlierLayers, type SavedLayers } from './save-layers.js'
import { saveTogether, type MadeGroup } from './save-together.js'
import { addRecordedBackup } from '../../data/rules/recorded-backups.js'
import type { ReadTx } from '../../store/store.js'
import { findSavedGroup, findSkipReason, toLeftOut, type IncludedData } from '../rules/stack-data.js'
import type { UnmountedGroup } from '../rules/unmounted-volumes.js'

export interface GroupResult {
  group: Group
  /** Empty if the node has skipped all sources. After a failure, what the earlier backup had. */
  saved: SavedGroup[]
  skipped: SkippedSource[]
  /** Set for a group of layers. */
  ofLayers?: SavedLayers
  /** Set if the node has made a snapshot in this run. */
  fresh?: { pauseMs: number; heldIds: string[]; isWatched: boolean }
  /** Why it is not from the moment of the other groups that were due. It completes "because ...". */
  apartBecause?: string
  failure?: unknown
}

/** restic's ids are SHA-256 digests. */
const idLengthMax = 64
const heldIdsMax = 100
/** These limit what a node can report as left out of one directory. */
const skippedPartsMax = 50
const pathLengthMax = 1_000

/** All data but the replicas' own files. */
export function listGroups({ survey: { included, schedule } }: Run, unmounted: readonly UnmountedGroup[]): Group[] {
  return [...groupData(included, schedule), ...unmounted.map((one): Group => ({ ...one, schedule, mounts: [] }))]
}

/** Saves the groups that are due. A failure does not keep the other groups from their snapshots. */
export async function saveData(
  run: Run,
  isOvertaken: () => boolean,
  unmounted: readonly UnmountedGroup[] = [],
): Promise<GroupResult[]> {
  const { schedule } = run.survey
  const groups = listGroups(run, unmounted)
  const usual = groups.filter((group) => group.schedule === schedule && sharesMoment(run, group))
  const { due: layers, ...earlier } = planLayers(run, run.renews !== 'none' || listDue(run, usual).length > 0)
  const sets = listLayerSets(run, groups, layers)
  const layerGroups = sets.flat().filter((group) => group.layers)
  const results = new Map<Group, GroupResult[]>()
  // The time of a group may come while the others are saved.
  for (let pass = 1; pass <= 2 && !isOvertaken(); pass++) {
    const open = groups.filter((group) => !results.has(group))
    const due = [...listDue(run, open), ...layerGroups.filter((group) => !results.has(group))]
    const shared = due.filter((group) => sharesMoment(run, group))
    for (const set of run.survey.stack === wholeSwarm ? sets : [shared])
      for (const result of await saveInOneMoment(
        run,
        set.filter((group) => due.includes(group)),
        isOvertaken,
      ))
        results.set(result.group, [result])
    for (const group of due) {
      if (results.has(group) || isOvertaken()) continue
      const whole = await tryGroup(run, group)
      const mayBeOfOneSource = whole.failure && !hindersEverySource(whole.failure) && !isOvertaken()
      results.set(group, (mayBeOfOneSource ? await saveSoundPaths(run, group) : undefined) ?? [whole])
    }
  }
  const unchanged = { nodeId: '', nodeName: '', schedule, sources: [], mounts: [], layers: [] }
  return [
    ...[...groups, ...layerGroups].flatMap((group) => results.get(group) ?? referToEarlier(run, group)),
    { group: unchanged, saved: [], skipped: [], ofLayers: earlier },
  ]
}

/** The groups of layers. Outside stacks, each comes with the data that its replicas write, and shares only that moment. */
function listLayerSets({ survey }: Run, groups: readonly Group[], layers: readonly IncludedLayer[]): Group[][] {
  const written = survey.stack === wholeSwarm ? groups.filter((group) => !isOnlyRead(group)) : []
  return [...groupBy(layers, (layer) => written.find((group) => isUserOf(group, layer)))].flatMap(([data, some]) =>
    groupLayers(some, survey.schedule).map((group) => (data ? [data, group] : [group])),
  )
}

/** The services outside stacks have nothing to do with each other, and no task of a stack writes the paths that are only read. */
const sharesMoment = ({ survey }: Run, group: Group): boolean => survey.stack !== wholeSwarm && !isOnlyRead(group)

/** A new volume makes all written data of its schedule due, so that the backup stays one moment. */
function listDue(run: Run, groups: readonly Group[]): Group[] {
  const due = groups.filter((group) => !isCurrent(run, group))
  const schedules = new Set(due.flatMap((group) => (sharesMoment(run, group) ? group.schedule : [])))
  return groups.filter((group) => due.includes(group) || (sharesMoment(run, group) && schedules.has(group.schedule)))
}

/**
 * Saves the groups that share a moment, if there are several. One that its node cannot save with the others is tried alone,
 * because data from another moment is better than none.
 */
async function saveInOneMoment(run: Run, due: readonly Group[], isOvertaken: () => boolean): Promise<GroupResult[]> {
  const view = run.deps.store.view()
  const groups = due.filter((group) => !findObstacle(view, group))
  if (groups.length < 2) return []
  const { results, obstacle } = await saveTogether(run, groups)
  const tried: GroupResult[] = []
  for (const group of groups) {
    if (isOvertaken()) break
    const result = await tryGroup(run, group, results.get(group))
    const isApart = obstacle && result.fresh && (obstacle.concernsAll || !results.has(group))
    tried.push(isApart ? { ...result, apartBecause: obstacle.text } : result)
  }
  return tried
}

/** `made` is the node's answer if it has saved the group already. */
async function tryGroup(run: Run, group: Group, made?: MadeGroup): Promise<GroupResult> {
  try {
    return await recordGroup(run, group, made ?? (await saveAlone(run, group)))
  } catch (thrown) {
    run.signal.throwIfAborted()
    const earlier = referToEarlier({ ...run, last: run.newest }, group)
    if (group.layers) return { ...earlier, failure: explainFailure(group, thrown) }
    const saved = earlier.saved.map((one): SavedGroup => (one.role ? { ...one, role: 'away' } : one))
    const isSkipped = (one: IncludedData): boolean =>
      ['remote', 'system', 'read-only'].includes(findSkipReason(run.last, one) ?? '')
    // No service has changed the paths that it only reads, and a node that is down is a problem of its own.
    const node = run.deps.store.view().get('node', group.nodeId)
    const isAway = node?.status.state === NodeState.down
    // Nothing writes to the volumes that replicas have left, and a removed node will never have newer data.
    const isAtRest = !node || (isAway && !group.creators)
    const hasNoData =
      group.mounts.length === 0 ? isAtRest : group.mounts.every(isSkipped) || (isAway && isOnlyRead(group))
    return hasNoData ? earlier : { ...earlier, saved, failure: explainFailure(group, thrown) }
  }
}

/** A fault of the node or the repository. After a freeze that has timed out, more attempts would stop the task again. */
function hindersEverySource(failure: unknown): boolean {
  return ['unavailable', 'deadline', 'exhausted'].includes(kindOf(failure)) || errorCodeOf(failure) === 'pause-limit'
}

/**
 * Tries each path of a group that has failed and is only read. Undefined if it has failed as a whole. What a task writes
 * is never split: any two of its mounts may be one database, which two moments would damage.
 */
async function saveSoundPaths(run: Run, group: Group): Promise<GroupResult[] | undefined> {
  if (!isOnlyRead(group) || group.sources.length < 2) return undefined
  const tried: GroupResult[] = []
  for (const source of group.sources) {
    const mounts = group.mounts.filter((mount) => mount.source.name === source.name)
    const result = await tryGroup(run, { ...group, sources: [source], mounts })
    if (result.failure && hindersEverySource(result.failure)) return undefined
    tried.push(result)
  }
  return tried.every(({ failure }) => failure) ? undefined : tried
}

function isCurrent({ last, renews, survey, deps }: Run, group: Group): boolean {
  if (!last || renews === 'all' || (renews === 'usual' && group.schedule === survey.schedule)) return false
  if (renews === 'written' && !isOnlyRead(group)) return false
  // A node whose clock is ahead must not put its backups off.
  const endedMs = deps.store.view().get('stackBackup', survey.stack)?.schedule.endedMs ?? 0
  return listEarlier(last, group).every(({ saved, isSkipped }) => {
    const isSettled = saved ? saved.nodeId === group.nodeId : isSkipped
    if (renews === 'written') return isSettled
    return isSettled && deps.clock.nowMs() < nextTimeMs(group, Math.min((saved ?? last).timeMs, endedMs))
  })
}

/** What the last backup has of each mount of the group, or of each of its volumes if no service mounts them. */
function listEarlier(
  last: LastStackBackup | undefined,
  { nodeId, sources, mounts }: Group,
): { saved: SavedGroup | undefined; isSkipped: boolean }[] {
  if (mounts.length > 0)
    return mounts.map((one) => ({
      saved: findSavedGroup(last, one),
      isSkipped: findSkipReason(last, one) !== undefined,
    }))
  return sources.map((source) => ({
    saved: last?.data.find((one) => one.nodeId === nodeId && one.sources.some(({ name }) => name === source.name)),
    isSkipped: findSkipReason(last, { nodeId, source }) !== undefined,
  }))
}

function referToEarlier(run: Run, group: Group): GroupResult {
  const { last, mayRefer } = run
  if (group.layers) return { group, saved: [], skipped: [], ofLayers: referToEarlierLayers(run, group) }
  if (!mayRefer) return { group, saved: [], skipped: [] }
  const isOwn = ({ name }: { name: string }): boolean =>
    group.sources.some((source) => partWithin(source.name, name) !== undefined)
  const earlier = new Set(listEarlier(last, group).flatMap(({ saved }) => saved ?? []))
  return {
    group,
    saved: [...earlier].map(({ role, ...one }) => ({
      ...one,
      sources: one.sources.filter(isOwn),
      users: listUsers(group),
      ...(role && group.mounts.length > 0 && { role }),
    })),
    skipped: last?.skipped.filter((one) => one.nodeId === group.nodeId && isOwn(one)) ?? [],
  }
}

async function saveAlone(run: Run, group: Group): Promise<MadeGroup> {
  const view = run.deps.store.view()
  const obstacle = findObstacle(view, group)
  if (obstacle) throw obstacle
  reportSaving(run, [group], {})
  const order = { ...describeOrder(run), ...describePart(run, group) }
  const role = findRole(view, group)
  const result = await runOnNode(run, group.nodeId, 'save', order, (progress) => reportSaving(run, [group], progress))
  return { result, role }
}

async function recordGroup(run: Run, group: Group, { result, role }: MadeGroup): Promise<GroupResult> {
  const { nodeId, nodeName, creators } = group
  const { backup, pauseMs, inChain } = result
  const isWatched = inChain !== undefined
  if (group.layers) {
    const ofLayers = readLayers(group, result, backup?.ID.slice(0, idLengthMax) ?? '')
    return {
      group,
      saved: [],
      skipped: [],
      ofLayers,
      ...(backup && { fresh: { pauseMs, heldIds: [], isWatched } }),
    }
  }
  const { saved, skipped } = readSources(run, group, result)
  if (!backup || saved.length === 0) return { group, saved: [], skipped }
  const snapshot = { snapshotId: backup.ID.slice(0, idLengthMax), timeMs: Date.parse(backup.Time) || run.startedMs }
  const users = { users: listUsers(group), ...(role && { role }), ...(creators && { creators }) }
  const part = { ...snapshot, nodeId, nodeName, sources: saved, ...users }
  // The commands for single volumes read no increments.
  if (inChain !== 'increment') await recordVolumes(run, part, backup, pauseMs)
  const heldIds = result.heldIds.slice(0, heldIdsMax).map((id) => id.slice(0, idLengthMax))
  return { group, saved: [part], skipped, fresh: { pauseMs, heldIds, isWatched } }
}

/** Takes only what was ordered, because a restore writes to these names and paths. Throws if data is missing. */
function readSources(
  { last }: Run,
  group: Group,
  result: ResultOf<'save'>,
): { saved: SavedSource[]; skipped: SkippedSource[] } {
  const [saved, skipped]: [SavedSource[], SkippedSource[]] = [[], []]
  const wasSaved = (one: IncludedData): boolean =>
    findSavedGroup(last, one) !== undefined ||
    last?.leftOut.some((left) => deepEqual(left, toLeftOut(one, 'failed'))) === true
  for (const source of group.sources) {
    const { name } = source
    const mounts = group.mounts.filter((mount) => mount.source.name === name)
    const made = result.backup && result.sources.find((one) => one.name === name)
    const reason = result.skipped.find((one) => one.name === name)?.reason
    if (made) {
      // Only its node knows the directory of a volume with `o=bind`.
      if (made.path !== undefined && belongsToHost(cleanPath(source.path ?? made.path)))
        skipped.push({ nodeId: group.nodeId, name, reason: 'system' })
      else saved.push({ ...made, ...source, series: made.series.slice(0, idLengthMax) })
      for (const part of result.skipped.filter((one) => partWithin(name, one.name)).slice(0, skippedPartsMax))
        skipped.push({ nodeId: group.nodeId, name: part.name.slice(0, pathLengthMax), reason: part.reason })
    } else if (!reason) throw internal(`the node has neither saved ${source.path ?? name} nor said why`)
    else if ((reason === 'too-large' || reason === 'not-permitted') && mounts.some(wasSaved))
      // Backups without it would otherwise push out those that have it.
      throw conflict(
        `${source.path ?? name} has had backups, but now ${leftOutReasons[reason]}. Fix that, or turn its backups off with "x-backup"`,
      )
    else skipped.push({ nodeId: group.nodeId, name, reason })
  }
  return { saved, skipped }
}

/** Says why the group cannot be saved now. */
function findObstacle(tx: ReadTx, { nodeId, mounts }: Group): Error | undefined {
  const node = tx.get('node', nodeId)
  if (!node) return unavailable('the node was removed. Restore the data on another one')
  if (node.status.state === NodeState.down) return unavailable('the node is down')
  for (const { obstacle, source, service } of mounts) {
    if (obstacle !== undefined) return conflict(obstacle)
    // The services outside stacks are saved with the swarm's state, which waits for nothing.
    const blocker = findBlocker(tx, 'backup', { stack: stackOf(service) ?? '', data: [source.name] }, Infinity)
    if (blocker) return conflict(explainActivity(blocker.activity))
    const location = tx.get('volumeLocation', volumeLocationId(source.name, service.spec.name))
    if (location?.restore) return conflict(`${source.name} has yet to be restored`)
  }
  return undefined
}

/** The commands for single volumes, and a failover, find the snapshot through these records. */
function recordVolumes(run: Run, part: SavedGroup, { Stamp }: VolumeBackup, pauseMs: number): Promise<void> {
  const { snapshotId: id, timeMs, nodeId } = part
  // The volumes of one name on several nodes share a record, and hosts from one image would mix up their stamps.
  const isOnlyHere = (volume: string): boolean =>
    run.survey.included.every((one) => one.source.name !== volume || one.nodeId === nodeId)
  // A record keeps its backup for ever, so volumes that come and go without a service get none.
  const hasLocation = (tx: ReadTx, volume: string): boolean =>
    tx.byIdPrefix('volumeLocation', volumeLocationId(volume), 1).length > 0
  const made = { repository: run.access.repository, secret: placeSecretName, id, timeMs, pauseMs }
  return run.deps.store.update((tx) => {
    run.signal.throwIfAborted()
    for (const { name: volume, path, series } of part.sources)
      if (path === undefined && (!isUnmounted(part) || hasLocation(tx, volume)))
        addRecordedBackup(
          tx,
          { nodeId, volume, last: { ...made, series, ...(isOnlyHere(volume) && stampField(Stamp)) } },
          run.deps.clock.nowMs(),
        )
  })
}

function explainFailure(group: Group, thrown: unknown): StatusError {
  const errorCode = errorCodeOf(thrown)
  const message = `cannot save ${describeGroups([group])}: ${messageOf(thrown)}`
  return new StatusError(kindOf(thrown), message, { ...(errorCode && { errorCode }) })
}
