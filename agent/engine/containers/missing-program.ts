import { RuntimeError } from '../runtime/runtime-error.js'

/** The name of the program, if a container has not started because it lacks that program. */
export function findMissingProgram(thrown: unknown): string | undefined {
  const cause = thrown instanceof Error ? thrown.cause : undefined
  return cause instanceof RuntimeError && cause.missingProgram ? withoutArguments(cause.missingProgram) : undefined
}

/** By a common mistake, the program is a whole command line or `NAME=value`, which may have a password. */
const withoutArguments = (program: string): string => program.replace(/([\s=]).*/s, '$1…')
