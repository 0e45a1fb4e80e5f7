import { invalid } from '#base/errors.js'
import { decodeJson, encodeJson } from '#base/json-bytes.js'
import { formatPlatform, isDigest } from '#engine/image/descriptor.js'
import type { ImageRecord } from '#engine/image/image-record.js'
import type { ImageStore } from '#engine/image/image-store.js'
import { parseReference, repositoryOf } from '#model/image-reference.js'
import { pinnedImage, type PinnedImage, type ImageBuild } from '#model/pinned-image.js'

/** A manager asks a node what a name or id means there. The body is that text, the answer a `NamedImage` or null. */
export const namedImageQuestion = 'named-image'

/** The image that a name means on one node. */
export interface NamedImage extends PinnedImage {
  /** It was pulled from the name's repository, or pushed to it. */
  isInRegistry: boolean
}

/** Undefined if this host has no such image, or the name is malformed. */
export function findNamedImage(store: ImageStore, name: string): NamedImage | undefined {
  let record: ImageRecord | undefined
  try {
    record = store.lookUp(name)
  } catch {
    return undefined
  }
  if (!record) return undefined
  const isId = store.isIdReference(name)
  const ofIndex = isId ? [] : store.indexes.images(store.target(name))
  const builds = (ofIndex.length > 0 ? ofIndex : [{ record, platform: record.config }])
    .map((one) => ({ platform: formatPlatform(one.platform), id: one.record.id }))
    // A node takes the first build of its architecture, and every CPU runs the lowest variant.
    .sort((a, b) => (a.platform < b.platform ? -1 : 1))
  const repository = isId ? undefined : repositoryOf(parseReference(name))
  return {
    builds,
    taggedAtMs: Math.floor(record.taggedAtMs ?? record.addedAtMs),
    isInRegistry: store.namesLeadingTo(record.id).some((one) => one.digest && repositoryOf(one) === repository),
  }
}

/** Answers `namedImageQuestion`. */
export async function answerNamedImage(store: ImageStore, body: Uint8Array): Promise<Uint8Array> {
  const found = findNamedImage(store, Buffer.from(body).toString('utf8'))
  return encodeJson(found ? { ...pinnedImage.toJson(found), isInRegistry: found.isInRegistry } : null)
}

/** Reads an answer to `namedImageQuestion`. Throws if it is malformed. */
export function readNamedImage(answer: Uint8Array): NamedImage | undefined {
  const json = decodeJson(answer) as { isInRegistry?: unknown } | null
  if (json === null) return undefined
  const image = pinnedImage.fromJson(json, '')
  const isValid = ({ id, platform }: ImageBuild): boolean => isDigest(id) && /^[\w./-]{1,64}$/.test(platform)
  if (image.builds.length === 0 || !image.builds.every(isValid)) throw invalid('the answer names no valid image')
  return { ...image, isInRegistry: json.isInRegistry === true }
}
