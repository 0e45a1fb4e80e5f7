import { Writable } from 'node:stream'
import type { CheckoutOrder } from '#model/stacks/checkout.js'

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

/** Keeps the end of what is written. */
export class Tail extends Writable {
  text = ''

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.text = (this.text + chunk.toString()).slice(-8 * messageLengthMax)
    done()
  }
}
