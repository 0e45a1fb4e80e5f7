import { defaults } from '#model/defaults.js'
import type { Node } from '#model/node.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import type { Task } from '#model/task.js'
import { stopsInMs } from '../orchestrator/cut-off-tasks.js'
import type { ReadTx } from '../store/store.js'

/** Any manager may lead when it is lost. The others then elect a new leader, which gives the nodes more time to find it. */
const electionMs = 2_000
const reconnectMs = 5_000
/** The leader's loops take their steps, and the node creates and starts the container. */
const startMs = 5_000

/**
 * From the loss of the node until a task runs elsewhere. That task waits for the fences among the `awaited` tasks of the
 * node, and for at least `waitMs` once the node is down.
 */
export function backAfterMs(view: ReadTx, lost: Node, awaited: readonly Task[] = [], waitMs = 0): number {
  const heartbeatNs = view.list('cluster')[0]?.spec.dispatcher.heartbeatPeriodNs ?? defaults.heartbeatPeriodNs
  const silentForMs = (defaults.heartbeatsMissedMax * heartbeatNs) / 1e6 + (lost.managerStatus ? reconnectMs : 0)
  const fencesMs = awaited.filter(isFenced).map((task) => stopsInMs(task, lost, { downForMs: 0, silentForMs }))
  return (lost.managerStatus ? electionMs : 0) + silentForMs + Math.max(waitMs, ...fencesMs) + startMs
}
