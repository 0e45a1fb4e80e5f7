import type { ImageDeleteResponseItem } from '#model/engine-api/image.js'
import { canonicalName, parseReference, type Reference } from '#model/images/image-reference.js'
import { builderOfName } from '#model/images/planned-build.js'
import type { Digest } from './descriptor.js'
import type { ImageRecord, ServiceMark } from './image-record.js'
import { untag } from './image-remove.js'
import { tagTimeOf, type ImageStore } from './image-store.js'

/*
 * An image that a pull or build brings for services gets a mark, and the automatic cleanup removes no other. It loses the
 * mark for good when a user pulls, loads or builds it. It also stays while it has a tag that the mark does not list.
 */

/** The mark for an image that is about to get these names. A tag that is a user's now remains the user's when it moves. */
export function newServiceMark(store: ImageStore, names: readonly Reference[], isBuilt: boolean): ServiceMark {
  const tags = tagsIn(names).filter((tag) => {
    const holder = store.lookUp(tag)
    return !holder || holder.forServices?.tags.includes(tag) === true
  })
  return { usedAtMs: store.clock.nowMs(), tags, isBuilt }
}

/**
 * Records that a pull or build for services has used these images. It has brought those that were added since
 * `startedMs`, and others without a mark are a user's. The marks are durable after `ImageStore.save`.
 */
export function markForServices(
  store: ImageStore,
  ids: Iterable<Digest>,
  mark: ServiceMark,
  startedMs = Infinity,
): void {
  for (const id of ids) {
    const { forServices: old, addedAtMs = 0 } = store.byId(id) ?? {}
    if (!old && addedAtMs < startedMs) continue
    const tags = [...new Set([...(old?.tags ?? []), ...mark.tags])]
    store.setServiceMark(id, { ...mark, tags, isBuilt: mark.isBuilt || old?.isBuilt === true })
  }
}

/** Takes these images out of the automatic cleanup. */
export async function keepForUser(store: ImageStore, ids: Iterable<Digest>): Promise<void> {
  const marked = [...ids].filter((id) => store.byId(id)?.forServices)
  for (const id of marked) store.setServiceMark(id, undefined)
  if (marked.length > 0) await store.save()
}

/** Whether the image has got this tag for services. */
export function isServiceTag(store: ImageStore, ref: string): boolean {
  return store.find(ref).forServices?.tags.includes(canonicalName(parseReference(ref))) === true
}

/** The image stays even without a name, because a service has just got its id, and another build may have its tag. */
export async function removeTemporaryName(store: ImageStore, ref: string): Promise<ImageDeleteResponseItem[]> {
  const { id, forServices: mark } = store.find(ref)
  const name = parseReference(ref)
  const removed: ImageDeleteResponseItem[] = []
  if (mark) store.setServiceMark(id, { ...mark, tags: mark.tags.filter((tag) => tag !== canonicalName(name)) })
  await untag(store, id, name, removed)
  return removed
}

/** An older temporary name is from a deployment that was killed, or from a plan that nobody has approved. */
const deploymentMaxMs = 60 * 60_000

/** Whether a deployment has built the image, and may be about to give it to services. */
export function awaitsDeployment(store: ImageStore, record: ImageRecord, names: readonly Reference[]): boolean {
  const sinceMs = store.clock.nowMs() - deploymentMaxMs
  return names.some((name) => builderOfName(canonicalName(name)) !== undefined && tagTimeOf(record, name) > sinceMs)
}

interface UnusedImageRules {
  /** Names and ids of the images that have to stay. */
  needed: readonly string[]
  hasContainer(id: Digest): boolean
  /** Images that were pulled or built since then stay. */
  untilMs: number
  /** An earlier time for builds that still have their tag, since a deployment may be about to name them. */
  taggedBuildsUntilMs: number
}

/** The images and build steps that came for services, and that neither the rules nor another image keep. */
function findUnusedImages(store: ImageStore, rules: UnusedImageRules): ImageRecord[] {
  const kept = new Set(rules.needed.flatMap((ref) => findId(store, ref) ?? []))
  for (const record of store.list()) if (!isRemovable(store, record, rules)) kept.add(record.id)
  const platforms = new Map<Digest, Digest[]>()
  for (const { manifests } of store.indexes.list()) {
    const ids = manifests.flatMap(({ image }) => image ?? [])
    for (const id of ids) platforms.set(id, [...(platforms.get(id) ?? []), ...ids])
  }
  // The loop also visits the ids that it adds, so it follows each image down to its base.
  for (const id of kept) {
    const { parent, packedFrom } = store.byId(id) ?? {}
    for (const other of [parent, packedFrom, ...(platforms.get(id) ?? [])]) if (other !== undefined) kept.add(other)
  }
  return store.list().filter(({ id }) => !kept.has(id))
}

/** Removes the images of `findUnusedImages` with their files. */
export async function removeUnusedImages(
  store: ImageStore,
  rules: UnusedImageRules,
): Promise<{ ids: Digest[]; freedBytes: number }> {
  const ids = findUnusedImages(store, rules).map(({ id }) => id)
  const names = ids.flatMap((id) => store.namesOf(id))
  // All leave the store's memory before the first await, so no tag or container comes between the check and the removal.
  await Promise.all([...names.map((name) => store.removeName(name)), ...ids.map((id) => store.removeRecord(id))])
  for (const id of ids) store.emit('delete', id, { name: id })
  return { ids, freedBytes: (await store.collect()).freedBytes }
}

function isRemovable(store: ImageStore, record: ImageRecord, rules: UnusedImageRules): boolean {
  const { id, forServices: mark, taggedAtMs = 0 } = record
  if (!mark || store.isPinned(id) || rules.hasContainer(id)) return false
  const tags = tagsIn(store.namesOf(id))
  if (tags.some((tag) => !mark.tags.includes(tag) && builderOfName(tag) === undefined)) return false
  return (
    Math.max(mark.usedAtMs, taggedAtMs) <= (mark.isBuilt && tags.length > 0 ? rules.taggedBuildsUntilMs : rules.untilMs)
  )
}

function tagsIn(names: readonly Reference[]): string[] {
  return names.filter(({ digest }) => digest === undefined).map(canonicalName)
}

function findId(store: ImageStore, ref: string): Digest | undefined {
  try {
    return store.lookUp(ref)?.id
  } catch {
    // No image has a malformed name.
    return undefined
  }
}
