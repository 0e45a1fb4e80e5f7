import { fork, type ChildProcess } from 'node:child_process'

/** The functions that a process offers to the one that started it. Arguments and results are copied. */
export type Calls = Record<string, (argument: never) => unknown>

type Result<F> = F extends (argument: never) => infer R ? Awaited<R> : never

interface Question {
  id: number
  name: string
  argument: unknown
}
interface Answer {
  id: number
  result?: unknown
  failure?: string
}

/** A process of its own for one part of a benchmark. It ends with this one. */
export class Child<C extends Calls> {
  private readonly process: ChildProcess
  private readonly open = new Map<number, { resolve: (result: never) => void; reject: (why: Error) => void }>()
  private readonly ended: Promise<void>
  /** It has loaded its files. Earlier messages would be lost. */
  private readonly ready: Promise<void>
  private next = 0

  /** `file` is a program that calls `serve`. */
  constructor(
    private readonly file: string,
    options: { execArgv?: string[]; env?: Record<string, string> } = {},
  ) {
    this.process = fork(file, {
      execArgv: options.execArgv ?? [],
      env: { ...process.env, ...options.env },
      serialization: 'advanced',
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    })
    this.ready = new Promise((resolve) =>
      this.process.on('message', (answer: Answer | 'ready') => {
        if (answer === 'ready') resolve()
        else this.take(answer)
      }),
    )
    this.ended = new Promise((resolve) => this.process.once('exit', () => resolve()))
    void this.ended.then(() => {
      for (const { reject } of this.open.values()) reject(new Error(`${file} ended`))
      this.open.clear()
    })
  }

  async call<K extends keyof C & string>(name: K, ...[argument]: Parameters<C[K]>): Promise<Result<C[K]>> {
    const id = this.next++
    await Promise.race([this.ready, this.ended])
    return new Promise((resolve, reject) => {
      this.open.set(id, { resolve, reject })
      this.process.send({ id, name, argument } satisfies Question, (failed) => {
        if (failed) reject(new Error(`${this.file} does not answer`, { cause: failed }))
      })
    })
  }

  /** Ends it as a crash does, and waits until it is gone. */
  async kill(): Promise<void> {
    this.process.kill('SIGKILL')
    await this.ended
  }

  /** Stops it without closing its connections, as on a host that has lost its power. */
  freeze(): void {
    this.process.kill('SIGSTOP')
  }

  private take({ id, result, failure }: Answer): void {
    const waiting = this.open.get(id)
    this.open.delete(id)
    if (failure === undefined) waiting?.resolve(result as never)
    else waiting?.reject(new Error(`${this.file}: ${failure}`))
  }
}

/** The processor time that this process has used. */
export function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}

/** Answers the calls of the process that started this one, and ends with it. */
export function serve(calls: Calls): void {
  process.on('disconnect', () => process.exit(0))
  process.on('message', ({ id, name, argument }: Question) => {
    const call = calls[name] as (argument: unknown) => unknown
    void Promise.resolve()
      .then(() => call(argument))
      .then(
        (result): Answer => ({ id, result }),
        (thrown: unknown): Answer => ({ id, failure: thrown instanceof Error ? (thrown.stack ?? '') : String(thrown) }),
      )
      .then((answer) => process.send?.(answer))
  })
  process.send?.('ready')
}
