import { strict as assert } from 'node:assert'
import { defaultUpdateConfig } from '#model/defaults.js'
import type { ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { taskSpec } from '#test/support/cluster/objects.js'
import { specOf, volume } from '../specs/access/team.js'
import { member, request, startShop } from './fixture.js'

type Edit = (spec: ServiceSpec) => ServiceSpec

const dependsOn = [{ service: 'shop_api', condition: 'service_started', restart: false, optional: false } as const]
const same: Edit = (spec) => spec

/** Begins the second version of `api`, and of `web`, which depends on it. One second has passed. */
async function beginUpdate({ defaults = true, editApi = same, editWeb = same, hangs = '' }) {
  const shop = await startShop()
  const version = (number: number): ServiceSpec[] => [
    editApi(member('api', `api:${number}`, { mode: { kind: 'replicated', replicas: 2 } })),
    editWeb(member('web', `web:${number}`, { before: { dependsOn, preStart: [] } })),
  ]
  shop.manager.agent.behave = ({ jobIteration }) => (jobIteration === undefined ? 'run' : 'complete')
  await shop.deploy({ services: version(1), defaults })
  if (hangs)
    shop.manager.agent.behave = ({ spec, slot }) => (spec.container?.image === hangs && slot === 2 ? 'hang' : 'run')
  const { errors } = await shop.control.apply(request({ services: version(2) }), undefined, { kind: 'socket' })
  assert.deepEqual(errors, [])
  await shop.manager.pass(1_000, 100)
  return shop
}

const withData: Edit = (spec) => {
  const mounts = specOf(volume('shop_data', {}, 'shop'), 'shop').task.container?.mounts ?? []
  const { container } = spec.task
  return { ...spec, task: { ...spec.task, ...(container && { container: { ...container, mounts } }) } }
}
const hook = { command: ['migrate'], user: '', privileged: false, dir: '', env: [], image: '', perReplica: false }
const runsOnce = { condition: 'none', maxAttempts: 0, windowNs: 0 } as const

describe('the update of a service and of one that depends on it', () => {
  it('takes one monitoring period in a stack with the defaults', async () => {
    await using shop = await beginUpdate({})
    assert.deepEqual([shop.running('web'), shop.outcomes()?.at(-1)], [['web:2'], '2 deploy running'])
    await shop.manager.pass(6_000, 500)
    assert.equal(shop.outcomes()?.at(-1), '2 deploy completed')
  })

  it('takes one period also for a worker whose file has no "restart"', async () => {
    const restart = { ...runsOnce, condition: 'on-failure' } as const
    await using shop = await beginUpdate({ editWeb: (spec) => ({ ...spec, task: { ...spec.task, restart } }) })
    assert.deepEqual(shop.running('web'), ['web:2'])
  })

  it('goes back for both if the first one crashes in that period', async () => {
    await using shop = await beginUpdate({})
    for (const { id } of shop.manager.running(shop.service('api').id))
      await shop.manager.agent.end(id, TaskState.failed)
    await shop.settle()
    assert.deepEqual(shop.outcomes(), ['1 deploy completed', '2 deploy failed', '3 rollback completed'])
    assert.deepEqual(['api', 'web'].flatMap(shop.running), ['api:1', 'api:1', 'web:1'])
  })

  it('waits until each task of the first one is new, and runs', async () => {
    await using shop = await beginUpdate({ hangs: 'api:2' })
    assert.ok(shop.running('api').includes('api:2'))
    assert.deepEqual(shop.running('web'), ['web:1'])
  })

  const waits: Record<string, Parameters<typeof beginUpdate>[0]> = {
    'without the defaults': { defaults: false },
    'if the first has data': { editApi: withData },
    'if the second has data': { editWeb: withData },
    'if the second has a pre_start': { editWeb: (spec) => ({ ...spec, before: { dependsOn, preStart: [hook] } }) },
    'if the second runs once': {
      editWeb: (spec) => ({ ...spec, task: taskSpec({ ...spec.task, restart: runsOnce }) }),
    },
    'if the first has its own period': {
      editApi: (spec) => ({ ...spec, update: { ...defaultUpdateConfig, monitorNs: 8e9 } }),
    },
    'if the first has its own failure action': {
      editApi: (spec) => ({ ...spec, update: { ...defaultUpdateConfig, failureAction: 'rollback' } }),
    },
  }
  for (const [when, options] of Object.entries(waits))
    it(`takes one after the other ${when}`, async () => {
      await using shop = await beginUpdate(options)
      assert.deepEqual(['api', 'web'].flatMap(shop.running), ['api:2', 'api:2', 'web:1'])
      await shop.settle()
      assert.deepEqual(shop.running('web'), ['web:2'])
    })
})
