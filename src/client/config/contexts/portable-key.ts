import { invalid } from '#base/errors.js'
import { complete, listOf, text } from '#model/json-check.js'
import type { TlsMaterial } from './tls-material.js'

/** A user's key, with all that is needed to reach the swarm. */
export interface PortableKey extends Required<TlsMaterial> {
  /** Each is `host:port`. */
  managers: string[]
}

export const keyVariable = 'SKEP_KEY'
const prefix = 'SKEPKEY-1-'
const portableKey = complete<PortableKey>({ ca: text, cert: text, key: text, managers: listOf(text) })

/** One word of letters, digits, `-` and `_`, which CI systems can mask in their logs. */
export function formatKey(key: PortableKey): string {
  return `${prefix}${Buffer.from(JSON.stringify(key)).toString('base64url')}`
}

/** Throws `invalid`, without repeating the text. */
export function parseKey(given: string): PortableKey {
  const word = given.trim()
  try {
    const key = portableKey(JSON.parse(Buffer.from(word.slice(prefix.length), 'base64url').toString()), '')
    if (word.startsWith(prefix) && key.managers.length > 0) return key
  } catch {
    // The parser's message would quote a part of the key.
  }
  throw invalid(`${keyVariable} holds no key: set it to the whole line that "skep context export CONTEXT --key" prints`)
}
