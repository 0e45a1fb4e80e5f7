/* restic frees no space while any snapshot lacks data. Only the owner can give up what is left of such backups. */
import { conflict } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { shortId } from '#base/short-id.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { ResticRepository } from '../repository.js'
import { listNeededParts, partIdOf, type Inventory, type StoredRecord } from './inventory.js'

/** Each probe starts restic. The next removal names the rest. */
const damagedMax = 12
const recordsPerProbeMax = 64
const missingDataPattern = /blob \S+ not found|not found in (index|repository)/

/** Finds the first records that need data which the index lacks, by halving. */
export async function listDamagedRecords(
  repository: ResticRepository,
  { records, runs }: Inventory,
): Promise<StoredRecord[]> {
  const listSnapshotIds = (some: readonly StoredRecord[]): string[] => {
    const needed = new Set(some.flatMap(listNeededParts))
    const parts = runs.flatMap(({ contents, marks }) => {
      const own = contents.filter((part) => needed.has(partIdOf(part)))
      return own.length > 0 ? [...own, ...marks] : []
    })
    return [...some.map(({ snapshotId }) => snapshotId), ...parts.map(({ id }) => id)]
  }
  const damaged: StoredRecord[] = []
  const search = async (some: readonly StoredRecord[]): Promise<void> => {
    if (some.length === 0 || damaged.length >= damagedMax) return
    if (some.length <= recordsPerProbeMax && !(await lacksData(repository, listSnapshotIds(some)))) return
    if (some.length === 1) return void damaged.push(...some)
    await search(some.slice(0, some.length >> 1))
    await search(some.slice(some.length >> 1))
  }
  await search(records)
  return damaged
}

/** A repository that does not answer must not make a backup look damaged. */
async function lacksData(repository: ResticRepository, snapshotIds: readonly string[]): Promise<boolean> {
  const end = await repository.attempt(['stats', '--json', '--no-lock', '--mode', 'raw-data', ...snapshotIds])
  if (end.code === 0) return false
  if (missingDataPattern.test(end.messages)) return true
  throw repository.explain('find the damaged backups', end)
}

export function explainDamagedRecords(damaged: readonly StoredRecord[]): Error {
  const commands = [...groupBy(damaged, ({ stack }) => stack || wholeSwarm)].map(
    ([stack, some]) => `"skep backup rm ${stack} ${some.map(({ id }) => shortId(id)).join(' ')}"`,
  )
  return conflict(
    `the backups are removed, but restic frees no space while others lack data. A new backup repairs those whose files the nodes still have. To give them up instead, run ${commands.join(' and ')}`,
  )
}
