import { groupBy } from '#base/group.js'
import { anyAddress, familyOf, type Family } from '#base/ip-family.js'
import type { PortClaim } from '../hosts/port-holder.js'
import type { Protocol } from '../service.js'
import { hasUsersRules, isUsersJump, rulesOf, usersChain, type FilterTable } from './filter-table.js'
import { judgePacket, namesTargetPort, type StrangersPacket, type Verdict } from './filter-verdict.js'

/** A port that this host opens to everybody, in one family. */
export interface ServedPort {
  protocol: Protocol
  port: number
  /** `0.0.0.0` or `::` for all addresses of the host. */
  hostIp: string
  /** Only connections that the kernel forwards pass the chain FORWARD. Those of a relay or the proxy end on the host. */
  carrier: 'kernel' | 'relay' | 'proxy'
  /** Where they go. The address and the device are empty if they are not known. */
  target: { address: string; port: number; device: string }
}

/** A port of which only the host's end is known. */
export function servedPortOf({ protocol, address, port }: PortClaim): ServedPort {
  return { protocol, port, hostIp: address, carrier: 'kernel', target: { address: '', port, device: '' } }
}

/** An address at which clients reach the host. */
export interface Entrance {
  device: string
  address: string
}

export interface FamilyTable {
  family: Family
  table: FilterTable
}

/** A port that the administrator's chain is meant to close, and that strangers reach all the same. */
export interface PortGap {
  open: ServedPort
  device: string
  cause: 'other-family' | 'not-forwarded' | 'accepted-earlier' | 'translated-port'
}

/** Compares what the rules in DOCKER-USER say about these ports with what happens to a stranger's connection. */
export function findPortGaps(
  tables: readonly FamilyTable[],
  ports: readonly ServedPort[],
  entrances: readonly Entrance[],
): PortGap[] {
  const ruled = tables.filter(({ table }) => hasUsersRules(table))
  if (ruled.length === 0) return []
  const devices = [...groupBy(entrances, ({ device }) => device).values()]
  const targetPorts = new Set(ports.map(({ protocol, target }) => `${target.port}/${protocol}`))
  return [...groupBy(ports, ({ protocol, port }) => `${port}/${protocol}`)].flatMap(([name, sockets]) => {
    for (const addresses of devices) {
      const gap = findGap(tables, waysOf(sockets, addresses), targetPorts.has(name))
      if (gap) return [gap]
    }
    return []
  })
}

/** How a port is reached by one device. */
export interface Way {
  open: ServedPort
  family: Family
  device: string
  /** The host's address. */
  address: string
}

export function waysOf(sockets: readonly ServedPort[], addresses: readonly Entrance[]): Way[] {
  return sockets.flatMap((open) => {
    const family = familyOf(open.hostIp)
    const isWildcard = open.hostIp === anyAddress[family]
    const entrance = addresses.find(({ address }) =>
      isWildcard ? familyOf(address) === family : address === open.hostIp,
    )
    return entrance ? [{ open, family, ...entrance }] : []
  })
}

/** `isTargetPort` tells whether some container has the published number as its own port, which a rule may then mean. */
function findGap(tables: readonly FamilyTable[], ways: readonly Way[], isTargetPort: boolean): PortGap | undefined {
  const tablesOf = (way: Way): FilterTable[] =>
    tables.flatMap(({ family, table }) => (family === way.family ? [table] : []))
  const closing = (way: Way): FilterTable[] => tablesOf(way).filter((table) => isMeantClosed(table, way))
  const gapAt = ({ open, device }: Way, cause: PortGap['cause']): PortGap => ({ open, device, cause })
  if (!ways.some((way) => closing(way).length > 0)) {
    const isMeant = (way: Way): boolean =>
      tablesOf(way).some((table) => {
        const drop = dropOf(table, forwarded(way, way.open.port))
        return drop && namesTargetPort(drop.rule)
      })
    const way = isTargetPort ? undefined : ways.find(isMeant)
    return way && gapAt(way, 'translated-port')
  }
  for (const way of ways) {
    if (way.open.carrier !== 'kernel') {
      if (!tablesOf(way).some((table) => closesInput(table, way))) return gapAt(way, 'not-forwarded')
    } else if (closing(way).length === 0) return gapAt(way, 'other-family')
    else if (closing(way).every((table) => isAcceptedEarlier(table, way))) return gapAt(way, 'accepted-earlier')
  }
  return undefined
}

function forwarded(
  { open: { protocol, port, target }, device, address }: Way,
  targetPort = target.port,
): StrangersPacket {
  return {
    protocol,
    input: device,
    original: { address, port },
    destination: { address: target.address, port: targetPort },
    output: target.device,
  }
}

function dropOf(table: FilterTable, packet: StrangersPacket): Verdict | undefined {
  const verdict = judgePacket(table, rulesOf(table, usersChain), packet)
  return verdict?.passes === false ? verdict : undefined
}

function isAcceptedEarlier(table: FilterTable, way: Way): boolean {
  const rules = rulesOf(table, 'FORWARD')
  const earlier = rules.slice(0, Math.max(0, rules.findIndex(isUsersJump)))
  return judgePacket(table, earlier, forwarded(way), true)?.passes ?? false
}

/** Whether the administrator's chain is meant to close the port. */
export function isMeantClosed(table: FilterTable, way: Way): boolean {
  return dropOf(table, forwarded(way)) !== undefined
}

/** The packet of a connection that ends on the host. */
export function incoming({ open: { protocol, port }, device, address }: Way): StrangersPacket {
  return { protocol, input: device, original: { address, port }, destination: { address, port } }
}

/** Whether the chain INPUT keeps strangers out. */
export function closesInput(table: FilterTable, way: Way): boolean {
  const verdict = judgePacket(table, rulesOf(table, 'INPUT'), incoming(way))
  return verdict ? !verdict.passes : table.policies.get('INPUT') === 'DROP'
}
