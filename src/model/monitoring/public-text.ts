import { withoutSecrets } from './problem-text.js'
import { withoutStoredOutput } from './stored-failure.js'

const textLengthMax = 1_000

/**
 * A text as it may be stored, sent in an alert and shown to a viewer. Make the text about a failure `withoutOutput` first:
 * this finds output only in the words of 0.4.0, and takes all that follows it along.
 */
export function publicText(text: string): string {
  return withoutSecrets(withoutStoredOutput(text)).slice(0, textLengthMax)
}
