import { strict as assert } from 'node:assert'
import { Filters } from '#api/filters.js'
import type { Container } from '#engine/containers/container.js'
import type { EngineContext } from '#engine/containers/context.js'
import { listContainers } from '#engine/containers/view/list.js'

describe('the list of containers', () => {
  it('includes containers of derived images when it is filtered by ancestor', async () => {
    const images: Record<string, { id: string }> = {
      base: { id: 'base-id' },
      app: { id: 'app-id' },
      other: { id: 'other-id' },
    }
    const parents: Record<string, string> = { 'app-id': 'step-id', 'step-id': 'base-id' }
    const container = (name: string, image: string): Container =>
      ({
        id: name,
        name,
        isUp: false,
        status: 'exited',
        record: {
          id: name,
          name,
          imageRef: image,
          imageId: images[image]?.id,
          createdMs: 0,
          config: {},
          hostConfig: {},
          networks: {},
          mounts: [],
          endpoints: [],
          state: { status: 'exited', finishedMs: 1 },
        },
      }) as unknown as Container
    const containers = [container('one', 'base'), container('two', 'app'), container('three', 'other')]
    const context = {
      clock: { nowMs: () => 5 },
      store: { all: () => containers, links: () => new Map() },
      images: {
        idOf: (ref: string) => images[ref]?.id,
        parentOf: (id: string) => parents[id],
      },
    } as unknown as EngineContext
    const found = async (ancestor: string): Promise<unknown[]> => {
      const filters = Filters.parse(JSON.stringify({ ancestor: [ancestor] }), 'any')
      return (await listContainers(context, { all: true, size: false, filters })).map(({ Id }) => Id)
    }
    assert.deepEqual(await found('base'), ['one', 'two'])
    assert.deepEqual(await found('app'), ['two'])
    assert.deepEqual(await found('nope'), [])
  })
})
