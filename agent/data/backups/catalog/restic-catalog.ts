import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { conflict, errorCodeOf, internal, kindOf, notFound } from '#base/errors.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import { RecentMap } from '#base/recent-map.js'
import { shortId } from '#base/short-id.js'
import { readAtMost } from '#base/streams.js'
import type {
  BackupCatalog,
  CatalogListing,
  DeleteRight,
  ImageKey,
  OpenCatalog,
  SavedSwarm,
} from '#model/backups/backup-catalog.js'
import type { SavedFile } from '#model/backups/backup-contents.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import type { BackupRemoval } from '#model/backups/backup-removal.js'
import {
  summarizeStack,
  summarizeSwarm,
  toListing,
  toStackBackup,
  type CatalogRecord,
} from '#model/backups/catalog-record.js'
import { isIncrementId } from '#model/backups/increment-id.js'
import type { Retention } from '#model/backups/retention-setting.js'
import type { SavedImage, StackBackup, StackDescription } from '#model/backups/stack-backup.js'
import { authorOf, isOfTwin } from '#model/backups/twin-swarms.js'
import { findPassword } from '#model/data/backup-repository.js'
import { digestOf } from '#sys/digest.js'
import { switchToCheapKey } from '../keys/cheap-key.js'
import { ResticRepository, type RepositoryDeps } from '../repository.js'
import {
  checkRepository,
  dropLostPacks,
  hasLostPacks,
  measureBytes,
  planNextShare,
  type CheckDeps,
} from '../repository-checks.js'
import { idsPerCommandMax } from '../snapshots.js'
import { listBrokenIncrements } from './broken-increments.js'
import { explainDamagedRecords, listDamagedRecords } from './damaged-records.js'
import { listExpiredRecords, listUnneededParts } from './expiry-plan.js'
import {
  imageTag,
  listNeededParts,
  listSnapshots,
  listUnrecordedData,
  listWholeParts,
  partIdOf,
  recordTag,
  snapshotFlags,
  takeInventory,
  type Inventory,
} from './inventory.js'
import { KnownParts } from './known-parts.js'
import { PatchedFiles } from '../patched-files.js'
import {
  decodeDescription,
  decodeSummary,
  deriveRecordKey,
  descriptionBytesMax,
  encodeDescription,
  encodeSummary,
  hashRecord,
} from './record-format.js'
import { listErasedSnapshots, listRemovedParts, listRemovedRecords } from './removal-plan.js'
import { tryRights } from './rights.js'
import { SeenSnapshots } from './seen-snapshots.js'

export type CatalogDeps = RepositoryDeps & CheckDeps

const knownRepositoriesMax = 2
const reusedFilesMax = 4
const reusedBytesMax = 1024 * 1024

export function catalogOpener(deps: CatalogDeps): OpenCatalog {
  const writes = new KeyedSequencer()
  const descriptions = new RecentMap<string, Uint8Array>(reusedFilesMax)
  const knownParts = new RecentMap<string, KnownParts>(knownRepositoriesMax)
  const seen = new RecentMap<string, SeenSnapshots>(knownRepositoriesMax)
  return (place, signal) => new ResticCatalog(deps, writes, descriptions, knownParts, seen, place, signal)
}

class ResticCatalog implements BackupCatalog {
  private readonly key: Uint8Array
  private readonly placeId: string
  private prepared: ResticRepository | undefined
  /** By the snapshot's id. */
  private readonly opened = new Map<string, PatchedFiles>()

  constructor(
    private readonly deps: CatalogDeps,
    /** By repository. No part may expire between the check that a new record has it, and the writing of that record. */
    private readonly writes: KeyedSequencer,
    /** The encrypted files that were read last. Their ids are their hashes, so they are never out of date. */
    private readonly descriptions: RecentMap<string, Uint8Array>,
    /** From the last listing, by `placeId`. */
    private readonly knownParts: RecentMap<string, KnownParts>,
    /** By `placeId` and the hash of the key. They serve only lists: what deletes has restic read every snapshot. */
    private readonly seen: RecentMap<string, SeenSnapshots>,
    private readonly place: BackupPlace,
    private readonly signal: AbortSignal,
  ) {
    this.key = deriveRecordKey(place)
    this.placeId = `${place.clusterId} ${place.repository}`
  }

  ensureRepository(): Promise<void> {
    return this.write(async (repository) => {
      if (!(await repository.exists())) await repository.create(false, 'mount its disk, or choose another directory')
    })
  }

  tryRights(): Promise<DeleteRight> {
    return this.write((repository) => tryRights(repository, this.deps.clock.nowMs()))
  }

  async useCheapKey(): Promise<void> {
    const password = must(findPassword(this.place.credentials), 'a place has a password')
    await this.write((repository) => switchToCheapKey(repository, password))
  }

  async measureDownloads(backupIds: readonly string[]): Promise<{ checkBytes: number; backupBytes: number[] }> {
    const [repository, { records, runs }] = [await this.prepare(), await this.readInventory()]
    // An image may have several snapshots, and one is enough.
    const snapshotIdOf = new Map(
      runs.flatMap(({ contents, marks: [mark] }) =>
        mark ? contents.map((part): [string, string[]] => [partIdOf(part), [part.id, mark.id]]) : [],
      ),
    )
    const backupBytes: number[] = []
    for (const id of backupIds) {
      const needed = records.filter((one) => one.id === id).flatMap(listNeededParts)
      const snapshotIds = needed.flatMap((partId) => snapshotIdOf.get(partId) ?? [])
      backupBytes.push(snapshotIds.length > 0 ? await measureBytes(repository, snapshotIds) : 0)
    }
    const bytes = await measureBytes(repository)
    if ([bytes, ...backupBytes].includes(Infinity)) throw internal(`restic cannot tell the size of ${repository.name}`)
    return { checkBytes: bytes / planNextShare(undefined, bytes, 0).parts, backupBytes }
  }

  async list(): Promise<CatalogListing> {
    const seenId = `${this.placeId} ${digestOf(this.place.key)}`
    const seen = this.seen.get(seenId) ?? new SeenSnapshots(this.deps.clock, this.place.clusterId, this.key)
    const inventory = await seen.readInventory(await this.prepare())
    this.seen.set(seenId, seen)
    this.noteParts(inventory)
    const { records, unreadable, runs } = inventory
    const unrecorded = listUnrecordedData(inventory)
    const parts = listWholeParts(runs)
    const present = new Set(parts.map(partIdOf))
    const listing = toListing(
      // The moment before a gap takes the place of those behind it.
      records.filter((record) => !record.isIncremental || listNeededParts(record).every((id) => present.has(id))),
      parts.flatMap(({ tags }) => tags.get(imageTag) ?? []),
      this.place.recoveredAtMs,
    )
    return {
      ...listing,
      ...(unrecorded.length > 0 && { unrecorded }),
      ...(unreadable.length > 0 && { unreadableTimesMs: unreadable.map(({ timeMs }) => timeMs) }),
    }
  }

  async repairIndex(): Promise<boolean> {
    if (!(await hasLostPacks(await this.prepare()))) return false
    await this.write(dropLostPacks)
    return true
  }

  async listSoundImages(): Promise<ImageKey[]> {
    const known = this.knownParts.get(this.placeId) ?? this.noteParts(await this.readInventory())
    return known.listSoundImages(await this.prepare())
  }

  async saveStack(description: StackDescription): Promise<StackBackup> {
    const file = await encodeDescription(this.key, description)
    return toStackBackup(await this.saveRecord(summarizeStack(description), [file]))
  }

  async readStack(id: string, { mayReuse = false } = {}): Promise<StackDescription> {
    const known = mayReuse ? this.descriptions.get(id) : undefined
    const file = known ?? (await readAtMost(this.readRecord(id), descriptionBytesMax, () => alteredError(id)))
    if (file.length <= reusedBytesMax) this.descriptions.set(id, file)
    return decodeDescription(this.key, file)
  }

  async saveSwarm(
    file: AsyncIterable<Uint8Array>,
    timeMs: number,
    images: readonly SavedImage[],
    snapshotIds?: readonly string[],
  ): Promise<SavedSwarm> {
    const { id } = await this.saveRecord(summarizeSwarm(this.place.clusterId, timeMs, images, snapshotIds), file)
    return { id, timeMs }
  }

  readSwarm(id: string): AsyncIterable<Uint8Array> {
    return this.readRecord(id)
  }

  async listFiles(snapshotId: string, path: string, countMax: number): Promise<SavedFile[]> {
    return (await this.openFiles(snapshotId)).list(path, countMax)
  }

  async *readFiles(snapshotId: string, path: string): AsyncGenerator<Uint8Array> {
    yield* (await this.openFiles(snapshotId)).read(path)
  }

  async checkAndExpire(
    keptIds: readonly string[],
    { isFull = false, retention }: { isFull?: boolean; retention?: Retention } = {},
  ): Promise<void> {
    try {
      await checkRepository(this.deps, await this.prepare())
    } catch (thrown) {
      if (errorCodeOf(thrown) !== 'repository-damaged' || retention === 'all') throw thrown
      // The damage matters more to the owner than the reason why it stays.
      if (!(await this.forgetBrokenIncrements(keptIds).catch(() => false))) throw thrown
      await checkRepository(this.deps, await this.prepare())
    }
    if (retention === 'all') return
    await this.write(async (repository) => {
      const nowMs = this.deps.clock.nowMs()
      const before = await this.readInventory()
      const own = before.records.filter((record) => !isOfTwin(record, this.place.recoveredAtMs))
      const records = listExpiredRecords({ ...before, records: own }, keptIds, nowMs, retention)
      await forgetSnapshots(repository, records)
      // Some versions of restic succeed although they could not remove a snapshot. Such a record must keep its parts.
      const parts = listUnneededParts(records.length > 0 ? await this.readInventory() : before, keptIds, nowMs)
      await forgetSnapshots(repository, parts)
      if (isFull || records.length + parts.length > 0) await freeSpace(repository)
    })
  }

  async listBackupsWith(snapshotIds: readonly string[]): Promise<string[]> {
    const { records } = await this.readInventory()
    return records.filter((one) => one.snapshotIds.some((id) => snapshotIds.includes(id))).map(({ id }) => id)
  }

  async findRemovedParts(removal: BackupRemoval): Promise<string[]> {
    return listRemovedParts(await this.readInventory(), removal)
  }

  removeRecords(removal: BackupRemoval): Promise<void> {
    return this.forgetSurely((inventory) => listRemovedRecords(inventory, removal).map(({ snapshotId }) => snapshotId))
  }

  async eraseParts(partIds: readonly string[]): Promise<void> {
    await this.forgetSurely((inventory) => listErasedSnapshots(inventory, partIds))
    await this.write(async (repository) => {
      // By default, a prune leaves unused data in the packs that also have used data.
      const flags = ['--max-unused', '0']
      try {
        if (!(await freeSpace(repository, ...flags)))
          await repository.runDeleting('delete the data', ['prune', ...flags])
      } catch (thrown) {
        if (kindOf(thrown) !== 'internal') throw thrown
        await dropLostPacks(repository)
        const damaged = await listDamagedRecords(repository, await this.readInventory())
        throw damaged.length > 0 ? explainDamagedRecords(damaged) : thrown
      }
    })
  }

  /** Returns whether there were any. The backups of a twin swarm stay. */
  private forgetBrokenIncrements(keptIds: readonly string[]): Promise<boolean> {
    return this.write(async (repository) => {
      const inventory = await this.readInventory()
      const ofTwins = inventory.records.filter((record) => isOfTwin(record, this.place.recoveredAtMs))
      const ids = await listBrokenIncrements(repository, inventory, [...keptIds, ...ofTwins.map(({ id }) => id)])
      await forgetSnapshots(repository, ids)
      return ids.length > 0
    })
  }

  /** Some versions of restic succeed although they could not remove a snapshot. */
  private forgetSurely(choose: (inventory: Inventory) => string[]): Promise<void> {
    return this.write(async (repository) => {
      const ids = choose(await this.readInventory())
      await forgetSnapshots(repository, ids)
      const [left] = ids.length > 0 ? choose(await this.readInventory()) : []
      if (left !== undefined) throw internal(`restic could not delete snapshots/${left} from ${repository.name}`)
    })
  }

  /** The file goes to the disk first. From a pipe, restic would take the end of a broken stream for the end of the file. */
  private saveRecord(
    summary: Omit<CatalogRecord, 'id'>,
    file: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): Promise<CatalogRecord> {
    return this.write(async (repository) => {
      // The next record replaces what a crash has left here.
      const folder = join(this.deps.cacheFolder, 'tmp', `record-${shortId(digestOf(repository.name))}`)
      await mkdir(folder, { recursive: true, mode: 0o700 })
      try {
        const record = { ...summary, id: '', ...authorOf(this.place) }
        await writeFile(
          join(folder, 'content'),
          hashRecord(file, (id) => (record.id = id)),
          { signal: this.signal },
        )
        await this.checkHasParts(record)
        const flags = snapshotFlags(this.place.clusterId, [
          `${recordTag}=${record.id}`,
          ...encodeSummary(this.key, record),
        ])
        await repository.run('complete the backup', ['backup', '--quiet', '--force', ...flags, 'record/content'], {
          sources: [{ name: 'record', folder }],
        })
        return record
      } finally {
        await rm(folder, { recursive: true, force: true })
      }
    })
  }

  private async checkHasParts(record: CatalogRecord): Promise<void> {
    // The swarm's state is worth having even if a service outside the stacks has lost an earlier backup.
    const all = record.kind === 'swarm' ? record.imageIds : listNeededParts(record)
    // The node has just seen the whole chain of an increment.
    const needed = all.filter((id) => !isIncrementId(id))
    if (needed.length === 0) return
    if (await this.knownParts.get(this.placeId)?.arePresent(await this.prepare(), needed)) return
    const present = new Set(listWholeParts((await this.readInventory()).runs).map(partIdOf))
    const missing = needed.find((id) => !present.has(id))
    if (missing === undefined) return
    const what = record.imageIds.includes(missing) ? 'image' : 'snapshot'
    throw conflict(
      `the backup does not count, because ${this.place.repository} lacks its ${what} ${shortId(missing)}. Check that all nodes reach the same repository, and back up again`,
    )
  }

  private async *readRecord(id: string): AsyncGenerator<Uint8Array> {
    const absent = notFound(`the repository has no backup ${shortId(id)}. See "skep backup ls"`)
    if (!/^[0-9a-f]{64}$/.test(id)) throw absent
    const repository = await this.prepare()
    const flags = snapshotFlags(this.place.clusterId, [`${recordTag}=${id}`])
    try {
      yield* hashRecord(
        repository.dump(`read backup ${shortId(id)}`, [...flags, 'latest', '/record/content']),
        (found) => {
          if (found !== id) throw alteredError(id)
        },
      )
    } catch (thrown) {
      if (kindOf(thrown) !== 'internal') throw thrown
      throw (await this.readInventory()).records.some((record) => record.id === id) ? thrown : absent
    }
  }

  private async openFiles(snapshotId: string): Promise<PatchedFiles> {
    const scratch = join(this.deps.cacheFolder, 'tmp')
    const files = this.opened.get(snapshotId) ?? new PatchedFiles(await this.prepare(), snapshotId, scratch)
    this.opened.set(snapshotId, files)
    return files
  }

  private async readInventory(): Promise<Inventory> {
    const snapshots = await listSnapshots(await this.prepare(), this.place.clusterId)
    const inventory = takeInventory(snapshots, ({ tags }) => decodeSummary(this.key, tags))
    this.noteParts(inventory)
    return inventory
  }

  private noteParts({ runs }: Inventory): KnownParts {
    const known = new KnownParts(this.place.clusterId, runs)
    this.knownParts.set(this.placeId, known)
    return known
  }

  private async write<T>(work: (repository: ResticRepository) => Promise<T>): Promise<T> {
    const repository = await this.prepare()
    return this.writes.run(repository.name, () => work(repository))
  }

  private async prepare(): Promise<ResticRepository> {
    const { repository, credentials } = this.place
    this.prepared ??= await ResticRepository.prepare(this.deps, { repository, credentials, signal: this.signal })
    return this.prepared
  }
}

function alteredError(id: string): Error {
  return internal(
    `backup ${shortId(id)} was changed after it was written: choose another one, and change the repository's password`,
  )
}

async function forgetSnapshots(repository: ResticRepository, given: readonly string[]): Promise<void> {
  const ids = [...new Set(given)]
  for (let at = 0; at < ids.length; at += idsPerCommandMax)
    await repository.runDeleting('forget old backups', ['forget', ...ids.slice(at, at + idsPerCommandMax)])
}

/**
 * A prune writes new packs before it deletes old ones. Without room for that, this deletes only the wholly unused packs,
 * and returns false.
 */
async function freeSpace(repository: ResticRepository, ...flags: string[]): Promise<boolean> {
  const goal = 'free the space of old backups'
  try {
    await repository.runDeleting(goal, ['prune', ...flags])
    return true
  } catch (thrown) {
    if (kindOf(thrown) !== 'exhausted') throw thrown
    await repository.runDeleting(goal, ['prune', '--max-repack-size', '0'])
    return false
  }
}
