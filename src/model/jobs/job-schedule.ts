import { invalid } from '#base/errors.js'
import { parseDurationMs } from '#base/values.js'
import { autoscaleLabel } from '../services/autoscale.js'
import type { ClusterSpec } from '../cluster.js'
import { isTimeZone, parseSchedule, type Schedule } from './cron.js'
import { httpLabel } from '../http/http-route.js'
import { scheduleLabel, scheduleLabels } from './job-runs.js'
import { isJobMode, type Service, type ServiceSpec } from '../service.js'

/** The action when a run is due while an earlier one has not ended. */
export const overlaps = ['skip', 'queue', 'replace', 'allow'] as const
export type Overlap = (typeof overlaps)[number]

/** The settings of a service that runs on a schedule. */
export interface JobSchedule {
  /** For `parseTimes`: one or more schedules with `;` between them, each with its zone, or `off`. */
  times: string
  overlap: Overlap
  /** Infinity without a limit. */
  timeoutMs: number
  /** How late a run may start. */
  windowMs: number
  /** The number of tasks of a run, and how many of them run at once. Not for global services. */
  taskCount: number
  concurrentMax: number
}

/** The times of a service that runs only on request. */
const off = 'off'
const windowDefaultMs = 3_600_000
const timesMax = 20
const cronjobTasksMax = 100_000
/** https://crazymax.dev/swarm-cronjob/usage/docker-labels/ */
const cronjobPrefix = 'swarm.cronjob.'

/** Whether a label belongs to a schedule, in skep's form or in swarm-cronjob's. */
export function isScheduleLabel(key: string): boolean {
  return isOwnLabel(key) || key.startsWith(cronjobPrefix)
}

function isOwnLabel(key: string): boolean {
  return key === scheduleLabel || key.startsWith(`${scheduleLabel}.`)
}

/** The schedule in a service's labels, if it has one. Throws `invalid`, but leaves the times to `parseTimes`. */
export function readJobSchedule(
  { spec, runs }: Pick<Service, 'spec' | 'runs'>,
  cluster: ClusterSpec | undefined,
): JobSchedule | undefined {
  const { labels, mode } = spec
  const text = labels[scheduleLabel]
  const own = Object.keys(labels).filter(isOwnLabel)
  const known: string[] = Object.values(scheduleLabels)
  const unknown = own.find((key) => !known.includes(key))
  if (unknown !== undefined) throw invalid(`unknown label ${unknown}: use ${known.join(', ')}`)
  if (text === undefined) {
    if (own.length > 0) throw invalid(`${own[0]} needs a schedule: add --schedule '0 3 * * *' (label ${scheduleLabel})`)
    const setting = cluster?.swarmCronjob
    return setting?.readsLabels ? readCronjobLabels(spec, setting.zone, runs !== undefined) : undefined
  }
  if (!isJobMode(mode))
    throw invalid('only a job can have a schedule: create it with --mode replicated-job or --mode global-job')
  const overlap = parseOverlap(labels[scheduleLabels['schedule-overlap']] ?? 'skip')
  const parts = splitSchedules(text)
  const zone = labels[scheduleLabels['schedule-zone']]
  if (zone !== undefined) checkZone(zone)
  return {
    times: text === off ? off : parts.map((part) => withZone(part, zone ?? '')).join('; '),
    overlap,
    timeoutMs: readDuration(labels, 'schedule-timeout') ?? Infinity,
    windowMs: readDuration(labels, 'schedule-window') ?? windowDefaultMs,
    ...taskCounts(spec, 1),
  }
}

/** The schedules in the value of the label. Throws `invalid`, but leaves the times to `parseTimes`. */
export function splitSchedules(text: string): string[] {
  const parts = text.split(';')
  if (parts.length > timesMax)
    throw invalid(`a job can have at most ${timesMax} schedules: use lists, as in "0 3,15 * * *"`)
  const sixFields = parts.find((part) => withoutZone(part).split(/\s+/).length === 6)
  // Crons disagree on whether a sixth field is the second or the year.
  if (sixFields !== undefined) parseSchedule(sixFields)
  return parts
}

export function parseOverlap(text: string): Overlap {
  const overlap = overlaps.find((one) => one === text)
  if (overlap) return overlap
  throw invalid(`invalid ${describeLabel(text, 'schedule-overlap')}: use ${overlaps.join(', ')}`)
}

/** In milliseconds. Throws `invalid`. */
export function parseScheduleDuration(text: string, flag: DurationFlag): number {
  const ms = parseDurationMs(text) ?? 0
  if (ms >= 1_000) return ms
  throw invalid(`invalid ${describeLabel(text, flag)}: use a duration of at least 1s, such as 30m`)
}

/** The times of `JobSchedule.times`. It takes about a millisecond and the result is large, so it is not kept. */
export function parseTimes(times: string): Schedule {
  if (times === off) return { nextAfter: () => Infinity }
  const schedules = times.split('; ').map((part) => parseSchedule(part, { allowsSeconds: true }))
  return { nextAfter: (afterMs) => Math.min(...schedules.map((schedule) => schedule.nextAfter(afterMs))) }
}

/** Throws `invalid` unless this is the name of a time zone. */
export function checkZone(zone: string): void {
  if (!isTimeZone(zone)) throw invalid(`unknown time zone ${JSON.stringify(zone)}: use a name such as Europe/Berlin`)
}

function readCronjobLabels(spec: ServiceSpec, zone: string, wasScheduled: boolean): JobSchedule | undefined {
  const { labels, mode, task } = spec
  const isEnabled = readFlag(labels, `${cronjobPrefix}enable`)
  const runsAlways =
    (mode.kind === 'replicated' || mode.kind === 'global') && (task.restart?.condition ?? 'any') === 'any'
  // `enable=false` is how swarm-cronjob's users pause a job. As an ordinary service, it would run at once.
  const isPaused = !isEnabled && wasScheduled && `${cronjobPrefix}enable` in labels && !runsAlways
  if (!isEnabled && !isPaused) return undefined
  const text = isPaused ? off : labels[`${cronjobPrefix}schedule`]
  if (text === undefined)
    throw invalid(`${cronjobPrefix}enable needs a schedule: add ${cronjobPrefix}schedule=0 3 * * *`)
  // Such a service is meant to run all the time, and would be down between its runs.
  if (runsAlways)
    throw invalid(`${cronjobPrefix}enable needs tasks that end: set the restart condition to none or on-failure`)
  const rival = [httpLabel, autoscaleLabel].find((key) => key in labels)
  if (rival !== undefined)
    throw invalid(
      `${cronjobPrefix}enable does not go with ${rival}, since tasks exist only during runs: remove one of the labels`,
    )
  const replicas = labels[`${cronjobPrefix}replicas`] ?? '1'
  if (!/^[1-9]\d*$/.test(replicas) || Number(replicas) > cronjobTasksMax)
    throw invalid(
      `invalid ${cronjobPrefix}replicas ${JSON.stringify(replicas)}: use a number from 1 to ${cronjobTasksMax}`,
    )
  return {
    times: isPaused ? off : withZone(withEitherDay(text.replaceAll('?', '*')), zone),
    // swarm-cronjob forces an update, which replaces the tasks that still run.
    overlap: readFlag(labels, `${cronjobPrefix}skip-running`) ? 'skip' : 'replace',
    timeoutMs: Infinity,
    windowMs: windowDefaultMs,
    ...taskCounts(spec, Number(replicas)),
  }
}

/** In swarm-cronjob, unlike in crontab, either day field may match even if one is a star with a step. A range keeps that. */
function withEitherDay(text: string): string {
  const fields = text.trim().split(/\s+/)
  const [day = '*', month = '', weekday = '*'] = fields.slice(-3)
  const withRange = (field: string, range: string): string => field.replace(/^\*(?=\/(?!1$))/, range)
  const ranges = [withRange(day, '1-31'), month, withRange(weekday, '0-6')]
  const isSame = fields.length < 5 || day === '*' || weekday === '*' || (ranges[0] === day && ranges[2] === weekday)
  return isSame ? text : [...fields.slice(0, -3), ...ranges].join(' ')
}

function taskCounts({ mode }: ServiceSpec, replicas: number): Pick<JobSchedule, 'taskCount' | 'concurrentMax'> {
  if (mode.kind !== 'replicatedJob') return { taskCount: replicas, concurrentMax: Infinity }
  return { taskCount: mode.totalCompletions, concurrentMax: mode.maxConcurrent || Infinity }
}

function withoutZone(text: string): string {
  return text.trim().replace(/^(CRON_)?TZ=\S*\s+/, '')
}

/** A zone in the schedule itself takes precedence. */
function withZone(text: string, zone: string): string {
  const trimmed = text.trim()
  return zone === '' || withoutZone(text) !== trimmed ? trimmed : `CRON_TZ=${zone} ${trimmed}`
}

type Labels = ServiceSpec['labels']
type DurationFlag = 'schedule-timeout' | 'schedule-window'

function describeLabel(text: string, flag: keyof typeof scheduleLabels): string {
  return `--${flag} ${JSON.stringify(text)} (label ${scheduleLabels[flag]})`
}

function readDuration(labels: Labels, flag: DurationFlag): number | undefined {
  const text = labels[scheduleLabels[flag]]
  return text === undefined ? undefined : parseScheduleDuration(text, flag)
}

/** The spellings of Go's `strconv.ParseBool`. */
function readFlag(labels: Labels, key: string): boolean {
  const text = labels[key] ?? 'false'
  if (!/^(1|0|t|f|true|false)$/i.test(text)) throw invalid(`invalid ${key} ${JSON.stringify(text)}: use true or false`)
  return /^[1t]/i.test(text)
}
