import { asSentence } from '#base/sentence.js'
import { scheduleLabels, type JobRuns } from '#model/jobs/job-runs.js'
import { parseTimes, readJobSchedule, type JobSchedule } from '#model/jobs/job-schedule.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import type { Service } from '#model/service.js'
import { isPlaced } from '#model/task.js'
import { keepInFile } from '#model/stacks/file-advice.js'
import { holdsSchedules, schedulesResumedAtMs } from '../../activities/rules/schedule-hold.js'
import type { ReadTx } from '../../store/store.js'

const graceMinMs = 60_000
const graceMaxMs = 3_600_000
const replacedRunsMin = 3

type Scheduled = Service & { runs: JobRuns }
type Lateness = Pick<Fault, 'message' | 'remedy'>

/** The jobs whose scheduled work is not done, although no run has failed. */
export function scheduleFaults(tx: ReadTx, nowMs: number): Fault[] {
  if (holdsSchedules(tx)) return []
  return tx
    .list('service')
    .filter((service): service is Scheduled => service.runs !== undefined && service.runs.cursor.nextMs < Infinity)
    .filter(({ stop }) => !stop)
    .flatMap((service): Fault[] => {
      const late = findBlocked(tx, service, nowMs) ?? findReplaced(service) ?? findMissed(tx, service)
      return late ? [{ code: 'job-late', subject: serviceSubject(service), level: 'problem', ...late }] : []
    })
}

/** As a backup, a run may be late by the schedule's period, from a minute to an hour, and by twice the usual duration. */
function findBlocked(tx: ReadTx, service: Scheduled, nowMs: number): Lateness | undefined {
  const { spec, runs, decisions } = service
  // Reading a schedule takes time, so it is left alone until a run has been skipped or queued.
  const wasSkipped = decisions?.recent.findLast(({ kind }) => /^run(-skipped)?$/.test(kind))?.kind === 'run-skipped'
  if (!wasSkipped && runs.cursor.nextMs >= nowMs - graceMinMs) return undefined
  const active = runs.recent.find(({ state }) => state === 'running')
  const schedule = active || tx.tasksByService(service.id).some(isPlaced) ? findSchedule(tx, service) : undefined
  if (!schedule) return undefined
  const last = runs.recent.at(-1)
  // The user has said how long a run may take, and one that takes longer fails.
  if (last?.state === 'running' && schedule.timeoutMs < Infinity) return undefined
  const times = parseTimes(runs.schedule)
  const dueMs = times.nextAfter(Math.max(runs.cursor.sinceMs, last?.startedAtMs ?? 0))
  const graceMs = Math.min(graceMaxMs, Math.max(graceMinMs, times.nextAfter(dueMs) - dueMs))
  const durationsMs = runs.recent.map(({ state, startedAtMs, endedAtMs = 0 }) =>
    state === 'complete' ? endedAtMs - startedAtMs : 0,
  )
  if (!(nowMs >= dueMs + graceMs + 2 * Math.max(0, ...durationsMs))) return undefined
  return {
    message: `The run of ${spec.name} that was due at ${describeTime(dueMs)} has not started. ${active ? `Run ${active.number}` : 'An earlier task'} has not ended.`,
    remedy: `See "skep service logs ${spec.name}". "skep service update --schedule-timeout DURATION ${spec.name}" stops runs that take too long.${keepInFile(spec.labels, `the label ${scheduleLabels['schedule-timeout']}`)}`,
  }
}

/** Invalid labels are a fault of their own. */
function findSchedule(tx: ReadTx, service: Service): JobSchedule | undefined {
  try {
    return readJobSchedule(service, tx.list('cluster')[0]?.spec)
  } catch {
    return undefined
  }
}

function findReplaced({ spec: { name }, runs }: Scheduled): Lateness | undefined {
  const ended = runs.recent.filter(({ state }) => state !== 'running').slice(-replacedRunsMin)
  if (ended.length < replacedRunsMin || !ended.every((run) => run.stopCause === 'replaced')) return undefined
  return {
    message: `The runs of ${name} do not complete. Each is replaced by the next before it ends.`,
    remedy: `See "skep service runs --logs ${name}". If runs need this long, schedule fewer, or use --schedule-overlap skip.`,
  }
}

/** A run that starts later makes up for the missed ones. Those of a hold were left out on purpose. */
function findMissed(tx: ReadTx, { spec: { name }, decisions, runs }: Scheduled): Lateness | undefined {
  const last = decisions?.recent.findLast(({ kind }) => kind === 'run' || kind === 'run-missed')
  if (last?.kind !== 'run-missed' || Math.abs(last.timeMs - schedulesResumedAtMs(tx)) < graceMinMs) return undefined
  if (!runs.missed) return undefined
  const { summary, cause } = runs.missed
  return { message: `${name} ${summary}. ${asSentence(cause)}`, remedy: `Run it now with "skep service run ${name}".` }
}
