import { mkdir, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { humanSize } from '#base/byte-size.js'
import { conflict, StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { pageBytes } from '#engine/volume/capture/blocks.js'
import type { BoundSource } from '#engine/volume/capture/bound-source.js'
import { canSnapshot } from '#engine/volume/capture/subvolumes.js'
import type { KeptRecord, KeptSource } from '#engine/volume/kept/kept-record.js'
import { wasUsedBriefly } from '#engine/volume/kept/kept-order.js'
import type { KeptRoom } from '#engine/volume/kept/kept-room.js'
import type { WatchedSource } from '#engine/volume/packed/kept-watches.js'
import { findRoomToKeep, fitsInto, NoRoomError } from '#engine/volume/room.js'
import { canClone } from '#engine/volume/tree-clone.js'
import { quickInodesMax, surveyTree, type TreeSize, type TreeTotals } from '#engine/volume/tree-size.js'
import type { VolumeMoments } from '#engine/volume/volume-moments.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { KeepSelection, SkippedSource } from '#model/backups/backup-jobs.js'
import { isLayerSource } from '#model/backups/layer-source.js'
import { boundSizeMax } from '#model/backups/left-out.js'
import { partWithin } from '#model/data/directory-move.js'
import { removeTree } from '#sys/remove-tree.js'
import type { BoundPathsDeps } from './bound-paths.js'
import { sortSources, type SortedSources } from './stack-sources.js'

export interface KeepPlanDeps extends BoundPathsDeps {
  volumes: VolumeStore
  moments: Pick<VolumeMoments, 'keptWatches'>
  environment: NodeJS.ProcessEnv
  ids: IdSource
}

/** The sources of a snapshot on this node. */
export interface KeepPlan extends SortedSources {
  sources: KeptSource[]
}

/** Measures each source once. Throws if one has lost its directory, or is being moved or restored. */
export async function planKeep(deps: KeepPlanDeps, selection: KeepSelection, signal: AbortSignal): Promise<KeepPlan> {
  const { volumes } = deps
  await mkdir(volumes.root, { recursive: true, mode: 0o755 })
  const sorted = await sortPresentSources(deps, selection)
  const sources: KeptSource[] = []
  const [tooLarge, hugeLayers]: [string[], string[]] = [[], []]
  for (const name of [...sorted.names, ...sorted.bound.keys()]) {
    const bound = sorted.bound.get(name)
    const measured = await (bound ? measureBound(deps, bound, signal) : measureVolume(deps, name, signal))
    const labels = volumes.has(name) ? volumes.labelsOf(name) : {}
    sources.push({ name, labels, ...sorted.paths.get(name), ...(measured ?? { bytes: 0 }) })
    if (!measured) (isLayerSource({ name }) ? hugeLayers : tooLarge).push(name)
  }
  const plan = leaveOut({ ...sorted, sources }, hugeLayers, 'too-large')
  const left = listGroups(plan, selection).flatMap((group) =>
    group.some((one) => tooLarge.includes(one)) ? group : [],
  )
  const refused = tooLarge.find((name) => !left.includes(name) || left.length === plan.sources.length)
  if (refused === undefined) return leaveOut(plan, left)
  throw new StatusError(
    'conflict',
    `${sorted.bound.get(refused)?.mountedAs[0]} is too large for a snapshot: give its mount "x-snapshot: off"`,
    { errorCode: 'no-room' },
  )
}

/** The names of the plan's sources that may be left out together, the most important first. Any layer may be. */
export function listGroups({ sources }: KeepPlan, { optionalGroups = [] }: KeepSelection): string[][] {
  const groups = optionalGroups.map((group) => group.filter((name) => sources.some((one) => one.name === name)))
  const layers = sources.filter(isLayerSource).sort((a, b) => a.bytes - b.bytes)
  return [...groups.filter((group) => group.length > 0), ...layers.map(({ name }) => [name])]
}

/** The plan without these sources, which have no room. */
export function leaveOut(
  plan: KeepPlan,
  left: readonly string[],
  reason: SkippedSource['reason'] = 'no-room',
): KeepPlan {
  const stays = (name: string): boolean => !left.some((one) => partWithin(one, name) !== undefined)
  const skipped = left.map((name): SkippedSource => ({ name, reason }))
  return {
    names: plan.names.filter(stays),
    bound: new Map([...plan.bound].filter(([name]) => stays(name))),
    paths: plan.paths,
    idleLayers: plan.idleLayers,
    sources: plan.sources.filter(({ name }) => stays(name)),
    // They come first, because the leader reads only so many.
    skipped: [...skipped, ...plan.skipped.filter(({ name }) => stays(name))],
  }
}

export async function describeTaking(
  { volumes }: KeepPlanDeps,
  skipped: SkippedSource[],
  pauseMs: number,
): Promise<NonNullable<KeptRecord['taken']>> {
  const { bavail, blocks } = await statfs(volumes.root)
  return { pauseMs, skipped, freeShare: bavail / blocks }
}

/** The leader also names volumes that a user has just removed, and those of tasks that have failed before their start. */
export async function sortPresentSources(...[deps, selection]: Parameters<typeof sortSources>): Promise<SortedSources> {
  const absent = selection.sources.filter(
    ({ name, path, containerId }) => path === undefined && containerId === undefined && !deps.volumes.has(name),
  )
  const sorted = await sortSources(deps, {
    ...selection,
    sources: selection.sources.filter((one) => !absent.includes(one)),
  })
  for (const { name } of absent) sorted.skipped.push({ name, reason: 'unused' })
  return sorted
}

/** Throws `NoRoomError` unless the copies fit. Snapshots are only deleted for them if that can be enough. */
export async function ensureRoomToKeep(
  room: KeptRoom,
  { needed, sources }: { needed: TreeSize; sources: readonly KeptSource[] },
  { expendableIds = [], isDryRun }: Pick<KeepSelection, 'expendableIds'> & { isDryRun: boolean },
): Promise<void> {
  if (sources.length === 0) return
  const { root } = room.store
  if (fitsInto(needed, await findRoomToKeep(root))) return
  checkFits(needed, await measureRoomToKeep(room, expendableIds))
  if (isDryRun) return
  await room.free(root, async () => fitsInto(needed, await findRoomToKeep(root)), isExpendable(expendableIds))
  checkFits(needed, await findRoomToKeep(root))
}

/** The room that a new snapshot has once these snapshots, and the removed volumes that were used briefly, are deleted. */
export function measureRoomToKeep(room: KeptRoom, expendableIds: readonly string[]): Promise<TreeSize> {
  return room.measureForCopy(room.store.root, isExpendable(expendableIds))
}

function isExpendable(ids: readonly string[]): (set: KeptRecord) => boolean {
  return (set) => (set.kind === 'snapshot' ? ids.includes(set.id) : wasUsedBriefly(set))
}

function checkFits(needed: TreeSize, room: TreeSize): void {
  if (fitsInto(needed, room)) return
  if (room.bytes < 0 || room.inodes < 0) throw new NoRoomError('the disk is too full for a snapshot')
  throw new NoRoomError(
    needed.bytes > room.bytes
      ? `the snapshot needs ${humanSize(needed.bytes)}, and the disk can spare ${humanSize(room.bytes)}`
      : `the snapshot needs ${needed.inodes} inodes, and the disk can spare ${Math.floor(room.inodes)}`,
  )
}

export function sizeOfCopy({ bytes, inodes }: TreeSize, isShared: boolean): TreeSize {
  return { bytes: isShared ? inodes * pageBytes : bytes, inodes }
}

type Measured = Pick<KeptSource, 'bytes' | 'size' | 'isShared'>

async function measureVolume(deps: KeepPlanDeps, name: string, signal: AbortSignal): Promise<Measured> {
  const { volumes, environment } = deps
  const [folder, lock] = [volumes.folder(name), volumes.lockOf(name)]
  if (lock) throw conflict(`volume ${name} ${lock.reason}`)
  await volumes.contents.checkPresent(name)
  // A snapshot of btrfs needs no room and hardly any time, so its size is not worth a long walk.
  if (canSnapshot(folder, environment)) {
    const quick = await surveyTree(folder, environment, signal, {
      isEnough: ({ size }) => size.inodes >= quickInodesMax,
    })
    const lastBytes = quick.size.inodes < quickInodesMax ? 0 : (volumes.contents.dataOf(name)?.bytes ?? 0)
    return { bytes: Math.max(quick.apparentBytes, lastBytes), isShared: true }
  }
  const { size, apparentBytes } = findLastTotals(deps, { folder }) ?? (await surveyTree(folder, environment, signal))
  return { bytes: apparentBytes, size, isShared: await canShareBlocks(deps, folder) }
}

/** Undefined if the directory is beyond `boundSizeMax`. */
async function measureBound(
  deps: KeepPlanDeps,
  bound: BoundSource,
  signal: AbortSignal,
): Promise<Measured | undefined> {
  const isTooLarge = ({ size, apparentBytes }: TreeTotals): boolean =>
    size.inodes > boundSizeMax.inodes || apparentBytes > boundSizeMax.apparentBytes
  const survey =
    findLastTotals(deps, bound) ??
    (await surveyTree(bound.folder, deps.environment, signal, { ...bound, isEnough: isTooLarge }))
  if (isTooLarge(survey)) return undefined
  return { bytes: survey.apparentBytes, size: survey.size, isShared: await canShareBlocks(deps, bound.folder) }
}

/** A large tree with a watch is not walked. Its copy asks for room as it finds changes, and gives the true size. */
function findLastTotals({ moments }: KeepPlanDeps, source: WatchedSource): TreeTotals | undefined {
  const totals = moments.keptWatches.find(source)?.totals
  return totals && totals.size.inodes > quickInodesMax ? totals : undefined
}

/** The probe lies among the sets, so that the next daemon removes it after a crash. It fails on a full disk. */
export async function canShareBlocks({ volumes, ids }: KeepPlanDeps, source?: string): Promise<boolean> {
  const id = `probe-${ids.hexId()}`
  const scratch = join(volumes.root, volumes.kept.homeOf(id, ''))
  using _held = volumes.kept.hold(id)
  return await mkdir(scratch, { recursive: true, mode: 0o700 })
    .then(() => canClone(source ?? scratch, scratch))
    .catch(() => false)
    .finally(() => removeTree(scratch))
}
