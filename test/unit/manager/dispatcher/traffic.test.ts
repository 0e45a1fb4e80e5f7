import { strict as assert } from 'node:assert'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import { encodeTraffic } from '#api/tasks/encode-traffic.js'
import { must } from '#base/assert.js'
import { decideSleep } from '#manager/activities/sleep/decide-sleep.js'
import { countTasks } from '#manager/control/services.js'
import { judgeService, withIds } from '#manager/monitoring/problems/judge.js'
import { linkTrafficToDependencies } from '#manager/monitoring/problems/result-causes.js'
import { findUnmet } from '#manager/orchestrator/start-order/conditions.js'
import { judgeTasks } from '#manager/stacks/task-verdict.js'
import { glance } from '#manager/stacks/watch.js'
import type { ServiceId } from '#model/ids.js'
import type { Node } from '#model/node.js'
import type { Service, ServiceSpec, StartCondition } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { containerSpec, service, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { clusterNetwork } from '#test/support/networks/network-rows.js'
import { dispatcherFixture, Reader } from './fixture.js'

describe('the managers, with tasks that have a traffic check', () => {
  let fixture: Awaited<ReturnType<typeof dispatcherFixture>>
  let agents: ReturnType<typeof fixture.agent>[]
  let reader: Reader<{ type: 'complete' | 'incremental'; changes: Parameters<ClusterTables['apply']>[1] }>
  let tables: ClusterTables
  const slots = [1, 2, 3]
  const network = clusterNetwork('back')

  beforeEach(async () => {
    fixture = await dispatcherFixture(['n1', 'n2', 'n3'])
    await fixture.store.update((tx) => tx.create('network', network))
    agents = slots.map((slot) => fixture.agent(`n${slot}`))
    for (const agent of agents) await agent.register()
    const first = must(agents[0], 'there is an agent')
    const request = { sessionId: first.sessionId, neededPeersOnly: true }
    reader = new Reader(fixture.dispatcher.handlers.networks(request, first.call()))
    tables = new ClusterTables()
  })
  afterEach(() => fixture.dispatcher.stop())

  const view = () => fixture.store.view()
  const serviceOf = (name: string): Service => must(view().get('service', name), 'the service exists')
  /** Each task runs, and has no result yet. */
  const create = async (name: string, check: string, over: Partial<ServiceSpec> = {}, some = slots): Promise<void> => {
    const task = taskSpec({ container: containerSpec({ labels: { 'skep.traffic-check': check } }) })
    const spec = serviceSpec(name, { task, mode: { kind: 'replicated', replicas: 3 }, ...over })
    await fixture.store.update((tx) => tx.create('service', service(name, { spec })))
    for (const slot of some) {
      const networks = [{ network, addresses: [`10.0.1.${name.length}${slot}/24`], aliases: [], driverOptions: {} }]
      await fixture.assign(`${name}${slot}`, `n${slot}`, { serviceId: name as ServiceId, slot, spec: task, networks })
      await agents[slot - 1]?.report(`${name}${slot}`, { state: TaskState.running })
    }
  }
  const report = async (name: string, passes: boolean, ...some: number[]): Promise<void> => {
    const traffic = { passes, reason: passes ? '' : 'HTTP status 503' }
    for (const slot of some) {
      const reported = agents[slot - 1]?.report(`${name}${slot}`, { state: TaskState.running, traffic })
      // A second claim waits for the primary's node, which answers no questions here.
      await Promise.all([reported, fixture.clock.advance(100)])
    }
  }
  const setNode = (id: string, state: Node['status']['state']) =>
    fixture.store.update((tx) => {
      const node = must(tx.get('node', id), 'the node exists')
      tx.update('node', { ...node, status: { ...node.status, state } })
    })
  const backends = async (name: string): Promise<string> => {
    for (const { type, changes } of await reader.takeAll()) tables.apply(type, changes)
    const ids = tables.backends('back', name).map(({ taskId }) => taskId)
    return ids.sort().join()
  }
  const laterMs = (): number => fixture.clock.nowMs() + 60_000
  const faultsOf = (name: string) => judgeService(view(), view().list('node'), serviceOf(name), laterMs())
  const problemsOf = (name: string): string[] => faultsOf(name).map(({ level, message }) => `${level}: ${message}`)
  const verdictOf = (name: string, hasWaited = false): string => {
    const { outcome, message } = judgeTasks(view(), serviceOf(name), { ...glance(laterMs()), hasHeld: () => hasWaited })
    return `${outcome} ${message}`.trim()
  }
  const needing = (name: string, condition: StartCondition): Partial<ServiceSpec> => ({
    before: { dependsOn: [{ service: name, condition, optional: false, restart: false }], preStart: [] },
  })

  it('send traffic only to those that pass, on nodes that are not down', async () => {
    await create('web', 'tcp=80')
    assert.equal(await backends('web'), '')
    await report('web', true, 1, 2, 3)
    await report('web', false, 2)
    assert.equal(await backends('web'), 'web1,web3')
    await report('web', true, 2)
    await setNode('n3', 'down')
    assert.equal(await backends('web'), 'web1,web2')
  })

  it('send it to the first primary as long as it lives and passes', async () => {
    await create('db', 'tcp=80,primary')
    await report('db', true, 2, 3)
    assert.equal(await backends('db'), 'db2')
    const tasks = view()
      .tasksByService('db')
      .toSorted((a, b) => a.slot - b.slot)
    assert.deepEqual(
      tasks.map((task) => encodeTraffic(task, tasks).Skep?.Traffic?.State),
      ['off', 'primary', 'replica'],
    )
    const { version } = must(view().get('task', 'db3'), 'the task exists').meta
    await report('db', true, 3)
    assert.deepEqual([await backends('db'), view().get('task', 'db3')?.meta.version], ['db2', version])
    await report('db', false, 2)
    assert.equal(await backends('db'), 'db3')
    await fixture.clock.advance(1)
    await report('db', true, 2)
    assert.equal(await backends('db'), 'db3')
    await setNode('n3', 'down')
    assert.equal(await backends('db'), 'db2')
  })

  it('find a problem in no primary and in two, and nothing in replicas', async () => {
    await create('db', 'tcp=80,primary')
    await report('db', false, 1, 2, 3)
    assert.match(
      problemsOf('db').join('\n'),
      /^problem: db has no primary. A task on \S+ fails its traffic check: HTTP status 503.$/,
    )
    assert.equal(verdictOf('db', true), 'failed no task passes the traffic check for the primary')
    await report('db', true, 1)
    assert.deepEqual([problemsOf('db'), verdictOf('db')], [[], 'completed'])
    await report('db', true, 2)
    assert.deepEqual(problemsOf('db'), [
      'problem: Several tasks of db pass the check for the primary: db.1, db.2. Only db.1 gets traffic.',
    ])
  })

  it('have one primary among the services of a cluster that are a member each', async () => {
    const member = { labels: { 'skep.cluster': 'pg' }, mode: { kind: 'replicated' as const, replicas: 1 } }
    await create('a', 'tcp=80,primary', member, [1])
    await create('bb', 'tcp=80,primary', member, [1])
    for (const name of ['a', 'bb']) await report(name, false, 1)
    assert.match(problemsOf('bb').join(), /has no primary/)
    await report('a', true, 1)
    assert.deepEqual([problemsOf('bb'), verdictOf('bb', true)], [[], 'completed'])
    assert.equal(countTasks(view(), serviceOf('bb')).withoutTraffic, undefined)
    const web = service('web', { spec: serviceSpec('web', needing('bb', 'service_healthy')) }) as Service
    assert.deepEqual(findUnmet(view(), web), [])
    await report('bb', true, 1)
    assert.deepEqual([await backends('a'), await backends('bb')], ['a1', ''])
    assert.match(problemsOf('a').join(), /^problem: Several tasks/)
    await report('a', false, 1)
    assert.equal(await backends('bb'), 'bb1')
  })

  it('complete no change while a task fails, and name a node that does not run the check', async () => {
    await create('web', 'tcp=80')
    assert.match(problemsOf('web').join(), /^problem: web gets no traffic.*its node has reported no result/)
    await report('web', true, 1, 2)
    await report('web', false, 3)
    assert.match(problemsOf('web').join(), /^problem: web has tasks that get no traffic/)
    const why = 'a task fails its traffic check (HTTP status 503)'
    assert.deepEqual([verdictOf('web'), verdictOf('web', true)], [`running ${why}`, `failed ${why}`])
  })

  it('put the failing tasks down to a dependency without a primary', async () => {
    await create('db', 'tcp=80,primary')
    await create('web', 'tcp=80', needing('db', 'service_healthy'))
    await report('db', false, 1, 2, 3)
    await report('web', false, 1, 2, 3)
    const faults = withIds([...faultsOf('web'), ...faultsOf('db')])
    linkTrafficToDependencies(view(), faults)
    assert.deepEqual(
      faults.map(({ causeId }) => causeId),
      [faults[1]?.id, ''],
    )
  })

  it('count a dependency as healthy once it has a primary', async () => {
    await create('db', 'tcp=80,primary')
    await report('db', false, 1, 2, 3)
    const unmet = (condition: StartCondition): string[] =>
      findUnmet(view(), service('web', { spec: serviceSpec('web', needing('db', condition)) }) as Service)
    assert.deepEqual([unmet('service_started'), unmet('service_healthy')], [[], ['db']])
    await report('db', true, 2)
    assert.deepEqual(unmet('service_healthy'), [])
  })

  it('end a wake only when a task passes', async () => {
    await create('web', 'tcp=80', { labels: { 'skep.autoscale': 'min=0,idle=1m' } })
    await report('web', false, 1, 2, 3)
    const waking = { ...serviceOf('web'), sleep: { kind: 'waking', specVersion: 0 } } as Service
    const step = (steadyMs: number) => decideSleep({ service: waking, tasks: view().tasksByService('web'), steadyMs })
    assert.equal(step(0).kind, 'wait')
    assert.match(JSON.stringify(step(600_000)), /wake-failed.*no task passes its traffic check.*HTTP status 503/)
    await report('web', true, 1)
    assert.equal(step(0).kind, 'end-phase')
  })
})
