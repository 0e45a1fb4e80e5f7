import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { tarOf } from '#base/tar/writer.js'
import type { Builder } from '#engine/build/builder.js'
import type { BuildOptions } from '#model/engine-api/build.js'
import type { PruneLimits } from '#model/services/service-needs.js'
import { ImageCleanup } from '#node/cleanup/image-cleanup.js'
import { startBuildDaemon } from '../support/builds/build-daemon.js'
import { FakeRegistry } from '../support/registries/fake-registry.js'
import { ManualClock } from '../support/clocks/manual-clock.js'
import { MemoryKeyValue } from '../support/cluster/memory-key-value.js'
import type { RegistryHost } from '../support/registries/registry-host.js'

const never = new AbortController().signal
const roomy = { blocks: 100, bfree: 50, bavail: 45, files: 100, ffree: 50 }

describe('the automatic cleanup of images', function () {
  this.timeout(60_000)
  let scope: Scope
  let registry: FakeRegistry
  let host: RegistryHost
  let builder: Builder
  let clock: ManualClock
  let db: MemoryKeyValue
  let needs: PruneLimits
  let disk: typeof roomy
  let withContainer: string[]

  beforeEach(async () => {
    scope = new Scope()
    registry = scope.use(await FakeRegistry.start())
    ;({ host, builder } = await startBuildDaemon(scope))
    ;[clock, db, disk, withContainer] = [new ManualClock(Date.now()), new MemoryKeyValue(), roomy, []]
    needs = { volumes: [], images: [], allowsCleanup: true }
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  /** Each check is the first of a new daemon. */
  async function checkAfter(hours: number): Promise<void> {
    clock.jump(hours * 3_600_000)
    using cleanup = new ImageCleanup({
      store: host.store,
      containers: {
        usersOf: (image) => (withContainer.includes(image) ? [{ containerId: 'c', running: false, image }] : []),
      },
      builder,
      db,
      isOn: () => true,
      askNeeds: async () => needs,
      statfs: async () => disk,
      intervalMs: 24 * 3_600_000,
      clock,
      log: nullLogger,
    })
    await cleanup.runIfDue()
  }

  async function pull(tag: string, forServices = true, content = tag): Promise<string> {
    const { id } = registry.addImage('web', tag, { layers: [[{ name: 'file', content }]] })
    await host.pull(`${registry.host}/web:${tag}`, { forServices })
    return id
  }

  function build(content: string, tags: string[], forServices = true, base = 'scratch'): Promise<string> {
    const dockerfile = `FROM scratch AS first\nCOPY file /a\nFROM ${base}\nCOPY --from=first /a /b\nENV A=b\n`
    const context = Readable.from([tarOf({ name: 'Dockerfile', content: dockerfile }, { name: 'file', content })])
    const flags = { noCache: false, pull: false, quiet: true, squash: false, remove: true, removeAlways: true }
    const empty = { args: {}, labels: {}, cacheFrom: [], namedContexts: {}, hostConfig: {} }
    const options: BuildOptions = { dockerfile: 'Dockerfile', tags, forServices, steps: true, ...flags, ...empty }
    return builder.build(
      context,
      options,
      () => assert.fail('the base is here'),
      async () => undefined,
      never,
    )
  }

  const present = (...refs: string[]): boolean[] => refs.map((ref) => host.images.has(ref))

  it('removes pulls, builds and their steps with all files, once no service or container needs them', async () => {
    const [old, named, stopped, base] = [await pull('1'), await pull('2'), await pull('3'), await pull('base')]
    const [first, second] = [await build('1', ['app'], true, `${registry.host}/web:base`), await build('2', ['app'])]
    needs.images = [`${registry.host}/web:2`, first, 'Not A Name']
    withContainer = [stopped]
    await checkAfter(25)
    assert.deepEqual(present(old, second, 'app'), [false, false, false])
    assert.deepEqual(present(named, stopped, first, base), [true, true, true, true])
    ;[needs.images, withContainer] = [[], []]
    await checkAfter(25)
    host.assertEmpty()
  })

  it('leaves what a user has pulled, loaded, built or tagged, before or after a service', async () => {
    for (const forServices of [false, true]) {
      await pull('before', forServices)
      await pull('after', !forServices)
      await pull('moved', forServices, String(forServices))
      await build('before', ['before'], forServices)
      await build('after', ['after'], !forServices)
    }
    await host.images.tag(await pull('tagged'), 'mine', '1')
    const archive = await host.images.save([await pull('loaded')], never)
    await host.images.load(Readable.from(archive), { quiet: true }, () => undefined, never)
    await pull('base')
    await build('on a base', [], false, `${registry.host}/web:base`)
    const kept = host.store.list().map(({ id }) => id)
    const [unused, withOtherTag] = [await pull('unused'), await build('two tags', ['app', 'release'])]
    await checkAfter(25)
    assert.deepEqual(
      kept.filter((id) => !host.images.has(id)),
      [],
    )
    assert.deepEqual(present(unused, withOtherTag), [false, true])
  })

  it('runs once a day over restarts, and waits for a leader that allows it', async () => {
    const id = await pull('1')
    await checkAfter(20)
    await checkAfter(20)
    assert.deepEqual(present(id), [true])
    for (const answer of [{ unanswered: true as const }, { allowsCleanup: false }, {}]) {
      needs = { volumes: [], images: [], ...answer }
      await checkAfter(5)
      assert.deepEqual(present(id), [true])
    }
    needs.allowsCleanup = true
    await checkAfter(0)
    assert.deepEqual(present(id), [false])
  })

  for (const [what, shortage] of Object.entries({ bytes: { bfree: 20, bavail: 15 }, inodes: { ffree: 15 } }))
    it(`runs sooner when ${what} are short, but leaves a new build an hour for its deployment`, async () => {
      const ids = [await pull('1'), await build('1', ['app']), await build('2', ['app'])]
      await checkAfter(0.2)
      assert.deepEqual(present(...ids), [true, true, true])
      disk = { ...roomy, ...shortage }
      await checkAfter(0.2)
      assert.deepEqual(present(...ids), [false, false, true])
      await checkAfter(1)
      host.assertEmpty()
    })
})
