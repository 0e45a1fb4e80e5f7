import { strict as assert } from 'node:assert'
import { newestContainerField } from '#model/containers/container-spec.js'
import type { TaskId } from '#model/ids.js'
import type { ServiceDependency, ServiceSpec, StartCondition, UpdateConfig } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/cluster/objects.js'

const after = (
  service: string,
  condition: StartCondition = 'service_healthy',
  over: Partial<ServiceDependency> = {},
): Pick<ServiceSpec, 'before'> => ({
  before: { dependsOn: [{ service, condition, restart: false, optional: false, ...over }], preStart: [] },
})
const withImage = (image: string) => taskSpec({ container: containerSpec({ image }) })
const toImage =
  (image: string) =>
  (spec: ServiceSpec): ServiceSpec => ({ ...spec, task: withImage(image) })
const update: UpdateConfig = {
  parallelism: 1,
  delayNs: 0,
  failureAction: 'pause',
  maxFailureRatio: 0,
  order: 'stop-first',
  monitorNs: 1e9,
}
/** The text that `service ps` shows of the tasks that wait. */
const waiting = (manager: TestManager, name = 'web') =>
  manager.tasks(name).flatMap(({ status }) => (status.state === TaskState.pending ? [status.err] : []))
const images = (manager: TestManager, name = 'web') => manager.running(name).map(({ spec }) => spec.container?.image)

describe('the order in which services start', () => {
  it('lets tasks wait until another service is healthy, and not when that one fails later', async () => {
    await using manager = await TestManager.lead(2)
    manager.agent.behave = (task) => (task.serviceId === 'db' ? 'hang' : 'run')
    await manager.create('web', { ...after('db'), mode: { kind: 'replicated', replicas: 2 } })
    assert.deepEqual(waiting(manager), ['waits until db is healthy', 'waits until db is healthy'])
    await manager.create('db')
    assert.equal(waiting(manager).length, 2)
    manager.agent.behave = () => 'run'
    await manager.agent.poke()
    await manager.quiet()
    assert.equal(manager.running('web').length, 2)

    // The database is gone, and a task of the other service ends: its replacement does not wait.
    manager.agent.behave = (task) => (task.serviceId === 'db' ? 'hang' : 'run')
    for (const { id } of [...manager.running('db'), ...manager.running('web').slice(1)])
      await manager.agent.end(id, TaskState.failed)
    await manager.pass(6_000, 1_000)
    assert.deepEqual([manager.running('db').length, manager.running('web').length], [0, 2])
  })

  it('holds an update back, while the old tasks run on, also under a new leader', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('db', { task: withImage('db:1'), update })
    await manager.create('web', {
      ...after('db'),
      task: withImage('web:1'),
      update,
      mode: { kind: 'replicated', replicas: 2 },
    })
    manager.agent.behave = ({ spec }) => (spec.container?.image === 'db:2' ? 'hang' : 'run')
    await manager.updateSpec('db', toImage('db:2'))
    await manager.updateSpec('web', toImage('web:2'))
    await manager.pass(130_000, 10_000)
    assert.deepEqual(images(manager), ['web:1', 'web:1'])
    assert.deepEqual(waiting(manager), ['waits until db is healthy'])
    await manager.stop()
    manager.start()
    await manager.pass(10_000, 1_000)
    assert.deepEqual([images(manager), waiting(manager)], [['web:1', 'web:1'], ['waits until db is healthy']])
    assert.equal(manager.service('web').updateStatus?.state, 'updating')

    manager.agent.behave = () => 'run'
    await manager.agent.poke()
    await manager.pass(10_000, 500)
    assert.deepEqual([images(manager), waiting(manager)], [['web:2', 'web:2'], []])
    assert.equal(manager.service('web').updateStatus?.state, 'completed')
  })

  it('starts all tasks of a service that was updated before its first ones could start', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', { ...after('db'), update, mode: { kind: 'replicated', replicas: 2 } })
    await manager.updateSpec('web', toImage('web:2'))
    await manager.create('db')
    await manager.pass(5_000, 500)
    assert.deepEqual(images(manager), ['web:2', 'web:2'])
  })

  it('knows services that have started or completed, and those that are not there', async () => {
    await using manager = await TestManager.lead(1)
    manager.agent.behave = (task) => (task.serviceId === 'job' ? 'fail' : 'run')
    const once = { restart: { condition: 'none', maxAttempts: 0, windowNs: 0 } } as const
    await manager.create('job', { task: taskSpec(once) })
    await manager.create('late', after('job', 'service_completed_successfully'))
    await manager.create('free', after('nobody', 'service_started', { optional: true }))
    assert.deepEqual(waiting(manager, 'late'), ['waits until job has completed'])
    assert.equal(manager.running('free').length, 1)
    manager.agent.behave = (task) => (task.serviceId === 'job' ? 'complete' : 'run')
    await manager.updateSpec('job', (spec) => ({ ...spec, task: { ...taskSpec(once), forceUpdate: 1 } }))
    await manager.pass(2_000, 500)
    assert.deepEqual([waiting(manager, 'late'), manager.running('late').length], [[], 1])
  })

  it('replaces tasks after an update of a service that they depend on with `restart`', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('db', { task: withImage('db:1'), update })
    await manager.create('web', { ...after('db', 'service_started', { restart: true }), update })
    const [before] = manager.running('web')
    await manager.updateSpec('db', (spec) => ({ ...spec, labels: { a: 'b' } }))
    await manager.pass(5_000, 500)
    assert.equal(manager.running('web')[0]?.id, before?.id)
    await manager.updateSpec('db', toImage('db:2'))
    await manager.pass(10_000, 500)
    const [replaced, ...others] = manager.running('web')
    assert.equal(others.length, 0)
    assert.notEqual(replaced?.id, before?.id)
    await manager.pass(10_000, 500)
    assert.equal(manager.running('web')[0]?.id, replaced?.id)
  })

  it('keeps the HTTP routes of a service from the job of its `pre_start`', async () => {
    await using manager = await TestManager.lead(1)
    const hook = { command: ['one'], user: '', privileged: false, dir: '', env: [], image: '', perReplica: false }
    await manager.create('web', { labels: { 'skep.http': 'a.test=80' }, before: { dependsOn: [], preStart: [hook] } })
    const view = manager.store.view()
    assert.deepEqual([view.count('service'), view.servicesWithRoute('address', 'a.test').length], [2, 1])
  })

  it('runs `pre_start` as jobs before tasks start, and pauses an update if one fails', async () => {
    await using manager = await TestManager.lead(1)
    const hook = { user: '', privileged: false, dir: '', env: [], image: '', perReplica: false }
    const preStart = ['one', 'two'].map((word) => ({ ...hook, command: [word] }))
    const ran: string[] = []
    let broken = false
    manager.agent.behave = ({ jobIteration, spec }) => {
      if (jobIteration === undefined) return 'run'
      const line = `${spec.container?.image} ${spec.container?.args.join(' ')}`
      if (ran.at(-1) !== line) ran.push(line)
      return broken ? 'fail' : 'complete'
    }
    await manager.create('web', { task: withImage('web:1'), update, before: { dependsOn: [], preStart } })
    assert.deepEqual([ran.splice(0), images(manager)], [['web:1 one', 'web:1 two'], ['web:1']])
    assert.deepEqual(manager.store.view().list('service').length, 1)

    broken = true
    await manager.updateSpec('web', toImage('web:2'))
    await manager.pass(3_000, 500)
    const { state, message } = manager.service('web').updateStatus ?? {}
    assert.deepEqual([ran.splice(0), images(manager), state], [['web:2 one'], ['web:1'], 'paused'])
    // Clients show the last lines of the task that the message names.
    assert.match(
      message ?? '',
      /^update paused due to failure or early termination of task [a-z0-9]{25}: pre_start failed/,
    )

    broken = false
    await manager.updateSpec('web', toImage('web:3'))
    await manager.pass(5_000, 500)
    assert.deepEqual([ran, images(manager)], [['web:3 one', 'web:3 two'], ['web:3']])
    // Nothing is rolled out, so nothing has to run before.
    await manager.updateSpec('web', (spec) => ({
      ...spec,
      labels: { a: 'b' },
      mode: { kind: 'replicated', replicas: 2 },
    }))
    assert.deepEqual([ran.length, images(manager)], [2, ['web:3', 'web:3']])
  })

  for (const [behaviour, when] of [
    ['fail', 'at once if it has failed'],
    ['run', 'when it has ended'],
  ] as const)
    it(`removes the job of a \`pre_start\` that the service no longer has, ${when}`, async () => {
      await using manager = await TestManager.lead(1)
      manager.agent.behave = ({ jobIteration }) => (jobIteration === undefined ? 'run' : behaviour)
      const hook = { command: ['migrate'], image: '', env: [], user: '', dir: '', privileged: false, perReplica: false }
      const findJob = () => manager.store.view().byName('service', 'web_pre-start')
      await manager.create('web', { before: { dependsOn: [], preStart: [hook] } })
      const job = findJob()
      assert.ok(job)
      await manager.updateSpec('web', ({ before: _, ...spec }) => spec)
      assert.equal(findJob() !== undefined, behaviour === 'run')
      for (const { id } of manager.running(job.id)) await manager.agent.end(id, TaskState.complete)
      await manager.quiet()
      assert.equal(findJob(), undefined)
    })

  it('counts a replica of `pre_start` once, if its replaced task has completed too', async () => {
    await using manager = await TestManager.lead(1)
    const hook = { command: ['migrate'], image: '', env: [], user: '', dir: '', privileged: false, perReplica: true }
    manager.agent.behave = () => 'run'
    const mode = { kind: 'replicated', replicas: 2 } as const
    await manager.create('web', { mode, before: { dependsOn: [], preStart: [hook] } })
    const job = manager.store.view().byName('service', 'web_pre-start') ?? assert.fail('no job')
    const first = manager.running(job.id)[0] ?? assert.fail('no task')
    const status = { ...first.status, state: TaskState.complete }
    const replaced = { ...first, id: 'replaced' as TaskId, desiredState: TaskState.shutdown, status }
    await manager.store.update((tx) => tx.create('task', replaced))
    await manager.agent.end(first.id, TaskState.complete)
    await manager.quiet()
    assert.deepEqual([manager.running('web').length, manager.running(job.id).length], [0, 1])
  })

  it('lets `pre_start` use a device that the old task has reserved', async () => {
    await using manager = await TestManager.lead(0)
    const device = { kind: 'vendor.com/nic', value: 'vendor.com/nic=a' }
    const node = testNode('n')
    const resources = { ...node.description!.resources, generic: [device] }
    const description = { ...node.description!, resources, containerFieldMax: newestContainerField }
    await manager.store.update((tx) => tx.create('node', { ...node, description }))
    manager.agent.behave = ({ jobIteration }) => (jobIteration === undefined ? 'run' : 'complete')
    const request = { driver: 'cdi', count: 0, deviceIds: [device.value], capabilities: [], options: {} }
    const using = (image: string) =>
      taskSpec({
        container: containerSpec({ image, deviceRequests: [request] }),
        resources: { reservations: { nanoCpus: 0, memoryBytes: 0, generic: [device] } },
      })
    const hook = { user: '', privileged: false, dir: '', env: [], image: '', perReplica: false, command: ['one'] }
    await manager.create('web', { task: using('web:1'), update, before: { dependsOn: [], preStart: [hook] } })
    assert.deepEqual(images(manager), ['web:1'])
    await manager.updateSpec('web', (spec) => ({ ...spec, task: using('web:2') }))
    await manager.pass(5_000, 500)
    assert.deepEqual(images(manager), ['web:2'])
    assert.deepEqual(manager.running('web')[0]?.assignedGenericResources, [device])
  })
})
