import { groupBy } from '#base/group.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import type { ReadTx } from '../../store/store.js'
import type { JudgedFault } from './causes.js'

/* The faults that several nodes report, each for itself, although they have one cause. */

/**
 * Every manager reports a lost quorum, both ends a broken path, and each host of a service the faults of its tasks. One
 * service may overload every host.
 */
export const sharedCodes: readonly string[] = [
  'quorum-flapping',
  'host-busy',
  'path-narrow',
  'port-blocked',
  'tunnel-down',
  'network-unencrypted',
  'logs-undelivered',
  'route-port-closed',
  'task-out-of-memory',
] satisfies ProblemCode[]

/** Sets `causeId` of the faults that are only another node's view of a fault. Those that have a cause keep it. */
export function linkSharedCauses(tx: ReadTx, faults: readonly JudgedFault[], nowMs: number): void {
  const problems = faults.filter(({ level, isPassing }) => level === 'problem' && !isPassing)
  const listUnexplained = (): JudgedFault[] =>
    problems.filter(({ code, causeId }) => sharedCodes.includes(code) && causeId === '')
  for (const fault of listUnexplained()) fault.causeId = findCauseElsewhere(fault, problems)?.id ?? ''
  const hasAlert = ({ id }: JudgedFault): number => Number(tx.get('alert', id)?.status === 'firing')
  const countPeers = ({ finding }: JudgedFault): number => finding?.PeerIDs?.length ?? 0
  const sinceMsOf = ({ id }: JudgedFault): number => tx.get('problem', id)?.sinceMs ?? nowMs
  for (const same of groupBy(listUnexplained(), keyOf).values()) {
    // The one with an alert stays the cause, or a second alert would follow. A node that reaches nobody has the firewall.
    const [first, ...others] = same.toSorted(
      (a, b) =>
        hasAlert(b) - hasAlert(a) ||
        countPeers(b) - countPeers(a) ||
        sinceMsOf(a) - sinceMsOf(b) ||
        (a.id < b.id ? -1 : 1),
    )
    for (const other of others) other.causeId = first?.id ?? ''
  }
}

/** Equal for the reports of one fault. The port of VXLAN has to be open between all hosts, so its paths are one fault. */
function keyOf(fault: JudgedFault): string {
  const { code, subject, finding } = fault
  const key = isAboutPath(fault, 'vxlan') ? '' : (finding?.Key ?? '')
  return `${code} ${subject.kind === 'node' ? '' : subject.id} ${key}`
}

const isAboutPath = ({ code, finding }: JudgedFault, kind: string): boolean =>
  code === 'port-blocked' && finding?.Key?.startsWith(`${kind}/`) === true

/** The fault of another node that this one's report is about. */
function findCauseElsewhere(fault: JudgedFault, problems: readonly JudgedFault[]): JudgedFault | undefined {
  if (fault.code === 'network-unencrypted')
    return problems.find(({ code }) => code === 'node-down' || code === 'tunnel-down')
  const isAboutProxy = fault.code === 'port-blocked' && !isAboutPath(fault, 'vxlan')
  const ofPeers = (fault.finding?.PeerIDs ?? []).map((id) =>
    problems.find(
      ({ code, nodeId }) => nodeId === id && (code === 'node-down' || (isAboutProxy && code === 'proxy-failed')),
    ),
  )
  return ofPeers.includes(undefined) ? undefined : ofPeers[0]
}
