import type { Service } from '#compose/specification.js'
import { defaults } from '#model/defaults.js'
import type { ServiceSpec, TaskSpec } from '#model/engine-api/swarm.js'
import { serviceSettings } from '#model/settings/service-settings.js'

/** It has its delay written out, which tells it from the policy of a service that was always restarted unasked. */
const always: NonNullable<TaskSpec['RestartPolicy']> = { Condition: 'any', Delay: defaults.restartDelayNs }

/**
 * Without `restart`, exit code 0 is the end. A crash or a reboot still starts the program again, because nobody is there
 * to run `compose up`. A service that has Swarm's default keeps it, because another policy would replace its tasks.
 */
export function setRestartRule(spec: ServiceSpec, { restart }: Service, present: ServiceSpec | undefined): void {
  const { TaskTemplate: task = {}, Mode: mode } = spec
  if (task.RestartPolicy || mode?.ReplicatedJob || mode?.GlobalJob) return
  if (present && hasDefaultPolicy(present)) return
  // The others count on a member of a cluster, however it has ended.
  const isMember = spec.Labels?.[serviceSettings.cluster.label] !== undefined
  task.RestartPolicy = restart || isMember ? { ...always } : { Condition: 'on-failure' }
}

export function hasDefaultPolicy({ TaskTemplate: { RestartPolicy: policy } = {} }: ServiceSpec): boolean {
  return !policy || (policy.Condition === 'any' && policy.Delay === undefined && !policy.MaxAttempts && !policy.Window)
}
