import { joinWords } from '#base/words.js'
import type { LostData, RecoveredStack, SwarmRecovery } from '#model/backups/swarm-recovery.js'
import { dataOf } from '#model/data/task-data.js'
import { isHelperJob } from '#model/jobs/helper-job.js'
import { oneOffServiceId } from '#model/jobs/one-off.js'
import type { Failure } from '#model/monitoring/failure.js'
import { Availability } from '#model/node.js'
import type { Service } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'
import { directoryRecordsOf } from '../../data/rules/directory-homes.js'
import type { ReadTx } from '../../store/store.js'

export const findRecovery = (tx: ReadTx): SwarmRecovery | undefined => tx.list('cluster')[0]?.recovery

/** With an empty name, the services outside of stacks. */
export function listServicesOf(tx: ReadTx, stack: string): Service[] {
  return tx.list('service').filter(({ spec }) => (spec.labels[stackLabel] ?? '') === stack && !isHelperJob(spec))
}

/** The pause gives surviving workers the time to return with their data, which is newer than any backup. */
export function isRecoveryPaused(tx: ReadTx, { nodeId }: SwarmRecovery): boolean {
  return tx.get('node', nodeId)?.spec.availability === Availability.pause
}

/** The service's stack, if its code and data are not back yet. A user may replace a stack whose recovery has failed. */
export function findAwaitedStack(tx: ReadTx, service: Service): RecoveredStack | undefined {
  const recovery = findRecovery(tx)
  const stack = recovery?.stacks.find(({ name }) => name === (service.spec.labels[stackLabel] ?? ''))
  if (!recovery || !stack || stack.phase === 'back') return undefined
  return stack.phase === 'failed' && service.meta.createdAtMs > recovery.startedAtMs ? undefined : stack
}

/** Such a stack must not be backed up: its newest backup would then lack the data. */
export function awaitsRecovery(tx: ReadTx, stack: string): boolean {
  return listServicesOf(tx, stack).some((service) => findAwaitedStack(tx, service))
}

/** Why a task of a recovered swarm may not start yet. Undefined if it may. */
export function waitForRecovery(tx: ReadTx, task: Task): Failure | undefined {
  const recovery = findRecovery(tx)
  const service = recovery && tx.get('service', oneOffServiceId(task.serviceAnnotations) ?? task.serviceId)
  if (!recovery || !service) return undefined
  const stack = findAwaitedStack(tx, service)
  if (stack?.phase === 'failed')
    return { kind: 'waiting', detail: 'waits for its stack, whose restore has failed', remedy: adviseRestore(stack) }
  if (stack) return { kind: 'waiting', detail: 'waits for the recovery of the swarm', awaits: 'turn' }
  const lost = recovery.lostData.find(
    ({ serviceName, source }) => serviceName === service.spec.name && dataOf(task).some((one) => one.source === source),
  )
  return (
    lost && { kind: 'waiting', detail: `waits for ${lost.source}, which was not restored`, remedy: adviseFor(tx, lost) }
  )
}

export function adviseRestore({ name }: RecoveredStack): string {
  return `Correct the cause and run "skep backup restore ${name}", which takes an earlier backup with --at`
}

/** The node on which the swarm expects the data, if it is a directory with a single writer. */
export function findHomeId(tx: ReadTx, { source, serviceName }: LostData): string | undefined {
  return directoryRecordsOf(tx, source, serviceName).find(({ role }) => role === 'home')?.nodeId
}

function adviseFor(tx: ReadTx, lost: LostData): string {
  const way =
    findHomeId(tx, lost) === undefined
      ? `start without that data by "skep service update --volume-policy fresh ${lost.serviceName}"`
      : `put the directory on a node and run "skep volume confirm ${joinWords([`NODE:${lost.source}`])}"`
  return `Bring ${lost.nodeName} back, or ${way}`
}
