import { errorCodeOf } from '#base/errors.js'

const attemptsMax = 5

/** Repeats `readAndUpdate` if somebody else has written the object between its read and its update. */
export async function retryUpdate(readAndUpdate: () => Promise<unknown>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await readAndUpdate()
      return
    } catch (thrown) {
      if (attempt === attemptsMax || errorCodeOf(thrown) !== 'out-of-sequence') throw thrown
    }
  }
}
