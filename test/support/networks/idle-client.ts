import { once } from 'node:events'
import { Socket } from 'node:net'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { eventually } from '../eventually.js'

/** A TCP connection from a namespace that sends nothing unasked, like that of a worker which waits for a job. */
export class IdleClient {
  /** The code of the socket's error, or `closed`. Undefined while it is open. */
  error: string | undefined
  private received = ''

  private constructor(
    private readonly socket: Socket,
    /** With the port. */
    readonly address: string,
  ) {
    socket.on('data', (chunk) => (this.received += chunk.toString()))
    socket.on('error', ({ code }: NodeJS.ErrnoException) => (this.error = code))
    socket.on('close', () => (this.error ??= 'closed'))
  }

  static async open(netns: string, address: string, port: number): Promise<IdleClient> {
    const family = address.includes(':') ? 6 : 4
    const socket = new Socket({ fd: inNetns(netns, () => openSocket({ protocol: 'tcp', family })) })
    await once(socket.connect(port, address), 'connect')
    return new IdleClient(socket, `${address} ${port}`)
  }

  /** Sends text, and waits for the answer. Throws if the connection has ended. */
  async exchange(text: string, answer = text): Promise<void> {
    this.received = ''
    this.socket.write(text)
    await eventually(`${this.address} answers`, () => this.error !== undefined || this.received.includes(answer))
    if (this.error !== undefined) throw new Error(`the connection to ${this.address} has ended: ${this.error}`)
  }

  close(): void {
    this.socket.destroy()
  }
}
