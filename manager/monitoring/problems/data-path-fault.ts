import { asSentence } from '#base/sentence.js'
import { defaults } from '#model/defaults.js'
import type { Fault } from '#model/monitoring/problem.js'
import { isEncrypted } from '#model/networks/encrypted-option.js'
import { encryptionAdvice } from '#model/networks/inbound-advice.js'
import { nodeName, type Node } from '#model/node.js'
import { isPlaced, type Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'
import type { NodeAnswer } from './node-answers.js'

/** What the comparison of hosts needs to know of the swarm's networks. */
export interface DataPathFacts {
  port: number
  /** The swarm's setting. */
  mtu?: number | undefined
  /** Whether a task on the node is on an overlay network that is not encrypted. */
  needsPlainPath(nodeId: string): boolean
}

export const defaultDataPath: DataPathFacts = { port: defaults.dataPathPort, needsPlainPath: () => true }

export function dataPathFactsOf(tx: ReadTx): DataPathFacts {
  const [cluster] = tx.list('cluster')
  return {
    port: cluster?.dataPathPort ?? defaults.dataPathPort,
    mtu: cluster?.spec.dataPathMtu,
    needsPlainPath: (nodeId) => tx.tasksByNode(nodeId).some((task) => isPlaced(task) && isOnPlainOverlay(task)),
  }
}

function isOnPlainOverlay({ networks }: Task): boolean {
  return networks.some(({ network: { spec } }) => {
    const { name, options } = spec.driver
    return (name === '' || name === 'overlay') && !isEncrypted(options)
  })
}

/** What to say of a node whose status names a fault of its data path. */
export function describeDataPathFault(
  node: Node,
  answer: NodeAnswer | string | undefined,
  dataPath: DataPathFacts,
): Required<Pick<Fault, 'level' | 'message' | 'remedy'>> {
  const { status, description } = node
  const name = nodeName(node)
  const probePort = description?.dataPathProbePort ?? defaults.probePort
  const cause = asSentence(status.dataPathFault ?? status.message)
  const doTunnelsWork = typeof answer === 'object' && answer.report.HasWorkingTunnels === true
  return {
    level: doTunnelsWork && !dataPath.needsPlainPath(node.id) ? 'warning' : 'problem',
    message: `${doTunnelsWork ? 'Unencrypted overlay' : 'Overlay'} networks do not work on ${name}. ${cause}`,
    remedy: `Open ${dataPath.port}/udp and ${probePort}/udp between the hosts. If the address is wrong, run "skep swarm join --data-path-addr ADDRESS MANAGER" on ${name}. ${encryptionAdvice(name, doTunnelsWork)}`,
  }
}
