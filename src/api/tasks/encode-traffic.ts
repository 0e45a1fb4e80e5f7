import type { SwarmTask } from '#model/engine-api/extensions.js'
import { getsTraffic, isBack, newestPrimary, trafficCheckOf, whyNoTraffic } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'

/** A primary is shown as a replica if one of `others` has taken its place. */
export function encodeTraffic(task: Task, others: readonly Task[]): Pick<SwarmTask, 'Skep'> {
  const check = trafficCheckOf(task)
  if (!check) return {}
  const reason = whyNoTraffic(task)
  if (reason !== undefined) return { Skep: { Traffic: { State: isBack(task) ? 'replica' : 'off', Reason: reason } } }
  if (!getsTraffic(task)) return {}
  if (!check.selectsPrimary) return { Skep: { Traffic: { State: 'on' } } }
  const isReplaced =
    newestPrimary([task, ...others.filter(({ serviceId }) => serviceId === task.serviceId)])?.id !== task.id
  return {
    Skep: {
      Traffic: isReplaced
        ? { State: 'replica', Reason: 'another task became the primary later' }
        : { State: 'primary' },
    },
  }
}
