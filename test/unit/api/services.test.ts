import { strict as assert } from 'node:assert'
import { request } from 'node:http'
import { json } from 'node:stream/consumers'
import type { Control } from '#model/control.js'
import type { ServiceId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import { withAuth } from '#api/registry-auth.js'
import { completeSpec } from '#api/services/completed-spec.js'
import { FakeDaemon } from '../../support/api/fake-backends.js'
import { task } from '../../support/cluster/objects.js'

type Written = { Warnings?: string[] }

describe('services and tasks in the API', () => {
  const spec = { Name: 'web', TaskTemplate: { ContainerSpec: { Image: 'app:v1' } } }
  let daemon: FakeDaemon
  let id: ServiceId

  const call = <T>(method: string, path: string, body?: object, client = 'Docker-Client/29.7.2'): Promise<T> =>
    new Promise((resolve, reject) => {
      const headers = { 'Content-Type': 'application/json', 'User-Agent': client }
      const options = { socketPath: daemon.socketPath, method, path, headers }
      request({ ...options, agent: false }, (answer) => resolve(json(answer) as Promise<T>))
        .on('error', reject)
        .end(JSON.stringify(body))
    })

  beforeEach(async () => {
    daemon = await FakeDaemon.start()
    daemon.deps.swarm.state = 'manager'
    id = (await call<{ ID: ServiceId }>('POST', '/services/create', spec)).ID
  })
  afterEach(() => daemon[Symbol.asyncDispose]())

  it('are rolled back only with `rollback=previous`, and updated with `none`', async () => {
    const { services, rollbacks } = daemon.deps.swarm.theControl
    const update = (rollback: string): Promise<object> =>
      call('POST', `/services/${id}/update?version=${services.get(id)?.meta.version}&rollback=${rollback}`, spec)
    for (const rollback of ['', 'none']) assert.deepEqual(await update(rollback), { Warnings: [] })
    assert.deepEqual(await update('last'), { message: 'unrecognized rollback option last: use "previous" or "none"' })
    assert.deepEqual(rollbacks, [])
    assert.deepEqual(await update('previous'), { Warnings: [] })
    assert.deepEqual(rollbacks, [id])
  })

  it('keep their registry login only while the image stays in that registry', async () => {
    const { theControl: control } = daemon.deps.swarm
    const service = await control.getService(id)
    await control.updateService(id, service.meta.version, withAuth(service.spec, 'e30='), false)
    const loginAfter = async (Image: string): Promise<string | undefined> => {
      const path = `/services/${id}/update?version=${control.services.get(id)?.meta.version}`
      await call('POST', path, { ...spec, TaskTemplate: { ContainerSpec: { Image } } })
      return control.services.get(id)?.spec.task.container?.registryAuth
    }
    assert.equal(await loginAfter('team/app:v2'), 'e30=')
    assert.equal(await loginAfter('reg.test/app:v2'), undefined)
  })

  it('warn of a login that names another registry than their image', async () => {
    const warningsFor = async (serveraddress: string): Promise<string> => {
      const { spec: stored } = await daemon.deps.swarm.theControl.getService(id)
      const login = Buffer.from(JSON.stringify({ username: 'ci', password: 'x', serveraddress })).toString('base64')
      const intent = { wasLookedUp: false, isRollback: false }
      return (await completeSpec(daemon.deps, withAuth(stored, login), undefined, intent)).warnings.join()
    }
    assert.match(await warningsFor('reg.test'), /without the login.* Send a login for docker.io/)
    for (const address of ['', 'https://index.docker.io/v1/', 'hub.docker.com'])
      assert.doesNotMatch(await warningsFor(address), /login/)
  })

  it('say that they wait for their volume, but repeat no other warning, if an update changes nothing', async () => {
    const { theControl: control } = daemon.deps.swarm
    const volumeWarnings: Control['volumeWarnings'] = async ({ onlyWaits }) => (onlyWaits ? ['wait'] : ['risk', 'wait'])
    Object.assign(control, { volumeWarnings })
    const ContainerSpec = { Image: 'app:v1', Mounts: [{ Type: 'volume', Source: 'data', Target: '/data' }] }
    for (const Warnings of [['risk', 'wait'], ['wait']]) {
      const path = `/services/${id}/update?version=${control.services.get(id)?.meta.version}`
      assert.deepEqual(await call('POST', path, { ...spec, TaskTemplate: { ContainerSpec } }), { Warnings })
    }
  })

  it("give warnings to every client, and notices only to skep's own", async () => {
    const { theControl: control } = daemon.deps.swarm
    const written = { ...control.services.get(id), warnings: ['risk'], notices: ['new'] }
    Object.assign(control, { createService: async () => written, updateService: async () => written })
    const update = `/services/${id}/update?version=1`
    for (const path of ['/services/create', update])
      assert.deepEqual((await call<Written>('POST', path, spec)).Warnings, ['risk'])
    assert.deepEqual((await call<Written>('POST', update, spec, 'skep')).Warnings, ['risk', 'new'])
  })

  it('list the tasks of a removed service only until they have ended', async () => {
    const { tasks, theCluster } = daemon.deps.swarm.theControl
    const removed = 'removed' as ServiceId
    for (const [name, serviceId, state] of [
      ['history', id, TaskState.failed],
      ['stopping', removed, TaskState.running],
      ['stopped', removed, TaskState.shutdown],
    ] as const)
      tasks.set(name, { ...task(name, { serviceId, status: { ...task(name).status, state } }), meta: theCluster.meta })
    const listed = await call<{ ID: string }[]>('GET', '/tasks')
    assert.deepEqual(
      listed.map(({ ID }) => ID),
      ['history', 'stopping'],
    )
  })
})
