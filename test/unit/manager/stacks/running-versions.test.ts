import { strict as assert } from 'node:assert'
import { membersOf } from '#manager/stacks/rules/members.js'
import { listRunningImages, listRunningVersions } from '#manager/stacks/running-versions.js'
import type { ReadTx } from '#manager/store/store.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { describeCommit, describeVersion } from '#model/monitoring/status-report.js'
import { withReplicas } from '#model/services/autoscale.js'
import { member, request, startShop } from './fixture.js'

const rollsBack = { update: { ...defaultUpdateConfig, failureAction: 'rollback' as const } }
const first = { services: [member('web', 'web:1', rollsBack), member('db', 'db:1')], commit: 'aaa', subject: 'First' }

function describeRunning({ store }: { store: { view(): ReadTx } }): string[] {
  const tx = store.view()
  return listRunningVersions(tx, 'shop', membersOf(tx, 'shop', 'service')).map((one) =>
    [describeVersion(one), describeCommit(one), one.Subject, one.Services.join('+')].filter(Boolean).join(', '),
  )
}

describe('the versions that a stack runs', () => {
  it('are those of its tasks, and not the newest revision', async () => {
    await using shop = await startShop()
    await shop.deploy(first)
    await shop.manager.stop()
    await shop.control.apply(request({ services: [member('web', 'web:2', rollsBack)], commit: 'bbb' }))
    assert.deepEqual(describeRunning(shop), ['revision 1, aaa, First, shop_db+shop_web'])
    assert.deepEqual(listRunningImages(shop.store.view(), shop.service('web')).map(describeVersion), ['web:1'])
    shop.manager.start()
    await shop.settle()
    assert.deepEqual(describeRunning(shop), ['revision 2, bbb, shop_db+shop_web'])
  })

  it('are the earlier one after a service has gone back, and after a rollback of the stack', async () => {
    await using shop = await startShop()
    await shop.deploy(first)
    await shop.deploy({ services: [member('web', 'bad', rollsBack)], commit: 'bbb' })
    assert.deepEqual(describeRunning(shop), ['revision 1, aaa, First, shop_db+shop_web'])
    await shop.deploy({ services: [member('web', 'web:3', rollsBack)], commit: 'ccc' })
    await shop.rollBack(1)
    assert.deepEqual(describeRunning(shop), ['revision 4 (back to 1), aaa, First, shop_db+shop_web'])
  })

  it('are two if only a part of a deployment has gone back', async () => {
    await using shop = await startShop()
    await shop.deploy(first)
    await shop.deploy({ services: [member('web', 'bad', rollsBack), member('db', 'db:2')], commit: 'bbb' })
    assert.deepEqual(describeRunning(shop), ['revision 2 (failed), bbb, shop_db', 'revision 1, aaa, First, shop_web'])
  })

  it('stay with scaling, and show a change of one service', async () => {
    await using shop = await startShop()
    await shop.deploy(first)
    await shop.update(withReplicas(shop.service('web').spec, 3))
    await shop.settle()
    assert.deepEqual(describeRunning(shop), ['revision 1, aaa, First, shop_db+shop_web'])
    await shop.update(member('db', 'db:2'))
    await shop.settle()
    assert.deepEqual(describeRunning(shop), ['revision 3, aaa with changes, First, shop_db+shop_web'])
  })
})
