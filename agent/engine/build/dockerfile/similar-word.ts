import { closest } from '#base/suggest.js'

/** The most edits between a word and its suggestion. As in BuildKit, short words have no lower limit. */
const stepsMax = 2
/** Each unknown word is compared with all known ones. */
const knownMax = 500

/** BuildKit's hint after an unknown word: ` (did you mean RUN?)`. '' if no known word is similar. */
export function similarWordHint(word: string, known: readonly string[], prefix = ''): string {
  const similar = known.length > knownMax ? undefined : closest(word, known, stepsMax)
  return similar === undefined ? '' : ` (did you mean ${prefix}${similar}?)`
}
