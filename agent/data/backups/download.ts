import { lstat, mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { internal } from '#base/errors.js'
import { textOf, type ByteString } from '#engine/snapshot/paths.js'
import { applyPatch } from '#engine/volume/patch/apply-patch.js'
import { damagedPatch } from '#engine/volume/patch/patch-format.js'
import { makeRoom, type Claim } from '#engine/volume/room.js'
import type { JobCall } from '#model/backups/backup-jobs.js'
import { isAtLeast } from '#model/release.js'
import { removeTree } from '#sys/remove-tree.js'
import { readManifestOf } from './manifest.js'
import type { ResticRepository } from './repository.js'
import type { ResticEnd } from './restic.js'
import { patchesFolder, selectManifest, type Chain, type ManifestVolume } from './snapshots.js'
import { findSparseFiles, sparseBytesMin, writeSparseFile, type SparseFile } from './sparse-files.js'

/** Some of the volumes and directories of a backup. */
export interface SnapshotPart {
  repository: ResticRepository
  snapshotId: string
  volumes: ManifestVolume[]
  /** Set for an increment. */
  chain?: Chain | undefined
}

/** Directories that one run of restic restores. */
interface Download {
  /** restic's arguments that name their snapshot. */
  snapshot: string[]
  paths: string[]
  /** Whether one of them gets a patch. */
  isBase?: boolean
  /** With any of them, restic restores all but the `excluded` patterns. */
  files?: SparseFile[]
  excluded?: string[]
}

/** restic's errors for a restored file that differs from its snapshot, or is missing. */
const mismatchPattern = /Invalid file size for|Unexpected content in|: open [^;]*: no such file/

const keepsHoles = ({ resticVersion }: ResticRepository): boolean => isAtLeast(resticVersion, '0.15.0')
const sum = (volumes: readonly ManifestVolume[], key: 'bytes' | 'apparentBytes' | 'inodes' | 'patchBytes'): number =>
  volumes.reduce((total, volume) => total + (volume[key] ?? 0), 0)

/** Downloads and verifies each directory as `TARGET/NAME`, without waiting for the disk. Throws `NoRoomError`. */
export async function downloadSnapshot(part: SnapshotPart, target: string, claim: Claim, call: JobCall): Promise<void> {
  await mkdir(target, { recursive: true, mode: 0o700 })
  if (!part.chain) return downloadBase(part, target, claim, call)
  const { repository, volumes, chain } = part
  const names = volumes.map(({ name }) => name)
  const base = await readManifestOf(repository, chain.baseId, names)
  await downloadBase({ repository, snapshotId: chain.baseId, volumes: base.volumes }, target, claim, call)
  for (const { id: snapshotId, patches } of chain.links) {
    const own = patches.filter(({ name }) => names.includes(name))
    if (own.length === 0) continue
    // The files may grow by all that the patch has.
    await makeRoom(target, { bytes: 2 * own.reduce((total, { bytes }) => total + bytes, 0), inodes: 0 }, claim)
    const download = { snapshot: selectManifest(snapshotId), paths: own.map(({ name }) => `${patchesFolder}/${name}`) }
    await restore({ repository, snapshotId, volumes }, download, target, call.signal)
    const readBase = (path: ByteString): never => {
      throw damagedPatch(`the backups before it lack ${textOf(path)}`)
    }
    for (const { name } of own)
      await applyPatch(join(target, patchesFolder, name), join(target, name), { readBase, signal: call.signal })
    await removeTree(join(target, patchesFolder))
  }
}

async function downloadBase(part: SnapshotPart, target: string, claim: Claim, call: JobCall): Promise<void> {
  const { repository, snapshotId, volumes } = part
  const patched = volumes.flatMap(({ name, patchBytes }) => (patchBytes === undefined ? [] : name))
  const downloads: Download[] = [
    await planDownload(part, false),
    await planDownload(part, true),
    { snapshot: selectManifest(snapshotId), paths: patched.map((name) => `${patchesFolder}/${name}`) },
  ]
  const holeBytes = downloads.flatMap(({ files = [] }) => files).reduce((total, file) => total + file.holeBytes, 0)
  const bytes = Math.max(sum(volumes, 'bytes'), keepsHoles(repository) ? 0 : sum(volumes, 'apparentBytes') - holeBytes)
  await makeRoom(target, { bytes: bytes + sum(volumes, 'patchBytes'), inodes: sum(volumes, 'inodes') }, claim)
  call.onProgress?.({ phase: 'restoring' })
  // Each run of restic counts from 0.
  let doneBytes = 0
  for (const download of downloads.filter(({ paths }) => paths.length > 0)) {
    const earlierBytes = doneBytes
    await restore(part, download, target, call.signal, (written) => {
      doneBytes = earlierBytes + written
      call.onProgress?.({ phase: 'restoring', doneBytes, totalBytes: sum(volumes, 'apparentBytes') })
    })
  }
  for (const name of patched) {
    // restic loses a file whose inode also has a name with another count of links.
    const readBase = (path: ByteString): AsyncIterable<Uint8Array> =>
      repository.dump(`restore ${textOf(path)}, so nothing was changed`, [snapshotId, `/${name}${textOf(path)}`])
    await applyPatch(join(target, patchesFolder, name), join(target, name), { readBase, signal: call.signal })
  }
  await removeTree(join(target, patchesFolder))
}

async function planDownload({ repository, snapshotId, volumes }: SnapshotPart, isBeside: boolean): Promise<Download> {
  const own = volumes.filter(({ isBesideManifest = false }) => isBesideManifest === isBeside)
  const [snapshot, paths] = [isBeside ? selectManifest(snapshotId) : [snapshotId], own.map(({ name }) => name)]
  const mayOverflow = !keepsHoles(repository) && sum(own, 'apparentBytes') - sum(own, 'bytes') >= sparseBytesMin
  const goal = `read backup ${snapshotId.slice(0, 8)}, so nothing was changed`
  const isBase = own.some(({ patchBytes }) => patchBytes !== undefined)
  return { snapshot, paths, isBase, ...(mayOverflow && (await findSparseFiles(repository, snapshot, goal, paths))) }
}

async function restore(
  { repository, snapshotId }: SnapshotPart,
  { snapshot, paths, isBase, files = [], excluded = [] }: Download,
  target: string,
  signal: AbortSignal,
  onBytes: (doneBytes: number) => void = () => undefined,
): Promise<void> {
  const flags = ['--target', target, '--json', ...(keepsHoles(repository) ? ['--sparse'] : [])]
  // restic takes only one of the two flags.
  const selection =
    files.length > 0
      ? excluded.flatMap((path) => ['--exclude', path])
      : paths.flatMap((path) => ['--include', `/${path}`])
  const onJson = (value: unknown): void => {
    const { bytes_restored: doneBytes } = value as { bytes_restored?: number }
    if (doneBytes !== undefined) onBytes(doneBytes)
  }
  // An older restic prints no progress of a restore. Nearly all that it writes is the restored files.
  const ofProgress = isAtLeast(repository.resticVersion, '0.16.0') ? { onJson } : { onWritten: onBytes }
  const reset = async (): Promise<void> => {
    for (const path of paths) await removeTree(join(target, path))
  }
  const run = (...more: string[]): Promise<ResticEnd> =>
    repository.attemptReading(
      ['restore', ...snapshot, ...flags, ...more, ...selection],
      { ...ofProgress, signal },
      reset,
    )
  let end = await run('--verify')
  // A base may have two states of a file under its two names, and restic links them. It still checks each piece that it loads.
  if (isBase && mismatchPattern.test(end.messages)) end = await reset().then(() => run())
  if (end.code !== 0 || /ignoring error/.test(end.messages))
    throw repository.explain(`restore backup ${snapshotId.slice(0, 8)}, so nothing was changed`, end)
  for (const file of files) await writeSparseFile(repository, snapshot, file, target)
  for (const path of paths) {
    // No link on the way may lead a patch outside.
    const [top = ''] = path.split('/')
    for (const folder of new Set([top, path]))
      if (!(await lstat(join(target, folder)).catch(() => undefined))?.isDirectory())
        throw internal(
          `backup ${snapshotId.slice(0, 8)} lacks ${path === top ? 'volume ' : ''}${path}: restore an earlier one with --at`,
        )
  }
}
