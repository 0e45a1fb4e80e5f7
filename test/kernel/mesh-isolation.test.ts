import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { ClusterNames } from '#agent/network/tables/cluster-names.js'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { ask, askUdp } from '../e2e/network-support.js'
import { Mesh } from '../support/mesh.js'

describe('the isolation of tasks on the ingress network', function () {
  this.timeout(60_000)
  const silenceMs = 500
  let mesh: Mesh

  beforeEach(async () => {
    mesh = new Mesh()
    await mesh.start()
    await mesh.task()
  })
  afterEach(() => mesh.close())

  async function assertClosed(from: string, addresses: string[]): Promise<void> {
    const questions = addresses.flatMap((to) => [ask(from, to, 80, '/', silenceMs), askUdp(from, to, 53, silenceMs)])
    for (const answer of await Promise.all(questions)) assert.match(answer, /^no answer in time( to connect|$)/)
  }

  for (const [where, node] of [
    ['another', 1],
    ['the same', 2],
  ] as const)
    it(`lets a task on ${where} node use only published ports and common networks`, async () => {
      await mesh.both('incremental', mesh.placesOf('blog', node, 11, { serviceId: 'blog' }))
      const blog = await mesh.task('blog', node - 1, 11)
      for (const host of ['10.77.0.1', '10.77.0.2']) assert.match(await ask(blog, host, 8080), /^web asked by/)
      assert.equal(await ask(blog, '10.0.1.10', 80), 'web asked by 10.0.1.11')
      await assertClosed(blog, ['10.0.0.10', 'fd00:1::10'])
    })

  it('lets nobody use a node as a router into the network', async () => {
    // A default route would take these packets before the node's route to the ingress network.
    execFileSync('nsenter', [`--net=${mesh.nodes[0].hostNetns}`, 'ip', 'route', 'delete', 'default'])
    execFileSync('nsenter', [`--net=${mesh.outside}`, 'ip', 'route', 'add', '10.0.0.0/24', 'via', '10.77.0.1'])
    assert.match(await ask(mesh.outside, '10.77.0.1', 8080), /^web asked by/)
    await assertClosed(mesh.outside, ['10.0.0.10'])
    await assertClosed(await mesh.shell(), ['10.0.0.10'])
  })

  it('includes their names', () => {
    const tables = new ClusterTables()
    tables.apply('complete', mesh.rows())
    const names = new ClusterNames(tables)
    for (const name of ['web', 'tasks.web']) {
      assert(names.scopeOf('back')?.lookup(name))
      assert.equal(names.scopeOf('ingress')?.lookup(name), undefined)
    }
  })
})
