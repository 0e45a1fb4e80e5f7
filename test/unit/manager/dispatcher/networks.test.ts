import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { ServiceId, TaskId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import type { NetworksMessage } from '#wire/services/dispatcher-service.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { clusterNetwork } from '#test/support/networks/network-rows.js'
import { node, service, task } from '#test/support/cluster/objects.js'
import { dispatcherFixture, Reader } from './fixture.js'

/** The changed rows of each message, such as `incremental +t1! -t2`. `!` marks tasks that receive connections, `?` starting ones. */
function rows(messages: readonly NetworksMessage[]): string[] {
  return messages.map(({ type, changes }) =>
    [
      type,
      ...changes.map(({ action, network, endpoint, service: one, peer }) => {
        const name =
          network?.id ??
          one?.name ??
          peer?.address ??
          `${endpoint?.taskId ?? ''}${endpoint?.serving ? '!' : ''}${endpoint?.starting ? '?' : ''}`
        return `${action === 'update' ? '+' : '-'}${name}`
      }),
    ].join(' '),
  )
}

describe('the network tables of a node', () => {
  let fixture: Awaited<ReturnType<typeof dispatcherFixture>>
  beforeEach(async () => {
    fixture = await dispatcherFixture()
    await fixture.store.update((tx) => {
      tx.create('network', clusterNetwork('back'))
      tx.create('network', clusterNetwork('other'))
      const endpoint = {
        spec: { mode: 'vip' as const, ports: [] },
        ports: [],
        virtualIps: [{ networkId: 'back' as string, address: '10.0.1.2/24' }],
      }
      tx.create('service', service('web', { endpoint }))
    })
  })
  afterEach(() => fixture.dispatcher.stop())

  const on = (network: string, address: string, over: Partial<Task> = {}): Partial<Task> => ({
    serviceId: 'web' as ServiceId,
    networks: [
      { network: { ...clusterNetwork(network) }, addresses: [`${address}/24`], aliases: [], driverOptions: {} },
    ],
    ...over,
  })
  const state = (id: string, value: TaskState, desired: TaskState = TaskState.running): Promise<void> =>
    fixture.change(id, { status: { ...task('x').status, state: value }, desiredState: desired })
  const follow = async (id: string) => {
    const agent = fixture.agent(id)
    await agent.register()
    const reader = new Reader(
      fixture.dispatcher.handlers.networks({ sessionId: agent.sessionId, neededPeersOnly: true }, agent.call()),
    )
    const acknowledge = (sequence: string) =>
      fixture.dispatcher.handlers.acknowledgeNetworks({ sessionId: agent.sessionId, sequence }, agent.call())
    return { agent, reader, acknowledge }
  }

  it('mark starting tasks while their service asks for that, but none that waits or stops', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4', { desiredState: TaskState.ready }))
    const { reader } = await follow('n1')
    await reader.takeAll()
    await fixture.store.update((tx) => {
      const web = must(tx.get('service', 'web'), 'the service is there')
      tx.update('service', { ...web, spec: { ...web.spec, labels: { 'skep.dns.starting-tasks': 'true' } } })
    })
    await state('t1', TaskState.starting)
    assert.deepEqual(rows(await reader.takeAll()), ['incremental +web +t1?'])
    await state('t1', TaskState.running)
    assert.deepEqual(rows(await reader.takeAll()), ['incremental +t1!'])
    await state('t2', TaskState.starting)
    assert.deepEqual(rows(await reader.takeAll()), ['incremental +t2?'])
    await state('t2', TaskState.starting, TaskState.shutdown)
    assert.deepEqual(rows(await reader.takeAll()), ['incremental +t2'])
  })

  it('contain the networks of its tasks, and all nodes', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
    await fixture.assign('t3', 'n2', on('other', '10.0.2.3'))
    const { reader } = await follow('n1')
    const [first] = await reader.takeAll()
    assert(first)
    assert.deepEqual(rows([first]), ['complete +back +10.0.0.9 + +web +t1 +t2'])
    assert.equal(first.dataPathPort, 4789)
    await state('t2', TaskState.running)
    assert.deepEqual(rows(await reader.takeAll()), ['incremental +t2!'])
    await state('t3', TaskState.running)
    assert.deepEqual(await reader.takeAll(), [], 'the node has no task on that network')
  })

  it("carry the swarm's MTU as soon as it changes", async () => {
    const { reader } = await follow('n1')
    await reader.takeAll()
    await fixture.store.update((tx) => {
      const [cluster] = tx.list('cluster')
      assert(cluster)
      tx.update('cluster', { ...cluster, spec: { ...cluster.spec, dataPathMtu: 1400 } })
    })
    assert.deepEqual(
      (await reader.takeAll()).map(({ changes, dataPathMtu }) => [changes, dataPathMtu]),
      [[[], 1400]],
    )
  })

  it('take a task out of service when it is to end, but keep its address until it has ended', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
    await state('t2', TaskState.running)
    const { reader } = await follow('n1')
    await reader.takeAll()
    await state('t2', TaskState.running, TaskState.shutdown)
    assert.deepEqual(rows(await reader.takeAll()), ['incremental +t2'])
    await state('t2', TaskState.shutdown, TaskState.shutdown)
    assert.deepEqual(rows(await reader.takeAll()), ['incremental -t2'])
  })

  it('gain a network with the first task on it, and lose it with the last', async () => {
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
    const { reader } = await follow('n1')
    await reader.takeAll()
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    assert.deepEqual(rows(await reader.takeAll()), ['incremental +back +web +t2 +t1'])
    await state('t1', TaskState.failed)
    assert.deepEqual(rows(await reader.takeAll()), ['incremental -back'])
  })

  it('lose no change of a network that the node leaves and joins again before it is told', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
    const { reader } = await follow('n1')
    await reader.takeAll()
    await fixture.store.update((tx) => {
      const first = must(tx.get('task', 't1'), 'the node has a task')
      tx.remove('task', 't1')
      tx.remove('task', 't2')
      tx.create('task', { ...first, ...on('back', '10.0.1.5'), id: 't3' as TaskId })
    })
    assert.deepEqual(rows(await reader.takeAll()), ['incremental -t1 -t2 +t3'])
  })

  it('do not change with the addresses that a network has from an IPAM plugin', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    const { reader } = await follow('n1')
    await reader.takeAll()
    const leases = { pools: [], addresses: ['10.0.1.3'] }
    await fixture.store.update((tx) => tx.list('network').forEach((one) => tx.update('network', { ...one, leases })))
    assert.deepEqual(await reader.takeAll(), [])
  })

  it('always contain the ingress network', async () => {
    await fixture.store.update((tx) => tx.create('network', clusterNetwork('mesh', { ingress: true })))
    const { reader } = await follow('n1')
    assert.match(rows(await reader.takeAll())[0] ?? '', /\+mesh/)
  })

  it('are updated when the address of another node changes', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
    const { reader } = await follow('n1')
    await reader.takeAll()
    await fixture.store.update((tx) => {
      const n2 = tx.get('node', 'n2')
      if (n2)
        tx.update('node', {
          ...n2,
          description: { ...(node('n2').description ?? descriptionOf()), dataPathAddress: '192.0.2.7' },
        })
    })
    const [message] = await reader.takeAll()
    assert.deepEqual(
      message?.changes.map(({ peer, endpoint }) => peer?.address ?? endpoint?.nodeAddress),
      ['192.0.2.7', '192.0.2.7'],
    )
  })

  it('contain the encryption keys of each node, but no key that another node has', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    const { reader } = await follow('n1')
    await reader.takeAll()
    const register = async (id: string, ...publicKeys: string[]) => {
      const agent = fixture.agent(id)
      const description = {
        ...descriptionOf(),
        encryption: { keys: publicKeys.map((publicKey) => ({ publicKey, port: 51_820 })) },
      }
      await new Reader(
        fixture.dispatcher.handlers.session({ description, sessionId: 'earlier', advertiseAddress: '' }, agent.call()),
      ).takeAll()
      agent.controller.abort()
      await settle()
      return fixture.store
        .view()
        .get('node', id)
        ?.description?.encryption?.keys.map(({ publicKey }) => publicKey)
    }
    assert.deepEqual(await register('n2', 'old', 'new'), ['old', 'new'])
    const change = (await reader.takeAll()).flatMap(({ changes }) => changes).find(({ peer }) => peer?.nodeId === 'n2')
    assert.deepEqual(
      change?.peer?.encryption?.keys.map(({ publicKey }) => publicKey),
      ['old', 'new'],
    )
    assert.deepEqual(await register('n2', 'new'), ['new'])
    assert.deepEqual(await register('n1', 'new', 'own'), ['own'])
    assert.deepEqual(await register('n1', 'new'), undefined)
    assert.deepEqual(await register('n2', '1', '2', '3', '4', '5'), ['2', '3', '4', '5'])
  })

  it('let a task end only once every node has acknowledged', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
    await state('t2', TaskState.running)
    const [one, two] = [await follow('n1'), await follow('n2')]
    for (const { reader, acknowledge } of [one, two])
      for (const { resultsIn } of await reader.takeAll()) await acknowledge(resultsIn)
    await state('t2', TaskState.running, TaskState.shutdown)
    let drained = false
    const waiting = fixture.dispatcher.handlers
      .awaitDrain({ sessionId: two.agent.sessionId, taskId: 't2' }, two.agent.call())
      .then(() => (drained = true))
    const [[a], [b]] = [await one.reader.takeAll(), await two.reader.takeAll()]
    await one.acknowledge(a?.resultsIn ?? '')
    await settle()
    assert.equal(drained, false, 'n2 has not acknowledged')
    await two.acknowledge(b?.resultsIn ?? '')
    await waiting
  })

  it('take a task out of service at the request of its own node only', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
    await state('t2', TaskState.running)
    const [one, two] = [await follow('n1'), await follow('n2')]
    for (const { reader, acknowledge } of [one, two])
      for (const { resultsIn } of await reader.takeAll()) await acknowledge(resultsIn)
    const request = new AbortController()
    const foreign = fixture.dispatcher.handlers.awaitDrain(
      { sessionId: one.agent.sessionId, taskId: 't2' },
      { ...one.agent.call(), signal: request.signal },
    )
    assert.deepEqual(await one.reader.takeAll(), [])
    request.abort()
    await foreign
    const waiting = fixture.dispatcher.handlers.awaitDrain(
      { sessionId: two.agent.sessionId, taskId: 't2' },
      two.agent.call(),
    )
    const [a, b] = [await one.reader.takeAll(), await two.reader.takeAll()]
    assert.deepEqual([rows(a), rows(b)], [['incremental +t2'], ['incremental +t2']])
    await one.acknowledge(a[0]?.resultsIn ?? '')
    await two.acknowledge(b[0]?.resultsIn ?? '')
    await waiting
    // A later status from its node does not put it back into service.
    await state('t2', TaskState.running)
    assert.deepEqual(await one.reader.takeAll(), [])
    await state('t2', TaskState.failed)
    assert.deepEqual(rows(await one.reader.takeAll()), ['incremental -t2'])
  })

  it('put a task back into service that its node did not stop after all', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
    await state('t2', TaskState.running)
    const [one, two] = [await follow('n1'), await follow('n2')]
    await one.reader.takeAll()
    const request = new AbortController()
    const waiting = fixture.dispatcher.handlers.awaitDrain(
      { sessionId: two.agent.sessionId, taskId: 't2' },
      { ...two.agent.call(), signal: request.signal },
    )
    assert.deepEqual(rows(await one.reader.takeAll()), ['incremental +t2'])
    request.abort()
    await waiting
    // The heartbeats keep the sessions alive.
    for (let seconds = 0; seconds < 75; seconds += 5) {
      await fixture.clock.advance(5_000)
      for (const { agent } of [one, two])
        await fixture.dispatcher.handlers.heartbeat({ sessionId: agent.sessionId }, agent.call())
    }
    assert.deepEqual(rows(await one.reader.takeAll()), ['incremental +t2!'])
  })

  describe('delay the end of a task', () => {
    /** Starts a task on each of two nodes, which have both acknowledged their tables. */
    const startTasks = async () => {
      await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
      await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
      await state('t2', TaskState.running)
      const [one, two] = [await follow('n1'), await follow('n2')]
      for (const { reader, acknowledge } of [one, two])
        for (const { resultsIn } of await reader.takeAll()) await acknowledge(resultsIn)
      return { one, two }
    }
    /** Ends `t2`, which n2 acknowledges. `done` is true once n2 may stop it. */
    const end = async ({ two }: Awaited<ReturnType<typeof startTasks>>) => {
      await state('t2', TaskState.running, TaskState.shutdown)
      const drain = { done: false, failure: undefined as unknown }
      void fixture.dispatcher.handlers
        .awaitDrain({ sessionId: two.agent.sessionId, taskId: 't2' }, two.agent.call())
        .then(
          () => (drain.done = true),
          (thrown: unknown) => (drain.failure = thrown),
        )
      for (const { resultsIn } of await two.reader.takeAll()) await two.acknowledge(resultsIn)
      await settle()
      return drain
    }
    const reopenStream = (one: Awaited<ReturnType<typeof follow>>) =>
      new Reader(
        fixture.dispatcher.handlers.networks(
          { sessionId: one.agent.sessionId, neededPeersOnly: true },
          one.agent.call(),
        ),
      )

    it('until a node that lost its stream has applied all tables again', async () => {
      const both = await startTasks()
      both.one.agent.controller.abort()
      await settle()
      const drain = await end(both)
      assert.equal(drain.done, false, 'n1 still routes connections by its old tables')
      const { reader, acknowledge } = await follow('n1')
      const [whole] = await reader.takeAll()
      assert.equal(drain.done, false, 'n1 has not applied the tables yet')
      await acknowledge(whole?.resultsIn ?? '')
      await settle()
      assert.equal(drain.done, true)
    })

    it('until a node that opened another stream has acknowledged on that one', async () => {
      const both = await startTasks()
      const drain = await end(both)
      const [change] = await both.one.reader.takeAll()
      const [whole] = await reopenStream(both.one).takeAll()
      assert.equal(whole?.type, 'complete')
      await both.one.acknowledge(change?.resultsIn ?? '')
      await both.one.acknowledge('1')
      await settle()
      assert.equal(drain.done, false, 'the node may not have applied what the earlier stream sent')
      await both.one.acknowledge(whole.resultsIn)
      await settle()
      assert.equal(drain.done, true)
    })

    it('longer for a slow node than for a silent one', async () => {
      const both = await startTasks()
      const drain = await end(both)
      for (let i = 0; i < 3; i++) {
        await fixture.clock.advance(4_500)
        await both.one.agent.heartbeat()
        assert.equal(drain.done, false)
      }
      await fixture.clock.advance(1_500)
      assert.equal(drain.done, true, 'the delay is limited')
    })

    it('until a node whose daemon restarts is back, although it is silent', async () => {
      const both = await startTasks()
      const { agent } = both.one
      const goodbye = fixture.dispatcher.handlers.heartbeat({ sessionId: agent.sessionId, goodbye: true }, agent.call())
      await fixture.clock.advance(200)
      await goodbye
      agent.controller.abort()
      const drain = await end(both)
      await fixture.clock.advance(8_000)
      assert.equal(drain.done, false)
      const { reader, acknowledge } = await follow('n1')
      for (const { resultsIn } of await reader.takeAll()) await acknowledge(resultsIn)
      await settle()
      assert.equal(drain.done, true)
    })

    it('but not for a node that is down or on none of its networks', async () => {
      const both = await startTasks()
      await state('t1', TaskState.failed)
      assert.equal((await end(both)).done, true, 'n1 is no longer on the network')
      await fixture.assign('t3', 'n1', on('back', '10.0.1.5'))
      await state('t2', TaskState.running)
      const drain = await end(both)
      assert.equal(drain.done, false)
      await fixture.store.update((tx) => {
        const found = tx.get('node', 'n1')
        if (found) tx.update('node', { ...found, status: { ...found.status, state: 'down' } })
      })
      both.one.agent.controller.abort()
      await settle()
      assert.equal(drain.done, true)
    })

    it('only while this manager leads', async () => {
      const drain = await end(await startTasks())
      await fixture.dispatcher.stop()
      await settle()
      assert.match(String(drain.failure), /no longer the leader/)
    })
  })

  it('exclude attached containers while their node is down', async () => {
    const { reader } = await follow('n1')
    const other = await follow('n2')
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    await fixture.assign('t2', 'n2', on('back', '10.0.1.4'))
    await fixture.assign(
      'lone',
      'n2',
      on('back', '10.0.1.5', {
        serviceId: '',
        spec: { attachment: { containerId: 'c' }, networks: [], forceUpdate: 0, runtime: 'attachment' },
      }),
    )
    await reader.takeAll()
    await other.reader.takeAll()
    const become = (value: 'down' | 'ready') =>
      fixture.store.update((tx) => {
        const found = tx.get('node', 'n2')
        if (found) tx.update('node', { ...found, status: { ...found.status, state: value } })
      })
    await become('down')
    assert.deepEqual(rows(await reader.takeAll()), ['incremental -lone +t2'])
    await become('ready')
    assert.deepEqual(rows(await reader.takeAll()), ['incremental +lone +t2'])
  })

  it('delay the end of a task for a limited time only', async () => {
    await fixture.assign('t1', 'n1', on('back', '10.0.1.3'))
    const { agent, reader } = await follow('n1')
    await reader.takeAll()
    const waiting = fixture.dispatcher.handlers.awaitDrain({ sessionId: agent.sessionId, taskId: 't1' }, agent.call())
    await settle()
    await fixture.clock.advance(5_000)
    await waiting
  })

  it('the tables of many nodes get news of another node a little later, together, and at once with news of tasks', async () => {
    await fixture.dispatcher.stop()
    const ids = Array.from({ length: 20 }, (_, at) => `n${at}`)
    fixture = await dispatcherFixture(ids)
    const readers: Reader<NetworksMessage>[] = []
    for (const id of ids) readers.push((await follow(id)).reader)
    const received = async (): Promise<string[]> =>
      (await Promise.all(readers.map(async (reader) => rows(await reader.takeAll())))).flat()
    const move = (id: string, address: string): Promise<void> =>
      fixture.store.update((tx) => {
        const moved = tx.get('node', id)
        if (moved) tx.update('node', { ...moved, status: { ...moved.status, address } })
      })
    await fixture.store.update((tx) => tx.create('network', clusterNetwork('back')))
    await fixture.assign('t1', 'n1', on('back', '10.0.1.5'))
    await fixture.clock.advance(1_000)
    await received()
    await move('n3', '10.9.0.3')
    await move('n4', '10.9.0.4')
    assert.deepEqual(await received(), [])
    await fixture.clock.advance(100)
    assert.deepEqual(await received(), Array(20).fill('incremental +10.9.0.3 +10.9.0.4'))
    await move('n5', '10.9.0.5')
    await state('t1', TaskState.running)
    assert.deepEqual(await received(), ['incremental +10.9.0.5 +t1!'])
  })
})

function descriptionOf() {
  return {
    hostname: 'host',
    platform: { architecture: 'x86_64', os: 'linux' },
    resources: { nanoCpus: 0, memoryBytes: 0, generic: [] },
    engineVersion: '',
    engineLabels: {},
    plugins: [],
  }
}
