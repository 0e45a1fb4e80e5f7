import { isAbsolute, relative, sep } from 'node:path'
import type { PathKind } from '#compose/path-kinds.js'

/** A bind mount of a path of the project. */
export interface PathMount {
  /** The service's key in the file. */
  service: string
  target: string
  readOnly: boolean
}

/** A path of the project that services mount. */
export interface BoundPath {
  /** Relative to the project's directory, with forward slashes: `.`, `./data` or `../shared`. It is the same in every clone. */
  written: string
  /** The absolute path on this machine. */
  path: string
  /** What is there, after following links. */
  found: 'file' | 'directory' | 'other' | 'missing'
  mounts: PathMount[]
}

export interface Decision {
  kind: PathKind
  /** A few words for the plan, such as `ignored by git`. */
  reason: string
}

/** A path of the project, with what its mounts become. */
export interface ProjectPath extends BoundPath, Decision {}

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
