import { isAbsolute, join, resolve } from 'node:path'
import type { KeyPath } from './reader.js'
import { text, type Shape } from './shapes.js'

/** The absolute path of one in a Compose file. `~` is the user's home. */
export function absolutePath(path: string, { reader: { options } }: KeyPath): string {
  if (options.folder === undefined || path === '') return path
  if (path.startsWith('~') && options.home !== undefined)
    return join(options.home, path.slice(1)).replace(/(?<=.)\/$/, '')
  // A path on another system's disk stays: the client may run on Windows.
  if (isAbsolute(path) || /^[a-zA-Z]:[\\/]|^\\\\/.test(path)) return path
  const absolute = resolve(options.folder, path)
  options.onRelativePath?.(path, absolute)
  return absolute
}

/** A path, relative to the directory of the project. */
export const path: Shape<string> = {
  ...text,
  read(node, at) {
    const found = text.read(node, at)
    return found === undefined ? undefined : absolutePath(found, at)
  },
}

/** A directory, or an address or reference that BuildKit fetches. */
export const buildContext: Shape<string> = {
  ...text,
  read(node, at) {
    const found = text.read(node, at)
    return found === undefined ? undefined : contextPath(found, at)
  },
}

export function contextPath(context: string, at: KeyPath): string {
  const isRemote = context.includes('://') || /^(service:|github\.com\/|git@)/.test(context)
  return isRemote ? context : absolutePath(context, at)
}
