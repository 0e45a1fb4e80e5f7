import type { BuildMessage } from '#model/engine-api/build.js'
import type { Emit } from '../build-options.js'

/** The most characters of a stage's output that wait for earlier stages. Then the stage itself waits. */
const waitingCharactersMax = 1024 * 1024

interface Channel {
  waiting: { message: BuildMessage; written: () => void; failed: (thrown: unknown) => void }[]
  characters: number
  finished: boolean
}

/** The output of parallel stages, one stage after another: later output waits until the earlier stages have ended. */
export class OrderedOutput {
  private readonly channels: Channel[]
  private current = 0
  private writing: Promise<void> | undefined
  private failure: { thrown: unknown } | undefined

  constructor(
    private readonly emit: Emit,
    count: number,
  ) {
    this.channels = Array.from({ length: count }, () => ({ waiting: [], characters: 0, finished: false }))
  }

  /** Adds output of stage `index`, starting with 0. Resolves when it may continue. */
  channel(index: number): Emit {
    const channel = this.channels[index] as Channel
    return (message) => {
      if (this.failure) return Promise.reject(this.failure.thrown as Error)
      const characters = message.stream?.length ?? 100
      const written = new Promise<void>((resolve, reject) =>
        channel.waiting.push({ message, written: resolve, failed: reject }),
      )
      channel.characters += characters
      this.write()
      if (index === this.current || channel.characters > waitingCharactersMax) return written
      written.catch(() => undefined)
      return Promise.resolve()
    }
  }

  /** Stage `index` has ended. */
  finish(index: number): void {
    ;(this.channels[index] as Channel).finished = true
    this.write()
  }

  /** Resolves when all output that is due was sent. */
  async waitUntilFlushed(): Promise<void> {
    while (this.writing) await this.writing
  }

  private write(): void {
    this.writing ??= this.writeAll().finally(() => {
      this.writing = undefined
      const channel = this.channels[this.current]
      // Output that arrived while the loop was ending.
      if (!this.failure && channel && (channel.waiting.length > 0 || channel.finished)) this.write()
    })
  }

  private async writeAll(): Promise<void> {
    for (let channel = this.channels[this.current]; channel; channel = this.channels[this.current]) {
      const next = channel.waiting.shift()
      if (next) {
        channel.characters -= next.message.stream?.length ?? 100
        try {
          await this.emit(next.message)
          next.written()
        } catch (thrown) {
          this.fail(thrown)
          next.failed(thrown)
          break
        }
      } else if (channel.finished) this.current++
      else break
    }
  }

  private fail(thrown: unknown): void {
    this.failure = { thrown }
    for (const { waiting } of this.channels) for (const one of waiting.splice(0)) one.failed(thrown)
  }
}
