import { invalid } from '#base/errors.js'
import type { Context } from '../context.js'
import { errorText } from '../errors.js'
import { InterruptedError } from '../prompt.js'
import { escapeInLines } from '../terminal-text.js'

/** Collects what speaks against a command, so that its user learns all of it at once. */
export class Faults {
  private readonly lines = new Set<string>()

  get isEmpty(): boolean {
    return this.lines.size === 0
  }

  add(subject: string, fault: string): void {
    this.lines.add(`  ${subject}: ${fault.replaceAll('\n', '\n    ')}`)
  }

  /** The result of `work`. If it fails, the error becomes a fault, and the result is undefined. */
  async attempt<T>(subject: string, work: () => T | Promise<T>): Promise<T | undefined> {
    try {
      return await work()
    } catch (thrown) {
      if (thrown instanceof InterruptedError) throw thrown
      this.add(subject, errorText(thrown))
      return undefined
    }
  }

  /** Throws `invalid` with all faults, if there is one. */
  throwIfAny(heading = 'Nothing was changed. Correct this, and run the command again:'): void {
    if (!this.isEmpty) throw invalid(this.describe(heading))
  }

  warnIfAny({ stderr }: Context, heading: string): void {
    if (!this.isEmpty) stderr.write(escapeInLines(`WARNING: ${this.describe(heading)}\n`))
  }

  private describe(heading: string): string {
    return [heading, ...[...this.lines].sort()].join('\n')
  }
}

/** Makes the first contact with each host, and returns the defined results. On a terminal, hosts take turns, because ssh may ask questions. */
export async function logInToEach<T, R>(
  { stdin }: Context,
  items: readonly T[],
  logIn: (item: T) => Promise<R | undefined>,
): Promise<R[]> {
  const results: (R | undefined)[] = []
  if (stdin.isTTY) for (const item of items) results.push(await logIn(item))
  else results.push(...(await Promise.all(items.map(logIn))))
  return results.filter((result) => result !== undefined)
}

/** Prints what is wrong with a host, but does not stop the command. */
export function warn({ stderr }: Context, subject: string, text: string): void {
  stderr.write(escapeInLines(`WARNING: ${subject}: ${text}\n`))
}
