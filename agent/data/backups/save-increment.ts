import { StatusError } from '#base/errors.js'
import type { LiveSource } from '#engine/volume/patch/live-source.js'
import { findRoomToKeep } from '#engine/volume/room.js'
import { toIncrementId } from '#model/backups/increment-id.js'
import type { SavedLink } from './backup-chains.js'
import type { SaveDeps } from './backup-run.js'
import type { MomentPart } from './part-readers.js'
import type { ResticRepository } from './repository.js'
import { addManifest, describeSource, listPatchFolders } from './save-moment.js'
import { manifestFile, patchesFolder, type ManifestVolume } from './snapshots.js'

/** To walk a source with more files would cost far more than its changes do. */
const walkedInodesMax = 50_000

/** Throws if a directory's disk is nearly full. Its last room is for the nightly backups, and for any containers on that disk. */
export async function checkRoomForIncrement({ name, isOnServer }: ResticRepository): Promise<void> {
  if (isOnServer) return
  const { bytes, inodes } = await findRoomToKeep(name)
  if (bytes < 0 || inodes < 0)
    throw new StatusError(
      'exhausted',
      `the disk of the repository ${name} is nearly full. Free space on it, or enlarge it`,
    )
}

/** Writes the patches of a moment as the next link of a chain. Without any, the link `before` has that moment too. */
export async function saveIncrement(deps: SaveDeps, part: MomentPart, before: SavedLink): Promise<SavedLink> {
  const { run, moment, live } = part
  const { Stamp: _, ...backup } = { ...before.backup, Time: new Date(moment.timeMs).toISOString() }
  const patches = live.flatMap(({ name, patch }) => (patch ? { name, bytes: patch.bytes } : []))
  if (patches.length === 0) return { ...before, backup }
  const volumes: ManifestVolume[] = []
  for (const { patchBytes: _ofBase, ...volume } of before.manifest.volumes)
    volumes.push(await describeAgain(deps, part, volume, live.find(({ name }) => name === volume.name)?.patch))
  const { baseId = backup.ID, links = [] } = before.manifest.chain ?? {}
  const link = { id: '', patches }
  const manifest = { ...before.manifest, volumes, chain: { baseId, links: [...links, link] } }
  const sources = [await addManifest(moment, manifest), ...listPatchFolders(live)]
  await run.saveIncrement(before.backup, sources, [manifestFile, patchesFolder], moment.signal)
  link.id = toIncrementId(await run.findWholeId())
  const bytes = volumes.reduce((total, { apparentBytes }) => total + apparentBytes, 0)
  return { ...before, manifest, backup: { ...backup, ID: link.id, Bytes: bytes } }
}

/** A source with many files keeps the sizes of its base. */
async function describeAgain(
  deps: SaveDeps,
  { run, moment }: MomentPart,
  volume: ManifestVolume,
  patch: LiveSource['patch'],
): Promise<ManifestVolume> {
  const { name, inodes } = volume
  const isWalked = patch !== undefined && inodes <= walkedInodesMax
  return {
    ...volume,
    ...(isWalked && (await describeSource(deps, moment, name, !run.request.paths?.has(name)))),
    ...(deps.volumes.has(name) && { labels: deps.volumes.labelsOf(name) }),
  }
}
