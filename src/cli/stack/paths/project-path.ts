import { isAbsolute, relative, sep } from 'node:path'
import type { PathKind } from '#compose/path-kinds.js'

/** A bind mount of a path of the project. */
export interface PathMount {
  /** The service's key in the file. */
  service: string
  /** The absolute path as this mount spells it. */
  source: string
  target: string
  readOnly: boolean
}

/** A path of the project that services mount. */
export interface BoundPath {
  /** Relative to the project's directory, with forward slashes: `.`, `./data` or `../shared`. It is the same in every clone. */
  written: string
  /** The absolute path on this machine. */
  path: string
  /** The absolute path with its links resolved. */
  real: string
  /** A `link` leads out of the project's repository, `outside` is a relative path that does, and `host` begins with `~` or `/`. */
  place: 'project' | 'link' | 'outside' | 'host'
  /** The type of the file at the path, after following links. */
  found: 'file' | 'directory' | 'other' | 'missing'
  /** The most that a directory has. Placeholders, such as `.gitkeep`, do not count as files. */
  contents: 'none' | 'placeholders' | 'directories' | 'files'
  mounts: PathMount[]
}

export interface Decision {
  kind: PathKind
  /** A few words for the plan, such as `ignored by git`. */
  reason: string
}

/** The volume, and the directory in it, that holds the contents of a path. */
export interface PathVolume {
  name: string
  subpath: string
  /** See `replacedPathLabel`. */
  replaces: string
}

/** A path of the project, with what its mounts become. */
export interface ProjectPath extends BoundPath, Decision {
  /** Set for the kind `volume`, and for a shipped directory that services may write to. */
  volume?: PathVolume
  /** Set for the kind `host`. It differs from `path` if the stack was first deployed from another place. */
  hostPath?: string
  /** The volume or the node's path that the stack has had for it, if its kind changes. */
  former?: string
  /** The stack has not had it, or not like this. */
  isNew?: boolean
  /** The user has said at a terminal that it is data. */
  isAnsweredData?: boolean
  /** The `digestContents` of the files with which its volume has begun, if it may still turn out to be no data. */
  firstDigest?: string | undefined
  /** The user has just said that the files here belong into a volume that has had no shipped ones. */
  isNewlyChosen?: boolean
  /** For a shipped directory, the services that may write to it, also through a directory above it. */
  writers?: string[]
  /** Why these cannot. It continues "because". */
  whyReadOnly?: string
  /** The id of the image of a shipped path, as the stack has it. */
  deployedId?: string | undefined
}

/** The services that mount the path without `:ro`. */
export function writersOf({ mounts }: Pick<BoundPath, 'mounts'>): string[] {
  return [...new Set(mounts.flatMap(({ service, readOnly }) => (readOnly ? [] : service)))]
}

/** Whether this machine has something to copy into the path's volume. Programs may expect even empty directories. */
export function hasData({ found, contents }: BoundPath): boolean {
  return found === 'file' || contents === 'files' || contents === 'directories'
}

/** Whether the path is the directory itself or lies below it. */
export function isWithin(path: string, directory: string): boolean {
  const rest = relative(directory, path)
  return rest !== '..' && !rest.startsWith(`..${sep}`) && !isAbsolute(rest)
}

/** See `BoundPath.written`. */
export function writtenPath(path: string, folder: string): string {
  const rest = relative(folder, path).split(sep).join('/')
  return rest === '' ? '.' : isWithin(path, folder) ? `./${rest}` : rest
}
