import { constants } from 'node:fs'
import type { ByteString } from '../../snapshot/paths.js'
import type { Attributes, Entry, Listing } from './listing.js'

/** An operation on one path of a copy. */
export type FileChange =
  | { kind: 'remove'; path: ByteString }
  | { kind: 'create'; path: ByteString; mode: number; target: ByteString }
  | { kind: 'link'; path: ByteString; firstName: ByteString }
  | /** Sets the size of a regular file. The changes of its blocks follow. */ {
      kind: 'content'
      path: ByteString
      size: number
    }
  | { kind: 'attributes'; path: ByteString; attributes: Attributes }

/** `data` is valid only until the next change is asked for. */
export type BlockChange =
  { kind: 'write'; offset: number; length: number; data: Buffer } | { kind: 'zero'; offset: number; length: number }

export type Change = FileChange | BlockChange

export const typeOf = ({ mode }: { mode: number }): number => mode & constants.S_IFMT
export const parentOf = (path: ByteString): ByteString => path.slice(0, Math.max(0, path.lastIndexOf('/')))

/** Lists the changes that turn a copy of `before` into a copy of `after`. Entry objects in both are unchanged. */
export function planChanges(before: Listing, after: Listing): FileChange[] {
  const stays = (path: ByteString): boolean => {
    const [old, entry] = [before.get(path), after.get(path)]
    if (!old || !entry || !isSameKind(old, entry)) return false
    return entry.firstName === undefined || stays(entry.firstName)
  }
  const changes: FileChange[] = []
  // A new or removed name changes the times of its directory in the copy.
  const touched = new Set<ByteString>()
  for (const path of before.keys()) {
    if (stays(path) || !stays(parentOf(path))) continue
    changes.push({ kind: 'remove', path })
    touched.add(parentOf(path))
  }
  for (const [path, entry] of after) {
    const { attributes, firstName, target, size } = entry
    const isNew = path !== '' && !stays(path)
    if (isNew) touched.add(parentOf(path))
    if (firstName !== undefined) {
      if (isNew) changes.push({ kind: 'link', path, firstName })
    } else if (entry !== before.get(path)) {
      if (isNew) changes.push({ kind: 'create', path, mode: attributes.mode, target })
      if (typeOf(attributes) === constants.S_IFREG) changes.push({ kind: 'content', path, size })
      touched.add(path)
    }
  }
  for (const [path, { attributes }] of after)
    if (touched.has(path)) changes.push({ kind: 'attributes', path, attributes })
  return changes
}

/** Whether the copy of one can be changed in place into a copy of the other. */
export function isSameKind(one: Entry, other: Entry): boolean {
  return (
    typeOf(one.attributes) === typeOf(other.attributes) &&
    one.target === other.target &&
    one.firstName === other.firstName
  )
}
