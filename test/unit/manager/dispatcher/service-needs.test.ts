import { strict as assert } from 'node:assert'
import { containerSpec as containerFields } from '#model/container-spec.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { service, serviceSpec, taskSpec } from '#test/support/objects.js'
import { dispatcherFixture } from './fixture.js'

function specOf(image: string, ...sources: string[]): ServiceSpec {
  const Mounts = sources.map((Source, at) => ({ Type: 'volume', Source, Target: `/${at}` }))
  const container = containerFields.fromJson({ Image: image, Mounts }, 'ContainerSpec')
  return serviceSpec('db', { mode: { kind: 'replicated', replicas: 0 }, task: taskSpec({ container }) })
}

async function needsOf(over: Partial<Service>, volumes: string[]) {
  const { store, dispatcher, agent } = await dispatcherFixture(['n1'])
  await store.update((tx) => tx.create('service', service('db', over)))
  try {
    return await dispatcher.handlers.listNeeds({ volumes }, agent('n1').call())
  } finally {
    await dispatcher.stop()
  }
}

describe('what a prune has to leave for services', () => {
  it('has the volumes and the image of a service without tasks', async () => {
    const needs = await needsOf({ spec: specOf('db:2', 'data', 'elsewhere') }, ['data', 'other'])
    assert.deepEqual(needs, { volumes: ['data'], images: ['db:2'] })
  })

  it('has the volumes of every slot and of the node, but not those named after a task', async () => {
    const spec = specOf('db:2', '{{.Service.Name}}16-{{.Task.Slot}}', 'own-{{.Node.ID}}', 'tmp-{{.Task.ID}}')
    const { volumes } = await needsOf({ spec }, ['db16-7', 'db16-n1', 'db16-x', 'web16-7', 'own-n1', 'tmp-t1'])
    assert.deepEqual(volumes, ['db16-7', 'db16-n1', 'own-n1'])
  })

  it('has the volumes of the previous version, and its image until the update is over', async () => {
    const specs = { spec: specOf('db:2', 'new'), previousSpec: specOf('db:1', 'old') }
    const at = (state: 'paused' | 'completed') => needsOf({ ...specs, updateStatus: { state, message: '' } }, ['old'])
    assert.deepEqual(await at('paused'), { volumes: ['old'], images: ['db:2', 'db:1'] })
    assert.deepEqual(await at('completed'), { volumes: ['old'], images: ['db:2'] })
  })
})
