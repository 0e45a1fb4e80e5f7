/* A migration can break a service that its deployment has not changed. So such a service counts too, but only if it is down. */
import { awaitsTurn, failureOfTask } from '#model/monitoring/failure-of.js'
import type { Failure } from '#model/monitoring/failure.js'
import type { Service } from '#model/service.js'
import { defaultMonitorMs, trialMsOf } from '#model/services/lasting.js'
import { mayEndWell } from '#model/services/restart-policy.js'
import { isAsleep } from '#model/services/sleep.js'
import { waitingMaxMs } from '#model/services/start-limits.js'
import { isBack } from '#model/services/traffic.js'
import { isFailure, TaskState } from '#model/task-state.js'
import { isStopped } from '#model/services/stop.js'
import { failedWith, followsCrashes, hasLasted, watchedMsOf, type Verdict } from './task-verdict.js'
import type { Watch } from './watch.js'
import { isMigration } from '../orchestrator/rules/migrations.js'
import { byStatusTime, groupBySlot, isJob, isWanted } from '../orchestrator/slots.js'
import type { ReadTx } from '../store/store.js'

/**
 * Returns undefined if the service works, be it with only some of its tasks. `verdict` is that of `judgeService`. A service
 * without any task that runs gets `downMaxMs`.
 */
export function judgeUnchanged(
  tx: ReadTx,
  service: Service,
  verdict: Verdict,
  watch: Watch,
  downMaxMs: number,
): Verdict | undefined {
  if (verdict.outcome === 'completed') return undefined
  const best = findBestTask(tx, service, watch)
  // A global service without a node has all the tasks that it can have.
  if (best === 'lasted' || (best === 'none' && verdict.isUp)) return undefined
  if (verdict.failure && (best === 'none' || verdict.failure.kind === 'restarting')) return { ...verdict, isUp: false }
  // The time for its start begins when its turn has come.
  const phase = tx.tasksByService(service.id).some(awaitsTurn) ? 'waits' : 'down'
  if (watch.hasHeld(`${service.id} ${phase}`, best === 'up' ? waitingMaxMs : downMaxMs))
    return failedWith(explainDown(tx, service))
  return best === 'up'
    ? { outcome: 'running', message: 'its tasks have just started', isUp: true }
    : { outcome: 'running', message: verdict.message }
}

/** Whether the service should have a task that has lasted, and has none. */
export const isDown = (tx: ReadTx, service: Service, watch: Watch): boolean =>
  findBestTask(tx, service, watch) !== 'lasted'

/** A task of any version counts. A service that needs none is as good as one whose task has lasted. */
function findBestTask(tx: ReadTx, service: Service, watch: Watch): 'lasted' | 'up' | 'none' {
  const { id, spec, runs } = service
  if (isJob(service) || runs || isStopped(service) || isAsleep(spec) || isMigration(tx, service)) return 'lasted'
  const monitorMs = Math.min(watchedMsOf(service), defaultMonitorMs)
  let best: 'up' | 'none' = 'none'
  for (const tasks of groupBySlot(service, tx.tasksByService(id)).values()) {
    const ended = tasks.filter(({ status }) => isFailure(status.state) || status.state === TaskState.complete)
    const up = tasks.find((task) => isWanted(task) && isBack(task))
    ended.sort(byStatusTime)
    if (up && hasLasted(tx, up, trialMsOf(monitorMs, followsCrashes(up, ended)), watch)) return 'lasted'
    if (!up && mayEndWell(spec) && ended.at(-1)?.status.state === TaskState.complete) return 'lasted'
    if (up) best = 'up'
  }
  return best
}

function explainDown(tx: ReadTx, { id }: Service): Failure {
  const tasks = tx.tasksByService(id)
  const waiting = tasks.find((task) => isWanted(task) && task.status.err !== '')
  const failed = tasks.filter(({ status }) => isFailure(status.state)).sort(byStatusTime)
  const shown = waiting ?? failed.at(-1)
  const cause = shown && { cause: failureOfTask(shown) }
  if (waiting || !shown) return { kind: 'blocked', ...cause }
  return tasks.some(isWanted)
    ? { kind: 'restarting', count: failed.length, ...cause }
    : { kind: 'not-restarted', ...cause }
}
