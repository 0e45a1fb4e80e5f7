import { strict as assert } from 'node:assert'
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ImageTrust, type Proof } from '#engine/image/trust/image-trust.js'
import { readEnvelope, type Envelope } from '#engine/image/trust/notation/envelope.js'
import { readNotationPolicy } from '#engine/image/trust/notation/trust-policy.js'
import { requireNotation } from '#engine/image/trust/notation/verify.js'
import { parseReference } from '#model/images/image-reference.js'
import { FakeRegistry } from '#test/support/registries/fake-registry.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { addSignedImage, checkImage, signatureFile } from '#test/support/images/signed-image.js'

/**
 * The signers are `builder`, with a certificate by `Example CA`, and `laptop`, which signed its own certificate. Both
 * certificates are valid in 2026 and 2027. Signatures without a timestamp expire on 2027-12-21.
 */
describe('signatures by Notation', () => {
  let folder: string
  let registry: FakeRegistry
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-notation-'))
    for (const [store, file] of Object.entries({ 'ca/acme': 'ca', 'ca/laptops': 'laptop', 'tsa/time': 'tsa' })) {
      mkdirSync(join(folder, 'truststore/x509', store), { recursive: true })
      copyFileSync(signatureFile(`${file}.pem`), join(folder, 'truststore/x509', store, `${file}.pem`))
    }
    registry = await FakeRegistry.start()
  })
  afterEach(async () => {
    rmSync(folder, { recursive: true })
    await registry[Symbol.asyncDispose]()
  })

  const statement = (changes: object = {}): object => ({
    name: 'ours',
    registryScopes: ['*'],
    signatureVerification: { level: 'strict' },
    trustStores: ['ca:acme'],
    trustedIdentities: ['x509.subject: C=NL, ST=Utrecht, O=Example\\, Inc., CN=builder'],
    ...changes,
  })
  const policyOf = (...trustPolicies: object[]) => {
    writeFileSync(join(folder, 'trustpolicy.json'), JSON.stringify({ version: '1.0', trustPolicies }))
    return readNotationPolicy(folder)
  }
  const [now, later, muchLater] = ['2027-01-01', '2027-12-25', '2029-01-01'].map((day) => Date.parse(day))
  const trustAt = (atMs: number | undefined, changes?: object): ImageTrust => {
    const deps = { bucket: new MemoryKeyValue().bucket<Proof>('proofs'), clock: new ManualClock(atMs) }
    return new ImageTrust(deps, { notation: policyOf(statement(changes)) })
  }
  const check = (trust: ImageTrust, signatures: string[]): Promise<Proof | undefined> => {
    registry.manifests.clear()
    return checkImage(trust, registry, addSignedImage(registry, ...signatures))
  }
  const refused = (trust: ImageTrust, signatures: string[], message: RegExp) =>
    assert.rejects(check(trust, signatures), { kind: 'forbidden', message })

  it('are verified in both formats, and remembered until they expire', async () => {
    const trust = trustAt(now)
    const proof = await check(trust, ['notation-jws'])
    assert.equal(new Date(proof?.expiresAtMs ?? 0).toISOString().slice(0, 10), '2027-12-21')
    const laptop = { trustStores: ['ca:laptops'], trustedIdentities: ['*'] }
    await check(trustAt(now, laptop), ['notation-cose'])
    const name = parseReference(`${registry.host}/team/web:1`)
    await trust.remember('sha256:a', name, proof)
    trust.requireProof('sha256:a', name)
    assert.throws(() => trust.requireProof('sha256:b', name), /its signature was not verified on this host/)
  })

  it('refuse containers after their expiry', async () => {
    const clock = new ManualClock(now)
    const deps = { bucket: new MemoryKeyValue().bucket<Proof>('proofs'), clock }
    const trust = new ImageTrust(deps, { notation: policyOf(statement()) })
    const name = parseReference(`${registry.host}/team/web:1`)
    await trust.remember('sha256:a', name, await check(trust, ['notation-jws']))
    clock.setWall((later ?? 0) - (now ?? 0))
    assert.throws(() => trust.requireProof('sha256:a', name), /its signature expired on 2027-12-21T/)
  })

  it('refuse an image with the reason', async () => {
    await refused(
      trustAt(now),
      [],
      /web:1 was refused: the trust policy "ours" asks for a signature by Notation, and it/,
    )
    await refused(trustAt(now), ['notation-cose'], /laptop does not lead to a trust store of the policy "ours"/)
    await refused(trustAt(later), ['notation-jws'], /its signature expired on 2027-12-21T/)
    const stranger = ['x509.subject: C=NL, ST=Utrecht, O=Example\\, Inc., CN=somebody']
    await refused(trustAt(now, { trustedIdentities: stranger }), ['notation-jws'], /CN=builder, who is not a trusted/)
    await refused(trustAt(muchLater), ['notation-stamped'], /CN=builder expired on 2028-01-01T/)
    await refused(trustAt(now, { registryScopes: ['r.test/a'] }), ['notation-jws'], /has no rule for .*team\/web/)
  })

  it('refuse what was changed or copied from another image', async () => {
    const trust = trustAt(now)
    await check(trust, ['notation-jws'])
    const other = `sha256:${'0'.repeat(64)}`
    const tag = (digest: string): string => `team/web/${digest.replace(':', '-')}`
    const digest = addSignedImage(registry)
    const list = registry.manifests.get(tag(digest))
    assert.ok(list)
    registry.manifests.set(tag(other), list)
    await assert.rejects(checkImage(trust, registry, other), /its signature is for another image/)
    // The registry may change a signature with all digests that lead to it.
    const [layer, data] = [...registry.blobs].find(([, one]) => one.includes('"signature"')) ?? ['', Buffer.alloc(0)]
    const changed = JSON.parse(data.toString()) as { signature: string }
    changed.signature = changed.signature.replace(/^./, (first) => (first === 'A' ? 'B' : 'A'))
    const blob = registry.putBlob(Buffer.from(JSON.stringify(changed)))
    const manifest = [...registry.manifests.values()].find(({ data: text }) => text.includes(layer))
    const document = JSON.parse(manifest?.data.toString() ?? '{}') as { layers: object[] }
    document.layers = [{ mediaType: 'application/jose+json', ...blob }]
    const type = 'application/vnd.oci.image.manifest.v1+json'
    const referrer = { ...registry.putManifest('team/web', undefined, type, document), artifactType: '' }
    registry.putManifest('team/web', tag(digest).slice('team/web/'.length), 'application/vnd.oci.image.index.v1+json', {
      schemaVersion: 2,
      manifests: [referrer],
    })
    await assert.rejects(checkImage(trust, registry, digest), /its signature is not by the key of its certificate/)
  })

  it('do not survive any change of what was signed', () => {
    const rule = policyOf(statement({ trustStores: ['ca:acme', 'ca:laptops'], trustedIdentities: ['*'] })).get('*')
    assert.ok(rule !== undefined && rule !== 'skip')
    for (const file of ['notation-jws', 'notation-cose']) {
      registry.blobs.clear()
      const digest = addSignedImage(registry, file)
      const [type, marker] =
        file === 'notation-jws' ? ['application/jose+json', '"payload"'] : ['application/cose', 'x509']
      const whole = [...registry.blobs.values()].find((data) => data.includes(marker))
      assert.ok(whole)
      const verified = (data: Buffer): Envelope => {
        const envelope = readEnvelope(type, data)
        requireNotation(envelope, [digest], rule, now ?? 0, () => undefined)
        return envelope
      }
      const { signed, signature, certificates } = verified(whole)
      for (let at = 0; at < whole.length; at += 29) {
        const changed: Buffer = Buffer.from(whole)
        changed.writeUInt8(whole.readUInt8(at) ^ 1, at)
        let envelope: Envelope
        try {
          envelope = verified(changed)
        } catch {
          continue
        }
        // Attributes that nobody signs, such as the name of the signing program, may change.
        const { signed: text, signature: seal, certificates: chain } = envelope
        assert.deepEqual([text, seal, chain], [signed, signature, certificates], `byte ${at} of ${file}`)
      }
    }
  })

  it('need to know whether a certificate was revoked, if it names somebody who does', async () => {
    const anybody = { trustedIdentities: ['*'] }
    const trust = trustAt(now, anybody)
    await refused(
      trust,
      ['notation-listed'],
      /CN=listed was revoked is unknown: put the current .*CN=Example CA into \S+crl/,
    )
    const skipped = { signatureVerification: { level: 'strict', override: { revocation: 'skip' } } }
    await check(trustAt(now, { ...anybody, ...skipped }), ['notation-listed'])
    mkdirSync(join(folder, 'crl'))
    const list = join(folder, 'crl/ca.crl')
    copyFileSync(signatureFile('empty.crl'), list)
    // A new list counts without a restart.
    await check(trust, ['notation-listed'])
    await refused(trustAt(Date.parse('2027-07-01'), anybody), ['notation-listed'], /was revoked is unknown/)
    copyFileSync(signatureFile('revoked.crl'), list)
    await refused(trust, ['notation-listed'], /the certificate of .*CN=listed was revoked$/)
    writeFileSync(list, 'text')
    assert.throws(() => trustAt(now), /the revocation list \S+ca.crl cannot be read/)
    await refused(trust, ['notation-listed'], /the revocation list \S+ca.crl cannot be read/)
  })

  it('with a timestamp outlive their certificate', async () => {
    const stamped = { trustStores: ['ca:acme', 'tsa:time'] }
    for (const file of ['notation-stamped', 'notation-stamped-cose']) await check(trustAt(muchLater, stamped), [file])
    await refused(trustAt(now, stamped), ['notation-jws'], /its signature has no timestamp, and the trust policy asks/)
    const onlyLater = { ...stamped, signatureVerification: { level: 'strict', verifyTimestamp: 'afterCertExpiry' } }
    await check(trustAt(now, onlyLater), ['notation-jws'])
  })

  it('are checked as far as the level says', async () => {
    const level = (text: string, override?: object) => ({
      signatureVerification: { level: text, ...(override && { override }) },
    })
    await check(trustAt(muchLater, level('permissive')), ['notation-jws'])
    await refused(trustAt(now, level('permissive')), ['notation-cose'], /does not lead to a trust store/)
    await check(trustAt(now, level('audit')), ['notation-cose'])
    await check(trustAt(now, level('audit')), [])
    await check(trustAt(later, level('strict', { expiry: 'log' })), ['notation-jws'])
    const skipped = { registryScopes: [`${registry.host}/team/web`], ...level('skip') }
    assert.equal(await check(trustAt(now, skipped), []), undefined)
  })

  it('need a trust policy without mistakes', () => {
    const wrong = (changes: object, message: RegExp) =>
      assert.throws(() => policyOf(statement(changes)), { kind: 'invalid', message })
    assert.throws(() => readNotationPolicy(folder), /has no trust policy of Notation: trustpolicy.oci.json or/)
    wrong({ a: 1 }, /trustpolicy.json cannot be used: trustPolicies\[0\] has the unknown field "a"/)
    wrong({ signatureVerification: { level: 'x' } }, /signatureVerification.level is "x": strict, permissive, audit or/)
    wrong({ signatureVerification: { level: 'skip' } }, /trustPolicies\[0\] may not skip all images/)
    wrong({ registryScopes: ['r.test/*'] }, /has the scope "r.test\/\*": only "\*" alone/)
    wrong({ trustStores: ['ca:none'] }, /the trust store \S+ca\/none is not a directory/)
    wrong({ trustStores: ['tsa:time'] }, /trustStores needs a store of the type ca or signingAuthority/)
    wrong({ trustedIdentities: ['x509.subject: C=NL, O=a'] }, /has a subject without ST: C=NL, O=a/)
    const subject = 'x509.subject: C=NL, ST=Utrecht, O=a'
    wrong({ trustedIdentities: [subject, `${subject}, CN=b`] }, /has a subject that contains another one/)
    assert.throws(() => policyOf(statement(), statement()), /trustPolicies\[1\] has the scope "\*" of another policy/)
    const store = join(folder, 'truststore/x509/ca/acme')
    writeFileSync(join(store, 'x.crt'), 'text')
    wrong({}, /the certificate \S+acme\/x.crt cannot be read/)
    rmSync(join(store, 'x.crt'))
    symlinkSync('ca.pem', join(store, 'link.pem'))
    wrong({}, /acme\/link.pem is not a file/)
  })
})
