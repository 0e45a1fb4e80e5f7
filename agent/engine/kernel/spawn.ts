import { closeSync } from 'node:fs'
import { Socket } from 'node:net'
import { constants } from 'node:os'
import type { Readable, Writable } from 'node:stream'
import { errnoOf } from '#base/errors.js'
import { openPipe, posixSpawn, reap, type WaitStatus } from './posix-spawn.js'

/** How a process ended. `code` is null if a signal ended it. */
export interface ProcessEnd {
  code: number | null
  signal: NodeJS.Signals | null
}

/**
 * The descriptors of the new process by number: `/dev/null`, a pipe that it reads and we write (`input`), a pipe that
 * it writes and we read (`output`), or one of our own.
 */
export type DescriptorUse = 'ignore' | 'input' | 'output' | number

/** A process with pipes on certain descriptors. */
export interface SpawnedProcess {
  readonly pid: number
  /** Our end of a descriptor declared as `output`. Throws for others. */
  reader(descriptor: number): Readable
  /** Our end of a descriptor declared as `input`. Throws for others. */
  writer(descriptor: number): Writable
  /** Resolves when the process has ended and its standard output and error were read. Never rejects. */
  readonly ended: Promise<ProcessEnd>
  kill(signal: NodeJS.Signals): void
}

/**
 * Starts a program by its path, with pipes on certain descriptors, for protocols that need more than the standard
 * three. Throws if it cannot be started (with `ENOENT` or similar in `code`).
 */
export function spawnWithFds(
  program: string,
  args: readonly string[],
  options: { descriptors: readonly DescriptorUse[]; env: Record<string, string>; cwd?: string; pipeBytes?: number },
): SpawnedProcess {
  const ours = new Map<number, number>()
  const theirs: (number | undefined)[] = []
  const made: number[] = []
  try {
    for (const [descriptor, use] of options.descriptors.entries()) {
      if (use === 'ignore' || typeof use === 'number') {
        theirs.push(use === 'ignore' ? undefined : use)
        continue
      }
      const { readEnd, writeEnd } = openPipe(options.pipeBytes)
      const end = use === 'input' ? readEnd : writeEnd
      made.push(end)
      theirs.push(end)
      ours.set(descriptor, use === 'input' ? writeEnd : readEnd)
    }
    watchChildren()
    const pid = posixSpawn({
      program,
      args,
      env: options.env,
      descriptors: theirs,
      ...(options.cwd !== undefined && { cwd: options.cwd }),
    })
    return new Child(pid, ours, options.descriptors)
  } catch (thrown) {
    for (const fd of ours.values()) closeSync(fd)
    throw thrown
  } finally {
    for (const fd of made) closeSync(fd)
  }
}

class Child implements SpawnedProcess {
  readonly ended: Promise<ProcessEnd>
  private readonly streams = new Map<number, Socket>()
  private running = true

  constructor(
    readonly pid: number,
    pipes: ReadonlyMap<number, number>,
    private readonly uses: readonly DescriptorUse[],
  ) {
    for (const [descriptor, fd] of pipes) {
      const writes = uses[descriptor] === 'input'
      const stream = new Socket({ fd, readable: !writes, writable: writes })
      // A process may end without reading all of its input. Its exit code matters then, not EPIPE.
      stream.on('error', () => undefined)
      this.streams.set(descriptor, stream)
    }
    const exit = new Promise<WaitStatus>((resolve) => children.set(pid, resolve))
    this.ended = exit.then((status) => this.finish(status))
    // The process may have ended before the entry was created.
    reapChildren()
  }

  reader(descriptor: number): Readable {
    return this.stream(descriptor, 'output')
  }

  writer(descriptor: number): Writable {
    return this.stream(descriptor, 'input')
  }

  kill(signal: NodeJS.Signals): void {
    if (!this.running) return
    try {
      process.kill(this.pid, signal)
    } catch (thrown) {
      if (errnoOf(thrown) !== 'ESRCH') throw thrown
    }
  }

  private async finish(status: WaitStatus): Promise<ProcessEnd> {
    this.running = false
    // Other descriptors may be used by processes that it left behind.
    const standard = [...this.streams].filter(([descriptor]) => descriptor <= 2)
    await Promise.all(
      standard.map(([descriptor, stream]) => waitUntilClosed(stream, this.uses[descriptor] === 'input')),
    )
    if ('exitCode' in status) return { code: status.exitCode, signal: null }
    return { code: null, signal: signalName(status.signal) }
  }

  private stream(descriptor: number, use: DescriptorUse): Socket {
    const stream = this.streams.get(descriptor)
    if (!stream || this.uses[descriptor] !== use) throw new RangeError(`descriptor ${descriptor} is not an ${use} pipe`)
    return stream
  }
}

/** Running children, with callbacks for their ends. */
const children = new Map<number, (status: WaitStatus) => void>()
let watching = false

/** Node.js reaps only its own children, and passes the signal on to listeners. */
function watchChildren(): void {
  if (watching) return
  watching = true
  process.on('SIGCHLD', reapChildren)
}

function reapChildren(): void {
  for (const [pid, resolve] of children) {
    const status = reap(pid)
    if (status === undefined) continue
    children.delete(pid)
    resolve(status)
  }
}

/** Resolves when our end of a pipe is closed after the process has ended. */
function waitUntilClosed(stream: Socket, writes: boolean): Promise<void> {
  return new Promise((resolve) => {
    if (stream.closed) {
      resolve()
      return
    }
    stream.once('close', () => resolve())
    if (writes) stream.destroy()
    // Discard unread output, because otherwise its end would never arrive.
    else if (stream.readableFlowing === null && stream.listenerCount('readable') === 0) stream.resume()
  })
}

function signalName(number: number): NodeJS.Signals {
  const entry = Object.entries(constants.signals).find(([, value]) => value === number)
  return (entry?.[0] ?? 'SIGKILL') as NodeJS.Signals
}

/** Whether a process writes anything to this stream before it closes it. */
export function hasOutput(stream: Readable): Promise<boolean> {
  return new Promise((resolve) => {
    stream.once('data', () => resolve(true))
    stream.once('close', () => resolve(false))
  })
}
