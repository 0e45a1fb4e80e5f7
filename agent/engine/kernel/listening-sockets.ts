import { createReadStream, openSync, readdirSync, readlinkSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { errnoOf } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import { decodeAttributes, readU32 } from './netlink-message.js'
import { NetlinkProtocol, NetlinkSocket } from './netlink-socket.js'
import { decodeAddress, TcpState } from './tcp-sockets.js'

/** A socket that takes connections or datagrams from any client. */
export interface ListeningSocket {
  protocol: 'tcp' | 'udp'
  address: string
  port: number
  inode: number
}

/** Runs `act` in a network namespace. */
type InNamespace = <T>(act: () => T) => T

/** The state of a socket that waits for clients. A UDP socket without a peer has TCP_CLOSE. */
const waiting = { tcp: TcpState.listen, udp: 7 } as const
const protocolNumbers = { tcp: 6, udp: 17 } as const
/** SOCK_DIAG_BY_FAMILY and INET_DIAG_SKV6ONLY (sock_diag(7)), and AF_INET6. */
const diagnoseFamily = 20
const ipv6OnlyAttribute = 11
const inet6 = 10

/**
 * The listening sockets of a network namespace, also those of the kernel, such as VXLAN's. One that
 * serves both IP families is listed for each. They come from /proc, because some kernels lack sock_diag for UDP.
 */
export async function listListeningSockets(run: InNamespace): Promise<ListeningSocket[]> {
  const lists = (['tcp', 'udp'] as const).map(async (protocol) => {
    const ipv6Only = run(() => findIpv6Only(protocol))
    const [of4, of6] = [await readTable(run, protocol, protocol), await readTable(run, protocol, `${protocol}6`)]
    const ofBoth = of6.filter(
      ({ address, port, inode }) =>
        address === '::' && !ipv6Only.has(inode) && !of4.some((one) => one.port === port && one.address === '0.0.0.0'),
    )
    return [...of4, ...ofBoth.map((one) => ({ ...one, address: '0.0.0.0' })), ...of6]
  })
  return (await Promise.all(lists)).flat()
}

/** The columns are those of proc_net(5). A busy host has a line for each of many connections. */
async function readTable(run: InNamespace, protocol: 'tcp' | 'udp', table: string): Promise<ListeningSocket[]> {
  let fd: number
  try {
    fd = run(() => openSync(`/proc/thread-self/net/${table}`, 'r'))
  } catch (thrown) {
    if (table !== protocol && errnoOf(thrown) === 'ENOENT') return []
    throw thrown
  }
  const sockets: ListeningSocket[] = []
  for await (const line of createInterface(createReadStream('', { fd, encoding: 'latin1' }))) {
    const columns = line.trim().split(/\s+/)
    if (parseInt(columns[3] ?? '', 16) !== waiting[protocol]) continue
    const [address = '', port = ''] = (columns[1] ?? '').split(':')
    sockets.push({ protocol, address: decodeAddress(address), port: parseInt(port, 16), inode: Number(columns[9]) })
  }
  return sockets
}

/** The inodes of the sockets with IPV6_V6ONLY. Empty if the kernel does not tell, so that rather too much counts as open. */
function findIpv6Only(protocol: 'tcp' | 'udp'): Set<number> {
  try {
    using socket = NetlinkSocket.open(NetlinkProtocol.socketDiagnostics)
    const messages = socket.dump({
      what: 'list listening sockets',
      type: diagnoseFamily,
      flags: 0,
      // struct inet_diag_req_v2: family, protocol, two unused bytes, the states, and 12 words that could select sockets.
      body: (writer) => {
        writer.u8(inet6).u8(protocolNumbers[protocol]).u16(0)
        writer.u32(1 << waiting[protocol])
        for (let word = 0; word < 12; word++) writer.u32(0)
      },
    })
    // struct inet_diag_msg has 72 bytes, and ends with the inode.
    const only = messages.filter(({ payload }) => decodeAttributes(payload, 72).get(ipv6OnlyAttribute)?.[0] === 1)
    return new Set(only.map(({ payload }) => readU32(payload, 68)))
  } catch (thrown) {
    if (['ENOENT', 'EINVAL', 'EOPNOTSUPP', 'ENOTSUP', 'EPROTONOSUPPORT'].includes(errnoOf(thrown) ?? ''))
      return new Set()
    throw thrown
  }
}

/**
 * A process that has each of these sockets, by inode: this one if it does, or else the one with the lowest id. Sockets
 * of the kernel have none.
 */
export async function findSocketOwners(inodes: Iterable<number>): Promise<Map<number, number>> {
  const wanted = new Map([...inodes].map((inode) => [`socket:[${inode}]`, inode]))
  const owners = new Map<number, number>()
  const slice = new TimeSlice()
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger)
  for (const pid of [process.pid, ...pids.sort((a, b) => a - b)]) {
    if (owners.size === wanted.size) break
    for (const descriptor of unlessGone(() => readdirSync(`/proc/${pid}/fd`)) ?? []) {
      const inode = wanted.get(unlessGone(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`)) ?? '')
      if (inode !== undefined && !owners.has(inode)) owners.set(inode, pid)
      const pause = slice.pause()
      if (pause) await pause
    }
  }
  return owners
}

/** Undefined if the process has ended, has closed the file, or is hidden from this user. */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
