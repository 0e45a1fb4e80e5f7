import { strict as assert } from 'node:assert'
import { applyChanges } from '#manager/changes/apply.js'
import { emptyChangeRequest } from '#model/stacks/change-plan.js'
import { stackLabel } from '#model/stacks/stack.js'
import { secret } from '../../../../support/cluster/objects.js'
import { controlFixture } from '../../control/fixture.js'
import { admin, World } from '../restore/world.js'
import { fork, forkRequest, getSpec, readShop } from './shop.js'

describe('the original of a fork', () => {
  let world: World
  beforeEach(async () => {
    world = await World.create(1)
  })
  afterEach(() => world[Symbol.asyncDispose]())

  it("keeps a secret with a fixed name that Docker's client sends for the fork", async () => {
    await world.deploy([], { ...readShop('shop'), secrets: [secret('key').spec] })
    world.write('monday')
    await fork(world)
    const before = world.view.byName('secret', 'key') ?? assert.fail()
    const spec = { ...before.spec, labels: { [stackLabel]: 'try' } }
    const { store, raft, clock, ids } = world.manager
    const { control } = controlFixture({ store, cluster: raft, clock, ids })
    await assert.rejects(control.updateSecret(before.id, before.meta.version, spec), /try is a sealed copy/)
    const request = { ...emptyChangeRequest(), stack: 'try', secrets: [{ ...spec, data: Buffer.from('new') }] }
    assert.match((await applyChanges(world.deps, request, undefined, admin)).errors.join(), /try is a sealed copy/)
    assert.equal(world.view.byName('secret', 'key'), before)
  })

  it('comes first when memory is short', async () => {
    const task = { Resources: { Reservations: { MemoryBytes: 64 << 20 } } }
    await world.deploy([], readShop('shop', { db: { task, container: { OomScoreAdj: -500 } } }))
    world.write('monday')
    await fork(world)
    const { container, resources } = getSpec(world, 'try_db').task
    assert.deepEqual([container?.oomScoreAdj, resources?.reservations?.memoryBytes], [1000, 0])
  })

  it('is not deployed unsealed under the name of a fork that is still being copied', async () => {
    await world.deploy([], readShop('shop'))
    world.write('monday')
    let release = (): void => undefined
    const released = new Promise<void>((resolve) => (release = resolve))
    world.beforeJob = (kind) => (kind === 'finishKeep' ? released : undefined)
    await world.control.forkStack(forkRequest(), admin)
    await assert.rejects(applyChanges(world.deps, readShop('try'), undefined, admin).finally(release), /stack try/)
    assert.equal(await world.finish('try'), 'done')
  })
})
