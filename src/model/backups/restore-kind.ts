/** What a restore is for. All kinds go through the same phases. */
export type RestoreKind =
  /** A stack gets one of its backups. */
  | 'restore'
  /** A backup comes back under another name. */
  | 'copy'
  /** A stack gets one of its snapshots. */
  | 'rollback'
  /** A snapshot comes back under another name. A rehearsal is a fork too. */
  | 'fork'
  /** A drill restores a backup, and throws the copy away. */
  | 'test'
  /** A swarm that was made from a recovery file gets a stack back. */
  | 'recovery'

export interface RestorePolicy {
  /** The word by which users know it. */
  name: 'restore' | 'rollback' | 'fork'
  /** A backup can go to any node. A snapshot stays on its nodes, and has all members of a cluster from one moment. */
  source: 'backup' | 'snapshot'
  /** Whether the objects and volumes get the name of another stack. */
  isCopy: boolean
  seal: 'never' | 'if-the-original-exists' | 'always'
  /** A drill has reserved and sealed the copy, judges it, and removes it. So it can stop in any phase, and raises no problem. */
  isThrowaway: boolean
  /** Nobody has agreed to a plan. It ignores holds and protection, and makes a task wait instead of starting it empty. */
  isUnattended: boolean
  /** Whether the nodes rename the snapshot's data from the start, instead of copying it. */
  consumesSnapshot: boolean
  /** Whether a followed stack is held afterwards. A recovered swarm follows nothing until it is resumed, and should then catch up. */
  holdsStack: boolean
  /** Without room for these, it is refused. */
  needsRoomFor: 'every-task' | 'every-service' | 'the-data'
}

const ofBackup = {
  name: 'restore',
  source: 'backup',
  isCopy: false,
  seal: 'never',
  isThrowaway: false,
  isUnattended: false,
  consumesSnapshot: false,
  holdsStack: true,
  needsRoomFor: 'every-service',
} as const satisfies RestorePolicy

const restorePolicies: Record<RestoreKind, RestorePolicy> = {
  restore: ofBackup,
  copy: { ...ofBackup, isCopy: true, seal: 'if-the-original-exists' },
  test: { ...ofBackup, isCopy: true, seal: 'always', isThrowaway: true, holdsStack: false, needsRoomFor: 'every-task' },
  recovery: { ...ofBackup, isUnattended: true, holdsStack: false, needsRoomFor: 'the-data' },
  rollback: { ...ofBackup, name: 'rollback', source: 'snapshot' },
  fork: {
    ...ofBackup,
    name: 'fork',
    source: 'snapshot',
    isCopy: true,
    seal: 'always',
    consumesSnapshot: true,
  },
}

export const policyOf = ({ kind }: { kind: RestoreKind }): RestorePolicy => restorePolicies[kind]

export const isFromSnapshot = (order: { kind: RestoreKind }): boolean => policyOf(order).source === 'snapshot'
