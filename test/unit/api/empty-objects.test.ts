import { strict as assert } from 'node:assert'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import type { TaskSpec } from '#model/engine-api/swarm.js'
import { startManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from '../cli/support/run-line.js'

describe('the empty objects of a service', () => {
  const limits = { MemoryBytes: 64 * 1024 ** 2 }

  it('come back as the client sent them, and a change of them replaces no task', async () => {
    await using daemon = await startManagerDaemon(1)
    const { services } = new EngineApi(new Client({ host: daemon.host }))
    const specOf = (task: TaskSpec) => ({ Name: 'web', TaskTemplate: task })
    const { ID: id = '' } = await services.create(
      specOf({ ContainerSpec: { Image: 'x:1', Privileges: {} }, Resources: { Limits: limits } }),
    )
    await daemon.manager.quiet()
    const running = (): string[] => daemon.manager.running(id).map((task) => task.id)
    const before = running()
    assert.equal(before.length, 1)
    const read = async () => {
      const { Spec: spec = {}, Version: version } = await services.inspect(id)
      const { ContainerSpec: container, Resources: resources } = spec.TaskTemplate ?? {}
      return { spec, version: version?.Index ?? 0, shown: [container?.Privileges !== undefined, resources] }
    }
    const first = await read()
    assert.deepEqual(first.shown, [true, { Limits: limits }])

    await services.update(id, first.version, first.spec)
    await daemon.manager.quiet()
    const second = await read()
    assert.deepEqual(second.spec, first.spec)

    const both = { Limits: limits, Reservations: {} }
    await services.update(id, second.version, specOf({ ContainerSpec: { Image: 'x:1' }, Resources: both }))
    await daemon.manager.pass(10_000, 2_000)
    assert.deepEqual([(await read()).shown, running()], [[false, both], before])
  })

  it("are those of Docker's client after service create", async () => {
    await using daemon = await startManagerDaemon(1)
    await runLine('service create -d --no-resolve-image --name web --limit-memory 64M x:1', { host: daemon.host })
    const { Spec: spec } = await new EngineApi(new Client({ host: daemon.host })).services.inspect('web')
    assert.deepEqual(spec?.TaskTemplate?.Resources, { Limits: limits, Reservations: {} })
  })
})
