import { invalid, kindOf } from '#base/errors.js'
import { scheduleLabel } from '#model/jobs/job-runs.js'
import { parseTimes, readJobSchedule, type JobSchedule } from '#model/jobs/job-schedule.js'
import { startCursor } from '#model/jobs/schedule-cursor.js'
import { isJobMode, type Service } from '#model/service.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { once, type Check } from './check.js'

export const checkScheduleLabels: Check = once((spec, { tx, present }) => {
  const schedule = scheduleOf(tx, { ...present, spec })
  if (schedule && schedule.times !== present?.runs?.schedule) parseTimes(schedule.times)
})

/** A job without a schedule runs at once, whereas a user who removes the schedule may only want to pause it. */
export const checkScheduleRemoval: Check = once((spec, { tx, present }) => {
  if (!present?.runs || !(scheduleLabel in present.spec.labels)) return
  if (spec.task.forceUpdate > present.spec.task.forceUpdate || scheduleOf(tx, { ...present, spec })) return
  throw invalid(
    `job ${spec.name} would run at once without its schedule. To pause it, use --schedule off (label ${scheduleLabel}=off). ` +
      `To make it an ordinary job, add --force to "skep service update", or remove the service first`,
  )
})

/** Throws `invalid` for malformed labels. */
export function scheduleOf(tx: ReadTx, service: Pick<Service, 'spec' | 'runs'>): JobSchedule | undefined {
  return readJobSchedule(service, tx.list('cluster')[0]?.spec)
}

/**
 * The service with `runs` as its labels ask. Neither a new schedule nor a new spec starts a run. `old` is the service as
 * it is stored. Throws `invalid` for malformed labels.
 */
export function withSchedule<T extends Omit<Service, 'meta'>>(
  tx: WriteTx,
  service: T,
  old: Service | undefined,
  nowMs: number,
): T {
  const schedule = scheduleOf(tx, service)
  const next = { ...service }
  if (!schedule) {
    if (!service.runs) return service
    delete next.runs
    if (!isJobMode(service.spec.mode)) delete next.jobStatus
    return next
  }
  if (service.runs?.schedule !== schedule.times) {
    const cursor = startCursor(parseTimes(schedule.times), nowMs)
    next.runs = { schedule: schedule.times, cursor, recent: service.runs?.recent ?? [] }
  }
  next.jobStatus = old?.jobStatus ?? { jobIteration: 0, lastExecutionMs: nowMs }
  // There is nothing to roll out: the next run has the spec. Only this status keeps docker from waiting for that run.
  const status = service.updateStatus
  if (status?.state === 'rollback_started')
    next.updateStatus = { ...status, state: 'rollback_completed', completedAtMs: nowMs }
  else if (status?.state !== 'rollback_completed')
    next.updateStatus = {
      state: 'completed',
      startedAtMs: nowMs,
      completedAtMs: nowMs,
      message: 'it runs on its schedule',
    }
  return next
}

/** As `withSchedule`, for an admitted spec. It may have a fault from before, and then the schedule is left as it is. */
export const withScheduleIfValid: typeof withSchedule = (tx, service, old, nowMs) => {
  try {
    return withSchedule(tx, service, old, nowMs)
  } catch (thrown) {
    if (kindOf(thrown) === 'invalid' || kindOf(thrown) === 'conflict') return service
    throw thrown
  }
}
