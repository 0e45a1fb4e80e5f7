import type { LogFields, Logger } from '#base/log.js'

/** Errors of these types are always defects, even if the program retries. */
const defects = new Set(['AssertionError', 'TypeError', 'RangeError', 'ReferenceError', 'SyntaxError'])

/** The log of a simulated daemon. `defect` is called with each defect that the daemon survived. */
export function daemonLog(note: (line: string) => void, defect: (what: string) => void): Logger {
  const write =
    (level: string) =>
    (message: string, { err }: LogFields = {}): void => {
      note(`${level}: ${message}${err instanceof Error ? `: ${err.message}` : ''}`)
      const cause = causeOf(err)
      if (cause) defect(`${message}: ${String(cause.stack)}`)
      // The next term goes on without a loop that hangs, so nothing else would show it.
      if (message.endsWith('has not stopped properly')) defect(message)
    }
  const log: Logger = {
    debug: () => undefined,
    info: write('info'),
    warn: write('warning'),
    error: write('error'),
    child: () => log,
  }
  return log
}

function causeOf(thrown: unknown): Error | undefined {
  for (let at = thrown; at instanceof Error; at = at.cause) if (defects.has(at.name)) return at
  return undefined
}
