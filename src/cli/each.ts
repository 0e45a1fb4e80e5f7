import { kindOf } from '#base/errors.js'
import type { Context } from './context.js'
import { errorText } from './errors.js'
import { printServiceHints } from './service-hints.js'

/**
 * Applies an action to each argument, and continues after a failure. Returns the exit code: 1 if one failed. Prints
 * what `action` returns. With `missing`, an object that does not exist does not count as a failure.
 */
export async function forEachArgument(
  context: Context,
  args: readonly string[],
  action: (arg: string) => Promise<string | void>,
  { missing }: { missing?: 'reported' | 'silent' | undefined } = {},
): Promise<number> {
  let failed = 0
  let errors = ''
  for (const arg of args) {
    try {
      const line = await action(arg)
      if (typeof line === 'string') context.stdout.write(`${line}\n`)
    } catch (thrown) {
      const fine = kindOf(thrown) === 'notFound' && missing !== undefined
      if (!fine) failed++
      if (fine && missing === 'silent') continue
      const line = `${errorText(thrown)}\n`
      context.stderr.write(line)
      errors += line
    }
  }
  await printServiceHints(context, errors)
  return failed > 0 ? 1 : 0
}

/**
 * Fetches all arguments and prints those found, then errors for the others, as every `inspect` does. The exit code is 1
 * if one is missing.
 */
export async function inspectEach<T>(
  context: Context,
  args: readonly string[],
  get: (arg: string) => Promise<T>,
  print: (found: T[]) => void | Promise<void>,
): Promise<number> {
  const found: T[] = []
  const failures: string[] = []
  for (const arg of args) {
    try {
      found.push(await get(arg))
    } catch (thrown) {
      failures.push(errorText(thrown))
    }
  }
  await print(found)
  for (const line of failures) context.stderr.write(`${line}\n`)
  await printServiceHints(context, failures.join('\n'))
  return failures.length > 0 ? 1 : 0
}
