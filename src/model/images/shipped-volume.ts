/*
 * A shipped directory that a service may write to is a volume. Beside the volume's mount, the spec has a mount of the shipped
 * image, so that the image is pinned, copied and kept like any other. The container does not get that mount: before each
 * start, its node lays the image's files into the volume.
 */
import type { MountSpec } from '../containers/container-spec.js'
import type { TaskSpec } from '../service.js'
import { isShippedImage } from './shipped-image.js'

const hiddenRoot = '/.skep/shipped'

/** In a shipped volume, the list of the files that come from the project. */
export const shippedRecordName = '.skep-shipped'

/** The target of the image's mount for the volume at this path. */
export const hiddenTargetOf = (volumeTarget: string): string => `${hiddenRoot}/${volumeTarget.replace(/^\/+/, '')}`

/** The path of the volume that gets the files of this mount. Undefined for other mounts. */
export function filledTargetOf({ source, target }: Pick<MountSpec, 'source' | 'target'>): string | undefined {
  return isShippedImage(source) && target.startsWith(`${hiddenRoot}/`) ? target.slice(hiddenRoot.length) : undefined
}

/** The mount of the shipped files that are laid into this volume. */
export function findShippedFilesOf(mounts: readonly MountSpec[], volume: MountSpec): MountSpec | undefined {
  const target = hiddenTargetOf(volume.target)
  return mounts.find((mount) => mount.target === target && isShippedImage(mount.source))
}

export function listShippedVolumes({ container }: TaskSpec): MountSpec[] {
  const { mounts = [] } = container ?? {}
  return mounts.filter((mount) => mount.type === 'volume' && findShippedFilesOf(mounts, mount))
}

/** What a path has: `directory`, or `file:` or `link:` with the start of a digest. */
export type ShippedContent = string

export const shippedDirectory: ShippedContent = 'directory'

/** `sha256` is the digest of a file's bytes or of a link's target, in hex. */
export const shippedContentOf = (type: 'file' | 'link', sha256: string): ShippedContent =>
  `${type}:${sha256.slice(0, 32)}`

/** Whether programs keep a database or a log in files of such a name. Once they have written to one, it is never replaced. */
export function isDataFile(path: string): boolean {
  return /\.(db|sqlite3?|duckdb|kdbx|rdb|log)$|(^|\/)(acme|db)\.json$/i.test(path)
}

/** Asks a node which of these files a program has changed in the volume, if they differ from those shipped last. */
export interface ConflictQuery {
  volume: string
  subpath: string
  /** By relative paths, which have one character for each byte. */
  files: Record<string, ShippedContent>
}
