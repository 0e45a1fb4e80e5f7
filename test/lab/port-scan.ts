/** Port scans of the lab's hosts. Unlike with nmap, a scan can choose its next hop, and one of a few ports costs nothing. */
import { createSocket } from 'node:dgram'
import { closeSync } from 'node:fs'
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises'
import { errnoOf } from '#base/errors.js'
import { familyOf } from '#base/ip-family.js'
import { parseAddress } from '#engine/kernel/address-bytes.js'
import { syscall } from '#engine/kernel/ffi.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openRawTcpSocket, openSocket, setBufferSize, socketAddress } from '#engine/kernel/socket.js'
import { stretchByLoad } from '../support/eventually.js'

/** The way of a scan. */
export interface ScanPath {
  /** The client's namespace and its address there. */
  netns: string
  source: string
  target: string
  /** An address of the target's host on the client's link, if the client has no route to the target itself. */
  via?: string
}

export const allPorts: readonly number[] = Array.from({ length: 65_535 }, (_, at) => at + 1)

const socket = syscall<[number, number, number]>('int socket(int domain, int type, int protocol)')
const connect = syscall<[number, Uint8Array, number]>('int connect(int fd, const void *address, unsigned int length)')
const recv = syscall<[number, Uint8Array, number, number]>('ssize_t recv(int fd, void *data, size_t length, int flags)')
const sendto = syscall<[number, Uint8Array, number, number, Uint8Array, number]>(
  'long sendto(int fd, const void *data, size_t size, int flags, const void *address, unsigned int length)',
)
/** SOCK_RAW | SOCK_CLOEXEC, and IPPROTO_RAW, with which the caller writes the IP header (raw(7)). */
const [raw, ownHeader] = [3 | 0o2000000, 255]
const [tcp, syn, synAck] = [6, 0x02, 0x12]
/** The queue of a VPN's interface holds 500 packets. */
const windowSize = 200
const silenceMs = 200
const attempts = 3
let scans = 0

/** Sends a SYN to each port. `silent` are those that neither accept nor refuse. */
export async function scanTcp(path: ScanPath, ports: readonly number[]): Promise<{ open: number[]; silent: number[] }> {
  using scan = new SynScan(path)
  let silent = [...ports]
  for (let attempt = 0; attempt < attempts && silent.length > 0; attempt++) {
    for (let at = 0; at < silent.length; at += windowSize) await scan.ask(silent.slice(at, at + windowSize))
    silent = silent.filter((port) => !scan.answers.has(port))
  }
  return { open: ports.filter((port) => scan.answers.get(port)), silent }
}

/** The ports that do not refuse a datagram, which are open or behind a firewall. The host must not limit its ICMP errors. */
export async function scanUdp({ netns, target }: ScanPath, ports: readonly number[]): Promise<number[]> {
  const family = familyOf(target)
  const isRefused = async (port: number): Promise<boolean> => {
    const client = createSocket(`udp${family}`)
    let hasRefused = false
    client.on('error', (error) => (hasRefused ||= errnoOf(error) === 'ECONNREFUSED'))
    client.bind({ fd: inNetns(netns, () => openSocket({ protocol: 'udp', family })) })
    await new Promise<void>((resolve) => client.connect(port, target, resolve))
    for (let attempt = 0; attempt < attempts; attempt++) {
      client.send('?')
      await pause(stretchByLoad(silenceMs))
      if (hasRefused) break
    }
    client.close()
    return hasRefused
  }
  const refused = await Promise.all(ports.map(isRefused))
  return ports.filter((_, at) => !refused[at])
}

class SynScan implements Disposable {
  /** Whether each port that has answered is open. */
  readonly answers = new Map<number, boolean>()
  /** Above the kernel's ephemeral ports, so that the client's kernel resets what the scan opens. */
  private readonly ownPort = 61_000 + (scans++ % 4_000)
  private readonly sender: number
  private readonly receiver: number
  private readonly nextHop: Uint8Array
  private readonly packet: Buffer
  private readonly segment: Buffer
  private readonly sumWithoutPort: number
  private readonly received = Buffer.alloc(80)

  constructor(private readonly path: ScanPath) {
    const [source, target] = [parseAddress(path.source), parseAddress(path.target)]
    this.sender = inNetns(path.netns, () => socket(target.length === 4 ? 2 : 10, raw, ownHeader))
    this.receiver = inNetns(path.netns, () => openRawTcpSocket(path.source))
    setBufferSize(this.receiver, 'receive', 8 * 1024 * 1024)
    const peer = socketAddress(target, 0)
    connect(this.receiver, peer, peer.length)
    this.nextHop = socketAddress(parseAddress(path.via ?? path.target), 0)
    // The headers of RFC 791, RFC 8200 and RFC 9293. The kernel fills in the length and checksum of IPv4's.
    const start = target.length === 4 ? [0x45, 0, 0, 0, 0, 0, 0, 0, 64, tcp, 0, 0] : [0x60, 0, 0, 0, 0, 20, tcp, 64]
    this.packet = Buffer.from([...start, ...source, ...target, ...new Uint8Array(20)])
    this.segment = this.packet.subarray(-20)
    this.segment.writeUInt16BE(this.ownPort, 0)
    this.segment.set([5 << 4, syn, 0xff, 0xff], 12)
    const summed = Buffer.from([...source, ...target, 0, tcp, 0, 20, ...this.segment])
    this.sumWithoutPort = summed.reduce((sum, byte, at) => sum + (at % 2 === 0 ? byte << 8 : byte), 0)
  }

  /** Resolves when all have answered, or none has for a while. */
  async ask(ports: readonly number[]): Promise<void> {
    const { packet, segment, nextHop, answers } = this
    for (const port of ports) {
      segment.writeUInt16BE(port, 2)
      segment.writeUInt16BE(0xffff - ((this.sumWithoutPort + port) % 0xffff), 16)
      sendto(this.sender, packet, packet.length, 0, nextHop, nextHop.length)
    }
    await nextTurn()
    for (let heardAtMs = performance.now(); ; await pause(2)) {
      if (this.takeAnswers() > 0) heardAtMs = performance.now()
      if (ports.every((port) => answers.has(port)) || performance.now() - heardAtMs > stretchByLoad(silenceMs)) return
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.sender)
    closeSync(this.receiver)
  }

  private takeAnswers(): number {
    const { received, answers } = this
    const before = answers.size
    // Only IPv4 hands over its header.
    const at = familyOf(this.path.target) === 4 ? 20 : 0
    try {
      for (;;) {
        recv(this.receiver, received, received.length, 0)
        if (received.readUInt16BE(at + 2) === this.ownPort)
          answers.set(received.readUInt16BE(at), received[at + 13] === synAck)
      }
    } catch (thrown) {
      // The socket also reports the ICMP errors of a firewall.
      if (!['EAGAIN', 'ECONNREFUSED', 'EHOSTUNREACH', 'EACCES'].includes(errnoOf(thrown) ?? '')) throw thrown
    }
    return answers.size - before
  }
}
