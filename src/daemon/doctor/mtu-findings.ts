import { listSome } from '#base/list-some.js'
import type { ClusterTables, NarrowPath } from '#agent/network/tables/cluster-tables.js'
import { paddingBytes } from '#engine/network/drivers/wireguard/tunnel.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { problemCodes, type ProblemCode } from '#model/monitoring/problem-codes.js'
import { pathMtuRemedy } from '#model/networks/path-mtu.js'

const mtuCodes: readonly (string | undefined)[] = ['path-narrow', 'mtus-differ'] satisfies ProblemCode[]

export const isMtuProblem = ({ Code }: Finding): boolean => mtuCodes.includes(Code)

/** A host's own interface may be right, but "ok mtu" beside a path that loses packets would mislead. */
export function withoutPassedMtu(findings: readonly Finding[]): Finding[] {
  return findings.filter(({ Check, Level }) => Check !== 'mtu' || Level !== 'ok')
}

/** One finding for all of a host's paths that lose large packets, because one setting mends them. */
export function narrowPathFindings(
  hostname: string,
  { peers }: Pick<ClusterTables, 'peers'>,
  narrow: readonly NarrowPath[],
): Finding[] {
  if (narrow.length === 0) return []
  // WireGuard pads its packets, so the plain path gives the exact size.
  const isRounded = ({ kind, nodeId, passingMtu }: NarrowPath): boolean =>
    kind === 'wireguard' &&
    narrow.some((one) => one.kind === 'vxlan' && one.nodeId === nodeId && one.passingMtu - passingMtu < paddingBytes)
  const passingMtu = Math.min(...narrow.filter((path) => !isRounded(path)).map((path) => path.passingMtu))
  const names = [...new Set(narrow.map(({ nodeId }) => peers.get(nodeId)?.hostname ?? nodeId))].sort()
  const mtu = Math.max(...narrow.map((path) => path.mtu))
  return [
    {
      Check: problemCodes['path-narrow'].check,
      Level: 'problem',
      Message: `Large packets are lost between ${hostname} and ${listSome(names)}, so transfers may hang. The MTU is ${mtu}, but only ${passingMtu} bytes pass.`,
      Remedy: pathMtuRemedy(passingMtu),
      Code: 'path-narrow',
      // Numbers in a message are no news to the leader, but another size needs another command.
      Key: String(passingMtu),
    },
  ]
}
