import { must } from '#base/assert.js'
import { groupBy } from '#base/group.js'
import { placeSecretName, type BackupPlace } from '#model/backups/backup-place.js'
import type { StackBackup } from '#model/backups/stack-backup.js'
import type { RecoveredStack } from '#model/backups/swarm-recovery.js'
import type { LastBackup } from '#model/data/backup-record.js'
import { beginLooseRecovery } from './loose-data.js'
import { listUnmarkedData } from '../../volume-copies/restore/unmarked-data.js'
import { listStacksWithServices, stackOf } from '../../stacks/rules/members.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { findRecovery } from '../rules/recovery.js'

/** The recovery file, and the backups of stacks that its repository has. The oldest is first. */
export interface RecoverySource {
  place: BackupPlace
  backups: readonly StackBackup[]
  untilMs?: number | undefined
  /** Set if the repository has a later state than the one that is recovered. */
  newestState?: ReadTx | undefined
}

/** Records which backup each stack of a restored state comes back from. From then on its tasks wait for the leader's work. */
export function beginRecovery(
  tx: WriteTx,
  { place, backups, untilMs }: RecoverySource,
  { nodeId, nowMs, backupTimeMs: stateTimeMs }: { nodeId: string; nowMs: number; backupTimeMs: number },
): void {
  adoptPlace(tx, place)
  const cluster = must(tx.list('cluster')[0], 'a backup has a cluster')
  const stacks = chooseBackups(tx, backups, stateTimeMs).map(({ name, backup }): RecoveredStack => {
    const blank = { keptSources: [], newerData: [], foundData: [], confirmedSources: [], returnedIds: [], notes: [] }
    return {
      ...blank,
      name,
      backupId: backup?.id ?? '',
      backupTimeMs: backup?.timeMs ?? 0,
      backupRevision: backup?.revision ?? 0,
      phase: 'waiting',
      error: '',
    }
  })
  const saved = new Set(backups.map(({ stack }) => stack))
  // The restore of a stack rewrites the locations of all volumes of a task, even of one that its backup lacks.
  const located = tx
    .list('volumeLocation')
    .flatMap(({ kind, serviceId, serviceName, volume, nodeId, nodeName }) =>
      kind !== 'mounted' && saved.has(stackOf(tx.get('service', serviceId)) ?? '')
        ? { serviceName, source: volume, nodeId, nodeName }
        : [],
    )
  const lostData = [...(cluster.recovery?.lostData ?? []), ...listUnmarkedData(tx), ...located]
  const loose = beginLooseRecovery(tx)
  const recovery = { nodeId, startedAtMs: nowMs, stateTimeMs, stacks, lostData, ...(loose && { loose }) }
  tx.update('cluster', { ...cluster, recovery: { ...recovery, ...(untilMs !== undefined && { untilMs }) } })
}

/** The stacks that come back with a state, each with its newest backup. The empty name stands for the other services. */
export function chooseBackups(
  state: ReadTx,
  backups: readonly StackBackup[],
  stateTimeMs: number,
): { name: string; backup: StackBackup | undefined }[] {
  const byStack = groupBy(backups, ({ stack }) => stack)
  // A stack that the state lacks was removed before it, unless it has a later backup, or was still being recovered.
  const names = new Set([
    '',
    ...listStacksWithServices(state),
    ...backups.filter(({ timeMs }) => timeMs > stateTimeMs).map(({ stack }) => stack),
    ...(findRecovery(state)?.stacks ?? []).filter(({ phase }) => phase !== 'back').map(({ name }) => name),
  ])
  return [...names].sort().map((name) => ({ name, backup: findNewest(state, name, byStack.get(name) ?? []) }))
}

/** Ignores the backups that an earlier recovery did not choose, such as another swarm's or those made after an accident. */
function findNewest(state: ReadTx, stack: string, backups: readonly StackBackup[]): StackBackup | undefined {
  const [earlier, newest] = [findRecovery(state), backups.at(-1)]
  if (!earlier || !newest || newest.timeMs > earlier.startedAtMs) return newest
  const usedId = earlier.stacks.find(({ name }) => name === stack)?.backupId
  return backups.find(({ id }) => id === usedId) ?? newest
}

/** The owner may have edited the recovery file. Its repository is still the same one, so the records of backups stay valid. */
function adoptPlace(tx: WriteTx, { repository, credentials }: BackupPlace): void {
  const cluster = must(tx.list('cluster')[0], 'a backup has a cluster')
  const setup = must(cluster.backups, 'a state in a repository has its setup')
  const secret = must(tx.byName('secret', placeSecretName), 'a state in a repository has its credentials')
  tx.update('cluster', { ...cluster, backups: { ...setup, repository } })
  tx.update('secret', { ...secret, spec: { ...secret.spec, data: Buffer.from(credentials) } })
  const relocate = (backup: LastBackup): LastBackup =>
    backup.repository === setup.repository && backup.secret === placeSecretName ? { ...backup, repository } : backup
  for (const { last, others, ...record } of tx.list('volumeBackup'))
    tx.update('volumeBackup', {
      ...record,
      ...(last && { last: relocate(last) }),
      ...(others && { others: { backups: others.backups.map(relocate) } }),
    })
  for (const { schedule, ...record } of tx.list('stackBackup'))
    tx.update('stackBackup', { ...record, schedule: { ...schedule, settings: { ...schedule.settings, repository } } })
}
