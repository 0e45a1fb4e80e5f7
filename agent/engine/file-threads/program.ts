import { getPriority, setPriority } from 'node:os'
import { isMainThread, parentPort, Worker, workerData, type WorkerOptions } from 'node:worker_threads'
import { failureOf, type Failure } from './failure.js'
import { runFileJob, type FileJob, type FileResult } from './jobs.js'

/** A message to a thread: a job, or a request to cancel the current one. A thread runs one job at a time. */
export type ToThread = { kind: 'job'; job: FileJob } | { kind: 'abort' }

/** A message from a thread. `done` and `failed` end a job. */
export type FromThread =
  { kind: 'read'; bytes: number } | { kind: 'done'; result: FileResult } | { kind: 'failed'; failure: Failure }

const role = 'skep: files'
/** Enough for a layer of a million directories. A thread that needs more ends, and its job fails. */
const heapMbMax = 256
/** How much nicer a thread is than the daemon, whose event loop then gets a CPU first. The limit is Linux's. */
const niceness = { added: 5, max: 19 }

/** Starts a thread from a program's URL, either of its text or of its file. */
export const fileThreadOptions = (program: string): WorkerOptions => ({
  name: role,
  workerData: { role, program },
  resourceLimits: { maxOldGenerationSizeMb: heapMbMax, maxYoungGenerationSizeMb: 4 },
})

/**
 * Starts a thread for `FileJob`s. This file is its program. In the bundle, the build replaces this by the program's
 * text, which finds packages from the bundle's directory, because loading the whole bundle in each thread would be
 * slow.
 */
export function startFileThread(): Worker {
  const text = process.env.SKEP_FILE_THREAD
  const options = fileThreadOptions(import.meta.url)
  return text === undefined
    ? new Worker(new URL(import.meta.url), options)
    : new Worker(text, { ...options, eval: true })
}

function serve(): void {
  const port = parentPort
  if (!port) return
  // On Linux, this concerns the calling thread only (setpriority(2)).
  setPriority(Math.min(niceness.max, getPriority() + niceness.added))
  const sendToPool = (message: FromThread): void => port.postMessage(message)
  let controller = new AbortController()
  port.on('message', (message: ToThread) => {
    if (message.kind === 'abort') {
      controller.abort(new Error('not wanted any more'))
      return
    }
    controller = new AbortController()
    runFileJob(message.job, (bytes) => sendToPool({ kind: 'read', bytes }), controller.signal).then(
      (result) => sendToPool({ kind: 'done', result }),
      (thrown: unknown) => sendToPool({ kind: 'failed', failure: failureOf(thrown) }),
    )
  })
}

if (!isMainThread && (workerData as { role?: unknown } | null)?.role === role) serve()
