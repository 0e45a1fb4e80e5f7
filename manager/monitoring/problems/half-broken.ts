import { groupBy } from '#base/group.js'
import { isDeadHost, isNodeFlapping } from '#model/hosts/outages.js'
import { explainDiskProblem } from '#model/monitoring/disk-problem.js'
import { isOpenProblem, nodeSubject, type Fault } from '#model/monitoring/problem.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { diskFaultOf, diskObstacleOf, nodeName, referenceTo, type Node } from '#model/node.js'
import { isWanted } from '#model/task.js'
import { hasKind, outputOf } from '#model/monitoring/failure.js'
import { splitHostProblem } from '#model/monitoring/host-problem.js'
import type { ReadTx } from '../../store/store.js'
import type { JudgedFault } from './causes.js'
import type { NodeAnswers } from './node-answers.js'

/* The faults of nodes with a failed disk, a link that keeps dropping or too much load, and the faults that these cause. */

/** `node-flapping` covers an outage for this long. A longer outage gets its own `node-down` alert. */
export const flapMaxMs = 60_000

/** The faults that a full or failed data directory causes on its node. Faults that mean lost data keep their own alert. */
const effectsOfDisk = new Set<ProblemCode>([
  'manager-unreachable',
  'quorum-at-risk',
  'quorum-flapping',
  'membership-broken',
  'node-silent',
  'audit-failed',
  'start-failing',
  'health-unknown',
  'proxy-failed',
  'network-damaged',
  'route-port-closed',
  'route-failing',
  'database-not-saved',
  'service-down',
  'service-restarting',
  'job-failed',
  'volume-move',
  'backup-late',
  'host-backup-late',
  'swarm-backup-late',
  'standby-late',
])

/** The program without which a node has this fault. */
const programsByFault: Partial<Record<ProblemCode, string>> = { 'proxy-failed': 'haproxy', 'standby-late': 'rsync' }

/** The faults of a service whose tasks fail. */
const taskFailures: readonly ProblemCode[] = ['service-down', 'service-restarting', 'job-failed']

/**
 * Whether a shortage of this resource of `host-busy` has caused the fault. A host may be busy for days, so other failures
 * there keep their own alert. The patterns are the kernel's errors.
 */
function isSignOfPressure(resource: string | undefined, { message, failure }: Fault): boolean {
  const text = `${message} ${outputOf(failure) ?? ''}`
  if (resource === 'cpu') return hasKind(failure, 'unhealthy')
  if (resource === 'memory') return hasKind(failure, 'out-of-memory') || /ENOMEM|cannot allocate memory/i.test(text)
  return resource === 'pids' && /EAGAIN|resource temporarily unavailable/i.test(text)
}

/** Finds failed disks and flapping links in the nodes' records, so it also works for nodes that do not answer. */
export function halfBrokenFaults(nodes: readonly Node[], answers: NodeAnswers, nowMs: number): Fault[] {
  const faults: Fault[] = []
  for (const node of nodes) {
    const [diskProblem, timesMs] = [diskFaultOf(node), node.outages?.timesMs]
    if (diskProblem === undefined && timesMs === undefined) continue
    const name = nodeName(node)
    const place = { subject: nodeSubject(node), nodeId: node.id, level: 'problem' } as const
    const answer = answers.get(node.id)
    const isReported = typeof answer === 'object' && answer.report.Findings.some(({ Code }) => Code === 'disk-failed')
    if (diskProblem !== undefined && !isReported) {
      const { message, remedy } = explainDiskProblem(diskProblem, referenceTo(node, nodes))
      faults.push({ ...place, code: 'disk-failed', message: `${name}: ${message}`, remedy })
    }
    if (timesMs && isNodeFlapping(node, nowMs) && node.spec.availability !== 'drain') {
      const message = `${name} keeps dropping out. It was lost at least three times since ${describeTime(timesMs.at(-3) ?? 0)}.`
      const remedy = `Check its network link and power, or run "skep node update --availability drain ${referenceTo(node, nodes)}".`
      faults.push({ ...place, code: 'node-flapping', message, remedy })
    }
  }
  return faults
}

/** Adds the likely reason and its remedy to `node-silent`, if the node was busy when it last answered. */
export function explainSilence(tx: ReadTx, { message, nodeId }: Fault): Pick<Fault, 'message' | 'remedy'> {
  const busy = tx.byIdPrefix('problem', `host-busy/${nodeId}/`, Infinity).find(isOpenProblem)
  return busy ? { message: `${message} ${splitHostProblem(busy.message).text}`, remedy: busy.remedy } : { message }
}

/** Pairs each fault with its cause. If A causes B and B causes C, the pair of B and A comes before that of C and B. */
export function findHalfBrokenCauses(
  tx: ReadTx,
  faults: readonly JudgedFault[],
  nowMs: number,
): [effect: JudgedFault, cause: JudgedFault][] {
  const lasting = faults.filter(({ isPassing }) => !isPassing)
  const pairs: [JudgedFault, JudgedFault][] = []
  const byNode = groupBy(lasting, (fault) => placeOf(tx, fault))
  for (const [nodeId = '', ofNode] of byNode) {
    const node = ofNode.length > 1 ? tx.get('node', nodeId) : undefined
    if (!node) continue
    for (const fault of ofNode) {
      const cause = findCause(node, fault, ofNode, nowMs)
      if (cause && cause !== fault) pairs.push([fault, cause])
    }
  }
  const explained = new Set(pairs.map(([effect]) => effect))
  pairs.push(
    ...findDataDiskCauses(
      tx,
      lasting.filter((fault) => !explained.has(fault)),
    ),
  )
  return pairs
}

/** The node on which a fault arises. Failed requests have one only if all tasks of their service run there. */
function placeOf(tx: ReadTx, fault: Fault): string | undefined {
  if (fault.nodeId) return fault.nodeId
  return fault.code === 'route-failing' ? onlyNodeOf(tx, fault.subject.id) : lastCrashNodeOf(tx, fault)
}

/** Pairs the faults of services with the full or failed disk that has their data, if they fail on that disk's node. */
function findDataDiskCauses(tx: ReadTx, faults: readonly JudgedFault[]): [JudgedFault, JudgedFault][] {
  const disks = faults.filter(({ level, finding }) => level === 'problem' && finding?.ServiceIDs)
  return faults.flatMap((fault): [JudgedFault, JudgedFault][] => {
    if (disks.length === 0 || (fault.code !== 'route-failing' && !taskFailures.includes(fault.code))) return []
    const serviceId = fault.subject.id
    const nodeId = fault.nodeId || lastCrashNodeOf(tx, fault) || onlyNodeOf(tx, serviceId)
    const disk = disks.find((one) => one.nodeId === nodeId && one.finding?.ServiceIDs?.includes(serviceId))
    return disk ? [[fault, disk]] : []
  })
}

/** The node of all current tasks of a service. Undefined if they are on several. */
function onlyNodeOf(tx: ReadTx, serviceId: string): string | undefined {
  const nodeIds = new Set(
    tx
      .tasksByService(serviceId)
      .filter(isWanted)
      .map(({ nodeId }) => nodeId),
  )
  return nodeIds.size === 1 ? [...nodeIds][0] : undefined
}

/** The cause of a fault among the faults of its node. */
function findCause(
  node: Node,
  fault: JudgedFault,
  ofNode: readonly JudgedFault[],
  nowMs: number,
): JudgedFault | undefined {
  const find = (wanted: ProblemCode): JudgedFault | undefined =>
    ofNode.find(({ code, level }) => code === wanted && level === 'problem')
  const { code } = fault
  if (code === 'node-down') {
    const isYoung = nowMs - (node.outages?.timesMs.at(-1) ?? 0) < flapMaxMs
    return find('disk-failed') ?? (isYoung ? find('node-flapping') : undefined)
  }
  if (code === 'quorum-flapping' && find('node-flapping')) return find('node-flapping')
  if (isDeadHost(node)) return undefined
  const disk = find('disk-failed') ?? (diskObstacleOf(node) === undefined ? undefined : find('disk-filling'))
  if (disk && effectsOfDisk.has(code)) return disk
  const program = programsByFault[code]
  if (program)
    return ofNode.find((one) => one.code === 'program-missing' && one.level === 'problem' && one.key === program)
  if (!['health-unknown', 'start-failing', ...taskFailures].includes(code)) return undefined
  return ofNode.find(
    (busy) =>
      busy.code === 'host-busy' &&
      busy.level === 'problem' &&
      (code === 'health-unknown' || isSignOfPressure(busy.key, fault)),
  )
}

/**
 * The node on which a service's tasks crash. Such a fault has no `nodeId`, so this takes the node of the last restart,
 * provided that the fault is about a task there.
 */
function lastCrashNodeOf(tx: ReadTx, { subject, code, taskNodeId }: Fault): string | undefined {
  if (subject.kind !== 'service' || !taskFailures.includes(code)) return undefined
  return tx.get('serviceRestarts', subject.id)?.recent.at(-1)?.nodeId === taskNodeId ? taskNodeId : undefined
}
