import { steadyAfterMs } from '#model/services/lasting.js'
import {
  awakeReplicasMin,
  fullUsageOf,
  scalingMetrics,
  type Autoscale,
  type ScalingMetric,
} from '#model/services/autoscale.js'
import type { TaskSpec } from '#model/service.js'

/*
 * The number of replicas that a load needs, after "Algorithm details" of Kubernetes' Horizontal Pod Autoscaling
 * (https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/): the load divided by the target, rounded
 * up, unless that is within a tolerance of the present number. Here a missing figure forbids every step down.
 */

/** A task that runs. A figure is absent if it is not fresh, or if it may cover the task's start. */
export interface RunningTask {
  ageMs: number
  cpus?: number | undefined
  memoryBytes?: number | undefined
}

export interface ServiceLoad {
  autoscale: Autoscale
  task: TaskSpec
  replicas: number
  running: readonly RunningTask[]
  /** The requests that reached tasks. Unless `isComplete`, there may have been more. */
  requests: { perSecond: number; open: number; isComplete: boolean }
}

export interface Recommendation {
  /** Within the service's range. */
  replicas: number
  /** The figure behind it: `CPU is at 140% (target 70%)`. */
  cause: string
}

/** The default of Kubernetes. */
const tolerance = 0.1
/** Tasks that began to run within this time have started together. */
const startSpreadMs = 2_000
/** A task that uses this share of its CPU limit is throttled. */
const throttledShare = 0.95

/** A load in replicas: 2.5 keeps two and a half tasks at the target. */
interface Reading {
  load: number
  /** The number of tasks that carry it. */
  tasks: number
  isComplete: boolean
  cause: string
}

/** The largest number of replicas that any target asks for. */
export function recommend(service: ServiceLoad): Recommendation {
  const { autoscale } = service
  let largest: Recommendation = { replicas: -1, cause: '' }
  for (const metric of scalingMetrics) {
    const target = autoscale.targets[metric]
    if (target === undefined) continue
    const reading = metric === 'requests' ? readRequests(service, target) : readUsage(service, metric, target)
    const replicas = replicasFor(reading, service.replicas)
    if (replicas > largest.replicas) largest = { replicas, cause: reading.cause }
  }
  return { ...largest, replicas: Math.min(autoscale.max, Math.max(awakeReplicasMin(autoscale), largest.replicas)) }
}

/**
 * A step up compares the load with all replicas, so tasks that are still starting count as idle and no step is repeated.
 * A step down compares it with the tasks that carry it, so a few overloaded survivors do not look like a small load.
 */
function replicasFor({ load, tasks, isComplete }: Reading, replicas: number): number {
  // The margin keeps 3.0000000000000004 from asking for a fourth task.
  const needed = Math.ceil(load - 1e-9)
  if (load > replicas * (1 + tolerance)) return needed
  return isComplete && load < Math.min(tasks, replicas) * (1 - tolerance) ? needed : replicas
}

function readRequests({ running, requests: { perSecond, open, isComplete } }: ServiceLoad, target: number): Reading {
  const cause = `requests are at ${Number(perSecond.toFixed(1))} a second (target ${target} for each task)`
  // A request counts when it ends, so the rate of tasks that are stuck falls while their open requests pile up.
  const isStuck = open > Math.max(perSecond, target)
  return { load: perSecond / target, tasks: running.length, isComplete: isComplete && !isStuck, cause }
}

function readUsage(
  { running, task }: ServiceLoad,
  metric: Exclude<ScalingMetric, 'requests'>,
  target: number,
): Reading {
  const measured = running.flatMap(({ ageMs, cpus, memoryBytes }) => {
    const value = metric === 'cpu' ? cpus : memoryBytes
    return value === undefined ? [] : { ageMs, value }
  })
  const tasks = measured.length
  const full = fullUsageOf(task, metric)
  if (tasks === 0 || full === 0) return { load: 0, tasks: 0, isComplete: false, cause: 'figures are missing' }
  // Programs often work hard after their start. Counted in full, each step up would be the cause of the next.
  const oldestMs = measured.reduce((oldest, { ageMs }) => Math.max(oldest, ageMs), 0)
  const isOld = ({ ageMs }: { ageMs: number }): boolean => ageMs >= Math.min(steadyAfterMs, oldestMs - startSpreadMs)
  const oldMean = meanOf(measured.filter(isOld).map(({ value }) => value))
  const mean = meanOf(measured.map((one) => (isOld(one) ? one.value : Math.min(one.value, oldMean))))
  const percent = (mean / full) * 100
  const load = (tasks * percent) / target
  const cpuLimit = (task.resources?.limits?.nanoCpus ?? 0) / 1e9
  // A limit hides how much more the tasks would use. Doubling finds that out in few steps.
  const isThrottled = metric === 'cpu' && cpuLimit > 0 && mean >= cpuLimit * throttledShare && percent > target
  return {
    load: isThrottled ? Math.max(load, 2 * tasks) : load,
    tasks,
    isComplete: tasks === running.length && measured.every((one) => isOld(one) || (one.value / full) * 100 <= target),
    cause: `${metric === 'cpu' ? 'CPU' : metric} is at ${Math.round(percent)}%${isThrottled ? ' and at its limit' : ''} (target ${target}%)`,
  }
}

const meanOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0) / values.length
