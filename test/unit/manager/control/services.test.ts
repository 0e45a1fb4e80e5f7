import { strict as assert } from 'node:assert'
import type { NodeId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import { node, service, serviceSpec, task } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from './fixture.js'

describe('the control API for services', () => {
  it('creates services, and finds them by id, name and id prefix', async () => {
    const { control } = controlFixture()
    const web = await control.createService(serviceSpec('web'))
    assert.equal(web.meta.version, 1)
    assert.equal(web.specVersion, 0)
    for (const ref of [web.id, 'web', web.id.slice(0, 5)]) assert.deepEqual(await control.getService(ref), web)
    assert.deepEqual(await control.listServices(), [web])
    await refused('notFound', 'service db not found', control.getService('db'))
    await refused(
      'conflict',
      'name conflicts with an existing object: service web already exists',
      control.createService(serviceSpec('web')),
    )
  })

  it('refuses an ambiguous id prefix, and prefers a name to a prefix', async () => {
    const { control, store } = controlFixture()
    await store.update((tx) => {
      for (const [id, name] of [
        ['aa1', 'one'],
        ['aa2', 'two'],
        ['b', 'aa'],
      ] as const) {
        tx.create('service', service(id, { spec: serviceSpec(name) }))
      }
    })
    assert.equal((await control.getService('aa')).id, 'b')
    await refused('invalid', 'service a is ambiguous (2 matches found)', control.getService('a'))
    await refused('invalid', 'give the id', control.getService(''))
  })

  it('updates a service whose name only an older release accepted', async () => {
    const { control, store } = controlFixture()
    const { id, meta, spec } = await control.createService(serviceSpec('a.b_c-d'))
    const old = { ...spec, name: 'a..b' }
    await store.update((tx) => {
      const service = tx.get('service', id)
      if (service) tx.update('service', { ...service, spec: old })
    })
    const { version } = (await control.getService(id)).meta
    assert(version > meta.version)
    assert.equal(
      (await control.updateService(id, version, { ...old, labels: { a: 'b' } }, false)).spec.labels['a'],
      'b',
    )
  })

  it('removes services', async () => {
    const { control } = controlFixture()
    await control.createService(serviceSpec('web'))
    await control.removeService('web')
    assert.deepEqual(await control.listServices(), [])
    await refused('notFound', 'service web not found', control.removeService('web'))
  })

  it('starts a new run of a job at each update', async () => {
    const { control } = controlFixture()
    const spec = serviceSpec('job', { mode: { kind: 'replicatedJob', maxConcurrent: 2, totalCompletions: 3 } })
    const job = await control.createService(spec)
    assert.equal(job.jobStatus?.jobIteration, 0)
    assert.equal((await control.updateService('job', job.meta.version, spec, false)).jobStatus?.jobIteration, 1)
    assert.deepEqual(await control.serviceStatuses([job.id]), { [job.id]: { running: 0, desired: 2, completed: 0 } })
  })

  it('counts running, desired and completed tasks', async () => {
    const { control, store } = controlFixture()
    const web = await control.createService(serviceSpec('web', { mode: { kind: 'replicated', replicas: 3 } }))
    const all = await control.createService(serviceSpec('all', { mode: { kind: 'global' } }))
    const job = await control.createService(serviceSpec('job', { mode: { kind: 'globalJob' } }))
    const status = (state: TaskState) => ({ ...task('x').status, state })
    await store.update((tx) => {
      tx.create('node', node('up'))
      tx.create('node', node('down', { status: { state: 'down', message: '', address: '' } }))
      tx.create(
        'task',
        task('t1', { serviceId: web.id, slot: 1, nodeId: 'up' as NodeId, status: status(TaskState.running) }),
      )
      tx.create(
        'task',
        task('t2', { serviceId: web.id, slot: 2, nodeId: 'down' as NodeId, status: status(TaskState.running) }),
      )
      tx.create(
        'task',
        task('t3', { serviceId: web.id, slot: 3, nodeId: 'up' as NodeId, status: status(TaskState.starting) }),
      )
      tx.create(
        'task',
        task('t4', {
          serviceId: web.id,
          slot: 1,
          nodeId: 'up' as NodeId,
          status: status(TaskState.running),
          desiredState: TaskState.shutdown,
        }),
      )
      tx.create(
        'task',
        task('t5', { serviceId: all.id, slot: 0, nodeId: 'up' as NodeId, status: status(TaskState.running) }),
      )
      const ofJob = { serviceId: job.id, slot: 0, jobIteration: 0, desiredState: TaskState.complete }
      tx.create('task', task('t6', { ...ofJob, nodeId: 'up' as NodeId, status: status(TaskState.complete) }))
      const replaced = { ...ofJob, desiredState: TaskState.shutdown }
      tx.create('task', task('t8', { ...replaced, nodeId: 'up' as NodeId, status: status(TaskState.complete) }))
      tx.create('task', task('t7', { ...ofJob, nodeId: 'up' as NodeId, status: status(TaskState.running) }))
    })
    assert.deepEqual(await control.serviceStatuses([web.id, all.id, job.id, 'gone']), {
      [web.id]: { running: 1, desired: 3, completed: 0 },
      [all.id]: { running: 1, desired: 1, completed: 0 },
      [job.id]: { running: 1, desired: 1, completed: 1 },
    })
  })
})
