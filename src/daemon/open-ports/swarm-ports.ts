import type { Clock } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import { asSentence } from '#base/sentence.js'
import type { HostOpenPorts, OpenPortsReport } from '#model/monitoring/open-ports.js'
import { nodeName, type Node } from '#model/node.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { SwarmNode } from '#node/swarm-node.js'

/** The most nodes to ask at once. */
const askedAtOnce = 16

/** Adds the answers of all other nodes to this host's. */
export async function reportOpenPorts(
  own: HostOpenPorts,
  { swarm, clock }: { swarm: Pick<SwarmNode, 'membership'>; clock: Clock },
  signal: AbortSignal,
): Promise<OpenPortsReport> {
  const manager = swarm.membership?.manager
  if (!manager) {
    const ofOthers =
      own.NodeID === '' ? [] : ['Only a manager lists the other nodes of the swarm. Run the command on one.']
    return { Hosts: [own], Notes: ofOthers }
  }
  const turns = new Semaphore(askedAtOnce)
  const asking = { askNode: manager.control.askNode, clock }
  // This manager's copy of the store names the nodes also while there is no leader.
  const others = manager.store
    .view()
    .list('node')
    .filter(({ id }) => id !== own.NodeID)
    .sort((a, b) => nodeName(a).localeCompare(nodeName(b), 'en', { numeric: true }))
    .map((node) => turns.run(() => askForPorts(asking, node, signal), signal))
  return { Hosts: [own, ...(await Promise.all(others))], Notes: [] }
}

/** The rules and containers of a node outlive its daemon, so no answer never means closed. */
async function askForPorts(deps: AskDeps, node: Node, signal: AbortSignal): Promise<HostOpenPorts> {
  const named = { Hostname: nodeName(node), NodeID: node.id }
  const unknown = (Unknown: string): HostOpenPorts => ({ ...named, Addresses: [], Ports: [], Unknown })
  if (node.status.state !== 'ready') return unknown('It is not connected to the managers.')
  try {
    return { ...(await ask(deps, node.id, questions.openPorts, undefined, signal)), ...named }
  } catch (thrown) {
    return unknown(`It has not answered. ${asSentence(messageOf(thrown))}`)
  }
}
