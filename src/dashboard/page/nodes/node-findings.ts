import type { DoctorReport, Finding } from '#model/monitoring/doctor-report.js'
import type { ObjectFinding } from '#model/engine-api/swarm-changes.js'
import { isBetweenHosts } from '../overview/problem-list.js'

/** The checks between hosts that the live findings have sooner. */
const liveChecks = new Set(['nodes', 'ports', 'managers'])
const levels = ['problem', 'warning', 'ok']

/** The findings about all nodes and between them, the worst first. */
export function listSwarmFindings(live: readonly ObjectFinding[], report: DoctorReport | undefined): ObjectFinding[] {
  const between = report?.Between.filter((finding) => !liveChecks.has(finding.Check) || isUnanswered(finding)) ?? []
  return sortByLevel([...live.filter(isBetweenHosts), ...between])
}

/** The findings about one node, the worst first. */
export function listNodeFindings(
  nodeId: string,
  live: readonly ObjectFinding[],
  report: DoctorReport | undefined,
): Finding[] {
  const own = report?.Hosts.find(({ NodeID }) => NodeID === nodeId)?.Findings ?? []
  return sortByLevel([...live.filter(({ NodeID, ServiceID }) => NodeID === nodeId && ServiceID === undefined), ...own])
}

/** Without the leader's set of problems, the live findings lack this one. */
function isUnanswered({ Code }: Finding): boolean {
  return Code === 'node-silent'
}

function sortByLevel<One extends Finding>(all: One[]): One[] {
  return all.sort((a, b) => levels.indexOf(a.Level) - levels.indexOf(b.Level))
}
