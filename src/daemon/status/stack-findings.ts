import { isAboutVisitors, type DoctorReport } from '#model/monitoring/doctor-report.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import type { StatusFinding } from '#model/monitoring/status-report.js'

/** The objects of a stack, and the nodes that it needs. */
export interface StackParts {
  name: string
  /** Backups that fail together are one problem of the swarm, which then affects this stack. */
  hasLateBackup?: boolean
  serviceIds: ReadonlySet<string>
  volumes: ReadonlySet<string>
  /** The names of its routes, and those names with their paths. */
  routes: ReadonlySet<string>
  /** Its published ports, as `portName` writes them. */
  ports: ReadonlySet<string>
  containerNames: ReadonlySet<string>
  /** The nodes of its tasks and its data. The id of a host without a swarm is empty. */
  nodeIds: ReadonlySet<string>
}

/** These problems of a host or of the swarm harm no stack. */
const unrelatedCodes: readonly string[] = [
  'alert-failed',
  'api-port-failed',
  'audit-failed',
  'host-backup-late',
  'key-expiring',
  'swarm-backup-late',
] satisfies ProblemCode[]

/** Every node takes visitors, so these problems of any node affect a stack with sites. */
const entranceCodes: readonly string[] = [
  'firewall-drops',
  'network-damaged',
  'network-unencrypted',
  'node-impaired',
  'path-narrow',
  'port-blocked',
  'tunnel-down',
] satisfies ProblemCode[]

/** The report's problems, and then its warnings. With `parts`, only those that affect that stack. */
export function selectFindings({ Hosts, Between, Services = [] }: DoctorReport, parts?: StackParts): StatusFinding[] {
  const all: { finding: StatusFinding; nodeId?: string }[] = [
    ...Between.map((finding) => ({ finding })),
    ...Hosts.flatMap(({ Hostname, NodeID: nodeId, Findings }) =>
      Findings.map((finding) => ({ finding: { ...finding, Hostname }, nodeId })),
    ),
    ...Services.map((finding) => ({ finding })),
  ]
  const found = all.filter(({ finding, nodeId }) => !parts || affects(parts, finding, nodeId)).map((one) => one.finding)
  return ['problem', 'warning'].flatMap((level) => found.filter(({ Level }) => Level === level))
}

/** Whether a problem is about the stack itself, and not about a host or the swarm, which many stacks share. */
export const hasOwnProblem = (parts: StackParts, findings: readonly StatusFinding[]): boolean =>
  findings.some((finding) => finding.Level === 'problem' && isAbout(parts, finding) === true)

/** Undefined for a finding about a host or the swarm. */
function isAbout(parts: StackParts, finding: StatusFinding): boolean | undefined {
  const { Code, Subject, Key = '', ServiceIDs = [] } = finding
  if (ServiceIDs.some((id) => parts.serviceIds.has(id))) return true
  const { Kind: kind, ID: id = '' } = Subject ?? {}
  if (Code === 'volume-kept-aside') return Key === parts.name
  if (kind === 'stack') return id === parts.name
  if (kind === 'service') return parts.serviceIds.has(id)
  if (kind === 'volume') return parts.volumes.has(id)
  if (kind === 'route') return parts.routes.has(id)
  if (Code === 'backup-late') return parts.hasLateBackup === true
  if (Code === 'copy-pause-long') return parts.volumes.has(Key)
  if (Code === 'port-taken') return parts.ports.has(Key)
  if (Code === 'container-restarting') return parts.containerNames.has(Key)
  if (Code === 'start-failing' && Key.startsWith('container'))
    return parts.containerNames.has(Key.replace('container/', ''))
  return undefined
}

function affects(parts: StackParts, finding: StatusFinding, hostId: string | undefined): boolean {
  const { Level, Code = 'host-fault', Subject } = finding
  // Doctor has followed only the visitors of this stack.
  const isOwn = isAboutVisitors(finding) || isAbout(parts, finding)
  if (isOwn !== undefined) return isOwn
  if (Level !== 'problem' || unrelatedCodes.includes(Code)) return false
  if (Code === 'proxy-failed') return parts.routes.size > 0
  const nodeId = Subject?.Kind === 'node' ? (Subject.ID ?? '') : hostId
  if (nodeId === undefined) return parts.serviceIds.size > 0
  return parts.nodeIds.has(nodeId) || (entranceCodes.includes(Code) && parts.routes.size + parts.ports.size > 0)
}
