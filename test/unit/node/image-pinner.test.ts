import { strict as assert } from 'node:assert'
import type { ImageIntent } from '#api/services/image-backend.js'
import type { ContentStore } from '#engine/image/content-store.js'
import { MediaType } from '#engine/image/descriptor.js'
import { ImageStore } from '#engine/image/image-store.js'
import type { Snapshotter } from '#engine/snapshot/snapshotter.js'
import { serviceNeeds } from '#manager/dispatcher/service-needs.js'
import { jobSpec } from '#manager/orchestrator/start-order/pre-start.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import { parseReference } from '#model/images/image-reference.js'
import type { Node, NodeDescription } from '#model/node.js'
import { mountedIdsOf, pinnedIdsOf, withPinnedImage } from '#model/images/pinned-image.js'
import { builderIdOf, temporaryNameOf } from '#model/images/planned-build.js'
import { entryId } from '#manager/stacks/rules/stack-entries.js'
import { buildInputsLabel } from '#model/stacks/stack-source.js'
import { stackLabel } from '#model/stacks/stack.js'
import { questions } from '#model/questions/questions.js'
import type { ServiceSpec, TaskSpec } from '#model/service.js'
import { ImagePinner } from '#node/image-pinner.js'
import { findNamedImage } from '#node/named-image.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'

const digest = (letter: string): string => `sha256:${letter.repeat(64)}`
const [a, b, c] = [digest('a'), digest('b'), digest('c')]
/** As skep's client asks for the newest build. */
const anew = { fixedImage: { builds: [], taggedAtMs: 0 } }

describe('pinning the image of a service', () => {
  let manager: TestManager
  let stores: Map<string, ImageStore>
  let silent: Set<string>
  /** What the next writes have in their tasks, besides the container. */
  let task: Partial<TaskSpec>
  /** What they have besides their tasks. */
  let rest: Partial<ServiceSpec>

  // n1 and n2 are managers, n3 is a worker.
  beforeEach(async () => {
    manager = await TestManager.lead(3)
    for (const id of ['n1', 'n2'])
      await manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, role: 'manager' } }))
    const content = { takeWritten: () => undefined } as unknown as ContentStore
    const open = () => new ImageStore(new MemoryKeyValue(), content, {} as Snapshotter, manager.clock)
    stores = new Map(['n1', 'n2', 'n3'].map((id) => [id, open()]))
    silent = new Set()
    task = {}
    rest = {}
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  const storeOf = (nodeId: string): ImageStore => stores.get(nodeId) as ImageStore
  const describeNode = (id: string, over: Partial<NodeDescription>): Promise<void> =>
    manager.setNode(id, (node) => ({ ...node, description: { ...(node.description as NodeDescription), ...over } }))

  /** Gives a node an image under these names, a second after the last one. */
  async function put(nodeId: string, id: string, names = ['web:1'], architecture = 'amd64'): Promise<void> {
    await manager.clock.advance(1_000)
    const config = { os: 'linux', architecture, rootfs: { type: 'layers' as const, diff_ids: [] } }
    await storeOf(nodeId).add(
      { id, manifest: { mediaType: '', digest: digest('f'), size: 1 }, layers: [], config, addedAtMs: 0 },
      [],
    )
    for (const name of names) await storeOf(nodeId).setName(parseReference(name), id)
    await manager.clock.advance(1_000)
  }

  /** Writes the service `web` through a manager. */
  async function write(nodeId: string, container: Partial<ContainerSpec> = {}, intent: Partial<ImageIntent> = {}) {
    const pinner = new ImagePinner({
      clock: manager.clock,
      findHere: (name) => findNamedImage(storeOf(nodeId), name),
      manager: () => ({
        nodeId,
        view: manager.store.view(),
        askNode: nodesAnswering(questions.namedImage, (asked, name) =>
          silent.has(asked) ? new Promise<never>(() => undefined) : findNamedImage(storeOf(asked), name),
        ),
      }),
    })
    const stored = manager.store.view().get('service', 'web')
    const sent: ServiceSpec = serviceSpec('web', {
      ...rest,
      task: taskSpec({ ...task, container: containerSpec({ image: 'web:1', ...container }) }),
    })
    const pinning = pinner.pin(sent, stored, { wasLookedUp: false, isRollback: false, ...intent })
    if (silent.size > 0) await manager.pass(10_000, 1_000)
    const { spec, warnings } = await pinning
    await (stored ? manager.updateSpec('web', () => spec) : manager.create('web', spec))
    await manager.store.update((tx) =>
      tx.update('service', { ...manager.service('web'), specChangedAtMs: manager.clock.nowMs() }),
    )
    await manager.pass(10_000, 5_000)
    return {
      ids: pinnedIdsOf(spec.task),
      image: spec.task.container?.image,
      said: warnings.join('\n'),
    }
  }
  const runningIds = (): string[] => manager.running('web').map(({ id }) => id)

  it('pins an image that was built here, and leaves its name as it is', async () => {
    await put('n1', a)
    await put('n2', a)
    assert.deepEqual(await write('n1'), { ids: [a], image: 'web:1', said: '' })
  })

  it('leaves an image alone that was pulled or pushed under its name, but not under another one', async () => {
    await put('n1', a, ['web:1', `web@${c}`, 'mine:1'])
    assert.deepEqual(await write('n1', anew), { ids: [], image: 'web:1', said: '' })
    assert.deepEqual((await write('n1', { image: 'mine:1' })).ids, [a])
  })

  it("runs the registry's digest in place of a local build, and says so", async () => {
    await put('n1', a)
    await write('n1')
    const { ids, said } = await write('n1', { image: `web:1@${c}` })
    assert.deepEqual(ids, [])
    assert.match(said, /runs the registry's image web:1, not the one that was built/)
  })

  it('rolls a rebuilt tag out for either client, and nothing for a build without a change', async () => {
    await put('n1', a)
    await write('n1')
    const first = runningIds()
    await put('n1', a)
    await write('n1', anew)
    assert.deepEqual(runningIds(), first)
    await put('n1', b)
    assert.deepEqual((await write('n1', anew)).ids, [b])
    assert.notDeepEqual(runningIds(), first)
    await put('n1', c)
    const { ids, said } = await write('n1', {}, { wasLookedUp: true })
    assert.deepEqual(ids, [c])
    assert.equal(said, '')
  })

  it('keeps the build through other updates, whatever the manager has under the name', async () => {
    await put('n1', a, ['web:latest'])
    await write('n1', { image: 'web' })
    assert.deepEqual(await write('n2', { image: 'web:latest', env: ['A=1'] }), {
      ids: [a],
      image: 'web:latest',
      said: '',
    })
    await put('n1', b, ['web:latest'])
    const { ids, said } = await write('n1', { image: 'web:latest', env: ['A=2'] })
    assert.deepEqual(ids, [a])
    assert.match(said, /keeps build aaaaaaaaaaaa of image web:latest, and this host has a newer one/)
  })

  it("rolls a rebuilt tag out for Docker's client 29, unless its update changes something else", async () => {
    await put('n1', a)
    await write('n1')
    await put('n2', b)
    assert.deepEqual((await write('n1')).ids, [a])
    assert.deepEqual((await write('n1', { env: ['A=1'] }, { skipsLookUp: true })).ids, [a])
    assert.deepEqual((await write('n1', { env: ['A=1'], registryAuth: 'e30=' }, { skipsLookUp: true })).ids, [b])
  })

  it('rolls a rebuilt tag out with --force, as it does without a pinned image', async () => {
    await put('n1', a)
    await write('n1')
    await put('n1', b)
    task = { forceUpdate: 1 }
    assert.deepEqual((await write('n1')).ids, [b])
  })

  it('keeps the build in a restart, and says once that there is a newer one', async () => {
    await put('n1', a)
    await write('n1')
    await put('n1', b)
    task = { forceUpdate: 1 }
    const first = await write('n1', {}, { keepsImage: true })
    assert.deepEqual(first.ids, [a])
    assert.match(first.said, /has a newer one/)
    task = { forceUpdate: 2 }
    assert.deepEqual(await write('n1', {}, { keepsImage: true }), { ids: [a], image: 'web:1', said: '' })
  })

  it('brings a build that was rolled back neither with --force, nor because it gets another tag', async () => {
    await put('n1', a)
    await write('n1')
    await put('n1', b)
    await write('n1', anew)
    await write('n1', {}, { isRollback: true })
    await put('n1', b, ['web:other'])
    task = { forceUpdate: 1 }
    const { ids, said } = await write('n1')
    assert.deepEqual(ids, [a])
    assert.match(said, /because bbbbbbbbbbbb was rolled back/)
    assert.deepEqual((await write('n1', anew)).ids, [b])
  })

  it("leaves a worker its newer image if the service has run it, and else says that it runs the manager's", async () => {
    await write('n1')
    await put('n1', a, ['web:1', 'web:2'])
    await put('n3', b, ['web:1', 'web:2'])
    const left = await write('n1', { ...anew, env: ['A=1'] })
    assert.deepEqual(left.ids, [])
    assert.match(left.said, /^n3 has a newer image web:1 than n1, and each node runs its own/)
    const renamed = await write('n1', { image: 'web:2' })
    assert.deepEqual(renamed.ids, [a])
    assert.match(renamed.said, /^n3 has a newer image web:2 than n1, and web runs the older one/)
  })

  it('takes no build from a client, and none of the old name for a new one', async () => {
    await put('n1', a)
    await write('n1')
    const { fixedImage } = manager.service('web').spec.task.container as Required<ContainerSpec>
    const forged = { builds: [{ platform: 'linux/amd64', id: c }], taggedAtMs: 1 }
    assert.deepEqual((await write('n1', { fixedImage: forged })).ids, [a])
    assert.deepEqual((await write('n1', { image: 'other:1', fixedImage })).ids, [])
  })

  it('takes the build that any manager has tagged last', async () => {
    await put('n1', a)
    await put('n2', b)
    const { ids, said } = await write('n1')
    assert.deepEqual(ids, [b])
    assert.equal(said, '')
  })

  it('does not go back to an older build while the manager with the newer one is silent', async () => {
    await put('n1', a)
    await put('n2', b)
    await write('n2')
    silent.add('n2')
    const { ids, said } = await write('n1', anew)
    assert.deepEqual(ids, [b])
    assert.match(said, /no node that answers has build bbbbbbbbbbbb[^]*because aaaaaaaaaaaa on n1 is older/)
    await put('n1', a)
    assert.deepEqual((await write('n1', anew)).ids, [a])
  })

  it("takes a worker's image by its id only, and names the worker", async () => {
    await put('n3', a)
    const { ids, said } = await write('n1', anew)
    assert.deepEqual(ids, [])
    assert.match(said, /^n1, n2 cannot get image web:1, because only workers have it \(n3\)/)
    assert.deepEqual((await write('n1', { image: a })).ids, [a])
  })

  it('says that no node has an image only if the client has not found it in a registry either', async () => {
    assert.equal((await write('n1')).said, '')
    assert.match((await write('n1', anew)).said, /^no node has image web:1/)
  })

  it('names nodes of another architecture, and still gives them tasks', async () => {
    await describeNode('n2', { platform: { os: 'linux', architecture: 'aarch64' } })
    await put('n1', a)
    const { said } = await write('n1')
    assert.match(said, /is for linux\/amd64, and another architecture is needed on n2 \(aarch64\)/)
    await manager.updateSpec('web', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas: 3 } }))
    assert.deepEqual(
      manager
        .running('web')
        .map(({ nodeId }) => nodeId)
        .sort(),
      ['n1', 'n2', 'n3'],
    )
  })

  it('pins each platform of an index, whatever digest the index has', async () => {
    await describeNode('n2', { platform: { os: 'linux', architecture: 'aarch64' } })
    await put('n1', a, [])
    await put('n1', b, [], 'arm64')
    const manifests = [b, a].map((image) => {
      const { manifest, config } = storeOf('n1').find(image)
      return { image, descriptor: { ...manifest, platform: { os: 'linux', architecture: config.architecture } } }
    })
    const descriptor = { mediaType: MediaType.ociIndex, digest: c, size: 1 }
    await storeOf('n1').addIndex({ descriptor, manifests, addedAtMs: 0 }, [parseReference('web:1')])
    assert.deepEqual(await write('n1'), { ids: [a, b], image: 'web:1', said: '' })
    await put('n1', a)
    await write('n1', anew)
    await storeOf('n1').addIndex({ descriptor, manifests, addedAtMs: 0 }, [parseReference('web:held')])
    assert.deepEqual((await write('n2', { fixedImage: { builds: [], taggedAtMs: 0, wantedId: c } })).ids, [a, b])
  })

  it('pins nothing for a service that always pulls', async () => {
    await put('n1', a)
    await write('n1')
    const { ids, said } = await write('n1', { pullPolicy: 'always' })
    assert.deepEqual(ids, [])
    assert.equal(said, '')
  })

  it('keeps the build for a rollback from prunes, and restores it for a client that sends the previous spec', async () => {
    await put('n1', a)
    await write('n1')
    await put('n1', b)
    await write('n1', anew)
    const view = manager.store.view()
    assert.deepEqual(serviceNeeds(view, view.get('node', 'n2') as Node, []).images.sort(), [a, b, 'web:1'])
    const previous = manager.service('web').previousSpec?.task.container
    assert.deepEqual(await write('n1', previous), { ids: [a], image: 'web:1', said: '' })
  })

  it("runs a pre_start hook in the service's build unless it names another image", async () => {
    await put('n1', a)
    await write('n1')
    const hook = { command: [], user: '', privileged: false, dir: '', env: [], perReplica: false }
    const idsOf = (image: string): string[] => pinnedIdsOf(jobSpec(manager.service('web'), { ...hook, image }, 0).task)
    assert.deepEqual(['', 'web:1', 'tool:1'].map(idsOf), [[a], [a], []])
  })

  describe('that a deployment has built', () => {
    const wanting = (wantedId: string) => ({ fixedImage: { builds: [], taggedAtMs: 0, wantedId } })
    const labels = { [stackLabel]: 'shop' }
    beforeEach(() => (rest = { labels }))

    /** A deployment of the stack builds the image, and gives it its name. */
    async function build(nodeId: string, id: string, stack: string, name = 'web:1'): Promise<void> {
      await put(nodeId, id, [temporaryNameOf(name, stack, id.slice(-4))])
      await storeOf(nodeId).setName(parseReference(name), id, manager.clock.nowMs(), builderIdOf(stack))
    }

    it('is not advised again after the stack has gone back from it', async () => {
      await build('n1', a, 'shop')
      await write('n1', wanting(a))
      await build('n1', b, 'shop')
      const { spec, meta } = manager.service('web')
      const { builds } = findNamedImage(storeOf('n1'), 'web:1') ?? assert.fail()
      const service = { ...spec, task: withPinnedImage(spec.task, { builds, taggedAtMs: 0 }) }
      const entry = { id: entryId('shop', 'service', 'web', 2), meta, stack: 'shop', revision: 2, name: 'web', service }
      const more = { differences: [], objectId: 'web', isPruned: false, networkNames: {} }
      await manager.store.update((tx) =>
        tx.create('stackEntry', { ...entry, ...more, kind: 'service', action: 'update' }),
      )
      assert.deepEqual(await write('n1', { env: ['A=1'] }), { ids: [a], image: 'web:1', said: '' })
    })

    it('takes the id, whatever the name means by then', async () => {
      await build('n2', a, 'shop')
      await build('n1', b, 'staging')
      assert.deepEqual(await write('n1', wanting(a)), { ids: [a], image: 'web:1', said: '' })
      const { spec } = manager.service('web')
      await build('n2', a, 'shop')
      await write('n1', wanting(a))
      assert.deepEqual(manager.service('web').spec, spec)
    })

    it('refuses the id of an image that has no tag in the repository, or that only a worker has', async () => {
      await put('n1', a, ['private:1'])
      await put('n3', b)
      await write('n1', { image: 'private:1' })
      for (const id of [a, b]) await assert.rejects(write('n1', wanting(id)), /no manager has build \w+ of image web:1/)
      await assert.rejects(write('n1', wanting('aaaa')), /must be "sha256:" and 64 hex digits/)
    })

    it('takes the id that the stack runs, although no manager has it', async () => {
      await build('n1', a, 'shop')
      await write('n1', wanting(a))
      await storeOf('n1').removeName(parseReference(temporaryNameOf('web:1', 'shop', 'aaaa')))
      await build('n1', b, 'shop')
      assert.deepEqual((await write('n2', { ...wanting(a), env: ['A=1'] })).ids, [a])
    })

    it("gets no other stack's build through the name, until a person tags it", async () => {
      await build('n1', a, 'shop')
      await write('n1', wanting(a))
      await build('n2', b, 'staging')
      assert.deepEqual(await write('n2'), { ids: [a], image: 'web:1', said: '' })
      task = { forceUpdate: 1 }
      for (const container of [{}, anew]) {
        const { ids, said } = await write('n1', container)
        assert.deepEqual(ids, [a])
        assert.match(said, /the name means another stack's build.*"skep tag web:1 web:1" on n2/)
      }
      await put('n2', b)
      assert.deepEqual((await write('n1', anew)).ids, [b])
    })

    it('gets the builds of another stack if its own stack builds none', async () => {
      for (const id of [a, b]) {
        await build('n1', id, 'staging')
        assert.deepEqual((await write('n1', anew)).ids, [id])
      }
    })

    it('keeps the label of its inputs as long as it has that build', async () => {
      const inputs = (): string | undefined => manager.service('web').spec.labels[buildInputsLabel]
      await build('n1', a, 'shop')
      rest = { labels: { ...labels, [buildInputsLabel]: 'x' } }
      await write('n1', wanting(a))
      rest = { labels }
      await write('n1', wanting(a))
      assert.equal(inputs(), 'x')
      await put('n1', b)
      rest = { labels: manager.service('web').spec.labels }
      await write('n1', anew)
      assert.equal(inputs(), undefined)
    })

    it('pins a mounted image too, takes no build for it from a client, and keeps it from prunes', async () => {
      const writeMount = async (image: object): Promise<string[]> => {
        const mount = { type: 'image', source: 'assets:1', target: '/a', readOnly: true, consistency: '' } as const
        await write('n1', { mounts: [{ ...mount, image: { subpath: '', ...image } }] })
        return mountedIdsOf(manager.service('web').spec.task)
      }
      const forged = { fixedImage: { builds: [{ platform: 'linux/amd64', id: c }] } }
      assert.deepEqual(await writeMount(forged), [])
      await build('n1', a, 'shop', 'assets:1')
      await build('n1', b, 'staging', 'assets:1')
      assert.deepEqual([await writeMount(wanting(a)), await writeMount(forged), await writeMount({})], [[a], [a], [a]])
      const view = manager.store.view()
      assert.ok(serviceNeeds(view, view.get('node', 'n2') as Node, []).images.includes(a))
    })

    it('pins the image of a pre_start hook too, and keeps it from prunes', async () => {
      const hook = { command: [], user: '', privileged: false, dir: '', env: [], perReplica: false, image: 'tool:1' }
      const writeHook = async (more: object): Promise<string[]> => {
        rest = { labels, before: { dependsOn: [], preStart: [{ ...hook, ...more }] } }
        await write('n1')
        const service = manager.service('web')
        return pinnedIdsOf(jobSpec(service, service.spec.before?.preStart[0] ?? hook, 0).task)
      }
      await build('n1', a, 'shop', 'tool:1')
      await put('n1', b, ['tool:1'])
      assert.deepEqual(await writeHook(wanting(a)), [a])
      assert.deepEqual(await writeHook({ fixedImage: { builds: [{ platform: 'linux/amd64', id: c }] } }), [a])
      const view = manager.store.view()
      assert.ok(serviceNeeds(view, view.get('node', 'n2') as Node, []).images.includes(a))
      assert.deepEqual(await writeHook(anew), [b])
    })
  })
})
