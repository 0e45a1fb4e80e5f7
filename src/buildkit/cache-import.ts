import { invalid, StatusError } from '#base/errors.js'
import type { BuildKitBackend, CacheImport } from './backend.js'
import { readBlob } from './content-store.js'

/** A cache in a registry, or in a directory of the client with the digest of its manifest. */
export type CacheSource = { type: 'registry'; ref: string } | { type: 'local'; folder: string; digest: string }

const cachesMax = 64
const digestPattern = /^sha256:[0-9a-f]{64}$/

/** The caches of `--cache-from`. Throws `unsupported` for other types than `registry` and `local`. */
export function cacheSources(imports: string | undefined, from: string | undefined): CacheSource[] {
  const found = (from?.split(',') ?? []).map((ref): CacheSource => ({ type: 'registry', ref }))
  if (imports === undefined) return found
  let entries: unknown
  try {
    entries = JSON.parse(imports)
  } catch (cause) {
    throw invalid('invalid cache-imports: they are not JSON', cause)
  }
  if (!Array.isArray(entries)) throw invalid('invalid cache-imports: a list is expected')
  for (const entry of entries as unknown[]) {
    const { Type: type, Attrs: attributes } = recordOf(entry)
    found.push(cacheSource(String(type), recordOf(attributes)))
  }
  if (found.length > cachesMax) throw invalid(`a build has at most ${cachesMax} caches to begin with`)
  return found
}

/** One cache by its type and attributes. Throws like `cacheSources`. */
export function cacheSource(type: string, attributes: Readonly<Record<string, unknown>>): CacheSource {
  const { ref, src: folder, digest } = attributes
  if (type === 'registry') {
    if (typeof ref !== 'string' || ref === '') throw invalid('--cache-from type=registry needs a ref')
    return { type, ref }
  }
  if (type !== 'local')
    throw new StatusError(
      'unsupported',
      `--cache-from type=${type} is not supported: use a registry (type=registry) or a directory (type=local)`,
    )
  if (typeof folder !== 'string' || folder === '') throw invalid('--cache-from type=local needs a src')
  if (typeof digest !== 'string' || !digestPattern.test(digest))
    throw invalid('--cache-from type=local needs the digest of its manifest')
  return { type, folder, digest }
}

/** How the builder reads a cache: a cache in a directory is read over the client's session. */
export function cacheImport(
  backend: Pick<BuildKitBackend, 'findSession'>,
  session: string,
  source: CacheSource,
  signal: AbortSignal,
): CacheImport {
  if (source.type === 'registry') return { kind: 'registry', ref: source.ref }
  const { folder: name, digest } = source
  const read = async function* (blob: string): AsyncGenerator<Uint8Array, void, undefined> {
    yield* readBlob(await backend.findSession(session, signal), `local:${name}`, blob, signal)
  }
  return { kind: 'blobs', name, digest, read }
}

function recordOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {}
}
