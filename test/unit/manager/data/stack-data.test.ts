import { strict as assert } from 'node:assert'
import { listStackData } from '#manager/volume-copies/inventory/stack-data.js'
import { projectPathsLabel, type StackDataJson } from '#model/stacks/project-paths.js'
import { stackLabel } from '#model/stacks/stack.js'
import { bindMount, PathsFixture, replicas } from './paths-fixture.js'

describe('the data that a removed stack has left', () => {
  let swarm: PathsFixture
  beforeEach(async () => {
    swarm = await PathsFixture.start()
    swarm.reportDirectories()
    swarm.give('/srv/data', { n1: 'directory' })
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  const mounts = [bindMount('/srv/data', { target: '/data' })]
  const dataOf = (stack: string): Promise<StackDataJson> =>
    listStackData(swarm.manager, stack, new AbortController().signal)

  it('does not belong to a stack whose name begins alike', async () => {
    await swarm.put('shop_test_db', mounts, { on: 'n1', labels: { [stackLabel]: 'shop_test' } })
    await swarm.control.removeService('shop_test_db')
    assert.equal((await dataOf('shop_test')).Directories[0]?.Path, '/srv/data')
    assert.deepEqual((await dataOf('shop')).Directories, [])
  })

  it("has the last binds for its project's paths, also those of several replicas", async () => {
    const labels = { [stackLabel]: 'shop', [projectPathsLabel]: '{"/data":"./data"}' }
    for (const name of ['shop_web', 'shop_old']) await swarm.put(name, mounts, { on: 'n1', labels, ...replicas(2) })
    await swarm.put('shop_old', [], { labels })
    assert.deepEqual((await dataOf('shop')).PastMounts, [])
    for (const name of ['shop_web', 'shop_old']) await swarm.control.removeService(name)
    assert.deepEqual(
      (await dataOf('shop')).PastMounts.map(({ Service, Path, Mount }) => [Service, Path, Mount.Source]),
      [['shop_web', './data', '/srv/data']],
    )
  })
})
