import { listSome } from '#base/list-some.js'
import { defaults } from '#model/defaults.js'
import { nodeName, type Node } from '#model/node.js'
import { nodeSubject, swarmSubject, type Fault } from '#model/monitoring/problem.js'
import { isRebooting, rebootLabel, rebootMarkOf } from '#model/hosts/reboot.js'
import { isUnreachable } from '#model/hosts/unreachable-host.js'
import type { NodeAnswer, NodeAnswers } from './node-answers.js'

/** Logs of services are sorted by time, and certificates have a first minute. */
const clockDifferenceMaxMs = 1_000

/** The faults that the managers see in nodes, and those that a comparison of the nodes shows. */
export function faultsBetweenHosts(
  nodes: readonly Node[],
  answers: NodeAnswers,
  dataPathPort: number = defaults.dataPathPort,
): Fault[] {
  const ofManagers = new Set(nodes.flatMap(({ managerStatus }) => managerStatus?.address.split(':').at(-1) ?? []))
  const ports = {
    managers: [...ofManagers].sort().join(' and ') || `${defaults.remoteApiPort}`,
    dataPath: dataPathPort,
  }
  const answered = nodes.flatMap((node) => {
    const answer = answers.get(node.id)
    return typeof answer === 'object' ? [{ node, ...answer }] : []
  })
  return [
    ...nodes.flatMap((node) => nodeFaults(node, answers.get(node.id), ports)),
    ...nodes.flatMap(rebootFaults),
    ...quorumFaults(nodes),
    ...clockFaults(answered),
    ...mtuFaults(answered),
  ]
}

export const isDeadHost = (node: Node | undefined): boolean => node?.status.state === 'down' || isUnreachable(node)

function nodeFaults(
  node: Node,
  answer: NodeAnswer | string | undefined,
  ports: { managers: string; dataPath: number },
): Fault[] {
  const { id, status, managerStatus } = node
  const name = nodeName(node)
  const fault = (code: Fault['code'], level: Fault['level'], message: string, more?: Partial<Fault>): Fault => ({
    code,
    level,
    message,
    subject: nodeSubject(node),
    nodeId: id,
    ...more,
  })
  // The nodes from a swarm's backup have no address, and do not know the new managers.
  if (status.state === 'down' && status.address === '') {
    const remedy = `run "skep swarm join MANAGER" there, or give it up with "skep node rm ${id}"`
    return [fault('node-down', 'problem', `${name} is down`, { remedy })]
  }
  if (isDeadHost(node)) {
    const remedy = `start skepd there, and let it reach the managers on port ${ports.managers}/tcp`
    return [fault('node-down', 'problem', `${name} (${status.address}) is down`, { remedy })]
  }
  if (status.state === 'disconnected') return [fault('node-away', 'warning', `${name}: ${status.message}`)]
  const found: Fault[] = []
  if (typeof answer === 'string') found.push(fault('node-silent', 'warning', `${name} did not answer: ${answer}`))
  // After an election, each node is unknown until it has a session again, or is found to be down.
  if (status.state === 'unknown')
    found.push(fault('node-away', 'warning', `${name} has not reported to the leader yet`, { isPassing: true }))
  else if (status.message !== '') {
    const probePort = node.description?.dataPathProbePort ?? defaults.probePort
    const remedy = `let ${ports.dataPath}/udp and ${probePort}/udp through between the hosts, and check --data-path-addr`
    found.push(fault('node-impaired', 'problem', `${name}: ${status.message}`, { remedy }))
  }
  if (managerStatus?.reachability === 'unreachable') {
    const message = `the other managers do not reach ${name} at ${managerStatus.address}`
    const remedy = `let them connect to port ${managerStatus.address.split(':').at(-1)}/tcp`
    found.push(fault('manager-unreachable', 'problem', message, { remedy }))
  }
  return found
}

/** The command silences a node while it works on it, so an alert means that it has ended too early. */
function rebootFaults(node: Node): Fault[] {
  const mark = rebootMarkOf(node.spec.labels)
  if (!mark) return []
  const hasTurn = isRebooting(node)
  const cancel = `skep node update ${hasTurn ? `--availability ${mark.restore} ` : ''}--label-rm ${rebootLabel} ${node.id}`
  return [
    {
      code: 'reboot-unfinished',
      level: hasTurn ? 'problem' : 'warning',
      message: `${nodeName(node)} ${hasTurn ? 'takes no tasks until it has rebooted' : 'waits for its turn to reboot'}`,
      remedy: `if "skep node reboot" has ended, run it again, or cancel with "${cancel}"`,
      subject: nodeSubject(node),
      nodeId: node.id,
    },
  ]
}

function quorumFaults(nodes: readonly Node[]): Fault[] {
  const risk = { code: 'quorum-at-risk', subject: swarmSubject } as const
  const managers = nodes.filter(({ managerStatus }) => managerStatus !== undefined)
  if (managers.length === 2) {
    const message = 'there are two managers: if one fails, nothing can be changed'
    return [
      {
        ...risk,
        key: 'two',
        level: 'warning',
        message,
        remedy: 'promote a third with "skep node promote", or demote one',
      },
    ]
  }
  const missing = managers.filter(({ managerStatus }) => managerStatus?.reachability === 'unreachable')
  const left = managers.length - missing.length
  const blamed = missing.find(isDeadHost) ?? missing[0]
  if (!blamed || left - 1 > managers.length / 2) return []
  const names = listSome(missing.map(nodeName))
  const message = `${left} of ${managers.length} managers are left without ${names}: the loss of one more ends the quorum`
  const remedy = `bring ${names} back, or run "skep node demote" for what is lost and "skep node promote" for another node`
  return [{ ...risk, level: 'problem', message, remedy, nodeId: blamed.id }]
}

type Answered = NodeAnswer & { node: Node }

function clockFaults(answered: readonly Answered[]): Fault[] {
  const clocks = answered.toSorted((a, b) => a.aheadMs - b.aheadMs)
  const [first, last] = [clocks[0], clocks.at(-1)]
  if (!first || !last) return []
  const differenceMs = last.aheadMs - first.aheadMs
  if (differenceMs - first.errorMs - last.errorMs <= clockDifferenceMaxMs) return []
  const message = `the clock of ${nodeName(last.node)} is ${(differenceMs / 1000).toFixed(1)} s ahead of that of ${nodeName(first.node)}: logs are out of order, and certificates can be refused`
  return [{ code: 'clocks-differ', subject: swarmSubject, level: 'problem', message }]
}

/** Overlay networks fit their packets to the sender's device. */
function mtuFaults(answered: readonly Answered[]): Fault[] {
  const reports = answered.map(({ report }) => report).filter(({ DataPathMtu }) => DataPathMtu > 0)
  const [smallest] = reports.toSorted((a, b) => a.DataPathMtu - b.DataPathMtu)
  const larger = reports.find(({ DataPathMtu }) => DataPathMtu > (smallest?.DataPathMtu ?? 0))
  if (!smallest || !larger) return []
  const message = `${larger.Hostname} sends packets of up to ${larger.DataPathMtu} bytes, and ${smallest.Hostname} takes ${smallest.DataPathMtu}: large answers on overlay networks may never arrive`
  return [{ code: 'mtus-differ', subject: swarmSubject, level: 'problem', message }]
}
