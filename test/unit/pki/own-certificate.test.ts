import { strict as assert } from 'node:assert'
import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto'
import { checkCoversName, readOwnCertificate } from '#pki/own-certificate.js'
import { splitPem } from '#pki/root-ca.js'
import { issueCertificate, type Issued } from '#test/support/http/issue-certificate.js'

describe("a user's own certificate", () => {
  let root: Issued
  let intermediate: Issued
  let leaf: Issued
  const read = (...parts: string[]) => readOwnCertificate(Buffer.from(parts.join('\n')))
  const subjectsOf = (pem: string): string[] => splitPem(pem).map((one) => new X509Certificate(one).subject)

  before(async () => {
    root = await issueCertificate('root')
    intermediate = await issueCertificate('intermediate', root)
    leaf = await issueCertificate('example.com', intermediate)
  })

  it('is put in order, without the root and without strangers', async () => {
    const stranger = await issueCertificate('stranger.com', root)
    const { chainPem, keyPem } = read(root.pem, leaf.keyPem, stranger.pem, intermediate.pem, leaf.pem)
    assert.deepEqual(subjectsOf(chainPem), ['CN=example.com', 'CN=intermediate'])
    assert.equal(keyPem, leaf.keyPem)
  })

  it('may be self-signed', () => {
    assert.deepEqual(subjectsOf(read(root.keyPem, root.pem).chainPem), ['CN=root'])
  })

  it('is read as editors, cat and openssl leave it', () => {
    const { chainPem, keyPem } = read(leaf.pem, leaf.keyPem)
    const text = `${leaf.pem}\n${leaf.keyPem}`
    const sec1 = createPrivateKey(leaf.keyPem).export({ format: 'pem', type: 'sec1' }).toString()
    for (const data of [
      Buffer.from(text.replaceAll('\n', '\r\n')),
      Buffer.from(`\ufeff${leaf.pem.trim()}\ufeff${leaf.keyPem.trim()}`),
      Buffer.from(`\ufeff${text}`, 'utf16le'),
      Buffer.from(text.replaceAll('\n', ' \n\n    ')),
      Buffer.from(
        `Bag Attributes\n  name: x\n${leaf.pem}\n-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n${sec1}`,
      ),
    ]) {
      const found = readOwnCertificate(data)
      assert.deepEqual([found.chainPem, found.keyPem], [chainPem, keyPem])
    }
  })

  it('is refused with the reason, and without any of its text', () => {
    const encrypt = (type: 'pkcs8' | 'sec1'): string =>
      createPrivateKey(leaf.keyPem).export({ format: 'pem', type, cipher: 'aes-128-cbc', passphrase: 'x' }).toString()
    const weak = generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey.export({ format: 'pem', type: 'pkcs1' })
    for (const [parts, message] of [
      [[leaf.pem], /no private key/],
      [[leaf.keyPem], /no certificate in PEM/],
      [[leaf.pem, encrypt('pkcs8')], /key is encrypted/],
      [[leaf.pem, encrypt('sec1')], /key is encrypted/],
      [[leaf.pem, root.keyPem], /belongs to none of its certificates/],
      [[leaf.pem, leaf.keyPem, root.keyPem], /several private keys/],
      [[leaf.pem, leaf.keyPem.slice(0, 100)], /^its private key is damaged$/],
      [[leaf.pem, intermediate.pem.slice(0, 200), leaf.keyPem], /^its certificate number 2 is damaged$/],
      [[leaf.pem, weak.toString()], /at least 2048 bits/],
      [Array.from({ length: 21 }, () => leaf.pem), /more than 20 PEM blocks/],
    ] as const)
      assert.throws(() => read(...parts), { kind: 'invalid', message })
    assert.throws(() => readOwnCertificate(new X509Certificate(leaf.pem).raw), /binary format/)
  })

  it('covers the names that a browser accepts it for', async () => {
    const of = async (name: string) => new X509Certificate((await issueCertificate(name, root)).pem)
    const [wildcard, address] = [await of('*.example.com'), await of('127.0.0.1')]
    checkCoversName(wildcard, 'a.example.com')
    checkCoversName(wildcard, '*.example.com')
    checkCoversName(address, '127.0.0.1')
    for (const name of ['example.com', 'a.b.example.com', '*.b.example.com'])
      assert.throws(() => checkCoversName(wildcard, name), {
        message: `its certificate is for *.example.com, not for ${name}`,
      })
    assert.throws(() => checkCoversName(address, '127.0.0.2'), /is for 127.0.0.1, not for 127.0.0.2/)
    assert.throws(() => checkCoversName(new X509Certificate(root.pem), 'root'), /no subject alternative name/)
  })
})
