import type { ErrorCode } from '#base/errors.js'

/** dockerd sends no codes, and its clients go by these words. So skepd keeps them, and sends no code for them either. */
const dockerTexts: readonly [ErrorCode, RegExp][] = [
  ['no-route', /^(404 )?page not found/],
  ['denied-by-plugin', /denied by plugin/],
  ['not-a-manager', /not a swarm manager/i],
  ['out-of-sequence', /out of sequence/],
  ['no-such-image', /no such image/i],
]

/** The code for an error of the Engine API that has Docker's text. */
export function dockerErrorCode(message: string): ErrorCode | undefined {
  return dockerTexts.find(([, pattern]) => pattern.test(message))?.[0]
}
