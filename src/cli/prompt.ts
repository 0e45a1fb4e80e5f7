import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { invalid, StatusError } from '#base/errors.js'
import { decodeText, decodeUtf8Lossily } from '#base/text-file.js'
import type { Context } from './context.js'

const secretBytesMax = 64 * 1024

/** Ctrl-C at a prompt, for which the terminal sends no signal. It has to end the command. */
export class InterruptedError extends StatusError {
  constructor() {
    super('invalid', 'interrupted')
  }
}

/** Reads one line from the terminal, visibly or not. Throws `InterruptedError`. */
export async function prompt(
  { stdin, stdout }: Pick<Context, 'stdin' | 'stdout'>,
  question: string,
  shown: boolean,
): Promise<string> {
  // Readline echoes to its output, so nothing is visible without one.
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() })
  const lines = createInterface({ input: stdin, output: shown ? stdout : nowhere, terminal: true })
  // Only now has the terminal stopped echoing.
  stdout.write(question)
  try {
    return await new Promise<string>((resolve, reject) => {
      lines.once('line', resolve)
      lines.once('SIGINT', () => reject(new InterruptedError()))
      lines.once('close', () => resolve(''))
    })
  } finally {
    lines.close()
  }
}

/** Reads all of standard input, without the newline at its end. `what` names it in the error if it is too long. */
export async function secretFrom(context: Context, what: string): Promise<string> {
  return decodeUtf8Lossily(await readSecretBytes(context, what)).replace(/\r?\n$/, '')
}

/** As `secretFrom`, for a word without spaces. Windows' shells and editors add spaces, a byte order mark or UTF-16. */
export async function tokenFrom(context: Context, what: string): Promise<string> {
  return decodeText(await readSecretBytes(context, what), `the ${what} on standard input`).trim()
}

async function readSecretBytes({ stdin }: Context, what: string): Promise<Buffer> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of stdin as AsyncIterable<Buffer | string>) {
    const data = Buffer.from(chunk as string)
    size += data.length
    if (size > secretBytesMax) throw invalid(`the ${what} on standard input has more than ${secretBytesMax} bytes`)
    chunks.push(data)
  }
  return Buffer.concat(chunks)
}
