import { humanDuration } from '#base/human-duration.js'
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { defaults } from '#model/defaults.js'
import { nodeName, referenceTo, restartEffect, type Node } from '#model/node.js'
import { nodeSubject, swarmSubject, type Fault } from '#model/monitoring/problem.js'
import { isRebooting, rebootLabel, rebootMarkOf } from '#model/hosts/reboot.js'
import { isDeadHost } from '#model/hosts/outages.js'
import { answerWaitMaxMs } from '#model/questions/question.js'
import { explainOutdated, isOutdated, oldestRelease, outdatedRemedy, runsAtLeast } from '#model/release.js'
import { defaultDataPath, describeDataPathFault, type DataPathFacts } from './data-path-fault.js'
import { mtuFaults } from './mtu-faults.js'
import { noAnswer, type NodeAnswer, type NodeAnswers } from './node-answers.js'

/** Logs of services are sorted by time, and certificates have a first minute. */
const clockDifferenceMaxMs = 1_000

/** The faults that the managers see in nodes, and those that a comparison of the nodes shows. */
export function faultsBetweenHosts(
  nodes: readonly Node[],
  answers: NodeAnswers,
  dataPath: DataPathFacts = defaultDataPath,
  needed: string = oldestRelease,
): Fault[] {
  const ofManagers = new Set(nodes.flatMap(({ managerStatus }) => managerStatus?.address.split(':').at(-1) ?? []))
  const managerPorts = [...ofManagers].sort().join(' and ') || `${defaults.remoteApiPort}`
  const answered = nodes.flatMap((node) => {
    const answer = answers.get(node.id)
    return typeof answer === 'object' ? [{ node, ...answer }] : []
  })
  return [
    ...nodes.flatMap((node) => nodeFaults(node, nodes, answers.get(node.id), { managerPorts, dataPath, needed })),
    ...nodes.flatMap((node) => rebootFaults(node, nodes)),
    ...quorumFaults(nodes),
    ...clockFaults(answered),
    ...mtuFaults(answered, dataPath.mtu),
  ]
}

function nodeFaults(
  node: Node,
  nodes: readonly Node[],
  answer: NodeAnswer | string | undefined,
  { managerPorts, dataPath, needed }: { managerPorts: string; dataPath: DataPathFacts; needed: string },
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
  if (isDeadHost(node) ? status.cause === 'outdated' : isOutdated(node)) {
    const message = `${explainOutdated(name, node.description?.engineVersion ?? '')}. Its containers keep running, but it gets no changes.`
    return [fault('node-outdated', 'problem', message, { remedy: asSentence(outdatedRemedy) })]
  }
  // The nodes from a swarm's backup have no address, and do not know the new managers.
  if (status.state === 'down' && status.address === '') {
    const removal = `run "skep node rm ${referenceTo(node, nodes)}"`
    const remedy = nodes.some((other) => other.status.state === 'ready' && nodeName(other) === name)
      ? `If the new node ${name} is the same host, or the former host is gone, ${removal}.`
      : `Run "skep swarm join MANAGER" there. If the host is gone, ${removal}.`
    return [fault('node-down', 'problem', `${name} is down.`, { remedy })]
  }
  if (isDeadHost(node)) {
    const remedy = `Start skepd there, and check that it can reach the managers on port ${managerPorts}/tcp. If it hangs, as with a frozen disk, turn the host off and fail over.`
    return [fault('node-down', 'problem', `${name} (${status.address}) is down.`, { remedy })]
  }
  if (status.state === 'disconnected') {
    const effect = asSentence(restartEffect)
    return [fault('node-away', 'warning', `skepd on ${name} is stopped or restarting. ${effect}`)]
  }
  const found: Fault[] = []
  if (typeof answer === 'string') found.push(fault('node-silent', 'warning', describeSilence(node, answer)))
  // After an election, each node is unknown until it has a session again, or is found to be down.
  if (status.state === 'unknown')
    found.push(fault('node-away', 'warning', `${name} has not reported to the leader yet.`, { isPassing: true }))
  else if (status.message !== '') {
    const { level, message, remedy } = describeDataPathFault(node, answer, dataPath)
    found.push(fault('node-impaired', level, message, { remedy }))
  }
  if (managerStatus && node.description && !runsAtLeast(node, needed)) {
    const message = `The manager on ${name} does not start. It runs skep ${node.description.engineVersion}, but the other managers have been upgraded to ${needed}.`
    const remedy = `Install skep ${needed} there, or make it a worker with "skep node demote ${referenceTo(node, nodes)}".`
    found.push(fault('manager-outdated', 'problem', message, { remedy }))
  } else if (managerStatus?.reachability === 'unreachable') {
    const message = `The other managers cannot reach ${name} at ${managerStatus.address}.`
    const remedy = `Open port ${managerStatus.address.split(':').at(-1)}/tcp between the managers.`
    found.push(fault('manager-unreachable', 'problem', message, { remedy }))
  }
  return found
}

function describeSilence(node: Node, error: string): string {
  const name = nodeName(node)
  if (error === noAnswer) return `${name} has not answered for ${answerWaitMaxMs / 1000} s.`
  return `${name} cannot be checked. ${asSentence(error.replaceAll(`node ${node.id}`, name))}`
}

/** The command silences a node while it works on it, so an alert means that it has ended too early. */
function rebootFaults(node: Node, nodes: readonly Node[]): Fault[] {
  const mark = rebootMarkOf(node.spec.labels)
  if (!mark) return []
  const hasTurn = isRebooting(node)
  const cancel = `skep node update ${hasTurn ? `--availability ${mark.restore} ` : ''}--label-rm ${rebootLabel} ${referenceTo(node, nodes)}`
  return [
    {
      code: 'reboot-unfinished',
      level: hasTurn ? 'problem' : 'warning',
      message: `${nodeName(node)} ${hasTurn ? 'takes no tasks until it has rebooted' : 'waits for its turn to reboot'}.`,
      remedy: `If "skep node reboot" has ended, run it again. To cancel, run "${cancel}".`,
      subject: nodeSubject(node),
      nodeId: node.id,
    },
  ]
}

function quorumFaults(nodes: readonly Node[]): Fault[] {
  const risk = { code: 'quorum-at-risk', subject: swarmSubject } as const
  const managers = nodes.filter(({ managerStatus }) => managerStatus !== undefined)
  if (managers.length === 2) {
    const message = 'The swarm has two managers, so it loses its quorum if either one fails.'
    return [
      {
        ...risk,
        key: 'two',
        level: 'warning',
        message,
        remedy: 'Add a third manager with "skep node promote NODE".',
      },
    ]
  }
  const missing = managers.filter(({ managerStatus }) => managerStatus?.reachability === 'unreachable')
  const left = managers.length - missing.length
  const blamed = missing.find(isDeadHost) ?? missing[0]
  if (!blamed || left - 1 > managers.length / 2) return []
  const names = listSome(missing.map(nodeName))
  const message = `The swarm loses its quorum if one more manager fails. Without ${names}, ${left} of ${managers.length} are left.`
  const remedy = `Bring ${names} back. If ${nodeName(blamed)} is gone for good, replace it with "skep node demote ${referenceTo(blamed, nodes)}" and "skep node promote NODE".`
  return [{ ...risk, level: 'problem', message, remedy, nodeId: blamed.id }]
}

type Answered = NodeAnswer & { node: Node }

function clockFaults(answered: readonly Answered[]): Fault[] {
  const clocks = answered.toSorted((a, b) => a.aheadMs - b.aheadMs)
  const [first, last] = [clocks[0], clocks.at(-1)]
  if (!first || !last) return []
  const differenceMs = last.aheadMs - first.aheadMs
  if (differenceMs - first.errorMs - last.errorMs <= clockDifferenceMaxMs) return []
  const amount = differenceMs < 2 * 3_600_000 ? `${(differenceMs / 1000).toFixed(1)} s` : humanDuration(differenceMs)
  const message = `The clock of ${nodeName(last.node)} is ${amount} ahead of ${nodeName(first.node)}. Logs are out of order, and certificates may be rejected.`
  return [{ code: 'clocks-differ', subject: swarmSubject, level: 'problem', message }]
}
