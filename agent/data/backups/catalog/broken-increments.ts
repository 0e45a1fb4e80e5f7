/*
 * No later backup stores the patch of an increment again, so damage to it stays. While it stays, no check passes and no old
 * backup expires. So the incremental backups that lack data go, as soon as their stack has a later backup that is sound.
 */
import { groupBy } from '#base/group.js'
import { isIncrementId } from '#model/backups/increment-id.js'
import type { ResticRepository } from '../repository.js'
import { findDamaged, listDamagedRecords, listSnapshotsOfParts } from './damaged-records.js'
import { listNeededParts, listWholeParts, partIdOf, type Inventory, type StoredRecord } from './inventory.js'
import { listErasedSnapshots } from './removal-plan.js'

/** Each probe starts restic. The next check finds the rest. */
const damagedMax = 100

/** The ids of their snapshots. The records come last, because only they lead to the data if a removal is cut off. */
export async function listBrokenIncrements(
  repository: ResticRepository,
  inventory: Inventory,
  keptIds: readonly string[],
): Promise<string[]> {
  const { records, runs } = inventory
  const kept = new Set(keptIds)
  const superseded = (await listSuperseded(repository, inventory)).filter(({ id }) => !kept.has(id))
  const recorded = new Set(records.flatMap(listNeededParts))
  // An increment has no record if its stack has changed meanwhile, or its leader has.
  const unrecorded = listWholeParts(runs)
    .map(partIdOf)
    .filter((id) => isIncrementId(id) && !recorded.has(id))
  const partIds = [...new Set([...superseded.flatMap(listNeededParts), ...unrecorded])]
  const lacking = await findDamaged(repository, partIds, damagedMax, (some) => listSnapshotsOfParts(runs, some))
  const broken = new Set([
    ...superseded.filter((record) => listNeededParts(record).some((id) => lacking.includes(id))),
    ...(await findDamaged(repository, superseded, damagedMax, (some) => some.map(({ snapshotId }) => snapshotId))),
  ])
  const remaining = { ...inventory, records: records.filter((record) => !broken.has(record)) }
  const erased = listErasedSnapshots(
    remaining,
    lacking.filter((id) => !kept.has(id)),
  )
  return [...erased, ...[...broken].map(({ snapshotId }) => snapshotId)]
}

/** The incremental backups before their stack's newest complete one, if that is sound. Otherwise a lost pack may be worth waiting for. */
async function listSuperseded(repository: ResticRepository, { records, runs }: Inventory): Promise<StoredRecord[]> {
  const present = new Set(listWholeParts(runs).map(partIdOf))
  const superseded: StoredRecord[] = []
  for (const ofStack of groupBy(records, ({ stack }) => stack).values()) {
    const newest = ofStack
      .toSorted((a, b) => a.timeMs - b.timeMs)
      .findLast((record) => !record.isPartial && listNeededParts(record).every((id) => present.has(id)))
    const earlier = ofStack.filter(({ isIncremental, timeMs }) => isIncremental && timeMs < (newest?.timeMs ?? 0))
    if (!newest || earlier.length === 0) continue
    if ((await listDamagedRecords(repository, { records: [newest], runs })).length === 0) superseded.push(...earlier)
  }
  return superseded
}
