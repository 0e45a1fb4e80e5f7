import { internal } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { UnrecordedData } from '#model/backups/backup-catalog.js'
import type { CatalogRecord } from '#model/backups/catalog-record.js'
import { toIncrementId } from '#model/backups/increment-id.js'
import type { ResticRepository } from '../repository.js'
import { idsPerCommandMax, incrementTag, manifestTag } from '../snapshots.js'

/** Its value is the record's id. */
export const recordTag = 'skep-record'
/** Its value is the image's id. */
export const imageTag = 'skep-image'
/** Its value is the registry's digest of that image. */
export const digestTag = 'digest'
/** restic saves a snapshot even if it could not read some files. One with this tag marks the images of its run as whole. */
export const imagesDoneTag = 'skep-images-done'

/** An entry of `restic snapshots --json`. */
interface ListedSnapshot {
  id: string
  time: string
  hostname?: string
  tags?: string[]
}

export interface TaggedSnapshot {
  id: string
  /** When restic began, by the clock of its host. */
  timeMs: number
  /** `NAME=value` by its name. A tag without a value has an empty one. */
  tags: ReadonlyMap<string, string>
  /** The volumes and directories that it has. Their tags repeat, so `tags` has only the last. */
  sourceNames?: string[]
}

/** Its `snapshotIds` also have all that its increments rest on. */
export interface StoredRecord extends CatalogRecord {
  snapshotId: string
}

/** The snapshots of one job of a node: data with its manifest, or images with the snapshot that marks them as whole. */
export interface StoredRun {
  contents: TaggedSnapshot[]
  /** Empty unless the job has succeeded. An increment is its own mark. */
  marks: TaggedSnapshot[]
}

/** All that the backups of one swarm's stacks have put into a repository. */
export interface Inventory {
  records: StoredRecord[]
  /** Records that the key does not open. They are forged, or from before the swarm got another key. */
  unreadable: TaggedSnapshot[]
  runs: StoredRun[]
}

export const swarmHostOf = (clusterId: string): string => `swarm-${clusterId}`

export function snapshotFlags(clusterId: string, tags: readonly string[]): string[] {
  return ['--host', swarmHostOf(clusterId), ...tags.flatMap((tag) => ['--tag', tag])]
}

/** The snapshots of one swarm, or of the whole repository. */
export async function listSnapshots(repository: ResticRepository, clusterId?: string): Promise<TaggedSnapshot[]> {
  let found: ListedSnapshot[] = []
  const args = ['snapshots', '--json', '--no-lock', ...(clusterId === undefined ? [] : snapshotFlags(clusterId, []))]
  const end = await repository.attemptFirst(args, { onJson: (value) => (found = value as typeof found) })
  const [, damaged] = /<snapshot\/([0-9a-f]+)>[^;]*invalid data returned/.exec(end.messages) ?? []
  if (damaged !== undefined)
    throw internal(
      `cannot list the backups, because the file snapshots/${damaged}* in ${repository.name} is damaged. Move it out of the repository, which loses the backup that it belongs to, and back up again`,
    )
  // restic skips a snapshot that it cannot read. An older backup must not be taken for the last one.
  if (end.code !== 0 || /could not load snapshot|Ignoring "/.test(end.messages))
    throw repository.explain('list the backups', end)
  return found.map(decodeSnapshot)
}

/** Those of these snapshots of a swarm that restic can read. It loads no others. Empty unless all are ids of snapshots. */
export async function findSnapshots(
  repository: ResticRepository,
  clusterId: string,
  ids: readonly string[],
): Promise<TaggedSnapshot[]> {
  if (ids.length > idsPerCommandMax || !ids.every((id) => /^[0-9a-f]{64}$/.test(id))) return []
  let found: ListedSnapshot[] = []
  await repository.attemptFirst(['snapshots', '--json', '--no-lock', ...ids], {
    onJson: (value) => (found = value as typeof found),
  })
  return found.filter(({ hostname }) => hostname === swarmHostOf(clusterId)).map(decodeSnapshot)
}

function decodeSnapshot({ id, time, tags = [] }: ListedSnapshot): TaggedSnapshot {
  const values = new Map<string, string>()
  const sourceNames: string[] = []
  for (const tag of tags) {
    const [name = '', value = ''] = tag.split('=', 2)
    values.set(name, value)
    if ((name === 'volume' || name === 'directory') && tag.length > name.length + 1)
      sourceNames.push(tag.slice(name.length + 1))
  }
  return { id, timeMs: Date.parse(time), tags: values, sourceNames }
}

export function takeInventory(
  snapshots: readonly TaggedSnapshot[],
  readSummary: (snapshot: TaggedSnapshot) => CatalogRecord | undefined,
): Inventory {
  const inventory: Inventory = { records: [], unreadable: [], runs: listRuns(snapshots) }
  const earlierIds = new Map(snapshots.map((snapshot) => [partIdOf(snapshot), snapshot.tags.get(incrementTag)]))
  const addChains = (ids: readonly string[]): string[] => {
    // A set also visits what is added meanwhile.
    const all = new Set(ids)
    for (const id of all) all.add(earlierIds.get(id) ?? id)
    return [...all]
  }
  for (const snapshot of snapshots.filter(({ tags }) => tags.has(recordTag))) {
    const record = readSummary(snapshot)
    if (record && record.id === snapshot.tags.get(recordTag))
      inventory.records.push({ ...record, snapshotIds: addChains(record.snapshotIds), snapshotId: snapshot.id })
    else inventory.unreadable.push(snapshot)
  }
  return inventory
}

/** The backups of single volumes have no tag `stack`, and are left out. */
export function listRuns(snapshots: readonly TaggedSnapshot[]): StoredRun[] {
  const own = snapshots.filter(
    ({ tags }) => tags.has('run') && ['stack', imageTag, imagesDoneTag].some((tag) => tags.has(tag)),
  )
  const isMark = ({ tags }: TaggedSnapshot): boolean => tags.has(manifestTag) || tags.has(imagesDoneTag)
  return [...groupBy(own, ({ tags }) => tags.get('run')).values()].map((run) => ({
    contents: run.filter((snapshot) => !isMark(snapshot)),
    marks: run.filter((snapshot) => isMark(snapshot) || snapshot.tags.has(incrementTag)),
  }))
}

/** The snapshots of data and images that are whole. */
export function listWholeParts(runs: readonly StoredRun[]): TaggedSnapshot[] {
  return runs.flatMap(({ contents, marks }) => (marks.length > 0 ? contents : []))
}

export function listUnrecordedData({ records, runs }: Inventory): UnrecordedData[] {
  const recorded = new Set(records.flatMap(({ snapshotIds }) => snapshotIds))
  return runs.flatMap(({ contents, marks: [mark] }) =>
    contents.flatMap(({ id: snapshotId, tags, sourceNames: names = [] }) => {
      // The tags of a base are from before the moment.
      const [stack, timeMs] = [tags.get('stack'), Date.parse(mark?.tags.get('time') ?? '')]
      if (stack === undefined || Number.isNaN(timeMs) || recorded.has(snapshotId)) return []
      return { stack, snapshotId, timeMs, nodeId: tags.get('node') ?? '', names }
    }),
  )
}

/** Records name an image by its own id, and data by the id of its snapshot. */
export function partIdOf({ id, tags }: TaggedSnapshot): string {
  return tags.get(imageTag) ?? (tags.has(incrementTag) ? toIncrementId(id) : id)
}

export function listNeededParts({ snapshotIds, imageIds }: Omit<CatalogRecord, 'id'>): string[] {
  return [...snapshotIds, ...imageIds]
}
