import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { KeptRoom } from '#engine/volume/kept/kept-room.js'
import { KeptSweeper } from '#engine/volume/kept/kept-sweeper.js'
import { drillCopyNameOf, rehearsalNameOf } from '#model/stacks/stack-seal.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { PruneLimits } from '#model/services/service-needs.js'
import { removeStackVolume, removeStackVolumes } from '#node/stack-volumes.js'
import { systemClock } from '#sys/system-clock.js'
import { ManualClock } from '../support/clocks/manual-clock.js'
import { VolumeHost } from '../support/data/volume-host.js'
import { eventually } from '../support/eventually.js'

describe('the removed volumes of a host', () => {
  const deps = { ids: idSource(seededRng(1)), clock: new ManualClock() }
  let root: string
  let host: VolumeHost

  beforeEach(() => {
    root = mkdtempSync('/tmp/skep-removed-')
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'tmpfs', root])
    host = new VolumeHost(root, deps)
  })
  afterEach(() => {
    execFileSync('umount', ['--lazy', root])
    rmSync(root, { recursive: true })
  })

  const listKept = (): string[] => readdirSync(join(root, '.kept'))

  async function writeAndRemove(name: string, word: string, stack?: string): Promise<string> {
    await host.write(name, word, stack)
    return host.volumes.remove(name, false)
  }

  async function restore(volume: string, beside: string[] = []) {
    const id = (await host.copies.list(volume)).removed?.at(-1)?.id ?? ''
    return host.copies.restore({ volume, id, beside, labels: {}, isDryRun: false })
  }

  function addSnapshot(id: string, name: string, timeMs = deps.clock.nowMs()): Promise<void> {
    const sources = [{ name, labels: {}, bytes: 0 }]
    const set = { id, stack: 'shop', kind: 'snapshot' as const, timeMs, expiresAtMs: timeMs + 3_600_000, sources }
    return host.volumes.kept.addCopies(set, async (_, home) => mkdirSync(join(home, '_data')))
  }

  it('are gone for clients, and come back with their labels', async () => {
    const events: string[] = []
    host.volumes.onEvent(({ action, name }) => events.push(`${action} ${name}`))
    assert.equal(await writeAndRemove('shop_db', 'monday'), 'kept')
    assert.deepEqual(events, ['create shop_db', 'destroy shop_db'])
    assert.deepEqual(await host.volumes.list({ usage: true }), [])
    await assert.rejects(host.volumes.remove('shop_db', false), /no such volume/)
    await restore('shop_db')
    assert.equal(host.read('shop_db'), 'monday')
    assert.deepEqual(host.volumes.labelsOf('shop_db'), { [stackLabel]: 'shop' })
    assert.deepEqual(listKept(), [])
  })

  it('include those of no stack, with their labels', async () => {
    await host.volumes.ensure({ name: 'db', labels: { team: 'sales' } })
    assert.equal(await writeAndRemove('db', 'monday', ''), 'kept')
    await restore('db')
    assert.deepEqual([host.read('db'), host.volumes.labelsOf('db')], ['monday', { team: 'sales' }])
  })

  it('do not include an empty one of no stack, nor those of a drill or a rehearsal', async () => {
    assert.equal(await writeAndRemove('db', '', ''), 'deleted')
    for (const stack of [drillCopyNameOf('abcdefgh'), rehearsalNameOf('shop', 'abc123')])
      assert.equal(await writeAndRemove('db', 'monday', stack), 'deleted')
    assert.deepEqual(readdirSync(root), [])
  })

  it("include an anonymous one with its container's name, and lose it with that container's stack", async () => {
    const { volumes } = host
    const { name } = await volumes.ensure({ madeFor: { container: 'shop_redis.1', path: '/data', stack: 'shop' } })
    await host.write(name, 'monday', '')
    await volumes.removeAnonymous(name, 'c')
    assert.equal(volumes.kept.list()[0]?.sources[0]?.origin, 'shop_redis.1:/data')
    assert.deepEqual(await volumes.removed.list({ stack: 'shop' }), [])
    await volumes.removed.purgeStack('shop')
    assert.deepEqual(listKept(), [])
  })

  it('are purged once a restore that has just ended releases them', async () => {
    const { kept, removed } = host.volumes
    await writeAndRemove('db', 'monday', 'shop')
    const hold = kept.hold(kept.list()[0]?.id ?? assert.fail())
    const purged = removed.purgeStack('shop')
    hold[Symbol.dispose]()
    await purged
    assert.deepEqual(listKept(), [])
  })

  it('leave the files of a disk that was mounted in one when they are purged', async () => {
    await host.write('db', '', '')
    mkdirSync(join(root, '.disk'))
    execFileSync('mount', ['--bind', join(root, '.disk'), host.volumes.folder('db')])
    assert.equal(await writeAndRemove('db', 'monday', ''), 'kept')
    await host.volumes.remove('db', false, true)
    assert.deepEqual([listKept(), readdirSync(join(root, '.disk'))], [[], ['word']])
  })

  describe('on a disk that fills', function () {
    this.timeout(120_000)
    let sweeper: KeptSweeper
    const listNames = (): string[] => host.volumes.kept.list().flatMap(({ sources }) => sources.map(({ name }) => name))

    beforeEach(() => {
      const { clock } = deps
      const room = new KeptRoom(host.volumes.kept, { clock, log: nullLogger })
      sweeper = new KeptSweeper({ room, dropCopies: async () => undefined, clock, log: nullLogger })
      sweeper.start()
    })
    afterEach(() => sweeper[Symbol.asyncDispose]())

    async function leaveFree(share: number): Promise<void> {
      const { bavail, blocks, bsize } = statfsSync(root)
      appendFileSync(join(root, '.filler'), Buffer.alloc(Math.floor(bavail - blocks * share) * bsize))
      await sweeper.sweep()
    }

    async function useAndRemove(name: string, usedForMs: number, unusedForMs = 0): Promise<void> {
      await host.write(name, 'x'.repeat(20_000), '')
      await host.volumes.acquire(name, 'c')
      deps.clock.jump(usedForMs)
      await host.volumes.release(name, 'c')
      deps.clock.jump(unusedForMs)
      await host.volumes.remove(name, false)
      await sweeper.sweep()
    }

    it('stay if it was nearly full before, until half of the rest is used', async () => {
      await host.write('db', 'monday', '')
      await leaveFree(0.07)
      assert.equal(await host.volumes.remove('db', false), 'kept')
      await leaveFree(0.07)
      await leaveFree(0.04)
      assert.deepEqual(listNames(), ['db'])
      await leaveFree(0.03)
      assert.deepEqual(listNames(), [])
    })

    it('free their room at once if it is full', async () => {
      assert.equal(await writeAndRemove('shop_db', 'x'.repeat(4_180_000)), 'no-room')
      assert.deepEqual([host.read('shop_db'), listKept()], ['missing', []])
    })

    it('give way in the order of their use, so that tests push out neither production nor its snapshots', async () => {
      await addSnapshot('snapshot', 'shop_db')
      await useAndRemove('production', 30_000)
      for (let run = 0; run < 300; run++) await useAndRemove(`test${run}`, 10)
      const { bavail, blocks } = statfsSync(root)
      assert.ok(bavail / blocks >= 0.1)
      assert.deepEqual(listNames().slice(0, 2), ['shop_db', 'production'])
      assert.deepEqual([listNames().includes('test0'), listNames().includes('test299')], [false, true])
    })

    it('count only the time until their last use, and not the time in which they lay around', async () => {
      // The times of files count too, and the kernel sets those.
      const aheadMs = Date.now() - deps.clock.nowMs()
      deps.clock.setWall(aheadMs)
      using _reset = { [Symbol.dispose]: () => deps.clock.setWall(-aheadMs) }
      await useAndRemove('forgotten', 1_000, 36_000_000)
      await addSnapshot('snapshot', 'shop_db')
      const { kept } = host.volumes
      for (const { id } of kept.list()) await kept.measure(id, new AbortController().signal)
      await leaveFree(0.098)
      assert.deepEqual(listNames(), ['shop_db'])
    })
  })

  it('replace no volume that is in use, and keep the one that they replace', async () => {
    await writeAndRemove('shop_db', 'monday')
    await host.write('shop_db', 'tuesday')
    host.users.set('shop_db', ['db'])
    await assert.rejects(restore('shop_db'), /in use by container db/)
    host.users.clear()
    const [restored] = await restore('shop_db')
    assert.deepEqual([host.read('shop_db'), host.read(restored?.KeptAs ?? '')], ['monday', 'tuesday'])
  })

  it("bring their task's other volumes of the same removal along", async () => {
    await writeAndRemove('shop_old', 'sunday')
    await deps.clock.advance(3_600_000)
    for (const name of ['shop_db', 'shop_wal', 'shop_other']) await writeAndRemove(name, 'monday')
    assert.deepEqual(await restore('shop_db', ['shop_wal', 'shop_old']), [{ Name: 'shop_db' }, { Name: 'shop_wal' }])
  })

  it('outlive a crash between the rename and the removal of the record', async () => {
    await host.write('shop_db', 'monday')
    await host.volumes.removed.keep('shop_db')
    host = new VolumeHost(root, deps, host.db)
    await host.volumes.recover()
    assert.equal(host.read('shop_db'), 'missing')
    await restore('shop_db')
    assert.equal(host.read('shop_db'), 'monday')
  })

  it('outlive a power cut that undoes the rename, and take in no other directory of their name', async () => {
    for (const name of ['shop_db', 'shop_files']) await writeAndRemove(name, 'monday')
    const [db] = await host.volumes.removed.list({ name: 'shop_db' })
    renameSync(join(db?.path ?? '', '..'), join(root, 'shop_db'))
    mkdirSync(join(root, 'shop_files/_data'), { recursive: true })
    rmSync(join(root, '.kept'), { recursive: true })
    host = new VolumeHost(root, deps, host.db)
    await host.volumes.recover()
    await restore('shop_db')
    assert.equal(host.read('shop_db'), 'monday')
    assert.deepEqual(readdirSync(join(root, 'shop_files')), ['_data'])
  })

  it('count as restored when the leader asks again after a crash in their return', async () => {
    await writeAndRemove('shop_db', 'monday')
    const order = { volume: 'shop_db', id: listKept()[0] ?? '', beside: [], labels: {}, isDryRun: false }
    host.volumes.kept.drop = () => Promise.reject(new Error('power cut'))
    await host.copies.restore(order)
    host = new VolumeHost(root, deps, host.db)
    assert.deepEqual(await host.copies.restore(order), [{ Name: 'shop_db' }])
    assert.equal(host.read('shop_db'), 'monday')
  })

  it('are purged with their snapshots, or not at all while a restore uses one', async () => {
    await addSnapshot('with', 'shop_db')
    await addSnapshot('without', 'shop_files')
    await writeAndRemove('shop_db', 'monday')
    await host.write('shop_db', 'tuesday')
    {
      using _held = host.volumes.kept.hold('with')
      let outcome: string | undefined
      void host.volumes.remove('shop_db', false, true).then(
        (fate) => (outcome = fate),
        (thrown) => (outcome = String(thrown)),
      )
      const passTime = (): Promise<string | undefined> => deps.clock.advance(5_000).then(() => outcome)
      assert.match(await eventually('the purge has ended', passTime), /a restore or a fork is using/)
      assert.deepEqual([host.read('shop_db'), listKept().length], ['tuesday', 3])
    }
    assert.equal(await host.volumes.remove('shop_db', false, true), 'deleted')
    assert.deepEqual([host.read('shop_db'), listKept()], ['missing', ['without']])
  })

  it('are pruned for good without the snapshots of a later volume of their name', async () => {
    await addSnapshot('earlier', 'shop_db')
    await writeAndRemove('shop_db', 'monday')
    await addSnapshot('later', 'shop_db', deps.clock.nowMs() + 1)
    assert.deepEqual(await host.volumes.removed.purgeMatching(() => false), [])
    await host.volumes.removed.purgeMatching(() => true)
    assert.deepEqual(listKept(), ['later'])
  })

  it("can be purged only by their own stack's deployers, unless it is protected", async () => {
    await writeAndRemove('shop_eu_db', 'monday', 'shop_eu')
    const protection = { stacks: ['shop_eu'], mounted: {} }
    const engine = { list: async () => [] }
    const node = {
      ...deps,
      engine,
      volumes: host.volumes,
      listNeeds: async () => ({ volumes: [], images: [], protection }),
    }
    const purge = (stack: string) =>
      removeStackVolume(node, { name: 'shop_eu_db', stacks: [stack], purge: true }, new AbortController().signal)
    assert.deepEqual(await purge('shop_eu'), [])
    protection.stacks = []
    assert.deepEqual([(await purge('shop')).length, listKept().length], [0, 1])
    assert.deepEqual([(await purge('shop_eu')).length, listKept().length], [1, 0])
  })

  it('stay until their default standby copy has gone, which would otherwise outlive a purge', async () => {
    await host.write('shop_db', 'monday', 'shop')
    const wasThere: boolean[] = []
    const listNeeds = async (volumes: string[]): Promise<PruneLimits> => {
      const count = wasThere.push(host.volumes.has('shop_db'))
      return { volumes: [], images: [], ...(count === 1 && { copied: { volumes } }) }
    }
    const node = { clock: systemClock, engine: { list: async () => [] }, volumes: host.volumes, listNeeds }
    await removeStackVolumes(node, 'shop', new AbortController().signal)
    assert.deepEqual([wasThere, host.volumes.has('shop_db')], [[true, true], false])
  })
})
