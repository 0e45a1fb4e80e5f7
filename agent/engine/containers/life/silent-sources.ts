import { delay, type Clock } from '#base/clock.js'
import type { UserFiles } from '../files/user-files.js'

/** A runtime that takes longer may be waiting for a disk. */
const checkSourcesAfterMs = 10_000

/**
 * Returns the result of a runtime call that reaches all mounts. While it takes long, the mounts' sources are checked,
 * and `deadline` is thrown if one does not answer, because the runtime would wait without a limit. The call itself
 * continues.
 */
export async function whileSourcesAnswer<T>(
  clock: Clock,
  files: Pick<UserFiles, 'find'>,
  sources: readonly string[],
  work: Promise<T>,
): Promise<T> {
  work.catch(() => undefined)
  for (;;) {
    const waiting = new AbortController()
    const late = delay(clock, checkSourcesAfterMs, waiting.signal).then(async () => {
      for (const source of sources) await files.find(source)
      return undefined
    })
    late.catch(() => undefined)
    try {
      const made = await Promise.race([work.then((result) => ({ result })), late])
      if (made) return made.result
    } finally {
      waiting.abort()
    }
  }
}
