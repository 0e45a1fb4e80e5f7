import { internal } from '#base/errors.js'
import { count, flag, listOf, mapOf, shape, text } from '#model/schema/json-check.js'
import type { ResticRepository } from './repository.js'
import { manifestFile, type ManifestVolume, type StoredBackup } from './snapshots.js'

const manifestShape = shape<{ volumes?: Partial<ManifestVolume>[] }>({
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
  const { volumes = [] } = manifestShape(content, 'manifest')
  return names.map((name) => {
    const found = volumes.find((volume) => volume.name === name)
    if (!found) throw internal(`backup ${id} does not describe volume ${name}: restore an earlier one with --at`)
    return { labels: {}, driver: 'local', options: {}, bytes: 0, apparentBytes: 0, inodes: 0, ...found, name }
  })
}
