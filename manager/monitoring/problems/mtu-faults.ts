import type { HostReport } from '#model/monitoring/doctor-report.js'
import { swarmSubject, type Fault } from '#model/monitoring/problem.js'
import { effectiveMtu, pathMtuRemedy } from '#model/networks/path-mtu.js'

/** Each node fits the packets of overlay networks to its own MTU, and drops larger ones. */
export function mtuFaults(answered: readonly { report: HostReport }[], setting: number | undefined): Fault[] {
  const hosts = answered
    .map(({ report }) => ({ name: report.Hostname, mtu: effectiveMtu(report.DataPathMtu, setting) }))
    .filter(({ mtu }) => mtu > 0)
  const [smallest] = hosts.toSorted((a, b) => a.mtu - b.mtu)
  const larger = hosts.find(({ mtu }) => mtu > (smallest?.mtu ?? 0))
  if (!smallest || !larger) return []
  const message = `The MTU is ${larger.mtu} on ${larger.name}, but ${smallest.mtu} on ${smallest.name}. Large packets on overlay networks may be dropped.`
  return [
    { code: 'mtus-differ', subject: swarmSubject, level: 'problem', message, remedy: pathMtuRemedy(smallest.mtu) },
  ]
}
