import { invalid } from '#base/errors.js'
import { cleanPasted } from './invitation.js'

/** How a client without a key finds a swarm and recognises it. It is no secret, and is the audience of jobs' tokens. */
export interface SwarmAddress {
  /** The SHA-256 of the API port's CA certificate in hex. */
  caDigest: string
  /** Each is `host:port`. */
  managers: string[]
}

const addressPattern = /^skep:\/\/((?:[\w.:[\]-]+,)*[\w.:[\]-]+)\/([0-9a-f]{64})$/

export function formatSwarmAddress({ caDigest, managers }: SwarmAddress): string {
  return `skep://${managers.join(',')}/${caDigest}`
}

/** Throws `invalid`. `source` names where the text is from. */
export function parseSwarmAddress(text: string, source: string): SwarmAddress {
  const [, managers, caDigest] = addressPattern.exec(cleanPasted(text)) ?? []
  if (!managers || !caDigest)
    throw invalid(`${source} is not the address of a swarm: use the whole line that "skep issuer address" prints`)
  return { caDigest, managers: managers.split(',') }
}

/** Only the digest counts, because managers come and go. */
export function isAddressOf(caDigest: string, text: unknown): boolean {
  return typeof text === 'string' && addressPattern.exec(text)?.[2] === caDigest
}

/** Its SHA-256 is the nonce of a person's sign-in, so their token is good for one key in one swarm. */
export function keyBinding(caDigest: string, publicKeyPem: string): string {
  return `${caDigest}\n${publicKeyPem}`
}
