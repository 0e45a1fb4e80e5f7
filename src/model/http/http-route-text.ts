// How the label of routes is cut into routes and words. Double quotes keep spaces and commas in a word.

/** A quote that is never closed reaches to the end of its line, and the option's parser refuses it. */
const quoted = String.raw`"(?:\\.|[^"\\\n])*"?`
const routePattern = new RegExp(`(?:${quoted}|[^",\\n]+)+`, 'g')
const wordPattern = new RegExp(`(?:${quoted}|[^",\\s]+)+`, 'g')

/** The text of each route in the value of the label. */
export function splitHttpRoutes(label: string): string[] {
  return (label.match(routePattern) ?? []).map((text) => text.trim()).filter((text) => text !== '')
}

export const splitWords = (route: string): string[] => route.match(wordPattern) ?? []

export function splitAtEquals(word: string): [key: string, value: string | undefined] {
  const at = word.indexOf('=')
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)]
}

/** Replaces the values of the options with these keys, and leaves the rest of the label as it is. */
export function replaceOptionValues(
  label: string,
  keys: readonly string[],
  replace: (value: string) => string,
): string {
  return label.replaceAll(wordPattern, (word) => {
    const [key, value] = splitAtEquals(word)
    return value && keys.includes(key) ? `${key}=${replace(value)}` : word
  })
}

/** A user's text for an error message. */
export const quote = (text: string): string => JSON.stringify(text.length > 100 ? `${text.slice(0, 100)}...` : text)
