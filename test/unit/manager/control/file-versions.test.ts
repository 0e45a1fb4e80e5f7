import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import type { Config } from '#model/secret.js'
import type { ServiceSpec } from '#model/service.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from './fixture.js'

const content = (text: string): Config['spec'] => ({ name: 'site', labels: {}, data: Buffer.from(text) })
const file = { name: '/site.conf', uid: '0', gid: '0', mode: 0o444 }
const all = { exceptServices: [] }

function using(name: string, { id }: Pick<Config, 'id'>, over: Partial<ServiceSpec> = {}): ServiceSpec {
  const container = containerSpec({ configs: [{ id, name: 'site', file }] })
  return serviceSpec(name, { task: taskSpec({ container }), ...over })
}

describe('versions of configs and secrets', () => {
  let manager: TestManager
  let control: ReturnType<typeof controlFixture>['control']

  beforeEach(async () => {
    manager = await TestManager.lead(2)
    const { store, raft, clock, ids } = manager
    control = controlFixture({ store, cluster: raft, clock, ids }).control
  })
  afterEach(() => manager[Symbol.asyncDispose]())

  /** The content that the running tasks of a service have in their file. */
  const seen = async (name: string): Promise<string[]> => {
    const { id } = await control.getService(name)
    return manager.running(id).map(({ spec }) => textOf(spec.container?.configs[0]?.id ?? ''))
  }
  const textOf = (id: string): string => Buffer.from(manager.store.view().get('config', id)?.spec.data ?? []).toString()
  const stored = (): string[] =>
    manager.store
      .view()
      .list('config')
      .map(({ id }) => textOf(id))
      .sort()
  const change = async (text: string, exceptServices: string[] = []): Promise<Config> => {
    const { meta } = await control.getConfig('site')
    const changed = await control.updateConfig('site', meta.version, content(text), { exceptServices })
    await manager.pass(10_000, 500)
    return changed
  }

  it('updates a service while another change of it is being written', async () => {
    const first = await control.createConfig(content('one'))
    const { id, meta, spec } = await control.createService(using('web', first))
    manager.raft.hold()
    const scaled = control.updateService(
      id,
      meta.version,
      { ...spec, mode: { kind: 'replicated', replicas: 2 } },
      false,
    )
    await manager.quiet()
    const changed = control.updateConfig('site', first.meta.version, content('two'), all)
    await manager.quiet()
    manager.raft.release()
    const [{ specVersion }] = await Promise.all([scaled, changed])
    const service = must(manager.store.view().get('service', id), 'the service is there')
    assert.ok(service.specVersion > specVersion && service.specVersion < service.meta.version, 'a valid version')
    await manager.pass(10_000, 500)
    assert.deepEqual(await seen('web'), ['two', 'two'])
  })

  it('updates the services that use a changed config, and a rollback brings the old content back', async () => {
    const first = await control.createConfig(content('one'))
    await control.createService(using('web', first, { mode: { kind: 'replicated', replicas: 2 } }))
    await manager.pass(1_000)
    assert.deepEqual(await seen('web'), ['one', 'one'])

    const second = await change('two')
    assert.notEqual(second.id, first.id)
    assert.deepEqual(await seen('web'), ['two', 'two'])
    assert.deepEqual(
      (await control.listConfigs()).map(({ id, spec }) => [id, spec.name]),
      [[second.id, 'site']],
      'clients see one config',
    )
    assert.equal((await control.getService('web')).spec.task.container?.configs[0]?.name, 'site')

    const { id, meta, spec } = await control.getService('web')
    await control.updateService(id, meta.version, spec, true)
    await manager.pass(10_000, 500)
    assert.deepEqual(await seen('web'), ['one', 'one'])
    await refused('invalid', "config 'site' is in use by the following service: web", control.removeConfig('site'))

    await refused('invalid', 'is an earlier version: update site', control.updateConfig(first.id, 1, content('x'), all))

    // The file is what it was: the tasks that run with it stay.
    const running = manager.running(id).map((task) => task.id)
    assert.equal((await change('one')).id, first.id)
    assert.deepEqual(
      manager.running(id).map((task) => task.id),
      running,
    )
  })

  it('removes a version when no service, rollback or task needs it, also after a crash', async () => {
    const { id } = await control.createConfig(content('one'))
    await control.createService(using('web', { id }))
    await manager.pass(1_000)
    await change('two')
    assert.deepEqual(stored(), ['one', 'two'], 'a rollback needs the first version')
    await manager.stop()
    await change('three')
    assert.deepEqual(stored(), ['one', 'three', 'two'], 'nobody leads')
    manager.start()
    await manager.pass(10_000, 500)
    assert.deepEqual(await seen('web'), ['three'])
    assert.deepEqual(stored(), ['three', 'two'])
    await control.removeService('web')
    await manager.pass(5_000, 500)
    assert.deepEqual(stored(), ['three'], 'the current version is the user’s')
  })

  it('leaves services to a client that updates them itself, and does not repeat jobs', async () => {
    const first = await control.createConfig(content('one'))
    await control.createService(using('web', first))
    await control.createService(using('other', first))
    const mode = { kind: 'replicatedJob', totalCompletions: 1, maxConcurrent: 1 } as const
    await control.createService(using('job', first, { mode }))
    await manager.pass(1_000)
    const runs = (await control.getService('job')).jobStatus?.jobIteration
    const second = await change('two', ['web'])
    assert.deepEqual([await seen('web'), await seen('other')], [['one'], ['two']])
    const job = await control.getService('job')
    assert.deepEqual([job.jobStatus?.jobIteration, job.spec.task.container?.configs[0]?.id], [runs, second.id])
  })

  it('changes the largest configs, and secrets', async () => {
    const big = (byte: number): Config['spec'] => ({ ...content(''), data: new Uint8Array(1000 * 1024).fill(byte) })
    const first = await control.createConfig(big(1))
    const second = await control.updateConfig('site', first.meta.version, big(2), all)
    assert.equal((await control.getConfig('site')).id, second.id)
    await refused('outOfSequence', 'update out of sequence', control.updateConfig('site', 1, big(3), all))

    const secret = await control.createSecret({ name: 'key', labels: {}, data: Buffer.from('a') })
    const next = await control.updateSecret('key', secret.meta.version, { ...secret.spec, data: Buffer.from('b') }, all)
    assert.deepEqual([next.spec.name, next.spec.data.length, next.id === secret.id], ['key', 0, false])
    assert.equal((await control.listSecrets()).length, 1)
    assert.equal(
      Buffer.from(must(manager.store.view().get('secret', next.id), 'it is there').spec.data).toString(),
      'b',
    )
  })
})
