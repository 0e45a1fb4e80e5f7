import { internal, invalid } from '#base/errors.js'
import { isIncrementId } from '#model/backups/increment-id.js'
import { complete, count, flag, listOf, mapOf, shape, text } from '#model/schema/json-check.js'
import type { ResticRepository } from './repository.js'
import {
  manifestFile,
  needsBothSnapshots,
  selectManifest,
  type Chain,
  type ChainLink,
  type Manifest,
  type ManifestVolume,
  type StoredBackup,
} from './snapshots.js'

interface StoredManifest {
  engineId?: string
  volumes?: Partial<ManifestVolume>[]
  /** The volumes that need both snapshots. They are listed apart, so that a reader without patches refuses them. */
  patchedVolumes?: Partial<ManifestVolume>[]
  /** Its last link has an empty id, which restic gives only afterwards. */
  chain?: Chain
}

const volumesShape = listOf(
  shape<Partial<ManifestVolume>>({
    name: text,
    labels: mapOf(text),
    driver: text,
    options: mapOf(text),
    bytes: count,
    apparentBytes: count,
    inodes: count,
    path: text,
    isFile: flag,
    optedOut: listOf(text),
    patchBytes: count,
    isBesideManifest: flag,
  }),
)
const patchShape = complete<ChainLink['patches'][number]>({ name: text, bytes: count })
const manifestShape = shape<StoredManifest>({
  engineId: text,
  volumes: volumesShape,
  patchedVolumes: volumesShape,
  chain: complete<Chain>({
    baseId: text,
    links: listOf(complete<ChainLink>({ id: text, patches: listOf(patchShape) })),
  }),
})
const idPattern = /^[0-9a-f]{64}$/

export function encodeManifest({ engineId, volumes, chain }: Manifest): string {
  const patchedVolumes = volumes.filter(needsBothSnapshots)
  const stored: StoredManifest = {
    engineId,
    volumes: volumes.filter((volume) => !needsBothSnapshots(volume)),
    ...(patchedVolumes.length > 0 && { patchedVolumes }),
    ...(chain && { chain }),
  }
  return `${JSON.stringify(stored)}\n`
}

/** Reads the entries of these volumes from a backup's manifest. */
export async function readManifest(
  repository: ResticRepository,
  { manifestId = '', backup }: StoredBackup,
  names: readonly string[],
): Promise<ManifestVolume[]> {
  let content: unknown = {}
  const id = backup.ID.slice(0, 8)
  await repository.run(
    `read backup ${id}, so nothing was changed`,
    ['dump', '--no-lock', manifestId, `/${manifestFile}`],
    {
      onJson: (value) => (content = value),
    },
  )
  return decodeManifest(content, backup.ID, names).volumes
}

/** As `readManifest`, for a part of a stack's backup. It needs no listing, which would cost another start of restic. Without names, it has all volumes. */
export async function readManifestOf(
  repository: ResticRepository,
  snapshotId: string,
  names?: readonly string[],
): Promise<Manifest> {
  if (!idPattern.test(snapshotId)) throw invalid('the backup names a restic snapshot with an invalid id')
  let content: unknown = {}
  const id = snapshotId.slice(0, 8)
  const args = ['dump', '--no-lock', ...selectManifest(snapshotId), `/${manifestFile}`]
  const end = await repository.attemptFirst(args, { onJson: (value) => (content = value) })
  if (end.code !== 0) throw repository.explain(`read backup ${id}, so nothing was changed`, end)
  return decodeManifest(content, snapshotId, names)
}

function decodeManifest(content: unknown, snapshotId: string, names?: readonly string[]): Manifest {
  const id = snapshotId.slice(0, 8)
  const { engineId = '', volumes: whole = [], patchedVolumes = [], chain } = manifestShape(content, 'manifest')
  const volumes = [...whole, ...patchedVolumes]
  const named = (names ?? volumes.flatMap(({ name }) => name ?? [])).map((name) => {
    const found = volumes.find((volume) => volume.name === name)
    if (!found) throw internal(`backup ${id} does not describe volume ${name}: restore an earlier one with --at`)
    return { labels: {}, driver: 'local', options: {}, bytes: 0, apparentBytes: 0, inodes: 0, ...found, name }
  })
  if (!isIncrementId(snapshotId)) return { engineId, volumes: named }
  const { baseId = '', links: stored = [] } = chain ?? {}
  const links = stored.map((link) => ({ ...link, id: link.id || snapshotId }))
  // restic must not take an id for a flag.
  if (links.at(-1)?.id !== snapshotId || ![baseId, ...links.map((link) => link.id)].every((one) => idPattern.test(one)))
    throw internal(`backup ${id} does not name the backups that it rests on: restore an earlier one with --at`)
  return { engineId, volumes: named, chain: { baseId, links } }
}
