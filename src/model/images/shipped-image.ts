/**
 * A file or directory of a project reaches the nodes as an image with one layer, which services mount by its id. So it is
 * copied between nodes, kept for rollbacks and cleaned up as builds are.
 */
import type { MountSpec } from '../containers/container-spec.js'
import type { TaskSpec } from '../service.js'

/** These limits apply to each shipped path. Directories and links count as files. */
export const shippedLimits = { files: 50_000, bytes: 1024 ** 3 }

/** The name of the file or directory in its image. */
export const shippedSubpath = 'content'
/** The time of all files in the archive. A node replaces it with the time at which they have arrived. */
export const shippedMtimeSeconds = 1_000_000_000
/** The user and group of the files that only the project's owner may read. It is the first user of most systems. */
export const privateOwnerId = 1000

/** No registry can have a name below `.invalid` (RFC 6761). */
const domain = 'shipped.invalid'

/** No two stacks have the same repository, because it decides who may mount the files. */
export function shippedRepositoryOf(stack: string): string {
  if (/^[a-z0-9]+([_.-][a-z0-9]+)*$/.test(stack)) return `${domain}/${stack}`
  const hex = [...new TextEncoder().encode(stack)].map((byte) => byte.toString(16).padStart(2, '0')).join('')
  return `${domain}/hex/${hex}`
}

export function isShippedImage(name: string): boolean {
  return name.startsWith(`${domain}/`)
}

export function isShippedBy(stack: string, name: string): boolean {
  return name.startsWith(`${shippedRepositoryOf(stack)}:`)
}

export function isShippedMount({ type, source }: MountSpec): boolean {
  return type === 'image' && isShippedImage(source)
}

export function listShippedMounts({ container }: TaskSpec): MountSpec[] {
  return container?.mounts.filter(isShippedMount) ?? []
}

/** The source of a mount as users know it: for a shipped one, its path in the project. */
export function shownSourceOf({ source, image }: MountSpec): string {
  return image?.projectPath ?? source
}

/** The id of the image that a mount is pinned to. */
export function shippedIdOf({ image }: MountSpec): string | undefined {
  return image?.fixedImage?.builds[0]?.id
}

/**
 * The configuration of the image for an archive. Clients and daemons both take its digest for the image's id, so any
 * change of this text would restart services.
 */
export function shippedConfigOf(stack: string, archiveDigest: string): string {
  return JSON.stringify({
    architecture: 'unknown',
    os: 'linux',
    comment: `Shipped files of stack ${stack}`,
    rootfs: { type: 'layers', diff_ids: [archiveDigest] },
  })
}
