import { canonicalName, parseReference, withDefaultTag } from './image-reference.js'
import type { Platform } from '../node.js'
import { namedArchitecture } from './platform.js'
import { int64, listOf, text } from '../schema/kinds.js'
import { field, message, type ModelOf } from '../schema/message.js'
import type { TaskSpec } from '../service.js'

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
})
export interface PinnedImage extends ModelOf<typeof pinnedImage.fields> {}

/** The image that a name means on one node. */
export interface NamedImage extends PinnedImage {
  /** It was pulled from the name's repository, or pushed to it. */
  isInRegistry: boolean
}

/** The build that a node runs. Without one, the node uses its own image of that name. */
export function buildFor(pinned: PinnedImage | undefined, node: Platform | undefined): ImageBuild | undefined {
  const architectureOf = (name = ''): string => namedArchitecture(name).architecture
  return pinned?.builds.find(
    ({ platform }) => architectureOf(platform.split('/')[1]) === architectureOf(node?.architecture),
  )
}

/** The ids of the images that a task's spec pins. */
export function pinnedIdsOf({ container }: TaskSpec): string[] {
  return container?.fixedImage?.builds.map(({ id }) => id) ?? []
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

/** The spec with this pinned image, or with none. */
export function withPinnedImage(task: TaskSpec, pinned: PinnedImage | undefined): TaskSpec {
  if (!task.container || task.container.fixedImage === pinned) return task
  const { fixedImage: _, ...container } = task.container
  return { ...task, container: { ...container, ...(pinned && { fixedImage: pinned }) } }
}

/** The spec for comparisons: a build that changes nothing gives the same image a later time. */
export function withoutTagTime(task: TaskSpec): TaskSpec {
  const pinned = task.container?.fixedImage
  return withPinnedImage(task, pinned && { ...pinned, taggedAtMs: 0 })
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
