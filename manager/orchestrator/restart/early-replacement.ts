import { dataOf, mayHaveUnknownData, type DataUser } from '#model/data/task-data.js'
import { defaults } from '#model/defaults.js'
import { nodeName } from '#model/node.js'
import { conditionAllows, restartDelayMs } from '#model/services/restart-policy.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { isPlaced, type Task } from '#model/task.js'
import { isUnreachable } from '#model/hosts/unreachable-host.js'
import { recordDecision } from '../../activities/rules/decisions.js'
import { NodeInfo } from '../../scheduler/node-info.js'
import { Pipeline } from '../../scheduler/pipeline.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** The tasks of a service on one host share a decision, although they may take several transactions. */
const sameDecisionMs = 5_000

/** Whether the task need not wait until its node is down: it has no data, and may run twice for a moment. */
export function mayLeaveEarly(task: DataUser & Pick<Task, 'status' | 'jobIteration'>): boolean {
  return (
    task.slot > 0 &&
    task.jobIteration === undefined &&
    dataOf(task).length === 0 &&
    !mayHaveUnknownData(task) &&
    task.spec.networks.every(({ addresses, macAddress }) => addresses.length === 0 && macAddress === undefined) &&
    !isFenced(task) &&
    conditionAllows(task, false) &&
    restartDelayMs(task) <= defaults.restartDelayNs / 1e6
  )
}

/** Whether the task is on an unreachable host, and nothing has to wait for its end. */
export function isGivenUpEarly(tx: ReadTx, task: Task): boolean {
  return isPlaced(task) && isUnreachable(tx.get('node', task.nodeId)) && mayLeaveEarly(task)
}

/**
 * The room that other nodes have for the tasks of unreachable hosts, in one transaction. A task without room stays: its
 * replacement could not start, and its host, if it returns, would stop it for nothing.
 */
export class SpareRoom {
  private nodes: NodeInfo[] | undefined

  constructor(private readonly tx: ReadTx) {}

  /** Whether the task is to be replaced now. If so, it counts on the node that could take it. */
  claim(task: Task): boolean {
    if (!isGivenUpEarly(this.tx, task)) return false
    const pipeline = new Pipeline(task)
    this.nodes ??= this.readNodes()
    const node = this.nodes.find((one) => pipeline.accepts(one))
    node?.add(task)
    return node !== undefined
  }

  private readNodes(): NodeInfo[] {
    return this.tx.list('node').map((node) => {
      const info = new NodeInfo(node)
      for (const task of this.tx.tasksByNode(node.id)) if (isPlaced(task)) info.add(task)
      return info
    })
  }
}

export function recordEarlyReplacement(tx: WriteTx, { serviceId, nodeId }: Task, nowMs: number): void {
  const node = tx.get('node', nodeId)
  if (!node) return
  const reason = `replaced the tasks on ${nodeName(node)}, because ${node.status.message}`
  const recent = tx.get('service', serviceId)?.decisions?.recent ?? []
  if (!recent.some((one) => one.reason === reason && nowMs - one.timeMs < sameDecisionMs))
    recordDecision(tx, serviceId, { timeMs: Math.floor(nowMs), kind: 'replace', reason })
}
