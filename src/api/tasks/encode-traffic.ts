import type { SwarmTask, TaskExtensions } from '#model/engine-api/extensions.js'
import { getsTraffic, isBack, choosePrimary, trafficCheckOf, whyAway, whyNoTraffic } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'

/** A task that passes the check for the primary is shown as a replica if one of `others` has that role. */
export function encodeTraffic(task: Task, others: readonly Task[]): Pick<SwarmTask, 'Skep'> {
  const [traffic, away] = [trafficOf(task, others), whyAway(task)]
  return traffic || away ? { Skep: { ...(traffic && { Traffic: traffic }), ...(away && { Away: away }) } } : {}
}

function trafficOf(task: Task, others: readonly Task[]): TaskExtensions['Traffic'] {
  const check = trafficCheckOf(task)
  if (!check) return undefined
  const reason = whyNoTraffic(task)
  if (reason !== undefined) return { State: isBack(task) ? 'replica' : 'off', Reason: reason }
  if (!getsTraffic(task)) return undefined
  if (!check.selectsPrimary) return { State: 'on' }
  const primary = choosePrimary([task, ...others.filter(({ serviceId }) => serviceId === task.serviceId)])
  return primary?.id === task.id ? { State: 'primary' } : { State: 'replica', Reason: 'another task is the primary' }
}
