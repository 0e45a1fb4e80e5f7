import { constants } from 'node:fs'
import { kindOf } from '#base/errors.js'
import { copyLimits, TarReader } from '#base/tar/reader.js'
import type { TarEntry } from '#base/tar/header.js'
import { encodeHeader, endOfArchive, paddingFor, tarEntry } from '#base/tar/writer.js'
import { byteString, textOf, type ByteString } from '#engine/snapshot/paths.js'
import { parentOf, typeOf } from '#engine/volume/capture/changes.js'
import type { Extent } from '#engine/volume/patch/extents.js'
import { CombinedPatch } from '#engine/volume/patch/combined-patch.js'
import {
  blocksFile,
  changesFile,
  decodePatch,
  isReplacedBy,
  type PatchedFile,
} from '#engine/volume/patch/patch-format.js'
import { typeNames } from '#engine/volume/single-files/encode-files.js'
import type { SavedFile } from '#model/backups/backup-contents.js'
import { toResticId } from '#model/backups/increment-id.js'
import { readManifestOf } from './manifest.js'
import type { ResticRepository } from './repository.js'
import { patchesFolder, selectManifest, type Chain, type ManifestVolume } from './snapshots.js'
import { FetchedBlocks } from './fetched-blocks.js'
import { checkSnapshotId, listSnapshotFiles } from './snapshot-files.js'

const goal = 'read the files'

/** Where a path of a backup is. */
interface Place {
  /** restic's arguments that name the snapshot with its volume. */
  snapshot: string[]
  volume: string
  /** Within the volume. */
  inner: ByteString
  patch: CombinedPatch['entries']
  fetchBlocks(extents: readonly Extent[]): Promise<FetchedBlocks>
}

/** The patches of one volume, and the ids of the backups that have them. */
interface Patches {
  combined: CombinedPatch
  ids: string[]
}

/** Reads single files of a node's backup as they were at its moment. Paths begin with `/VOLUME`. */
export class PatchedFiles {
  /** The volumes are those of the base. A backup that is no increment is its own base. */
  private described: (Chain & { volumes: ManifestVolume[] }) | undefined
  private readonly patches = new Map<string, Patches>()

  /** `scratch` is a directory for temporary files. */
  constructor(
    private readonly repository: ResticRepository,
    private readonly snapshotId: string,
    private readonly scratch: string,
  ) {
    checkSnapshotId(snapshotId)
  }

  /** See `BackupCatalog.listFiles`. */
  async list(path: string, countMax: number): Promise<SavedFile[]> {
    const { snapshot, volume, inner, patch } = await this.locate(path)
    const changed = [...patch].filter(([one]) => one !== inner && parentOf(one) === inner)
    const [old, ...entries] = isReplacedBy(patch, inner)
      ? []
      : await listSnapshotFiles(this.repository, this.snapshotId, path, countMax + changed.length, snapshot)
    const file = patch.get(inner)?.file
    const own = file ? toSavedFile(inner || `/${volume}`, file) : old
    if (!own) return []
    const changedNames = new Set(changed.map(([one]) => nameOf(one)))
    return [
      own,
      ...entries.filter(({ Name }) => !changedNames.has(Name)),
      ...changed.flatMap(([one, entry]) => (entry.file ? toSavedFile(one, entry.file) : [])),
    ].slice(0, countMax)
  }

  /** See `BackupCatalog.readFiles`. */
  async *read(path: string): AsyncGenerator<Uint8Array> {
    const place = await this.locate(path)
    const { snapshot, volume, inner, patch } = place
    const file = patch.get(inner)?.file
    if (!file && !isReplacedBy(patch, inner)) return yield* this.repository.dump(goal, [...snapshot, path])
    const wanted = [...patch].filter(([one]) => one === inner || one.startsWith(`${inner}/`))
    await using blocks = await place.fetchBlocks(wanted.flatMap(([, entry]) => entry.file?.extents ?? []))
    if (file && typeOf(file.attributes) !== constants.S_IFDIR) return yield* this.readFile(place, inner, blocks)
    const done = new Set([inner])
    if (!isReplacedBy(patch, inner)) yield* this.patchArchive(place, blocks, done)
    for (const [one, entry] of wanted) {
      const header = entry.file && !done.has(one) && toTarEntry(byteString(volume) + one, entry.file)
      if (header) yield* packEntry(header, this.readFile(place, one, blocks))
    }
    yield endOfArchive()
  }

  /** Passes on what the base has of a directory, and adds the paths of the patch that it has served to `done`. */
  private async *patchArchive(
    { snapshot, volume, inner, patch }: Place,
    blocks: FetchedBlocks,
    done: Set<ByteString>,
  ): AsyncGenerator<Uint8Array> {
    const chunks = this.repository.dump(goal, [...snapshot, `/${volume}${textOf(inner)}`])
    await using _ended = { [Symbol.asyncDispose]: () => chunks.return(undefined).then(() => undefined) }
    const reader = new TarReader(chunks, copyLimits)
    for (let entry = await reader.next(); entry; entry = await reader.next()) {
      const path = entry.name.replace(/^[^/]*|\/$/g, '')
      if (isReplacedBy(patch, path)) continue
      const file = patch.get(path)?.file
      const header = file && toTarEntry(byteString(volume) + path, file)
      if (header) done.add(path)
      yield* packEntry(header ?? entry, file ? blocks.patch(file, reader.content()) : reader.content())
    }
    // restic ends its archive properly even after an error, which only the end of the stream reports.
    await reader.drain()
  }

  private async *readFile(
    { snapshot, volume, patch }: Place,
    path: ByteString,
    blocks: FetchedBlocks,
  ): AsyncGenerator<Uint8Array> {
    const file = patch.get(path)?.file
    if (!file) return
    const { basePath } = file
    yield* blocks.patch(
      file,
      basePath === undefined ? [] : this.repository.dump(goal, [...snapshot, `/${volume}${textOf(basePath)}`]),
    )
  }

  private async locate(path: string): Promise<Place> {
    const [, volume = '', inner = ''] = /^\/([^/]*)(.*)$/s.exec(path) ?? []
    const { baseId, links, volumes } = (this.described ??= await this.describe())
    const { patchBytes, isBesideManifest } = volumes.find(({ name }) => name === volume) ?? {}
    const later = links.flatMap(({ id, patches }) => (patches.some(({ name }) => name === volume) ? id : []))
    const { combined, ids } =
      this.patches.get(volume) ??
      (await this.readPatches(volume, patchBytes === undefined ? later : [baseId, ...later]))
    const dump = (position: number): AsyncGenerator<Uint8Array> =>
      this.dumpPatch(ids[position] ?? '', volume, blocksFile)
    return {
      snapshot: isBesideManifest ? selectManifest(baseId) : [baseId],
      volume,
      inner: byteString(inner),
      patch: combined.entries,
      fetchBlocks: (extents) => FetchedBlocks.fetch(extents, combined.places, dump, this.scratch),
    }
  }

  private async describe(): Promise<Chain & { volumes: ManifestVolume[] }> {
    const { repository, snapshotId } = this
    const { volumes, chain } = await readManifestOf(repository, snapshotId).catch(async (thrown: unknown) => {
      // It throws a better error if the whole backup is gone.
      if (kindOf(thrown) === 'internal')
        await listSnapshotFiles(repository, snapshotId, '/', 0, [toResticId(snapshotId)])
      throw thrown
    })
    if (!chain) return { baseId: snapshotId, links: [], volumes }
    return { ...chain, volumes: (await readManifestOf(repository, chain.baseId)).volumes }
  }

  private async readPatches(volume: string, ids: string[]): Promise<Patches> {
    const patches = { combined: new CombinedPatch(), ids }
    for (const id of ids) patches.combined.add(await decodePatch(this.dumpPatch(id, volume, changesFile)))
    this.patches.set(volume, patches)
    return patches
  }

  private dumpPatch(id: string, volume: string, file: string): AsyncGenerator<Uint8Array> {
    return this.repository.dump(goal, [...selectManifest(id), `/${patchesFolder}/${volume}/${file}`])
  }
}

const nameOf = (path: ByteString): string => textOf(path.slice(path.lastIndexOf('/') + 1))

function toSavedFile(path: ByteString, { attributes, size }: PatchedFile): SavedFile {
  return {
    Name: nameOf(path),
    Type: typeNames[typeOf(attributes)] ?? 'file',
    Mode: attributes.mode & 0o7777,
    UID: attributes.uid,
    GID: attributes.gid,
    Bytes: size,
    Time: new Date(new Date(Number(BigInt(attributes.modifiedNs) / 1_000_000n)).getTime() || 0).toISOString(),
  }
}

/** As in restic's archives, each name of a file has its content, and there are no special files. */
function toTarEntry(name: ByteString, { attributes, size, target }: PatchedFile): TarEntry | undefined {
  const { mode, uid, gid, modifiedNs } = attributes
  const xattrs = new Map(Object.entries(attributes.xattrs).map(([key, value]) => [key, Buffer.from(value, 'base64')]))
  const fields = { name, mode: mode & 0o7777, uid, gid, mtimeSeconds: Math.round(Number(modifiedNs) / 1e9), xattrs }
  if (typeOf(attributes) === constants.S_IFREG) return tarEntry({ ...fields, size })
  if (typeOf(attributes) === constants.S_IFDIR) return tarEntry({ ...fields, name: `${name}/`, type: 'directory' })
  return typeOf(attributes) === constants.S_IFLNK
    ? tarEntry({ ...fields, type: 'symlink', linkName: target })
    : undefined
}

async function* packEntry(entry: TarEntry, content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield encodeHeader(entry)
  if (entry.size > 0) yield* content
  yield paddingFor(entry.size)
}
