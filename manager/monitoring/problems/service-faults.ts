import { hasActivity } from '#model/services/activity.js'
import { isOneOff } from '#model/jobs/one-off.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import { UpdateState, type Service } from '#model/service.js'
import { settingFaults } from '#model/settings/faults.js'
import { preStartJobName, preStartOwnerOf } from '#model/settings/own-labels.js'
import { limited, settingWarnings } from '#model/settings/warnings.js'
import { stackLabel } from '#model/stacks/stack.js'
import { waitsForStartOrder, type Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'
import { isWanted, taskFaults, turnWaitMaxMs, type ServiceFacts, type ServiceFault } from './task-faults.js'

/** The earlier version serves after an automatic rollback, so nothing but time would end that problem. */
const rollbackShownMs = 3600_000

/** The faults of a service, whose tasks are given with their history. Empty if it runs as it should. */
export function serviceFaults(facts: ServiceFacts, tasks: readonly Task[]): Fault[] {
  const { service } = facts
  // The user who runs a one-off command sees how it ends.
  if (isOneOff(service.spec)) return []
  const isBetweenRuns = service.runs && service.runs.recent.at(-1)?.state !== 'running'
  const ofRun = runFaults(service)
  const ofTasks = isBetweenRuns || ofRun.length > 0 ? ofRun : taskFaults(facts, tasks)
  const hasWaitingTask = tasks.some((task) => isWanted(task) && task.status.message === waitsForStartOrder)
  const ofHold = hasWaitingTask && ofTasks.length > 0 ? [] : holdFaults(facts)
  const subject = serviceSubject(service)
  return [...updateFaults(facts), ...ofHold, ...ofTasks, ...labelFaults(service)].map((fault) => ({
    ...fault,
    subject,
  }))
}

export function deploymentFaults(tx: ReadTx, nowMs: number): Fault[] {
  return tx.list('stack').flatMap(({ id, revisions }): Fault[] => {
    const last = revisions.at(-1)
    const isRolledBack = last?.outcome === 'rolled_back' && nowMs - (last.endedAtMs ?? 0) < rollbackShownMs
    if (last?.outcome !== 'failed' && !isRolledBack) return []
    // Deploying the earlier file again adds no revision, but clears the status of the update.
    if (
      isRolledBack &&
      !tx.list('service').some(({ spec, updateStatus }) => spec.labels[stackLabel] === id && updateStatus?.failure)
    )
      return []
    const message = `revision ${last.number} of stack ${id} has failed: ${last.message}`
    const back = revisions.some(({ outcome }) => outcome === 'completed') ? `, or run "skep stack rollback ${id}"` : ''
    const remedy = `correct it and deploy again${back}`
    return [{ code: 'deployment-failed', subject: { kind: 'stack', id, name: id }, level: 'problem', message, remedy }]
  })
}

/** The old version may serve, sleep or run on its schedule meanwhile, and then no task shows that the new one waits. */
function holdFaults(facts: ServiceFacts): ServiceFault[] {
  const { service, nowMs } = facts
  const { spec, previousSpec, startOrder, updateStatus, meta } = service
  if (!previousSpec || !hasActivity(service, 'held') || hasActivity(service, 'failed')) return []
  const isPassing = nowMs - (updateStatus?.startedAtMs ?? meta.updatedAtMs) < turnWaitMaxMs(facts)
  const message = `${spec.name}: its new version ${startOrder?.waitsFor || 'waits for its turn'}`
  const remedy = `mend what it waits for, or end the update with "skep service rollback ${spec.name}"`
  return [{ code: 'update-waiting', level: isPassing ? 'warning' : 'problem', isPassing, message, remedy }]
}

/** The answer to a change has named these once, or an older release has stored them without a word. */
function labelFaults({ spec }: Service): ServiceFault[] {
  // The labels of a `pre_start` job are skep's own.
  if (preStartOwnerOf({ spec }) !== undefined) return []
  const remedy = `change the label in its stack file, or with "skep service update ${spec.name}"`
  const fault = (level: Fault['level'], message: string): ServiceFault => ({
    code: 'setting-invalid',
    level,
    message,
    remedy,
  })
  const invalid = limited(
    settingFaults(spec).map(({ message }) => message),
    'faults of labels',
  )
  return [
    ...invalid.map((message) => fault('problem', `service ${spec.name}: ${message}`)),
    ...settingWarnings(spec).map((message) => fault('warning', message)),
  ]
}

/** A service with a schedule is as good as its last run that has ended. The mere start of the next one mends nothing. */
function runFaults({ spec: { name }, runs }: Service): ServiceFault[] {
  const run = runs?.recent.findLast(({ state }) => state !== 'running')
  if (!run || run.state === 'complete') return []
  // A schedule may be set to stop a run in favour of the next.
  if (run.state === 'stopped' && run !== runs?.recent.at(-1)) return []
  const message = `${name}: run ${run.number} ${run.state}: ${run.error}`
  const remedy = `"skep service runs --logs ${name} ${run.number}" shows its output, "skep service run ${name}" tries again`
  return [{ code: 'job-failed', level: 'problem', message, remedy }]
}

function updateFaults({ service, nowMs }: ServiceFacts): ServiceFault[] {
  const { updateStatus: status, canary } = service
  const { name } = service.spec
  if (canary?.isWaiting) {
    const message = `${name}: the update waits at its canary${canary.obstacle ? `: ${canary.obstacle}` : ''}`
    const remedy = `"skep service promote ${name}" continues it, "skep service rollback ${name}" ends it`
    return [{ code: 'update-waiting', key: 'canary', level: 'warning', message, remedy }]
  }
  const failed = (reason: string, remedy: string): ServiceFault[] => [
    { code: 'update-failed', level: 'problem', message: `${name}: ${reason}`, remedy },
  ]
  const retry = `"skep service update ${name}" tries again`
  if (status?.state === UpdateState.rollbackPaused) return failed(status.message, retry)
  if (status?.state === UpdateState.paused) {
    const logs = status.message.includes('pre_start failed')
      ? `"skep service logs ${preStartJobName(service)}" shows why, `
      : ''
    const back = service.previousSpec ? `, "skep service rollback ${name}" returns to the version before` : ''
    return failed(status.message, logs + retry + back)
  }
  if (status?.failure === undefined || nowMs - (status.completedAtMs ?? nowMs) >= rollbackShownMs) return []
  return failed(status.failure, `"skep service logs ${name}" shows more: correct the new version, and update again`)
}
