import { boundText } from '#base/bounded-text.js'
import { listSome } from '#base/list-some.js'
import { nodeName, type Node } from '#model/node.js'

const dataPathRemedy = 'open its UDP ports, or run "skep swarm join --data-path-addr ADDRESS MANAGER" there'

/** The result of one node's check of the others' data path addresses. */
export interface DataPathReport {
  /** The problem with its own address. Empty without one. */
  problem: string
  /** Nodes that did not answer. */
  silent: readonly string[]
  /** The number of nodes that answered. */
  answering: number
}

type DataPathMessage = Required<Pick<Node['status'], 'message' | 'dataPathFault'>>

/** The most nodes that one node may report. */
const silentMax = 100
const problemLengthMax = 500

/**
 * Combines the nodes' reports about each other's data path. Packets of overlay networks do not reach a node that the
 * others cannot reach. A node that reaches nobody says little about the others, and much about itself.
 */
export class DataPaths {
  /** Only those that name a fault. */
  private readonly reports = new Map<string, DataPathReport>()

  /** Returns the ids of the nodes whose messages may have to change. */
  report(nodeId: string, { problem, silent, answering }: DataPathReport): Set<string> {
    const isClean = problem === '' && silent.length === 0
    const before = this.involvedNodeIds()
    // Nearly all reports are like this, and every node sends one when its session begins.
    if (isClean && !before.has(nodeId)) return new Set()
    if (isClean) this.reports.delete(nodeId)
    else
      this.reports.set(nodeId, {
        problem: boundText(problem, problemLengthMax),
        silent: silent.slice(0, silentMax),
        answering,
      })
    return new Set([...before, ...this.involvedNodeIds()])
  }

  /** Returns as `report` does. */
  forget(nodeId: string): Set<string> {
    return this.report(nodeId, { problem: '', silent: [], answering: 0 })
  }

  clear(): void {
    this.reports.clear()
  }

  /** The nodes that report a fault, or are named in one. */
  involvedNodeIds(): Set<string> {
    const ids = new Set(this.reports.keys())
    for (const { silent } of this.reports.values()) for (const id of silent) ids.add(id)
    return ids
  }

  /** A message for each node whose data path has a fault. */
  messages(nodes: readonly Node[]): Map<string, DataPathMessage> {
    const nameOf = new Map(nodes.map((node) => [node.id as string, nodeName(node)]))
    const accusers = new Map<string, string[]>()
    const lost = new Set<string>()
    for (const [reporter, { silent, answering }] of this.reports) {
      if (!nameOf.has(reporter)) continue
      const named = silent.filter((id) => nameOf.has(id))
      // If only two nodes fail to reach each other, nobody can tell which one is at fault.
      if (answering === 0 && named.length > 1) lost.add(reporter)
      else for (const id of named) accusers.set(id, [...(accusers.get(id) ?? []), reporter])
    }
    const messages = new Map<string, DataPathMessage>()
    for (const { id, description, status } of nodes) {
      const problem = this.reports.get(id)?.problem ?? ''
      const address = description?.dataPathAddress || status.address
      const by = accusers.get(id) ?? []
      if (problem !== '')
        messages.set(id, { message: problem, dataPathFault: `its data path address ${address} is none of its own` })
      else if (lost.has(id)) {
        const dataPathFault = `no other node answers this one on the data path (its address is ${address})`
        messages.set(id, { message: `${dataPathFault}: ${dataPathRemedy}`, dataPathFault })
      } else if (by.length > 0) {
        const fault = `data path address ${address} is not reachable from ${listSome(by.map((one) => nameOf.get(one) ?? one).sort())}`
        messages.set(id, { message: `${fault}: ${dataPathRemedy}`, dataPathFault: `its ${fault}` })
      }
    }
    return messages
  }
}
