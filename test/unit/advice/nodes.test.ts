import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { messageOf } from '#base/errors.js'
import { moveReplicas } from '#cli/commands/node/reboot/evacuate.js'
import type { Context } from '#cli/context.js'
import type { NodeHost } from '#cli/hosts/node-hosts.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { formatRebootMark, rebootLabel } from '#model/hosts/reboot.js'
import type { Node } from '#model/node.js'
import { followAdvice } from '#test/support/advice.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { SwarmClock } from '../cli/support/run-line.js'
import { AdvisedSwarm } from './advised-swarm.js'

const cluster = (image = 'db:1'): object => ({
  services: { db: { image, 'x-cluster': true, deploy: { replicas: 3 } } },
})

describe('the advice for nodes and clusters', function () {
  this.timeout(60_000)
  let swarm: AdvisedSwarm
  beforeEach(async () => (swarm = await AdvisedSwarm.start(3)))
  afterEach(() => swarm[Symbol.asyncDispose]())

  const nodeOf = (id: string): Promise<Node> => swarm.daemon.control.getNode(id)
  const places = (name = 'shop_db'): string =>
    swarm
      .running(name)
      .map(({ nodeId }) => nodeId)
      .sort()
      .join()
  /** A host that has joined again shares its name with its former node. */
  const addNamesake = (hostname: string): Promise<void> =>
    swarm.daemon.manager.store.update((tx) => {
      const former = testNode(hostname)
      tx.create('node', { ...former, id: testNode('former').id, status: { ...former.status, state: 'down' } })
    })

  it('brings a member back to its drained node, whose name a former node has too', async () => {
    await swarm.found(cluster())
    await swarm.skep('node update --detach --availability drain n1')
    await swarm.daemon.manager.setNode('n1', (node) => ({ ...node, description: testNode('host').description }))
    await addNamesake('host')
    await swarm.watched.pass(10)
    await followAdvice(swarm, await swarm.problem('service-down'), 'members-apart.ts: node update --availability')
    await swarm.resolved('service-down')
    assert.equal(places(), 'n1,n2,n3')
  })

  it('lets an update go on that waits for a member', async () => {
    await swarm.found(cluster())
    await swarm.skep('node update --detach --availability drain n1')
    await swarm.deploy(cluster('db:2'))
    await followAdvice(swarm, await swarm.problem('stop-waiting'), 'service-faults.ts: service proceed')
    await swarm.resolved('stop-waiting')
    await swarm.waitUntil('both members are updated', () => swarm.images('shop_db') === 'db:2,db:2')
  })

  it('spreads the members of a cluster that share a host', async () => {
    await swarm.skep('node update --availability pause n3')
    await swarm.found(cluster())
    await swarm.skep('node update --availability active n3')
    await followAdvice(swarm, await swarm.problem('members-together'), 'crowding-faults.ts: swarm rebalance')
    await swarm.resolved('members-together')
    assert.equal(places(), 'n1,n2,n3')
  })

  it('removes members at once, and offers that only if the stack is not protected', async () => {
    const members = (...names: string[]): object => ({
      services: Object.fromEntries(names.map((name) => [name, { image: 'db:1', 'x-cluster': 'db' }])),
    })
    await swarm.found(members('a', 'b', 'c'))
    assert.match(await swarm.deploy(members('a'), 1, '--prune'), /Scale to 0 first, which waits for its turn$/m)
    await swarm.skep('stack unprotect shop')
    await followAdvice(swarm, await swarm.deploy(members('a'), 1, '--prune'), 'removed-members.ts: service rm')
    await swarm.deploy(members('a'), 0, '--prune')
  })

  it('drains a node that keeps dropping out, whose name a former node has too', async () => {
    const { manager } = swarm.daemon
    await swarm.found({ services: { web: { image: 'web:1', deploy: { replicas: 3 } } } })
    const timesMs = [-2_000_000, -1_000_000, 0].map((ms) => manager.clock.nowMs() + ms)
    await manager.setNode('n1', (node) => ({
      ...node,
      description: testNode('host').description,
      outages: { ...node.outages, timesMs },
    }))
    await addNamesake('host')
    await followAdvice(swarm, await swarm.problem('node-flapping'), 'half-broken.ts: node update --availability')
    await swarm.resolved('node-flapping')
    await swarm.waitUntil('its task has left', () => /^(n[23],?){3}$/.test(places('shop_web')))
  })

  it('cancels a reboot, whether the node has its turn or waits for it', async () => {
    const startedAtMs = swarm.daemon.manager.clock.nowMs()
    await swarm.skep(`node update --label-add ${rebootLabel}=${formatRebootMark({ startedAtMs })} n1`)
    await followAdvice(swarm, await swarm.problem('reboot-unfinished'), 'node-faults.ts: node update --label-rm')
    await swarm.resolved('reboot-unfinished')
    await swarm.skep(
      `node update --availability pause --label-add ${rebootLabel}=${formatRebootMark({ startedAtMs, restore: 'active' })} n1`,
    )
    const problem = await swarm.problem('reboot-unfinished')
    await followAdvice(swarm, problem, 'node-faults.ts: node update --availability --label-rm')
    await swarm.resolved('reboot-unfinished')
    assert.equal((await nodeOf('n1')).spec.availability, 'active')
  })

  it('lets a reboot go on whose replica starts on no other node', async () => {
    const { host, manager } = swarm.daemon
    const file = (more: object = {}): object => ({ services: { web: { image: 'web:1', ...more } } })
    await swarm.found(file())
    const own = places('shop_web')
    manager.agent.behave = ({ nodeId }) => (nodeId === own ? 'run' : 'reject')
    const mark = formatRebootMark({ startedAtMs: manager.clock.nowMs(), restore: 'active' })
    await swarm.skep(`node update --availability pause --label-add ${rebootLabel}=${mark} ${own}`)
    const stdout = new PassThrough().resume()
    const [api, clock, { signal }] = [
      new EngineApi(new Client({ host })),
      new SwarmClock(manager),
      new AbortController(),
    ]
    const context = { api, clock, signal, stdout, stderr: stdout } as unknown as Context
    const evacuate = (): Promise<void> => moveReplicas(context, { name: own } as NodeHost, 60_000)
    const refusal = await evacuate().then(() => assert.fail('the replica has moved'), messageOf)
    await followAdvice(swarm, refusal, 'evacuate.ts: service update --rebalance', { fill: { SERVICE: 'shop_web' } })
    await evacuate()
    assert.match(refusal, /"x-rebalance: off"/)
    assert.match(await swarm.deploy(file({ 'x-rebalance': 'off' })), /shop_web is unchanged/)
  })

  it('turns the cleanup on in a swarm that an earlier release has created', async () => {
    await swarm.daemon.manager.store.update((tx) => {
      for (const {
        spec: { cleanup: _, ...spec },
        ...rest
      } of tx.list('cluster'))
        tx.update('cluster', { ...rest, spec })
    })
    await followAdvice(swarm, await swarm.problem('cleanup-off'), 'problem-codes.ts: swarm update --cleanup')
    await swarm.resolved('cleanup-off')
  })
})
