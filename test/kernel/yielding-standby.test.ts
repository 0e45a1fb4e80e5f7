import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mountsBelow, unmountAll } from '#engine/kernel/mount.js'
import { KeptRoom } from '#engine/volume/kept/kept-room.js'
import { checkRoom, makeRoom } from '#engine/volume/room.js'
import { nullLogger } from '#base/log.js'
import { keptUntilLabel } from '#model/data/kept-volume.js'
import { systemClock } from '#sys/system-clock.js'
import { mountDisk } from '../lab/lab-disk.js'
import { MoveNode } from '../support/data/move-node.js'
import { eventually } from '../support/eventually.js'

const megabyte = 2 ** 20

describe('the room of a default standby copy', function () {
  this.timeout(120_000)
  const standbyId = 'standby1'
  const rows = randomBytes(40 * megabyte)
  let root: string
  let swarm: Map<string, MoveNode>
  let primary: MoveNode
  let standby: MoveNode
  let rounds = 0

  beforeEach(async () => {
    root = mkdtempSync('/tmp/skep-yielding-')
    swarm = new Map()
    for (const name of ['primary', 'standby'])
      mountDisk(join(root, `${name}.img`), join(root, name), { fileSystem: 'ext4', bytes: 256 * megabyte })
    primary = await new MoveNode('primary', join(root, 'primary'), swarm).start()
    standby = await new MoveNode('standby', join(root, 'standby'), swarm).start()
    await primary.volumes.ensure({ name: 'data' })
    writeFileSync(join(primary.volumes.folder('data'), 'rows'), rows)
  })
  afterEach(async () => {
    for (const node of [primary, standby]) await node.end()
    for (const mount of mountsBelow(root)) unmountAll(mount.target)
    rmSync(root, { recursive: true, force: true })
  })

  async function copy(isDefault = true): Promise<void> {
    const round = { standbyId, roundId: `round${++rounds}` }
    await standby.finishStandbyStep({ ...round, step: 'prepare', isDefault })
    const capture = { ...round, volumes: ['data'], targetId: 'standby', isDefault }
    const { afterMs = 0, details } = await primary.finishStandbyStep({ ...capture, step: 'capture' })
    const incoming = { ...round, primaryId: 'primary', afterMs, details, originals: [] }
    await standby.finishStandbyStep({ ...incoming, step: 'receive' })
    await primary.finishStandbyStep({ ...round, step: 'release' })
  }

  const freeMegabytes = ({ root: folder }: MoveNode): number => (statfsSync(folder).bavail * 4096) / megabyte
  const sizeOf = (megabytes: number) => ({ bytes: Math.floor(megabytes * megabyte), inodes: 1 })
  const fill = (node: MoveNode, leftMegabytes: number): unknown =>
    execFileSync('fallocate', ['-l', `${Math.floor(freeMegabytes(node) - leftMegabytes)}M`, join(node.root, '.live')])
  const hasCopy = (): Promise<boolean> =>
    standby.finishStandbyStep({ standbyId, step: 'describe' }).then(Boolean, () => false)

  it('goes to live data: first what only saves work, then the copy itself', async () => {
    await copy().then(() => copy())
    await makeRoom(standby.root, sizeOf(freeMegabytes(standby)), 'live')
    assert.ok(await hasCopy())
    await makeRoom(standby.root, sizeOf(freeMegabytes(standby)), 'live')
    assert.ok(!(await hasCopy()))
    await copy()
    assert.ok(await hasCopy())
  })

  it('leaves no long queue on the disk of the standby, in the first round and in later ones', async () => {
    const { dev } = statSync(standby.root)
    const device = `/sys/dev/block/${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}`
    const readWrittenBytes = (): number => 512 * Number(readFileSync(`${device}/stat`, 'utf8').trim().split(/\s+/)[6])
    let [receivedBytes, aheadBytes] = [readWrittenBytes(), 0]
    standby.onReceived = (bytes) => (aheadBytes = Math.max(aheadBytes, (receivedBytes += bytes) - readWrittenBytes()))
    await copy()
    assert.ok(aheadBytes < 20 * megabyte, `${aheadBytes} bytes have waited for the disk`)
    // The second generation is made of the first.
    const before = readWrittenBytes()
    await standby.finishStandbyStep({ standbyId, roundId: 'next', step: 'prepare', isDefault: true })
    assert.ok(readWrittenBytes() - before >= rows.length)
    await copy()
    assert.deepEqual(standby.warnings, [])
  })

  it('goes to a snapshot on the primary', async () => {
    await copy()
    const room = new KeptRoom(primary.volumes.kept, { clock: systemClock, log: nullLogger })
    assert.ok(await room.freeForCopy(primary.root, sizeOf(freeMegabytes(primary))))
    await copy()
  })

  it('is freed when a program fills the disk, also after a restart of the daemon', async () => {
    await copy()
    await standby.start()
    fill(standby, 10)
    await eventually('the room is back', () => freeMegabytes(standby) > 45)
  })

  const lossesOfPrimary: Record<string, () => Promise<unknown>> = {
    'is away': () => Promise.resolve(swarm.delete('primary')),
    'has lost its volume': () => primary.volumes.remove('data', false),
  }
  for (const [loss, lose] of Object.entries(lossesOfPrimary))
    it(`is kept while the primary ${loss}`, async () => {
      await copy()
      await lose()
      await assert.rejects(makeRoom(standby.root, sizeOf(freeMegabytes(standby)), 'live'), /no room/)
      await standby.finishStandbyStep({ standbyId, step: 'adopt', moveId: 'promotion' })
      assert.ok(readFileSync(join(standby.volumes.folder('data'), 'rows')).equals(rows))
    })

  it('does not count as free once the primary has not answered', async () => {
    await copy()
    swarm.delete('primary')
    const size = sizeOf(freeMegabytes(standby))
    await checkRoom(standby.root, size)
    await assert.rejects(makeRoom(standby.root, size, 'live'), /no room/)
    await assert.rejects(checkRoom(standby.root, size), /no room/)
  })

  it('is kept for a copy that somebody has asked for since', async () => {
    await copy().then(() => copy(false))
    await assert.rejects(makeRoom(standby.root, sizeOf(freeMegabytes(standby)), 'live'), /no room/)
  })

  for (const role of ['primary', 'standby'] as const)
    it(`is not taken from a ${role} that would then be nearly full`, async () => {
      fill(role === 'primary' ? primary : standby, role === 'primary' ? 65 : 105)
      await assert.rejects(copy(), { errorCode: 'no-room' })
      await copy(false)
    })

  it('ends after two days if the copy was set aside', async () => {
    await copy()
    await standby.finishStandbyStep({ standbyId, step: 'discard', originals: [] })
    const [aside] = await standby.volumes.list({ usage: false })
    assert.equal(Math.round((Date.parse(aside?.Labels?.[keptUntilLabel] ?? '') - Date.now()) / 3_600_000), 48)
  })
})
