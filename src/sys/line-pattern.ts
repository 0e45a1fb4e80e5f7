import { runInNewContext } from 'node:vm'
import { invalid, messageOf } from '#base/errors.js'

const patternLengthMax = 500
/** The time for a character grows with the size of the compiled pattern, in which `x{50}` counts 50 times. */
const programSizeMax = 1_000
/** A line with more steps than this (its length times the pattern's size) may take over 50 ms, and gets a time limit. */
const unlimitedStepsMax = 2_000_000
/** The longest that one line may keep the event loop. */
export const lineTimeoutMs = 500

/** Whether a line, without its end, contains a match. Undefined if it took too long to find out. */
export type LinePattern = (line: string) => boolean | undefined

/**
 * Compiles a regular expression in the syntax of RE2 (https://github.com/google/re2/wiki/Syntax), which is matched in
 * linear time. Throws `invalid`.
 */
export async function compileLinePattern(pattern: string): Promise<LinePattern> {
  if (pattern.length > patternLengthMax)
    throw invalid(`invalid pattern: it has ${pattern.length} characters, and at most ${patternLengthMax} are allowed`)
  // Loaded on demand, because it takes 2 MB and most daemons never search.
  const { RE2JS } = await import('re2js')
  let compiled: ReturnType<typeof RE2JS.compile>
  try {
    compiled = RE2JS.compile(pattern)
  } catch (cause) {
    throw invalid(
      `invalid pattern: ${messageOf(cause)}. The syntax is RE2's, without backreferences and lookaround; \\Q...\\E encloses plain text`,
      cause,
    )
  }
  const size = compiled.programSize()
  if (size > programSizeMax) throw invalid('invalid pattern: it is too large. Use smaller counts in {...}')
  return (line) =>
    line.length * size <= unlimitedStepsMax ? compiled.test(line) : runWithTimeout(() => compiled.test(line))
}

/** Only `node:vm` can interrupt synchronous code. It starts a thread for that, which is too slow for every line. */
function runWithTimeout(test: () => boolean): boolean | undefined {
  try {
    return runInNewContext('test()', { test }, { timeout: lineTimeoutMs }) as boolean
  } catch (thrown) {
    if ((thrown as { code?: unknown }).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined
    throw thrown
  }
}
