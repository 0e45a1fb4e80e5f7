import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { chainIds } from '#engine/image/descriptor.js'
import { topChain } from '#engine/image/image-store.js'
import { must } from '#base/assert.js'
import { messageOf } from '#base/errors.js'
import { Scope } from '#base/scope.js'
import { contextArchive } from '#cli/build/context-archive.js'
import { listContext } from '#cli/build/context-key.js'
import { SentContexts } from '#cli/build/context-listing.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { startBuildDaemon } from '../support/builds/build-daemon.js'
import type { FakeDaemon } from '../support/api/fake-backends.js'
import type { RegistryHost } from '../support/registries/registry-host.js'
import { tarOf } from '#base/tar/writer.js'

const dockerfile = 'FROM scratch\nARG WORD\nCOPY file /file\nLABEL word=$WORD\n'

describe('builds of a context that the daemon knows', function () {
  this.timeout(30_000)
  const scope = new Scope()
  let host: RegistryHost
  let daemon: FakeDaemon

  before(async () => {
    ;({ host, daemon } = await startBuildDaemon(scope))
  })
  after(() => scope[Symbol.asyncDispose]())

  it('leave out the cache for the stages of a filter only', async () => {
    const api = new EngineApi(new Client({ host: daemon.host }))
    const content = 'FROM scratch AS one\nLABEL stage=1\nFROM scratch AS two\nLABEL stage=2\n'
    const cachedStages = async (nocachefilter: string[]): Promise<string[]> => {
      const context = Readable.from([tarOf({ name: 'Dockerfile', content })], { objectMode: false })
      let text = ''
      for await (const line of await api.build.build(context, { contextkey: 'f'.repeat(64), nocachefilter }))
        text += line.stream ?? ''
      return [...text.matchAll(/stage=(\d)\s+---> Using cache/g)].map(([, stage = '']) => stage)
    }
    await cachedStages([])
    assert.deepEqual(await cachedStages([]), ['1', '2'])
    assert.deepEqual(await cachedStages(['ONE']), ['2'])
  })

  it('need its files only once', async () => {
    const api = new EngineApi(new Client({ host: daemon.host }))
    let sent = 0
    const build = async (query: Record<string, string> = {}): Promise<string> => {
      const context = function* (): Generator<Buffer> {
        sent++
        yield tarOf({ name: 'Dockerfile', content: dockerfile }, { name: 'file', content: 'known' })
      }
      const progress = await api.build.build(
        Readable.from(context(), { objectMode: false }),
        { contextkey: 'a'.repeat(64), ...query },
        { whenAsked: true },
      )
      let text = ''
      for await (const line of progress) text += JSON.stringify(line)
      return text
    }
    const built = /Successfully built (\w+)/
    const first = built.exec(await build())?.[1]
    assert.equal(sent, 1)
    const again = await build({ t: 'known' })
    assert.match(again, /Using cache.*Successfully tagged known:latest/)
    assert.deepEqual([built.exec(again)?.[1], sent], [first, 1])
    // The daemon has them still, for steps that are not cached.
    assert.match(await build({ buildargs: '{"WORD":"other"}' }), built)
    assert.match(await build({ nocache: '1', t: 'known' }), built)
    const files = host.store.snapshots.layer(topChain(host.store.find('known')) ?? '').folder
    assert.equal(readFileSync(join(files, 'file'), 'utf8'), 'known')
    assert.equal(sent, 1)
    assert.match(await build({ contextkey: 'b'.repeat(64) }), built)
    assert.equal(sent, 2)
  })

  it('need only the files that have changed', async () => {
    const api = new EngineApi(new Client({ host: daemon.host }))
    const folder = mkdtempSync(join(tmpdir(), 'skep-changed-'))
    const sentContexts = new SentContexts(join(folder, 'sent'))
    const context = join(folder, 'context')
    mkdirSync(join(context, 'sub'), { recursive: true })
    const steps = 'FROM scratch\nCOPY . /all/\nADD sub packed.tar /unpacked/\n'
    const write = (files: Record<string, string | Buffer>): void => {
      for (const [name, content] of Object.entries(files)) writeFileSync(join(context, name), content)
    }
    write({ Dockerfile: steps, same: 'a'.repeat(1000), other: 'b', 'sub/same': 'c', gone: 'd', empty: '' })
    write({ 'packed.tar': tarOf({ name: 'inner', content: 'e' }) })
    const parts = [{ folder: context, prefix: '', ignore: '', always: ['Dockerfile'] }]
    const build = async (): Promise<{ sent: number; files: Record<string, string>; error?: string }> => {
      let sent = 0
      const listing = must(listContext(parts, Date.now() + 60_000), 'the files are old')
      const earlier = sentContexts.find('context')
      const archive = contextArchive(parts, new Map(), (bytes) => (sent += bytes), earlier)
      const query = { contextkey: listing.key, contextbase: earlier?.key, t: 'changed' }
      try {
        const progress = await api.build.build(archive, query, { whenAsked: true })
        for await (const { error } of progress) assert.equal(error, undefined)
      } catch (thrown) {
        return { sent, files: {}, error: messageOf(thrown) }
      }
      await sentContexts.save('context', listing)
      const { config } = host.store.find('changed')
      const files = chainIds(config.rootfs.diff_ids).flatMap((chainId) => {
        const root = host.store.snapshots.layer(chainId).folder
        const names = readdirSync(root, { recursive: true, withFileTypes: true }).filter((one) => one.isFile())
        return names
          .map((one) => join(one.parentPath, one.name))
          .map((path) => [path.slice(root.length), path] as const)
      })
      return { sent, files: Object.fromEntries(files.map(([name, path]) => [name, readFileSync(path, 'utf8')])) }
    }
    try {
      const whole = await build()
      assert.equal(whole.files['/all/same'], 'a'.repeat(1000))
      for (const other of ['changed', 'again']) {
        write({ other, 'sub/new': other })
        rmSync(join(context, 'gone'), { force: true })
        const { sent, files } = await build()
        const { '/all/gone': _gone, ...rest } = whole.files
        const news = { '/all/other': other, '/all/sub/new': other, '/unpacked/new': other }
        assert.deepEqual(files, { ...rest, ...news })
        assert.equal(sent, steps.length + 2 * other.length)
      }
      // The client sends everything after such an answer, which names what is missing.
      const { key } = must(sentContexts.find('context'), 'it was sent')
      await api.build.prune({ all: true })
      write({ other: 'after a prune' })
      assert.match((await build()).error ?? '', new RegExp(key))
    } finally {
      rmSync(folder, { recursive: true })
    }
  })
})
