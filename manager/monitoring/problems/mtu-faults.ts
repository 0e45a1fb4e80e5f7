import { listSome } from '#base/list-some.js'
import type { HostReport } from '#model/monitoring/doctor-report.js'
import { swarmSubject, type Fault } from '#model/monitoring/problem.js'
import { effectiveMtu, pathMtuFeature, pathMtuRemedy } from '#model/networks/path-mtu.js'
import type { Node } from '#model/node.js'
import { runsAtLeast } from '#model/release.js'

/** The largest packet that a node sends to others. Older releases do not know the swarm's setting. */
export function pathMtuOf(node: Node | undefined, { DataPathMtu }: HostReport, setting: number | undefined): number {
  return node && runsAtLeast(node, pathMtuFeature.since) ? effectiveMtu(DataPathMtu, setting) : DataPathMtu
}

/** Each node fits the packets of overlay networks to its own MTU, and drops larger ones. */
export function mtuFaults(
  answered: readonly { node: Node; report: HostReport }[],
  setting: number | undefined,
): Fault[] {
  const hosts = answered
    .map(({ node, report }) => ({ name: report.Hostname, mtu: pathMtuOf(node, report, setting) }))
    .filter(({ mtu }) => mtu > 0)
  const [smallest] = hosts.toSorted((a, b) => a.mtu - b.mtu)
  const larger = hosts.find(({ mtu }) => mtu > (smallest?.mtu ?? 0))
  if (!smallest || !larger) return []
  const fault = { code: 'mtus-differ', subject: swarmSubject, level: 'problem' } as const
  const effect = 'Large packets on overlay networks may be dropped.'
  const outdated = hosts.flatMap(({ name, mtu }) => (setting && mtu > setting ? [name] : []))
  if (outdated.length > 0) {
    const message = `The swarm's MTU of ${setting} waits for skep ${pathMtuFeature.since} on ${listSome(outdated.sort())}. ${effect}`
    return [{ ...fault, message, remedy: 'Run "skep swarm upgrade".' }]
  }
  const message = `The MTU is ${larger.mtu} on ${larger.name}, but ${smallest.mtu} on ${smallest.name}. ${effect}`
  return [{ ...fault, message, remedy: pathMtuRemedy(smallest.mtu) }]
}
