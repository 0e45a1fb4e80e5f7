import { labelOf } from '#model/services/spread-preference.js'
import type { NodeHeap } from './node-heap.js'
import type { NodeInfo } from './node-info.js'

/** Nodes in branches by the values of the first preference, then of the second, and so on. */
export interface SpreadTree {
  /** The service's tasks on all nodes below, including nodes that accept no more. */
  tasks: number
  /** The nodes of a leaf. */
  nodes: NodeHeap | undefined
  branches: SpreadTree[]
}

/**
 * `preferences` are node attributes such as `node.labels.zone`. Nodes without the attribute form a branch of their own.
 */
export function spreadTree(
  all: readonly NodeInfo[],
  preferences: readonly string[],
  serviceId: string,
  ranked: (nodes: readonly NodeInfo[]) => NodeHeap,
): SpreadTree {
  const [preference, ...rest] = preferences
  const tasks = all.reduce((sum, node) => sum + node.serviceCount(serviceId), 0)
  if (preference === undefined) return { tasks, nodes: ranked(all), branches: [] }
  const groups = new Map<string, NodeInfo[]>()
  for (const node of all) {
    const value = labelOf(node.node, preference)
    const group = groups.get(value)
    if (group) group.push(node)
    else groups.set(value, [node])
  }
  const branches = [...groups]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, nodes]) => spreadTree(nodes, rest, serviceId, ranked))
  return { tasks, nodes: undefined, branches }
}

/**
 * Places one task: follows the branch with the fewest tasks that still has room, to the node that `choose` picks. Every
 * call places the task or removes a full branch, so it ends.
 */
export function placeOnTree(tree: SpreadTree, choose: (nodes: NodeHeap) => NodeInfo | undefined): NodeInfo | undefined {
  if (tree.nodes) {
    const chosen = choose(tree.nodes)
    if (chosen) tree.tasks++
    return chosen
  }
  while (tree.branches.length > 0) {
    const least = tree.branches.reduce((best, branch) => (branch.tasks < best.tasks ? branch : best))
    const chosen = placeOnTree(least, choose)
    if (chosen) {
      tree.tasks++
      return chosen
    }
    tree.branches.splice(tree.branches.indexOf(least), 1)
  }
  return undefined
}
