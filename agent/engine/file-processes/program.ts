import { openSync } from 'node:fs'
import { failureOf } from '../file-threads/failure.js'
import { readFrameSync, writeFrameSync } from './frames.js'
import { fileJobs } from './jobs.js'
import type { Answer, Request } from './protocol.js'

/** Thrown to end a job before it uses a mount point that does not answer. */
class TurnBack extends Error {
  constructor(readonly mountPoint: string) {
    super()
  }
}

/**
 * The pipes from and to the daemon, opened again: Node.js may make standard streams non-blocking, and a synchronous
 * call then fails with EAGAIN when a pipe is empty or full.
 */
const input = openSync('/proc/self/fd/0', 'r')
const output = openSync('/proc/self/fd/1', 'w')

const sendAnswer = (answer: Answer): void => writeFrameSync(output, answer)

async function runJob({ job, args, silent }: Request): Promise<Answer> {
  const announceMount = (mountPoint: string): void => {
    if (silent.includes(mountPoint)) throw new TurnBack(mountPoint)
    sendAnswer({ kind: 'at', place: mountPoint })
  }
  try {
    const perform = fileJobs[job as keyof typeof fileJobs] as (...given: unknown[]) => unknown
    const result = await perform(announceMount, ...args)
    if (!isStream(result)) return { kind: 'done', result }
    for await (const chunk of result) sendAnswer({ kind: 'piece', piece: chunk })
    return { kind: 'done', result: undefined }
  } catch (thrown) {
    return thrown instanceof TurnBack
      ? { kind: 'turned back', place: thrown.mountPoint }
      : { kind: 'failed', failure: failureOf(thrown) }
  }
}

function isStream(result: unknown): result is AsyncIterable<unknown> {
  return typeof result === 'object' && result !== null && Symbol.asyncIterator in result
}

/** The program of a process that works on files (see `FileProcesses`). It ends with the daemon. */
async function main(): Promise<void> {
  process.title = 'skepd: files'
  for (let request = readFrameSync(input); request; request = readFrameSync(input))
    sendAnswer(await runJob(request as Request))
}

// The pipe has no reader, so the daemon has ended.
main().then(
  () => process.exit(0),
  () => process.exit(1),
)
