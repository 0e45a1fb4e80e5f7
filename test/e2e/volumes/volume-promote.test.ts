import { strict as assert } from 'node:assert'
import { DatabaseLab } from '../../support/data/database-lab.js'
import {
  promoteTo,
  standbyOptions,
  waitForCopy,
  waitUntilDown,
  waitUntilSetAside,
} from '../../support/data/promotions.js'
import { powerCut } from '../../lab/faults.js'
import { printLogs } from '../../lab/swarm.js'

describe('a standby copy that is promoted, with PostgreSQL under pgbench', function () {
  this.timeout(180_000)
  let database: DatabaseLab

  before(async () => (database = await DatabaseLab.start({ managers: 3, mountOptions: standbyOptions })))
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(database.lab)
  })
  after(() => database?.close())

  it('has every transaction from before the stated moment, and the killed host keeps its data aside', async () => {
    const { lab, manager } = database
    const [home, standby] = [lab.host(2), lab.host(3)]
    const copiedSinceMs = await waitForCopy(database, standby)
    assert.match((await manager.trySkep('volume', 'promote', '-f', 'pgdata')).stderr, /h2 is ready. "skep volume move/)
    await powerCut(lab, home)
    await waitUntilDown(database, home)
    await promoteTo(database, standby, copiedSinceMs)
    await home.startDaemon()
    const kept = await waitUntilSetAside(home)
    assert.ok((await manager.trySkep('doctor')).stdout.includes(`Volume ${kept} is kept aside`))
  })
})
