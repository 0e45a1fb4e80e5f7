import { strict as assert } from 'node:assert'
import type { VolumeMoveJson } from '#model/data/volume-move-json.js'
import { allWell, powerCut } from '../../lab/faults.js'
import { printLogs } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import { DatabaseLab } from '../../support/data/database-lab.js'
import { eventually } from '../../support/eventually.js'
import {
  promoteTo,
  standbyOptions,
  waitForCopy,
  waitUntilDown,
  waitUntilSetAside,
} from '../../support/data/promotions.js'

/** Each test goes on with the database of the one before, which is on `home`. */
describe('promotions of a standby copy, with PostgreSQL under pgbench, between ext4 and xfs', function () {
  this.timeout(400_000)
  let database: DatabaseLab
  let manager: LabHost
  let home: LabHost
  let other: LabHost
  const kept: string[] = []

  before(async () => {
    const disks = [undefined, { fileSystem: 'ext4' }, { fileSystem: 'xfs' }] as const
    database = await DatabaseLab.start({ managers: 3, disks: [...disks], mountOptions: standbyOptions })
    manager = database.manager
  })
  beforeEach(async () => {
    home = await database.databaseHost()
    other = database.lab.host(home.n === 2 ? 3 : 2)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(database.lab)
  })
  after(() => database?.close())

  async function assertKeptAside(): Promise<string> {
    const name = await waitUntilSetAside(home, { except: kept })
    kept.push(name)
    const labels = JSON.parse(await home.docker('volume', 'inspect', '-f', '{{json .Labels}}', name)) as object
    assert.deepEqual(Object.keys(labels).sort(), ['skep.changed-later', 'skep.kept-aside', 'skep.superseded-as-of'])
    assert.match(
      await home.docker('run', '--rm', '-v', `${name}:/v`, '--entrypoint', 'ls', 'postgres', '-R', '/v'),
      /PG_VERSION/,
    )
    await database.assertIntactOn(other)
    return name
  }

  async function killAndPromote(): Promise<void> {
    const copiedSinceMs = await waitForCopy(database, other)
    await powerCut(database.lab, home)
    await waitUntilDown(database, home)
    const hint = `"skep volume promote pgdata" to fail over to the standby copy on ${other.name}, which loses`
    await eventually('doctor names the command', async () => (await manager.trySkep('doctor')).stdout.includes(hint))
    assert.ok((await manager.trySkep('node', 'update', '--availability', 'drain', home.name)).stderr.includes(hint))
    await manager.docker('node', 'update', '--availability', 'active', home.name)
    const unanswered = await manager.trySkep('volume', 'promote', 'pgdata')
    assert.match(unanswered.stdout, /^Up to \d+ s of writes will be lost/m)
    assert.equal(unanswered.code, 1)
    await promoteTo(database, other, copiedSinceMs)
    await home.startDaemon()
    await assertKeptAside()
  }

  it('goes on on xfs after a host with ext4 was killed', killAndPromote)

  it('goes back to ext4 after the host with xfs was killed', killAndPromote)

  it('keeps both copies when both have changed during a partition', async () => {
    const copiedSinceMs = await waitForCopy(database, other)
    home.cutOff()
    await waitUntilDown(database, home)
    await promoteTo(database, other, copiedSinceMs)
    await home.docker('exec', await home.docker('ps', '-q'), 'sh', '-c', 'echo alone >/data/written')
    home.heal()
    const name = await assertKeptAside()
    assert.equal(
      await home.docker('run', '--rm', '-v', `${name}:/v`, '--entrypoint', 'cat', 'postgres', '/v/written'),
      'alone',
    )
    assert.match(
      (await manager.trySkep('doctor')).stdout,
      new RegExp(`Volume ${name} is kept aside.* It has changed after`),
    )
    assert.notEqual((await manager.trySkep('exec', 'db.1', 'cat', '/data/written')).code, 0)
  })

  it('sets the data aside on a host that was removed and joins again', async () => {
    const copiedSinceMs = await waitForCopy(database, other)
    home.cutOff()
    await waitUntilDown(database, home)
    await manager.docker('node', 'demote', home.name)
    await eventually('it is removed', () => manager.docker('node', 'rm', home.name))
    await promoteTo(database, other, copiedSinceMs)
    home.heal()
    await home.docker('swarm', 'leave', '--force')
    const token = await manager.docker('swarm', 'join-token', '-q', 'manager')
    await home.docker('swarm', 'join', '--token', token, `${manager.ipv4}:2377`)
    await assertKeptAside()
    await manager.docker('node', 'update', '--label-add', 'db=yes', home.name)
  })

  it('promotes by itself, after the node that is cut off has stopped its task', async () => {
    const mount = ['src=pgdata,dst=/data', ...standbyOptions, 'volume-label=skep.promote=auto'].join(',')
    const update = ['service', 'update', '--mount-add', mount, '--stop-grace-period', '5s']
    assert.match((await manager.trySkep(...update, 'db')).stderr, /needs --stop-on-disconnect/)
    await manager.skep(...update, '--stop-on-disconnect', '10s', 'db')
    await waitForCopy(database, other)
    home.cutOff()
    const findPromotion = async (): Promise<VolumeMoveJson | undefined> => {
      const moves = JSON.parse((await manager.api('GET', '/skep/v1/volume-moves')).body) as VolumeMoveJson[]
      return moves.find(({ Cause }) => Cause === 'auto-promote')
    }
    await eventually('the copy is promoted', async () => (await findPromotion()) !== undefined, { timeoutMs: 120_000 })
    assert.equal(await home.docker('ps', '-q'), '')
    await database.load.waitForTransactions()
    await database.load.assertIntact({ lostSinceMs: Date.parse((await findPromotion())?.Takeover?.AsOf ?? '') })
    home.heal()
    await assertKeptAside()
    await allWell(manager, 60_000)
  })
})
