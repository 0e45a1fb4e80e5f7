import { strict as assert } from 'node:assert'
import { maintenanceFindings } from '#daemon/doctor/maintenance-findings.js'
import { recordEvents } from '#manager/history/record.js'
import { expectsErrors } from '#manager/monitoring/usage/route-outcomes.js'
import type { Actor } from '#model/access/actor.js'
import type { ServiceSpec } from '#model/service.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { pageBytesMax, type MaintenanceChange } from '#model/stacks/stack-maintenance.js'
import { refused } from '../control/fixture.js'
import { admin, changes, ci, specOf, startTeam } from '../specs/access/team.js'

const web = (Image: string, routes = 'app.test=80'): ServiceSpec =>
  specOf({ container: { Image }, labels: routes === '' ? {} : { 'skep.http': routes } })
const rules = { allowedSubnets: [], retryAfterSeconds: 300 }
const page = Buffer.from('<p>soon</p>')

async function startApp() {
  const team = await startTeam({ beforeCommit: recordEvents })
  const apply = async (given: Partial<ChangeRequest>): Promise<void> =>
    assert.deepEqual((await team.control.apply(changes({ stack: 'app', ...given }), undefined, admin)).errors, [])
  await apply({ services: [web('web:1')] })
  const set = (change: Partial<MaintenanceChange>, actor: Actor = ci) =>
    team.control.setMaintenance({ stack: 'app', ...change }, actor)
  const listEvents = (): Record<string, string>[] =>
    team.store
      .view()
      .list('event')
      .flatMap(({ event }) => (event.action === 'maintenance' ? [event.attributes] : []))
  return { ...team, apply, set, listEvents, row: () => team.store.view().get('stackGrants', 'app') }
}

describe('the maintenance of a stack', () => {
  it('is no revision, outlasts deployments, rollbacks and holds, and ends with the stack', async () => {
    const { control, store, apply, set, row, listEvents } = await startApp()
    await control.holdStack('app', 'the sale', admin)
    await set({ rules: { ...rules, allowedSubnets: ['192.0.2.7', '2001:DB8::/32'] }, page })
    assert.equal((await control.getStack('app')).revisions.length, 1)
    await apply({ services: [web('web:2')] })
    await apply({ rollbackTo: 1 })
    const { maintenance } = await control.getStack('app')
    assert.deepEqual(maintenance?.allowedSubnets, ['192.0.2.7/32', '2001:db8::/32'])
    assert.ok(expectsErrors(store.view(), await control.getService('app_web')))
    const [finding] = maintenanceFindings(store.view())
    assert.equal(finding?.Level, 'ok')
    assert.match(
      finding.Message,
      /^stack app shows its maintenance page to all visitors except 192\.0\.2\.7\/32, .*user ci/,
    )
    await control.removeService('app_web', admin)
    assert.equal(row(), undefined)
    assert.deepEqual(listEvents(), [
      { state: 'on', allow: '192.0.2.7/32,2001:db8::/32', page: 'changed', actor: 'user:ci' },
      { state: 'off', page: 'removed', actor: 'socket' },
    ])
  })

  it('keeps the page after its end, until an empty one replaces it', async () => {
    const { control, set, row, listEvents } = await startApp()
    const on = await set({ rules, page })
    assert.deepEqual(await set({ rules }), on)
    assert.notEqual((await set({})).digest, on.digest)
    assert.deepEqual([row()?.maintenance, Buffer.from(row()?.page ?? []).toString()], [undefined, '<p>soon</p>'])
    assert.ok((await control.listGrants(admin)).every((record) => !('page' in record)))
    assert.deepEqual(await set({ page: Buffer.alloc(0) }), { stack: 'app', digest: '' })
    assert.equal(row(), undefined)
    assert.deepEqual(
      listEvents().map(({ state }) => state),
      ['on', 'off', 'off'],
    )
  })

  it('refuses bad input and other people, and stores nothing then', async () => {
    const { store, set } = await startApp()
    const { index } = store.view()
    for (const change of [{ rules }, {}]) {
      await refused('notFound', 'stack apq not found', set({ stack: 'apq', ...change }, admin))
      await refused('invalid', 'stack app_eu has no HTTP routes', set({ stack: 'app_eu', ...change }, admin))
      await refused('forbidden', 'may deploy only', set({ stack: 'app_eu', ...change }))
      await refused('forbidden', 'is a viewer', set(change, { kind: 'user', name: 'guest' }))
    }
    for (const subnet of ['192.0.2', '10.0.0.0/33', 'office', ''])
      await refused('invalid', 'is not an IP address', set({ rules: { ...rules, allowedSubnets: [subnet] } }))
    for (const retryAfterSeconds of [0, 1.5, 1e7])
      await refused('invalid', '--retry-after must be', set({ rules: { ...rules, retryAfterSeconds } }))
    await refused('invalid', 'at most 32768 bytes', set({ rules, page: Buffer.alloc(pageBytesMax + 1) }))
    assert.equal(store.view().index, index)
  })

  it('can be ended after a deployment has removed the last route', async () => {
    const { apply, set, row } = await startApp()
    await set({ rules })
    await apply({ services: [web('web:1', '')] })
    await set({})
    assert.equal(row(), undefined)
  })
})
