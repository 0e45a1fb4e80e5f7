import { groupBy } from '#base/group.js'
import { familyOf } from '#base/ip-family.js'
import type { Family } from '../types.js'
import { rulesOf } from './filter-table.js'
import { admitsSomebody, judgePacket } from './filter-verdict.js'
import type { IptablesProgram } from './iptables-programs.js'
import type { NftFilter } from './nft-filters.js'
import { closesInput, incoming, isMeantClosed, waysOf } from './port-gaps.js'
import type { Entrance, FamilyTable, ServedPort, Way } from './port-gaps.js'

/** Rules for the packets that end on the host. A packet must pass all of them. */
export type InputFilter = NftFilter | (FamilyTable & { program: IptablesProgram })

/** A TCP port that a firewall closes to strangers, in one family. */
export interface GuardedPort {
  port: number
  family: Family
  /** The host's addresses in that family. */
  addresses: string[]
  /** False for IPv6 on a host that has IPv4 too. */
  isMainFamily: boolean
  firewall: string
  /** Opens the port to everybody. */
  command: string
  /** `some` if the port is open to certain addresses or on certain devices, or if DOCKER-USER shows that it is meant to be private. */
  admits: 'some' | 'nobody'
}

/** Each node examines itself every few seconds, and a range may have thousands of ports. */
const examinedPortsMax = 64

export function mayClosePorts({ table }: InputFilter): boolean {
  return table.policies.get('INPUT') === 'DROP' || rulesOf(table, 'INPUT').length > 0
}

/** Ports that the kernel forwards never meet the chain INPUT, so only those of the proxy and of relays are examined. */
export function findGuardedPorts(
  filters: readonly InputFilter[],
  ports: readonly ServedPort[],
  entrances: readonly Entrance[],
): GuardedPort[] {
  const tcp = groupBy(
    ports.filter(({ protocol }) => protocol === 'tcp'),
    ({ carrier }) => carrier,
  )
  const examined = [...(tcp.get('proxy') ?? []), ...(tcp.get('relay') ?? [])].slice(0, examinedPortsMax)
  const hasIpv4 = entrances.some(({ address }) => familyOf(address) === 4)
  return examined.flatMap((open) => {
    const { port } = open
    const family = familyOf(open.hostIp)
    const own = filters.filter((filter) => filter.family === family)
    const ways = entrances.flatMap((entrance) => waysOf([open], [entrance]))
    const shuts = ({ table }: InputFilter, way: Way): boolean => !admitsSomebody(table, incoming(way))
    const isShut = (way: Way): boolean =>
      own.some((filter) => shuts(filter, way)) && !own.some(({ table }) => isMeantClosed(table, way))
    const admits = ways.every(isShut) ? 'nobody' : 'some'
    const addresses = ways.map(({ address }) => address)
    return own.flatMap((filter): GuardedPort[] => {
      const way = ways.find((one) => closesInput(filter.table, one) && (admits === 'some' || shuts(filter, one)))
      if (!way) return []
      return [{ port, family, addresses, isMainFamily: family === 4 || !hasIpv4, admits, ...describe(filter, way) }]
    })
  })
}

/** Names the program that has written the closing rule, because it would undo a change by another one. */
function describe(filter: InputFilter, way: Way): Pick<GuardedPort, 'firewall' | 'command'> {
  const { table } = filter
  const { port } = way.open
  const rule = judgePacket(table, rulesOf(table, 'INPUT'), incoming(way))?.rule
  const [closing = ''] = [...table.chains].find(([, rules]) => rule && rules.includes(rule)) ?? []
  if ('program' in filter) {
    const { name } = filter.program
    // A new rule of ufw comes after its other rules for ports, and after those that others have put before ufw.
    const hasUfw = table.chains.has('ufw-user-input') || table.chains.has('ufw6-user-input')
    if (hasUfw && (!rule || /^ufw6?-(reject|skip-to-policy)-input$/.test(closing)))
      return { firewall: 'ufw', command: `ufw allow ${port}/tcp` }
    return { firewall: name, command: `${name} -I INPUT -p tcp --dport ${port} -j ACCEPT` }
  }
  const { family, table: tableName, name } = filter.chain
  if (tableName !== 'firewalld') {
    const command = `nft insert rule ${family} ${tableName} ${name} tcp dport ${port} accept`
    return { firewall: `nftables table ${family} ${tableName}`, command }
  }
  const zone = /filter_IN_([\w-]+?)(_(pre|deny|post))?$/.exec(closing)?.[1]
  const change = `${zone === undefined ? '' : `--zone=${zone} `}--add-port=${port}/tcp`
  return { firewall: 'firewalld', command: `firewall-cmd ${change} && firewall-cmd --permanent ${change}` }
}
