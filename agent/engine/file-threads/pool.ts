import { onAbort } from '#base/abort.js'
import { availableParallelism } from 'node:os'
import type { Worker } from 'node:worker_threads'
import type { Clock, Timer } from '#base/clock.js'
import { internal } from '#base/errors.js'
import { removeTree } from '#sys/remove-tree.js'
import type { BuildFiles, ContextJob, CopyJob, Described, DescribeJob, LayerCopyJob } from '../build/copy/file-work.js'
import type { AppliedLayer } from '../image/layer-apply.js'
import type { LayerPacker, PackedArchive, PackJob } from '../image/layer-packer.js'
import type { LayerFile, LayerUnpacker } from '../image/layer-unpacker.js'
import type { LayerChanges, PackedLayer } from '../snapshot/layer-archive.js'
import type { WrittenLayer } from '../snapshot/layer-tree.js'
import type { FileJob, FileResult } from './jobs.js'
import { errorOf } from './failure.js'
import { startFileThread, type FromThread, type ToThread } from './program.js'

/**
 * The number of threads for all pulls, loads, commits and builds. More would only compete for the disk, and each needs
 * some memory.
 */
const workersMax = Math.min(2, availableParallelism())
/**
 * An idle thread ends after this time, because it holds some megabytes. It stays longer after long work, because a new one
 * would first have to compile the same functions again, which takes up to a second. Builds and pulls often follow one
 * another.
 */
const idleMinMs = 5_000
const idleMaxMs = 60_000
const idlePerWork = 20

/** A caller that waits for a thread. */
interface Waiting {
  resolve: (thread: Thread) => void
  refused: (thrown: Error) => void
}

/** The operations of a thread. */
interface Work {
  onProgress: (bytes: number) => void
  resolve: (result: FileResult) => void
  reject: (thrown: Error) => void
}

interface Thread {
  worker: Worker
  /** Whether a caller uses it. */
  taken: boolean
  /** The time that it has worked so far. */
  workedMs: number
  work: Work | undefined
  idle: Timer | undefined
  /** Whether it was idle for too long and gets no more work. */
  ending: boolean
}

/**
 * Unpacks layers and build contexts, and copies files into images, on other threads, so that ten thousand files do not
 * block the daemon. Use it only for the daemon's own directories: a thread that waits for a disk that never answers
 * cannot be ended (see `FileProcessPool`). Disposing ends the threads and fails their jobs.
 */
export class FileThreads implements LayerUnpacker, LayerPacker, BuildFiles, AsyncDisposable {
  private readonly threads = new Set<Thread>()
  private readonly waiting: Waiting[] = []
  private closed = false

  constructor(
    private readonly clock: Clock,
    private readonly start: () => Worker = startFileThread,
  ) {}

  unpack(layer: LayerFile, onProgress: (bytes: number) => void, signal: AbortSignal): Promise<AppliedLayer> {
    return this.runJob({ kind: 'layer', layer }, signal, onProgress) as Promise<AppliedLayer>
  }

  unpackContext(build: ContextJob, signal: AbortSignal): Promise<void> {
    return this.runJob({ kind: 'unpackContext', build }, signal) as Promise<void>
  }

  copy(build: CopyJob, signal: AbortSignal): Promise<void> {
    return this.runJob({ kind: 'copy', build }, signal) as Promise<void>
  }

  copyToLayer(build: LayerCopyJob, signal: AbortSignal): Promise<WrittenLayer | undefined> {
    return this.runJob({ kind: 'copyToLayer', build }, signal) as Promise<WrittenLayer | undefined>
  }

  packLayer(job: PackJob, signal: AbortSignal): Promise<PackedArchive> {
    return this.runJob({ kind: 'packLayer', job }, signal) as Promise<PackedArchive>
  }

  measureLayer(changes: LayerChanges, signal: AbortSignal): Promise<PackedLayer> {
    return this.runJob({ kind: 'measureLayer', changes }, signal) as Promise<PackedLayer>
  }

  describe(build: DescribeJob, signal: AbortSignal): Promise<Described> {
    return this.runJob({ kind: 'describe', build }, signal) as Promise<Described>
  }

  mergeLayer(build: { root: string; layers: readonly string[] }, signal: AbortSignal): Promise<void> {
    return this.runJob({ kind: 'mergeLayer', build }, signal) as Promise<void>
  }

  /**
   * Removes a file, or a directory with its contents: on an idle thread, which takes a fraction of the CPU time. None
   * is started for it, because most directories have few files.
   */
  async removeTree(path: string): Promise<void> {
    if (!this.closed && this.idleThread())
      try {
        await this.runJob({ kind: 'removeTree', path }, new AbortController().signal)
        return
      } catch {
        // The thread may have ended with the daemon. What is left goes here, or the error is reported again.
      }
    await removeTree(path)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.closed = true
    for (const { refused } of this.waiting.splice(0)) refused(internal('the daemon is stopping'))
    await Promise.all([...this.threads].map(({ worker }) => worker.terminate()))
  }

  private async runJob(
    job: FileJob,
    signal: AbortSignal,
    onProgress: (bytes: number) => void = () => undefined,
  ): Promise<FileResult> {
    const thread = await this.take(signal)
    const beganMs = this.clock.monotonicMs()
    try {
      return await this.run(thread, job, onProgress, signal)
    } finally {
      thread.workedMs += this.clock.monotonicMs() - beganMs
      this.free(thread)
    }
  }

  /** Reserves a thread for the caller until it is released. */
  private take(signal: AbortSignal): Promise<Thread> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted()
      if (this.closed) throw internal('the daemon is stopping')
      const waiting: Waiting = {
        resolve: (thread) => {
          aborted[Symbol.dispose]()
          resolve(thread)
        },
        refused: (thrown) => {
          aborted[Symbol.dispose]()
          reject(thrown)
        },
      }
      const aborted = onAbort(signal, () => {
        this.waiting.splice(this.waiting.indexOf(waiting), 1)
        reject(signal.reason as Error)
      })
      this.waiting.push(waiting)
      this.next()
    })
  }

  /** Gives a thread to the caller that waits longest. */
  private next(): void {
    if (this.waiting.length === 0) return
    const thread = this.idleThread() ?? (this.threads.size < workersMax ? this.open() : undefined)
    if (!thread) return
    thread.taken = true
    thread.idle?.cancel()
    thread.worker.ref()
    this.waiting.shift()?.resolve(thread)
    this.next()
  }

  private idleThread(): Thread | undefined {
    return [...this.threads].find(({ taken, ending }) => !taken && !ending)
  }

  private run(
    thread: Thread,
    job: FileJob,
    onProgress: (bytes: number) => void,
    signal: AbortSignal,
  ): Promise<FileResult> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted()
      if (!this.threads.has(thread)) throw endedEarly(undefined)
      // Wait until the thread confirms the end: until then, its directory must not be removed.
      const aborted = onAbort(signal, () => send(thread.worker, { kind: 'abort' }))
      thread.work = {
        onProgress,
        resolve: (result) => {
          aborted[Symbol.dispose]()
          resolve(result)
        },
        reject: (thrown) => {
          aborted[Symbol.dispose]()
          reject(signal.aborted ? (signal.reason as Error) : thrown)
        },
      }
      send(thread.worker, { kind: 'job', job })
    })
  }

  private free(thread: Thread): void {
    thread.taken = false
    this.next()
    // `next` may have given it to another caller.
    if (!this.threads.has(thread) || (thread.taken as boolean)) return
    thread.worker.unref()
    const idleMs = Math.min(idleMaxMs, Math.max(idleMinMs, thread.workedMs * idlePerWork))
    thread.idle = this.clock.setTimer(idleMs, () => {
      thread.ending = true
      void thread.worker.terminate()
    })
  }

  private open(): Thread {
    const thread: Thread = {
      worker: this.start(),
      taken: false,
      workedMs: 0,
      work: undefined,
      idle: undefined,
      ending: false,
    }
    this.threads.add(thread)
    let failure: Error | undefined
    thread.worker.on('message', (message: FromThread) => onMessage(thread, message))
    thread.worker.on('error', (thrown: Error) => (failure = thrown))
    thread.worker.on('exit', () => {
      this.threads.delete(thread)
      thread.idle?.cancel()
      thread.work?.reject(endedEarly(failure))
      this.next()
    })
    return thread
  }
}

function onMessage(thread: Thread, message: FromThread): void {
  const { work } = thread
  if (!work) return
  if (message.kind === 'read') return work.onProgress(message.bytes)
  thread.work = undefined
  if (message.kind === 'done') work.resolve(message.result)
  else work.reject(errorOf(message.failure))
}

function endedEarly(failure: Error | undefined): Error {
  return internal(`work on files ended early: ${failure?.message ?? 'its thread was ended'}`, failure)
}

function send(worker: Worker, message: ToThread): void {
  worker.postMessage(message)
}
