import { invalid, messageOf } from '#base/errors.js'

const lengthMax = 200

/** The parser of a label whose value is a short list of settings, such as `min=2,max=10`. */
export interface SettingsLabel<T> {
  /** Throws `invalid` with the value and the right form. */
  parse: (text: string) => T
  /** A malformed value gives no settings. The admission refuses a new one, and reports a stored one. */
  tryParse: (text: string) => T | undefined
}

/** `noun` names the settings in errors. `read` throws with the right form. */
export function settingsLabel<T>(noun: string, read: (text: string) => T): SettingsLabel<T> {
  const parse = (text: string): T => {
    try {
      if (text.length > lengthMax) throw invalid(`it has more than ${lengthMax} characters`)
      return read(text)
    } catch (thrown) {
      throw invalid(`invalid ${noun} ${JSON.stringify(text.slice(0, lengthMax))}: ${messageOf(thrown)}`, thrown)
    }
  }
  const tryParse = (text: string): T | undefined => {
    try {
      return parse(text)
    } catch {
      return undefined
    }
  }
  return { parse, tryParse }
}
