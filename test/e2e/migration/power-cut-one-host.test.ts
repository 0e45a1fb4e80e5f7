import { strict as assert } from 'node:assert'
import { testPowerCuts } from './power-cuts.js'

describe("a move of PostgreSQL from Docker under a writer, when the database's host loses power", function () {
  const getShop = testPowerCuts(this, [
    { step: 'Stopping', hosts: [2], first: 'docker' },
    { step: 'Copying the last', hosts: [2], first: 'skep' },
  ])

  it("goes on serving when the hosts leave Docker's swarm", async () => {
    const { swarms, shop } = getShop()
    await swarms.migrate(0, 'stack', 'proxy', 'shop')
    for (const { n } of swarms.lab.hosts) await swarms.engine(n).host.docker('swarm', 'leave', '--force')
    await shop.checkServedBy('skep')
    assert.match(await swarms.migrate(1, 'back', 'proxy', 'shop'), /not active in a swarm.*Nothing was changed/s)
  })
})
