import { closeSync } from 'node:fs'
import { errnoOf } from '#base/errors.js'
import { whenReady } from './descriptor-wait.js'
import { connectTo, endWriting, noSignal, openUnixSocket, receive, send } from './unix-socket.js'

/** SOCK_SEQPACKET, SOCK_NONBLOCK and SOCK_CLOEXEC */
const nonBlockingSeqpacket = 5 | 0o4000 | 0o2000000
/** No packet is larger than a socket's default buffer. */
const packetBytesMax = 256 * 1024
/** Other work gets its turn after this many packets of a flood. */
const packetsPerTurnMax = 64
/** All connections share it, because each copies a packet out at once. */
let receiveBuffer: Buffer | undefined

export interface SeqpacketHandlers {
  /** Called with each packet. If it throws, the connection closes. */
  packet: (data: Buffer) => void
  /** Called when the other side is gone or the connection failed. Nothing follows. It must not throw. */
  closed: (cause?: Error) => void
}

/** Connects to a listening socket. Rejects if nobody listens. */
export async function connectSeqpacket(path: string, handlers: SeqpacketHandlers): Promise<SeqpacketConnection> {
  const fd = openUnixSocket(nonBlockingSeqpacket)
  try {
    connectTo(fd, path)
    return new SeqpacketConnection(fd, handlers)
  } catch (thrown) {
    closeSync(fd)
    throw thrown
  }
}

/** A connected SOCK_SEQPACKET unix socket. */
export class SeqpacketConnection {
  private readonly unsent: { data: Buffer; done: () => void }[] = []
  private cancelReading: () => void
  private cancelWriting: (() => void) | undefined
  private isEnded = false
  private isClosed = false

  /** Takes over `fd`, which must not block. */
  constructor(
    private readonly fd: number,
    private readonly handlers: SeqpacketHandlers,
  ) {
    this.cancelReading = whenReady(fd, 'readable', () => this.readTurn())
  }

  /** Sends one packet. Resolves when the system has accepted it, or the connection is gone. */
  write(data: Buffer): Promise<void> {
    // Nobody reads after the end, so drop the data, as for a closed pipe.
    if (this.isClosed || this.isEnded) return Promise.resolve()
    return new Promise((done) => {
      if (this.unsent.push({ data, done }) === 1) this.flush()
    })
  }

  /** Closes our direction after what was written. The other side reads the end, and can continue sending. */
  end(): void {
    if (this.isClosed || this.isEnded) return
    this.isEnded = true
    if (this.unsent.length === 0) this.flush()
  }

  /** Closes both directions. Does nothing the second time. */
  destroy(cause?: unknown): void {
    if (this.isClosed) return
    this.isClosed = true
    this.cancelReading()
    this.cancelWriting?.()
    closeSync(this.fd)
    for (const { done } of this.unsent.splice(0)) done()
    this.handlers.closed(cause instanceof Error ? cause : undefined)
  }

  private flush(): void {
    try {
      for (let next = this.unsent[0]; next; next = this.unsent[0]) {
        send(this.fd, next.data, next.data.length, noSignal)
        this.unsent.shift()
        next.done()
      }
      if (this.isEnded) endWriting(this.fd)
    } catch (thrown) {
      if (errnoOf(thrown) === 'EAGAIN') {
        this.cancelWriting = whenReady(this.fd, 'writable', () => this.flush())
        return
      }
      // The other side's last packets are still in the queue.
      this.readPackets(Number.POSITIVE_INFINITY)
      this.destroy(thrown)
    }
  }

  private readTurn(): void {
    this.readPackets(packetsPerTurnMax)
    if (!this.isClosed) this.cancelReading = whenReady(this.fd, 'readable', () => this.readTurn())
  }

  private readPackets(countMax: number): void {
    try {
      for (let count = 0; count < countMax && !this.isClosed; count++) {
        const packet = receivePacket(this.fd)
        if (packet === undefined) return
        if (packet.length === 0) this.destroy()
        else this.handlers.packet(packet)
      }
    } catch (thrown) {
      this.destroy(thrown)
    }
  }
}

/** Returns undefined if no packet waits, and an empty one at the end. */
function receivePacket(fd: number): Buffer | undefined {
  receiveBuffer ??= Buffer.allocUnsafe(packetBytesMax)
  try {
    return Buffer.from(receiveBuffer.subarray(0, receive(fd, receiveBuffer, receiveBuffer.length, 0)))
  } catch (thrown) {
    if (errnoOf(thrown) === 'EAGAIN') return undefined
    // If the other side closes without having read all that we sent, Linux reports that once, before its last packets.
    if (errnoOf(thrown) === 'ECONNRESET') return receivePacket(fd)
    throw thrown
  }
}
