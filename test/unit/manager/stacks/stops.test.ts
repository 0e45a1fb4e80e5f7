import { strict as assert } from 'node:assert'
import { countTasks } from '#manager/control/services.js'
import { judgeService } from '#manager/monitoring/problems/judge.js'
import { wakeService } from '#manager/specs/sleep-phase.js'
import type { Actor } from '#model/access/actor.js'
import { StartCondition, type ServiceSpec } from '#model/service.js'
import { mayReturnTo } from '#model/stacks/stack-record.js'
import { TaskState } from '#model/task-state.js'
import { isWanted } from '#model/task.js'
import { member, request, startShop } from './fixture.js'

const admin: Actor = { kind: 'socket' }
const replicas = (count: number): Partial<ServiceSpec> => ({ mode: { kind: 'replicated', replicas: count } })
const hook = { command: ['migrate'], image: '', env: [], user: '', dir: '', privileged: false, perReplica: false }
const afterDb: Partial<ServiceSpec> = {
  before: {
    dependsOn: [{ service: 'shop_db', condition: StartCondition.healthy, restart: false, optional: false }],
    preStart: [hook],
  },
}

function withoutRestarts(spec: ServiceSpec): ServiceSpec {
  return { ...spec, task: { ...spec.task, restart: { condition: 'none', maxAttempts: 0, windowNs: 0 } } }
}

async function startWith(services: ServiceSpec[], more: { stopped?: boolean } = {}) {
  const shop = await startShop()
  await shop.deploy({ services, defaults: true, ...more })
  const send = (action: 'stop' | 'start', names: string[]): Promise<void> =>
    shop.control.switchServices({ stack: 'shop', services: names.map((name) => `shop_${name}`), action }, admin)
  const started: string[] = []
  const { behave } = shop.manager.agent
  shop.manager.agent.behave = (task) => {
    if (isWanted(task) && task.desiredState >= TaskState.running && task.status.state < TaskState.running)
      started.push(`${task.serviceAnnotations.name} ${task.spec.container?.image}`)
    return behave(task)
  }
  return {
    ...shop,
    send,
    /** The tasks that have started since the first deployment. */
    started: () => [...new Set(started)],
    async switch(action: 'stop' | 'start', ...names: string[]): Promise<void> {
      await send(action, names)
      await shop.settle()
    },
    tasksOf: (name: string) => shop.store.view().tasksByService(shop.service(name).id),
    targets: () =>
      shop.store
        .view()
        .get('stack', 'shop')
        ?.revisions.filter(mayReturnTo)
        .map(({ number }) => number),
  }
}

describe('a stopped service', () => {
  it('has no task and no problem in any mode, and starts again as it was', async () => {
    const services = [
      member('web', 'web:1', replicas(3)),
      member('agent', 'agent:1', { mode: { kind: 'global' } }),
      withoutRestarts(member('once', 'once:1')),
    ]
    const names = ['web', 'agent', 'once']
    await using shop = await startWith(services)
    const before = names.map(shop.running)
    await shop.switch('stop', ...names)
    await shop.manager.pass(600_000, 10_000)
    const view = shop.store.view()
    for (const service of names.map(shop.service)) {
      assert.deepEqual(view.tasksByService(service.id).filter(isWanted), [])
      assert.deepEqual(judgeService(view, view.list('node'), service, shop.manager.clock.nowMs()), [])
      assert.equal(countTasks(view, service).desired, 0)
    }
    await shop.switch('start', ...names)
    assert.deepEqual(names.map(shop.running), before)
    assert.deepEqual(shop.outcomes(), ['1 deploy completed', '2 requests completed', '3 requests completed'])
    assert.deepEqual((await shop.changesOf(2)).at(-1), 'update service shop_web, stopped')
    assert.deepEqual((await shop.changesOf(3)).at(-1), 'update service shop_web, started')
  })

  it('comes back in the slots that it had', async () => {
    await using shop = await startWith([member('web', 'web:1', replicas(2))])
    // Scaling down removes the replica that does not run.
    const { behave } = shop.manager.agent
    shop.manager.agent.behave = (task) => (task.slot === 1 ? 'hang' : behave(task))
    await shop.store.update((tx) => {
      const [first] = tx.tasksBySlot(shop.service('web').id, 1)
      if (first) tx.update('task', { ...first, status: { ...first.status, state: TaskState.preparing } })
    })
    await shop.update(member('web', 'web:1', replicas(1)))
    await shop.settle()
    const slots = () =>
      shop
        .tasksOf('web')
        .filter(isWanted)
        .map(({ slot }) => slot)
    assert.deepEqual(slots(), [2])
    await shop.switch('stop', 'web')
    await shop.switch('start', 'web')
    assert.deepEqual(slots(), [2])
  })

  it('waits for its dependency at a start, and repeats neither its pre_start nor a job', async () => {
    const job = member('seed', 'seed:1', { mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 } })
    await using shop = await startWith([member('db', 'db:1'), member('web', 'web:1', afterDb), job])
    await shop.switch('stop', 'web', 'db', 'seed')
    await shop.switch('start', 'web', 'db', 'seed')
    assert.deepEqual(shop.started(), ['shop_db db:1', 'shop_web web:1'])
    const [db, web] = ['db', 'web'].map((name) => shop.tasksOf(name).find(isWanted)?.status.timestampMs ?? NaN)
    assert.ok(Number(web) >= Number(db))
  })

  it('waits at a start for the database of its migration, which does not run again', async () => {
    const after = (service: string, condition: StartCondition): Partial<ServiceSpec> => ({
      before: { dependsOn: [{ service, condition, restart: false, optional: false }], preStart: [] },
    })
    await using shop = await startWith([
      member('db', 'db:1'),
      withoutRestarts(member('migrate', 'migrate:1', after('shop_db', StartCondition.healthy))),
      member('web', 'web:1', after('shop_migrate', StartCondition.completed)),
    ])
    const { agent } = shop.manager
    for (const { id } of shop.tasksOf('migrate')) await agent.end(id, TaskState.complete)
    await shop.settle()
    await shop.switch('stop', 'web', 'migrate', 'db')
    const { behave } = agent
    agent.behave = (task) => (task.serviceAnnotations.name === 'shop_db' ? 'late' : behave(task))
    await shop.switch('start', 'web', 'migrate', 'db')
    assert.deepEqual([shop.running('web'), shop.service('web').startOrder?.waitsFor], [[], 'waits until db is healthy'])
    agent.behave = behave
    await agent.poke()
    await shop.settle()
    assert.deepEqual([shop.running('web').length, shop.tasksOf('migrate').length], [1, 1])
  })

  it('is started by a deployment, and its earlier version does not run beside the migration', async () => {
    await using shop = await startWith([member('db', 'db:1'), member('web', 'web:1', afterDb)])
    await shop.switch('stop', 'web', 'db')
    await shop.deploy({ services: [member('db', 'db:1'), member('web', 'web:2', afterDb)] })
    assert.deepEqual(shop.started(), ['shop_db db:1', 'shop_web_pre-start web:2', 'shop_web web:2'])
    assert.equal(shop.outcomes()?.at(-1), '3 deploy completed')
  })

  it('is started by an unchanged deployment, whose plan says so, and not by a new label or a rollback', async () => {
    await using shop = await startWith([member('web', 'web:1')])
    await shop.deploy({ services: [member('web', 'web:2')] })
    await shop.switch('stop', 'web')
    await shop.update({ ...shop.service('web').spec, labels: { ...shop.service('web').spec.labels, note: 'a' } })
    assert.match(String((await shop.rollBack(1)).notes), /does not start what is stopped: shop_web/)
    assert.deepEqual(shop.running('web'), [])
    const services = [member('web', 'web:1')]
    const [change] = (await shop.control.plan(request({ services }), admin)).changes
    assert.deepEqual([change?.differences, change?.started], [['was stopped'], 1])
    assert.equal((await shop.deploy({ services })).changes[0]?.action, 'update')
    assert.deepEqual(shop.running('web'), ['web:1'])
  })

  it('does not wake, and skips the runs of its schedule', async () => {
    const labels = { 'skep.autoscale': 'min=0,idle=1m', 'skep.http': 'shop.test=80' }
    const sleeper = member('web', 'web:1', { labels, ...replicas(0) })
    const cron = member('cron', 'cron:1', {
      labels: { 'skep.schedule': '* * * * *' },
      mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 },
    })
    await using shop = await startWith([sleeper, cron])
    await shop.switch('stop', 'web', 'cron')
    const runs = () => shop.service('cron').jobStatus?.jobIteration
    const before = runs()
    await shop.store.update((tx) => wakeService(tx, shop.service('web').id, 'a request', 0))
    await shop.manager.pass(180_000, 5_000)
    assert.deepEqual([shop.service('web').spec.mode, runs()], [sleeper.mode, before])
    await assert.rejects(shop.control.runService('shop_cron', admin), /shop_cron, which is stopped/)
    await shop.switch('start', 'cron')
    await shop.manager.pass(60_000, 5_000)
    assert.notEqual(runs(), before)
  })

  it('does not make a version that has failed a place to go back to', async () => {
    await using shop = await startShop()
    await shop.deploy({ services: [member('web', 'web:1')] })
    await shop.control.apply(request({ services: [member('web', 'bad')] }), undefined, admin)
    await shop.control.switchServices({ stack: 'shop', services: ['shop_web'], action: 'stop' }, admin)
    await shop.settle()
    assert.deepEqual(shop.outcomes(), ['1 deploy completed', '2 deploy superseded', '3 requests completed'])
    assert.equal(shop.service('web').rollouts?.recent.at(-2)?.outcome, 'superseded')
    await shop.deploy({ services: [member('web', 'web:3')] })
    assert.equal((await shop.rollBack()).rollbackTo, 1)
  })

  it('can be created stopped, and its version counts only once it has run', async () => {
    const services = [member('db', 'db:1'), member('web', 'web:1', afterDb)]
    await using shop = await startWith(services, { stopped: true })
    assert.deepEqual(shop.store.view().list('task'), [])
    await shop.switch('start', 'db')
    await shop.deploy({ services, stopped: true })
    assert.deepEqual([shop.started(), shop.targets()], [['shop_db db:1'], []])
    await shop.deploy({ services })
    assert.deepEqual(shop.started(), ['shop_db db:1', 'shop_web_pre-start web:1', 'shop_web web:1'])
    assert.deepEqual(shop.targets(), [3])
    await shop.deploy({ services: [member('db', 'db:1'), member('web', 'web:2', afterDb)] })
    assert.equal((await shop.rollBack()).rollbackTo, 3)
  })
})

describe('a start', () => {
  it('runs a program again that has crashed for good', async () => {
    await using shop = await startWith([withoutRestarts(member('web', 'web:1'))])
    await shop.store.update((tx) => {
      for (const task of tx.tasksByService(shop.service('web').id))
        tx.update('task', { ...task, status: { ...task.status, state: TaskState.failed } })
    })
    await shop.settle()
    assert.deepEqual(shop.running('web'), [])
    await shop.switch('start', 'web')
    assert.deepEqual(shop.running('web'), ['web:1'])
  })
})

describe('a stop', () => {
  it('changes nothing if it names a service of another stack, and goes ahead during a hold', async () => {
    await using shop = await startWith([member('web', 'web:1')])
    await assert.rejects(shop.send('stop', ['web', 'nope']), /stack shop has no service shop_nope/)
    await assert.rejects(shop.send('stop', []), /name the services/)
    assert.equal(shop.service('web').stop, undefined)
    await shop.control.holdStack('shop', 'a sale', admin)
    await shop.switch('stop', 'web')
    assert.deepEqual(shop.running('web'), [])
  })
})
