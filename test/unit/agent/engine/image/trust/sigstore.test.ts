import { strict as assert } from 'node:assert'
import { createHash, sign } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ImageTrust, type Proof } from '#engine/image/trust/image-trust.js'
import { readPolicy } from '#engine/image/trust/policy.js'
import { parseReference } from '#model/images/image-reference.js'
import { FakeRegistry } from '#test/support/registries/fake-registry.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { addSignedImage, checkImage, signatureFile, signedAt } from '#test/support/images/signed-image.js'

/** The certificates of the keyless signatures were valid for minutes, so that only their times can vouch for them. */
const now = Date.parse('2030-01-01')

describe('signatures by cosign', () => {
  let folder: string
  let registry: FakeRegistry
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'skep-cosign-'))
    registry = await FakeRegistry.start()
  })
  afterEach(async () => {
    rmSync(folder, { recursive: true })
    await registry[Symbol.asyncDispose]()
  })

  const policyOf = (...requirements: object[]) => {
    const path = join(folder, 'policy.json')
    writeFileSync(path, JSON.stringify({ default: requirements.map((one) => ({ type: 'sigstoreSigned', ...one })) }))
    return readPolicy(path)
  }
  const anyName = { signedIdentity: { type: 'matchDigest' } }
  const trustOf = (...requirements: object[]): ImageTrust => {
    const deps = { bucket: new MemoryKeyValue().bucket<Proof>('proofs'), clock: new ManualClock(now) }
    return new ImageTrust(deps, { policy: policyOf(...requirements) })
  }
  const check = (signatures: string[], ...requirements: object[]): Promise<Proof | undefined> => {
    registry.manifests.clear()
    return checkImage(trustOf(...requirements), registry, addSignedImage(registry, ...signatures))
  }
  const refused = (message: RegExp, signatures: string[], ...requirements: object[]) =>
    assert.rejects(check(signatures, ...requirements), { kind: 'forbidden', message })

  const team = { keyPath: signatureFile('team.pub') }
  const who = { oidcIssuer: 'https://login.example.com', subjectEmail: 'ann@example.com' }
  const rekorPublicKeyPath = signatureFile('rekor.pub')
  const ann = { fulcio: { caPath: signatureFile('fulcio.pem'), ...who }, rekorPublicKeyPath, ...anyName }
  const trustedRootPath = signatureFile('trusted_root.json')

  describe('with keys', () => {
    it('count in the old format and as bundles', async () => {
      for (const file of ['key-team', 'bundle-team']) await check([file], { ...team, ...anyName })
      await check(['key-stranger', 'bundle-team'], { ...team, ...anyName })
      for (const file of ['key-stranger', 'bundle-stranger'])
        await refused(/its signature is not by a key of the signature policy/, [file], { ...team, ...anyName })
      await refused(/asks for a signature, and it has none/, [], team)
    })

    it('are for a name, which cosign 3 leaves out', async () => {
      const signed = `${signedAt}/key-team/web`
      await check(['key-team'], { ...team, signedIdentity: { type: 'exactRepository', dockerRepository: signed } })
      const remap = { type: 'remapIdentity', prefix: `${registry.host}/team`, signedPrefix: `${signedAt}/key-team` }
      await refused(/its signature is for 127.0.0.1:5077\/key-team\/web/, ['key-team'], {
        ...team,
        signedIdentity: remap,
      })
      const digest = addSignedImage(registry, 'key-team')
      const trust = trustOf({ ...team, signedIdentity: { ...remap, prefix: `${registry.host}/tea` } })
      await assert.rejects(checkImage(trust, registry, digest), /its signature is for/)
      await refused(/it names no image|its signature names no image, as those of cosign 3/, ['bundle-team'], team)
    })

    it('are found in registries that list them, and in those that show a page instead', async () => {
      const digest = addSignedImage(registry, 'bundle-team')
      const tag = `team/web/${digest.replace(':', '-')}`
      const list = registry.manifests.get(tag)
      const trust = trustOf({ ...team, ...anyName })
      const answer = (type: string, data: Buffer | string): void => {
        registry.intercept = (_request, response, path) => {
          if (path !== `/v2/team/web/referrers/${digest}`) return false
          response.writeHead(200, { 'Content-Type': type }).end(data)
          return true
        }
      }
      answer('text/html', '<html>')
      await checkImage(trust, registry, digest)
      registry.manifests.delete(tag)
      await assert.rejects(checkImage(trust, registry, digest), /and it has none/)
      answer(list?.type ?? '', list?.data ?? '')
      await checkImage(trust, registry, digest)
    })

    it('can need an entry in a transparency log', async () => {
      await refused(/it has no entry|has no entry of a transparency log/, ['key-team'], {
        ...team,
        ...anyName,
        rekorPublicKeyPath,
      })
    })
  })

  describe('without keys', () => {
    it('count by the identity of their signer and a proven time', async () => {
      for (const file of ['keyless-tag', 'keyless-promise']) await check([file], ann)
      const root = { fulcio: { trustedRootPath, ...who }, ...anyName }
      for (const file of ['keyless-tag', 'keyless-promise', 'keyless-proof']) await check([file], root)
    })

    it('count as bundles of older versions, which have a chain of certificates', async () => {
      const digest = addSignedImage(registry, 'keyless-promise')
      const [own = '', data = Buffer.alloc(0)] =
        [...registry.blobs].find(([, one]) => one.includes('dsseEnvelope')) ?? []
      const bundle = JSON.parse(data.toString()) as {
        mediaType: string
        verificationMaterial: { certificate?: object; x509CertificateChain?: object }
      }
      const { certificate, ...material } = bundle.verificationMaterial
      bundle.mediaType = 'application/vnd.dev.sigstore.bundle+json;version=0.2'
      bundle.verificationMaterial = { ...material, x509CertificateChain: { certificates: [certificate] } }
      const older = registry.putBlob(Buffer.from(JSON.stringify(bundle)))
      const manifest = [...registry.manifests.values()].find(({ data: text }) => text.includes(own))
      const layers = [{ mediaType: bundle.mediaType, ...older }]
      const type = manifest?.type ?? ''
      const referrer = {
        ...registry.putManifest('team/web', undefined, type, { layers }),
        artifactType: bundle.mediaType,
      }
      const index = 'application/vnd.oci.image.index.v1+json'
      registry.putManifest('team/web', digest.replace(':', '-'), index, { schemaVersion: 2, manifests: [referrer] })
      await checkImage(trustOf(ann), registry, digest)
    })

    it('are refused with the reason', async () => {
      const other = (fulcio: object): object => ({ ...ann, fulcio: { ...ann.fulcio, ...fulcio } })
      const file = ['keyless-promise']
      await refused(
        /its signature is by ann@example.com, not by bob@example.com/,
        file,
        other({ subjectEmail: 'bob@example.com' }),
      )
      await refused(
        /the identity of its signer is by https:\/\/login.example.com, not by x/,
        file,
        other({ oidcIssuer: 'x' }),
      )
      await refused(/no trusted authority issued the certificate of/, file, other({ caPath: signatureFile('ca.pem') }))
      await refused(/no trusted transparency log signed its entry/, file, {
        ...ann,
        rekorPublicKeyPath: signatureFile('team.pub'),
      })
      await refused(/neither its transparency log nor a timestamp says when/, ['keyless-proof'], ann)
      await refused(/has no certificate, and the signature policy asks for one/, ['key-team'], ann)
    })

    it('are refused if an authority or log had retired by then', async () => {
      type Part = { validFor: { start: string; end?: string } }
      const retire = (change: (root: Record<string, (Part & { publicKey: Part })[]>) => Part | undefined): object => {
        const root = JSON.parse(readFileSync(trustedRootPath, 'utf8')) as Parameters<typeof change>[0]
        const part = change(root)
        if (part) part.validFor = { start: '2020-01-01T00:00:00Z', end: '2021-01-01T00:00:00Z' }
        const trustedRootData = Buffer.from(JSON.stringify(root)).toString('base64')
        return { fulcio: { trustedRootData, ...who }, ...anyName }
      }
      const [promise, proof] = [['keyless-promise'], ['keyless-proof']]
      const log = retire(({ tlogs }) => tlogs?.[0]?.publicKey)
      await refused(/neither its transparency log nor a timestamp says when it was made/, promise, log)
      await refused(/its transparency log was not in use when it was made/, proof, log)
      const authority = retire(({ certificateAuthorities }) => certificateAuthorities?.[0])
      await refused(/no trusted authority issued the certificate/, promise, authority)
      const clock = retire(({ timestampAuthorities }) => timestampAuthorities?.[0])
      await refused(/no trusted authority issued the certificate/, proof, clock)
      await check(promise, clock)
    })

    it('are refused if their log vouches for another time', async () => {
      const digest = addSignedImage(registry, 'keyless-tag')
      const [place, { type, data }] = [...registry.manifests].find(([name]) => name.endsWith('.sig')) ?? [
        '',
        { type: '', data: Buffer.alloc(0) },
      ]
      const later = data.toString().replace(/(integratedTime\\":)\d+/, '$11900000000')
      registry.manifests.set(place, { type, data: Buffer.from(later) })
      await assert.rejects(checkImage(trustOf(ann), registry, digest), /no trusted transparency log signed its entry/)
    })
  })

  it('count by certificates of an own authority while these are valid', async () => {
    const digest = addSignedImage(registry)
    const payload = Buffer.from(
      JSON.stringify({
        critical: {
          identity: { 'docker-reference': `${registry.host}/team/web` },
          image: { 'docker-manifest-digest': digest },
          type: 'cosign container image signature',
        },
      }),
    )
    const key = readFileSync(signatureFile('owner.key'), 'utf8')
    const annotations = {
      'dev.cosignproject.cosign/signature': sign('sha256', payload, key).toString('base64'),
      'dev.sigstore.cosign/certificate': readFileSync(signatureFile('owner.pem'), 'utf8'),
    }
    const type = 'application/vnd.oci.image.manifest.v1+json'
    const mediaType = 'application/vnd.dev.cosign.simplesigning.v1+json'
    const layers = [{ mediaType, ...registry.putBlob(payload), annotations }]
    registry.putManifest('team/web', `${digest.replace(':', '-')}.sig`, type, { schemaVersion: 2, layers })
    const requirement = (pki: object): object => ({
      pki: { caRootsPath: signatureFile('owner-ca.pem'), subjectEmail: 'team@example.com', ...pki },
      signedIdentity: { type: 'matchRepository' },
    })
    await checkImage(trustOf(requirement({})), registry, digest)
    await checkImage(trustOf(requirement({ subjectHostname: 'build.example.com' })), registry, digest)
    const rejected = (pki: object, message: RegExp) =>
      assert.rejects(checkImage(trustOf(requirement(pki)), registry, digest), message)
    await rejected({ subjectHostname: 'other.example.com' }, /is by team@example.com, not by other.example.com/)
    await rejected({ subjectEmail: 'x@example.com' }, /is by team@example.com, not by x@example.com/)
    await rejected({ caRootsPath: signatureFile('ca.pem') }, /no trusted authority issued the certificate of team@/)
    const deps = {
      bucket: new MemoryKeyValue().bucket<Proof>('proofs'),
      clock: new ManualClock(Date.parse('2099-01-01')),
    }
    const late = new ImageTrust(deps, { policy: policyOf(requirement({})) })
    await assert.rejects(checkImage(late, registry, digest), /the certificate of team@example.com expired on 20/)
  })

  it('are remembered for the rule that they met', async () => {
    const deps = { bucket: new MemoryKeyValue().bucket<Proof>('proofs'), clock: new ManualClock(now) }
    const trust = new ImageTrust(deps, { policy: policyOf(ann) })
    const proof = await checkImage(trust, registry, addSignedImage(registry, 'keyless-tag'))
    const name = parseReference(`${registry.host}/team/web:1`)
    const id = `sha256:${createHash('sha256').update('id').digest('hex')}`
    await trust.remember(id, name, proof)
    new ImageTrust(deps, { policy: policyOf(ann) }).requireProof(id, name)
    const bob = { ...ann, fulcio: { ...ann.fulcio, subjectEmail: 'bob@example.com' } }
    const stricter = new ImageTrust(deps, { policy: policyOf(bob) })
    assert.throws(() => stricter.requireProof(id, name), /was not verified on this host: pull it again/)
  })

  it('need a policy without mistakes', () => {
    const wrong = (requirement: object, message: RegExp) =>
      assert.throws(() => policyOf(requirement), { kind: 'invalid', message })
    const { rekorPublicKeyPath: _, ...unlogged } = ann
    wrong(unlogged, /default\[0\].fulcio needs a rekorPublicKeyPath beside it/)
    wrong({ ...team, ...ann }, /default\[0\] needs one of keyPath, .*fulcio, pki/)
    wrong({ ...ann, fulcio: who }, /default\[0\].fulcio needs either caPath/)
    wrong(
      { ...ann, fulcio: { ...ann.fulcio, caPath: signatureFile('team.pub') } },
      /team.pub cannot be read: it has no cert/,
    )
    wrong({ fulcio: { ...who, trustedRootPath: signatureFile('key-team.json') } }, /key-team.json is not a trust root/)
    wrong({ ...ann, fulcio: { caPath: 'x', oidcIssuer: 'x' } }, /default\[0\].fulcio.subjectEmail must be a text/)
    wrong({ pki: { caRootsPath: signatureFile('ca.pem') } }, /default\[0\].pki needs subjectEmail or subjectHostname/)
    wrong({ keyPath: 'a', keyData: 'b' }, /default\[0\] may have only one of keyPath and keyData/)
  })
})
