import { invalid } from '#base/errors.js'
import { isDigest, type Digest } from '#engine/image/descriptor.js'
import { isObject } from '#engine/image/manifest.js'

/** The service between nodes. Its answer is the blob from `offset` on, or JSON with the image's signatures. */
export const blobService = 'blob'

/** An index or manifest on the way from an image's name to a blob. */
export interface ParentDocument {
  digest: Digest
  /** In Base64. With it, a node can also send a layer that it has from another image. */
  data?: string
}

export interface BlobRequest {
  /** As the caller's task names it, or the id of an image that no registry has. */
  image: string
  /** From the top down. Each names the next, and the last names `digest`. */
  parents: ParentDocument[]
  digest: Digest
  offset: number
  /** Asks for the signatures of the manifest `digest` instead. */
  signatures?: true
}

const parentsMax = 8

/** Throws `invalid` for anything else than a `BlobRequest`. */
export function parseBlobRequest(request: unknown): BlobRequest {
  const { image, parents, digest, offset, signatures } = isObject(request) ? request : {}
  const isParent = (one: unknown): one is ParentDocument =>
    isObject(one) && isDigest(one['digest']) && (one['data'] === undefined || typeof one['data'] === 'string')
  if (typeof image !== 'string' || !isDigest(digest)) throw invalid('a request for a blob needs an image and a digest')
  if (!Array.isArray(parents) || parents.length > parentsMax || !parents.every(isParent))
    throw invalid(`a request for a blob needs a list of at most ${parentsMax} parents`)
  if (typeof offset !== 'number' || !Number.isSafeInteger(offset) || offset < 0)
    throw invalid('a request for a blob needs an offset')
  return { image, parents, digest, offset, ...(signatures === true && { signatures }) }
}
