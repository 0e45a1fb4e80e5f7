import { closeSync } from 'node:fs'
import type { Clock } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import { systemClock } from '#sys/system-clock.js'
import { whenReady } from './descriptor-wait.js'
import { connectTo, noSignal, openUnixSocket, send } from './unix-socket.js'

/** SOCK_DGRAM, SOCK_NONBLOCK and SOCK_CLOEXEC */
const nonBlockingDatagram = 2 | 0o4000 | 0o2000000
/** How often a waiting datagram checks whether a new reader has taken the path of a stuck one. */
const reconnectPeriodMs = 1000

interface Datagram {
  path: string
  data: Buffer
  resolve: () => void
  reject: (cause: unknown) => void
}

/** Sends datagrams to unix sockets, which Node.js cannot. */
export class UnixDatagrams {
  private fd: number | undefined
  private readonly unsent: Datagram[] = []
  private cancelWait: (() => void) | undefined

  constructor(private readonly clock: Pick<Clock, 'setTimer'> = systemClock) {}

  /** Resolves when the system has accepted it, and waits while the reader is full. Rejects if nobody listens at the path. */
  send(path: string, data: Buffer): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.unsent.push({ path, data, resolve, reject }) === 1) this.flush()
    })
  }

  /** Rejects the datagrams that wait. Does nothing the second time. */
  close(): void {
    this.cancelWait?.()
    for (const { path, reject } of this.unsent.splice(0)) reject(new Error(`the socket to ${path} was closed`))
    if (this.fd !== undefined) closeSync(this.fd)
    this.fd = undefined
  }

  private flush(): void {
    this.cancelWait?.()
    for (let next = this.unsent[0]; next; next = this.unsent[0]) {
      try {
        if (!this.trySend(next)) return
        next.resolve()
      } catch (thrown) {
        next.reject(thrown)
      }
      this.unsent.shift()
    }
  }

  /** Returns false if the reader is full. `flush` then runs again later. */
  private trySend({ path, data }: Datagram): boolean {
    const fd = (this.fd ??= openUnixSocket(nonBlockingDatagram))
    // Only a connected socket learns when its reader has room. Connect each time, because the reader may have restarted.
    connectTo(fd, path)
    try {
      send(fd, data, data.length, noSignal)
      return true
    } catch (thrown) {
      if (errnoOf(thrown) !== 'EAGAIN') throw thrown
    }
    const cancel = whenReady(fd, 'writable', () => this.flush())
    const timer = this.clock.setTimer(reconnectPeriodMs, () => this.flush())
    this.cancelWait = () => {
      cancel()
      timer.cancel()
    }
    return false
  }
}
