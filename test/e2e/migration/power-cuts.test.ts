import { strict as assert } from 'node:assert'
import { existsSync } from 'node:fs'
import { findProgram } from '#engine/runtime/programs.js'
import type { Side } from '#model/hosts/migration.js'
import { Lab } from '../../lab/lab.js'
import { eventually } from '../../support/eventually.js'
import { TwoSwarms } from '../../support/hosts/docker-swarm.js'
import { rebootingDaemon } from '../../support/hosts/rebooting-hosts.js'
import { skipWithout } from '../../support/skip.js'
import { boot, cutPower, mountDisks, syncDisks } from './power.js'
import { Shop, traefikProgram, waiting } from './shop.js'

const hosts = [1, 2, 3]

/**
 * Once the journal says that the other swarm has the data, the copy has to be on its disk. Only a real disk shows that.
 * `test/unit/cli/migrate-interruptions.test.ts` has every other moment. Each test goes on with the shop of the one before.
 */
describe('a move of PostgreSQL under a writer, between swarms of three managers that all lose power', function () {
  this.timeout(900_000)
  this.bail(true)
  let swarms: TwoSwarms
  let shop: Shop

  before(async function () {
    if (!(await findProgram('dockerd', process.env))) skipWithout(this, 'dockerd', 'run scripts/setup.sh --long')
    if (!existsSync(traefikProgram)) skipWithout(this, 'traefik', 'run scripts/setup.sh --long')
    swarms = new TwoSwarms(await Lab.create({ hosts: 3, daemon: rebootingDaemon }))
    mountDisks(swarms)
    await swarms.start(3)
    shop = new Shop(swarms)
    await shop.open()
    // Docker itself would replace the database of a lost host with an empty one.
    const id = await swarms.engine(3).host.docker('info', '-f', '{{.Swarm.NodeID}}')
    await swarms.docker('node', 'update', '--label-rm', 'disk', id)
    syncDisks(swarms)
  })
  after(async () => {
    await shop?.close()
    await swarms?.close()
  })

  /** The power fails when the command prints `step`. The daemons of `first` then start before the others. */
  async function moveThroughPowerCut(verb: string, step: string, first: Side): Promise<void> {
    const command = swarms.startMigrate([verb, 'proxy', 'shop'])
    await command.reached(step)
    command.child.kill('SIGKILL')
    if (step === 'Waiting') await shop.waitForOrder()
    await cutPower(swarms, hosts)
    await boot(swarms, hosts, first)
    // For a moment after a boot, nodes seem ready although they do not answer yet.
    const repeat = (): Promise<string> => swarms.migrate(0, verb, 'proxy', 'shop')
    await eventually('the repeated command succeeds', repeat, { ...waiting, everyMs: 2_000 })
  }

  it('loses no order in a power cut just after the copy to skep', async () => {
    await moveThroughPowerCut('stack', 'Starting', 'docker')
    await shop.checkServedBy('skep')
  })

  it('loses no order in a power cut on the way back, when Docker serves again', async () => {
    await moveThroughPowerCut('back', 'Waiting', 'skep')
    await shop.checkServedBy('docker')
  })

  it("goes on serving when the hosts leave Docker's swarm", async () => {
    await swarms.migrate(0, 'stack', 'proxy', 'shop')
    for (const n of hosts) await swarms.engine(n).host.docker('swarm', 'leave', '--force')
    await shop.checkServedBy('skep')
    assert.match(await swarms.migrate(1, 'back', 'proxy', 'shop'), /not active in a swarm.*Nothing was changed/s)
  })
})
