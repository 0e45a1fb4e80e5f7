import { strict as assert } from 'node:assert'
import { PreStartLabel } from '#model/settings/own-labels.js'
import { TaskState } from '#model/task-state.js'
import { networkSpec } from '#test/support/cluster/objects.js'
import { addressOf, startMemberSwarm } from '#test/support/networks/member-swarm.js'
import { controlFixture } from '../control/fixture.js'
import { member, request } from '../stacks/fixture.js'

const numbered = { hostname: 'Member-{{.Task.Slot}}' }
const dnsrr = { mode: 'dnsrr' as const, ports: [] }
const unpassed = { labels: { 'skep.traffic-check': 'tcp=5432' } }

describe('the names of members', () => {
  it('are the host name and the slot, before the task is healthy and in reverse', async () => {
    await using swarm = await startMemberSwarm()
    swarm.manager.agent.behave = () => 'hang'
    await swarm.create('shop_db', { replicas: 2, container: numbered, aliases: ['db'] })
    const task = swarm.taskOf('shop_db', 2)
    const forUrls = new URL('http://db.2.back:2380').hostname
    for (const name of ['member-2', 'member-2.back', 'shop_db.2', 'db.2', forUrls])
      assert.deepEqual(swarm.names.ask(name), [addressOf(task)], name)
    assert.deepEqual(swarm.names.ask('tasks.db'), [])
    assert.deepEqual(swarm.names.reverse(addressOf(task)), ['member-2.back', `shop_db.2.${task.id}.back`])
    for (const name of ['member-3', 'db.example']) assert.equal(swarm.names.ask(name), 'forward')
  })

  it('include the default host name, but no name that several replicas share in reverse', async () => {
    await using swarm = await startMemberSwarm()
    swarm.manager.agent.container.containerId = '0123456789ab'.repeat(2)
    await swarm.create('plain')
    await swarm.create('web', { replicas: 2, container: { hostname: 'www' } })
    const [plain, web] = [swarm.taskOf('plain'), swarm.taskOf('web')]
    assert.deepEqual(swarm.names.ask('0123456789ab'), [addressOf(plain)])
    assert.deepEqual(swarm.names.reverse(addressOf(plain)), [`plain.1.${plain.id}.back`])
    assert.equal(swarm.names.ask('www').length, 2)
    assert.deepEqual(swarm.names.reverse(addressOf(web)), [`web.1.${web.id}.back`])
  })

  it('cost no message for a default host name before a process runs', async () => {
    await using swarm = await startMemberSwarm()
    swarm.manager.agent.behave = () => 'hang'
    await swarm.create('plain')
    const report = async (pid: number): Promise<string[] | string> => {
      const task = swarm.taskOf('plain')
      const container = { containerId: '0123456789ab'.repeat(2), pid, exitCode: 0 }
      await swarm.manager.store.update((tx) => tx.update('task', { ...task, status: { ...task.status, container } }))
      await swarm.manager.quiet()
      return swarm.names.ask('0123456789ab')
    }
    assert.deepEqual([await report(0), await report(7)], ['forward', [addressOf(swarm.taskOf('plain'))]])
  })

  it('leave the names of nodes and routes outside, except in a cluster', async () => {
    await using swarm = await startMemberSwarm()
    const { manager, names } = swarm
    await swarm.create('agent', { container: { hostname: '{{.Node.Hostname}}' } })
    const nodeName = manager.store.view().get('node', swarm.taskOf('agent').nodeId)?.description?.hostname ?? ''
    for (const [name, route] of Object.entries({ git: 'git.example.org', wiki: '*.example.org' }))
      await swarm.create(name, {
        container: { hostname: `${name}.example.org` },
        labels: { 'skep.http': `${route}=80` },
      })
    for (const name of [nodeName, 'git.example.org', 'wiki.example.org']) assert.equal(names.ask(name), 'forward', name)
    await manager.updateSpec('agent', (spec) => ({ ...spec, labels: { 'skep.cluster': 'true' } }))
    assert.deepEqual(names.ask(nodeName), [addressOf(swarm.taskOf('agent'))])
  })

  it('stay inside while a slot has no task, and lead to the replacement of one that does not stop', async () => {
    await using swarm = await startMemberSwarm()
    const { manager, names } = swarm
    await swarm.create('db', { container: numbered })
    const old = swarm.taskOf('db')
    manager.agent.silent.add(old.nodeId)
    await manager.setNode(old.nodeId, (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    assert.notEqual(swarm.taskOf('db').id, old.id)
    for (const name of ['member-1', 'db.1']) assert.deepEqual(names.ask(name), [addressOf(swarm.taskOf('db'))])
    await manager.stop()
    for (const { id } of manager.tasks('db')) await manager.agent.end(id, TaskState.failed)
    for (const name of ['member-1', 'db.1']) assert.deepEqual(names.ask(name), [])
  })

  it('never hide a service, on any network of the container, and prefer the network where they are unique', async () => {
    await using swarm = await startMemberSwarm()
    await swarm.create('shop_db', { endpoint: dnsrr, aliases: ['db'] })
    const db = [addressOf(swarm.taskOf('shop_db'))]
    for (const [at, hostname] of ['db', 'db.1', 'tasks.db', 'db.back'].entries()) {
      await swarm.create(`other${at}`, { container: { hostname }, on: ['shared', 'back'] })
      assert.deepEqual(swarm.names.ask(hostname, ['shared', 'back']), db, hostname)
    }
    await swarm.create('prod', { container: numbered, on: ['shared', 'back'] })
    await swarm.create('staging', { container: numbered, on: ['shared'] })
    await swarm.create('migration', {
      container: numbered,
      labels: { [PreStartLabel.owner]: 'prod' },
      mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 },
    })
    assert.deepEqual(swarm.names.ask('member-1', ['shared', 'back']), [addressOf(swarm.taskOf('prod'))])
  })

  it('include the name of a dnsrr service that asks for its starting tasks', async () => {
    await using swarm = await startMemberSwarm()
    swarm.manager.agent.behave = () => 'hang'
    const labels = { 'skep.dns.starting-tasks': 'true' }
    await swarm.create('one', { endpoint: dnsrr, labels })
    await swarm.create('two', { endpoint: dnsrr })
    await swarm.create('db', {
      endpoint: dnsrr,
      labels,
      container: unpassed,
    })
    assert.deepEqual(
      ['one', 'two', 'db'].map((name) => swarm.names.ask(name)),
      [[addressOf(swarm.taskOf('one'))], [], []],
    )
  })

  it('are those of their services in a cluster of several, while a shared alias follows the checks', async () => {
    await using swarm = await startMemberSwarm()
    const { manager, names } = swarm
    const common = { labels: { 'skep.cluster': 'etcd' }, aliases: ['etcd'] }
    await swarm.create('etcd3', common)
    manager.agent.behave = () => 'hang'
    await swarm.create('etcd1', { ...common, container: { hostname: 'etcd1' } })
    await swarm.create('etcd2', { ...common, endpoint: dnsrr })
    for (const name of ['etcd1', 'etcd2', 'etcd3']) assert.deepEqual(names.ask(name), [addressOf(swarm.taskOf(name))])
    assert.deepEqual(names.reverse(addressOf(swarm.taskOf('etcd1'))), ['etcd1.back'])
    assert.deepEqual(names.ask('etcd'), [manager.service('etcd3').endpoint?.virtualIps[0]?.address.split('/')[0]])
  })

  it('are listed in a cluster while they fail a traffic check, but not by the name of the service', async () => {
    await using swarm = await startMemberSwarm()
    await swarm.create('db', { endpoint: dnsrr, labels: { 'skep.cluster': 'true' }, container: unpassed })
    const own = [addressOf(swarm.taskOf('db'))]
    assert.deepEqual(
      ['db', 'tasks.db', 'db.1'].map((name) => swarm.names.ask(name)),
      [[], own, own],
    )
  })

  it('are named in the plan if two services claim one', async () => {
    const { control } = controlFixture()
    const networks = [networkSpec('shop_back')]
    const three = { mode: { kind: 'replicated' as const, replicas: 3 } }
    const named = (name: string, hostname: string, over = {}) => member(name, 'db:1', over, { hostname }, ['shop_back'])
    const warningsOf = async (...services: ReturnType<typeof named>[]): Promise<string> =>
      (await control.plan(request({ networks, services }))).changes.flatMap(({ warnings }) => warnings).join('\n')
    assert.match(
      await warningsOf(named('a', 'db-{{.Task.Slot}}', three), named('b', 'DB-3')),
      /^the services shop_a and shop_b both have the host name db-3 on network shop_back/,
    )
    for (const services of [
      [named('a', 'shop_b'), named('b', '')],
      [named('b', ''), named('a', 'shop_b')],
    ])
      assert.match(await warningsOf(...services), /^the host name shop_b of service shop_a leads to service shop_b/)
    assert.match(await warningsOf(named('a', 'x-{{.Node.Hostname}}'), named('b', 'x-{{.Node.Hostname}}')), /both have/)
    for (const template of ['{{.Service.Name}}', '{{.Task.ID}}', '{{.Node.Hostname}}'])
      assert.equal(await warningsOf(named('a', template), named('b', template)), '')
    await control.apply(request({ networks, services: [named('a', 'left'), named('b', 'right')] }))
    assert.equal(await warningsOf(named('a', 'right'), named('b', 'left')), '')
  })
})
