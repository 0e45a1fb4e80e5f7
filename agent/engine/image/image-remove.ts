import { conflict, invalid } from '#base/errors.js'
import type { ImageDeleteResponseItem } from '#model/engine-api/image.js'
import type { Digest } from './descriptor.js'
import { shortId } from '#base/short-id.js'
import type { ImageRecord, ImageUser, ImageUsers } from './image-record.js'
import type { ImageStore } from './image-store.js'
import {
  canonicalName,
  familiarName,
  parseReference,
  repositoryOf,
  withDefaultTag,
  type Reference,
} from '#model/images/image-reference.js'
import { mention } from '#model/access/mention.js'

/**
 * `docker rmi` by Docker's rules: a name is untagged, and the image is removed with its last name. An id removes the
 * image with its names if they belong to one repository. Containers, children and several names prevent it, some of
 * them only without `force`. With `prune`, untagged parents are removed too. Throws `conflict` with Docker's text, and
 * errors of `ImageStore.find`.
 */
export async function removeImage(
  store: ImageStore,
  users: ImageUsers,
  ref: string,
  options: { force: boolean; prune: boolean },
): Promise<ImageDeleteResponseItem[]> {
  const record = store.find(ref)
  const { id } = record
  const using = { soft: !options.force, ownNamesGo: false }
  const removed: ImageDeleteResponseItem[] = []
  if (!store.isIdReference(ref)) {
    const name = nameIn(store, id, ref)
    if (!options.force && isSingle(store.namesOf(id))) {
      const user = imageUsers(store, users, record)[0]
      if (user?.service !== undefined) throw cannotDelete(record, 'cannot be forced', keptFor(user.service))
      if (user) {
        throw conflict(
          `conflict: unable to remove repository reference ${JSON.stringify(ref)} (must force) - container ${shortId(user.containerId)} is using its referenced image ${shortId(id)}`,
        )
      }
    }
    const others = store.otherPlatforms(id)
    await untag(store, id, name, removed)
    await untagLeftDigests(store, id, name, removed)
    await deleteLeftPlatforms(store, users, others, removed)
    if (store.namesOf(id).length > 0) return removed
    // The name was removed, as requested. Something else may still need the image.
    if (conflictOf(store, users, record, using)) return removed
  } else if (isSingle(store.namesOf(id))) {
    checkConflict(store, users, record, { ...using, ownNamesGo: true })
    for (const name of store.namesOf(id)) await untag(store, id, name, removed)
  }
  // The image had a name of its own, but also belongs to an index, which keeps it.
  if (removed.length > 0 && store.hiddenImages().has(id)) return removed
  await removeWithAncestors(store, users, record, options, removed)
  const { layers } = await store.collect()
  removed.push(...layers.map((layer) => ({ Deleted: layer })))
  return removed
}

/**
 * `docker rmi --platform`: removes the images for these platforms from an index, and with the last one the index. Throws
 * like `removeImage`, and `notFound` before anything is removed if there is no image for a platform.
 */
export async function removePlatforms(
  store: ImageStore,
  users: ImageUsers,
  ref: string,
  platforms: readonly string[],
  options: { force: boolean; prune: boolean },
): Promise<ImageDeleteResponseItem[]> {
  const wanted = new Map(platforms.map((platform) => store.find(ref, platform)).map((record) => [record.id, record]))
  if (!options.force)
    throw invalid('Content will be removed from all images referencing this variant. Use --force to force delete.')
  const all = store.indexes.images(store.target(ref))
  if (all.every(({ record }) => wanted.has(record.id))) return removeImage(store, users, ref, options)
  for (const record of wanted.values()) {
    const found = conflictOfPart(store, users.usersOf(record.id), record)
    if (found !== undefined) throw cannotDelete(record, 'cannot be forced', found)
  }
  const removed: ImageDeleteResponseItem[] = []
  for (const record of wanted.values()) {
    for (const name of store.ownNamesOf(record.id)) await untag(store, record.id, name, removed)
    await deleteRecord(store, record, [])
    removed.push({ Deleted: record.manifest.digest })
    if (options.prune) await deleteAncestors(store, users, record, removed)
  }
  await store.collect()
  return removed
}

/** An index that was removed with its last name, while its preferred image has others, leaves the other platforms. */
async function deleteLeftPlatforms(
  store: ImageStore,
  users: ImageUsers,
  others: readonly ImageRecord[],
  removed: ImageDeleteResponseItem[],
): Promise<void> {
  const left = others.filter(({ id }) => !store.indexes.containsImage(id) && users.usersOf(id).length === 0)
  for (const record of left) {
    if (store.childrenOf(record.id).length > 0) continue
    await deleteRecord(store, record, removed)
    await deleteAncestors(store, users, record, removed)
  }
  if (left.length > 0) await store.collect()
}

async function removeWithAncestors(
  store: ImageStore,
  users: ImageUsers,
  record: ImageRecord,
  options: { force: boolean; prune: boolean },
  removed: ImageDeleteResponseItem[],
): Promise<void> {
  checkConflict(store, users, record, { soft: !options.force, ownNamesGo: false })
  for (const name of store.namesOf(record.id)) await untag(store, record.id, name, removed)
  for (const part of [record, ...store.otherPlatforms(record.id)]) {
    await deleteRecord(store, part, removed)
    if (options.prune) await deleteAncestors(store, users, part, removed)
  }
}

/** Removes the untagged parents of a removed image, unless something else needs them. */
export async function deleteAncestors(
  store: ImageStore,
  users: ImageUsers,
  record: ImageRecord,
  removed: ImageDeleteResponseItem[],
): Promise<void> {
  for (let parent = parentOf(store, record); parent; parent = parentOf(store, parent)) {
    const obstacle = conflictOf(store, users, parent, { soft: true, ownNamesGo: false })
    // The base of a build for another platform may be one of the images of a named index.
    if (obstacle !== undefined || store.namesOf(parent.id).length > 0 || store.indexes.containsImage(parent.id)) return
    await deleteRecord(store, parent, removed)
  }
}

function parentOf(store: ImageStore, record: ImageRecord): ImageRecord | undefined {
  return record.parent === undefined ? undefined : store.byId(record.parent)
}

/** The containers of an image, for any platform. */
export function imageUsers(store: ImageStore, users: ImageUsers, record: ImageRecord): ImageUser[] {
  return [record, ...store.otherPlatforms(record.id)].flatMap(({ id }) => users.usersOf(id))
}

export async function deleteRecord(
  store: ImageStore,
  record: ImageRecord,
  removed: ImageDeleteResponseItem[],
): Promise<void> {
  await store.removeRecord(record.id)
  removed.push({ Deleted: record.id })
  store.emit('delete', record.id, { name: record.id })
}

export async function untag(
  store: ImageStore,
  id: Digest,
  name: Reference,
  removed: ImageDeleteResponseItem[],
): Promise<void> {
  await store.removeName(name)
  removed.push({ Untagged: familiarName(name) })
  store.emit('untag', id, { name: id })
}

/** The last tag of a repository removes its digests too. */
async function untagLeftDigests(
  store: ImageStore,
  id: Digest,
  name: Reference,
  removed: ImageDeleteResponseItem[],
): Promise<void> {
  if (name.digest !== undefined) return
  const same = store.namesOf(id).filter((other) => repositoryOf(other) === repositoryOf(name))
  if (same.some((other) => other.digest === undefined)) return
  for (const other of same) await untag(store, id, other, removed)
}

/** Whether there is at most one tag, and all names are in one repository. */
function isSingle(names: Reference[]): boolean {
  if (names.length <= 1) return true
  const tags = names.filter((name) => name.digest === undefined)
  return tags.length <= 1 && new Set(names.map(repositoryOf)).size === 1
}

interface ConflictOptions {
  /** Whether stopped containers and several names count. */
  soft: boolean
  /** Whether the image's own names are removed with it. */
  ownNamesGo: boolean
}

function checkConflict(store: ImageStore, users: ImageUsers, record: ImageRecord, options: ConflictOptions): void {
  const found = conflictOf(store, users, record, options)
  if (found) throw cannotDelete(record, found.hard ? 'cannot be forced' : 'must be forced', found.why)
}

function cannotDelete({ id }: ImageRecord, how: string, why: string): Error {
  return conflict(`conflict: unable to delete ${shortId(id)} (${how}) - ${why}`)
}

function conflictOf(
  store: ImageStore,
  users: ImageUsers,
  record: ImageRecord,
  { soft, ownNamesGo }: ConflictOptions,
): { hard: boolean; why: string } | undefined {
  for (const part of [record, ...store.otherPlatforms(record.id)]) {
    const why = conflictOfPart(store, users.usersOf(part.id), part)
    if (why !== undefined) return { hard: true, why }
  }
  if (!soft) return undefined
  if (!ownNamesGo && store.namesOf(record.id).length > 1)
    return { hard: false, why: 'image is referenced in multiple repositories' }
  const [stopped] = imageUsers(store, users, record)
  return stopped && { hard: false, why: `image is being used by stopped container ${shortId(stopped.containerId)}` }
}

/** The reason that always prevents the removal of the image for one platform, if there is one. */
function conflictOfPart(store: ImageStore, using: readonly ImageUser[], record: ImageRecord): string | undefined {
  if (store.childrenOf(record.id).length > 0) return 'image has dependent child images'
  const running = using.find((user) => user.running)
  if (running) return `image is being used by running container ${shortId(running.containerId)}`
  const service = using.find((user) => user.service !== undefined)?.service
  return service && keptFor(service)
}

function keptFor(service: string): string {
  return `no registry has the image, and this node keeps a copy for ${mention.service(service)} or its rollback: update or remove the service first`
}

/** The containers of images, and the services in `kept`, which has their names by the ids of their images. */
export function withKeptImages(containers: ImageUsers, kept: ReadonlyMap<string, string>): ImageUsers {
  return {
    usersOf(id) {
      const service = kept.get(id)
      const services = service === undefined ? [] : [{ containerId: '', running: false, image: id, service }]
      return [...containers.usersOf(id), ...services]
    },
  }
}

/** The stored name for `ref`. */
function nameIn(store: ImageStore, id: Digest, ref: string): Reference {
  const asked = withDefaultTag(parseReference(ref))
  const wanted = asked.digest === undefined ? canonicalName(asked) : `${repositoryOf(asked)}@${asked.digest}`
  return store.namesOf(id).find((name) => canonicalName(name) === wanted) ?? asked
}
