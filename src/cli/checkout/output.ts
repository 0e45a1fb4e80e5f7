import { Writable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import type { CheckoutEvent } from '#model/stacks/checkout.js'
import { BuildError } from '../build/build-error.js'
import type { Context } from '../context.js'

const warningsLengthMax = 64 * 1024
/** A failure shows this many of the step's last lines, and up to as many earlier lines that look like errors. */
const shownLinesMax = 10
const errorPattern = /\b(err|fatal|panic|fail(ed|ure)?|not found|no such|denied|cannot)\b|(error|exception)\b/i

/**
 * Takes what an unattended deployment prints. The leader hides stored values in all of it, and finds only whole ones, so
 * no line is cut here.
 */
export class CheckoutOutput {
  /** It goes into the build's log. */
  readonly stdout: Writable
  readonly stderr: Writable
  private warned = ''

  constructor(private readonly context: Pick<Context, 'stdout'>) {
    this.stdout = writeLines((lines) => this.send({ kind: 'output', lines }))
    this.stderr = writeLines((lines) => {
      if (this.warned.length < warningsLengthMax) this.warned += lines
    })
  }

  get warnings(): string {
    return this.warned.trim()
  }

  /** Tells the leader if a build has failed. The text is then the output of the failed step, without the builder's lines. */
  describeFailure(error: Error): string {
    if (!(error instanceof BuildError)) return error.message
    this.send({ kind: 'buildFailed' })
    if (!error.step) return error.message
    const { name, lines } = error.step
    return [`The build failed at ${name}`, ...pickLines(lines).map((line) => `  ${line}`), error.reason].join('\n')
  }

  private send(event: CheckoutEvent): void {
    this.context.stdout.write(`${JSON.stringify(event)}\n`)
  }
}

/** Many tools print a summary or clean up after the error. */
function pickLines(all: readonly string[]): string[] {
  const lines = all.filter((line) => line.trim() !== '')
  if (lines.length <= 2 * shownLinesMax) return lines
  const errors = lines.slice(0, -shownLinesMax).filter((line) => errorPattern.test(line))
  const half = shownLinesMax / 2
  const picked = errors.length > shownLinesMax ? [...errors.slice(0, half), '…', ...errors.slice(-half)] : errors
  return [...picked, '…', ...lines.slice(-shownLinesMax)]
}

/** Passes on whole lines. */
function writeLines(take: (lines: string) => void): Writable {
  const decoder = new StringDecoder()
  let open = ''
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      const text = open + decoder.write(chunk)
      const end = text.lastIndexOf('\n') + 1
      open = text.slice(end)
      if (end > 0) take(text.slice(0, end))
      done()
    },
  })
}
