/* Finds the revisions that have to begin with a snapshot. */
import type { LeftOut } from '#model/backups/stack-backup.js'
import { cleanPath } from '#model/data/task-data.js'
import { findImageChange } from '#model/images/image-change.js'
import type { Service } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { isRehearsalName } from '#model/stacks/stack-seal.js'
import { hasDefaults } from './rules/defaults.js'
import { isSameRevision, membersOf } from './rules/members.js'
import { listSnapshotData } from '../backups/rules/snapshot-contents.js'
import { awaitsSnapshot } from '../backups/rules/snapshot-waiters.js'
import { listSnapshots } from '../backups/rules/snapshots.js'
import type { StackData } from '../backups/rules/stack-data.js'
import { isMigration } from '../orchestrator/rules/migrations.js'
import { makesSameTasks } from '../specs/worked.js'
import type { ReadTx } from '../store/store.js'

export interface NewVersion {
  old: Service | undefined
  next: Service
}

export interface Risk {
  /** Continues "because". */
  reason: string
  data: StackData
}

export const findNewestNumber = (tx: ReadTx, stack: string): number =>
  tx.get('stack', stack)?.revisions.at(-1)?.number ?? 0

/** The services to which a change has given a version with new tasks. */
export function listNewVersions(before: ReadTx, after: ReadTx, stack: string): NewVersion[] {
  return membersOf(after, stack, 'service')
    .map((next) => ({ old: before.get('service', next.id), next }))
    .filter(({ old, next }) => {
      if (!old) return true
      if (old.specVersion === next.specVersion) return false
      const runsAgain = !next.runs && old.jobStatus?.jobIteration !== next.jobStatus?.jobIteration
      const isRetried = hasActivity(old, 'held') && hasActivity(old, 'failed')
      return runsAgain || isRetried || !makesSameTasks(old.spec, next.spec)
    })
}

/** Undefined if the change from `before` to `after` needs no snapshot, or shares one that has begun already. */
export function findRisk(before: ReadTx, after: ReadTx, stack: string): Risk | undefined {
  if (!hasDefaults(after, stack) || isRehearsalName(stack)) return undefined
  const number = findNewestNumber(after, stack)
  const isCovered = listSnapshots(before, stack).some(
    ({ cause, state, beforeRevision }) =>
      cause === 'deployment' && (state === 'taking' || (state === 'kept' && beforeRevision === number)),
  )
  const isNewRevision = number !== findNewestNumber(before, stack)
  const versions = listNewVersions(before, after, stack).filter(
    ({ old, next }) => isNewRevision || awaitsSnapshot(old) || !isSameRevision(old?.spec, next.spec),
  )
  if (isCovered || versions.length === 0) return undefined
  const data = listSnapshotData(before, stack, after)
  const sources = new Set([
    ...data.included.map(({ mount }) => mount.source),
    ...listGaps(before, data.leftOut).map(({ source }) => source),
  ])
  const reason = sources.size > 0 && versions.map((one) => explainRisk(after, one, sources)).find(Boolean)
  return reason ? { reason, data } : undefined
}

function explainRisk(tx: ReadTx, { old, next }: NewVersion, sources: ReadonlySet<string>): string | undefined {
  const { name, before, task } = next.spec
  if (isMigration(tx, next) || before?.preStart.length) return `${name} runs a migration`
  if (!task.container?.mounts.some(({ source, readOnly }) => !readOnly && sources.has(source))) return undefined
  if (!old) return `the new service ${name} writes existing data`
  // The version of a deployment whose snapshot has failed has never run.
  const running = awaitsSnapshot(old) ? old.previousSpec : old.spec
  return !running || findImageChange(running, next.spec, true) ? `${name} gets another image` : undefined
}

/** The written data that a snapshot lacks although nobody has opted out, such as a network share. */
export function listGaps(tx: ReadTx, leftOut: readonly LeftOut[]): LeftOut[] {
  return leftOut.filter(({ service, target, reason }) => {
    const mounts = tx.byName('service', service)?.spec.task.container?.mounts ?? []
    const isReadOnly = mounts.some((mount) => mount.readOnly && cleanPath(mount.target) === target)
    return !isReadOnly && (reason === 'remote' || reason === 'too-large' || reason === 'not-permitted')
  })
}
