import { internal, invalid } from '#base/errors.js'
import { count, flag, listOf, mapOf, shape, text } from '#model/schema/json-check.js'
import type { ResticRepository } from './repository.js'
import {
  dataTagOf,
  manifestFile,
  manifestTag,
  type Manifest,
  type ManifestVolume,
  type StoredBackup,
} from './snapshots.js'

const manifestShape = shape<{ engineId?: string; volumes?: Partial<ManifestVolume>[] }>({
  engineId: text,
  volumes: listOf(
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
    }),
  ),
})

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
  return decodeManifest(content, id, names).volumes
}

/** As `readManifest`, for a part of a stack's backup. It needs no listing, which would cost another start of restic. */
export async function readManifestOf(
  repository: ResticRepository,
  snapshotId: string,
  names: readonly string[],
): Promise<Manifest> {
  if (!/^[0-9a-f]{64}$/.test(snapshotId)) throw invalid('the backup names a restic snapshot with an invalid id')
  let content: unknown = {}
  const id = snapshotId.slice(0, 8)
  const args = ['dump', '--no-lock', '--tag', `${manifestTag},${dataTagOf(id)}`, 'latest', `/${manifestFile}`]
  const end = await repository.attemptFirst(args, { onJson: (value) => (content = value) })
  if (end.code !== 0) throw repository.explain(`read backup ${id}, so nothing was changed`, end)
  return decodeManifest(content, id, names)
}

function decodeManifest(content: unknown, id: string, names: readonly string[]): Manifest {
  const { engineId = '', volumes = [] } = manifestShape(content, 'manifest')
  const named = names.map((name) => {
    const found = volumes.find((volume) => volume.name === name)
    if (!found) throw internal(`backup ${id} does not describe volume ${name}: restore an earlier one with --at`)
    return { labels: {}, driver: 'local', options: {}, bytes: 0, apparentBytes: 0, inodes: 0, ...found, name }
  })
  return { engineId, volumes: named }
}
