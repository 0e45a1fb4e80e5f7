import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { ClusterNames } from '#agent/network/tables/cluster-names.js'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { macOfNode } from '#engine/network/drivers/overlay/data-path.js'
import { macOfIpv4 } from '#engine/network/endpoint.js'
import { ask, askUdp } from '../e2e/networks/network-support.js'
import { Mesh } from '../support/networks/mesh.js'

describe('the isolation of tasks on the ingress network', function () {
  this.timeout(60_000)
  const silenceMs = 500
  let mesh: Mesh
  let web: string

  beforeEach(async () => {
    mesh = new Mesh()
    await mesh.start()
    web = await mesh.task()
  })
  afterEach(() => mesh.close())

  async function assertClosed(from: string, addresses: string[]): Promise<void> {
    const questions = addresses.flatMap((to) => [ask(from, to, 80, '/', silenceMs), askUdp(from, to, 53, silenceMs)])
    for (const answer of await Promise.all(questions)) assert.match(answer, /^no answer in time( to connect|$)/)
  }

  const runIn = (netns: string, ...command: string[]): string =>
    execFileSync('nsenter', [`--net=${netns}`, ...command], { encoding: 'utf8' })

  /** Returns a function that says how many such packets have arrived in the namespace. */
  function countPackets(netns: string, match: string): () => number {
    const chain = `chain in { type filter hook prerouting priority -400; ${match} counter; }`
    runIn(netns, 'nft', `table inet watch { ${chain}; }`)
    return () => Number(/packets (\d+)/.exec(runIn(netns, 'nft', 'list table inet watch'))?.[1])
  }

  for (const [where, node] of [
    ['another', 1],
    ['the same', 2],
  ] as const)
    it(`lets a task on ${where} node use only published ports and common networks, with any MAC address`, async () => {
      await mesh.both('incremental', mesh.placesOf('blog', node, 11, { serviceId: 'blog' }))
      const blog = await mesh.task('blog', node - 1, 11)
      for (const host of ['10.77.0.1', '10.77.0.2']) assert.match(await ask(blog, host, 8080), /^web asked by/)
      assert.equal(await ask(blog, '10.0.1.10', 80), 'web asked by 10.0.1.11')
      await assertClosed(blog, ['10.0.0.10', 'fd00:1::10'])

      const arrived = countPackets(web, 'th dport { 53, 80 }')
      runIn(blog, 'ip', 'link', 'set', 'eth0', 'address', macOfNode('10.77.0.1'))
      for (const address of ['10.0.0.10', 'fd00:1::10'])
        runIn(blog, 'ip', 'neighbour', 'replace', address, 'lladdr', macOfIpv4('10.0.0.10'), 'dev', 'eth0')
      await assertClosed(blog, ['10.0.0.10', 'fd00:1::10'])
      assert.equal(arrived(), 0)
    })

  it("lets no task send to a node with another task's address", async () => {
    const arrived = countPackets(mesh.nodes[1].hostNetns, 'udp dport 9')
    for (const [target, own, other] of [
      ['10.0.0.99', '10.0.0.10', '10.0.0.11'],
      ['fd00:1::99', 'fd00:1::10', 'fd00:1::11'],
    ] as const) {
      runIn(web, 'ip', 'neighbour', 'add', target, 'lladdr', macOfNode('10.77.0.2'), 'dev', 'eth0')
      runIn(web, 'ip', 'address', 'add', other, 'dev', 'eth0', ...(other.includes(':') ? ['nodad'] : []))
      for (const source of [other, own]) {
        const before = arrived()
        runIn(web, 'ip', 'route', 'replace', target, 'dev', 'eth0', 'src', source)
        await askUdp(web, target, 9, silenceMs)
        assert.equal(arrived() > before, source === own, source)
      }
    }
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
