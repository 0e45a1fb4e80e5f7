import type { BackupRemoval } from '#model/backups/backup-removal.js'
import { recordStackOf } from '#model/backups/stack-backup-record.js'
import { imageTag, listNeededParts, partIdOf, type Inventory, type StoredRecord } from './inventory.js'

type Wanted = Pick<BackupRemoval, 'stack' | 'backupIds'>

/** The ids come from a user, so they reach only the records of the stack that was named. */
export function listRemovedRecords({ records }: Inventory, { stack, backupIds }: Wanted): StoredRecord[] {
  return records.filter((record) => record.stack === recordStackOf(stack) && backupIds.includes(record.id))
}

/** The data and images that no other backup needs. */
export function listRemovedParts(inventory: Inventory, removal: BackupRemoval): string[] {
  const removed = listRemovedRecords(inventory, removal)
  const needed = new Set(inventory.records.filter((one) => !removed.includes(one)).flatMap(listNeededParts))
  const leftOver = (removal.isAll ? inventory.runs : [])
    .flatMap(({ contents }) => contents)
    .filter(({ tags, timeMs }) => tags.get('stack') === recordStackOf(removal.stack) && timeMs <= removal.requestedMs)
  return [...new Set([...removed.flatMap(listNeededParts), ...leftOver.map(partIdOf)])].filter((id) => !needed.has(id))
}

/** The snapshots of these parts, unless a later backup has come to need one, and the marks that would be left alone. */
export function listErasedSnapshots({ records, unreadable, runs }: Inventory, partIds: readonly string[]): string[] {
  const needed = new Set(records.flatMap(listNeededParts))
  const unneeded = new Set(partIds.filter((id) => !needed.has(id)))
  return runs.flatMap(({ contents, marks }) => {
    // Stacks share images, and a record of another key may need any of them.
    const erased = contents.filter(
      (part) => unneeded.has(partIdOf(part)) && !(unreadable.length > 0 && part.tags.has(imageTag)),
    )
    return [...erased, ...(erased.length === contents.length ? marks : [])].map(({ id }) => id)
  })
}
