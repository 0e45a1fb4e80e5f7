import { canonicalName, parseReference, splitReference, withDefaultTag } from './image-reference.js'
import type { MountSpec } from '../containers/container-spec.js'
import type { Platform } from '../node.js'
import { namedArchitecture } from './platform.js'
import { flag, int64, listOf, text } from '../schema/kinds.js'
import { field, message, optional, type ModelOf } from '../schema/message.js'
import type { PreStartHook, ServiceSpec, TaskSpec } from '../service.js'

const imageBuild = message('ImageBuild', {
  /** `linux/amd64` */
  platform: field(1, 'Platform', text),
  /** The digest of its configuration. The digest of an index would change with the attestations of each build. */
  id: field(2, 'ID', text),
})
export interface ImageBuild extends ModelOf<typeof imageBuild.fields> {}

/** What the name of an image that no registry has meant when the service was written. */
export const pinnedImage = message('FixedImage', {
  /** One for each platform. */
  builds: field(1, 'Builds', listOf(imageBuild)),
  /** When the image got its name, by the clock of its host. An image that got the name earlier does not replace it. */
  taggedAtMs: field(2, 'TaggedAtMs', int64),
  /** Only in requests: the id of the build that the service is to run, or the digest of its index. */
  wantedId: optional(3, 'WantedID', text),
  /** A deployment of the service's own stack has built it. Another stack's build of the same name does not replace it. */
  isOwnBuild: optional(4, 'OwnBuild', flag),
})
export interface PinnedImage extends ModelOf<typeof pinnedImage.fields> {}

/** The image that a name means on one node. */
export interface NamedImage extends PinnedImage {
  /** It was pulled from the name's repository, or pushed to it. */
  isInRegistry: boolean
  /** The registry's digest for the name, if the node has the documents that lead from it to each build. */
  digest?: string | undefined
  /** Set if the deployment of a stack has given it the name. See `builderIdOf`. */
  builder?: string | undefined
}

/** The platform of an image that holds only files. */
export const anyPlatform = 'any'

/** The build that a node runs. Without one, the node uses its own image of that name. */
export function buildFor(pinned: PinnedImage | undefined, node: Platform | undefined): ImageBuild | undefined {
  const architectureOf = (name = ''): string => namedArchitecture(name).architecture
  return pinned?.builds.find(
    ({ platform }) =>
      platform === anyPlatform || architectureOf(platform.split('/')[1]) === architectureOf(node?.architecture),
  )
}

/** The ids of the images that a task's spec pins. */
export function pinnedIdsOf({ container }: TaskSpec): string[] {
  return container?.fixedImage?.builds.map(({ id }) => id) ?? []
}

/** A part of a spec that names an image: its container, a `pre_start` hook or a mount. */
export interface ImageUser {
  image: string
  fixedImage?: PinnedImage | undefined
}

export function listMountedImages({ container }: TaskSpec): ImageUser[] {
  return (container?.mounts ?? []).flatMap(({ type, source, image }) =>
    type === 'image' ? { image: source, fixedImage: image?.fixedImage } : [],
  )
}

/** The ids of the images that the mounts of a task's spec pin. */
export function mountedIdsOf(task: TaskSpec): string[] {
  return listMountedImages(task).flatMap(({ fixedImage }) => fixedImage?.builds.map(({ id }) => id) ?? [])
}

/** The ids of the builds that a service's tasks, mounts and `pre_start` hooks use, each with the name of its image. */
export function listPinnedBuilds({ task, before }: ServiceSpec): { id: string; name: string }[] {
  return [task.container, ...listMountedImages(task), ...(before?.preStart ?? [])].flatMap(
    (part) => part?.fixedImage?.builds.map(({ id }) => ({ id, name: part.image })) ?? [],
  )
}

/** The hook with this pinned image, or with none. It has no time, so that specs with the same builds are equal. */
export function withHookImage({ fixedImage: _, ...hook }: PreStartHook, pinned: PinnedImage | undefined): PreStartHook {
  return { ...hook, ...(pinned && { fixedImage: { builds: pinned.builds, taggedAtMs: 0 } }) }
}

/** As `withHookImage`, for a mount. */
export function withMountedImage(mount: MountSpec, pinned: PinnedImage | undefined): MountSpec {
  if (!pinned && !mount.image?.fixedImage) return mount
  const fixed = pinned && { fixedImage: { builds: pinned.builds, taggedAtMs: 0 } }
  const { fixedImage: _, ...options } = mount.image ?? { subpath: '' }
  return { ...mount, image: { ...options, ...fixed } }
}

/** Whether two names mean the same, as `web` and `docker.io/library/web:latest` do. */
export function isSameImageName(a: string, b: string): boolean {
  const normalize = (name: string): string => canonicalName(withDefaultTag(parseReference(name)))
  try {
    return a === b || normalize(a) === normalize(b)
  } catch {
    return false
  }
}

/** Whether two names differ at most in their tags and digests. */
export function isSameRepository(a: string, b: string): boolean {
  return isSameImageName(splitReference(a).name, splitReference(b).name)
}

/** The spec with this pinned image, or with none. */
export function withPinnedImage(task: TaskSpec, pinned: PinnedImage | undefined): TaskSpec {
  if (!task.container || task.container.fixedImage === pinned) return task
  const { fixedImage: _, ...container } = task.container
  return { ...task, container: { ...container, ...(pinned && { fixedImage: pinned }) } }
}

/** The spec for comparisons: a build that changes nothing gives the same image a later time, and perhaps another builder. */
export function withoutTagTime(task: TaskSpec): TaskSpec {
  const pinned = task.container?.fixedImage
  return withPinnedImage(task, pinned && { builds: pinned.builds, taggedAtMs: 0 })
}

/** A pinned build that only one node has. */
export interface LoneImage {
  id: string
  nodeId: string
}

export interface KeepImageRequest {
  id: string
  /** The image as the service names it. */
  name: string
  /**
   * The name of a service that runs it, or would after a rollback. Empty if only a revision of a stack has it: no prune
   * removes it then, but a user may.
   */
  service: string
}

/** Tells a node which image the name of a stack's build has to mean. */
export interface NameImageOrder {
  name: string
  id: string
  /** The `builderIdOf` the stack. */
  builder: string
  /** Both are those of the stack's `PinnedImage`. */
  taggedAtMs: number
  isOwnBuild: boolean
  /** The stack can start containers on the node, so the node needs the image even without a task of it. */
  mustFetch: boolean
}
