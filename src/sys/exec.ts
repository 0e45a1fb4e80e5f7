import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { errnoOf, messageOf, StatusError } from '#base/errors.js'

/** How a program ended. `code` is null if a signal ended it. */
export interface ExecResult {
  code: number | null
  signal: NodeJS.Signals | null
  stdout: string
  stderr: string
}

export interface ExecOptions {
  /** Written to standard input, which is then closed. */
  input?: string | Uint8Array
  env?: NodeJS.ProcessEnv
  cwd?: string
  /** Aborting it kills the program. */
  signal?: AbortSignal
  /** Longer output is truncated. Default 1 MiB per stream. */
  outputBytesMax?: number
}

/** Runs a program until it exits. Rejects only if it cannot be started. */
export function exec(program: string, args: readonly string[], options: ExecOptions = {}): Promise<ExecResult> {
  const outputBytesMax = options.outputBytesMax ?? 1024 * 1024
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      env: options.env,
      cwd: options.cwd,
      stdio: [options.input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
      ...(options.signal && { signal: options.signal, killSignal: 'SIGKILL' as const }),
    })
    const collect = (stream: NodeJS.ReadableStream | null): (() => string) => {
      const chunks: Buffer[] = []
      let size = 0
      stream?.on('data', (chunk: Buffer) => {
        if (size < outputBytesMax) chunks.push(chunk.subarray(0, outputBytesMax - size))
        size += chunk.length
      })
      return () => Buffer.concat(chunks).toString('utf8')
    }
    const stdout = collect(child.stdout)
    const stderr = collect(child.stderr)
    child.once('error', (cause) =>
      reject(new StatusError('internal', `cannot run ${program}: ${cause.message}`, { cause })),
    )
    child.once('close', (code, signal) => resolve({ code, signal, stdout: stdout(), stderr: stderr() }))
    if (options.input !== undefined && child.stdin) {
      // A program may exit without reading all of its input. Its exit code matters then, not EPIPE.
      child.stdin.on('error', () => undefined)
      child.stdin.end(options.input)
    }
  })
}

/**
 * Runs a program, and throws `internal` with its standard error unless it exits with 0. Returns its standard output.
 */
export async function execOk(program: string, args: readonly string[], options: ExecOptions = {}): Promise<string> {
  const result = await exec(program, args, options)
  if (result.code !== 0) {
    const how = result.signal ? `ended by ${result.signal}` : `exit code ${String(result.code)}`
    throw new StatusError('internal', `${program} ${args.join(' ')}: ${how}: ${result.stderr.trim()}`)
  }
  return result.stdout
}

/** A program that `filterThrough` runs: from standard input to standard output. */
export interface Filter {
  program: string
  args: readonly string[]
  env: NodeJS.ProcessEnv
}

/** The program does not exist. */
export class NoProgramError extends Error {}

/** The program behind a connection has failed. `end` is its signal or exit code, and `said` its standard error. */
export class ProgramEndError extends Error {
  constructor(
    readonly program: string,
    readonly end: string,
    readonly said: string,
  ) {
    super(`${program} ended with ${end}${said && `: ${said}`}`)
  }
}

/** A program failed. The message is its standard error. */
export class FilterError extends Error {}

/**
 * Filters a stream through a program, at the pace of both sides. Throws `NoProgramError`, `FilterError`, `internal` if
 * the program exists but cannot be started, and errors of the source. The program ends with the iteration.
 */
export async function* filterThrough(
  filter: Filter,
  source: AsyncIterable<Uint8Array>,
): AsyncGenerator<Buffer, void, undefined> {
  const { child, ended } = await startFilter(filter).catch((thrown: unknown) => {
    closeSource(source)
    throw startFailure(filter.program, thrown)
  })
  let said = ''
  child.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => (said = `${said}${text}`.slice(-filterErrorCharactersMax)))
  let failure: { thrown: unknown } | undefined
  // A program may exit without reading all of its input. Its exit code matters then, not EPIPE.
  const fed = pipeline(source, child.stdin).catch((thrown: unknown) => {
    if (
      (thrown as NodeJS.ErrnoException).code === 'EPIPE' ||
      (thrown as NodeJS.ErrnoException).code === 'ERR_STREAM_PREMATURE_CLOSE'
    )
      return
    failure = { thrown }
    child.kill('SIGKILL')
  })
  try {
    for await (const chunk of child.stdout as AsyncIterable<Buffer>) yield chunk
    const { code, signal } = await ended
    if (failure) throw failure.thrown
    if (code !== 0)
      throw new FilterError(said.trim() || `${filter.program} ended with ${signal ?? `exit code ${String(code)}`}`)
  } finally {
    child.kill('SIGKILL')
    child.stdin.destroy()
    await fed
  }
}

const filterErrorCharactersMax = 1000

export interface ProgramConnectionOptions {
  env?: NodeJS.ProcessEnv | undefined
  onFirstOutput?: () => void
  /**
   * Called if the program fails, unlike the listeners for `error`, which also hear why a user has destroyed it. Returns
   * the error for those listeners.
   */
  onFailure?: (failure: Error, exitCode: number | null) => Error
}

/**
 * Uses a program's standard input and output as a connection (`ssh`). Ending the connection ends its input, and
 * destroying it kills the program. If the program fails, the connection is destroyed with an error that contains its
 * standard error.
 */
export function programConnection(
  program: string,
  args: readonly string[],
  { env, onFirstOutput, onFailure }: ProgramConnectionOptions = {},
): Duplex {
  const child = spawn(program, args, { env, stdio: ['pipe', 'pipe', 'pipe'] })
  const { stdin, stdout, stderr } = child
  let said = ''
  const connection = new Duplex({
    read: () => void stdout.resume(),
    // A program may exit without reading all of its input. Its exit code matters then, not EPIPE.
    write: (chunk: Buffer, _encoding, done) => void stdin.write(chunk, () => done()),
    final: (done) => void stdin.end(() => done()),
    destroy: (cause, done) => {
      child.kill('SIGTERM')
      done(cause)
    },
  })
  stderr.setEncoding('utf8').on('data', (text: string) => (said = `${said}${text}`.slice(-filterErrorCharactersMax)))
  stdout.on('data', (chunk: Buffer) => {
    if (!connection.push(chunk)) stdout.pause()
  })
  if (onFirstOutput) stdout.once('data', onFirstOutput)
  stdin.on('error', () => undefined)
  const fail = (failure: Error, exitCode: number | null = null): void => {
    connection.destroy(onFailure?.(failure, exitCode) ?? failure)
  }
  child.once('error', (cause) => fail(startFailure(program, cause)))
  child.once('close', (code, signal) => {
    if (code === 0 || connection.destroyed) connection.push(null)
    else fail(new ProgramEndError(program, signal ?? `exit code ${String(code)}`, said.trim()), code)
  })
  return connection
}

interface Ended {
  code: number | null
  signal: NodeJS.Signals | null
}

/** Rejects if the program cannot be started. `ended` resolves when it has exited and its pipes are closed. */
async function startFilter({
  program,
  args,
  env,
}: Filter): Promise<{ child: ChildProcessWithoutNullStreams; ended: Promise<Ended> }> {
  // Some failures are thrown here. For others there is a child process, which may lack its pipes.
  const child = spawn(program, args, { env, stdio: ['pipe', 'pipe', 'pipe'] })
  const ended = new Promise<Ended>((resolve) => child.once('close', (code, signal) => resolve({ code, signal })))
  await once(child, 'spawn')
  return { child, ended }
}

function startFailure(program: string, cause: unknown): Error {
  const text = `cannot run ${program}: ${messageOf(cause)}`
  return errnoOf(cause) === 'ENOENT'
    ? new NoProgramError(text, { cause })
    : new StatusError('internal', text, { cause })
}

/** Closes a source of which nothing was read, because nothing else would. */
function closeSource(source: AsyncIterable<Uint8Array>): void {
  const iterator = source[Symbol.asyncIterator]()
  const closed = iterator.next().then(() => iterator.return?.())
  closed.catch(() => undefined)
}

/** Starts a program that may outlive this process. Whether it starts, and how it ends, is not reported. */
export function startDetached(program: string, args: readonly string[], env: NodeJS.ProcessEnv): void {
  spawn(program, args, { env, stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref()
}

/**
 * Runs a shell script once this process has ended, even by SIGKILL: the shell waits for the end of a pipe from here. Its
 * result is not reported.
 */
export function runAfterExit(script: string, args: readonly string[], env: NodeJS.ProcessEnv | undefined): void {
  const words = ['-c', `trap '' TERM; read -r _; ${script}`, 'sh', ...args]
  const child = spawn('/bin/sh', words, { env, stdio: ['pipe', 'ignore', 'ignore'], detached: true })
  child.on('error', () => undefined).unref()
  const pipe = child.stdin as Socket | undefined
  pipe?.unref()
}
