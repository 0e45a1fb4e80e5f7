/** A swarm remembers the paths of a stack's project, so that each clone of the project gets the same mounts. */
import type { Mount } from '../engine-api/container.js'

/** On a service: a JSON object with the project's path, such as `./data`, for each path in the container. */
export const projectPathsLabel = 'skep.project-paths'

/**
 * On a volume and its mounts: the path whose place it takes. That is a path of the project, which ends with a slash for a
 * directory (`./data/`), or the absolute path of a host's directory that was turned into the volume.
 */
export const replacedPathLabel = 'skep.replaces-path'

/** The paths by their targets. A label that is malformed has none. */
export function projectPathsOf(labels: Readonly<Record<string, string>> | undefined): Map<string, string> {
  try {
    const entries = Object.entries(JSON.parse(labels?.[projectPathsLabel] ?? '{}') as Record<string, unknown>)
    return new Map(entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'))
  } catch {
    return new Map()
  }
}

/** The paths that a user has called data. They are a list under the key `data`. */
export function answeredDataOf(labels: Readonly<Record<string, string>> | undefined): unknown[] {
  try {
    const { data } = JSON.parse(labels?.[projectPathsLabel] ?? '{}') as { data?: unknown }
    return Array.isArray(data) ? data : []
  } catch {
    return []
  }
}

/** The digest of the files with which a path's volume has begun. They are an object under the key `digests`. */
export function firstDigestOf(labels: Readonly<Record<string, string>> | undefined, path: string): string | undefined {
  try {
    const { digests } = JSON.parse(labels?.[projectPathsLabel] ?? '{}') as { digests?: Record<string, unknown> }
    const digest = digests?.[path]
    return typeof digest === 'string' ? digest : undefined
  } catch {
    return undefined
  }
}

export function projectPathsText(
  paths: ReadonlyMap<string, string>,
  data: readonly string[] = [],
  digests: ReadonlyMap<string, string> = new Map(),
): string {
  const toObject = (map: ReadonlyMap<string, string>) =>
    Object.fromEntries([...map].sort(([a], [b]) => (a < b ? -1 : 1)))
  return JSON.stringify({
    ...toObject(paths),
    ...(data.length > 0 && { data: data.toSorted() }),
    ...(digests.size > 0 && { digests: toObject(digests) }),
  })
}

/** Whether the absolute path could be the project's path in some clone, whose directory is unknown. */
export function mayBeInClone(source: string, written: string): boolean {
  const tail = written.replace(/^(?:(?:\.\.?|~)(?:\/|$))*\/?/, '')
  return tail === '' || source.replaceAll('\\', '/').replace(/\/$/, '').endsWith(`/${tail}`)
}

/** A volume of a stack, as its node reports it. */
export interface HeldStackVolume {
  name: string
  /** See `replacedPathLabel`. Empty without that label. */
  path: string
  /** A client has copied its files in, and no container has started with it since. */
  isUnusedCopy: boolean
  createdMs: number
}

/** A new volume, whose first content comes from a client. */
export interface CopiedVolume {
  name: string
  labels: Record<string, string>
  /** The client's user. What it owns goes to the user of the first container that writes to the volume. */
  uid: number
}

/** The data that a stack has, or has left behind. */
export interface StackDataJson {
  /** `Path` and `CreatedAt` are absent if the node has not answered, so that only the swarm's records know of the volume. */
  Volumes: { Name: string; Node: string; Path?: string; IsUnusedCopy: boolean; CreatedAt?: string }[]
  /** The directories of nodes to which its services have written. */
  Directories: { Service: string; Node: string; Path: string; Target: string }[]
  /** The data mounts of its removed services, newest first. `Path` is the project's path, unless the file has an absolute one. */
  PastMounts: { Service: string; Mount: Mount; Path?: string }[]
  /** Set if the stack has revisions, and none of them has worked. */
  HasNeverWorked?: true
  /** The names of the nodes that have not answered. */
  Unasked: string[]
}
