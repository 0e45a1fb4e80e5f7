import { createHash, verify } from 'node:crypto'
import { isWithin, type Period } from './authorities.js'
import { entryDescribes } from './log-entry-body.js'
import type { InclusionProof, ImageSignature, LogEntry } from './signature.js'
import type { TrustedKey } from './trusted-key.js'
import { SignatureFault } from './signature-fault.js'

/**
 * Checks that one of these logs has a signature. `signer` is the certificate or public key in DER. Returns the time that
 * the log signed, or else the period in which the log was in use. Throws with the reason.
 */
export function requireLogged(
  signature: ImageSignature,
  signer: Buffer,
  logs: readonly TrustedKey[],
): { atMs?: number; period?: Period } {
  let failure: Error = new SignatureFault('has no entry of a transparency log')
  for (const entry of signature.entries) {
    if (!entryDescribes(entry.body, signature, signer)) {
      failure = new Error('the entry of its transparency log is for another signature')
      continue
    }
    if (entry.promise !== undefined && isPromised(entry, entry.promise, logs))
      return { atMs: entry.integratedSeconds * 1000 }
    const log = entry.proof && logWith(entry.body, entry.proof, logs)
    if (log) return log.period ? { period: log.period } : {}
    failure = new Error('no trusted transparency log signed its entry')
  }
  throw failure
}

/** The promise signs this JSON, whose fields are sorted (RFC 8785). */
function isPromised(entry: LogEntry, promise: Buffer, logs: readonly TrustedKey[]): boolean {
  const text = JSON.stringify({
    body: entry.body.toString('base64'),
    integratedTime: entry.integratedSeconds,
    logID: entry.logId,
    logIndex: entry.index,
  })
  const atMs = entry.integratedSeconds * 1000
  return logs.some(({ key, period }) => isWithin(period, atMs) && isSignedBy(key, Buffer.from(text), promise))
}

/** The log that signed a tree with this entry. */
function logWith(body: Buffer, proof: InclusionProof, logs: readonly TrustedKey[]): TrustedKey | undefined {
  const root = rootOf(sha256(Buffer.from([0]), body), proof)
  const end = proof.checkpoint.indexOf('\n\n')
  const text = proof.checkpoint.slice(0, end + 1)
  const [, , hash] = text.split('\n')
  if (end < 0 || !root || hash !== root.toString('base64')) return undefined
  // `— name base64`, where four bytes that hint at the key come before the signature.
  const signatures = [...proof.checkpoint.slice(end + 2).matchAll(/^\u2014 \S+ (\S+)$/gm)]
  return logs.find(({ key }) =>
    signatures.some(([, encoded = '']) =>
      isSignedBy(key, Buffer.from(text), Buffer.from(encoded, 'base64').subarray(4)),
    ),
  )
}

/** The root of a tree of this size that has a leaf at this index. Undefined if the proof does not fit the size. */
function rootOf(leaf: Buffer, { index, size, hashes }: InclusionProof): Buffer | undefined {
  if (index >= size) return undefined
  let [position, last, hash] = [index, size - 1, leaf]
  for (const sibling of hashes) {
    if (last === 0) return undefined
    if (position % 2 === 1 || position === last) {
      hash = sha256(Buffer.from([1]), sibling, hash)
      // A last node without a sibling rises until it has one.
      while (position % 2 === 0 && position > 0) [position, last] = [position / 2, Math.floor(last / 2)]
    } else hash = sha256(Buffer.from([1]), hash, sibling)
    position = Math.floor(position / 2)
    last = Math.floor(last / 2)
  }
  return last === 0 ? hash : undefined
}

function sha256(...parts: Buffer[]): Buffer {
  const hash = createHash('sha256')
  for (const part of parts) hash.update(part)
  return hash.digest()
}

function isSignedBy(key: TrustedKey['key'], data: Buffer, signature: Buffer): boolean {
  return verify(key.asymmetricKeyType === 'ed25519' ? null : 'sha256', data, key, signature)
}
