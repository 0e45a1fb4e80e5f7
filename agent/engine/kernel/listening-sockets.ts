import { createReadStream, openSync, readdirSync, readlinkSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { errnoOf } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import { listListeners, type Listener } from './listeners.js'
import { decodeAddress, TcpState } from './tcp-sockets.js'

/** A socket that takes connections or datagrams from any client. */
export interface ListeningSocket extends Listener {
  protocol: 'tcp' | 'udp'
}

/** Runs `act` in a network namespace. */
type InNamespace = <T>(act: () => T) => T

/** The state of a socket that waits for clients. A UDP socket without a peer has TCP_CLOSE. */
const waiting = { tcp: TcpState.listen, udp: 7 } as const

/**
 * The listening sockets of a network namespace, also those of the kernel, such as VXLAN's. One that serves both IP
 * families is listed for each.
 */
export async function listListeningSockets(run: InNamespace): Promise<ListeningSocket[]> {
  const lists = (['tcp', 'udp'] as const).map(async (protocol) => {
    const listed = run(() => listListeners(protocol)).map((one) => ({ ...one, protocol }))
    return listed.length > 0 ? listed : readListeners(run, protocol)
  })
  return (await Promise.all(lists)).flat()
}

/** For kernels without sock_diag. /proc does not tell whether an IPv6 socket takes IPv4 too, so it does if it could. */
export async function readListeners(run: InNamespace, protocol: 'tcp' | 'udp'): Promise<ListeningSocket[]> {
  const [of4, of6] = [await readTable(run, protocol, protocol), await readTable(run, protocol, `${protocol}6`)]
  const ofBoth = of6.filter(({ address, port }) => address === '::' && !of4.some((one) => one.port === port))
  return [...of4, ...ofBoth.map((one) => ({ ...one, address: '0.0.0.0' })), ...of6]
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
