import { strict as assert } from 'node:assert'
import { generateKeyPairSync, randomBytes, sign } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { TaskState } from '#model/task-state.js'
import { MediaType } from '#engine/image/descriptor.js'
import { ImageTrust, type Proof } from '#engine/image/trust/image-trust.js'
import { readPolicy } from '#engine/image/trust/policy.js'
import { blobService, type BlobRequest } from '#node/images/blob-request.js'
import { digestOf } from '#sys/digest.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '../support/eventually.js'
import { FakeRegistry, refuse, type RegistryImage } from '../support/registries/fake-registry.js'
import { ImageSwarm, type ImageNode } from '../support/images/image-swarm.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'

const base = [{ name: 'base', content: randomBytes(300_000) }]
const layers = [base, [{ name: 'app', content: 'one' }]]

describe('images between the nodes of a swarm', function () {
  this.timeout(60_000)
  let registry: FakeRegistry
  let swarm: ImageSwarm
  let a: ImageNode
  let b: ImageNode
  let web: ReturnType<typeof publish>

  function publish(tag: string, image: RegistryImage, repository = 'team/web') {
    const added = registry.addImage(repository, tag, image)
    const tagged = `${registry.host}/${repository}:${tag}`
    return { ...added, tagged, name: `${tagged}@${added.manifest.digest}`, large: added.layers[0] ?? '' }
  }
  const failRegistry = (status: number, code: string): void => {
    registry.intercept = (_request, response) => {
      refuse(response, status, code, code.toLowerCase())
      return true
    }
  }
  const streamsOf = (digest: string): string[] =>
    swarm.streams.filter((one) => one.digest === digest).map(({ to, offset }) => `${to} ${offset}`)
  const damage = ({ host }: ImageNode, digest: string): void => {
    const path = host.store.content.path(digest)
    writeFileSync(path, readFileSync(path).fill(7, 100, 200))
  }
  /** Lets time pass until the work has ended. */
  const withTime = async (work: Promise<void>, stepMs = 500): Promise<void> => {
    let hasEnded = false
    const settled = work.finally(() => (hasEnded = true))
    settled.catch(() => undefined)
    await eventually('the work ends', () => hasEnded || swarm.clock.advance(stepMs).then(() => false), { everyMs: 50 })
    await settled
  }

  /** Node a is too busy to answer for a minute of the work. */
  const withBusyHolder = async (begin: () => Promise<void>): Promise<void> => {
    swarm.busy.add('a')
    const work = begin()
    for (let step = 0; step < 3; step++) {
      const asked = swarm.streams.length
      await Promise.race([work, eventually('the node is asked again', () => swarm.streams.length > asked + 8)])
      await swarm.clock.advance(20_000)
    }
    swarm.busy.clear()
    await work
  }

  beforeEach(async () => {
    registry = await FakeRegistry.start()
    swarm = new ImageSwarm()
    a = await swarm.join('a')
    b = await swarm.join('b')
    web = publish('1', { layers })
  })
  afterEach(async () => {
    await swarm[Symbol.asyncDispose]()
    await registry[Symbol.asyncDispose]()
  })

  describe('from a registry', () => {
    it('ask it once for each blob and manifest when five nodes start together', async () => {
      const all = [a, b, await swarm.join('c'), await swarm.join('d'), await swarm.join('e')]
      await Promise.all(all.map((one) => one.pull(web.name)))
      for (const digest of [web.manifest.digest, web.id, ...web.layers]) assert.equal(registry.asked(digest).length, 1)
      for (const { host } of all) assert.equal(host.store.find(web.name).id, web.id)
    })

    it('ask it only for the tag when the task has no digest', async () => {
      const c = await swarm.join('c')
      await Promise.all([a.pull(web.tagged), b.pull(web.tagged)])
      await c.pull(web.tagged)
      assert.equal(registry.asked('/manifests/1').length, 3)
      assert.equal(registry.asked('/blobs/').length, 3)
    })

    it('take a layer from a node that has it from another image', async () => {
      const next = publish('2', { layers: [base, [{ name: 'app', content: 'two' }]] })
      await a.pull(web.name)
      await b.pull(next.name)
      assert.equal(registry.asked(web.large).length, 1)
    })

    for (const [status, code] of [
      [401, 'UNAUTHORIZED'],
      [429, 'TOOMANYREQUESTS'],
      [503, 'UNAVAILABLE'],
    ] as const)
      it(`arrive while it answers ${status}, also under a new leader`, async () => {
        await a.pull(web.name)
        failRegistry(status, code)
        swarm.tracker.stop()
        swarm.tracker.start(swarm.store.view())
        await assert.rejects(withTime(b.pull(web.name)), {
          name: 'TemporaryError',
          message: /waiting for nodes to report/,
        })
        await a.report()
        await b.pull(web.name)
        assert.equal(b.host.store.find(web.name).id, web.id)
      })

    it('come from it for a platform that no node has, and otherwise from nodes', async () => {
      const other = publish('other', { layers: [[{ name: 'app', content: 'riscv' }]], architecture: 'riscv64' })
      const architecture = process.arch === 'x64' ? 'amd64' : process.arch
      const manifests = [
        { ...other.manifest, platform: { os: 'linux', architecture: 'riscv64' } },
        { ...web.manifest, platform: { os: 'linux', architecture } },
      ]
      const mediaType = MediaType.ociIndex
      const index = registry.putManifest('team/web', 'all', mediaType, { schemaVersion: 2, mediaType, manifests })
      const name = `${registry.host}/team/web@${index.digest}`
      await a.host.pull(name, { platform: 'linux/riscv64' })
      await a.report()
      await b.pull(name)
      assert.equal(b.host.store.find(name).id, web.id)
      assert.deepEqual(
        [index.digest, web.large].map((digest) => registry.asked(digest).length),
        [1, 1],
      )
      failRegistry(503, 'UNAVAILABLE')
      const c = await swarm.join('c')
      await c.pull(name)
      assert.equal(c.host.store.find(name).id, web.id)
    })

    it('are downloaded by another node when the first download stalls', async () => {
      registry.intercept = (_request, _response, path) =>
        path.endsWith(web.large) && registry.asked(web.large).length === 1
      a.pull(web.name).catch(() => undefined)
      await eventually('the first node downloads', () => registry.asked(web.large).length === 1)
      await withTime(b.pull(web.name))
      assert.equal(registry.asked(web.large).length, 2)
    })

    it('come from it when the only node that has them is silent', async () => {
      await a.pull(web.name)
      swarm.limit = ({ digest }) => (digest === web.large ? { bytes: 1000, end: 'silence' } : undefined)
      await withTime(b.pull(web.name))
      assert.deepEqual(
        registry.asked(web.large).map(({ range }) => range),
        [undefined, undefined],
      )
    })

    for (const [what, silent, fromRegistry] of [
      ['only for the blobs at which a node has paused', [0, 1, 2, 4], [0, 1, 2, 4]],
      ['for all other blobs once a node was silent for four in a row', [0, 1, 2, 3], [0, 1, 2, 3, 4, 5]],
    ] as const) {
      it(`come from it ${what}`, async () => {
        const six = publish('six', { layers: Array.from('abcdef').map((name) => [{ name, content: name }]) })
        const silentBlobs = silent.map((at) => six.layers[at] ?? '')
        await a.pull(six.name)
        registry.seen.length = 0
        swarm.limit = ({ digest }) => (silentBlobs.includes(digest) ? { bytes: 0, end: 'silence' } : undefined)
        const pulled = (await swarm.join('c', { downloadsAtOnce: 1 })).pull(six.name)
        for (const digest of silentBlobs) {
          await eventually('the node is asked', () => streamsOf(digest).length > 0)
          await swarm.clock.advance(5_000)
        }
        await pulled
        assert.deepEqual(
          six.layers.flatMap((digest, at) => (registry.asked(digest).length > 0 ? [at] : [])),
          fromRegistry,
        )
      })
    }

    it('wait for a busy node once the registry refuses the login', async () => {
      await a.pull(web.name)
      failRegistry(403, 'DENIED')
      await withBusyHolder(() => b.pull(web.name))
      assert.equal(b.host.store.find(web.name).id, web.id)
    })

    it("fail with the registry's error when nobody has them", async () => {
      failRegistry(404, 'MANIFEST_UNKNOWN')
      await assert.rejects(b.pull(web.name), /^StatusError: manifest for \S+ not found/)
      b.host.assertEmpty()
    })
  })

  describe('without a registry', () => {
    let c: ImageNode
    beforeEach(async () => {
      c = await swarm.join('c')
      await a.pull(web.name)
      registry.seen.length = 0
    })

    it('arrive by their id, without a name, and are passed on', async () => {
      await b.fetch(web.id)
      swarm.tracker.forget('a')
      await c.fetch(web.id)
      assert.deepEqual(c.host.store.namesOf(c.host.store.find(web.id).id), [])
      assert.deepEqual(swarm.tracker.holdersOf(web.id), ['b', 'c'])
      assert.deepEqual(registry.seen, [])
    })

    it('continue at the same byte after each cut', async () => {
      swarm.limit = () => ({ bytes: 110_000, end: 'cut' })
      await b.fetch(web.id)
      assert.deepEqual(streamsOf(web.large), ['a 0', 'a 110000', 'a 220000'])
    })

    it('come whole from the next node when the source dies in the middle', async () => {
      await b.fetch(web.id)
      swarm.streams.length = 0
      swarm.limit = ({ digest, to }) => {
        if (digest !== web.large || swarm.dead.size > 0) return undefined
        swarm.dead.add(to)
        return { bytes: 100_000, end: 'cut' }
      }
      await c.fetch(web.id)
      assert.equal(streamsOf(web.large).at(-1), swarm.dead.has('a') ? 'b 0' : 'a 0')
    })

    it('come from a node that keeps their layers in another form, if the first is gone', async () => {
      const plain = publish('plain', { layers, packing: 'none' })
      assert.equal(plain.id, web.id)
      await b.pull(plain.name)
      swarm.dead.add('a')
      await c.fetch(web.id)
      assert.equal(c.host.store.find(web.id).manifest.digest, plain.manifest.digest)
    })

    it('wait for the only node that has them while its daemon restarts', async () => {
      swarm.dead.add('a')
      const fetched = b.fetch(web.id)
      await Promise.race([fetched, eventually('the node is asked again', () => swarm.streams.length > 2)])
      swarm.dead.clear()
      await fetched
      assert.equal(b.host.store.find(web.id).id, web.id)
    })

    it('wait for the only node that has them while it is too busy to answer', async () => {
      await withBusyHolder(() => b.fetch(web.id))
      assert.equal(b.host.store.find(web.id).id, web.id)
    })

    it('fail and name that node if it stays out of reach', async () => {
      swarm.dead.add('a')
      await assert.rejects(withTime(b.fetch(web.id), 10_000), { kind: 'notFound', message: /node a / })
    })

    it('leave out and name a node that sends wrong bytes', async () => {
      await b.fetch(web.id)
      damage(a, web.large)
      swarm.dead.add('b')
      await assert.rejects(c.fetch(web.id), new RegExp(`node a sent wrong bytes for ${web.large}`))
      c.host.assertEmpty()
      assert.match(swarm.warnings.join(), /wrong bytes.*"node":"a","reportedBy":"c"/)
      assert.deepEqual(swarm.tracker.holdersOf(web.id), ['b'])
      swarm.dead.clear()
      swarm.streams.length = 0
      await c.fetch(web.id)
      assert.deepEqual(new Set(swarm.streams.map(({ to }) => to)), new Set(['b']))
    })

    it('refuse a manifest with a false archive for a layer that the node has unpacked', async () => {
      await b.pull(publish('2', { layers: [base] }).name)
      const { content } = a.host.store
      const record = a.host.store.find(web.id)
      const [first, ...others] = record.layers
      const forged = [
        { ...(first ?? assert.fail()), digest: await content.write(Buffer.from('false')), size: 5 },
        ...others,
      ]
      const config = { mediaType: MediaType.ociConfig, digest: web.id, size: content.size(web.id) }
      const data = Buffer.from(JSON.stringify({ schemaVersion: 2, config, layers: forged }))
      const manifest = { ...record.manifest, digest: await content.write(data), size: data.length }
      await a.host.store.changeManifest(web.id, manifest, forged)
      await a.report()
      await assert.rejects(b.fetch(web.id), /the image of node a is damaged: the archive \S+ is not the layer/)
    })

    it('fail before they fill the disk', async () => {
      const small = await swarm.join('small', { diskBytes: 200_000 })
      await assert.rejects(small.fetch(web.id), /no space left on device: the image has \d+ bytes to download/)
      assert.deepEqual(streamsOf(web.large), [])
      small.host.assertEmpty()
    })
  })

  describe('are refused to a worker', () => {
    let secret: typeof web
    const ask = async (request: Partial<BlobRequest>): Promise<Buffer> => {
      const whole = { image: web.name, parents: [], digest: secret.large, offset: 0, ...request }
      const signal = new AbortController().signal
      return buffer((await b.peers.open({ nodeId: 'a', service: blobService, request: whole }, signal)).end())
    }
    const parentOf = (data: Buffer, digest = digestOf(data)) => [{ digest, data: data.toString('base64') }]
    const manifestOf = ({ manifest }: typeof web): Buffer => readFileSync(a.host.store.content.path(manifest.digest))
    const notPart = { kind: 'forbidden', message: /is not known here as a part of the image/ }

    beforeEach(async () => {
      secret = publish('1', { layers: [[{ name: 'secret', content: 'secret' }]] }, 'other/secret')
      await a.pull(web.name)
      await a.host.pull(web.tagged)
      await a.pull(secret.name)
    })

    it('without a task that needs them, or whose task has ended', async () => {
      const refusal = { kind: 'forbidden', message: /node b has no task that needs the image/ }
      await swarm.assign('b', secret.name, TaskState.shutdown)
      await assert.rejects(ask({ image: secret.name, parents: parentOf(manifestOf(secret)) }), refusal)
      await assert.rejects(ask({ image: secret.id }), refusal)
      await assert.rejects(swarm.client('b').findManifests({ image: secret.id }), refusal)
      const permission = swarm.tracker.allow('b', secret.id)
      assert.equal(digestOf(await ask({ image: secret.id })), secret.large)
      permission[Symbol.dispose]()
      await assert.rejects(ask({ image: secret.id }), refusal)
    })

    it('for another image than the one that it may fetch by name', async () => {
      using _permission = swarm.tracker.allow('b', secret.name)
      const parents = parentOf(manifestOf(secret))
      assert.equal(digestOf(await ask({ image: secret.name, parents })), secret.large)
      await assert.rejects(ask({ image: secret.id }), { kind: 'forbidden' })
      await assert.rejects(ask({ image: secret.tagged, parents }), { kind: 'forbidden' })
    })

    it('that asks for a blob of another image in the name of its own', async () => {
      for (const image of [web.name, web.tagged, web.id]) {
        await swarm.assign('b', image)
        const parents = parentOf(manifestOf(web))
        assert.equal(digestOf(await ask({ image, parents, digest: web.large })), web.large)
        await assert.rejects(ask({ image }), notPart)
        await assert.rejects(ask({ image, parents }), notPart)
        await assert.rejects(ask({ image, parents: parentOf(manifestOf(secret)) }), notPart)
        await assert.rejects(ask({ image, parents: parentOf(manifestOf(secret), web.manifest.digest) }), notPart)
      }
    })

    it('whose request is malformed', async () => {
      for (const request of [{ digest: '../../keys' }, { offset: -1 }, { parents: [{ digest: 'x' }] }])
        await assert.rejects(ask(request), { kind: 'invalid' })
    })
  })

  describe('under a signature policy', () => {
    const keys = () => generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const [team, stranger] = [keys(), keys()]

    function joinTrusting(id: string, { publicKey }: typeof team): Promise<ImageNode> {
      const keyData = Buffer.from(publicKey.export({ type: 'spki', format: 'pem' })).toString('base64')
      const path = join(a.host.root, `${id}.json`)
      const rule = { type: 'sigstoreSigned', keyData, signedIdentity: { type: 'matchRepository' } }
      writeFileSync(path, JSON.stringify({ default: [rule] }))
      const bucket = new MemoryKeyValue().bucket<Proof>('proofs')
      return swarm.join(id, { trust: new ImageTrust({ bucket, clock: systemClock }, { policy: readPolicy(path) }) })
    }

    /** Signs as `cosign sign --key` does. Returns the signature's place in the registry. */
    function addSignature(): string {
      const critical = {
        identity: { 'docker-reference': `${registry.host}/team/web` },
        image: { 'docker-manifest-digest': web.manifest.digest },
        type: 'cosign container image signature',
      }
      const payload = Buffer.from(JSON.stringify({ critical }))
      const layer = {
        mediaType: 'application/vnd.dev.cosign.simplesigning.v1+json',
        ...registry.putBlob(payload),
        annotations: {
          'dev.cosignproject.cosign/signature': sign('sha256', payload, team.privateKey).toString('base64'),
        },
      }
      const tag = `${web.manifest.digest.replace(':', '-')}.sig`
      registry.putManifest('team/web', tag, MediaType.ociManifest, { schemaVersion: 2, layers: [layer] })
      return `team/web/${tag}`
    }

    it('bring their signatures while the registry is away, and each node judges them itself', async () => {
      addSignature()
      await a.pull(web.name)
      await (await joinTrusting('first', team)).pull(web.name)
      failRegistry(401, 'UNAUTHORIZED')
      const second = await joinTrusting('second', team)
      await second.pull(web.name)
      assert.equal(second.host.gate.lacksProof(web.name), false)
      const strict = await joinTrusting('strict', stranger)
      await assert.rejects(strict.pull(web.name), /is not by a key of the signature policy/)
      strict.host.assertEmpty()
    })

    it('are refused once the registry has lost their signature', async () => {
      const place = addSignature()
      await (await joinTrusting('first', team)).pull(web.name)
      registry.manifests.delete(place)
      await assert.rejects((await joinTrusting('second', team)).pull(web.name), /asks for a signature, and it has none/)
    })

    it('are refused if no signature can be had', async () => {
      await a.pull(web.name)
      failRegistry(503, 'UNAVAILABLE')
      const strict = await joinTrusting('strict', team)
      await assert.rejects(strict.pull(web.name), /unavailable/)
      await assert.rejects(strict.fetch(web.id), /asks for a signature, and it has none/)
      strict.host.assertEmpty()
    })
  })
})
