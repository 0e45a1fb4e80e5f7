import type { Clock } from '#base/clock.js'
import { invalid, StatusError } from '#base/errors.js'
import { Sequencer } from '#base/sequencer.js'
import { unlessAborted } from '#base/abort.js'
import { ownId, type BuildLimits } from '#model/engine-api/build.js'
import type { Attestations } from './additions.js'
import { BuildProgress } from './progress.js'

const jobsMax = 64
const endedMax = 8
const waitForJobMs = 6_000
/** The most unread lines of progress. */
const queuedBytesMax = 4 * 1024 * 1024

/** The result with which a client ends a build that it controls: an image's id, or nothing. */
export type Outcome = string | undefined

/**
 * A running build. The calls of a client that belong to it (the build, its progress, its gateway) find it by the
 * client's reference.
 */
export class Job {
  readonly progress: BuildProgress
  /** Built images by the references that the client got. */
  private readonly results = new Map<string, string>()
  /** Gets every message of the progress. */
  record: ((message: Buffer) => void) | undefined
  /** The client's request to its frontend, if the client called the frontend itself. */
  request: { frontend: string; attributes: Readonly<Record<string, string>> } | undefined
  /** The attestations that the last build of this client wants. */
  attestations: Attestations = {}
  /** See `BuildOptions`. */
  exportsAllStages = false
  /** The user's name and limits. Both are undefined for an admin's build. */
  deployer: string | undefined
  limits: BuildLimits | undefined
  /** Aborted when the build ends. */
  readonly ended = new AbortController()
  /** Builds of one client's gateway run one after another, because they share one progress. */
  readonly turns = new Sequencer()
  private queue: Buffer[] = []
  private queuedBytes = 0
  private reader: (() => void) | undefined
  private hasReader = false
  private wasRead = false
  private readonly writers = new Set<() => void>()
  private over = false
  private readonly outcome: Promise<Outcome>
  private settle: { resolve: (outcome: Outcome) => void; reject: (thrown: unknown) => void } | undefined

  constructor(
    readonly session: string,
    clock: Clock,
  ) {
    this.progress = new BuildProgress(clock)
    this.outcome = new Promise((resolve, reject) => (this.settle = { resolve, reject }))
    // There may be nobody who waits for it.
    this.outcome.catch(() => undefined)
  }

  /** The id of another session of the same user that a request names, or else of the build's own. */
  sessionOf(named: string | undefined): string {
    return named === undefined ? this.session : ownId(this.deployer, named)
  }

  /** Stores an image, and returns its reference. */
  keep(image: string): string {
    if (this.results.size >= 256) throw new StatusError('exhausted', 'more than 256 results are kept of one build')
    const id = `result-${this.results.size + 1}`
    this.results.set(id, image)
    return id
  }

  /** The image for a reference. Throws `invalid` if it does not belong to this build. */
  image(reference: string): string {
    const image = this.results.get(reference)
    if (image === undefined) throw invalid(`no such result of this build: ${reference.slice(0, 100)}`)
    return image
  }

  /** The client has finished, with a result or an error. */
  finish(outcome: Outcome | Error): void {
    if (outcome instanceof Error) this.settle?.reject(outcome)
    else this.settle?.resolve(outcome)
  }

  /** The client's result. Rejects if the signal is aborted first. */
  waitForOutcome(signal: AbortSignal): Promise<Outcome> {
    return unlessAborted(this.outcome, signal)
  }

  /** Sends progress. Resolves when the reader keeps up. Without a reader, lines over a limit are dropped. */
  async sendStatus(messages: readonly Buffer[]): Promise<void> {
    for (const message of messages) {
      this.record?.(message)
      if (this.queuedBytes > queuedBytesMax && !this.hasReader) return
      this.queue.push(message)
      this.queuedBytes += message.length
    }
    this.reader?.()
    if (this.queuedBytes > queuedBytesMax) await new Promise<void>((resolve) => this.writers.add(resolve))
  }

  /** Whether somebody reads the progress, or has read it. */
  get isRead(): boolean {
    return this.wasRead
  }

  /** All progress from the start to the end of the build. Throws `conflict` if it is read already. */
  async *messages(signal: AbortSignal): AsyncGenerator<Buffer, void, undefined> {
    if (this.hasReader) throw new StatusError('conflict', 'the progress of this build is read already')
    this.hasReader = true
    this.wasRead = true
    try {
      for (;;) {
        signal.throwIfAborted()
        const messages = this.queue
        this.queue = []
        this.queuedBytes = 0
        this.release()
        yield* messages
        if (this.queue.length > 0) continue
        if (this.over) return
        await unlessAborted(new Promise<void>((resolve) => (this.reader = resolve)), signal)
      }
    } finally {
      this.hasReader = false
      this.release()
    }
  }

  /** No more progress follows, and calls that wait for this build end. */
  close(): void {
    this.over = true
    this.ended.abort(new StatusError('cancelled', 'the build is over'))
    this.reader?.()
    this.release()
  }

  private release(): void {
    for (const resolve of this.writers) resolve()
    this.writers.clear()
  }
}

/** The running builds by the clients' references. */
export class Jobs {
  private readonly running = new Map<string, Job>()
  /** Builds that ended recently, whose progress may be unread. */
  private readonly past = new Map<string, Job>()
  private readonly waiting = new Map<string, Set<(job: Job) => void>>()

  constructor(private readonly clock: Clock) {}

  /** Runs a build with a reference. Throws `conflict` if it is in use. */
  async run<T>(ref: string, session: string, work: (job: Job) => Promise<T>): Promise<T> {
    if (ref === '' || ref.length > 256) throw invalid('a build needs a reference of at most 256 characters')
    if (this.running.has(ref)) throw new StatusError('conflict', `a build with the reference ${ref} is under way`)
    if (this.running.size >= jobsMax) throw new StatusError('exhausted', `more than ${jobsMax} builds are under way`)
    const job = new Job(session, this.clock)
    this.running.set(ref, job)
    for (const found of this.waiting.get(ref) ?? []) found(job)
    try {
      return await work(job)
    } finally {
      this.running.delete(ref)
      job.close()
      this.past.set(ref, job)
      for (const [oldest] of this.past) if (this.past.size > endedMax) this.past.delete(oldest)
    }
  }

  /** A build of which somebody may still read the progress. */
  findUnread(ref: string): Job | undefined {
    const job = this.running.get(ref) ?? this.past.get(ref)
    return job?.isRead === false ? job : undefined
  }

  /** A build that the client has started, or will soon. Throws `notFound` if it does not. */
  async find(ref: string, signal: AbortSignal): Promise<Job> {
    const present = this.running.get(ref) ?? this.past.get(ref)
    if (present) return present
    const listeners = this.waiting.get(ref) ?? new Set()
    this.waiting.set(ref, listeners)
    let found: (job: Job) => void = () => undefined
    let late: () => void = () => undefined
    const timer = this.clock.setTimer(waitForJobMs, () => late())
    try {
      return await unlessAborted(
        new Promise<Job>((resolve, reject) => {
          found = resolve
          late = () => reject(new StatusError('notFound', `no such job ${ref.slice(0, 256)}`))
          listeners.add(found)
        }),
        signal,
      )
    } finally {
      timer.cancel()
      listeners.delete(found)
      if (listeners.size === 0) this.waiting.delete(ref)
    }
  }
}
