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
