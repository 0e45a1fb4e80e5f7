import { strict as assert } from 'node:assert'
import type { Browser, Locator, Page } from 'playwright-core'
import { conflict } from '#base/errors.js'
import { serveManager, type ManagerDaemon } from '../../support/api/manager-daemon.js'
import { checkLooks, launchBrowser, openDashboard, type DashboardSession } from '../../support/dashboard/dashboard.js'
import { controlFixture } from '../../unit/manager/control/fixture.js'
import {
  deployAndWrite,
  rollBackUpTo,
  shopOf,
  startRollback,
} from '../../unit/manager/stack-copies/restore/rollback-steps.js'
import { admin, specOf, World } from '../../unit/manager/stack-copies/restore/world.js'

/** Each test goes on where the one before has ended. */
describe("the operations above the dashboard's pages, with simulated nodes", function () {
  this.timeout(300_000)
  this.bail(true)
  let world: World
  let daemon: ManagerDaemon
  let browser: Browser
  let session: DashboardSession
  /** The first shows the stack, and the second the nodes. */
  let page: Page
  let other: Page

  const findOperations = (on: Page): Locator => on.getByRole('region', { name: 'Operations' })
  const findButton = (name: string, on: Page | Locator = page): Locator => on.getByRole('button', { name, exact: true })
  const waitInBothTabs = async (text: string | RegExp): Promise<void> => {
    for (const tab of [page, other]) await findOperations(tab).getByText(text).waitFor()
  }
  const confirm = async (label: string): Promise<void> => {
    await findButton(label, page.getByRole('dialog')).click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  }
  const readData = (): string | undefined => world.disks.get('n1 shop_data')

  before(async () => {
    world = await World.create(2)
    const { store, raft: cluster, ids, clock } = world.manager
    await world.manager.setClock(Date.now() - 5 * 60_000 - clock.nowMs())
    await deployAndWrite(world, shopOf(1), 'monday')
    await deployAndWrite(world, shopOf(2), 'tuesday')
    const { control } = controlFixture({ store, cluster, clock, ids }, { ...world.deps, restores: world.control })
    daemon = await serveManager(world.manager, control)
    browser = await launchBrowser()
    session = await openDashboard(daemon.host, { browser })
    page = session.page
    page.context().setDefaultTimeout(60_000)
    other = await page.context().newPage()
    await page.goto('/stacks/shop')
    await other.goto('/nodes')
  })
  afterEach(() => assert.deepEqual(session.errors, []))
  after(async () => {
    await session?.[Symbol.asyncDispose]()
    await browser?.close()
    await daemon?.[Symbol.asyncDispose]()
    await world?.[Symbol.asyncDispose]()
  })

  it("shows another client's restore in every tab, also after a reload, and cancels it", async () => {
    const release = await rollBackUpTo(world, 'stageKept', 'n2')
    await waitInBothTabs('Restoring shop… Preparing the data of the snapshot')
    await other.reload()
    await findButton('Cancel', other).waitFor()
    await page.locator('.page-header').getByText('restoring').waitFor()
    await checkLooks(page, 'restore-running')
    {
      await using reader = await openDashboard(daemon.host, { browser, flags: ['--read-only'] })
      await findOperations(reader.page).getByText('Restoring shop').waitFor()
      assert.equal(await findOperations(reader.page).getByRole('button').count(), 0)
    }
    await findButton('Cancel', other).click()
    await waitInBothTabs('The restore of shop was cancelled.')
    release()
    await world.manager.pass(10_000, 2_500)
    assert.deepEqual([world.record().phase, readData()], ['cancelled', 'tuesday'])
  })

  it('keeps the verdict of a failed restore until one tab hides it', async () => {
    world.beforeJob = (kind) => {
      if (kind === 'stageKept') throw conflict('the disk is broken')
    }
    await startRollback(world)
    await world.finish()
    world.beforeJob = () => undefined
    await page.reload()
    await waitInBothTabs(/Stack shop was not restored.*disk is broken/)
    await checkLooks(page, 'restore-failed')
    await findButton('Hide', other).click()
    await findOperations(page).waitFor({ state: 'hidden' })
  })

  it("undoes a restore from its verdict, and from the stack's button in place of a rollback", async () => {
    await startRollback(world)
    await world.finish()
    await waitInBothTabs('Stack shop is restored, and runs as revision 3.')
    assert.equal(readData(), 'monday')
    await findButton('Undo the restore').waitFor()
    assert.equal(await findButton('Roll back').count(), 0)
    await checkLooks(page, 'restore-done')

    await findButton('Undo the restore').click()
    await page.getByRole('dialog').getByText('restore shop --at before-3').waitFor()
    await confirm('Restore')
    await world.finish()
    await waitInBothTabs('runs as revision 4')
    assert.equal(readData(), 'tuesday')

    await findButton('Undo').click()
    await confirm('Restore')
    await world.finish()
    await waitInBothTabs('runs as revision 5')
    assert.equal(readData(), 'monday')
  })

  it("lists another client's snapshot without waiting for its next round, and takes one itself", async () => {
    const moments = page.getByRole('group', { name: 'Timeline of moments' })
    await moments.getByText('before-5').waitFor()
    const { id } = await world.control.requestSnapshot('shop', admin)
    await world.manager.pass(5_000, 2_500)
    // The next round of the list is two minutes away, which is longer than this wait.
    await moments.getByText(id).waitFor()

    await findButton('Take a snapshot').click()
    await confirm('Take it')
    await world.manager.pass(5_000, 2_500)
    await moments.getByText('on request').nth(1).waitFor()
    await waitInBothTabs('Took a snapshot of shop.')
  })

  it('follows a deployment that fails to its rollback', async () => {
    await deployAndWrite(world, [specOf('shop_db', 'broken', ['shop_data']), ...shopOf(1).slice(1)], 'friday')
    await waitInBothTabs(/The deployment of shop \(revision 6\) failed: .*\s+After the rollback, shop has/)
    await checkLooks(other, 'deployment-failed')
  })
})
