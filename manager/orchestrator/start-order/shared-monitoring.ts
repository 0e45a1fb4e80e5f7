import { UpdateState, type Service, type ServiceSpec } from '#model/service.js'
import { defaultMonitorMs, monitorMsOf } from '#model/services/lasting.js'
import { mayEndWell, runsOrRestarts } from '#model/services/restart-policy.js'
import { leavesFailureToStack } from '#model/services/service-defaults.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'

/**
 * Whether a service may be updated during the monitoring period of one that it depends on. That period still decides the
 * deployment, and a stack with the defaults takes both back if it fails. What no rollback undoes has to wait: data, a
 * `pre_start`, and a program that runs once. A file that sets its own `monitor` gets that wait too. `tasks` are
 * those of the service that waits.
 */
export function sharesMonitoring({ spec }: Service, tasks: readonly Task[], dependency: Service): boolean {
  const other = dependency.spec
  if (dependency.updateStatus?.state !== UpdateState.updating || dependency.canary) return false
  if (spec.labels[stackLabel] !== other.labels[stackLabel] || monitorMsOf(other.update) !== defaultMonitorMs)
    return false
  // Without `restart`, only a task that still runs tells a worker from a script.
  const keepsRunning = tasks.some((task) => runsOrRestarts(task) && task.status.container)
  const mayRunOnce = mayEndWell(spec) && (spec.task.restart?.condition === 'none' || !keepsRunning)
  return goesBackWithStack(spec) && goesBackWithStack(other) && !spec.before?.preStart.length && !mayRunOnce
}

function goesBackWithStack(spec: ServiceSpec): boolean {
  const role = spec.defaults?.role
  return (role === 'server' || role === 'worker') && leavesFailureToStack(spec)
}
