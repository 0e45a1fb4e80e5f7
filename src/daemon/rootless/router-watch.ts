import { watch, type FSWatcher } from 'node:fs'
import { basename, dirname } from 'node:path'
import type { Clock, Timer } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { requestAtOnce } from '#engine/kernel/unix-request.js'
import { PublishedPorts } from './published-ports.js'

/** It answers in less than a millisecond, and a start of a container waits for it. */
const answerTimeoutMs = 1_000
const retryMs = 1_000

interface RouterWatchDeps {
  /** Where slirp4netns listens for commands. */
  socket: string
  /** Lower ports of the host belong to root. */
  firstPort: number
  clock: Clock
  log: Logger
}

/** Restores the published ports when slirp4netns has ended and was started again, which makes a new socket. */
export class RouterWatch implements Disposable {
  readonly ports: PublishedPorts
  private readonly watcher: FSWatcher
  private retry: Timer | undefined

  constructor(private readonly deps: RouterWatchDeps) {
    const { socket, firstPort } = deps
    this.ports = new PublishedPorts((command) => requestAtOnce(socket, command, answerTimeoutMs), firstPort)
    this.watcher = watch(dirname(socket), { persistent: false }, (event, name) => {
      if (event === 'rename' && name === basename(socket)) this.restore()
    })
  }

  [Symbol.dispose](): void {
    this.watcher.close()
    this.retry?.cancel()
    this.ports[Symbol.dispose]()
  }

  private restore(): void {
    const { clock, log } = this.deps
    this.retry?.cancel()
    try {
      const ports = this.ports.restore()
      log.warn('slirp4netns had ended and runs again', { ports })
    } catch (err) {
      log.debug('published ports cannot be restored yet', { err })
      this.retry = clock.setTimer(retryMs, () => this.restore())
    }
  }
}
