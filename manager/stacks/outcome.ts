import { hasActivity } from '#model/services/activity.js'
import { defaults } from '#model/defaults.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { isAsleep } from '#model/services/sleep.js'
import { shortName } from '#model/stacks/stack.js'
import type { RevisionOutcome } from '#model/stacks/stack-history.js'
import type { StoredRevision } from '#model/stacks/stack-record.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { isSameRevision, membersOf } from './members.js'
import { entriesOf } from './rules/stack-entries.js'
import { byStatusTime, groupBySlot, isJob, isWanted, statusTimeMs } from '../orchestrator/slots.js'
import { isTaskDirty } from '../orchestrator/task-factory.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'

/** How long a new task has to run. Updates have a monitor time of their own. */
const monitorMs = defaults.monitorNs / 1e6
/** A program that crashes soon after each start runs now and then, so a task that follows a failed one has to last longer. */
const steadyAfterMs = 30_000
/** A program may fail once because what it needs has not started yet. */
const failuresMin = 2
const messageLengthMax = 500

export interface Verdict {
  outcome: Exclude<RevisionOutcome, 'superseded'>
  message: string
  /** Whether the mere passing of time may change it. */
  isTimed?: boolean
}

const completed: Verdict = { outcome: 'completed', message: '' }
/** The worst verdict of a service is its stack's. */
const ranks: Record<Verdict['outcome'], number> = { completed: 0, running: 1, failed: 2, rolled_back: 3 }

/** Whether the newest revision of a stack may still get another outcome. */
export function isOpen({ outcome }: StoredRevision): boolean {
  return outcome === 'running' || outcome === 'failed'
}

/**
 * What the services of a stack show about its newest revision. One that the revision has left alone only gets a remark.
 * With `isLastLook`, tasks that run count at once: the next revision leaves no time to watch them.
 */
export function* judge(
  tx: ReadTx,
  stack: string,
  revision: StoredRevision,
  nowMs: number,
  isLastLook = false,
): Steps<Verdict> {
  let worst = completed
  let remark = ''
  let isTimed = false
  for (const service of membersOf(tx, stack, 'service')) {
    const entry = entriesOf(tx, stack, 'service', service.spec.name).at(-1)
    const verdict = judgeService(tx, service, entry?.service, { sinceMs: revision.timeMs, nowMs, isLastLook })
    const name = shortName(stack, service.spec.name)
    const isChanged = !entry || (entry.revision === revision.number && entry.action !== 'unchanged')
    if (isChanged || verdict.outcome === 'rolled_back' || hasRolloutSince(service, revision.timeMs)) {
      isTimed ||= verdict.isTimed === true
      if (ranks[verdict.outcome] > ranks[worst.outcome]) worst = { ...verdict, message: `${name}: ${verdict.message}` }
    } else if (verdict.outcome !== 'completed' && !verdict.isTimed)
      remark ||= `${name}, which it has not changed: ${verdict.message}`
    yield
  }
  return { outcome: worst.outcome, message: (worst.message || remark).slice(0, messageLengthMax), isTimed }
}

/** Whether an update or a job has gone on since then. A deployment begins both again, also for a spec that it leaves as it is. */
function hasRolloutSince(service: Service, sinceMs: number): boolean {
  const { jobStatus, runs, canary, meta } = service
  if (jobStatus && !runs) return jobStatus.lastExecutionMs >= sinceMs
  if (hasActivity(service, 'failed')) return meta.updatedAtMs >= sinceMs
  return canary !== undefined || hasActivity(service, 'update')
}

/** The revision after a verdict. It is the same object unless its outcome changes, and a failure stands until it is mended. */
export function withVerdict(revision: StoredRevision, { outcome, message }: Verdict, nowMs: number): StoredRevision {
  if (!isOpen(revision) || outcome === 'running' || outcome === revision.outcome) return revision
  return { ...revision, outcome, message, endedAtMs: nowMs }
}

interface Look {
  sinceMs: number
  nowMs: number
  isLastLook: boolean
}

function judgeService(tx: ReadTx, service: Service, recorded: ServiceSpec | undefined, look: Look): Verdict {
  const { spec, updateStatus, startOrder } = service
  const tasks = tx.tasksByService(service.id)
  const failures = tasks.filter((task) => hasFailed(task) && statusTimeMs(task) >= look.sinceMs).sort(byStatusTime)
  const because = (what: string): string => {
    const err = failures.at(-1)?.status.err ?? ''
    return err === '' || what.includes(err) ? what : `${what}: ${err}`
  }
  // Whatever a user changes is recorded.
  if (recorded && !isSameRevision(recorded, spec))
    return { outcome: 'rolled_back', message: because('its update was rolled back') }
  if (hasActivity(service, 'failed')) {
    const what = updateStatus?.message.replace(/ due to failure or early termination of task \w+/, '')
    return { outcome: 'failed', message: because(what ?? '') }
  }
  if (service.canary) return { outcome: 'running', message: 'its canary is not promoted yet' }
  if (service.runs || isAsleep(spec)) return completed
  if (hasActivity(service, 'held')) return { outcome: 'running', message: startOrder?.waitsFor || 'waits to start' }
  if (hasActivity(service, 'update') && !look.isLastLook) return { outcome: 'running', message: 'is being updated' }
  const isCurrent = (task: Task): boolean =>
    isJob(service)
      ? task.jobIteration === service.jobStatus?.jobIteration
      : !isTaskDirty(service, task, tx.get('node', task.nodeId))
  return judgeTasks(service, tasks.filter(isCurrent), tasks.filter(isWanted), look)
}

/** `current` are the tasks of the service's present spec, `wanted` those of any spec that should run. */
function judgeTasks(service: Service, current: Task[], wanted: Task[], { nowMs, isLastLook }: Look): Verdict {
  const { mode } = service.spec
  const countSlots = (tasks: readonly Task[]): number => groupBySlot(service, tasks).size
  const isUp = (task: Task): boolean => !isJob(service) && isWanted(task) && task.status.state === TaskState.running
  // A program that has ended well counts unless it was meant to go on.
  const mayEnd = isJob(service) || (service.spec.task.restart?.condition ?? 'any') !== 'any'
  const good = current.filter((task) => isUp(task) || (mayEnd && task.status.state === TaskState.complete))
  const failures = current.filter((task) => hasFailed(task) || (!mayEnd && hasExited(task))).sort(byStatusTime)
  const lastFailure = failures.at(-1)
  const slotCount =
    mode.kind === 'replicated'
      ? mode.replicas
      : mode.kind === 'replicatedJob'
        ? mode.totalCompletions
        : countSlots(wanted) || countSlots(failures)

  if (countSlots(good) < slotCount) {
    const isRetried = countSlots([...good, ...wanted.filter((task) => !hasFailed(task))]) >= slotCount
    const isHopeless = failures.length >= failuresMin || (!isRetried && !isJob(service)) || wanted.every(hasFailed)
    if (lastFailure && isHopeless && !hasActivity(service, 'update'))
      return { outcome: 'failed', message: lastFailure.status.err || 'its tasks exit' }
    const obstacle = wanted.find((task) => task.status.err !== '')?.status.err
    return { outcome: 'running', message: obstacle ?? `${countSlots(good)} of ${slotCount} tasks are ready` }
  }
  const lastingMs = ({ meta }: Task): number => {
    const followsFailure = lastFailure && Math.abs(meta.createdAtMs - statusTimeMs(lastFailure)) < steadyAfterMs
    return followsFailure && failures.length >= failuresMin ? steadyAfterMs : isLastLook ? 0 : monitorMs
  }
  const isYoung = (task: Task): boolean => isUp(task) && nowMs - statusTimeMs(task) < lastingMs(task)
  // A new global service has no tasks yet.
  const isUnseen = slotCount === 0 && mode.kind.startsWith('global') && nowMs - service.meta.updatedAtMs < monitorMs
  if (good.some(isYoung) || isUnseen)
    return { outcome: 'running', message: 'its tasks have just started', isTimed: true }
  return completed
}

function hasFailed({ status }: Task): boolean {
  return status.state === TaskState.failed || status.state === TaskState.rejected
}

function hasExited({ status }: Task): boolean {
  return status.state === TaskState.complete
}
