/* What is going on in a stack. It follows from the records that the loops keep anyway, so no lock can be left behind. */
import { hasRestoreEnded, isPreparing, isSwitching, type StackRestore } from '#model/backups/stack-restore.js'
import { isRequested } from '#model/backups/stack-backup-record.js'
import type { SnapshotCause } from '#model/backups/stack-snapshot.js'
import { isWithin } from '#model/data/directory-move.js'
import { hasEnded, type VolumeMove } from '#model/data/volume-move.js'
import { isImageFollower } from '#model/images/followed-image.js'
import type { Service } from '#model/service.js'
import { listRunningMigrations } from '../../../orchestrator/rules/migrations.js'
import { awaitsBackup, awaitsRecovery } from '../../../stack-copies/rules/recovery.js'
import { adviseRepair } from '../../../stack-copies/rules/way-back-advice.js'
import { listSnapshots } from '../../../stack-copies/rules/snapshots.js'
import type { ReadTx } from '../../../store/store.js'
import { membersOf, stackOf } from '../members.js'
import { sourceOf } from '../source.js'

const restoreStages = ['download', 'swap', 'stuck-swap', 'head-start'] as const
const revisionKinds = ['deployment', 'image-deployment', 'canary', 'scaling'] as const

/** Of several that are in an operation's way, users hear of the first. */
export const activityKinds = [
  ...restoreStages,
  'half-restored',
  'awaited-backup',
  'recovery',
  'move',
  'migration',
  ...revisionKinds,
  'snapshot',
  'fork',
  'build',
  'backup',
  'test',
  'stop',
] as const

export type ActivityKind = (typeof activityKinds)[number]
type RestoreStage = (typeof restoreStages)[number]
type RevisionKind = (typeof revisionKinds)[number]

export type Activity = { stack: string } & (
  | { kind: RestoreStage; restore: StackRestore }
  | { kind: 'half-restored'; restore: StackRestore; repair: string }
  | { kind: 'move'; move: VolumeMove }
  | { kind: 'migration' | 'stop'; service: Service }
  | { kind: RevisionKind; revision: number }
  | { kind: 'awaited-backup' | 'recovery' | 'snapshot' | 'fork' | 'build' | 'backup' | 'test' }
)

/** What an operation works on. */
export interface Subject {
  stack: string
  /** Only the moves of these volumes and directories count. By default, all moves of the stack's services do. */
  data?: readonly string[]
  /** Set if the operation works only on `data` of this node. Then the restores count that replace it there, whatever their stack. */
  nodeId?: string
  /** The moves that count, if the caller has chosen them. */
  moves?: readonly VolumeMove[]
  /** The id of a restore that asks for itself, and so is not in its own way. */
  restoreId?: string | undefined
}

export function listActivities(
  tx: ReadTx,
  subject: Subject,
  kinds: readonly ActivityKind[] = activityKinds,
): Activity[] {
  return kinds.flatMap((kind) => findActivity(tx, subject, kind) ?? [])
}

/**
 * A stack is being restored until its data is in place, and no member of a cluster is held back. After that, the restore is
 * an ordinary deployment, which may wait for ever for one task while the others write.
 */
export const isBeingRestored = (tx: ReadTx, stack: string): boolean =>
  listActivities(tx, { stack }, restoreStages).length > 0

/** Undefined once the stack is no longer being restored. */
export function stageOf({ phase, error, parts }: StackRestore): RestoreStage | undefined {
  if (isPreparing(phase)) return 'download'
  if (isSwitching(phase)) return error === '' ? 'swap' : 'stuck-swap'
  return !hasRestoreEnded(phase) && parts.some(({ lateUsers }) => lateUsers.length > 0) ? 'head-start' : undefined
}

function findActivity(tx: ReadTx, subject: Subject, kind: ActivityKind): Activity | undefined {
  const { stack } = subject
  switch (kind) {
    case 'download':
    case 'swap':
    case 'stuck-swap':
    case 'head-start':
    case 'half-restored': {
      const restore = listRestores(tx, subject).find((one) =>
        kind === 'half-restored' ? one.isMixed && !isSwitching(one.phase) : stageOf(one) === kind,
      )
      if (!restore) return undefined
      const found = { stack: restore.stack, restore }
      return kind === 'half-restored' ? { ...found, kind, repair: adviseRepair(tx, restore) } : { ...found, kind }
    }
    case 'awaited-backup':
      return awaitsBackup(tx, stack) ? { kind, stack } : undefined
    case 'recovery':
      return !awaitsBackup(tx, stack) && awaitsRecovery(tx, stack) ? { kind, stack } : undefined
    case 'move': {
      const move = subject.moves ? subject.moves[0] : findMove(tx, subject)
      return move && { kind, stack, move }
    }
    case 'migration': {
      const [service] = listRunningMigrations(tx, stack)
      return service && { kind, stack, service }
    }
    case 'deployment':
    case 'image-deployment':
    case 'canary':
    case 'scaling': {
      const open = findOpenRevision(tx, stack)
      return open?.kind === kind ? { ...open, stack } : undefined
    }
    case 'snapshot':
    case 'fork': {
      const taking = listSnapshots(tx, stack).filter(({ state }) => state === 'taking')
      // An hourly one gives way to everything. One on request is the first half of a fork.
      const causes: SnapshotCause[] = kind === 'fork' ? ['fork', 'request'] : ['deployment', 'rollback']
      return taking.some(({ cause }) => causes.includes(cause)) ? { kind, stack } : undefined
    }
    case 'build': {
      const source = sourceOf(tx, stack)
      return source?.head?.state === 'deploying' && source.error === '' ? { kind, stack } : undefined
    }
    case 'backup': {
      // A scheduled run has no record. It holds nothing up, and notices by itself that it was overtaken.
      const record = tx.get('stackBackup', stack)
      return record && isRequested(record) ? { kind, stack } : undefined
    }
    case 'test':
      return tx.get('backupDrill', stack)?.run && { kind, stack }
    case 'stop': {
      const service = membersOf(tx, stack, 'service').find(({ stop }) => stop)
      return service && { kind, stack, service }
    }
  }
}

/** A directory also overlaps with those around it and in it. */
const overlap = (some: readonly string[], others: readonly string[]): boolean =>
  some.some((one) => others.some((other) => isWithin(one, other) || isWithin(other, one)))

function listRestores(tx: ReadTx, { stack, data = [], nodeId, restoreId }: Subject): StackRestore[] {
  const replacesData = ({ parts }: StackRestore): boolean =>
    parts.some((part) => part.nodeId === nodeId && overlap(part.names, data))
  const found = nodeId === undefined ? [tx.get('stackRestore', stack) ?? []].flat() : tx.list('stackRestore')
  return found.filter((one) => one.restoreId !== restoreId && (nodeId === undefined || replacesData(one)))
}

function findMove(tx: ReadTx, { stack, data }: Subject): VolumeMove | undefined {
  const counts = ({ volumes, directory, services }: VolumeMove): boolean =>
    data
      ? overlap(volumes.concat(directory ?? []), data)
      : services.some((name) => stackOf(tx.byName('service', name)) === stack)
  return tx.list('volumeMove').find((move) => !hasEnded(move) && counts(move))
}

function findOpenRevision(tx: ReadTx, stack: string): { kind: RevisionKind; revision: number } | undefined {
  const newest = tx.get('stack', stack)?.revisions.at(-1)
  if (newest?.outcome !== 'running') return undefined
  const revision = newest.number
  if (membersOf(tx, stack, 'service').some(({ canary }) => canary?.isWaiting)) return { kind: 'canary', revision }
  if (newest.isScaling) return { kind: 'scaling', revision }
  return { kind: isImageFollower(newest.actor) ? 'image-deployment' : 'deployment', revision }
}
