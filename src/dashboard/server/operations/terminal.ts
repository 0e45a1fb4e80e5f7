import { StringDecoder } from 'node:string_decoder'
import { onAbort, unlessAborted } from '#base/abort.js'
import { conflict, unavailable } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import type { Attachment, Output } from '#client/streams.js'
import { defineStream, type OperationContext } from '../operation.js'

export interface TerminalSize {
  rows: number
  columns: number
}

/** `drawn` confirms that many characters of the output. */
export type TerminalInput = { keys: string } | { size: TerminalSize } | { drawn: number }
export type TerminalOutput = { text: string } | { exitCode: number }

/** Prints the process id, which the shell keeps. */
const shellScript = 'echo $$; command -v bash >/dev/null && exec bash; exec sh'
/**
 * An exec with a terminal outlives its connection, as in Docker. So a second exec reads the shell's process id, and
 * hangs up on the shell if its own input ends without another line. That holds even if this command is killed.
 */
const guardScript =
  'echo ready; read pid || exit; read ended || { kill -HUP $pid && sleep 2 && kill -KILL $pid; } >/dev/null 2>&1'
/** The usual keys begin with Ctrl-P, which shells use for their history. */
const detachKeys = 'ctrl-^,ctrl-^,ctrl-^,ctrl-^,ctrl-@,ctrl-^'
/** Output waits while the page is this far behind, so that Ctrl-C shows its effect soon. */
const undrawnCharactersMax = 128 * 1024
const firstLineBytesMax = 4_096

export const terminalOperations = {
  /** `container` may be a task's id, on any node. */
  'terminal.open': defineStream('write', runTerminal),
}

async function* runTerminal(
  { api, signal }: OperationContext,
  { container: reference, size }: { container: string; size: TerminalSize },
  sent: AsyncIterable<TerminalInput>,
): AsyncGenerator<TerminalOutput> {
  const guard = await startGuard(api, reference)
  let shell: Attachment | undefined
  try {
    signal.throwIfAborted()
    const consoleSize: [number, number] = [size.rows, size.columns]
    const id = await api.exec.create(reference, {
      Cmd: ['sh', '-c', shellScript],
      Env: ['TERM=xterm-256color'],
      DetachKeys: detachKeys,
      Tty: true,
      ConsoleSize: consoleSize,
      AttachStdin: true,
      AttachStdout: true,
      AttachStderr: true,
    })
    const { input, output, close } = (shell = await api.exec.start(id, { tty: true, consoleSize }))
    // The reader of the output gets the error.
    input.on('error', () => undefined)
    const chunks = output[Symbol.asyncIterator]()
    const { line: pid, rest } = await readFirstLine(chunks)
    if (!/^\d+$/.test(pid)) throw conflict(`cannot start a shell: ${pid}`)
    guard.input.write(`${pid}\n`)
    using _aborted = onAbort(signal, close)
    let undrawn = 0
    let onDrawn: (() => void) | undefined
    const forwardInput = async (): Promise<void> => {
      for await (const message of sent) {
        if ('keys' in message) input.write(message.keys)
        // A resize fails if the shell has just ended.
        else if ('size' in message) await api.exec.resize(id, message.size).catch(() => undefined)
        else if ((undrawn -= message.drawn) < undrawnCharactersMax) onDrawn?.()
      }
    }
    forwardInput().catch(close)
    const decoder = new StringDecoder()
    for (let data: Buffer | undefined = rest; data; data = await readChunk(chunks)) {
      const text = decoder.write(data)
      undrawn += text.length
      yield { text }
      if (undrawn >= undrawnCharactersMax)
        await unlessAborted(new Promise<void>((resolve) => (onDrawn = resolve)), signal)
    }
    const { ExitCode: exitCode } = await api.exec.inspect(id)
    if (exitCode === null) throw unavailable('the connection to the shell is lost')
    guard.input.write('\n')
    yield { exitCode }
  } finally {
    shell?.close()
    guard.input.end(guard.close)
  }
}

async function startGuard(api: EngineApi, container: string): Promise<Attachment> {
  const id = await api.exec.create(container, {
    Cmd: ['sh', '-c', guardScript],
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
  })
  const guard = await api.exec.start(id, { tty: false })
  guard.input.on('error', () => undefined)
  try {
    const { line } = await readFirstLine(guard.output[Symbol.asyncIterator]())
    if (line === 'ready') return guard
    if (!/not found|no such file/i.test(line)) throw conflict(`cannot start a shell: ${line}`)
    throw conflict('this image has no shell: "sh" is not in its PATH. "skep exec" runs the programs that it has')
  } catch (thrown) {
    guard.close()
    throw thrown
  }
}

async function readFirstLine(chunks: AsyncIterator<Output>): Promise<{ line: string; rest: Buffer }> {
  let read = Buffer.alloc(0)
  while (!read.includes('\n') && read.length < firstLineBytesMax) {
    const data = await readChunk(chunks)
    if (!data) break
    read = Buffer.concat([read, data])
  }
  const end = read.indexOf('\n') + 1 || read.length
  return { line: read.toString('utf8', 0, end).trim(), rest: read.subarray(end) }
}

async function readChunk(chunks: AsyncIterator<Output>): Promise<Buffer | undefined> {
  const next = await chunks.next()
  return next.done ? undefined : next.value.data
}
