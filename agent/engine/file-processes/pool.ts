import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { onAbort } from '#base/abort.js'
import type { Clock, Timer } from '#base/clock.js'
import { internal, StatusError } from '#base/errors.js'
import { errorOf } from '../file-threads/failure.js'
import { activityOf } from '../kernel/process.js'
import { type SpawnedProcess, spawnWithFds } from '../kernel/spawn.js'
import { FileProcess } from './file-process.js'
import type { Answer } from './protocol.js'
import { watchSilence } from './silence.js'

/** The most processes that are working and making progress. */
const processesMax = 4
/** Jobs wait this long before each further process starts, because a start costs as much CPU as hundreds of usual jobs. */
const growAfterMs = 250
/** The most processes that wait for a disk or server that does not answer, and were replaced. */
const silentMax = 32
/** The last process stays, because its start takes longer than most of its work. */
const idleMs = 5_000
/** The disk of a file server may have to wake up first. */
const silenceMsDefault = 10_000

/** The path that a job works on, and how long it may be silent. */
export interface Work {
  /** The user's own path, for messages. */
  path: string
  silenceMs?: number
  /** Cancels the job. */
  signal?: AbortSignal
}

/** A process and its current user. */
interface Member {
  process: FileProcess
  isBusy: boolean
  idle?: Timer
  /** Set while it is silent. Resolves when it answers or is given up. */
  quiet?: { over: Promise<void>; end: () => void }
  isGivenUp: boolean
}

interface PoolOptions {
  silenceMs?: number
  start?: () => SpawnedProcess
  activity?: (pid: number) => number | undefined
}

/**
 * Runs file operations in other processes. A call that waits for a file server may never return and cannot be
 * cancelled: it would block one of Node.js's few threads, or the event loop, and keep the daemon from ending. A process
 * that is silent for too long is replaced, and no other job goes to the same place while it hangs. Disposing ends all
 * processes and fails their jobs.
 */
export class FileProcessPool implements AsyncDisposable {
  private readonly members = new Set<Member>()
  private readonly waiting: ((member: Member | Error) => void)[] = []
  private growing: Timer | undefined
  private closed = false

  constructor(
    private readonly clock: Clock,
    private readonly options: PoolOptions = {},
  ) {}

  /** Runs one job. Throws its errors, and `deadline` for a mount that does not answer. */
  async run(work: Work, job: string, args: readonly unknown[]): Promise<unknown> {
    return lastOf(this.stream(work, job, args))
  }

  /** Like `run`, for a job that returns several chunks. Ending the iteration cancels the job. */
  async *stream(work: Work, job: string, args: readonly unknown[]): AsyncGenerator<unknown, unknown, undefined> {
    for (;;) {
      const member = await this.take()
      const { last, silent } = yield* this.runJob(member, work, job, args)
      if (last.kind !== 'turned back') return resultOf(last)
      const other = silent.find(({ process }) => process.mountPoint === last.place)
      if (other?.isGivenUp) throw noAnswer(work.path, last.place)
      // Another job is already checking whether it answers.
      await other?.quiet?.over
    }
  }

  /** Calls `act` when a process is free, so that its one job does not wait for others. */
  async reserve<T>(
    act: (run: (work: Work, job: string, args: readonly unknown[]) => Promise<unknown>) => Promise<T>,
  ): Promise<T> {
    const member = await this.take()
    let isUsed = false
    try {
      return await act(async (work, job, args) => {
        isUsed = true
        const { last } = await lastOf(this.runJob(member, work, job, args))
        if (last.kind === 'turned back') throw noAnswer(work.path, last.place)
        return resultOf(last)
      })
    } finally {
      if (!isUsed) this.free(member)
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.closed = true
    this.growing?.cancel()
    for (const given of this.waiting.splice(0)) given(stoppingError())
    for (const { process, idle } of this.members) {
      idle?.cancel()
      process.kill()
    }
    // A process that hangs ends when the kernel returns.
    const ending = [...this.members].filter(({ quiet, isGivenUp }) => !quiet && !isGivenUp)
    await Promise.all(ending.map(({ process }) => process.ended))
  }

  /** Runs a job in a process and then releases it. `silent` are the processes that wait for a mount point. */
  private async *runJob(
    member: Member,
    work: Work,
    job: string,
    args: readonly unknown[],
  ): AsyncGenerator<unknown, { last: Exclude<Answer, { kind: 'at' | 'piece' }>; silent: Member[] }, undefined> {
    const { process } = member
    const silent = [...this.members].filter((one) => one !== member && (one.quiet ?? one.isGivenUp))
    let isOver = false
    try {
      work.signal?.throwIfAborted()
      using _listener = onAbort(work.signal, () => process.kill())
      process.send({ job, args, silent: silent.map((one) => one.process.mountPoint) })
      for (;;) {
        const answer = await this.answer(member, work)
        if (answer.kind === 'piece') yield answer.piece
        else if (answer.kind !== 'at') {
          isOver = true
          return { last: answer, silent }
        }
      }
    } finally {
      // Nobody waits for the rest.
      if (!isOver) process.kill()
      this.free(member)
    }
  }

  /** The next answer, unless the process is silent for too long and is given up. */
  private answer(
    member: Member,
    { path, signal, silenceMs = this.options.silenceMs ?? silenceMsDefault }: Work,
  ): Promise<Answer> {
    const { process } = member
    return new Promise<Answer>((resolve, reject) => {
      const listener = {
        onQuiet: () => {
          let end = (): void => undefined
          const over = new Promise<void>((done) => (end = done))
          member.quiet = { over, end }
          this.next()
        },
        onActive: () => endQuiet(member),
        onSilent: () => {
          member.isGivenUp = true
          endQuiet(member)
          process.kill()
          reject(noAnswer(path, process.mountPoint, silenceMs))
        },
      }
      const watch = watchSilence(this.clock, process.pid, silenceMs, listener, this.options.activity ?? activityOf)
      void process.next().then((answer) => {
        watch.cancel()
        endQuiet(member)
        if (answer) resolve(answer)
        else if (signal?.aborted) reject(signal.reason as Error)
        else reject(this.closed ? stoppingError() : internal(`work on ${path} ended early: ${process.lastWords}`))
      })
    })
  }

  private take(): Promise<Member> {
    if (this.closed) return Promise.reject(stoppingError())
    return new Promise((resolve, reject) => {
      this.waiting.push((given) => (given instanceof Error ? reject(given) : resolve(given)))
      this.next()
    })
  }

  /** Gives a process to the job that has waited longest. */
  private next(mayGrow = false): void {
    while (this.waiting.length > 0) {
      const present = [...this.members]
      const stuck = present.filter(({ quiet, isGivenUp }) => quiet ?? isGivenUp)
      let member: Member | Error | undefined = present.find(({ isBusy }) => !isBusy)
      if (!member && stuck.length >= silentMax) member = allSilent(stuck)
      if (!member) {
        const working = present.filter((one) => !stuck.includes(one) && !one.process.isKilled).length
        if (present.length - stuck.length >= processesMax) return
        if (working > 0 && !mayGrow) return this.growLater()
        mayGrow = false
        member = this.open()
      }
      if (!(member instanceof Error)) {
        member.isBusy = true
        member.idle?.cancel()
      }
      this.waiting.shift()?.(member)
    }
    this.growing?.cancel()
    this.growing = undefined
  }

  private growLater(): void {
    this.growing ??= this.clock.setTimer(growAfterMs, () => {
      this.growing = undefined
      this.next(true)
    })
  }

  private free(member: Member): void {
    if (member.process.isKilled || !this.members.has(member)) return
    member.isBusy = false
    this.next()
    const idle = [...this.members].filter(({ isBusy }) => !isBusy)
    if (idle.length < 2 || !idle.includes(member)) return
    member.idle = this.clock.setTimer(idleMs, () => {
      member.isBusy = true
      member.process.kill()
    })
  }

  private open(): Member {
    const process = new FileProcess((this.options.start ?? startFileProcess)())
    const member: Member = { process, isBusy: true, isGivenUp: false }
    this.members.add(member)
    void process.ended.then(() => {
      member.idle?.cancel()
      this.members.delete(member)
      this.next()
    })
    return member
  }
}

function endQuiet(member: Member): void {
  member.quiet?.end()
  delete member.quiet
}

async function lastOf<T>(answers: AsyncGenerator<unknown, T, undefined>): Promise<T> {
  for (;;) {
    const { done, value } = await answers.next()
    if (done) return value
  }
}

function resultOf(last: Extract<Answer, { kind: 'done' | 'failed' }>): unknown {
  if (last.kind === 'failed') throw errorOf(last.failure)
  return last.result
}

const stoppingError = (): Error => internal('the daemon is stopping')

function noAnswer(path: string, mountPoint: string, silenceMs?: number): StatusError {
  const where = mountPoint === '' || mountPoint === path ? path : `${path}: ${mountPoint}`
  const waited = silenceMs === undefined ? '' : ` (waited ${silenceMs / 1000} s)`
  return new StatusError(
    'deadline',
    `${where} does not answer${waited}: bring its disk or file server back, or unmount it (umount -f -l)`,
  )
}

function allSilent(stuck: readonly Member[]): StatusError {
  const mountPoints = [...new Set(stuck.map(({ process }) => process.mountPoint))]
  return new StatusError(
    'exhausted',
    `too many places do not answer: bring their disks or file servers back, or unmount them: ${mountPoints.slice(0, 8).join(', ')}`,
  )
}

/** Runs the program that arrives through descriptor 3. */
const reader = "eval(require('node:fs').readFileSync(3, 'utf8'))"
/** A file process never holds much data, so memory is freed early. */
const nodeFlags = ['--max-semi-space-size=1', '--no-deprecation']

/**
 * Starts a process that works on files. In the bundle, the build replaces this by the program's text: the daemon's own
 * file would load slowly, and an upgrade may have replaced it. It finds packages from the bundle's directory.
 */
export function startFileProcess(): SpawnedProcess {
  const text = process.env.SKEP_FILE_PROCESS
  const here = fileURLToPath(import.meta.url)
  const env = { PATH: process.env.PATH ?? '' }
  if (text === undefined) {
    const args = [...process.execArgv, join(dirname(here), 'program.ts')]
    return spawnWithFds(process.execPath, args, { descriptors: ['input', 'output', 'output'], env })
  }
  const child = spawnWithFds(process.execPath, [...nodeFlags, '-e', reader, '--', here], {
    descriptors: ['input', 'output', 'output', 'input'],
    env,
  })
  child.writer(3).end(text)
  return child
}
