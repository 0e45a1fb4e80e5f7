import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import {
  newestBackupOf,
  wholeSwarm,
  type IncrementalDelay,
  type StackBackupRecord,
} from '#model/backups/stack-backup-record.js'
import { damageRemedy, describeLateBackup, type BackupStatus } from '#model/data/backup-status.js'
import { serverOf } from '#model/data/repository-server.js'
import { isDeadHost } from '#model/hosts/outages.js'
import { nodeSubject, stackSubject, swarmSubject, type Fault } from '#model/monitoring/problem.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { diskObstacleOf, nodeName } from '#model/node.js'
import { holdsSchedules, scheduleHoldRemedy } from '../../activities/rules/schedule-hold.js'
import { holdsBackup } from '../../stack-copies/rules/backup-hold.js'
import { stackBackupStatusOf } from '../../stack-copies/rules/backup-summary.js'
import type { ReadTx } from '../../store/store.js'

/** More late backups than this most likely have one cause. */
const separateMax = 3
/** One or two may fail while a repository restarts. */
const incrementalFailuresMin = 3

interface LateBackup {
  record: StackBackupRecord
  status: BackupStatus
}

/** The backups of stacks and of the swarm that have failed or are overdue. Those with a common cause are one problem. */
export function stackBackupFaults(tx: ReadTx, nowMs: number): Fault[] {
  const late = tx
    .list('stackBackup')
    .map((record) => ({ record, status: stackBackupStatusOf(tx, record, nowMs) }))
    .filter(({ status }) => status.State === 'failed' || status.State === 'overdue')
    .sort((a, b) => (a.record.id < b.record.id ? -1 : 1))
  const ofSwarm = late.find(({ record }) => record.id === wholeSwarm)
  const isShared = ({ record, status }: LateBackup): boolean =>
    late.length > separateMax ||
    record.schedule.unusable !== undefined ||
    status.State === ofSwarm?.status.State ||
    late.some((other) => other.record !== record && other.status.Error === status.Error)
  return [
    ...toFaults(tx, swarmSubject, late.filter(isShared)),
    ...late.flatMap((one) => (isShared(one) ? [] : toFaults(tx, stackSubject(one.record.id), [one]))),
    ...(late.length > 0 ? [] : incrementalFaults(tx)),
  ]
}

const delayTexts: Record<IncrementalDelay, { cause: string; remedy: string }> = {
  turns: {
    cause: 'So many stacks keep changing that they take turns.',
    remedy: 'Give "x-backup: off" to the stacks whose data needs no backup.',
  },
  check: {
    cause: 'They wait for the check of the repository, or for a removal of backups.',
    remedy: 'If this happens every night, use a faster repository.',
  },
  unwatched: {
    cause: 'Its data has to be read whole each time, because the kernel does not report its changes.',
    remedy: 'Keep the data on ext4, under a skepd that runs as root.',
  },
  slow: {
    cause: 'The repository takes the changes too slowly.',
    remedy: 'Check the connection to it, or use a faster one.',
  },
}

const hasFailedOften = ({ incrementalFailure }: StackBackupRecord): boolean =>
  (incrementalFailure?.count ?? 0) >= incrementalFailuresMin

/** They mostly have the repository as their common cause, so they are one problem, which a late backup takes over. */
function incrementalFaults(tx: ReadTx): Fault[] {
  const [shown, ...others] = tx
    .list('stackBackup')
    .filter((record) => (hasFailedOften(record) || record.incrementalDelay) && !holdsBackup(tx, record.id))
    .sort((a, b) => Number(hasFailedOften(b)) - Number(hasFailedOften(a)) || (a.id < b.id ? -1 : 1))
  const newest = newestBackupOf(shown)
  if (!shown || !newest) return []
  const since = describeTime(newest.wholeAtMs || newest.timeMs)
  const rest = others.length > 0 ? ` Those of ${listSome(others.map(({ id }) => id))} are late too.` : ''
  const { cause, remedy } = explainIncrementals(tx, shown)
  return [
    {
      code: 'backup-late',
      subject: swarmSubject,
      level: 'problem',
      message: `The changes of stack ${shown.id} since ${since} are in no backup. ${cause}${rest}`,
      remedy,
      nodeId: findBrokenHostId(tx, [shown, ...others]),
    },
  ]
}

function explainIncrementals(tx: ReadTx, record: StackBackupRecord): { cause: string; remedy: string } {
  const { incrementalDelay: delay, incrementalFailure: failure } = record
  if (!delay || hasFailedOften(record))
    return { cause: asSentence(failure?.error ?? ''), remedy: adviseBackup('failed', swarmSubject) }
  if (delay !== 'turns' || !holdsSchedules(tx)) return delayTexts[delay]
  return { cause: 'A recovered swarm removes no backups, and so makes fewer.', remedy: asSentence(scheduleHoldRemedy) }
}

function adviseBackup(state: BackupStatus['State'], subject: Fault['subject']): string {
  const lead = state === 'failed' ? 'Fix the cause, then run' : 'To see what it waits for, run'
  return `${lead} "skep backup now${subject.id && ` ${subject.id}`}".`
}

/** Empty unless all of these have data on one host that is dead, or whose disk is full or has failed. */
function findBrokenHostId(tx: ReadTx, records: readonly StackBackupRecord[]): string {
  const ids = records.map(({ last }) => {
    const nodes = last?.data.map(({ nodeId }) => tx.get('node', nodeId)) ?? []
    return (nodes.find(isDeadHost) ?? nodes.find(diskObstacleOf))?.id
  })
  return (new Set(ids).size === 1 && ids[0]) || ''
}

function toFaults(tx: ReadTx, subject: Fault['subject'], all: readonly LateBackup[]): Fault[] {
  const shown = all.find(({ status }) => status.Damaged) ?? all.find(({ status }) => status.Error) ?? all[0]
  if (!shown) return []
  const fault = { code: 'backup-late', subject, level: 'problem' } as const
  const { status } = shown
  if (status.Damaged)
    return [
      {
        ...fault,
        message: `The backups may not be restorable. ${asSentence(status.Error ?? '')}`,
        remedy: damageRemedy,
      },
    ]
  const nameOf = ({ record: { id } }: LateBackup): string => (id === wholeSwarm ? 'the swarm' : `stack ${id}`)
  const others = all.filter((one) => one !== shown).map(nameOf)
  const rest = others.length > 0 ? ` The backups of ${listSome(others)} are late too.` : ''
  return [
    {
      ...fault,
      message: `The backup of ${nameOf(shown)} ${describeLateBackup(status)}${rest}`,
      remedy: adviseBackup(status.State, subject),
      nodeId: findBrokenHostId(
        tx,
        all.map(({ record }) => record),
      ),
    },
  ]
}

/** Each manager examines whether it stores the repository itself. Workers do not know it, so their addresses have to tell. */
export function repositoryHostFaults(tx: ReadTx): Fault[] {
  const repository = tx.list('cluster')[0]?.backups?.repository
  const host = repository && serverOf(repository)?.host
  if (!host) return []
  return tx
    .list('node')
    .filter((node) => !node.managerStatus && [node.status.address, nodeName(node).toLowerCase()].includes(host))
    .map((node) => ({
      code: 'backup-on-same-host',
      subject: nodeSubject(node),
      key: 'swarm',
      level: 'warning',
      message: `${nodeName(node)}: The backups of the swarm and its stacks would be lost with this host. ${repository} is stored on it.`,
    }))
}
