import type { ProblemCode } from './problem-codes.js'
import type { SubjectJson } from './problem-json.js'
import type { FailureJson } from './failure-json.js'

/** The answer of `skep doctor` and `GET /skep/v1/doctor`. */
export interface DoctorReport {
  /** The host that was asked first. On a manager, every node that answered follows. */
  Hosts: HostReport[]
  /** Findings that only a comparison of hosts shows. Empty unless a manager was asked. */
  Between: Finding[]
  /** Findings about services. Absent unless a manager was asked. */
  Services?: Finding[]
}

export interface HostReport {
  Hostname: string
  /** Empty outside of a swarm. */
  NodeID: string
  /** The MTU of the interface to other nodes. 0 outside of a swarm. */
  DataPathMtu: number
  /** Set if its WireGuard tunnels were seen to reach other nodes. */
  HasWorkingTunnels?: boolean
  /** Only on the way from a node to the manager, which knows whether visitors need these ports. */
  ClosedPorts?: ClosedPort[]
  Findings: Finding[]
}

/** A port that a firewall of the host closes to everybody, in one IP family. */
export interface ClosedPort {
  /** Absent means TCP. */
  Protocol?: string | undefined
  Port: number
  /** The host's addresses in that family. */
  Addresses: string[]
  /** False for IPv6 on a host that has IPv4 too. */
  IsMainFamily: boolean
  Firewall: string
  /** Opens the port. */
  Command: string
}

/** The result of one check. */
export interface Finding {
  /** The name of the check: `disk`, `clocks`. */
  Check: string
  /** A `problem` stops something from working. A `warning` will, or does in rare cases. */
  Level: 'ok' | 'warning' | 'problem'
  Message: string
  /** The remedy. Absent if nothing has to be done, or the message says it. */
  Remedy?: string
  /** The failure of a task or an update that the message is about. */
  Failure?: FailureJson
  /** The kind of problem. Absent if the level is `ok`. */
  Code?: ProblemCode
  /** A node leaves it out if the finding is about the node itself. */
  Subject?: SubjectJson
  /** Tells apart a node's findings with the same code and subject, such as two ports. */
  Key?: string
  /** The services whose failures on this node it explains, such as those with data on a failed disk. */
  ServiceIDs?: string[]
  /** The other nodes that it is about, such as those that this one does not reach. */
  PeerIDs?: string[]
  /** A cause and its effects have the same number, which holds only within one report. */
  Incident?: number
  /** Set if another finding of its incident explains this one. */
  IsEffect?: boolean
  /** When the problem began, in RFC 3339. Absent unless the leader has recorded it. */
  Since?: string
}

export const findingsOf = ({ Hosts: hosts, Between: between, Services: services = [] }: DoctorReport): Finding[] => [
  ...hosts.flatMap(({ Findings: findings }) => findings),
  ...between,
  ...services,
]

/** Doctor makes these checks only on request, and only for the sites that the request selects. */
export const isAboutVisitors = ({ Check }: Finding): boolean => Check === 'name' || Check === 'visitors'

/** The first argument of skepd with which it prints a `HostReport` as JSON and ends. */
export const checkHostCommand = 'check-host'

/** The `Key` of the finding of a node that has no session with the managers. */
export const sessionKey = 'session'

/** The `Key` of the finding about a schedule that has ended, and that the swarm's backups replace once they are set up. */
export const replaceableScheduleKey = 'ended-schedule'

/** The `Key` of the finding `address-missing`. */
export const addressUse = { management: 'management', dataPath: 'data-path' } as const

/** Each node reports the end of the swarm's root, which the managers see for themselves. */
export const isAboutRoot = ({ Code }: Finding): boolean => Code === 'authority-expiring'

export function isAboutSession({ Code, Key }: Finding): boolean {
  return Code === 'membership-broken' && Key === sessionKey
}
