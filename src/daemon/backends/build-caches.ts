import { buildPlatforms } from '#engine/build/platform-builds.js'
import { must } from '#base/assert.js'
import { messageOf } from '#base/errors.js'
import type { BuildKitBackend, CacheImport, CacheTarget } from '#buildkit/backend.js'
import type { AuthConfig } from '#model/engine-api/image.js'
import type { Emit } from '#engine/build/build-options.js'
import type { Builder } from '#engine/build/builder.js'
import { pushCache, writeCache } from '#engine/build/cache/cache-export.js'
import { openBlobCache, openRegistryCache } from '#engine/build/cache/cache-import.js'
import type { RemoteCache } from '#engine/build/cache/remote-caches.js'
import { hostPlatform, parsePlatform } from '#engine/image/descriptor.js'
import type { ImageStore } from '#engine/image/image-store.js'
import { parseReference } from '#model/images/image-reference.js'
import type { Registries } from '#engine/image/registry/registries.js'
import { credentialsOf } from '#registry/credentials.js'

/** The caches that a build starts with. */
export interface ImportedCaches {
  caches: RemoteCache[]
  /** Images without a cache, whose history counts. */
  images: string[]
}

/** Opens caches, and pulls images whose steps count as cached, without tagging them. Warns about missing ones. */
export async function importCaches(
  { store, registries }: { store: ImageStore; registries: Registries },
  imports: readonly CacheImport[],
  wantedPlatforms: string | undefined,
  credentials: (domain: string) => Promise<AuthConfig>,
  emit: Emit,
  signal: AbortSignal,
): Promise<ImportedCaches> {
  const found: ImportedCaches = { caches: [], images: [] }
  const platforms = buildPlatforms(wantedPlatforms)
  const open = async (one: CacheImport, platform: string | undefined): Promise<void> => {
    if (one.kind === 'blobs') {
      found.caches.push(await openBlobCache(store, one.name, one.digest, one.read))
      return
    }
    const name = parseReference(one.ref)
    const { domain, path } = name
    const access = credentialsOf(await credentials(domain))
    const wanted = platform === undefined ? hostPlatform() : parsePlatform(platform)
    const cache = await openRegistryCache(registries, name, wanted, access, signal)
    if (cache) {
      found.caches.push(cache)
      return
    }
    const { Descriptor: descriptor } = await registries.inspect(name, access, signal)
    const digest = must(descriptor?.digest, 'a registry tells the digest of what it has')
    const options = { credentials: access, ...(platform !== undefined && { platform }) }
    await registries.pull({ domain, path, digest }, options, () => undefined, signal)
    found.images.push(`${domain}/${path}@${digest}`)
  }
  for (const one of imports) {
    const what = `importing cache from ${one.kind === 'blobs' ? one.name : one.ref}`
    try {
      for (const platform of one.kind === 'blobs' ? [undefined] : platforms) await open(one, platform)
      await emit({ id: what, status: 'transfer complete', progressDetail: {} })
    } catch (thrown) {
      signal.throwIfAborted()
      // The name may belong to a local image, which was never pushed.
      const local = one.kind === 'registry' ? localImage(store, one.ref) : undefined
      if (local !== undefined) found.images.push(local)
      else await emit({ stream: `[Warning] ${what} failed: ${messageOf(thrown)}\n` })
    }
  }
  return found
}

function localImage(store: ImageStore, ref: string): string | undefined {
  try {
    return store.lookUp(ref)?.id
  } catch {
    return undefined
  }
}

/** Writes the steps of a build to a registry or to the client. */
export function cacheWriter(
  builder: Builder,
  store: ImageStore,
  registries: Registries,
): BuildKitBackend['writeCache'] {
  return async (id, form, target: CacheTarget, progress, signal) => {
    const steps = builder.stepsOf(id, form.allStages)
    if ('write' in target) return writeCache(store, target.write, steps, form)
    const name = parseReference(target.ref)
    const access = credentialsOf(await target.credentials(name.domain))
    return pushCache(registries, name, access, steps, form, progress, signal)
  }
}
