import { createSocket, type Socket } from 'node:dgram'
import { Socket as TcpSocket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import packet from 'dns-packet'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { eventually } from '../../support/eventually.js'

function udpSocket(netns: string, port: number): Socket {
  const fd = inNetns(netns, () => openSocket({ protocol: 'udp', family: 4, bind: { address: '0.0.0.0', port } }))
  return createSocket('udp4').bind({ fd })
}

/** A name server that gives every name this address, slowly, so that some query is always on its way. */
export function slowNameServer(netns: string, address: string): Socket {
  const socket = udpSocket(netns, 53)
  socket.on('message', (bytes, peer) => {
    const { id = 0, questions = [] } = packet.decode(bytes)
    const answers = questions.map(({ name }) => ({ type: 'A', name, data: address }) as const)
    const response = packet.encode({ type: 'response', id, questions, answers })
    delay(100)
      .then(() => socket.send(response, peer.port, peer.address))
      // The test has ended.
      .catch(() => undefined)
  })
  return socket
}

/** Asks a container's name server for the addresses of a name over TCP. */
export async function lookUpOverTcp(netns: string, name: string): Promise<string[]> {
  const socket = new TcpSocket({ fd: inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4 })) })
  const query = packet.streamEncode({ type: 'query', questions: [{ type: 'A', name }] })
  socket.connect(53, '127.0.0.11', () => socket.end(query))
  const { answers = [] } = packet.streamDecode(await buffer(socket))
  return answers.flatMap((one) => (one.type === 'A' ? [one.data] : []))
}

/** However long a server takes to start, its socket's buffer holds these, and as many that were excused. */
const unansweredMax = 64

/** Looks names up from a container's namespace all the time, from one port, and never asks twice. */
export class NameLookups implements Disposable {
  /** Each name with each answer that it got: `web 10.0.0.2`, or `web NXDOMAIN`. */
  readonly answers = new Set<string>()
  private readonly unanswered = new Set<number>()
  private readonly socket: Socket
  private readonly timer: NodeJS.Timeout
  private nextId = 0

  constructor(
    netns: string,
    private readonly names: readonly string[],
  ) {
    this.socket = udpSocket(netns, 0)
    this.socket.on('message', (bytes) => {
      const response = packet.decode(bytes)
      const addresses = (response.answers ?? []).flatMap((one) => (one.type === 'A' ? [one.data] : []))
      const { rcode } = response as { rcode?: string }
      this.answers.add(`${response.questions?.[0]?.name} ${addresses.sort().join() || rcode}`)
      this.unanswered.delete(response.id ?? 0)
    })
    this.timer = setInterval(() => {
      if (this.unanswered.size < unansweredMax) this.askNext()
    }, 25)
  }

  /** Waits until each name was asked once more, and all queries until then are answered. */
  async allAnswered(): Promise<void> {
    const untilId = this.nextId + this.names.length
    await eventually(
      'every query is answered',
      () => this.nextId >= untilId && [...this.unanswered].every((id) => id >= untilId),
    )
  }

  /** Forgets the queries so far: a process that is killed loses those that it has read, and resolvers repeat them. */
  excuseUnanswered(): void {
    this.unanswered.clear()
  }

  [Symbol.dispose](): void {
    clearInterval(this.timer)
    this.socket.close()
  }

  private askNext(): void {
    const id = this.nextId++
    const name = this.names[id % this.names.length] ?? ''
    this.unanswered.add(id)
    this.socket.send(packet.encode({ type: 'query', id, questions: [{ type: 'A', name }] }), 53, '127.0.0.11')
  }
}
