import type { Node } from '#model/node.js'
import { isPlaced, type Task } from '#model/task.js'
import { LoadIndex } from './load-index.js'
import { NodeInfo } from './node-info.js'

/** The nodes and their tasks, updated by changes of the store and by the scheduler's own decisions. */
export class NodeSet {
  readonly loads = new LoadIndex()
  private readonly nodes = new Map<string, NodeInfo>()
  /** Tasks seen before their node. */
  private readonly tasksOfUnknownNodes = new Map<string, Map<string, Task>>()

  get(nodeId: string): NodeInfo | undefined {
    return this.nodes.get(nodeId)
  }

  all(): NodeInfo[] {
    return [...this.nodes.values()]
  }

  setNode(node: Node): void {
    const known = this.nodes.get(node.id)
    if (known) return known.refresh(node)
    this.nodes.set(node.id, new NodeInfo(node, this.loads, () => this.nodes.size === 1))
    const waiting = this.tasksOfUnknownNodes.get(node.id)
    this.tasksOfUnknownNodes.delete(node.id)
    for (const task of waiting?.values() ?? []) this.setTask(task)
  }

  removeNode(nodeId: string): void {
    this.nodes.get(nodeId)?.leave()
    this.nodes.delete(nodeId)
  }

  /** Counts a task on its node, or stops counting it when it uses nothing. True if something became free. */
  setTask(task: Task): boolean {
    if (!isPlaced(task)) return this.removeTask(task)
    const info = this.nodes.get(task.nodeId)
    if (!info) {
      const waiting = this.tasksOfUnknownNodes.get(task.nodeId) ?? new Map<string, Task>()
      this.tasksOfUnknownNodes.set(task.nodeId, waiting.set(task.id, task))
      return false
    }
    info.add(task)
    return false
  }

  /** A task never changes its node, so only that one can count it. */
  removeTask(task: Pick<Task, 'id' | 'nodeId'>): boolean {
    const waiting = this.tasksOfUnknownNodes.get(task.nodeId)
    if (waiting?.delete(task.id) && waiting.size === 0) this.tasksOfUnknownNodes.delete(task.nodeId)
    return this.nodes.get(task.nodeId)?.remove(task.id) ?? false
  }
}
