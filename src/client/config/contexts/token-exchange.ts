import { delay, type Clock } from '#base/clock.js'
import { invalid, kindOf } from '#base/errors.js'
import { signInBytesMax, signInPath, type SignedInJson, type SignInJson } from '#model/access/issuer-json.js'
import { complete, count, text } from '#model/schema/json-check.js'
import type { NewKey } from './new-key.js'

/** Long enough for an election, and for a manager to read an issuer's new key. */
const retryForMs = 30_000
const retryEveryMs = 2_000
const answer = complete<SignedInJson>({ User: text, Certificate: text, KeySeconds: count })

/** Has the swarm accept the key for a token. */
export async function exchangeToken(
  key: NewKey,
  tokens: Omit<SignInJson, 'PublicKey'>,
  clock: Clock,
): Promise<SignedInJson> {
  const body = { ...tokens, PublicKey: key.publicKeyPem }
  if (Buffer.byteLength(JSON.stringify(body)) > signInBytesMax)
    throw invalid(
      `the issuer's tokens have more than ${signInBytesMax} bytes, probably because of many groups. An admin can make the issuer send only the groups or roles that skep needs`,
    )
  const endMs = clock.monotonicMs() + retryForMs
  for (;;) {
    try {
      return answer(await askSignIn(key, body), '')
    } catch (thrown) {
      const isPassing = kindOf(thrown) === 'unavailable' || kindOf(thrown) === 'exhausted'
      if (!isPassing || clock.monotonicMs() >= endMs) throw thrown
    }
    await delay(clock, retryEveryMs)
  }
}

/** Without a body, it asks where people sign in. */
export function askSignIn(key: NewKey, body?: SignInJson): Promise<unknown> {
  return key.ask(body ? 'POST' : 'GET', signInPath, body)
}
