import { createSocket, type Socket } from 'node:dgram'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { eventually } from '../eventually.js'

/**
 * Sends datagrams from one namespace to another, which returns them. A flow sends one after another at a steady pace.
 * Each datagram without an answer counts as lost.
 */
export class NumberedDatagrams {
  private readonly server: Socket
  private readonly clients: Socket[] = []
  private readonly client: Socket
  private readonly answered = new Set<string>()
  private readonly requests: ((from: string) => void)[] = []
  private sent = 0
  private timer: NodeJS.Timeout | undefined

  constructor(
    private readonly from: string,
    to: string,
    private readonly address: string,
    private readonly port: number,
  ) {
    this.server = this.open(to, port)
    this.server.on('message', (message, peer) => {
      for (const listener of this.requests) listener(peer.address)
      this.server.send(message, peer.port, peer.address)
    })
    this.client = this.open(from, 0)
    this.client.on('message', (message) => this.answered.add(message.toString('latin1')))
  }

  onRequest(listener: (from: string) => void): void {
    this.requests.push(listener)
  }

  /** Sends from a specific address. */
  sender(source: string): () => void {
    const socket = this.open(this.from, 0, source)
    this.clients.push(socket)
    return () => socket.send('?', this.port, this.address)
  }

  /** Sends a datagram repeatedly until it is answered. */
  async exchange(text: string): Promise<void> {
    try {
      await eventually(`a datagram of ${text.length} bytes is answered`, () => {
        if (!this.answered.has(text)) this.client.send(text, this.port, this.address)
        return this.answered.has(text)
      })
    } finally {
      this.close()
    }
  }

  /** Starts a flow after the first answer. */
  async begin(everyMs = 5): Promise<void> {
    await eventually('the first is answered', () => {
      this.client.send('first', this.port, this.address)
      return this.answered.has('first')
    })
    this.timer = setInterval(() => this.client.send(`${++this.sent}`, this.port, this.address), everyMs)
  }

  /** Resolves after this many more answers. */
  async more(count: number): Promise<void> {
    const goal = this.answered.size + count
    await eventually(`${count} more are answered`, () => this.answered.size >= goal)
  }

  /** Resolves after this many answers in total. */
  async atLeast(count: number): Promise<void> {
    await eventually(`${count} are answered`, () => this.answered.size >= count)
  }

  /** Stops the flow, and returns the numbers without an answer. */
  async end(): Promise<{ sent: number; lost: number[] }> {
    clearInterval(this.timer)
    const { sent } = this
    const lost = (): number[] => Array.from({ length: sent }, (_, i) => i + 1).filter((n) => !this.answered.has(`${n}`))
    // Datagrams that are still on their way arrive before the answer to a later one.
    await eventually('the last is answered', () => {
      this.client.send('last', this.port, this.address)
      return this.answered.has('last')
    })
    return { sent, lost: lost() }
  }

  close(): void {
    clearInterval(this.timer)
    for (const socket of [this.server, this.client, ...this.clients.splice(0)]) {
      try {
        socket.close()
      } catch {
        // It was closed already.
      }
    }
  }

  private open(netns: string, port: number, source?: string): Socket {
    const family = this.address.includes(':') ? 6 : 4
    const address = source ?? (family === 6 ? '::' : '0.0.0.0')
    const socket = createSocket(family === 6 ? 'udp6' : 'udp4')
    socket.bind({ fd: inNetns(netns, () => openSocket({ protocol: 'udp', family, bind: { address, port } })) })
    // A temporarily unreachable network counts as a normal loss.
    socket.on('error', () => undefined)
    return socket
  }
}
