import { strict as assert } from 'node:assert'
import type { Actor } from '#model/access/actor.js'
import type { ServiceSpec } from '#model/service.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { gitFollower } from '#model/stacks/stack-source.js'
import { networkSpec } from '#test/support/cluster/objects.js'
import { follow } from '#test/support/cluster/followed-source.js'
import { refused } from '../control/fixture.js'
import { admin, changes, ci, fileOf, labelsOf, specOf, startTeam } from '../specs/access/team.js'

const web = (Image: string, labels: Record<string, string> = {}, Replicas = 1): ServiceSpec =>
  specOf({ container: { Image }, labels, service: { Mode: { Replicated: { Replicas } } } })

async function startApp(labels: Record<string, string> = {}) {
  const team = await startTeam()
  const apply = (given: Partial<ChangeRequest>, actor: Actor = ci) =>
    team.control.apply(changes({ stack: 'app', ...given }), undefined, actor)
  for (const image of ['web:1', 'web:2'])
    assert.deepEqual((await apply({ services: [web(image, labels)], secrets: [fileOf('app_key', 'app')] })).errors, [])
  return { ...team, apply, hold: async () => (await team.control.getStack('app')).hold }
}

describe('a held stack', () => {
  it('refuses each way in which a deployer or a commit could change it, until it is resumed', async () => {
    const { control, store, apply, update } = await startApp()
    await control.holdStack('app', 'the sale', ci)
    const { index } = store.view()
    const held = /stack app is held by user ci: the sale\. End the hold with "skep stack resume app"/
    for (const actor of [ci, gitFollower('app')])
      assert.match((await apply({ services: [web('web:3')] }, actor)).errors.join(), held)
    assert.match((await control.plan(changes({ stack: 'app', services: [web('web:2')] }), ci)).errors.join(), held)
    const [service, secret] = [await control.getService('app_web'), await control.getSecret('app_key')]
    const content = { exceptServices: [] }
    for (const request of [
      () => update(web('web:3'), ci),
      () => control.apply(changes({ services: [web('web:3')] }), undefined, ci),
      () => control.createService(specOf({}, 'app', 'more'), ci),
      () => control.removeService('app_web', ci),
      () => control.removeSecret('app_key', ci),
      () => control.updateSecret(secret.id, secret.meta.version, fileOf('app_key', 'app', 'new'), content, ci),
      () => control.updateService(service.id, service.meta.version, web('web:2', {}, 3), false, ci, ['app_web']),
      () => control.createNetwork(networkSpec('app_new', { labels: labelsOf('app') }), ci, true),
      () => control.createSecret(fileOf('app_new', 'app'), ci, true),
    ])
      await refused('forbidden', held, request())
    assert.equal(store.view().index, index)
    await control.holdStack('app', undefined, ci)
    assert.equal(store.view().get('stackGrants', 'app'), undefined)
    assert.deepEqual((await apply({ services: [web('web:3')] })).errors, [])
  })

  it("lets an admin's deployment, rollbacks, restarts and scaling through, and stays held", async () => {
    const { control, apply, update, hold } = await startApp()
    await control.holdStack('app', 'the sale', admin)
    const { spec } = await control.getService('app_web')
    const scaled = { ...spec, mode: web('web:2', {}, 3).mode }
    await update(scaled, ci)
    await update({ ...scaled, task: { ...scaled.task, forceUpdate: 1 } }, ci)
    assert.deepEqual((await apply({ services: [web('web:3')] }, admin)).errors, [])
    await update(web('web:3'), ci, true)
    assert.deepEqual((await apply({ rollbackTo: 1 })).errors, [])
    assert.equal((await control.getService('app_web')).spec.task.container?.image, 'web:1')
    assert.equal((await hold())?.reason, 'the sale')
  })

  it("leaves an admin's hold to admins, needs a stack and a reason, and ends with the stack", async () => {
    const { control, store } = await startApp()
    await refused('notFound', 'stack apq not found', control.holdStack('apq', 'why', admin))
    await refused('forbidden', 'may deploy only', control.holdStack('app_eu', 'why', ci))
    await refused('forbidden', 'is a viewer', control.holdStack('app', 'why', { kind: 'user', name: 'guest' }))
    for (const reason of [' ', 'a\nb', 'x'.repeat(201)])
      await refused('invalid', 'needs a reason', control.holdStack('app', reason, ci))
    await control.holdStack('app', 'audit', admin)
    for (const reason of ['mine', undefined])
      await refused('forbidden', 'An admin can end the hold', control.holdStack('app', reason, ci))
    await control.removeService('app_web', admin)
    assert.equal(store.view().get('stackGrants', 'app'), undefined)
  })

  it('is what a rollback by hand makes of a stack that follows a repository', async () => {
    const { store, apply, hold } = await startApp()
    await follow(store, 'app')
    await apply({ rollbackTo: 1 })
    assert.equal((await hold())?.reason, 'rollback to revision 1')
  })

  it('is what a rollback by hand makes of a stack that deploys new images, and of no other', async () => {
    for (const [mode, isHeld] of Object.entries({ deploy: true, report: false })) {
      const { control, apply, update, hold } = await startApp({ 'skep.follow': mode })
      const { notes } = await apply({ rollbackTo: 1 }, admin)
      assert.equal((await hold())?.reason, isHeld ? 'rollback to revision 1' : undefined)
      assert.equal(/is held, so that following does not undo/.test(String(notes)), isHeld)
      await control.holdStack('app', undefined, ci)
      await update(web('web:4', { 'skep.follow': mode }), ci)
      const { warnings } = await update(web('web:4'), ci, true)
      assert.equal((await hold())?.reason, isHeld ? 'rollback of app_web' : undefined)
      assert.equal(/skep stack resume app/.test(String(warnings)), isHeld)
    }
  })
})
