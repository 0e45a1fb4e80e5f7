/*
 * `skep compose stop` stops a service without a change of its spec, so its replicas, its schedule and its backups stay as they
 * are. Its tasks remain in the history with their logs and files. A start, and any update by a person, ends the stop.
 */
import { defaults } from '../defaults.js'
import type { Service } from '../service.js'
import type { Task } from '../task.js'
import { maySleep } from './sleep.js'

export const graceSecondsMax = 86_400

export interface ServiceStop {
  sinceMs: number
  /** The time that its tasks get to exit, in place of the spec's. */
  graceSeconds?: number
  /** It was created stopped. */
  isNew?: boolean
}

/** Stops or starts services of a stack. */
export interface StopRequest {
  stack: string
  /** Their names. */
  services: string[]
  action: 'stop' | 'start'
  graceSeconds?: number
}

/** The body of `POST /skep/v1/stacks/{name}/stop` and `…/start`. */
export interface StopRequestJson {
  Services?: string[]
  TimeoutSeconds?: number
}

/** Whether a user has turned the service off, by a stop or by scaling it to 0. */
export function isStopped({ spec, stop, runs }: Pick<Service, 'spec' | 'stop' | 'runs'>): boolean {
  if (stop) return true
  return spec.mode.kind === 'replicated' && spec.mode.replicas === 0 && !maySleep(spec) && !runs
}

/** How long the task's program has to exit before it is killed. */
export function stopGraceMsOf({ spec, stop }: Pick<Task, 'spec' | 'stop'>): number {
  if (stop?.graceSeconds !== undefined) return stop.graceSeconds * 1000
  return (spec.container?.stopGracePeriodNs ?? defaults.stopGracePeriodNs) / 1e6
}

type Switched = Pick<Service, 'stop'> | undefined

/** What has happened between two states of a service, for plans, histories and events. */
export function describeSwitch(old: Switched, next: Switched): 'stopped' | 'started' | undefined {
  if (!next || Boolean(old?.stop) === Boolean(next.stop)) return undefined
  return next.stop ? 'stopped' : 'started'
}
