import { invalid } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { RecentEntries } from '#base/recent-entries.js'
import type { Digest } from '#engine/image/descriptor.js'
import { isObject } from '#engine/image/manifest.js'
import type { SignatureDocument } from '#engine/image/trust/signatures.js'

const imagesMax = 500
/** Of all signatures of an image, as JSON. */
export const signaturesBytesMax = 256 * 1024

/**
 * The signatures that registries had for the images of tasks, for times when a registry does not answer. They are
 * stored unverified: each node judges them by its own policy. The key is the digests of a manifest and of its index.
 */
export class SavedSignatures {
  private readonly entries: RecentEntries<string>

  constructor(bucket: Bucket<string>) {
    this.entries = new RecentEntries(bucket, imagesMax)
  }

  getEncoded(digests: readonly Digest[]): string | undefined {
    return this.entries.get(digests.join(' '))
  }

  /** Leaves out what does not fit. */
  async save(digests: readonly Digest[], documents: readonly SignatureDocument[]): Promise<void> {
    let bytes = 2
    const fitting = documents
      .map((one) => JSON.stringify({ ...one, content: one.content.toString('base64') }))
      .filter((text) => (bytes += Buffer.byteLength(text) + 1) <= signaturesBytesMax)
    await this.entries.put(digests.join(' '), `[${fitting.join(',')}]`)
  }
}

/** Reads what `getEncoded` returned, also on another node. Throws if it is something else. */
export function decodeSignatures(text: string): SignatureDocument[] {
  const list: unknown = JSON.parse(text)
  if (!Array.isArray(list)) throw invalid('the signatures are not a list')
  return list.map((one: unknown): SignatureDocument => {
    const { mediaType, content, annotations } = isObject(one) ? one : {}
    if (typeof mediaType !== 'string' || typeof content !== 'string') throw invalid('a signature is damaged')
    return { mediaType, content: Buffer.from(content, 'base64'), ...(isObject(annotations) && { annotations }) }
  })
}
