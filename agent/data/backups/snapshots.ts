import { conflict, notFound } from '#base/errors.js'
import type { TreeSize } from '#engine/volume/tree-size.js'
import { isIncrementId, toResticId } from '#model/backups/increment-id.js'
import { seriesIn } from '#model/data/backup-lineage.js'
import type { RestoreRequest, VolumeBackup } from '#model/data/volume-backup.js'
import type { ResticRepository } from './repository.js'
import { listUpTo } from './time-choice.js'

/*
 * A backup is two snapshots with the same tags. The first has the data, with a directory for each volume. restic saves it
 * even if it could not read some files, and changing a tag afterwards would lock out all other hosts. So a second
 * snapshot follows once the first has succeeded: it has the manifest, and marks the backup as complete.
 *
 * If the first was read from volumes in use, it is only a base, from before the moment. The second then also has the
 * patches, and the volumes of that moment which had to be copied.
 *
 * An increment is one snapshot, with a manifest and the patches that lead from the link before it to its own moment.
 */

export const manifestFile = 'skep-manifest.json'
export const manifestTag = 'skep-manifest'
/** The tag by which a manifest is found without a listing. restic 0.14 prints only this much of a new snapshot's id. */
export const dataTagOf = (snapshotId: string): string => `data=${snapshotId.slice(0, 8)}`

/** restic's arguments that name the snapshot with the manifest. */
export const selectManifest = (snapshotId: string): string[] =>
  isIncrementId(snapshotId) ? [toResticId(snapshotId)] : ['--tag', `${manifestTag},${dataTagOf(snapshotId)}`, 'latest']
/** Marks an increment. Its value is the id of the link before it. */
export const incrementTag = 'skep-increment'
/** Beside the manifest. It has a directory for each volume with a patch. No volume's name begins with a dot. */
export const patchesFolder = '.skep-patch'

/** Keeps a command far below the kernel's limit. */
export const idsPerCommandMax = 1_000

/** The clocks of hosts may differ by this much. */
const clockSkewMaxMs = 10 * 60_000

/** The description of a backup, which a restore needs beside the files. */
export interface Manifest {
  /** The host that has made the backup. Empty if the manifest does not say. */
  engineId: string
  volumes: ManifestVolume[]
  /** Set for an increment. */
  chain?: Chain | undefined
}

/** All that an increment rests on. */
export interface Chain {
  baseId: string
  /** The oldest first. The last is the increment itself. */
  links: ChainLink[]
}

export interface ChainLink {
  id: string
  /** For the sources that have changed. */
  patches: { name: string; bytes: number }[]
}

export interface ManifestVolume extends TreeSize {
  name: string
  labels: Record<string, string>
  driver: string
  options: Record<string, string>
  /** With the holes of sparse files. */
  apparentBytes: number
  /** Set for a bound directory or file, also behind a volume. */
  path?: string
  isFile?: boolean
  /** The paths inside the directory whose backups were off, such as `/cache`. A restore leaves them in place. */
  optedOut?: string[]
  /** Set if it has a patch: the room that a restore needs for a while, beyond `bytes`. */
  patchBytes?: number
  /** Set if its directory is in the snapshot with the manifest. */
  isBesideManifest?: boolean
}

export const needsBothSnapshots = ({ patchBytes, isBesideManifest }: ManifestVolume): boolean =>
  patchBytes !== undefined || isBesideManifest === true

/** The identity of the host that makes or requests a backup. */
export interface BackupIdentity {
  engineId: string
  hostname: string
  swarm?: { id: string; nodeId: string }
}

export interface StoredBackup {
  /** Its `ID` is empty if the snapshot with the data was removed. */
  backup: VolumeBackup
  engineId: string
  /** Undefined if the backup is not complete. */
  manifestId: string | undefined
  /** Set if it is a part of that stack's backup, and expires with it. */
  partOf?: string | undefined
  /** Set if it has the data of several owners. */
  units?: SavedUnit[]
}

/** The sources of a backup that belong together. */
interface SavedUnit {
  names: string[]
  bytes: number
}

/** An entry of `restic snapshots --json`. */
interface Snapshot {
  id: string
  tags?: string[]
}

/** The host name of snapshots. It stays when a volume moves, and in a swarm that was restored. */
export function originOf({ engineId, swarm }: BackupIdentity): string {
  return swarm ? `swarm-${swarm.id}` : `host-${engineId}`
}

/** restic's flags for the tags of both snapshots. `runId` ties them together. */
export function tagFlags(
  runId: string,
  backup: VolumeBackup,
  engineId: string,
  {
    stack,
    directories = [],
    units = [],
  }: { stack?: string | undefined; directories?: string[]; units?: SavedUnit[] } = {},
): string[] {
  const tags = [
    ...[`run=${runId}`, `time=${backup.Time}`, `origin=${backup.Origin}`, `engine=${engineId}`],
    ...[`node=${backup.NodeID}`, `hostname=${backup.Hostname.replace(/[^\w.-]/g, '_')}`, `bytes=${backup.Bytes}`],
    ...(backup.Stamp === undefined ? [] : [`stamp=${backup.Stamp}`]),
    ...(backup.Scheduled ? ['scheduled'] : []),
    ...(stack === undefined ? [] : [`stack=${stack}`]),
    ...directories.map((name) => `directory=${name}`),
    ...(units.length > 1 ? units.map(({ names, bytes }, at) => `unit.${at}=${[bytes, ...names].join(':')}`) : []),
    ...backup.Volumes.flatMap(({ Name, Series }, at) => [`volume=${Name}`, `series.${at}=${Name}:${Series}`]),
  ]
  return ['--host', backup.Origin, ...tags.flatMap((tag) => ['--tag', tag])]
}

/** All backups with a volume or directory of one of these names, incomplete ones too, the oldest first. */
export async function listStored(
  repository: ResticRepository,
  names: readonly string[],
  identity: BackupIdentity,
): Promise<StoredBackup[]> {
  let snapshots: Snapshot[] = []
  const args = [
    'snapshots',
    '--json',
    '--no-lock',
    ...names.flatMap((name) => ['--tag', `volume=${name}`, '--tag', `directory=${name}`]),
  ]
  const end = await repository.attemptFirst(args, { onJson: (value) => (snapshots = value as Snapshot[]) })
  // restic skips a snapshot that it cannot read. An older backup must not be taken for the last one.
  if (end.code !== 0 || /could not load snapshot|Ignoring "/.test(end.messages))
    throw repository.explain('list the backups', end)
  const byRun = new Map<string, StoredBackup>()
  for (const { id, tags = [] } of snapshots) {
    const values = new Map(tags.map((tag) => tag.split('=', 2) as [string, string | undefined]))
    const runId = values.get('run')
    if (runId === undefined || Number.isNaN(Date.parse(values.get('time') ?? ''))) continue
    const stored = byRun.get(runId) ?? decodeTags(values, identity)
    byRun.set(runId, stored)
    if (!values.has(manifestTag)) stored.backup.ID = id
    else {
      stored.manifestId = id
      if (values.has('unit.0')) stored.units = decodeUnits(values)
      // The tags of a base are from before the moment.
      stored.backup = { ...decodeTags(values, identity).backup, ID: stored.backup.ID }
    }
  }
  return [...byRun.values()].sort((a, b) => Date.parse(a.backup.Time) - Date.parse(b.backup.Time))
}

function decodeTags(values: ReadonlyMap<string, string | undefined>, identity: BackupIdentity): StoredBackup {
  const read = (name: string): string => values.get(name) ?? ''
  const volumes: VolumeBackup['Volumes'] = []
  while (values.has(`series.${volumes.length}`)) {
    const [name = '', series = ''] = read(`series.${volumes.length}`).split(':')
    volumes.push({ Name: name, Series: series })
  }
  const backup: VolumeBackup = {
    ID: '',
    Time: read('time'),
    Volumes: volumes,
    Bytes: Number(read('bytes')) || 0,
    Origin: read('origin'),
    // A host keeps the backups that it has made before it joined a swarm.
    Foreign: ![originOf(identity), `host-${identity.engineId}`].includes(read('origin')),
    Hostname: read('hostname'),
    NodeID: read('node'),
    ...(values.has('stamp') && { Stamp: read('stamp') }),
    Scheduled: values.has('scheduled'),
  }
  return { backup, engineId: read('engine'), manifestId: undefined, partOf: values.get('stack') }
}

function decodeUnits(values: ReadonlyMap<string, string | undefined>): SavedUnit[] {
  const units: SavedUnit[] = []
  while (values.has(`unit.${units.length}`)) {
    const [bytes, ...names] = (values.get(`unit.${units.length}`) ?? '').split(':')
    units.push({ names, bytes: Number(bytes) || 0 })
  }
  return units
}

/** The backup as if it had only what belongs together with this source, so that a restore leaves the data of others alone. */
export function narrowToUnit(stored: StoredBackup, name: string): StoredBackup {
  const unit = stored.units?.find(({ names }) => names.includes(name))
  if (!unit) return stored
  const Volumes = stored.backup.Volumes.filter(({ Name }) => unit.names.includes(Name))
  return { ...stored, backup: { ...stored.backup, Volumes, Bytes: unit.bytes } }
}

export function isComplete({ backup, manifestId }: StoredBackup): boolean {
  return backup.ID !== '' && manifestId !== undefined
}

export function seriesOf({ backup }: StoredBackup, volume: string): string | undefined {
  return seriesIn(backup, volume)
}

/**
 * The backup that a restore asks for, among complete ones in the order of their times. `ownSeries` belongs to this
 * host's volume. Never guesses between volumes that only share their name.
 */
export function chooseBackup<Stored extends StoredBackup>(
  all: readonly Stored[],
  { volume, id, atMs = Infinity, allowForeign }: Pick<RestoreRequest, 'volume' | 'id' | 'atMs' | 'allowForeign'>,
  ownSeries: string | undefined,
  nowMs: number,
): Stored {
  const listing = `"skep volume backups ${volume}"`
  const named = all.filter(({ backup }) => backup.ID.startsWith(id ?? ''))
  const inTime = named.filter(({ backup }) => Date.parse(backup.Time) <= atMs)
  const last = inTime.at(-1) ?? named.at(-1)
  if (!last) {
    const what = id === undefined ? 'complete backup' : `backup ${id}`
    throw notFound(`the repository has no ${what} of volume ${volume}: check both names`)
  }
  if (id !== undefined && named.length > 1) throw conflict(`several backups begin with ${id}: give more of the id`)
  const own = (inTime.length > 0 ? inTime : named).filter(({ backup }) => !backup.Foreign)
  if (own.length === 0 && !allowForeign) {
    const { Origin: origin, Hostname: hostname } = last.backup
    throw conflict(
      `this is a backup of another ${origin.startsWith('swarm-') ? 'swarm' : 'host'} (${origin}, made on ${hostname}): restore it all the same with --allow-foreign`,
    )
  }
  const allowed =
    own.length > 0 ? named.filter(({ backup }) => !backup.Foreign) : named.filter(({ backup }) => backup.Foreign)
  const ofVolume = allowed.filter((one) => seriesOf(one, volume) === ownSeries)
  const upTo = atMs < Infinity ? listUpTo(allowed, { volume, atMs }, ownSeries) : undefined
  const candidates = upTo?.found ?? (ofVolume.length > 0 ? ofVolume : allowed)
  const seriesCount = new Set(candidates.map((one) => seriesOf(one, volume))).size
  if (seriesCount > 1 && !upTo?.isOneVolume)
    throw conflict(
      `the repository has backups of ${seriesCount} different volumes named ${volume}: choose one from ${listing} with --id`,
    )
  const chosen = candidates.at(-1)
  if (chosen && id === undefined && atMs === Infinity && Date.parse(chosen.backup.Time) > nowMs + clockSkewMaxMs)
    throw conflict(
      `backup ${chosen.backup.ID.slice(0, 8)} is dated ${chosen.backup.Time}, in the future, so it may not be the last: check the hosts' clocks, or choose one from ${listing} with --id`,
    )
  if (chosen) return chosen
  throw notFound(
    `volume ${volume} has no backup up to ${new Date(atMs).toISOString()}: its first is of ${named[0]?.backup.Time}. See ${listing}`,
  )
}
