import { byteString, type ByteString } from '../snapshot/paths.js'

/** The part of a directory that is copied. Its paths are relative to the directory, and begin with a slash. */
export interface TreeSelection {
  /** One file directly in the directory. */
  only?: string | undefined
  excluded?: readonly string[] | undefined
}

export function createFilter({ only, excluded = [] }: TreeSelection): (path: ByteString) => boolean {
  const paths = new Set((only === undefined ? excluded : [only]).map(byteString))
  return (path) => paths.has(path) === (only !== undefined)
}

const escapeWildcards = (path: string): string => path.replace(/[\\*?[]/g, '\\$&')

/** The arguments of find(1) that come before its expression. */
export function selectForFind(folder: string, { only = '', excluded = [] }: TreeSelection): string[] {
  return [`${folder}${only}`, ...excluded.flatMap((path) => ['-path', escapeWildcards(folder + path), '-prune', '-o'])]
}

export function selectForRsync({ only, excluded = [] }: TreeSelection): string[] {
  // rsync takes a backslash literally in a pattern that has no wildcard.
  const toPattern = (path: string): string => (/[*?[]/.test(path) ? escapeWildcards(path) : path)
  if (only !== undefined) return [`--include=${toPattern(only)}`, '--exclude=*']
  return excluded.map((path) => `--exclude=${toPattern(path)}`)
}
