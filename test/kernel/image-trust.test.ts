import { strict as assert } from 'node:assert'
import { createHash, generateKeyPairSync, sign, type KeyObject } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ImageTrust, type Proof } from '#engine/image/trust/image-trust.js'
import { readPolicy, requirementsFor, type ImagePolicy } from '#engine/image/trust/policy.js'
import { parseReference } from '#model/images/image-reference.js'
import { systemClock } from '#sys/system-clock.js'
import { FakeRegistry } from '../support/registries/fake-registry.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'
import { RegistryHost } from '../support/registries/registry-host.js'

const team = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const stranger = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const pemOf = (key: KeyObject): string => key.export({ type: 'spki', format: 'pem' }).toString()

describe('signature policies', () => {
  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-policy-'))))
  afterEach(() => rmSync(folder, { recursive: true }))
  const write = (policy: unknown): string => {
    const path = join(folder, 'policy.json')
    writeFileSync(path, typeof policy === 'string' ? policy : JSON.stringify(policy))
    return path
  }
  const accept = [{ type: 'insecureAcceptAnything' }]

  describe('in a file', () => {
    it('apply the most specific scope', () => {
      const scopes = ['r.test/a/b:1', 'r.test/a/b', 'r.test/a', 'r.test', '*.test', '']
      const names = [
        'r.test/a/b:1',
        'r.test/a/b:2',
        'r.test/a/c:1',
        'r.test/x:1',
        'other.test/x:1',
        'elsewhere.org/x:1',
      ]
      for (let left = 0; left < scopes.length; left++) {
        const docker = Object.fromEntries(scopes.slice(left).map((scope) => [scope, [{ type: 'reject' }]]))
        const policy = readPolicy(write({ default: accept, transports: { docker } }))
        const found = names.map((name) => requirementsFor(policy, parseReference(name))[0]?.type)
        assert.deepEqual(found, Array(names.length).fill('reject'), scopes[left])
      }
      const policy = readPolicy(
        write({ default: accept, transports: { docker: { 'r.test/a': [{ type: 'reject' }] } } }),
      )
      assert.equal(requirementsFor(policy, parseReference('r.test/ab:1'))[0]?.type, 'insecureAcceptAnything')
    })

    it('are refused with the place of a mistake', () => {
      const signed = (fields: object) => ({ default: [{ type: 'sigstoreSigned', ...fields }] })
      const wrong: [unknown, RegExp][] = [
        ['{', /policy\.json cannot be used: .*JSON/],
        [{}, /default must be a list of requirements/],
        [{ default: [] }, /default must be a list of requirements/],
        [{ default: accept, transport: {} }, /it has the unknown field "transport"/],
        [{ default: [{ type: 'signedBy' }] }, /default\[0\]\.type is "signedBy": only/],
        [{ default: accept, transports: { docker: { x: [{ type: 'reject', a: 1 }] } } }, /docker\[x\]\[0\] has .*"a"/],
        [signed({}), /default\[0\] needs one of keyPath/],
        [signed({ keyPath: join(folder, 'none') }), /ENOENT/],
        [signed({ keyData: 'YQ==' }), /default\[0\]\.keyData is not a public key/],
        [signed({ keyData: 'YQ==', signedIdentity: { type: 'x' } }), /not a public key|not supported/],
      ]
      for (const [policy, message] of wrong) assert.throws(() => readPolicy(write(policy)), message)
      assert.throws(() => readPolicy('/none.json'), /the signature policy \/none\.json cannot be used/)
    })
  })

  describe('at a pull', () => {
    let registry: FakeRegistry
    let host: RegistryHost
    let proofs: MemoryKeyValue
    let name: string
    let digest: string

    beforeEach(async () => {
      registry = await FakeRegistry.start()
      proofs = new MemoryKeyValue()
      name = `${registry.host}/team/web:1`
      digest = registry.addImage('team/web', '1', { layers: [[{ name: 'hello', content: 'hello' }]] }).manifest.digest
      writeFileSync(join(folder, 'team.pub'), pemOf(team.publicKey))
    })
    afterEach(async () => {
      await host[Symbol.asyncDispose]()
      await registry[Symbol.asyncDispose]()
    })
    const open = async (signedIdentity?: object, type = 'sigstoreSigned'): Promise<void> => {
      const keyPath = join(folder, 'team.pub')
      const rule = type === 'reject' ? { type } : { type, keyPath, ...(signedIdentity && { signedIdentity }) }
      const policy = readPolicy(write({ default: accept, transports: { docker: { [registry.host]: [rule] } } }))
      host = await RegistryHost.open(systemClock, { trust: trustOf(policy) })
    }
    const trustOf = (policy: ImagePolicy): ImageTrust =>
      new ImageTrust({ bucket: proofs.bucket<Proof>('proofs'), clock: systemClock }, { policy })
    /** Signs as `cosign sign --key` does. */
    const addSignature = (key: KeyObject, signed: string, reference: string): void => {
      const payload = Buffer.from(
        JSON.stringify({
          critical: {
            identity: { 'docker-reference': reference },
            image: { 'docker-manifest-digest': signed },
            type: 'cosign container image signature',
          },
          optional: null,
        }),
      )
      const mark = 'dev.cosignproject.cosign/signature'
      const layer = {
        mediaType: 'application/vnd.dev.cosign.simplesigning.v1+json',
        ...registry.putBlob(payload),
        annotations: { [mark]: sign('sha256', payload, key).toString('base64') },
      }
      const type = 'application/vnd.oci.image.manifest.v1+json'
      const config = { mediaType: 'application/vnd.oci.image.config.v1+json', ...registry.putBlob(Buffer.from('{}')) }
      const document = { schemaVersion: 2, mediaType: type, config, layers: [layer] }
      registry.putManifest('team/web', `${digest.replace(':', '-')}.sig`, type, document)
    }
    const repository = { type: 'matchRepository' }

    it('let a signed image through, and its containers later, without the registry', async () => {
      await open(repository)
      addSignature(team.privateKey, digest, `${registry.host}/team/web`)
      await host.pull(name)
      const id = host.store.forRun(name).id
      assert.equal(host.store.forRun(id).id, id)
      // A new daemon remembers it, but not for other repositories.
      const policy = readPolicy(join(folder, 'policy.json'))
      const later = trustOf(policy)
      later.requireProof(id as never, parseReference(name))
      assert.throws(() => later.requireProof(id as never, parseReference(`${registry.host}/other:1`)), {
        kind: 'forbidden',
        message: /other:1 was refused: its signature was not verified on this host: pull it again/,
      })
    })

    it('refuse other images before their content comes', async () => {
      await open(repository)
      const refused = (message: RegExp) => assert.rejects(host.pull(name), { kind: 'forbidden', message })
      await refused(/web:1 was refused: the signature policy asks for a signature, and it has none/)
      addSignature(stranger.privateKey, digest, `${registry.host}/team/web`)
      await refused(/its signature is not by a key of the signature policy/)
      const other = `sha256:${createHash('sha256').update('other').digest('hex')}`
      addSignature(team.privateKey, other, `${registry.host}/team/web`)
      await refused(/its signature is for another image/)
      addSignature(team.privateKey, digest, 'elsewhere.test/web')
      await refused(/its signature is for elsewhere\.test\/web/)
      host.assertEmpty()
    })

    it('ask for the exact name by default, as Podman does', async () => {
      await open()
      addSignature(team.privateKey, digest, `${registry.host}/team/web`)
      await assert.rejects(host.pull(name), /with "signedIdentity": \{"type": "matchRepository"\}/)
      await host.pull(`${registry.host}/team/web@${digest}`)
      addSignature(team.privateKey, digest, name)
      await host.pull(name)
    })

    it('hold an image to the name of its container after the tag has moved, and name the pull that helps', async () => {
      const kv = new MemoryKeyValue()
      const before = await RegistryHost.open(systemClock, { kv })
      await before.pull(name)
      const use = { ref: name, id: before.store.find(name).id }
      addSignature(team.privateKey, digest, name)
      registry.addImage('team/web', '1', { layers: [[{ name: 'hello', content: 'newer' }]] })
      await before.pull(name)
      before.registries[Symbol.dispose]()
      const rule = { type: 'sigstoreSigned', keyPath: join(folder, 'team.pub') }
      const trust = trustOf(readPolicy(write({ default: [rule] })))
      host = await RegistryHost.open(systemClock, { kv, root: before.root, trust })
      const { signal } = new AbortController()
      const byDigest = `${registry.host}/team/web@${digest}`
      await assert.rejects(host.gate.admit(use, signal), { message: new RegExp(`has moved, pull ${byDigest}$`) })
      await host.pull(byDigest)
      await host.gate.admit(use, signal)
      await assert.rejects(host.gate.admitForRun({ ref: name }, signal), { kind: 'forbidden' })
    })

    it('refuse a removed image only under a limit of vulnerabilities', async () => {
      await open()
      const { signal } = new AbortController()
      const use = { ref: 'gone:1', id: digest }
      await host.gate.admit(use, signal)
      await assert.rejects(host.gate.admit({ ...use, limit: 'low' }, signal), /was removed, so it cannot be checked/)
    })

    it('can reject a registry, also for images that are here already', async () => {
      host = await RegistryHost.open(systemClock)
      await host.pull(name)
      const id = host.store.forRun(name).id
      await host[Symbol.asyncDispose]()
      await open(undefined, 'reject')
      await assert.rejects(host.pull(name), /the signature policy rejects .*team\/web:1/)
      const policy = readPolicy(join(folder, 'policy.json'))
      const trust = trustOf(policy)
      assert.throws(() => trust.requireProof(id as never, parseReference(name)), /rejects/)
    })
  })
})
