import { invalid } from '#base/errors.js'
import { cleanPasted } from '#model/access/invitation.js'
import type { TlsMaterial } from './tls-material.js'

/** A user's key, with all that is needed to reach the swarm. */
export interface PortableKey extends Required<TlsMaterial> {
  /** Each is `host:port`. */
  managers: string[]
}

export const keyVariable = 'SKEP_KEY'
const prefix = 'SKEPKEY-1-'

/** One word of letters, digits, `-` and `_`, which CI systems can mask in their logs. */
export function formatKey(key: PortableKey): string {
  return `${prefix}${Buffer.from(JSON.stringify(key)).toString('base64url')}`
}

/** Throws `invalid`, without repeating the text. */
export function parseKey(given: string): PortableKey {
  const word = cleanPasted(given)
  if (word === '')
    throw invalid(`${keyVariable} is empty: check that this job gets the secret with the key, or unset the variable`)
  if (word.startsWith('SKEPINV-'))
    throw invalid(
      `${keyVariable} contains an invitation: run "skep context join CONTEXT INVITATION", and set it to what "skep context export CONTEXT --key" prints`,
    )
  try {
    const json = Buffer.from(word.slice(prefix.length), 'base64url').toString()
    const { ca, cert, key, managers } = JSON.parse(json) as PortableKey
    const isComplete =
      Array.isArray(managers) && [ca, cert, key, managers[0], ...managers].every((part) => typeof part === 'string')
    if (word.startsWith(prefix) && isComplete) return { ca, cert, key, managers }
  } catch {
    // The parser's message would quote a part of the key.
  }
  throw invalid(
    `${keyVariable} contains no key: set it to the whole line that "skep context export CONTEXT --key" prints`,
  )
}
