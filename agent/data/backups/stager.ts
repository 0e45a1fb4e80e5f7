import { lstat, mkdir, realpath, rename, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { anySignal } from '#base/abort.js'
import { conflict, internal, invalid } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { IdSource } from '#base/id.js'
import { isSubvolume } from '#engine/kernel/btrfs.js'
import { syncFileSystem } from '#engine/kernel/files.js'
import { mountsBelow } from '#engine/kernel/mount.js'
import { makeDataFolder } from '#engine/volume/capture/subvolumes.js'
import { checkKeptId } from '#engine/volume/kept/kept-record.js'
import { explainFullDisk, makeRoom, watchRoom } from '#engine/volume/room.js'
import { moveToDataFolder } from '#engine/volume/tree-clone.js'
import { sumSizes } from '#engine/volume/tree-size.js'
import { checkVolumeName } from '#engine/volume/volume-record.js'
import { incomingFolder } from '#engine/volume/volume-renames.js'
import type { JobCall, OrderOf, RestoreTarget } from '#model/backups/backup-jobs.js'
import { isDirectoryName, singleFileName } from '#model/backups/directory-name.js'
import { isLayerSource, layerSetIdOf } from '#model/backups/layer-source.js'
import { mergeVolumeLabels } from '#model/data/restored-labels.js'
import { backupSeriesLabel } from '#model/data/volume-backup.js'
import { withLossesOf } from '#model/data/volume-loss.js'
import { BoundPaths, type BoundPathsDeps, type BoundPlace, type PathContext, type Refusal } from './bound-paths.js'
import {
  copyAttributes,
  exists,
  isFolder,
  isTopOfDisk,
  restoreFolderOf,
  type StagedDirectory,
} from '#engine/volume/directory-swap.js'
import { parseHeld } from '#model/backups/kept-set.js'
import { openHeldCopy } from './held-origin.js'
import { openKeptSet, type KeptOriginDeps } from './kept-origin.js'
import { claimOf, openBackup, type BackupOriginDeps, type OriginSource, type RestoreOrigin } from './restore-origin.js'
import { checkPlain, type RestoreRecord, type RestorerDeps } from './restorer.js'
import { checkOfStack } from './stack-backups.js'
import { openStandbyCopy, type StandbyOriginDeps } from './standby-origin.js'

export type StageOrder = OrderOf<'stage'> | OrderOf<'stageKept'>

export interface StagerDeps
  extends BackupOriginDeps,
    KeptOriginDeps,
    BoundPathsDeps,
    StandbyOriginDeps,
    Pick<RestorerDeps, 'runningUsers'> {
  ids: IdSource
}

/** The verified data of one order. */
export interface StagedData {
  volumes: (RestoreRecord['volumes'][number] & { from: string })[]
  directories: StagedDirectory[]
  layers?: (NonNullable<RestoreTarget['layer']> & { name: string; stagedPath: string })[] | undefined
}

interface Target extends RestoreTarget {
  /** Where its data waits. */
  folder: string
  /** The top of the file system that it will be on, if `folder` is on another one. */
  disk?: string
  /** Absent for a plain volume. */
  place?: BoundPlace
}

const refusals: Record<Refusal, string> = {
  system: 'it belongs to the system, to skep or to the repository',
  remote: 'it is on a network share or in memory',
  'not-permitted': 'a symbolic link leads it out of a directory that a container writes',
}

/** Brings the data of a restore to where no container can change it, and if possible a rename can put it in place. */
export class Stager {
  constructor(private readonly deps: StagerDeps) {}

  /** `noteFolders` is called before any of them is created. The caller removes them, also after a failure. */
  async stage(
    order: StageOrder,
    call: JobCall,
    noteFolders: (folders: string[]) => Promise<void>,
  ): Promise<StagedData> {
    const id = this.deps.ids.hexId().slice(0, 12)
    const byFolder = groupBy(await this.placeTargets(order, id), ({ folder }) => folder)
    const origin = await this.openOrigin(order, call)
    const findHome = ({ from, place, layer }: Target): string | undefined =>
      place || layer || from === undefined ? undefined : origin?.findHome?.(from)
    const staged: StagedData = { volumes: [], directories: [] }
    await noteFolders([...byFolder.keys()])
    try {
      for (const [folder, targets] of byFolder) {
        await mkdir(folder, { recursive: true, mode: 0o700 })
        const volumes = origin?.sources.filter(({ name }) => targets.some(({ from }) => from === name)) ?? []
        await makeRoomOnDisks(targets, volumes)
        // The stack goes on serving, perhaps from the same disk.
        using room = await watchRoom(folder, this.deps.clock)
        using signal = anySignal(call.signal, room.signal)
        const fetched = targets.filter((target) => findHome(target) === undefined).flatMap(({ from }) => from ?? [])
        if (fetched.length > 0) await origin?.fetch(fetched, join(folder, '.snapshot'), { ...call, signal })
        for (const target of targets) {
          const {
            place,
            to: { name, path },
          } = target
          const saved = volumes.find((one) => one.name === target.from)
          const labels = target.labels ?? this.continueLabels(name, saved)
          if (target.layer && saved) {
            const stagedPath = join(folder, '.snapshot', saved.name)
            staged.layers = [...(staged.layers ?? []), { ...target.layer, name, stagedPath }]
          } else if (place) {
            const { realPath } = place
            const excluded = [...place.excluded, ...(saved?.optedOut ?? []).filter((part) => exists(realPath + part))]
            const volume = !isDirectoryName(name) && { volume: { device: path ?? realPath, labels } }
            const stagedPath = await prepareDirectory(target, place, saved)
            staged.directories.push({ name, path, realPath, excluded, stagedPath, disk: target.disk, ...volume })
          } else {
            const home = findHome(target)
            if (home === undefined) await prepareVolume(target, signal)
            staged.volumes.push({ name, labels, from: home ?? join(incomingFolder, id, name) })
          }
        }
        if (targets.some((target) => findHome(target) === undefined)) await syncFileSystem(folder)
      }
    } catch (thrown) {
      throw explainFullDisk(thrown, 'the restore')
    }
    return staged
  }

  private async placeTargets(order: StageOrder, id: string): Promise<Target[]> {
    const { targets, owner } = order
    const remedy = 'keptId' in order ? 'roll back only the code' : 'restore the stack under another name with --as'
    const repository = 'repository' in order ? order.repository : ''
    const { volumes } = this.deps
    await mkdir(volumes.root, { recursive: true, mode: 0o755 })
    const root = await realpath(volumes.root)
    const incoming = join(root, incomingFolder, id)
    const context = { repository, paths: targets.flatMap(({ to }) => to.path ?? []) }
    const placed: Target[] = []
    for (const target of targets) {
      const { name } = target.to
      if (placed.some(({ from, to }) => to.name === name || (from !== undefined && from === target.from)))
        throw invalid(`the restore names ${target.from ?? name} twice`)
      if (target.layer) {
        checkKeptId(layerSetIdOf(target.layer.filesFrom))
        if (target.from === undefined || !isLayerSource(target.to) || !isDirectoryName(name))
          throw invalid(`${JSON.stringify(name)} cannot name a layer`)
        placed.push({ ...target, folder: incoming })
        continue
      }
      const path = volumes.has(name) ? volumes.boundPathOf(name) : target.to.path
      if (path === undefined || !isDirectoryName(name)) checkVolumeName(name)
      if (volumes.has(name))
        checkOfStack({ volume: name, stack: owner }, [volumes.labelsOf(name)], 'Ask an admin to restore it')
      if (path === undefined) {
        checkPlain(volumes, name)
        if ('keptId' in order) checkNoDiskIn(join(root, name), name)
        placed.push({ ...target, folder: incoming })
        continue
      }
      const place = await this.examine(path, context, remedy)
      const top = await findTopOfDisk(place.realPath)
      // A deployer could start a container with one of the stack's paths during the download.
      const mayBeBound = owner !== undefined && [place.realPath, ...context.paths].includes(top)
      if (top === (await findTopOfDisk(incoming))) placed.push({ ...target, place, folder: incoming })
      else if (mayBeBound || (await this.isWritable(restoreFolderOf(top, id))))
        placed.push({ ...target, place, folder: incoming, disk: top })
      else placed.push({ ...target, place, folder: restoreFolderOf(top, id) })
    }
    return placed
  }

  /** A container that can write to a download could change it, or have restic follow a link to the host's files. */
  private async isWritable(folder: string): Promise<boolean> {
    return (await new BoundPaths(this.deps).findBinds(folder)).some(({ isWritable }) => isWritable)
  }

  private async examine(path: string, context: PathContext, remedy: string): Promise<BoundPlace> {
    const place = await new BoundPaths(this.deps).examine(path, context)
    if (typeof place === 'string') throw invalid(`cannot restore ${path}, because ${refusals[place]}: ${remedy}`)
    if (place.disks.length > 0)
      throw conflict(`cannot replace ${path} while a disk is mounted at ${place.disks[0]}: unmount it, or ${remedy}`)
    if (place.kind === 'missing' && exists(place.realPath))
      throw conflict(`${path} is a symbolic link to nothing: create the directory that it names, or remove the link`)
    return place
  }

  /** Undefined if all targets become empty. */
  private async openOrigin(order: StageOrder, call: JobCall): Promise<RestoreOrigin | undefined> {
    const names = order.targets.flatMap(({ from }) => from ?? [])
    if (names.length === 0) return undefined
    if (!('keptId' in order)) return openBackup(this.deps, order, names, call)
    if (parseHeld(order.keptId).kind === 'standby') return openStandbyCopy(this.deps, order, names)
    return (order.held ? openHeldCopy : openKeptSet)(this.deps, order, names, call)
  }

  /** A volume that starts empty gets no series, so that its backups replace none of the former data. */
  private continueLabels(name: string, saved: OriginSource | undefined): Record<string, string> {
    const { volumes } = this.deps
    const old = saved?.labels ?? {}
    const merged = mergeVolumeLabels(old, volumes.has(name) ? volumes.labelsOf(name) : {})
    const { [backupSeriesLabel]: _, ...labels } = withLossesOf(merged, old)
    const series = old[backupSeriesLabel]
    return series === undefined ? labels : { ...labels, [backupSeriesLabel]: series }
  }
}

/** The mount would go along into the kept set, and after the next boot cover the restored data with the replaced one. */
function checkNoDiskIn(folder: string, name: string): void {
  const [mount] = mountsBelow(folder)
  if (mount)
    throw conflict(
      `cannot replace volume ${name} while a disk is mounted at ${mount.target}: unmount it, and try again`,
    )
}

/** The swap copies such targets while the stack is stopped, which is too late to learn that they do not fit. */
async function makeRoomOnDisks(targets: readonly Target[], volumes: readonly OriginSource[]): Promise<void> {
  for (const disk of new Set(targets.flatMap((target) => target.disk ?? []))) {
    const own = volumes.filter(({ name }) => targets.some((target) => target.disk === disk && target.from === name))
    await makeRoom(disk, sumSizes(own), claimOf(targets))
  }
}

async function prepareVolume({ folder, from, to }: Target, signal: AbortSignal): Promise<void> {
  const data = join(folder, to.name, '_data')
  await mkdir(dirname(data), { mode: 0o755 })
  if (from === undefined) return makeDataFolder(data, process.env)
  const fetched = join(folder, '.snapshot', from)
  await (isSubvolume(fetched) ? rename(fetched, data) : moveToDataFolder(fetched, data, process.env, signal))
}

/** Returns the path of the directory or file that will replace the present one. */
async function prepareDirectory(
  { folder, to }: Target,
  place: BoundPlace,
  saved: OriginSource | undefined,
): Promise<string> {
  if (saved) {
    const path = join(folder, '.snapshot', saved.name, saved.isFile ? singleFileName : '')
    if (saved.isFile && !(await lstat(path).catch(() => undefined))?.isFile())
      throw internal(`the backup or snapshot lacks the file ${place.realPath}: choose an earlier one`)
    return path
  }
  const path = join(folder, to.name)
  await (place.kind === 'file' ? writeFile(path, '') : mkdir(path, { mode: 0o755 }))
  if (place.kind !== 'missing') copyAttributes(place.realPath, path)
  return path
}

async function findTopOfDisk(path: string): Promise<string> {
  return isFolder(path) && (await isTopOfDisk(path)) ? path : findTopOfDisk(dirname(path))
}
