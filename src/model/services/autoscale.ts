import { invalid } from '#base/errors.js'
import { parseDurationMs, parsePercent } from '#base/values.js'
import type { ServiceSpec, TaskSpec } from '../service.js'
import { settingsLabel } from '../settings/settings-label.js'

/** The label of a service that scales by itself: `skep.autoscale=min=2,max=10,cpu=70%`. */
export const autoscaleLabel = 'skep.autoscale'

export const scalingMetrics = ['cpu', 'memory', 'requests'] as const
export type ScalingMetric = (typeof scalingMetrics)[number]

export interface Autoscale {
  /** 0 exactly if `idleMs` is set. */
  min: number
  max: number
  /** The mean for each task: `cpu` and `memory` in percent of `fullUsageOf`, and `requests` for each second. */
  targets: { [Metric in ScalingMetric]?: number }
  /** How long fewer replicas must have been enough before any are removed. */
  downAfterMs: number
  /** How long the service has no request or connection before it goes to zero. */
  idleMs?: number
}

/** The default of Kubernetes' `scaleDown.stabilizationWindowSeconds`. */
const downAfterDefaultMs = 300_000
const replicasMax = 100_000
const keys = ['min', 'max', ...scalingMetrics, 'down-after', 'idle']

const parsedLabels = new WeakMap<ServiceSpec['labels'], Autoscale | undefined>()

export const { parse: parseAutoscale, tryParse: tryParseAutoscale } = settingsLabel('autoscale', readAutoscale)

/** The settings of a replicated service, parsed once for each object of labels. */
export function autoscaleOf({ labels, mode }: Pick<ServiceSpec, 'labels' | 'mode'>): Autoscale | undefined {
  const text = labels[autoscaleLabel]
  if (text === undefined || mode.kind !== 'replicated') return undefined
  if (!parsedLabels.has(labels)) parsedLabels.set(labels, tryParseAutoscale(text))
  return parsedLabels.get(labels)
}

const hasTargets = ({ targets }: Autoscale): boolean => Object.keys(targets).length > 0

/** The fewest replicas of a service that is awake. Without a target it has all of them. */
export function awakeReplicasMin(autoscale: Autoscale): number {
  return hasTargets(autoscale) ? Math.max(1, autoscale.min) : autoscale.max
}

/** The CPUs or bytes that are 100 % for a task: its reservation, or else its limit. 0 if it has neither. */
export function fullUsageOf({ resources }: TaskSpec, metric: 'cpu' | 'memory'): number {
  const { reservations, limits } = resources ?? {}
  if (metric === 'memory') return reservations?.memoryBytes || limits?.memoryBytes || 0
  return (reservations?.nanoCpus || limits?.nanoCpus || 0) / 1e9
}

export function withReplicas(spec: ServiceSpec, replicas: number): ServiceSpec {
  return { ...spec, mode: { kind: 'replicated', replicas } }
}

/**
 * The spec that is stored when `next` replaces `current`. If it scales by itself, it gets the current number of replicas,
 * moved into its range: clients send the number of their file, or one that they read before the last step.
 */
export function withScaledReplicas(next: ServiceSpec, current: ServiceSpec = next): ServiceSpec {
  const autoscale = autoscaleOf(next)
  if (!autoscale || current.mode.kind !== 'replicated') return next
  const { replicas } = current.mode
  if (replicas === 0 && autoscale.min === 0) return withReplicas(next, 0)
  return withReplicas(next, Math.min(autoscale.max, Math.max(awakeReplicasMin(autoscale), replicas)))
}

/** The spec with the most replicas that it can get, for checks that depend on their number. */
export function atLargestScale(spec: ServiceSpec): ServiceSpec {
  const autoscale = autoscaleOf(spec)
  return autoscale ? withReplicas(spec, autoscale.max) : spec
}

/** Why a number of replicas that a user gives has no effect, and what has. */
export function explainOwnReplicas({ min, max }: Autoscale): string {
  return `it scales automatically from ${min} to ${max}. Change min and max with "skep service update --autoscale", or turn autoscaling off with "--autoscale none"`
}

function readAutoscale(text: string): Autoscale {
  const given = readPairs(text)
  const read = <T>(key: string, parse: (key: string, value: string) => T): T | undefined => {
    const value = given.get(key)
    return value === undefined ? undefined : parse(key, value)
  }
  const targets: Autoscale['targets'] = {}
  for (const metric of scalingMetrics) {
    const target = read(metric, metric === 'requests' ? readRate : readPercent)
    if (target !== undefined) targets[metric] = target
  }
  const idleMs = read('idle', (key, value) => readTime(key, value, 30 * 24))
  const autoscale = {
    min: read('min', readCount) ?? 1,
    max: read('max', readCount) ?? 1,
    targets,
    downAfterMs: read('down-after', (key, value) => readTime(key, value, 24)) ?? downAfterDefaultMs,
    ...(idleMs !== undefined && { idleMs }),
  }
  const { min, max } = autoscale
  if (min === 0 && idleMs === undefined)
    throw invalid('min=0 needs the time after which the service sleeps, as in min=0,idle=10m')
  if (min > 0 && idleMs !== undefined) throw invalid('idle needs min=0, as in min=0,idle=10m')
  if (min > 0 && !hasTargets(autoscale))
    throw invalid('it needs a target of cpu, memory or requests, as in min=2,max=10,cpu=70%')
  if (hasTargets(autoscale) && !given.has('max')) throw invalid('a target needs max, as in min=2,max=10,cpu=70%')
  if (max === 0) throw invalid('max must be at least 1')
  if (min > max) throw invalid(`min=${min} is above max=${max}: write the smaller number as min, as in min=2,max=10`)
  return autoscale
}

function readPairs(text: string): Map<string, string> {
  const given = new Map<string, string>()
  for (const pair of text.split(',')) {
    const [, key, value] = /^\s*([^=\s]+)\s*=\s*(\S*)\s*$/.exec(pair) ?? []
    if (key === undefined || value === undefined)
      throw invalid('write KEY=VALUE, separated by commas, as in min=2,max=10,cpu=70%')
    if (!keys.includes(key)) throw invalid(`unknown key ${JSON.stringify(key)}: use ${keys.join(', ')}`)
    if (given.has(key)) throw invalid(`${key} is given twice`)
    given.set(key, value)
  }
  return given
}

function readCount(key: string, value: string): number {
  if (/^\d+$/.test(value) && Number(value) <= replicasMax) return Number(value)
  throw invalid(`${key} needs a number of replicas up to ${replicasMax}, as in min=2,max=10`)
}

function readPercent(key: string, value: string): number {
  const percent = parsePercent(value) ?? 0
  if (percent >= 1) return percent
  throw invalid(
    `${key} needs a percentage of the reservation or limit, at least 1% and with the sign %, as in ${key}=70%`,
  )
}

function readRate(key: string, value: string): number {
  if (/^\d+(\.\d+)?$/.test(value) && Number(value) > 0) return Number(value)
  throw invalid(`${key} needs the requests per second for each task, as in ${key}=100`)
}

function readTime(key: string, value: string, hoursMax: number): number {
  const ms = parseDurationMs(value) ?? 0
  if (ms >= 1_000 && ms <= hoursMax * 3_600_000) return Math.round(ms)
  throw invalid(`${key} needs a duration from 1s to ${hoursMax}h, as in ${key}=10m`)
}
