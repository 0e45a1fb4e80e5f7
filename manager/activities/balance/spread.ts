import { nodeName, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { labelOf } from '#model/services/spread-preference.js'
import type { NodeInfo } from '../../scheduler/node-info.js'

/** A node as the scheduler ranks it for one service. */
export interface Standing {
  node: NodeInfo
  /** Its branch under each spread preference, and then the node itself. */
  path: string[]
  /** The service's tasks in each place of the path, and then all tasks of the node. The scheduler prefers the lowest. */
  counts: number[]
}

/** A move that evens out a difference. */
export interface Gain {
  from: Standing
  to: Standing
  /** The index of the counts that differ by two or more. */
  level: number
}

/**
 * How the tasks of one service are spread, in the scheduler's order: over the values of its preferences, then over nodes,
 * and last by all tasks of a node.
 *
 * A move changes a difference of 1 into one of -1, which is as even as before. So the first difference that is not 1
 * decides, and it has to be 2 or more. Each move then lowers the sum of the squared counts at its level, and leaves the
 * sums before that level as they are. Only the last level is shared with other services, so moves always end.
 */
export class Spread {
  private readonly preferences: string[]
  private readonly branchCounts = new Map<string, number>()

  constructor(
    private readonly service: Service,
    tasksByNode: ReadonlyMap<Node, readonly unknown[]>,
  ) {
    this.preferences = (service.spec.task.placement?.preferences ?? []).map(({ spread }) => spread)
    for (const [node, tasks] of tasksByNode)
      for (const branch of this.branchesOf(node))
        this.branchCounts.set(branch, (this.branchCounts.get(branch) ?? 0) + tasks.length)
  }

  /**
   * The best move from one of `sources` to one of `emptiestFirst` that `accepts`. Without preferences it looks only at the
   * first few of these.
   */
  findGain(
    sources: readonly NodeInfo[],
    emptiestFirst: Iterable<NodeInfo>,
    accepts: (node: NodeInfo) => boolean,
  ): Gain | undefined {
    const froms = sources.map((node) => this.standingOf(node))
    const tos = this.findTargets(froms, emptiestFirst, accepts)
    // Within a branch, no pair gains anything unless its fullest and its emptiest node do.
    for (let depth = 0; depth <= this.preferences.length; depth++) {
      const emptiest = firstInBranches(tos, depth, 1)
      for (const [branch, from] of firstInBranches(froms, depth, -1)) {
        const to = emptiest.get(branch)
        const gain = to && gainOf(from, to)
        if (gain) return gain
      }
    }
    return undefined
  }

  /** The move to the emptiest of `nodes` that `accepts`, for a task that has to leave `source`. */
  findWayOut(source: NodeInfo, nodes: Iterable<NodeInfo>, accepts: (node: NodeInfo) => boolean): Gain | undefined {
    const [to] = firstInBranches(
      [...nodes].filter(accepts).map((node) => this.standingOf(node)),
      0,
      1,
    ).values()
    return to && { from: this.standingOf(source), to, level: 0 }
  }

  /** `h1 runs 3 tasks of web and h3 runs 0` */
  explain({ from, to, level }: Gain): string {
    const preference = this.preferences[level]
    const placeOf = ({ node: { node } }: Standing): string =>
      preference === undefined ? nodeName(node) : `${preference}=${labelOf(node, preference)}`
    const whose = level > this.preferences.length ? 'in all' : `of ${this.service.spec.name}`
    return `${placeOf(from)} runs ${from.counts[level]} tasks ${whose} and ${placeOf(to)} runs ${to.counts[level]}`
  }

  private findTargets(
    froms: readonly Standing[],
    emptiestFirst: Iterable<NodeInfo>,
    accepts: (node: NodeInfo) => boolean,
  ): Standing[] {
    const { id } = this.service
    const isFlat = this.preferences.length === 0
    const onlyTotalsCount = isFlat && froms.every(({ node }) => node.serviceCount(id) === 1)
    const totalMax = froms.reduce((most, { node }) => Math.max(most, node.taskCount), 0)
    const targets: Standing[] = []
    for (const node of emptiestFirst) {
      if (onlyTotalsCount && node.taskCount > totalMax - 2) break
      if (!accepts(node)) continue
      targets.push(this.standingOf(node))
      if (isFlat && node.serviceCount(id) === 0) break
    }
    return targets
  }

  private standingOf(node: NodeInfo): Standing {
    const branches = this.branchesOf(node.node)
    const counts = branches.map((branch) => this.branchCounts.get(branch) ?? 0)
    counts.push(node.serviceCount(this.service.id), node.taskCount)
    return { node, path: [...branches, node.node.id], counts }
  }

  private branchesOf(node: Node): string[] {
    let branch = ''
    return this.preferences.map((preference) => (branch += JSON.stringify(labelOf(node, preference))))
  }
}

function gainOf(from: Standing, to: Standing): Gain | undefined {
  for (const [level, count] of from.counts.entries()) {
    if (level < from.path.length && from.path[level] === to.path[level]) continue
    const difference = count - (to.counts[level] ?? 0)
    if (difference !== 1) return difference > 1 ? { from, to, level } : undefined
  }
  return undefined
}

/** The emptiest (`order` 1) or fullest (-1) node of each branch at this depth. Depth 0 has one branch. */
function firstInBranches(standings: readonly Standing[], depth: number, order: 1 | -1): Map<string, Standing> {
  const firsts = new Map<string, Standing>()
  for (const standing of standings) {
    const branch = standing.path[depth - 1] ?? ''
    const first = firsts.get(branch)
    if (!first || order * compareCounts(standing.counts, first.counts) < 0) firsts.set(branch, standing)
  }
  return firsts
}

function compareCounts(a: readonly number[], b: readonly number[]): number {
  const at = a.findIndex((count, level) => count !== b[level])
  return (a[at] ?? 0) - (b[at] ?? 0)
}
