import { invalid } from '#base/errors.js'
import { parseDuration } from '#base/values.js'
import type { ServiceSpec, TaskSpec } from '../service.js'
import type { Task } from '../task.js'

/**
 * A label of a service's containers, with a duration. A node that has had no manager for so long stops the task, and the
 * managers do not replace it sooner. The idea comes from Nomad's `disconnect.stop_on_client_after`. As a label it
 * survives clients that drop unknown fields, and as a part of the task's spec its change replaces the tasks.
 */
export const stopOnDisconnectLabel = 'skep.stop-on-disconnect'

/** The error of a task that its node stopped for that reason. Its program did not fail. */
export const stoppedOnDisconnect = 'its node was cut off from the managers, and stopped it'

/** How long a daemon that has just started looks for a manager before it acts alone. */
export const firstContactMs = 10_000

/** Undefined if the task runs on without a manager. */
export function stopOnDisconnectMs({ container }: Pick<TaskSpec, 'container'>): number | undefined {
  const text = container?.labels[stopOnDisconnectLabel]
  const ns = text === undefined ? undefined : parseDuration(text)
  return ns !== undefined && ns > 0 ? ns / 1e6 : undefined
}

/** Whether the label says that the task runs on without a manager, which overrules `x-failover`. */
export function refusesFence(spec: Pick<TaskSpec, 'container'>): boolean {
  return spec.container?.labels[stopOnDisconnectLabel] !== undefined && stopOnDisconnectMs(spec) === undefined
}

/** Whether the managers can rely on the task's node to stop it when it is cut off. */
export function isFenced({ spec, fence }: Pick<Task, 'spec' | 'fence'>): boolean {
  return stopOnDisconnectMs(spec) !== undefined || fence?.isConfirmed === true
}

/** Timers hold no more than 24 days. */
const durationMaxNs = 7 * 24 * 3600 * 1e9

/** The value of the label. 0 stands for never. Throws `invalid`. */
export function parseStopOnDisconnectMs(text: string): number {
  const ns = parseDuration(text) ?? -1
  if (ns >= 0 && ns <= durationMaxNs) return ns / 1e6
  throw invalid(
    `invalid stop-on-disconnect ${JSON.stringify(text)} (label ${stopOnDisconnectLabel}): use a duration such as 30s, of at most 168h`,
  )
}

/** Throws `invalid` if the label is on the service. A warning would not do: two tasks could write to the same data. */
export function checkStopOnDisconnectPlace({ labels }: Pick<ServiceSpec, 'labels'>): void {
  if (labels[stopOnDisconnectLabel] !== undefined)
    throw invalid(
      `${stopOnDisconnectLabel} is a label of containers, not of services: use --stop-on-disconnect, or in a stack file "labels" instead of "deploy.labels"`,
    )
}
