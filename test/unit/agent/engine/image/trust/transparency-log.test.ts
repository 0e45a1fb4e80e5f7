import { strict as assert } from 'node:assert'
import { createHash, generateKeyPairSync, sign } from 'node:crypto'
import type { ImageSignature } from '#engine/image/trust/signature.js'
import { requireLogged } from '#engine/image/trust/transparency-log.js'
import { readKey } from '#engine/image/trust/trusted-key.js'

describe('a transparency log', () => {
  const hash = (...parts: Buffer[]): Buffer => createHash('sha256').update(Buffer.concat(parts)).digest()
  const leaf = (body: Buffer): Buffer => hash(Buffer.from([0]), body)
  /** The largest power of two below a number. */
  const half = (size: number): number => 2 ** Math.ceil(Math.log2(size) - 1)
  /** The root of a tree, and the hashes that lead to it from a leaf, by their definitions in RFC 6962. */
  const rootOf = (bodies: Buffer[]): Buffer => {
    const [first = Buffer.alloc(0)] = bodies
    const middle = half(bodies.length)
    return bodies.length === 1
      ? leaf(first)
      : hash(Buffer.from([1]), rootOf(bodies.slice(0, middle)), rootOf(bodies.slice(middle)))
  }
  const pathOf = (index: number, bodies: Buffer[]): Buffer[] => {
    if (bodies.length === 1) return []
    const middle = half(bodies.length)
    const [left, right] = [bodies.slice(0, middle), bodies.slice(middle)]
    return index < middle ? [...pathOf(index, left), rootOf(right)] : [...pathOf(index - middle, right), rootOf(left)]
  }

  it('proves that it has an entry, wherever it is', () => {
    const log = generateKeyPairSync('ed25519')
    const known = readKey(log.publicKey.export({ type: 'spki', format: 'pem' }).toString(), 'the log')
    const signer = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey
    const payload = Buffer.from('payload')
    const signature = Buffer.from('signature')
    const content = Buffer.from(signer.export({ type: 'spki', format: 'pem' })).toString('base64')
    const spec = {
      data: { hash: { algorithm: 'sha256', value: hash(payload).toString('hex') } },
      signature: { content: signature.toString('base64'), publicKey: { content } },
    }
    const body = Buffer.from(JSON.stringify({ kind: 'hashedrekord', apiVersion: '0.0.1', spec }))
    const check = (index: number, size: number, change: (hashes: Buffer[]) => Buffer[] = (hashes) => hashes): void => {
      const bodies = Array.from({ length: size }, (_, n) => (n === index ? body : Buffer.from(`entry ${n}`)))
      const text = `log.example.com\n${size}\n${rootOf(bodies).toString('base64')}\n`
      const seal = Buffer.concat([Buffer.alloc(4), sign(null, Buffer.from(text), log.privateKey)]).toString('base64')
      const checkpoint = `${text}\n\u2014 log.example.com ${seal}\n`
      const proof = { index, size, hashes: change(pathOf(index, bodies)), checkpoint }
      const entries = [{ body, index, logId: '', integratedSeconds: 0, proof }]
      const signed: ImageSignature = {
        format: 'bundle',
        payload,
        signed: payload,
        signature,
        certificates: [],
        timestamps: [],
        entries,
      }
      assert.deepEqual(requireLogged(signed, signer.export({ type: 'spki', format: 'der' }), [known]), {})
    }
    for (let size = 1; size <= 9; size++) for (let index = 0; index < size; index++) check(index, size)
    const refused = /no trusted transparency log signed its entry/
    assert.throws(() => check(2, 5, (hashes) => hashes.reverse()), refused)
    assert.throws(() => check(2, 5, (hashes) => hashes.slice(1)), refused)
    assert.throws(() => check(2, 5, (hashes) => [...hashes, Buffer.alloc(32)]), refused)
  })
})
