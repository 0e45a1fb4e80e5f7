/* Before 0.7, published ports passed the firewall of their host. These are the ones that an upgrade closes. */
import { messageOf } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { describeOpening, findGuardedPorts, type InputFilter } from '#model/firewall/closed-ports.js'
import { servedPortOf, type Entrance } from '#model/firewall/port-gaps.js'
import type { OpenPort } from '#model/monitoring/open-ports.js'
import { isLoopback } from '#model/networks/port-access.js'
import type { Protocol } from '#model/service.js'
import { readInputRules } from '../../../hosts/input-rules.js'
import type { Target } from './survey.js'

export const obeysFirewallSince = '0.7.0'

export interface ClosingPort {
  host: string
  /** The service or container. */
  user: string
  isService: boolean
  /** What happens to the port, and how to keep it open. */
  text: string
}

export async function listClosingPorts({ name, id, host, facts }: Target): Promise<ClosingPort[]> {
  const { Hosts } = await host.api.system.openPorts()
  const ports = (Hosts.find(({ NodeID }) => NodeID === id)?.Ports ?? []).filter(
    ({ Kind, Address }) => (Kind === 'ingress' || Kind === 'published') && !isLoopback(Address),
  )
  if (ports.length === 0) return []
  const entrances = facts.addresses.map(({ device, ip }) => ({ device, address: ip }))
  return findClosingPorts(name, ports, entrances, await readInputRules(host).catch(messageOf))
}

/** `filters` is the reason if they cannot be read. */
export function findClosingPorts(
  host: string,
  ports: readonly OpenPort[],
  entrances: readonly Entrance[],
  filters: readonly InputFilter[] | string,
): ClosingPort[] {
  const describe = (same: readonly OpenPort[], port: string): string[] => {
    if (typeof filters === 'string') return [`${port} may close, because the firewall cannot be read (${filters})`]
    const served = same.map(({ Protocol, Address, Port }) =>
      servedPortOf({ protocol: Protocol as Protocol, address: Address, port: Port }),
    )
    // skepd relays the IPv6 clients of most containers, so the firewall has them already.
    const guarded = findGuardedPorts(filters, served, entrances).filter(
      ({ isMainFamily }) => isMainFamily || same[0]?.Kind === 'ingress',
    )
    const main = guarded.filter(({ isMainFamily }) => isMainFamily)
    return (main.length > 0 ? main : guarded).map(({ firewall, command, admits, isMainFamily }) => {
      const extent = `${admits === 'some' ? ' to some clients' : ''}${isMainFamily ? '' : ' over IPv6'}`
      const opening = describeOpening({ Firewall: firewall, Command: command }, host)
      return `${port} will close${extent}, because it then obeys ${firewall}. To keep it open, run ${opening}`
    })
  }
  return [...groupBy(ports, ({ Name, Port, Protocol }) => `port ${Port}/${Protocol} of ${Name}`)].flatMap(
    ([port, same]) =>
      describe(same, port).map((text) => ({ host, user: same[0]?.Name ?? '', isService: !!same[0]?.ServiceID, text })),
  )
}
