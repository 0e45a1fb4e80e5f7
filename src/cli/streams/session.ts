import { DetachScanner, detachKeysDefault, parseDetachKeys } from '#base/detach-keys.js'
import type { Attachment } from '#client/streams.js'
import { messageOf } from '#base/errors.js'
import type { ContainerWaitResponse } from '#model/engine-api/container.js'
import type { Context, InputStream, OutputStream } from '../context.js'

interface SessionOptions {
  /** The other side has a terminal, so each key is sent at once. */
  tty: boolean
  /** Our standard input is sent to the other side. */
  stdin: boolean
  stdout: boolean
  stderr: boolean
  /** Default `ctrl-p,ctrl-q`. */
  detachKeys?: string | undefined
}

/**
 * Connects our streams with a container's until its output ends or the detach keys are typed. Our terminal is in raw
 * mode if the other side has one too.
 */
export async function runSession(
  context: Context,
  attachment: Attachment,
  options: SessionOptions,
): Promise<'ended' | 'detached'> {
  const { stdin, stdout, stderr } = context
  const raw = options.tty && options.stdin && stdin.isTTY === true
  if (raw) enterRawMode(stdin)
  let stopInput = (): void => undefined
  try {
    const detached = new Promise<'detached'>((resolve) => {
      if (options.stdin) stopInput = pumpInput(context, attachment, options, () => resolve('detached'))
    })
    // Nobody writes to the container, so close its input. Otherwise a program that reads it would wait forever.
    if (!options.stdin) attachment.input.end()
    const ended = pumpOutput(attachment, options.stdout ? stdout : undefined, options.stderr ? stderr : undefined)
    return await Promise.race([ended, detached])
  } finally {
    stopInput()
    if (raw) stdin.setRawMode?.(false)
    attachment.close()
  }
}

/**
 * The raw mode of Node.js still turns each line feed of the output into CR LF, which the other terminal has done
 * already, and which misplaces the cursor of full-screen programs. Leaving raw mode restores this setting too.
 */
function enterRawMode(stdin: InputStream): void {
  stdin.setRawMode?.(true)
  if (!('fd' in stdin) || typeof stdin.fd !== 'number') return
  // Without `stty`, the session works with the extra carriage returns.
  process
    .getBuiltinModule('node:child_process')
    .spawnSync('stty', ['-opost'], { stdio: [stdin.fd, 'ignore', 'ignore'] })
}

async function pumpOutput(
  attachment: Attachment,
  stdout: OutputStream | undefined,
  stderr: OutputStream | undefined,
): Promise<'ended'> {
  for await (const { stream, data } of attachment.output) {
    const to = stream === 'stderr' ? stderr : stdout
    if (to && !to.write(data)) await new Promise((resolve) => to.once('drain', resolve))
  }
  return 'ended'
}

function pumpInput(
  { stdin }: Context,
  { input }: Attachment,
  { tty, detachKeys }: SessionOptions,
  onDetach: () => void,
): () => void {
  const filter = tty ? new DetachScanner(parseDetachKeys(detachKeys || detachKeysDefault)) : undefined
  const onData = (data: Buffer): void => {
    const { pass, detached } = filter ? filter.scan(data) : { pass: data, detached: false }
    if (pass.length > 0 && !input.write(pass)) {
      stdin.pause()
      input.once('drain', () => stdin.resume())
    }
    if (detached) onDetach()
  }
  const onEnd = (): void => {
    input.end()
  }
  // The container may end before its input. The exit code matters then, not the broken pipe.
  input.on('error', () => undefined)
  stdin.on('data', onData)
  stdin.once('end', onEnd)
  return () => {
    stdin.off('data', onData)
    stdin.off('end', onEnd)
    stdin.pause()
  }
}

interface TerminalSize {
  rows: number
  columns: number
}

/** The size of our terminal. Undefined if standard output is not one. */
export function terminalSize({ stdout }: Context): TerminalSize | undefined {
  const { rows, columns, isTTY } = stdout
  return isTTY && rows && columns ? { rows, columns } : undefined
}

/** Keeps the other terminal as large as ours until disposed. */
export function followSize(context: Context, resize: (size: TerminalSize) => Promise<void>): Disposable {
  const sendSize = (): void => {
    const size = terminalSize(context)
    // The container may have ended. Its output continues either way.
    if (size)
      resize(size).catch(
        (thrown: unknown) => context.globals.debug && context.stderr.write(`resize: ${messageOf(thrown)}\n`),
      )
  }
  context.stdout.on('resize', sendSize)
  sendSize()
  return { [Symbol.dispose]: () => void context.stdout.off('resize', sendSize) }
}

/** Forwards our signals to the container until disposed. */
export function proxySignals(context: Context, container: string): Disposable {
  return context.takeSignals((signal) => {
    // A container that has just ended cannot get signals. The command reports its end.
    context.api.containers.kill(container, signal).catch(() => undefined)
  })
}

/** The exit code of a container that ended, or 125 if the daemon does not know it. */
export function exitCodeOf(context: Context, { StatusCode: code = 0, Error: error }: ContainerWaitResponse): number {
  if (!error?.Message) return code
  context.stderr.write(`Error waiting for container: ${error.Message}\n`)
  return 125
}
