import { groupBy } from '#base/group.js'
import { isDeadHost, isNodeFlapping } from '#model/hosts/outages.js'
import { explainDiskProblem } from '#model/monitoring/disk-problem.js'
import { isOpenProblem, nodeSubject, type Fault } from '#model/monitoring/problem.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { diskObstacleOf, nodeName, type Node } from '#model/node.js'
import type { ReadTx } from '../../store/store.js'
import type { JudgedFault } from './causes.js'
import type { NodeAnswers } from './node-answers.js'

/* Nodes that are neither well nor dead: their faults, and the other faults that these explain. */

/** An outage that lasts longer is news, also on a node that is known to flap. */
export const flapMaxMs = 60_000

/** What a disk that takes no writes stops. Faults that mean lost data are never hidden behind it. */
const effectsOfDisk = new Set<ProblemCode>([
  'manager-unreachable',
  'quorum-at-risk',
  'membership-broken',
  'node-silent',
  'audit-failed',
  'start-failing',
  'health-unknown',
  'service-down',
  'service-restarting',
  'job-failed',
  'volume-move',
  'backup-late',
  'host-backup-late',
  'swarm-backup-late',
  'standby-late',
])

/** A host may be busy for days, so it explains only failures that show its shortage. By the key of `host-busy`. */
const signsOfPressure: Record<string, RegExp> = {
  cpu: /health check/,
  memory: /out of memory|ENOMEM|cannot allocate memory/i,
  pids: /EAGAIN|resource temporarily unavailable/i,
}

/** The faults that the records of nodes show, which also holds for those that cannot be asked. */
export function halfBrokenFaults(nodes: readonly Node[], answers: NodeAnswers, nowMs: number): Fault[] {
  const faults: Fault[] = []
  for (const node of nodes) {
    const [diskProblem, timesMs] = [node.description?.diskProblem, node.outages?.timesMs]
    if (diskProblem === undefined && timesMs === undefined) continue
    const name = nodeName(node)
    const place = { subject: nodeSubject(node), nodeId: node.id, level: 'problem' } as const
    const answer = answers.get(node.id)
    const isReported = typeof answer === 'object' && answer.report.Findings.some(({ Code }) => Code === 'disk-failed')
    if (diskProblem !== undefined && !isReported) {
      const { message, remedy } = explainDiskProblem(diskProblem, name)
      faults.push({ ...place, code: 'disk-failed', message: `${name}: ${message}`, remedy })
    }
    if (timesMs && isNodeFlapping(node, nowMs) && node.spec.availability !== 'drain') {
      const message = `${name} keeps dropping out. It was lost at least three times since ${describeTime(timesMs.at(-3) ?? 0)}.`
      const remedy = `Check its network link and power, or run "skep node update --availability drain ${name}".`
      faults.push({ ...place, code: 'node-flapping', message, remedy })
    }
  }
  return faults
}

/** The texts of `node-silent` for a node whose last answer was that it is busy. */
export function explainSilence(tx: ReadTx, { message, nodeId }: Fault): Pick<Fault, 'message' | 'remedy'> {
  const busy = tx.byIdPrefix('problem', `host-busy/${nodeId}/`, Infinity).find(isOpenProblem)
  return busy ? { message: `${message} ${busy.message.replace(/^\S+: /, '')}`, remedy: busy.remedy } : { message }
}

/** Pairs of a fault and the one that explains it. A cause that has a cause itself is listed with that first. */
export function findHalfBrokenCauses(
  tx: ReadTx,
  faults: readonly JudgedFault[],
  nowMs: number,
): [effect: JudgedFault, cause: JudgedFault][] {
  const lasting = faults.filter(({ isPassing }) => !isPassing)
  const pairs: [JudgedFault, JudgedFault][] = []
  const byNode = groupBy(lasting, (fault) => fault.nodeId || lastCrashNodeOf(tx, fault))
  for (const [nodeId = '', ofNode] of byNode) {
    const node = ofNode.length > 1 ? tx.get('node', nodeId) : undefined
    if (!node) continue
    for (const fault of ofNode) {
      const cause = findCause(node, fault, ofNode, nowMs)
      if (cause && cause !== fault) pairs.push([fault, cause])
    }
  }
  // All managers notice a lost quorum, and one load may fill all hosts. The oldest problem stands for the others.
  const explained = new Set(pairs.map(([effect]) => effect))
  const shared = lasting.filter(
    (fault) =>
      ['quorum-flapping', 'host-busy'].includes(fault.code) && fault.level === 'problem' && !explained.has(fault),
  )
  const hasAlert = ({ id }: JudgedFault): number => Number(tx.get('alert', id)?.status === 'firing')
  const sinceMsOf = ({ id }: JudgedFault): number => tx.get('problem', id)?.sinceMs ?? nowMs
  for (const same of groupBy(shared, ({ code, key }) => `${code}/${key}`).values()) {
    const [first, ...others] = same.toSorted(
      (a, b) => hasAlert(b) - hasAlert(a) || sinceMsOf(a) - sinceMsOf(b) || (a.id < b.id ? -1 : 1),
    )
    if (first) pairs.unshift(...others.map((other): [JudgedFault, JudgedFault] => [other, first]))
  }
  return pairs
}

function findCause(
  node: Node,
  fault: JudgedFault,
  ofNode: readonly JudgedFault[],
  nowMs: number,
): JudgedFault | undefined {
  const find = (wanted: ProblemCode): JudgedFault | undefined =>
    ofNode.find(({ code, level }) => code === wanted && level === 'problem')
  const { code, message } = fault
  if (code === 'node-down') {
    const isYoung = nowMs - (node.outages?.timesMs.at(-1) ?? 0) < flapMaxMs
    return find('disk-failed') ?? (isYoung ? find('node-flapping') : undefined)
  }
  if (code === 'quorum-flapping') return find('node-flapping')
  if (isDeadHost(node)) return undefined
  const disk = find('disk-failed') ?? (diskObstacleOf(node) === undefined ? undefined : find('disk-filling'))
  if (disk && effectsOfDisk.has(code)) return disk
  if (!['health-unknown', 'start-failing', 'service-down', 'service-restarting', 'job-failed'].includes(code))
    return undefined
  return ofNode.find(
    (busy) =>
      busy.code === 'host-busy' &&
      busy.level === 'problem' &&
      (code === 'health-unknown' ||
        (Object.hasOwn(signsOfPressure, busy.key ?? '') && signsOfPressure[busy.key ?? '']?.test(message))),
  )
}

/** A service's fault names no node while its tasks fail on one that takes them. */
function lastCrashNodeOf(tx: ReadTx, { subject, code, message }: Fault): string | undefined {
  if (subject.kind !== 'service' || !['service-down', 'service-restarting', 'job-failed'].includes(code))
    return undefined
  const node = tx.get('node', tx.get('serviceRestarts', subject.id)?.recent.at(-1)?.nodeId ?? '')
  return node && new RegExp(` on ${nodeName(node).replaceAll(/\W/g, '\\$&')}[. ]`).test(message) ? node.id : undefined
}
