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

export interface PowerCut {
  /** The line of output at which the power fails. */
  step: string
  hosts: readonly number[]
  /** Whose daemon starts first afterwards. */
  first: Side
}

export interface ShopInTwoSwarms {
  readonly swarms: TwoSwarms
  readonly shop: Shop
}

/**
 * Defines a test for each power cut in the calling suite. They share the returned shop, which is ready once the suite
 * has begun, and which each test leaves in Docker's swarm. Both swarms have three managers.
 */
export function testPowerCuts(suite: Mocha.Suite, cuts: readonly PowerCut[]): () => ShopInTwoSwarms {
  suite.timeout(900_000)
  suite.bail(true)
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

  for (const { step, hosts, first } of cuts)
    it(`loses no order in a power cut at "${step}", there and back`, async () => {
      for (const verb of ['stack', 'back']) {
        const command = swarms.startMigrate([verb, 'proxy', 'shop'])
        await command.reached(step)
        command.child.kill('SIGKILL')
        if (step === 'Waiting') await shop.waitForOrder()
        await cutPower(swarms, hosts)
        await boot(swarms, hosts, first)
        // For a moment after a boot, nodes seem ready although they do not answer yet.
        const repeat = (): Promise<string> => swarms.migrate(0, verb, 'proxy', 'shop')
        await eventually('the repeated command succeeds', repeat, { ...waiting, everyMs: 2_000 })
        await shop.checkServedBy(verb === 'stack' ? 'skep' : 'docker')
      }
    })

  return () => ({ swarms, shop })
}
