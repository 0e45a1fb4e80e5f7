import { createHash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { TarType } from '#base/tar/header.js'
import { tarOf, type TarFile } from '#base/tar/writer.js'

const sha = (data: Uint8Array): string => createHash('sha256').update(data).digest('hex')

export interface TestImage {
  names?: string[]
  layers: TarFile[][]
  config?: Record<string, unknown>
  architecture?: string
  os?: string
  created?: string
  history?: Record<string, unknown>[]
}

function configOf(image: TestImage, tars: Uint8Array[]): Buffer {
  return Buffer.from(
    JSON.stringify({
      architecture: image.architecture ?? 'amd64',
      os: image.os ?? 'linux',
      created: image.created ?? '2024-05-06T07:08:09Z',
      config: image.config ?? { Cmd: ['sh'], Env: ['PATH=/bin'] },
      rootfs: { type: 'layers', diff_ids: tars.map((tar) => `sha256:${sha(tar)}`) },
      history: image.history ?? tars.map((_, i) => ({ created: '2024-05-06T07:08:09Z', created_by: `step ${i}` })),
    }),
  )
}

/** The id of an image with these files. */
export function imageId(image: TestImage): string {
  return `sha256:${sha(
    configOf(
      image,
      image.layers.map((files) => tarOf(...files)),
    ),
  )}`
}

/** An archive of `docker save` before it supported OCI: one directory per layer, and a link for a repeated layer. */
export function legacyArchive(...images: TestImage[]): TarFile[] {
  const files: TarFile[] = []
  const seen = new Map<string, string>()
  const manifest = images.map((image, n) => {
    const tars = image.layers.map((layer) => tarOf(...layer))
    const config = configOf(image, tars)
    const configName = `${sha(config)}.json`
    files.push({ name: configName, content: config })
    const names = tars.map((tar, i) => {
      const folder = sha(Buffer.from(`${n}.${i}`))
      const name = `${folder}/layer.tar`
      const first = seen.get(sha(tar))
      files.push({ name: `${folder}/`, type: TarType.directory }, { name: `${folder}/VERSION`, content: '1.0' })
      if (first === undefined) files.push({ name, content: tar })
      else files.push({ name, type: TarType.symlink, linkName: `../${first}` })
      seen.set(sha(tar), name)
      return name
    })
    return { Config: configName, RepoTags: image.names ?? null, Layers: names }
  })
  return [...files, { name: 'manifest.json', content: JSON.stringify(manifest) }]
}

/**
 * An OCI layout with one name: a nested index with one manifest for each image, each for another platform.
 * `manifestJsonOf` adds the `manifest.json` of `docker save`, which has only that image, and `attested` the provenance of
 * the first image, as BuildKit writes it.
 */
export function ociLayout(
  name: string | undefined,
  images: TestImage[],
  options: { tagOnly?: boolean; unversioned?: boolean; manifestJsonOf?: TestImage; attested?: boolean } = {},
): TarFile[] {
  const blobs = new Map<string, Uint8Array>()
  const put = (mediaType: string, data: Uint8Array) => {
    blobs.set(sha(data), data)
    return { mediaType, digest: `sha256:${sha(data)}`, size: data.length }
  }
  const saved: TarFile[] = []
  const manifests: { digest: string; [key: string]: unknown }[] = images.map((image) => {
    const tars = image.layers.map((layer) => tarOf(...layer))
    const manifest = {
      ...(!options.unversioned && { schemaVersion: 2 }),
      mediaType: 'application/vnd.oci.image.manifest.v1+json',
      config: put('application/vnd.oci.image.config.v1+json', configOf(image, tars)),
      layers: tars.map((tar) => put('application/vnd.oci.image.layer.v1.tar+gzip', gzipSync(tar))),
    }
    const pathOf = ({ digest }: { digest: string }) => `blobs/${digest.replace(':', '/')}`
    const entry = { Config: pathOf(manifest.config), RepoTags: [name], Layers: manifest.layers.map(pathOf) }
    if (image === options.manifestJsonOf) saved.push({ name: 'manifest.json', content: JSON.stringify([entry]) })
    return {
      ...put(manifest.mediaType, Buffer.from(JSON.stringify(manifest))),
      platform: { os: image.os ?? 'linux', architecture: image.architecture ?? 'amd64' },
    }
  })
  const statement = {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.manifest.v1+json',
    config: put('application/vnd.oci.image.config.v1+json', Buffer.from('{"rootfs":{}}')),
    layers: [put('application/vnd.in-toto+json', Buffer.from('{"predicateType":"https://slsa.dev/provenance/v1"}'))],
  }
  const annotations = {
    'vnd.docker.reference.type': 'attestation-manifest',
    'vnd.docker.reference.digest': manifests[0]?.digest,
  }
  manifests.push({
    ...put(statement.mediaType, Buffer.from(options.attested ? JSON.stringify(statement) : '{"attestation":true}')),
    platform: { os: 'unknown', architecture: 'unknown' },
    ...(options.attested && { annotations }),
  })
  const index = { schemaVersion: 2, mediaType: 'application/vnd.oci.image.index.v1+json', manifests }
  const named =
    name === undefined
      ? {}
      : { [options.tagOnly ? 'org.opencontainers.image.ref.name' : 'io.containerd.image.name']: name }
  const top = {
    schemaVersion: 2,
    manifests: [{ ...put(index.mediaType, Buffer.from(JSON.stringify(index))), annotations: named }],
  }
  return [
    { name: 'oci-layout', content: '{"imageLayoutVersion":"1.0.0"}' },
    { name: 'index.json', content: JSON.stringify(top) },
    ...saved,
    ...[...blobs].map(([hex, content]): TarFile => ({ name: `blobs/sha256/${hex}`, content })),
  ]
}
