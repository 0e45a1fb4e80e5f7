import { open } from 'node:fs/promises'
import { invalid, notFound } from '#base/errors.js'
import { readConfig, readDocument } from './archive-documents.js'
import type { ArchiveFiles } from './archive-files.js'
import {
  chooseImages,
  indexFile,
  readLayout,
  type FoundAttachment,
  type FoundImage,
  type FoundIndex,
  type FoundManifest,
  type LayoutEntry,
  type WantedPlatforms,
} from './archive-layout.js'
import { Compression, detectCompression } from './compression.js'
import type { Ingested } from './content-store.js'
import {
  formatPlatform,
  hostPlatform,
  MediaType,
  platformFit,
  platformPreference,
  type Descriptor,
  type Platform,
} from './descriptor.js'
import { digestOf } from '#sys/digest.js'
import { belongsTo } from './image-index.js'
import type { ImageLayer } from './image-record.js'
import { isObject, type ImageConfigFile, type Manifest } from './manifest.js'
import { canonicalName, parseReference, withDefaultTag, type Reference } from '#model/images/image-reference.js'

/** One image of an archive. Its parts were found and verified, but are not in the store yet. */
export interface PlannedImage {
  id: string
  config: ImageConfigFile
  manifest: Descriptor
  /** The content of the manifest. */
  manifestData: Uint8Array
  layers: ImageLayer[]
  /** Configuration and layers, to commit. */
  blobs: Ingested[]
  names: Reference[]
  /** The index that has it, with its images for other platforms. */
  index?: FoundIndex & { others: PlannedImage[] }
}

const manifestFile = 'manifest.json'

/**
 * Determines what to load from an archive: the images in `manifest.json` (docker save), or else in `index.json` (OCI
 * image layout). An index is planned as the image that fits best, with the others. Throws `invalid` for contradictions,
 * and `notFound` if there is no image for the requested platform.
 */
export async function planArchive(archive: ArchiveFiles, wanted: WantedPlatforms): Promise<PlannedImage[]> {
  const layout = archive.has(indexFile) ? await readLayout(archive) : undefined
  const images = archive.has(manifestFile)
    ? await planDocker(archive, layout ?? [], wanted)
    : layout && planLayout(archive, layout, wanted)
  if (!images) {
    throw invalid(
      'this is not an image archive: it has neither manifest.json (docker save) nor index.json (OCI layout). A root filesystem is taken in by `image import`',
    )
  }
  const fits = ({ config }: PlannedImage): boolean => wanted.platforms.some((one) => platformFit(one, config) > 0)
  const fitting = wanted.asked ? images.filter(fits) : images
  if (fitting.length === 0) {
    const found = [
      ...(layout ?? []).flatMap((entry) => entry.images.map(({ platform }) => platform)),
      ...images.map(({ config }) => config),
    ]
    if (found.length === 0) throw invalid('the image archive contains no image')
    const offered = [...new Set(found.map(formatPlatform))].join(', ')
    throw notFound(
      `requested platform (${wanted.platforms.map(formatPlatform).join(', ')}) not found: the image archive has only ${offered}`,
    )
  }
  return withoutRivals(fitting, wanted.platforms[0] ?? hostPlatform())
}

async function planDocker(
  archive: ArchiveFiles,
  layout: readonly LayoutEntry[],
  wanted: WantedPlatforms,
): Promise<PlannedImage[]> {
  const list = await readJson(archive, manifestFile)
  if (!Array.isArray(list)) throw invalid('the image archive is damaged: manifest.json is not a list of images')
  const planned: PlannedImage[] = []
  for (const one of list as unknown[]) {
    const layerNames = isObject(one) ? (one['Layers'] ?? []) : undefined
    const configName = isObject(one) ? one['Config'] : undefined
    const tags = isObject(one) ? (one['RepoTags'] ?? []) : undefined
    if (typeof configName !== 'string' || !isStrings(layerNames) || !isStrings(tags)) {
      throw invalid('the image archive is damaged: an image in manifest.json lacks its Config or Layers')
    }
    const configFile = archive.must(configName)
    nameHolds(configName, configFile)
    const files = layerNames.map((name) => archive.must(name))
    files.forEach((file, i) => nameHolds(layerNames[i] as string, file))
    const names = tags.map((tag) => withDefaultTag(parseReference(tag)))
    // This file has only the image for the platform of the host that saved it.
    const entry = layout.find(({ images }) => images.some(({ manifest }) => describes(manifest, configFile, files)))
    planned.push(
      (entry && planEntry(archive, entry, names, wanted)) ??
        plan(
          configFile,
          await readConfig(configFile, configName),
          files,
          names,
          await composeFromFiles(configFile, files),
        ),
    )
  }
  return planned
}

function planLayout(archive: ArchiveFiles, layout: readonly LayoutEntry[], wanted: WantedPlatforms): PlannedImage[] {
  const planned: PlannedImage[] = []
  for (const entry of layout) {
    if (entry.images.length === 0 && entry.missing !== undefined) archive.blob(entry.missing)
    const image = planEntry(archive, entry, namesOf(entry.descriptor), wanted)
    if (!image) continue
    const same = planned.find(
      ({ id, index }) => id === image.id && index?.descriptor.digest === image.index?.descriptor.digest,
    )
    if (same) same.names.push(...image.names)
    else planned.push(image)
  }
  // Some tools write the images for all platforms side by side, without names.
  const runsHere = ({ config }: PlannedImage): boolean =>
    wanted.platforms.some((platform) => platformPreference(platform, config) > 0)
  const unnamed = planned.filter(({ names }) => names.length === 0)
  return unnamed.some(runsHere) ? planned.filter((image) => image.names.length > 0 || runsHere(image)) : planned
}

/** Undefined if there is no image for the wanted platforms. */
function planEntry(
  archive: ArchiveFiles,
  { images, index }: LayoutEntry,
  names: Reference[],
  wanted: WantedPlatforms,
): PlannedImage | undefined {
  const planImage = (image: FoundImage): PlannedImage =>
    plan(image.configFile, image.config, layersOf(archive, image.manifest), names, image)
  const [first, ...others] = chooseImages(images, wanted)
  if (!first) return undefined
  if (!index) return planImage(first)
  const usable = others.filter(({ config }) => config.os === 'linux')
  const digests = new Set([first, ...others].map(({ descriptor }) => descriptor.digest))
  // Without those for other systems, the index could not be pushed or saved whole.
  const kept = others
    .filter((image) => !usable.includes(image))
    .map(({ descriptor, manifest: { config, layers } }): FoundAttachment => {
      const descriptors = [config, ...layers]
      const blobs = descriptors.map(({ digest }) => archive.blob(digest))
      return { descriptor, manifest: archive.blob(descriptor.digest), descriptors, blobs }
    })
  return {
    ...planImage(first),
    index: {
      ...index,
      others: usable.map((image) => ({ ...planImage(image), names: [] })),
      attachments: [...kept, ...index.attachments.filter(({ descriptor }) => belongsTo(descriptor, digests))],
    },
  }
}

function layersOf(archive: ArchiveFiles, { layers }: Manifest): Ingested[] {
  return layers.map(({ digest }) => archive.blob(digest))
}

/**
 * Some archives have an entry for each platform, all with the same name. It belongs to the image that fits best, and to
 * the last of equal ones. The others are left out.
 */
function withoutRivals(images: readonly PlannedImage[], platform: Platform): PlannedImage[] {
  const rankPlatform = ({ config }: PlannedImage): number => platformPreference(platform, config)
  const owners = new Map<string, PlannedImage>()
  for (const image of images) {
    for (const name of image.names.map(canonicalName)) {
      const owner = owners.get(name)
      if (!owner || rankPlatform(image) >= rankPlatform(owner)) owners.set(name, image)
    }
  }
  const ownerOf = (name: Reference): PlannedImage => owners.get(canonicalName(name)) as PlannedImage
  return images
    .filter(
      (image) =>
        image.names.length === 0 || image.names.some((name) => rankPlatform(ownerOf(name)) <= rankPlatform(image)),
    )
    .map((image) => ({ ...image, names: image.names.filter((name) => ownerOf(name) === image) }))
}

function describes(manifest: Manifest, config: Ingested, layers: Ingested[]): boolean {
  return (
    manifest.config.digest === config.digest &&
    manifest.layers.length === layers.length &&
    manifest.layers.every((layer, i) => layer.digest === layers[i]?.digest)
  )
}

function plan(
  configFile: Ingested,
  config: ImageConfigFile,
  files: Ingested[],
  names: Reference[],
  found: FoundManifest,
): PlannedImage {
  if (config.os !== 'linux') throw invalid(`cannot load an image for ${formatPlatform(config)} on linux`)
  const diffIds = config.rootfs.diff_ids
  if (diffIds.length !== files.length) {
    throw invalid(
      `the image archive is damaged: the configuration of ${configFile.digest} names ${diffIds.length} layers, the archive has ${files.length}`,
    )
  }
  const layers = found.manifest.layers.map(
    (layer, i): ImageLayer => ({
      mediaType: layer.mediaType,
      digest: layer.digest,
      size: layer.size,
      diffId: diffIds[i] as string,
    }),
  )
  return {
    id: configFile.digest,
    config,
    manifest: found.descriptor,
    manifestData: found.data,
    layers,
    blobs: [configFile, ...files],
    names,
  }
}

/** Creates a manifest for an image whose archive has none. */
async function composeFromFiles(config: Ingested, files: Ingested[]): Promise<FoundManifest> {
  const layers = await Promise.all(
    files.map(
      async (file): Promise<Descriptor> => ({
        mediaType: await layerType(file.path),
        digest: file.digest,
        size: file.size,
      }),
    ),
  )
  return composeManifest({ mediaType: MediaType.ociConfig, digest: config.digest, size: config.size }, layers)
}

/** The manifest of a local image, with its content. */
export function composeManifest(config: Descriptor, layers: Descriptor[]): FoundManifest {
  const manifest: Manifest = { schemaVersion: 2, mediaType: MediaType.ociManifest, config, layers }
  const data = Buffer.from(JSON.stringify(manifest))
  return { manifest, data, descriptor: { mediaType: manifest.mediaType, digest: digestOf(data), size: data.length } }
}

async function layerType(path: string): Promise<string> {
  const head = Buffer.alloc(6)
  const file = await open(path, 'r')
  try {
    await file.read(head, 0, head.length, 0)
  } finally {
    await file.close()
  }
  const compression = detectCompression(head)
  if (compression === Compression.gzip) return MediaType.ociLayerGzip
  return compression === Compression.zstd ? MediaType.ociLayerZstd : MediaType.ociLayer
}

async function readJson(archive: ArchiveFiles, name: string): Promise<unknown> {
  const data = await readDocument(archive.must(name), name)
  try {
    return JSON.parse(data.toString('utf8')) as unknown
  } catch (cause) {
    throw invalid(`the image archive is damaged: ${name} is not JSON`, cause)
  }
}

/** Files of an OCI layout, and configurations of older archives, have their digest as a name. */
function nameHolds(name: string, file: Ingested): void {
  const hex = /^(?:blobs\/sha256\/([0-9a-f]{64})|([0-9a-f]{64})\.json)$/.exec(name)
  const wanted = hex?.[1] ?? hex?.[2]
  if (wanted !== undefined && file.digest !== `sha256:${wanted}`) {
    throw invalid(`the image archive is damaged: ${name} has digest ${file.digest}`)
  }
}

/** containerd's full name, or the name that other tools wrote, if it is more than a tag. */
function namesOf(descriptor: Descriptor): Reference[] {
  const annotations = descriptor.annotations ?? {}
  const full = annotations['io.containerd.image.name']
  const short = annotations['org.opencontainers.image.ref.name']
  const name = full ?? (short !== undefined && /[/:]/.test(short) ? short : undefined)
  if (name === undefined) return []
  const reference = parseReference(name)
  return reference.digest === undefined ? [withDefaultTag(reference)] : []
}

function isStrings(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((one) => typeof one === 'string')
}
