import { invalid } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { parseDuration } from '#base/values.js'

/** The longest delay that a timer of Node.js can have is 24 days. */
const timeoutMaxNs = 500 * 3_600e9

/** The flags of commands that wait for services. */
export const waitFlags = {
  timeout: flag.duration('Stop waiting after this time and exit with 124. The deployment goes on (0 for no limit)', {
    check(text: string): void {
      const ns = parseDuration(text) ?? 0
      if (ns < 0 || ns > timeoutMaxNs) throw invalid('a duration from 0 to 500h expected')
    },
  }),
}

export interface WaitFlags {
  detach: boolean
  quiet?: boolean
  /** In nanoseconds. */
  timeout?: number | undefined
}
