import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { describeReplaced } from '#agent/data/backups/replaced-set.js'
import type { StagedData } from '#agent/data/backups/stager.js'
import { planSwap } from '#engine/volume/directory-swap.js'
import { Restorer } from '#agent/data/backups/restorer.js'
import { momentService } from '#agent/data/standby/standby-deps.js'
import { mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import type { StandbyReport } from '#model/data/volume-standby-steps.js'
import { systemClock } from '#sys/system-clock.js'
import { mountDisk } from '../lab/lab-disk.js'
import { eventually } from '../support/eventually.js'
import { ManualClock } from '../support/clocks/manual-clock.js'
import { MoveNode } from '../support/data/move-node.js'
import { describeTree, writeVariedTree } from '../support/data/tree-facts.js'

/** xfs shows ACLs under these names too. */
const aclAliases = /^trusted\.SGI_ACL_.*\n/gm

describe('a standby copy on its nodes', function () {
  this.timeout(120_000)
  const standbyId = 'standby1'
  const volumes = ['data', 'logs']
  let root: string
  let clock: ManualClock
  let swarm: Map<string, MoveNode>
  let primary: MoveNode
  let standby: MoveNode
  let rounds: number

  beforeEach(async () => {
    root = mkdtempSync('/tmp/skep-standby-')
    clock = new ManualClock()
    swarm = new Map()
    rounds = 0
    primary = await new MoveNode('primary', join(root, 'primary'), swarm, clock).watched().start()
    standby = await new MoveNode('standby', join(root, 'standby'), swarm, clock).start()
    for (const name of volumes) await primary.volumes.ensure({ name, labels: { of: name } })
    writeAll('one')
  })

  afterEach(async () => {
    for (const node of swarm.values()) await node.end()
    for (const mount of mountsBelow(root)) unmountAll(mount.target)
    rmSync(root, { recursive: true, force: true })
  })

  const pathOf = (node: MoveNode, volume: string, file = 'file'): string => join(node.volumes.folder(volume), file)
  const writeAll = (content: string): void => volumes.forEach((name) => writeFileSync(pathOf(primary, name), content))
  const read = (volume: string): string => readFileSync(pathOf(standby, volume), 'utf8')
  const listNames = async (): Promise<string[]> =>
    (await standby.volumes.list({ usage: false })).map(({ Name = '' }) => Name)
  const adopt = (): Promise<StandbyReport> =>
    standby.finishStandbyStep({ standbyId, step: 'adopt', moveId: 'promotion' })
  const inspect = async () => (await primary.finishStandbyStep({ standbyId, step: 'inspect', volumes })).originals ?? []

  /** Returns the rest of the round. */
  async function capture(): Promise<() => Promise<StandbyReport>> {
    const round = { standbyId, roundId: `round${++rounds}` }
    const { stamps = [] } = await standby.finishStandbyStep({ ...round, step: 'prepare' })
    const { afterMs = 0, details } = await primary.finishStandbyStep({
      ...round,
      step: 'capture',
      volumes,
      targetId: 'standby',
      stamps,
    })
    const originals = await inspect()
    return () =>
      standby.finishStandbyStep({
        ...round,
        step: 'receive',
        primaryId: 'primary',
        afterMs,
        details,
        originals,
      })
  }

  const copy = async (): Promise<StandbyReport> => (await capture())()

  async function recreateData(): Promise<void> {
    await primary.volumes.remove('data', false)
    await clock.advance(10)
    await primary.volumes.ensure({ name: 'data' })
    writeAll('new')
  }

  async function assertPromotes(content: string): Promise<void> {
    await adopt()
    assert.deepEqual(volumes.map(read), [content, content])
  }

  describe('whose primary is cut off', () => {
    async function takeLast(node = standby, names = volumes): Promise<StandbyReport> {
      const round = { standbyId, roundId: `round${++rounds}` }
      await node.finishStandbyStep({ ...round, step: 'prepare' })
      return node.finishStandbyStep({ ...round, step: 'takeLast', primaryId: 'primary', volumes: names })
    }

    beforeEach(async () => {
      await copy()
      primary.isCutOff = true
      writeAll('two')
    })

    it('gets a last moment, once the writers have stopped', async () => {
      let lookCount = 0
      primary.running.get = () => (++lookCount < 5 ? [{ name: 'db', isTask: true }] : [])
      const taken = takeLast()
      await eventually('it waits for the writer', () => lookCount > 0)
      writeAll('last')
      await eventually('the writer stops', () => clock.advance(100).then(() => lookCount >= 5))
      assert.ok(((await taken).afterMs ?? 0) >= 400)
      await assertPromotes('last')
    })

    it('is promoted whole if the last one is not complete by then', async () => {
      writeFileSync(pathOf(primary, 'logs', 'large'), randomBytes(2 * 1024 ** 2))
      let promoted: Promise<void> | undefined
      standby.onReceived = (bytes) => void (promoted ??= bytes > 10_000 ? assertPromotes('one') : undefined)
      await assert.rejects(takeLast())
      await promoted
      assert.deepEqual(readdirSync(standby.volumes.folder('logs')), ['file'])
    })

    it('goes to no other node, has no other volume, and is refused with a manager', async () => {
      const other = await new MoveNode('other', join(root, 'other'), swarm, clock).start()
      await assert.rejects(takeLast(other), { kind: 'forbidden' })
      await primary.volumes.ensure({ name: 'secrets' })
      await assert.rejects(takeLast(standby, ['secrets']), { kind: 'forbidden' })
      primary.isCutOff = false
      await assert.rejects(takeLast(), { kind: 'conflict' })
      await assertPromotes('one')
    })
  })

  it('needs only the differences on a node with an old copy, and leaves the dropped writes there', async () => {
    const table = randomBytes(4 * 1024 ** 2)
    await standby.volumes.ensure({ name: 'data' })
    for (const node of [primary, standby]) writeFileSync(pathOf(node, 'data', 'table'), table)
    writeFileSync(pathOf(standby, 'data', 'dropped'), 'honey')
    await standby.finish({ step: 'supersede', moveId: 'failover0001', volumes: ['data'], ageMs: 0 })
    writeFileSync(pathOf(primary, 'data', 'table'), 'later', { flag: 'r+' })
    let receivedBytes = 0
    standby.onReceived = (bytes) => (receivedBytes += bytes)
    await copy()
    assert.ok(receivedBytes < table.length / 20, `${receivedBytes} bytes have come`)
    await assertPromotes('one')
    assert.deepEqual(readdirSync(standby.volumes.folder('data')).sort(), ['file', 'table'])
    assert.ok(readFileSync(pathOf(standby, 'data', 'table')).equals(readFileSync(pathOf(primary, 'data', 'table'))))
    assert.ok(readFileSync(pathOf(standby, 'data.old-failover0001', 'table')).equals(table))
    assert.equal(readFileSync(pathOf(standby, 'data.old-failover0001', 'dropped'), 'utf8'), 'honey')
  })

  for (const next of ['round', 'end of the copies'])
    it(`keeps the copy from before a loss of content aside at the next ${next}`, async () => {
      const rows = 'row\n'.repeat(10_000)
      writeAll(rows)
      await copy()
      writeFileSync(pathOf(primary, 'data'), 'started anew')
      const { kept = [] } =
        next === 'round'
          ? await copy().then(copy)
          : await standby.finishStandbyStep({ standbyId, step: 'discard', originals: await inspect() })
      assert.deepEqual(kept, ['data.old-round1', 'logs.old-round1'])
      assert.equal(read('data.old-round1'), rows)
    })

  it('keeps no copy of the data that a rollback has replaced', async () => {
    await copy()
    await clock.advance(60_000)
    execFileSync('cp', ['-a', join(primary.volumes.root, 'data'), join(primary.volumes.root, '.staged')])
    const staged = { volumes: [{ name: 'data' }], directories: [] } as unknown as StagedData
    const keepAs = { keptId: 'rollback', stack: 'shop', keepForMs: 60_000 }
    const replaced = describeReplaced(primary.volumes, staged, await planSwap([], 'swap'), keepAs, clock.nowMs())
    await primary.volumes.kept.takeVolumes(replaced)
    await primary.volumes.setAside('data', 'unused')
    await primary.volumes.adopt('data', '.staged', {})
    assert.notEqual(primary.volumes.createdMsOf('data'), replaced.sources[0]?.createdMs)
    assert.deepEqual((await copy()).kept ?? [], [])
  })

  /** The standby has "two", and the primary is back at "one". */
  async function bootFromSnapshot(): Promise<void> {
    await copy()
    const snapshot = await new MoveNode('snapshot', join(root, 'snapshot'), swarm, clock).start()
    await primary.store.copyTo(snapshot.store)
    execFileSync('cp', ['-aT', primary.root, snapshot.root])
    writeAll('two')
    await copy()
    await snapshot.store.copyTo(primary.store)
    execFileSync('cp', ['-aT', snapshot.root, primary.root])
    await clock.advance(60_000)
    await primary.start()
  }

  it('keeps the newer copy aside after the whole primary has returned from a snapshot', async () => {
    await bootFromSnapshot()
    assert.deepEqual((await copy()).kept, ['data.old-round2', 'logs.old-round2'])
    assert.equal(read('data.old-round2'), 'two')
    assert.equal((await copy()).kept?.length, 2)
  })

  for (const fileSystem of ['ext4', 'xfs'] as const)
    it(`sends only changes, also those that times do not show, and keeps all attributes on ${fileSystem}`, async () => {
      mountDisk(join(root, 'disk'), standby.root, { fileSystem, bytes: 320 * 2 ** 20 })
      writeVariedTree(primary.volumes.folder('logs'))
      const [large, content] = [pathOf(primary, 'data', 'large'), randomBytes(8 * 2 ** 20)]
      let receivedBytes = 0
      standby.onReceived = (bytes) => (receivedBytes += bytes)
      for (let round = 0; round < 3; round++) {
        writeFileSync(large, content.fill(round, round * 100_000, round * 100_000 + 100))
        utimesSync(large, 1_000, 1_000)
        receivedBytes = 0
        await copy()
        assert.equal(receivedBytes < content.length / 4, round > 0, `${receivedBytes} bytes in round ${round}`)
      }
      assert.deepEqual(await listNames(), [])
      await adopt()
      assert.ok(readFileSync(pathOf(standby, 'data', 'large')).equals(content))
      assert.deepEqual(
        describeTree(standby.volumes.folder('logs')).replace(aclAliases, ''),
        describeTree(primary.volumes.folder('logs')),
      )
      assert.deepEqual(standby.volumes.labelsOf('data'), { of: 'data' })
      assert.equal(standby.volumes.createdMsOf('data'), primary.volumes.createdMsOf('data'))
      assert.deepEqual(readdirSync(join(standby.root, '.standby')), [])
    })

  it('shows the moment of the capture, and its age', async () => {
    const receive = await capture()
    writeAll('two')
    await clock.advance(5_000)
    await receive()
    assert.deepEqual((await standby.finishStandbyStep({ standbyId, step: 'describe' })).copy, { volumes, ageMs: 5_000 })
    await assertPromotes('one')
  })

  it('keeps the last good copy if the primary dies after the first of two volumes', async () => {
    await copy()
    writeAll('two')
    await copy()
    writeAll('three')
    const receive = await capture()
    standby.onReceived = () => swarm.delete('primary')
    await assert.rejects(receive(), /primary is down/)
    assert.equal(readFileSync(join(standby.root, '.standby', standbyId, 'a/data/_data/file'), 'utf8'), 'three')
    swarm.set('primary', primary)
    await standby.start()
    await assertPromotes('two')
  })

  it('loses no copy if the standby dies at any write of a round that replaces a volume', async () => {
    await copy()
    await recreateData()
    const original = standby
    for (let moments = 0, isDone = false; !isDone; moments++) {
      standby = await original.clone(join(root, `clone${moments}`))
      const receive = await capture()
      standby.store.momentsLeft = moments
      isDone = await receive().then(
        () => true,
        () => false,
      )
      await standby.start()
      await adopt()
      const kept = (await listNames()).filter((name) => !volumes.includes(name))
      assert.deepEqual([...volumes, ...kept].map(read), moments === 0 ? ['one', 'one'] : ['new', 'new', 'one', 'one'])
      await standby.moves.end()
    }
  })

  it('takes all volumes into use, and sets aside one that is in the way, if the standby dies at any write', async () => {
    await copy()
    await standby.volumes.ensure({ name: 'logs' })
    writeFileSync(pathOf(standby, 'logs'), 'other')
    const original = standby
    for (let moments = 0, isDone = false; !isDone; moments++) {
      standby = await original.clone(join(root, `clone${moments}`))
      standby.store.momentsLeft = moments
      isDone = await adopt().then(
        () => true,
        () => false,
      )
      await standby.start()
      await assertPromotes('one')
      assert.equal(read('logs.old-promotion'), 'other')
      await standby.moves.end()
    }
  })

  it('does not take the name from a volume that a container runs with', async () => {
    await copy()
    await standby.volumes.ensure({ name: 'logs' })
    standby.running.set('logs', [{ name: 'other', isTask: false }])
    const refusal = /container other uses another volume with the name logs: stop it/
    await assert.rejects(standby.finishStandbyStep({ standbyId, step: 'describe' }), refusal)
    await assert.rejects(adopt(), refusal)
    assert.deepEqual(await listNames(), ['logs'])
    standby.running.clear()
    await assertPromotes('one')
  })

  it('names the copy that it has kept aside until somebody removes it', async () => {
    await copy()
    await recreateData()
    assert.deepEqual((await copy()).kept, ['data.old-round1', 'logs.old-round1'])
    assert.deepEqual(standby.volumes.labelsOf('data.old-round1'), { 'skep.kept-aside': 'data' })
    assert.deepEqual((await copy()).kept, ['data.old-round1', 'logs.old-round1'])
    for (const name of volumes) await standby.volumes.remove(`${name}.old-round1`, false)
    assert.deepEqual((await copy()).kept, [])
  })

  it('does not keep a restore from beginning while it captures the volume', async () => {
    const restorer = new Restorer({
      clock: systemClock,
      volumes: primary.volumes,
      restores: primary.store.bucket('restores'),
      runningUsers: () => [],
    })
    const captured = capture()
    await eventually(
      'the capture has the volume',
      () => {
        if (primary.volumes.holdersOf('data').length === 0) return false
        restorer.checkReplaceable('data')
        return true
      },
      { everyMs: 0 },
    )
    await captured
  })

  it('refuses a volume that has become empty', async () => {
    await copy()
    rmSync(pathOf(primary, 'logs'))
    await assert.rejects(copy(), /volume logs has become empty, so the last good copy stays/)
    await assertPromotes('one')
  })

  it('keeps the last good copy, and frees the spare one, if there is no room', async () => {
    mkdirSync(standby.root)
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=4m', 'tmpfs', standby.root])
    writeFileSync(pathOf(primary, 'data', 'large'), randomBytes(3 * 2 ** 20))
    await assert.rejects(copy(), /no room for the copy: it needs 6/)
    rmSync(pathOf(primary, 'data', 'large'))
    await copy()
    writeFileSync(pathOf(primary, 'data', 'large'), randomBytes(2 * 2 ** 20))
    const receive = await capture()
    const filler = join(standby.root, 'filler')
    standby.onReceived = () => existsSync(filler) || writeFileSync(filler, Buffer.alloc(3 * 2 ** 20, 1))
    await assert.rejects(receive(), /the disk became full/)
    assert.equal(statSync(join(standby.root, '.standby', standbyId, 'b'), { throwIfNoEntry: false }), undefined)
    await assertPromotes('one')
  })

  it('deletes only the copies whose originals are there', async () => {
    await copy()
    await primary.volumes.remove('logs', false)
    const { kept } = await standby.finishStandbyStep({ standbyId, step: 'discard', originals: await inspect() })
    assert.deepEqual([kept, await listNames()], [['logs.old-round1'], ['logs.old-round1']])
    assert.equal(read('logs.old-round1'), 'one')
    assert.deepEqual(readdirSync(join(standby.root, '.standby')), [])
    await assert.rejects(adopt(), /no standby copy/)
  })

  it('keeps its copies aside when the node leaves the swarm', async () => {
    await copy()
    await standby.standbys.clear()
    assert.deepEqual((await listNames()).map(read), ['one', 'one'])
  })

  it('offers a moment only to the standby, until the round ends, and keeps its copy until it is told', async () => {
    const other = await new MoveNode('other', join(root, 'other'), swarm, clock).start()
    await capture()
    const request = { standbyId, roundId: 'round1', volume: 'data' }
    await assert.rejects(
      other.peers.open({ nodeId: 'primary', service: momentService, request }, new AbortController().signal),
      /not offered/,
    )
    const receive = await capture()
    await primary.finishStandbyStep({ standbyId, step: 'release', roundId: 'round1' })
    await receive()
    const receiveLate = await capture()
    await primary.finishStandbyStep({ standbyId, step: 'release', roundId: 'round3' })
    await assert.rejects(receiveLate(), /no longer has the moment/)
    assert.deepEqual(readdirSync(join(primary.root, '.captures')), [standbyId])
    await primary.finishStandbyStep({ standbyId, step: 'forget' })
    assert.deepEqual(readdirSync(join(primary.root, '.captures')), [])
  })
})
