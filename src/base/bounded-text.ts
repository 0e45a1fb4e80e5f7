import { messageOf } from './errors.js'

/** Far more than a message with its causes has, so that only a program's or a server's flood of text meets the limit. */
const keptLengthMax = 2_000
/** A text whose last word is longer is cut within that word. */
const wordLengthMax = 80

/** A text as it may be stored or sent. One that is too long ends after a whole word, with a mark that says so. */
export function boundText(text: string, lengthMax = keptLengthMax): string {
  if (text.length <= lengthMax) return text
  const space = text.lastIndexOf(' ', lengthMax - 2)
  if (space > 0 && space >= lengthMax - wordLengthMax) return `${text.slice(0, space)} …`
  // Half a surrogate pair cannot be encoded.
  return `${text.slice(0, lengthMax - 1).replace(/[\ud800-\udbff]$/, '')}…`
}

export const boundedMessageOf = (thrown: unknown): string => boundText(messageOf(thrown))
