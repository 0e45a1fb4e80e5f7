/* restic frees no space while any snapshot lacks data. Only the owner can give up what is left of such backups. */
import { conflict } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { shortId } from '#base/short-id.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { ResticRepository } from '../repository.js'
import { lacksData } from '../repository-checks.js'
import { idsPerCommandMax } from '../snapshots.js'
import { listNeededParts, partIdOf, type Inventory, type StoredRecord, type StoredRun } from './inventory.js'

/** Each probe starts restic. The next removal names the rest. */
const damagedMax = 12

/** Finds the first records that need data which the index lacks. */
export function listDamagedRecords(
  repository: ResticRepository,
  { records, runs }: Pick<Inventory, 'records' | 'runs'>,
): Promise<StoredRecord[]> {
  return findDamaged(repository, records, damagedMax, (some) => [
    ...some.map(({ snapshotId }) => snapshotId),
    ...listSnapshotsOfParts(runs, some.flatMap(listNeededParts)),
  ])
}

/** The ids of the snapshots that have these parts, or mark them as whole. */
export function listSnapshotsOfParts(runs: readonly StoredRun[], partIds: readonly string[]): string[] {
  const wanted = new Set(partIds)
  const snapshots = runs.flatMap(({ contents, marks }) => {
    const own = contents.filter((part) => wanted.has(partIdOf(part)))
    return own.length > 0 ? [...own, ...marks] : []
  })
  return [...new Set(snapshots.map(({ id }) => id))]
}

/** Finds the first items whose snapshots need data which the index lacks, by halving. */
export async function findDamaged<Item>(
  repository: ResticRepository,
  items: readonly Item[],
  countMax: number,
  listSnapshotIds: (some: readonly Item[]) => string[],
): Promise<Item[]> {
  const damaged: Item[] = []
  const hasDamage = async (ids: readonly string[]): Promise<boolean> => {
    for (let at = 0; at < ids.length; at += idsPerCommandMax)
      if (await lacksData(repository, ids.slice(at, at + idsPerCommandMax))) return true
    return false
  }
  const search = async (some: readonly Item[]): Promise<void> => {
    if (damaged.length >= countMax || !(await hasDamage(listSnapshotIds(some)))) return
    if (some.length === 1) return void damaged.push(...some)
    await search(some.slice(0, some.length >> 1))
    await search(some.slice(some.length >> 1))
  }
  await search(items)
  return damaged
}

export function explainDamagedRecords(damaged: readonly StoredRecord[]): Error {
  const commands = [...groupBy(damaged, ({ stack }) => stack || wholeSwarm)].map(
    ([stack, some]) => `"skep backup rm ${stack} ${some.map(({ id }) => shortId(id)).join(' ')}"`,
  )
  return conflict(
    `the backups are removed, but restic frees no space while others lack data. A new backup repairs those whose files the nodes still have. To give them up instead, run ${commands.join(' and ')}`,
  )
}
