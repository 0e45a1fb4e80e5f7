import { strict as assert } from 'node:assert'
import { taskSpecsEqual } from '#model/schema/equality.js'
import type { PortConfig, Service } from '#model/service.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'
import { containerSpec, service, serviceSpec, task, taskSpec } from '#test/support/cluster/objects.js'

describe('a service of 0.2.0', () => {
  const upgraded = (over: Partial<Service>): Partial<Service> => {
    const { worked: _, ...stored } = service('web', over)
    return upgradeRow('service', stored)
  }
  const canary = { firstVersion: 2, version: 2, isWaiting: true, obstacle: '', requests: 0, failures: 0, watchedMs: 0 }
  const dependsOn = [{ service: 'db', condition: 'service_started' as const, restart: false, optional: false }]
  const cases: [name: string, over: Partial<Service>, hasWorked: boolean][] = [
    ['was never updated', {}, true],
    ['has completed its update', { updateStatus: { state: 'completed', message: '' } }, true],
    ['is being updated', { updateStatus: { state: 'updating', message: '' } }, false],
    ['has a paused update', { updateStatus: { state: 'paused', message: '' } }, false],
    ['has a canary', { canary }, false],
    ['waits for a dependency', { spec: serviceSpec('web', { before: { dependsOn, preStart: [] } }) }, false],
  ]
  for (const [name, over, current] of cases)
    it(`has a version that has ${current ? '' : 'not '}worked if it ${name}`, () => {
      assert.deepEqual(upgraded(over).worked, { current, previous: true })
    })

  it('was last changed when its update began', () => {
    assert.equal(upgraded({ updateStatus: { state: 'completed', message: '', startedAtMs: 7 } }).specChangedAtMs, 7)
    assert(!('specChangedAtMs' in upgraded({})))
  })
})

describe('a name server of 0.1.0 that is no address', () => {
  const dns = { nameservers: ['dns.example', '10.0.0.53'], search: [], options: [] }
  const stored = taskSpec({ container: containerSpec({ dns }) })

  it('is dropped from a service and its tasks, which stay up to date', () => {
    const spec = serviceSpec('web', { task: stored })
    const web = upgradeRow('service', service('web', { spec, previousSpec: spec }))
    for (const one of [web.spec, web.previousSpec])
      assert.deepEqual(one?.task.container?.dns?.nameservers, ['10.0.0.53'])
    assert(taskSpecsEqual(upgradeRow('task', task('t1', { spec: stored })).spec, web.spec.task))
  })

  it("is dropped from a stack's history", () => {
    const entry = upgradeRow('stackEntry', { service: serviceSpec('web', { task: stored }) })
    assert.deepEqual(entry.service.task.container?.dns?.nameservers, ['10.0.0.53'])
  })
})

describe('the ports that a leader of 0.6.0 sends', () => {
  const port: PortConfig = { name: '', protocol: 'tcp', targetPort: 5432, publishedPort: 5432, publishMode: 'ingress' }
  const access = { address: '127.0.0.1', allowedSubnets: [] }
  const ports: PortConfig[] = [
    { ...port, access },
    { ...port, publishedPort: 5433, publishMode: 'host', access },
  ]
  const sent = { ports: [{ ...port, publishedPort: 0 }], whole: { ports } }

  it('are the private ports of a task', () => {
    const others = { spec: { mode: 'vip' as const, ports }, virtualIps: [] }
    const { endpoint } = upgradeRow('task', task('t1', { endpoint: { ...others, ...sent } }))
    assert.deepEqual(endpoint, { ...others, ports })
  })

  it("are the private ports of a service in a network's table", () => {
    assert.deepEqual(upgradeRow('networkService', { name: 'db', ...sent }), { name: 'db', ports })
  })
})
