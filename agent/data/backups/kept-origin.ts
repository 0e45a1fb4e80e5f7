import { mkdir, realpath, rename } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { invalid } from '#base/errors.js'
import { checkNoLinks } from '#engine/volume/capture/bound-source.js'
import type { CaptureDeps } from '#engine/volume/capture/capturer.js'
import { LocalCopy } from '#engine/volume/capture/local-copy.js'
import { canSnapshot } from '#engine/volume/capture/subvolumes.js'
import { sizeOfSource, sumBytes, type KeptSource } from '#engine/volume/kept/kept-record.js'
import { KeptRoom } from '#engine/volume/kept/kept-room.js'
import { makeRoom, NoRoomError } from '#engine/volume/room.js'
import { canClone, cloneTree } from '#engine/volume/tree-clone.js'
import { runCp } from '#engine/volume/tree-links.js'
import { sumSizes, type TreeSize } from '#engine/volume/tree-size.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { JobCall, OrderOf } from '#model/backups/backup-jobs.js'
import { isLayerSource } from '#model/backups/layer-source.js'
import { haveOneOrigin } from '#model/data/backup-lineage.js'
import { backupSeriesLabel } from '#model/data/volume-backup.js'
import { lossesOf, withLosses } from '#model/data/volume-loss.js'
import type { BoundPathsDeps } from './bound-paths.js'
import { sizeOfCopy } from './keep-plan.js'
import { claimOf, type RestoreOrigin } from './restore-origin.js'
import { copyPacked, makePlain } from './unpack-kept.js'

export interface KeptOriginDeps extends CaptureDeps, Pick<BoundPathsDeps, 'layers'> {
  volumes: VolumeStore
}

/** The caller holds the set. Throws with the code `not-kept` if it is gone. */
export async function openKeptSet(
  deps: KeptOriginDeps,
  order: OrderOf<'stageKept'>,
  names: string[],
  { signal }: JobCall,
): Promise<RestoreOrigin> {
  const { volumes } = deps
  const { id, sources, timeMs } = volumes.kept.require(order.keptId)
  const missing = names.find((name) => !sources.some((source) => source.name === name))
  if (missing !== undefined) throw invalid(`the snapshot has no data of ${missing} on this node`)
  const consumed = sources.filter(
    ({ name, path }) => order.consumes && path === undefined && names.includes(name) && !isLayerSource({ name }),
  )
  for (const source of consumed) await makePlain(deps, id, source, signal)
  return {
    sources: sources.map((source) => ({
      ...source,
      ...sizeOfSource(source),
      labels: updateLabels(source, timeMs, volumes.has(source.name) ? volumes.labelsOf(source.name) : {}),
    })),
    findHome: (name) =>
      order.consumes && sources.some((one) => one.name === name && one.keptAt === undefined)
        ? volumes.kept.homeOf(id, name)
        : undefined,
    fetch: (some, folder, call) => copySources(deps, order, some, folder, call),
  }
}

/**
 * Unlike a backup, a set is made without giving the volume a series, and without looking for a loss. So the series that the
 * volume has got since goes on, and so does a loss that was noticed later but that the set has too.
 */
function updateLabels(
  { labels, bytes }: KeptSource,
  timeMs: number,
  present: Record<string, string>,
): Record<string, string> {
  const [old, series] = [labels[backupSeriesLabel], present[backupSeriesLabel]]
  const goesOn = series !== undefined && (old === undefined || haveOneOrigin(old, series))
  const known = lossesOf(labels)
  const unnoticed = lossesOf(present).filter(
    ({ beforeMs, bytesBefore }) =>
      beforeMs <= timeMs && bytes < bytesBefore / 2 && !known.some((one) => one.beforeMs === beforeMs),
  )
  return withLosses({ ...labels, ...(goesOn && { [backupSeriesLabel]: series }) }, [...known, ...unnoticed])
}

async function copySources(
  deps: KeptOriginDeps,
  { keptId: id, consumes, targets }: OrderOf<'stageKept'>,
  names: readonly string[],
  folder: string,
  { signal, onProgress }: JobCall,
): Promise<void> {
  const {
    volumes: { kept },
    environment,
  } = deps
  await mkdir(folder, { recursive: true, mode: 0o700 })
  await kept.measure(id, signal)
  const sources = kept.require(id).sources.filter(({ name }) => names.includes(name))
  const sizes: TreeSize[] = []
  for (const source of sources) {
    const content = kept.contentOf(id, source)
    const isShared = kept.findPacked(id, source) === undefined && (await canClone(content, folder))
    if (!isShared || !canSnapshot(content, environment)) sizes.push(sizeOfCopy(sizeOfSource(source), isShared))
  }
  if (consumes) await makeRoom(folder, sumSizes(sizes), claimOf(targets))
  // The restore can consume the set instead, so this copy is not worth other kept data.
  else if (!(await new KeptRoom(kept, deps).freeForCopy(folder, sumSizes(sizes))))
    throw new NoRoomError('no room for a copy of the snapshot')
  const totalBytes = sumBytes(sources)
  let doneBytes = 0
  for (const source of sources) {
    onProgress?.({ phase: 'restoring', doneBytes, totalBytes })
    const [content, target] = [kept.contentOf(id, source), join(folder, source.name)]
    let unpackedBytes = doneBytes
    const endBytes = (doneBytes += source.bytes)
    const onBytes = (bytes: number): void =>
      onProgress?.({ phase: 'restoring', doneBytes: Math.min((unpackedBytes += bytes), endBytes), totalBytes })
    if (await copyPacked(deps, id, source, target, signal, onBytes)) continue
    if (source.keptAt !== undefined) await copyExposed(deps, content, source.isFile === true, target, signal)
    // An admin may have linked a volume's directory to another disk.
    else if (source.path === undefined && !isLayerSource(source))
      await cloneTree(await realpath(content), target, environment, signal)
    // A bound directory or a layer must not become a subvolume, because no rename leads out of one.
    else await runCp(['--reflink=auto', '--preserve=links', content, target], environment, signal)
  }
}

/** Copies data that lies outside the data root. A container may reach it there, and could make `cp` follow a link. */
export async function copyExposed(
  deps: CaptureDeps,
  path: string,
  isFile: boolean,
  target: string,
  signal: AbortSignal,
): Promise<void> {
  const bound = {
    mountedAs: [],
    ...(isFile ? { folder: dirname(path), only: `/${basename(path)}` } : { folder: path }),
  }
  await checkNoLinks(bound)
  const copy = new LocalCopy(deps, `${target}.copy`, false, { bound, isMeasured: true })
  await copy.prepare(bound.folder, { version: '', isFull: true, interruptWriters: () => Promise.resolve(true), signal })
  await copy.take(bound.folder, signal)
  await copy.finish(signal)
  await rename(copy.folder, target)
}
