import { strict as assert } from 'node:assert'
import { DatabaseLab } from '../../support/data/database-lab.js'
import { printLogs } from '../../lab/swarm.js'

describe('a volume that moves, with PostgreSQL under pgbench', function () {
  this.timeout(180_000)
  let database: DatabaseLab

  before(async () => {
    database = await DatabaseLab.start({
      managers: 3,
      disks: [undefined, { fileSystem: 'ext4' }, { fileSystem: 'xfs' }],
    })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(database.lab)
  })
  after(() => database?.close())

  it('loses no transaction on its way from ext4 to xfs', async () => {
    const { lab } = database
    const follower = lab.host(3)
    assert.match(await follower.skep('node', 'update', '--plan', 'h2'), /^pgdata: moves [\d.]+MB to h3; db pauses for/)
    const output = await follower.skep('volume', 'move', 'pgdata', 'h3')
    assert.match(output, /^Moved pgdata from h2 to h3\. db paused for [\d.]+ s\.$/m)
    await database.assertIntactOn(lab.host(3))
    const oldCopy = /old copy is the volume (\S+) on h2\. It stays until [\d-]+ [\d:]+ UTC/.exec(output)?.[1]
    assert.equal(await lab.host(2).docker('volume', 'ls', '-q'), oldCopy)
  })
})
