import { closeSync } from 'node:fs'
import { ErrorBoundary } from '#base/error-boundary.js'
import { errnoOf } from '#base/errors.js'
import { SeqpacketSocket } from 'node-unix-socket'
import { duplicateSocket } from './socket.js'
import { connectTo, openUnixSocket, receive } from './unix-socket.js'

/** SOCK_SEQPACKET, SOCK_NONBLOCK and SOCK_CLOEXEC */
const nonBlockingSeqpacket = 5 | 0o4000 | 0o2000000
/** No packet is larger than a socket's default buffer. */
const packetBytesMax = 256 * 1024

export interface SeqpacketHandlers {
  /** Called with each packet. */
  packet: (data: Buffer) => void
  /** Called when the other side is gone or the connection failed. Nothing follows. */
  closed: (cause?: Error) => void
}

/** A connected SOCK_SEQPACKET unix socket. */
export interface SeqpacketConnection {
  /** Sends one packet. Resolves when the system has accepted it, or the connection is gone. */
  write(data: Buffer): Promise<void>
  /** Closes our direction. The other side reads the end, and can continue sending. */
  end(): void
  /** Closes both directions. Does nothing the second time. */
  destroy(): void
}

/** Connects to a listening socket. Rejects if nobody listens. */
export async function connectSeqpacket(path: string, handlers: SeqpacketHandlers): Promise<SeqpacketConnection> {
  const fd = openUnixSocket(nonBlockingSeqpacket)
  try {
    connectTo(fd, path)
    return serveConnection(fd, handlers)
  } catch (thrown) {
    closeSync(fd)
    throw thrown
  }
}

/** Takes over `fd`. The library gets a duplicate, because it reads no more after an error. */
function serveConnection(fd: number, handlers: SeqpacketHandlers): SeqpacketConnection {
  const socket = new SeqpacketSocket(duplicateSocket(fd))
  let gone = false
  let ended = false
  const waiting = new Set<() => void>()
  const finish = (cause?: Error): void => {
    if (gone) return
    gone = true
    closeSync(fd)
    for (const release of waiting) release()
    waiting.clear()
    handlers.closed(cause)
  }
  const destroy = (): void => {
    if (gone) return
    // Callbacks of a destroyed socket are never called.
    finish()
    socket.destroy()
  }
  // The socket calls from native code, where nobody catches errors.
  const boundary = new ErrorBoundary((thrown) => {
    finish(thrown instanceof Error ? thrown : new Error(String(thrown)))
    socket.destroy()
  })
  const deliver = boundary.guard((data: Buffer) => !gone && handlers.packet(data))
  socket.on('data', deliver)
  socket.on('error', (cause: Error) => {
    if (!gone) for (const packet of readQueuedPackets(fd)) deliver(packet)
    finish(cause)
  })
  socket.on('end', () => destroy())
  socket.on('close', () => finish())
  return {
    write: (data) =>
      new Promise<void>((done) => {
        // Nobody reads after the end, so drop the data, as for a closed pipe.
        if (gone || ended) {
          done()
          return
        }
        waiting.add(done)
        socket.write(data, 0, data.length, () => {
          waiting.delete(done)
          done()
        })
      }),
    end: () => {
      if (!gone && !ended) socket.end()
      ended = true
    },
    destroy,
  }
}

/**
 * If the other side closes without having read all that we send, Linux reports ECONNRESET or EPIPE before that side's
 * last packets, which are still in the queue.
 */
function readQueuedPackets(fd: number): Buffer[] {
  const packets: Buffer[] = []
  const buffer = Buffer.allocUnsafe(packetBytesMax)
  for (;;) {
    try {
      const size = receive(fd, buffer, buffer.length, 0)
      if (size === 0) return packets
      packets.push(Buffer.from(buffer.subarray(0, size)))
    } catch (thrown) {
      // The kernel reports a reset only once.
      if (errnoOf(thrown) !== 'ECONNRESET') return packets
    }
  }
}
