import { isDigest, MediaType, type Descriptor, type Digest } from '../descriptor.js'
import { documentBytesMax, isObject, parseIndex, parseObject } from '../manifest.js'
import type { RegistryClient } from '#registry/client.js'
import { ContentMismatchError, RegistryError } from '#registry/errors.js'
import { fetchManifest, type Fetched } from '../registry/manifests.js'
import { nextPage } from '../registry/tags.js'
import { readBody } from '#registry/transport.js'

/** The statuses by which registries say that they do not list referrers. */
const unsupported = [400, 404, 405, 406, 501]
const pagesMax = 1_000
const listBytesMax = 32 * 1024 * 1024

export const emptyType = 'application/vnd.oci.empty.v1+json'

/** A manifest that is attached to another one, such as a signature of it. */
export interface Referrer {
  descriptor: Descriptor
  /** The kind of thing that it is. Empty if the registry does not say. */
  artifactType: string
}

/** The tag under which clients keep the list of referrers, in registries that do not keep it themselves. */
export const referrersTag = (digest: Digest): string => digest.replace(':', '-')

/**
 * Lists what is attached to a manifest (OCI distribution specification 1.1, "Listing Referrers"). Throws errors of
 * `RegistryClient.ask`.
 */
export async function fetchReferrers(
  client: RegistryClient,
  repository: string,
  digest: Digest,
  signal: AbortSignal,
): Promise<Referrer[]> {
  const headers = { Accept: MediaType.ociIndex }
  const first = client.url(`${repository}/referrers/${digest}`)
  let answer = await client.ask(first, { headers, accept: unsupported, signal })
  let data = await readBody(answer, documentBytesMax)
  // Some registries answer unknown addresses with a web page.
  const isList = answer.headers['content-type']?.startsWith(MediaType.ociIndex) === true
  if (!isList || unsupported.includes(answer.status)) {
    const fetched = await fetchIfPresent(client, repository, referrersTag(digest), signal)
    return fetched ? parseReferrers(fetched.document) : []
  }
  const referrers: Referrer[] = []
  for (let pages = 1, bytes = data.length; ; pages++, bytes += data.length) {
    for (const one of parseReferrers(parseObject(data, `the list of referrers of ${digest}`))) referrers.push(one)
    const next = nextPage(client, answer)
    if (!next) return referrers
    if (pages >= pagesMax || bytes > listBytesMax)
      throw new ContentMismatchError(`${first.host} lists without end at ${first.pathname}`)
    answer = await client.ask(next, { headers, signal })
    data = await readBody(answer, documentBytesMax)
  }
}

/** The manifest with a tag. Undefined if there is none. */
export async function fetchIfPresent(
  client: RegistryClient,
  repository: string,
  tagOrDigest: string,
  signal: AbortSignal,
): Promise<Fetched | undefined> {
  try {
    return await fetchManifest(client, repository, tagOrDigest, signal)
  } catch (thrown) {
    if (thrown instanceof RegistryError && thrown.status === 404) return undefined
    throw thrown
  }
}

function parseReferrers(index: Record<string, unknown>): Referrer[] {
  const types = new Map(
    (Array.isArray(index['manifests']) ? (index['manifests'] as unknown[]) : []).flatMap((one) =>
      isObject(one) && isDigest(one['digest']) ? [[one['digest'], one['artifactType']] as const] : [],
    ),
  )
  return parseIndex(index, 'the list of referrers').manifests.map((descriptor) => {
    const type = types.get(descriptor.digest)
    // In the lists that cosign 3 keeps under a tag, each entry has the type of its empty configuration in this place.
    return { descriptor, artifactType: typeof type === 'string' && type !== emptyType ? type : '' }
  })
}
