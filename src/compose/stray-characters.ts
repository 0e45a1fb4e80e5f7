/* The characters that a web page, a chat or a word processor puts into a pasted file. */

/** Blanks that YAML takes for letters: no-break, typographic and zero-width spaces. */
export const strayBlank = '[\\u00a0\\u2000-\\u200d\\u202f\\u205f\\u2060\\u3000\\ufeff]'
const anyStrayBlank = new RegExp(strayBlank)

/** Completes a sentence about the text that has it. Undefined if it has none. */
export function describeStrayBlank(text: string): string | undefined {
  const [blank] = anyStrayBlank.exec(text) ?? []
  if (blank === undefined) return undefined
  const code = `U+${blank.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
  return /[\u200b-\u200d\u2060\ufeff]/.test(blank)
    ? `has an invisible character (${code}). Delete it`
    : `has a ${/[\u00a0\u202f]/.test(blank) ? 'no-break' : 'typographic'} space (${code}). Replace each with a plain space`
}

/** A sentence about what a text that has been refused was probably meant to be. */
export function explainStrayCharacters(text: string): string | undefined {
  const ofBlank = describeStrayBlank(text)
  if (ofBlank !== undefined) return `It ${ofBlank}`
  if (/^[\u2010-\u2015\u2022\u2212]/.test(text))
    return `It begins with "${text[0]}". An item of a list begins with "- "`
  if (/^-[^\s\d-]/.test(text)) return 'An item of a list needs a space after its "-"'
  return /^[\u2018-\u201e]/.test(text) ? 'It has typographic quotes. Replace them with plain ones' : undefined
}
