import { invalid, messageOf, StatusError } from '#base/errors.js'
import type { BuildKitBackend, CacheForm, CacheTarget, PushedImage } from './backend.js'
import type { AuthConfig } from '#model/engine-api/image.js'
import { writeBlob } from './content-store.js'
import { isTrue, withProgress, type ExportJob } from './exporter.js'
import type { buildkit } from './gen/buildkit.js'

const cachesMax = 16

export type Caches = readonly buildkit.control.ICacheOptionsEntry[]

type Attributes = Readonly<Record<string, string>>

/** Throws `unsupported` for an unsupported cache (`--cache-to`), and `invalid` for a wrong attribute. */
export function requireCaches(caches: Caches): void {
  if (caches.length > cachesMax) throw invalid(`a build writes at most ${cachesMax} caches`)
  for (const { type, attrs } of caches) {
    const { ref = '', dest = '' } = attrs ?? {}
    if (type !== 'inline' && type !== 'registry' && type !== 'local')
      throw new StatusError(
        'unsupported',
        `--cache-to type=${type ?? ''} is not supported: use registry, local or inline`,
      )
    if (type === 'registry' && ref === '') throw invalid('--cache-to type=registry needs a ref')
    if (type === 'local' && dest === '') throw invalid('--cache-to type=local needs a dest')
    if (type !== 'inline') formOf(attrs ?? {})
  }
}

/** Whether the image itself has to carry its steps, which an ARG can request too. */
export function wantsInlineCache(caches: Caches, args: Readonly<Record<string, string | null>>): boolean {
  return caches.some(({ type }) => type === 'inline') || isTrue(args['BUILDKIT_INLINE_CACHE'] ?? 'false')
}

/** Whether a cache gets the steps of stages that are not in the result. */
export function wantsAllStages(caches: Caches): boolean {
  return caches.some(({ attrs }) => attrs?.['mode'] === 'max')
}

/** Writes the caches of a build. Returns the metadata with which the client updates the index of a directory. */
export async function exportCaches(
  backend: Pick<BuildKitBackend, 'writeCache' | 'findSession'>,
  job: ExportJob,
  caches: Caches,
  image: string,
  credentials: (domain: string) => Promise<AuthConfig>,
  signal: AbortSignal,
): Promise<Record<string, string>> {
  let written: PushedImage | undefined
  for (const { type, attrs } of caches) {
    if (type === 'inline') continue
    const { ref = '', dest = '' } = attrs ?? {}
    await job.sendStatus(
      job.progress.begin(type === 'local' ? 'exporting cache to client directory' : `exporting cache to ${ref}`),
    )
    try {
      const target = type === 'local' ? folderTarget(backend, job, dest, signal) : { ref, credentials }
      written = await withProgress(job, (progress) =>
        backend.writeCache(image, formOf(attrs ?? {}), target, progress, signal),
      )
      await job.sendStatus(job.progress.end())
    } catch (thrown) {
      await job.sendStatus(job.progress.end(messageOf(thrown)))
      signal.throwIfAborted()
      if (!isTrue(attrs?.['ignore-error'] ?? 'false')) throw thrown
    }
  }
  if (!written) return {}
  const { mediaType, digest, size } = written
  return { 'cache.manifest': JSON.stringify({ mediaType, digest, size }) }
}

/** The directory of the client is a content store, whose id has its path. */
function folderTarget(
  backend: Pick<BuildKitBackend, 'findSession'>,
  { session }: ExportJob,
  folder: string,
  signal: AbortSignal,
): CacheTarget {
  let uploads = 0
  return {
    write: async (data) =>
      writeBlob(await backend.findSession(session, signal), `local:${folder}`, `skep-${uploads++}`, data, signal),
  }
}

/** BuildKit's attributes and their defaults (cache/remotecache/registry/registry.go). */
function formOf(attributes: Attributes): CacheForm {
  const { mode = 'min', compression = 'gzip' } = attributes
  if (mode !== 'min' && mode !== 'max') throw invalid(`invalid --cache-to mode=${mode}: min or max is expected`)
  if (compression !== 'gzip' && compression !== 'uncompressed')
    throw new StatusError(
      'unsupported',
      `--cache-to compression=${compression} is not supported: use gzip or uncompressed`,
    )
  for (const name of ['compression-level', 'force-compression'])
    if (attributes[name] !== undefined && attributes[name] !== 'false')
      throw new StatusError(
        'unsupported',
        `--cache-to ${name} is not supported: layers that are compressed stay as they are, and others get gzip`,
      )
  const ociMediaTypes = yesNo(attributes, 'oci-mediatypes', true)
  const imageManifest = yesNo(attributes, 'image-manifest', ociMediaTypes)
  if (imageManifest && !ociMediaTypes)
    throw invalid('invalid configuration for remote cache, OCI mediatypes are required for image-manifest cache format')
  return { allStages: mode === 'max', ociMediaTypes, imageManifest, uncompressed: compression === 'uncompressed' }
}

function yesNo(attributes: Attributes, name: string, whenMissing: boolean): boolean {
  const value = attributes[name]
  if (value === undefined) return whenMissing
  if (isTrue(value)) return true
  if (['0', 'f', 'F', 'false', 'FALSE', 'False'].includes(value)) return false
  throw invalid(`invalid --cache-to ${name}=${value}: true or false is expected`)
}
