import { boundText, boundedMessageOf } from '#base/bounded-text.js'
import { kindOf } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { scheduleOff } from '#model/data/backup-labels.js'
import { backupSettings } from '#model/settings/backup-settings.js'
import { valueOf } from '#model/settings/setting.js'
import type { SavedSwarm } from '#model/backups/backup-catalog.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import type { LooseBackup } from '#model/backups/loose-data.js'
import { listLayerSnapshotIds, sumLayerBytes } from '#model/backups/saved-layers.js'
import { wholeSwarm, type LastStackBackup } from '#model/backups/stack-backup-record.js'
import { listAllGroups, type LeftOut, type SavedGroup, type StackDescription } from '#model/backups/stack-backup.js'
import { isDownOrRemoved } from '#model/node.js'
import { findBackupWaiter } from '../rules/backup-instead.js'
import { isOnlyRead } from '../rules/groups.js'
import { openRepository, type OpenedRepository } from './open-repository.js'
import { listFailedMounts, listGaps, listLackingVolumes } from './partial.js'
import { stepOf, type Run, type RunOutcome } from './run.js'
import { saveData, type GroupResult } from './save-data.js'
import { saveImages } from './save-images.js'
import { saveLooseData } from './save-loose-data.js'
import { findBackupBlocker, surveyStack } from './survey.js'
import { hasUnsavedChanges, repeatsLast } from './unsaved-changes.js'
import { findSkipReason, listSkippedParts, toLeftOut, type IncludedData } from '../rules/stack-data.js'
import { describeStackObjects } from '../rules/stack-objects.js'
import { findUnmountedVolumes, type UnmountedVolumes } from '../rules/unmounted-volumes.js'

/** Throws if the repository cannot be used. */
export async function backUp(given: Run, place: BackupPlace, opened: OpenedRepository): Promise<RunOutcome> {
  const { hasLostData, failures } = opened
  const run: Run = hasLostData ? { ...given, renews: 'all' } : given
  try {
    const outcome = await (run.survey.stack === wholeSwarm ? backUpSwarm : backUpStack)(run, place, opened)
    return { ...outcome, failures: [...failures, ...outcome.failures] }
  } catch (thrown) {
    // The repository has lost a snapshot to which the backup refers.
    if (kindOf(thrown) !== 'conflict' || !run.mayRefer) throw thrown
    return backUp({ ...run, renews: 'all', mayRefer: false }, place, await openRepository(run, place))
  }
}

async function backUpStack(run: Run, { clusterId }: BackupPlace, opened: OpenedRepository): Promise<RunOutcome> {
  const { deps, survey, isScheduled, isIncremental } = run
  const { stack } = survey
  const view = deps.store.view()
  const earlier = findBackupWaiter(view, stack)?.description
  const objects = earlier?.objects ?? describeStackObjects(view, stack)
  const readRevision = (): number => deps.store.view().get('stack', stack)?.revisions.at(-1)?.number ?? 0
  const newest = readRevision()
  const revision = earlier?.revision ?? newest
  let isOvertaken = false
  // A change that was undone between two checks leaves the same specs, but not the same data.
  const checkOvertaken = (): boolean => (isOvertaken ||= readRevision() !== newest || hasChanged(run))
  const unmounted = await findUnmounted(run)
  const unmountedGroups = [...unmounted.groups, ...unmounted.unseen]
  // Only a scheduled increment may be left out. A deployment needs its backup even if no data has changed.
  const needsChange = isIncremental && isScheduled
  if (needsChange && !(await hasUnsavedChanges(run, unmountedGroups))) return { failures: [] }
  const results = await saveData(run, checkOvertaken, unmountedGroups)
  if (checkOvertaken()) return { failures: [], isOvertaken }
  const { images, leftOut: leftOutImages, failures: ofImages } = await saveImages(run, opened)
  const failures = [...listFailures(results), ...ofImages]
  // Without any new data, it would only pair the present code with the data of the last backup.
  const written = results.filter(({ group }) => !isOnlyRead(group) && !group.layers)
  if (failures.length > 0 && !(written.length > 0 ? written : results).some(({ fresh }) => fresh)) return { failures }
  const summary = summarize(run, results, [...unmounted.leftOut, ...leftOutImages])
  if (needsChange && repeatsLast(run, summary)) return { failures }
  run.report(stepOf('saving the services, secrets and configs'))
  const { timeMs, bytes, data, readOnlyData, layers, leftOut } = summary
  const description = { stack, clusterId, timeMs, revision, bytes, isScheduled, objects, data, layers, images, leftOut }
  const reasons = failures.map((failure) => boundedMessageOf(failure))
  const ofPartial = reasons.length > 0 && { isPartial: true, gaps: listGaps(results, ofImages), failures: reasons }
  const { id } = await run.catalog.saveStack({
    ...description,
    readOnlyData,
    ...(isIncremental && { isIncremental }),
    ...ofPartial,
    ...describeApart(results),
  })
  const wholeAtMs = run.last?.wholeAtMs ?? run.last?.timeMs ?? 0
  const isUnwatched = results.some(({ group, fresh }) => fresh?.isWatched === false && !isOnlyRead(group))
  const made = { ...summary, id, revision, images, ...(ofPartial && { wholeAtMs }) }
  const lacksOnlyDownNodes =
    ofImages.length === 0 &&
    results.every(({ failure, group }) => !failure || isDownOrRemoved(deps.store.view().get('node', group.nodeId)))
  return { made, failures, lacksOnlyDownNodes, ...(isUnwatched && { unwatchedPauseMs: summary.pauseMs }) }
}

/** The state is saved whatever becomes of the data outside stacks, because every recovery begins with it. */
async function backUpSwarm(run: Run, { key }: BackupPlace, opened: OpenedRepository): Promise<RunOutcome> {
  const { deps } = run
  const results = await saveData(run, () => false)
  const { images, leftOut, failures } = await saveImages(run, opened)
  const summary = summarize(run, results, leftOut)
  const { data, readOnlyData, layers } = summary
  const saveState = async (loose: LooseBackup): Promise<SavedSwarm> => {
    run.report(stepOf("saving the swarm's state"))
    await deps.store.update((tx) => {
      run.signal.throwIfAborted()
      const record = tx.get('stackBackup', wholeSwarm)
      if (record) tx.update('stackBackup', { ...record, loose, pending: { data, readOnlyData, layers, images } })
    })
    const snapshotIds = [...listAllGroups(summary), ...loose.groups]
      .map(({ snapshotId }) => snapshotId)
      .concat(listLayerSnapshotIds(summary))
    const timeMs = Math.floor(deps.clock.nowMs())
    return run.catalog.saveSwarm(deps.takeSwarmBackup(key), timeMs, images, snapshotIds)
  }
  const { loose, heldIds, failures: ofLoose } = await saveLooseData(run, saveState)
  const { id, timeMs } = await saveState(loose)
  const made = { ...summary, id, timeMs, revision: 0, images, heldIds: [...new Set([...summary.heldIds, ...heldIds])] }
  return { made, failures: [...listFailures(results), ...ofLoose, ...failures] }
}

const listFailures = (results: readonly GroupResult[]): unknown[] => results.flatMap(({ failure }) => failure ?? [])

/** A stack whose services all turn their backups off has them only for the mounts with a schedule. */
async function findUnmounted({ deps, survey, last, signal }: Run): Promise<UnmountedVolumes> {
  const { stack, services, included, leftOut } = survey
  if (services.every(({ spec }) => valueOf(backupSettings.schedule, spec.labels) === scheduleOff))
    return { groups: [], unseen: [], leftOut: [] }
  const data = included.map(({ nodeId, source }) => ({ nodeId, sources: [source] }))
  return findUnmountedVolumes(deps, { stack, data, leftOut, earlier: last }, { measures: true, signal })
}

/** Several groups may refer to one earlier snapshot, by whose id a restore tells its parts apart. */
function joinSnapshots(groups: readonly SavedGroup[]): SavedGroup[] {
  return [...groupBy(groups, ({ snapshotId }) => snapshotId).values()].flatMap(([first, ...others]) => {
    if (!first) return []
    const all = [first, ...others]
    return { ...first, sources: all.flatMap(({ sources }) => sources), users: all.flatMap(({ users }) => users) }
  })
}

/** Empty if all written data that the run has saved is from one moment. */
function describeApart(results: readonly GroupResult[]): Pick<StackDescription, 'apartBecause'> {
  const fresh = results.filter((result) => result.fresh && !isOnlyRead(result.group))
  const cause = fresh.length > 1 ? fresh.find(({ apartBecause }) => apartBecause)?.apartBecause : undefined
  return cause === undefined ? {} : { apartBecause: boundText(cause) }
}

function hasChanged({ deps, survey }: Run): boolean {
  const view = deps.store.view()
  const now = surveyStack(view, survey.stack)
  if (now?.fingerprint !== survey.fingerprint) return true
  const keyOf = ({ service, slot, source, nodeId }: IncludedData): string =>
    `${service.id} ${slot || nodeId} ${source.name}`
  const nodeIds = new Map(survey.included.map((one) => [keyOf(one), one.nodeId]))
  const hasMoved = now.included.some((one) => (nodeIds.get(keyOf(one)) ?? one.nodeId) !== one.nodeId)
  return hasMoved || findBackupBlocker(view, now, Infinity) !== undefined
}

function summarize(
  { deps, survey, startedMs, last }: Run,
  results: GroupResult[],
  otherLeftOut: readonly LeftOut[],
): Omit<LastStackBackup, 'id' | 'revision' | 'images'> {
  const all = results.flatMap(({ saved }) => saved)
  const skipped = results.flatMap((result) => result.skipped)
  const ofNodes = survey.included.flatMap((one) => {
    const reason = findSkipReason({ skipped }, one)
    return reason ? toLeftOut(one, reason) : listSkippedParts(skipped, one)
  })
  ofNodes.push(...listFailedMounts(results).map((one) => toLeftOut(one, 'failed')), ...listLackingVolumes(results))
  ofNodes.push(...results.flatMap(({ ofLayers }) => ofLayers?.gaps ?? []))
  const layers = results.flatMap(({ ofLayers }) => ofLayers?.layers ?? [])
  const heldIds = results.flatMap(({ fresh, saved }) => (saved.length > 0 ? ((fresh ?? last)?.heldIds ?? []) : []))
  return {
    // A restore to a time must get no later data. The clock of a node may be ahead.
    timeMs: Math.floor(Math.min(deps.clock.nowMs(), Math.max(startedMs, ...all.map(({ timeMs }) => timeMs)))),
    bytes: all.flatMap(({ sources }) => sources).reduce((sum, { bytes }) => sum + bytes, sumLayerBytes(layers)),
    pauseMs: Math.max(0, ...results.map(({ fresh }) => fresh?.pauseMs ?? 0)),
    fingerprint: survey.fingerprint,
    data: joinSnapshots(results.flatMap(({ group, saved }) => (isOnlyRead(group) ? [] : saved))),
    readOnlyData: results.flatMap(({ group, saved }) => (isOnlyRead(group) ? saved : [])),
    layers,
    skipped,
    leftOut: [
      ...new Map([...survey.leftOut, ...ofNodes, ...otherLeftOut].map((one) => [JSON.stringify(one), one])).values(),
    ],
    heldIds: [...new Set(heldIds)],
  }
}
