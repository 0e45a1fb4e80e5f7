import type { ImageConfig } from '#model/engine-api/image.js'
import type { Descriptor, Digest } from './descriptor.js'
import type { ImageConfigFile } from './manifest.js'

/** The record of an image. The content store has its blobs, and the snapshotter its layers. */
export interface ImageRecord {
  /** The digest of its configuration. */
  id: Digest
  /** The manifest's blob, which `save` and registries use. */
  manifest: Descriptor
  /** The lowest first. */
  layers: ImageLayer[]
  config: ImageConfigFile
  /** The local image on which it is based, through a commit or build. */
  parent?: Digest
  /** This host's builder has written the last line of its history. Other images can claim any step there. */
  isBuiltStep?: true
  /** The step of a build with the same files, some of whose layers have no archive. */
  packedFrom?: Digest
  addedAtMs: number
  /** When it last got any tag. */
  taggedAtMs?: number
  /** When it got each of its tags, by full name. For any other name, such as one with a digest, `taggedAtMs` counts. */
  tagTimesMs?: Record<string, number>
  /** For the tags that the deployment of a stack has given it, by full name: the `builderIdOf` that stack. */
  tagBuilders?: Record<string, string>
  /** The latest builds that had it as their result, by the clients' references. */
  builds?: { ref: string; startedMs: number }[]
  /** Set if the image came for services, and no user has asked for it. See `service-images.ts`. */
  forServices?: ServiceMark
}

export interface ServiceMark {
  /** The time of the last pull or build that had it as a result or step. */
  usedAtMs: number
  /** The full names of the tags that it got for services. */
  tags: string[]
  isBuilt: boolean
}

export interface ImageLayer extends Descriptor {
  /** The digest of the uncompressed archive. */
  diffId: Digest
}

/** The parts of an image that a container needs. */
export interface ImageForRun {
  id: Digest
  /** The topmost layer. Undefined for an image without layers. */
  chainId?: string
  config: ImageConfig
  /** `linux/amd64` */
  platform: string
}

/** A container of an image. */
export interface ImageUser {
  containerId: string
  running: boolean
  /** The image's name, id or prefix of an id, as the user wrote it. */
  image: string
  /** Set instead of a container: the service of the swarm for which this host keeps the image. */
  service?: string
}

/** The engine's methods for the image store. */
export interface ImageUsers {
  /** All containers of this image, in any state. */
  usersOf(imageId: Digest): ImageUser[]
}

/** A change of an image, for `docker events`. */
export interface ImageEvent {
  action: 'create' | 'load' | 'import' | 'tag' | 'untag' | 'delete' | 'save' | 'prune' | 'pull' | 'push'
  /** The image's id, or the name that was changed. */
  id: string
  attributes: Record<string, string>
}
