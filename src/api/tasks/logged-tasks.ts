import type { Clock } from '#base/clock.js'
import { RecentMap } from '#base/recent-map.js'
import type { LogMessage } from '#model/control.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import { rememberedTasksMax } from '#model/monitoring/log-positions.js'

/** A client whose output goes to a pager asks long after it was sent the line. */
const rememberMs = 3_600_000

type LoggedTask = Pick<LogMessage, 'serviceId' | 'nodeId'> & { slot: number; sentMs: number }

/**
 * The tasks that this daemon has named in logs that include removed tasks. `docker service logs` inspects the task of
 * each line for its slot, and stops at the first one that is not found.
 */
export class LoggedTasks {
  private readonly tasks = new RecentMap<string, LoggedTask>(rememberedTasksMax)

  constructor(private readonly clock: Clock) {}

  record(lines: readonly LogMessage[]): void {
    const sentMs = this.clock.monotonicMs()
    for (const { taskId, serviceId, nodeId, slot } of lines)
      if (slot !== undefined) this.tasks.set(taskId, { serviceId, nodeId, slot, sentMs })
  }

  /** What is still known of a task that the managers no longer have. */
  describeRemoved(id: string): SwarmTask | undefined {
    const task = this.tasks.get(id)
    if (!task || this.clock.monotonicMs() - task.sentMs > rememberMs) return undefined
    return {
      ID: id,
      ServiceID: task.serviceId,
      ...(task.slot > 0 && { Slot: task.slot }),
      NodeID: task.nodeId,
      // Docker's client reads this object without asking whether it is there.
      Spec: { ContainerSpec: {} },
      Status: { State: 'remove', Message: 'the task was removed' },
      DesiredState: 'remove',
    }
  }
}
