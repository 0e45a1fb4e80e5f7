/* No other version starts on a stack's data before that is in a moment. This file says when a change starts one. */
import type { Actor } from '#model/access/actor.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { Service } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { isOfVersion, isSameRevision, membersOf } from './rules/members.js'
import { startsOtherVersion } from './rules/other-version.js'
import { isThrowawayCopy } from './rules/seal.js'
import { findFormerStack, listFormerData } from '../stack-copies/rules/former-data.js'
import {
  listGaps,
  listSnapshotData,
  listStartedServices,
  type SnapshotData,
} from '../stack-copies/rules/snapshot-contents.js'
import { awaitsSnapshot } from '../stack-copies/rules/snapshot-waiters.js'
import { listSnapshots } from '../stack-copies/rules/snapshots.js'
import { isMigration } from '../orchestrator/rules/migrations.js'
import { makesSameTasks } from '../specs/worked.js'
import type { ReadTx } from '../store/store.js'

/** A change of one stack, between two states of the store. */
export interface StackChange {
  before: ReadTx
  after: ReadTx
  stack: string
  actor: Actor
  isRollback: boolean
}

export interface NewVersion {
  old: Service | undefined
  next: Service
}

export interface SnapshotNeed {
  /** The snapshot that is being taken, and serves this change too. */
  shared: StackSnapshot | undefined
  data: SnapshotData
  /** The stack has only the files of its replicas. Those of an ended task stay on its node, so they hold up nothing. */
  hasOnlyLayers?: boolean
  /** Set if a removed stack has left the data. Of one that is `forgotten`, the code is unknown. */
  former?: StackDescription | 'forgotten'
}

export const findNewestNumber = (tx: ReadTx, stack: string): number =>
  tx.get('stack', stack)?.revisions.at(-1)?.number ?? 0

/** The services to which a change has given a version with new tasks. */
export function listNewVersions({ before, after, stack, isRollback }: StackChange): NewVersion[] {
  return membersOf(after, stack, 'service')
    .map((next) => ({ old: before.get('service', next.id), next }))
    .filter(({ old, next }) => {
      if (old?.specVersion === next.specVersion || (isRollback && !startsOtherVersion(before, next))) return false
      if (!old) return true
      const runsAgain = !next.runs && old.jobStatus?.jobIteration !== next.jobStatus?.jobIteration
      const isRetried = hasActivity(old, 'held') && hasActivity(old, 'failed')
      return runsAgain || isRetried || !(makesSameTasks(old.spec, next.spec) || isRestart(after, old, next))
    })
}

/** The version that has the data gets new tasks. A migration that runs again is more than that. */
function isRestart(tx: ReadTx, old: Service, next: Service): boolean {
  if (awaitsSnapshot(old) || isMigration(tx, next) || next.spec.before?.preStart.length) return false
  return isOfVersion({ spec: old.spec.task }, next.spec)
}

/** Undefined if the change needs no snapshot, or its revision has one already. */
export function findSnapshotNeed(change: StackChange): SnapshotNeed | undefined {
  const { before, after, stack, actor } = change
  if (isThrowawayCopy(after, stack)) return undefined
  const number = findNewestNumber(after, stack)
  const earlier = listSnapshots(before, stack).filter(({ cause }) => cause === 'deployment')
  const shared = earlier.find(({ state }) => state === 'taking')
  const isCovered = earlier.some(
    ({ state, backup, beforeRevision }) => (state === 'kept' || Boolean(backup?.id)) && beforeRevision === number,
  )
  const isNewRevision = number !== findNewestNumber(before, stack)
  const versions = listNewVersions(change).filter(
    ({ old, next }) => isNewRevision || awaitsSnapshot(old) || !isSameRevision(old?.spec, next.spec),
  )
  if (isCovered || versions.length === 0) return undefined
  // Docker's client sends a first deployment service by service, and the first ones may have started by now.
  const goesOn = !isNewRevision && number === 1 && after.get('stack', stack)?.revisions[0]?.cause === 'requests'
  const isFirst = goesOn || listStartedServices(before, stack).length === 0
  const former = isFirst ? findFormerStack(before, stack, actor) : undefined
  const data: SnapshotData = isFirst
    ? listFormerData(before, after, stack, former)
    : listSnapshotData(before, stack, after)
  const sources = new Set([
    ...data.included.map(({ mount }) => mount.source),
    ...listGaps(before, data.leftOut).map(({ source }) => source),
  ])
  if (sources.size === 0 && !isFirst && data.layers?.length) return { shared, data, hasOnlyLayers: true }
  if (sources.size === 0 || (isFirst && !versions.some(({ next }) => writesAny(next, sources)))) return undefined
  // The services that have just been created are no earlier stack, and the volumes that they have made are new.
  if (goesOn && !former) return undefined
  return { shared, data, ...(isFirst && { former: former ?? 'forgotten' }) }
}

/** A deployment onto the data of a removed stack goes on from that stack's last revision, which this returns. */
export function findContinuedRevision(before: ReadTx, after: ReadTx, stack: string, actor: Actor): number | undefined {
  const former = findFormerStack(before, stack, actor)
  if (!former || membersOf(before, stack, 'service').length > 0) return undefined
  const need = findSnapshotNeed({ before, after, stack, actor, isRollback: false })
  return need ? Math.max(1, former.revision) : undefined
}

function writesAny({ spec }: Service, sources: ReadonlySet<string>): boolean {
  return spec.task.container?.mounts.some(({ source, readOnly }) => !readOnly && sources.has(source)) === true
}
