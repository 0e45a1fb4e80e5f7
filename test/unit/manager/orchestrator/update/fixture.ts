import { strict as assert } from 'node:assert'
import type { Placement, ServiceSpec, UpdateConfig } from '#model/service.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/cluster/objects.js'

export const config = (over: Partial<UpdateConfig> = {}): UpdateConfig => ({
  parallelism: 1,
  delayNs: 0,
  failureAction: 'pause',
  maxFailureRatio: 0,
  order: 'stop-first',
  monitorNs: 1e9,
  ...over,
})
export const image = (name: string) =>
  taskSpec({
    container: containerSpec({ image: name }),
    restart: { condition: 'any', delayNs: 1e9, maxAttempts: 0, windowNs: 0 },
  })
export const placement = (over: Partial<Placement>): Placement => ({
  constraints: [],
  preferences: [],
  maxReplicas: 0,
  platforms: [],
  ...over,
})
export const reservations = (memoryBytes: number) => ({ nanoCpus: 0, memoryBytes, generic: [] })
export const toImage =
  (name: string) =>
  (spec: ServiceSpec): ServiceSpec => ({ ...spec, task: image(name) })
export const images = (manager: TestManager) =>
  manager
    .running('web')
    .map((task) => task.spec.container?.image)
    .sort()
    .join(' ')
export const status = (manager: TestManager) => {
  const found = manager.service('web').updateStatus
  return found && `${found.state}: ${found.message.replace(/task [a-z0-9]{25}/, 'task X')}`
}

export async function web(
  replicas: number,
  update: UpdateConfig,
  rollback?: UpdateConfig,
  nodes = 2,
): Promise<TestManager> {
  const manager = await TestManager.lead(nodes)
  await manager.create('web', {
    mode: { kind: 'replicated', replicas },
    task: image('a'),
    update,
    ...(rollback ? { rollback } : {}),
  })
  assert.equal(manager.running('web').length, replicas)
  return manager
}
