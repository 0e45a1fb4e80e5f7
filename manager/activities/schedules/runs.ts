import { must } from '#base/assert.js'
import { boundText } from '#base/bounded-text.js'
import { conflict, invalid } from '#base/errors.js'
import type { JobRun, JobRuns } from '#model/jobs/job-runs.js'
import type { JobSchedule } from '#model/jobs/job-schedule.js'
import type { Service } from '#model/service.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { failureMessage } from '#model/monitoring/failure-message.js'
import type { RunOutcome } from './run-plan.js'
import { isAwaitable } from '../../orchestrator/restart/predecessors.js'
import { scheduleOf } from '../../specs/schedule.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { recordDecision } from '../rules/decisions.js'

/* The writes to a service's record of runs, for the control API and the leader's loop. */

/** The number of runs that a service remembers, which also limits those that run at once. */
const runsMax = 10
const errorLengthMax = 250

/** A service that has runs. */
export function getScheduled(tx: ReadTx, id: string): Service & { runs: JobRuns } {
  const service = must(tx.get('service', id), 'the service is there')
  return { ...service, runs: must(service.runs, 'the service has a schedule') }
}

export function activeRuns({ runs }: Service): JobRun[] {
  return runs?.recent.filter(({ state }) => state === 'running') ?? []
}

/** Why no run may start now: `run 3 has not ended`. */
export function findObstacle(tx: ReadTx, service: Service, { overlap }: JobSchedule): string | undefined {
  if (service.stop) return 'the service is stopped'
  const active = activeRuns(service)
  if (overlap === 'replace') return undefined
  if (overlap === 'allow') return active.length < runsMax ? undefined : `${runsMax} runs have not ended`
  if (active[0]) return `run ${active[0].number} has not ended`
  return tx.tasksByService(service.id).some((task) => isAwaitable(tx, task))
    ? 'an earlier task has not ended'
    : undefined
}

/** Records a new run, whose tasks the loop then creates. `scheduledMs` is absent for a run on request. */
export function startRun(
  tx: WriteTx,
  id: string,
  { overlap }: JobSchedule,
  { nowMs, cause, scheduledMs }: { nowMs: number; cause: string; scheduledMs?: number },
): JobRun {
  const before = getScheduled(tx, id)
  const number = (before.jobStatus?.jobIteration ?? 0) + 1
  if (overlap === 'replace')
    for (const old of activeRuns(before))
      endRun(tx, id, old, { state: 'stopped', stopCause: 'replaced', error: `run ${number} replaced it` }, nowMs)
  const run: JobRun = {
    number,
    ...(scheduledMs !== undefined && { scheduledMs }),
    startedAtMs: nowMs,
    state: 'running',
    error: '',
  }
  const service = getScheduled(tx, id)
  const { recent } = service.runs
  const forgotten = recent.length < runsMax ? undefined : recent.find(({ state }) => state !== 'running')
  tx.update('service', {
    ...service,
    jobStatus: { jobIteration: number, lastExecutionMs: nowMs },
    runs: { ...service.runs, recent: [...recent.filter((one) => one !== forgotten), run] },
  })
  recordDecision(tx, id, { timeMs: nowMs, kind: 'run', reason: `run ${number} started ${cause}` })
  return run
}

/** Records the end of a run. The loop stops the tasks that it still has. */
export function endRun(tx: WriteTx, id: string, { number }: JobRun, outcome: RunOutcome, nowMs: number): void {
  const service = getScheduled(tx, id)
  const { state } = outcome
  const error = boundText(outcome.error, errorLengthMax)
  const recent = service.runs.recent.map((run) =>
    run.number === number ? { ...run, ...outcome, error, endedAtMs: nowMs } : run,
  )
  tx.update('service', { ...service, runs: { ...service.runs, recent } })
  const cause = outcome.failure ? failureMessage(withoutOutput(outcome.failure)) : error
  const reason = state === 'complete' ? `run ${number} completed` : `run ${number} ${state}: ${cause}`
  recordDecision(tx, id, { timeMs: nowMs, kind: `run-${state}`, reason })
}

/** Starts a run at a user's request. Throws `invalid` without a schedule, and `conflict` if it would overlap. */
export function runNow(tx: WriteTx, service: Service, nowMs: number): Service {
  const { name } = service.spec
  const schedule = service.runs ? scheduleOf(tx, service) : undefined
  if (!schedule)
    throw invalid(`service ${name} has no schedule: "skep service update --force ${name}" starts its tasks again`)
  if (service.stop) throw conflict(`cannot run ${name}, which is stopped: "skep compose start" starts it`)
  const obstacle = findObstacle(tx, service, schedule)
  if (obstacle !== undefined)
    throw conflict(`cannot run ${name}: ${obstacle}. Wait for it, or set --schedule-overlap to replace or allow`)
  startRun(tx, service.id, schedule, { nowMs, cause: 'on request' })
  return getScheduled(tx, service.id)
}
