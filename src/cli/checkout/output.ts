import { Writable } from 'node:stream'
import type { CheckoutOrder } from '#model/stacks/checkout.js'
import type { Context } from '../context.js'

/** A message is stored with the stack. */
const messageLengthMax = 8_000
/** Shorter values are rarely secret, and are parts of too many other words. */
const secretLengthMin = 8

/** Errors of Compose files and the output of builds may quote a variable. */
export function cleanMessage({ root, variables }: CheckoutOrder, text: string): string {
  const secrets = Object.entries(variables).filter(([, value]) => value.length >= secretLengthMin)
  const clean = secrets
    .sort(([, a], [, b]) => b.length - a.length)
    .reduce((rest, [name, value]) => rest.replaceAll(value, () => `\${${name}}`), text)
    .replaceAll(`${root}/`, '')
  const half = messageLengthMax / 2
  return clean.length > messageLengthMax ? `${clean.slice(0, half)}\n…\n${clean.slice(-half)}` : clean
}

/** Takes what an unattended deployment prints. */
export class CheckoutOutput {
  readonly stdout = new Tail()
  readonly stderr = new Tail()

  constructor(readonly context: Context) {}

  get warnings(): string {
    return this.stderr.text.trim()
  }

  describeFailure({ message }: Error): string {
    return [...this.stdout.text.trim().split('\n').slice(-20), message].join('\n').trim()
  }
}

/** Keeps the end of what is written. */
class Tail extends Writable {
  text = ''

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.text = (this.text + chunk.toString()).slice(-8 * messageLengthMax)
    done()
  }
}
