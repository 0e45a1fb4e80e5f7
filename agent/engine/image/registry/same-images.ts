import { getOrCreate } from '#base/get-or-create.js'
import { RegistryError } from '#registry/errors.js'
import { parsePlatform, type Platform } from '../descriptor.js'
import { isIndex, parseIndex, parseManifest } from '../manifest.js'
import { chooseFor, type Fetched } from './manifests.js'

/**
 * Whether two digests of a repository lead to the same image on each of these architectures, as nodes report them. The
 * digest of an index also changes with the images of other platforms, and with attestations. A digest that the registry
 * lacks equals no other, because nodes cannot pull it. Throws the other errors of `fetch`.
 */
export async function hasSameImages(
  fetch: (digest: string) => Promise<Fetched>,
  digests: readonly [string, string],
  architectures: readonly string[],
): Promise<boolean> {
  if (digests[0] === digests[1]) return true
  const fetched = new Map<string, Promise<Fetched>>()
  const fetchOnce = (digest: string): Promise<Fetched> => getOrCreate(fetched, digest, () => fetch(digest))
  let hasImage = false
  try {
    for (const architecture of architectures) {
      const platform = platformOfMachine(architecture)
      if (!platform) return false
      const [a, b] = await Promise.all(digests.map(async (digest) => findManifest(await fetchOnce(digest), platform)))
      hasImage ||= a !== undefined
      // Registries count the request for a manifest as a pull.
      if (a === b) continue
      if (a === undefined || b === undefined) return false
      const [id, otherId] = await Promise.all([a, b].map(async (digest) => imageIdOf(await fetchOnce(digest))))
      if (id !== otherId) return false
    }
  } catch (thrown) {
    if (thrown instanceof RegistryError && thrown.status === 404) return false
    throw thrown
  }
  return hasImage
}

function platformOfMachine(name: string): Platform | undefined {
  const architecture = name.replace(/^armv(\d)l$/, 'arm/v$1').replace(/^i\d86$/, '386')
  return /^\w+(\/\w+)?$/.test(architecture) ? parsePlatform(`linux/${architecture}`) : undefined
}

function findManifest({ descriptor: { digest }, document }: Fetched, platform: Platform): string | undefined {
  return isIndex(document) ? chooseFor(parseIndex(document, `the index ${digest}`), platform)?.digest : digest
}

/** Annotations and the compression of layers change a manifest, but not the id. A nested index stands for itself. */
function imageIdOf({ descriptor: { digest }, document }: Fetched): string {
  return isIndex(document) ? digest : parseManifest(document, `the manifest ${digest}`).config.digest
}
