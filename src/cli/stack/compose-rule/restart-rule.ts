import type { Service } from '#compose/specification.js'
import { defaults } from '#model/defaults.js'
import type { ServiceSpec, TaskSpec } from '#model/engine-api/swarm.js'
import { serviceSettings } from '#model/settings/service-settings.js'

const always: NonNullable<TaskSpec['RestartPolicy']> = { Condition: 'any', Delay: defaults.restartDelayNs }

/**
 * Without `restart`, exit code 0 is the end. A crash or a reboot still starts the program again, because nobody is there
 * to run `compose up`.
 */
export function setRestartRule(spec: ServiceSpec, { restart }: Service): void {
  const { TaskTemplate: task = {}, Mode: mode } = spec
  if (task.RestartPolicy || mode?.ReplicatedJob || mode?.GlobalJob) return
  // The others count on a member of a cluster, however it has ended.
  const isMember = spec.Labels?.[serviceSettings.cluster.label] !== undefined
  task.RestartPolicy = restart || isMember ? { ...always } : { Condition: 'on-failure' }
}
