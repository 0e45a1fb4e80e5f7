import { strict as assert } from 'node:assert'
import { encodeJson } from '#base/json-bytes.js'
import { mountSpec } from '#model/containers/container-spec.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import { currentRelease } from '#model/release.js'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { labelsOfInherited } from '#model/stacks/takeover.js'
import { labelsOn } from '#manager/specs/access/labels.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture } from './fixture.js'

describe('the anonymous volumes that a stack has inherited from its project', () => {
  const fixture = (over = {}) => controlFixture(undefined, over)
  const volume = 'a'.repeat(64)
  const file = ['blog_db']
  const specOf = (mounts: object[] = [], replicas = 1): ServiceSpec =>
    serviceSpec('blog_db', {
      labels: { [stackLabel]: 'blog' },
      mode: { kind: 'replicated', replicas },
      task: taskSpec({ container: containerSpec({ mounts: mounts.map((one) => mountSpec.fromJson(one, '')) }) }),
    })
  const inherited = {
    Type: 'volume',
    Source: volume,
    Target: '/data',
    VolumeOptions: { Labels: labelsOfInherited('blog') },
  }
  const sourcesOf = ({ spec }: { spec: ServiceSpec }): string[] | undefined =>
    spec.task.container?.mounts.map(({ source }) => source)

  it("stay in a deployment by Docker's client, unless the file or an update says otherwise", async () => {
    const update = async (spec: ServiceSpec, deployed: string[]): Promise<string[] | undefined> => {
      const { control } = fixture()
      const { id, meta } = await control.createService(specOf([inherited]))
      return sourcesOf(await control.updateService(id, meta.version, spec, false, undefined, deployed))
    }
    assert.deepEqual(await update(specOf(), file), [volume])
    assert.deepEqual(await update(specOf([{ Type: 'volume', Target: '/data/' }]), file), [volume])
    assert.deepEqual(await update(specOf([{ Type: 'volume', Source: 'own', Target: '/data' }]), file), ['own'])
    assert.deepEqual(await update(specOf([], 2), file), [])
    assert.deepEqual(await update(specOf(), []), [])
  })

  it('come back after the stack was removed, and are not left out because their node is silent', async () => {
    const create = async (answer: () => string): Promise<string[] | undefined> => {
      const { control, store } = fixture({
        askNode: async (_nodeId: string, kind: string) => encodeJson(kind === 'inherited-path' ? answer() : []),
      })
      await store.update((tx) => {
        const { description, ...node } = testNode('n1')
        tx.create('node', {
          ...node,
          ...(description && { description: { ...description, engineVersion: currentRelease } }),
        })
        const service = { serviceId: 'gone' as ServiceId, serviceName: 'blog_db', slot: 1 }
        const place = { nodeId: 'n1' as NodeId, nodeName: 'host1', kind: 'local' as const }
        tx.create('volumeLocation', { id: `${volume}/blog_db`, volume, ...service, ...place })
      })
      return sourcesOf(await control.createService(specOf(), undefined, file))
    }
    assert.deepEqual(await create(() => '/data'), [volume])
    assert.deepEqual(await create(() => ''), [])
    await assert.rejects(create(assert.fail), /blog_db has kept data in the volume a+ on host1, which does not answer/)
  })

  it("have labels that the stack's deployers may send", () => {
    const context = { tx: fixture().store.view(), stack: 'blog', name: 'blog_db' }
    assert.deepEqual(labelsOn('volume')(labelsOfInherited('blog'), context), [])
    assert.equal(labelsOn('volume')(labelsOfInherited('shop'), context).length, 2)
  })
})
