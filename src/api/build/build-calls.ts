import type { Readable } from 'node:stream'
import { anySignal, unlessAborted } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { invalid, StatusError } from '#base/errors.js'

const waitForContextMs = 10_000
const buildsMax = 256
const idLengthMax = 256

/** One build, as its client's requests find it. */
class BuildCall {
  readonly cancelled = new AbortController()
  readonly context: Promise<Readable>
  readonly over: Promise<void>
  give: (context: Readable) => void = () => undefined
  end: () => void = () => undefined

  constructor() {
    this.context = new Promise((resolve) => (this.give = resolve))
    this.over = new Promise((resolve) => (this.end = resolve))
  }
}

/**
 * The requests of one build, by the id that its client chose. Docker's clients without buildx upload an archive for
 * BuildKit in a request of its own, and cancel a build with another.
 */
export class BuildCalls {
  private readonly calls = new Map<string, BuildCall>()

  constructor(private readonly clock: Clock) {}

  /** Runs a build that `cancel` can end. Without an id, nothing can. */
  async run(
    id: string | undefined,
    signal: AbortSignal,
    work: (signal: AbortSignal, context: () => Promise<Readable>) => Promise<void>,
  ): Promise<void> {
    if (id === undefined) {
      await work(signal, () => Promise.reject(invalid('an uploaded context needs a build id: the parameter buildid')))
      return
    }
    const call = this.find(id)
    using until = anySignal(signal, call.cancelled.signal)
    try {
      await work(until, () => this.contextOf(call, until))
    } finally {
      call.end()
      this.calls.delete(id)
    }
  }

  /** Hands a context to a build that has started, or soon will. Resolves when the build is over. */
  async upload(id: string, context: Readable, signal: AbortSignal): Promise<void> {
    const call = this.find(id)
    call.give(context)
    try {
      await unlessAborted(call.over, signal)
    } finally {
      this.calls.delete(id)
    }
  }

  /** Like Docker, accepts an id without a build. */
  cancel(id: string): void {
    this.calls.get(id)?.cancelled.abort(new StatusError('cancelled', 'context canceled'))
  }

  private find(id: string): BuildCall {
    const present = this.calls.get(id)
    if (present) return present
    if (id === '' || id.length > idLengthMax) throw invalid(`a build id has 1 to ${idLengthMax} characters`)
    if (this.calls.size >= buildsMax) throw new StatusError('exhausted', `more than ${buildsMax} builds are under way`)
    const call = new BuildCall()
    this.calls.set(id, call)
    return call
  }

  private async contextOf(call: BuildCall, signal: AbortSignal): Promise<Readable> {
    const late = new AbortController()
    const timer = this.clock.setTimer(waitForContextMs, () =>
      late.abort(invalid(`the client has not uploaded the context within ${waitForContextMs / 1000} s`)),
    )
    try {
      return await unlessAborted(unlessAborted(call.context, late.signal), signal)
    } finally {
      timer.cancel()
    }
  }
}
