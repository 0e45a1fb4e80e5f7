import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

/** The runner repeats the lines that begin with this in its summary. */
export const skipPrefix = 'SKIPPED: '

/** Skips a test, or from a `before` hook its group, for a reason that no set-up can remove. */
export function skipBecause(context: Mocha.Context, reason: string): never {
  console.warn(`${skipPrefix}${reason}`)
  return context.skip()
}

/** `.ci/run` and a release install every program first. There a missing one is a failure, as nobody would see a skip. */
export const requiresPrograms = (): boolean => process.env['SKEP_REQUIRE_PROGRAMS'] === '1'

/** Skips for want of a program, or fails if programs are required. */
export function skipWithout(context: Mocha.Context, program: string, remedy = 'run scripts/setup.sh --test'): never {
  const reason = `${program} is missing: ${remedy}`
  if (requiresPrograms()) throw new Error(reason)
  return skipBecause(context, reason)
}

/** The remedy for programs that Debian lacks. */
export const fromCondaForge = 'install micromamba and run scripts/setup.sh --long'

type Define = Mocha.SuiteFunction | Mocha.TestFunction

/** Defines one skipped test in place of a test or group, so that none of the group's hooks runs. */
function skipping<T extends Define>(skip: (context: Mocha.Context) => never): T {
  return ((title: string) =>
    it(title, function () {
      skip(this)
    })) as T
}

/** `describe` or `it` for unit tests that need root: `asRoot(it)('mounts', …)`. */
export const asRoot = <T extends Define>(define: T): T =>
  process.getuid?.() === 0 ? define : skipping((context) => skipBecause(context, 'some of its tests need root'))

/** `describe` or `it` for unit tests that start programs, which the set-up can install only as root. */
export function withPrograms<T extends Define>(define: T, ...programs: string[]): T {
  const directories = [...(process.env['PATH']?.split(delimiter) ?? []), '/usr/sbin']
  const missing = programs.find((name) => !directories.some((directory) => existsSync(join(directory, name))))
  return missing === undefined ? define : skipping((context) => skipWithout(context, missing))
}
