import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, Locator } from 'playwright-core'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { connect } from '#library/connect.js'
import { describeWeek } from '#manager/monitoring/usage/week/describe-week.js'
import { UsageWeek } from '#manager/monitoring/usage/week/usage-week.js'
import { startManagerDaemon } from '../../support/api/manager-daemon.js'
import { storeWeek } from '../../support/cluster/stored-week.js'
import { checkLooks, launchBrowser, openDashboard } from '../../support/dashboard/dashboard.js'

const timeoutMs = 90_000

describe('the dashboard of a manager with simulated nodes', function () {
  this.timeout(300_000)
  let browser: Browser

  before(async () => {
    browser = await launchBrowser()
  })
  after(() => browser?.close())

  it("shows a stack's history as text, and rolls back by a plan that is still current, unless it is read-only", async () => {
    await using daemon = await startManagerDaemon(1)
    const { stacks } = connect({ host: daemon.host })
    const commit = '<img/src=x/onerror=alert(1)>'
    const deploy = async (image: string): Promise<void> => {
      const Services = [{ Name: 'shop_web', TaskTemplate: { ContainerSpec: { Image: image } } }]
      await stacks.deploy({ Name: 'shop', Services, Networks: [{ Name: 'shop_net' }] }, { commit })
      await daemon.manager.pass(20_000, 2_000)
    }
    for (const image of ['web:1', 'web:2', 'web:3']) await deploy(image)
    await using session = await openDashboard(daemon.host, { browser })
    const { page } = session
    page.setDefaultTimeout(timeoutMs)
    const section = (name: string): Locator => page.getByRole('region', { name, exact: true })
    await section('Stacks').getByRole('link', { name: 'shop', exact: true }).click()
    await section('Revision 3').getByText('web: image web:2 → web:3').waitFor()
    await section('Revision 3').getByText(commit).waitFor()
    await section('Other objects').getByText('shop_net').waitFor()
    assert.equal(await page.locator('main img').count(), 0)
    await checkLooks(page, 'stack')

    await section('History').getByRole('link', { name: '#1' }).click()
    await section('Revision 1').getByRole('button', { name: 'Roll back to this revision' }).click()
    const dialog = page.getByRole('dialog')
    await dialog.getByText('image web:3 → web:1 (restarts 1 task').waitFor()
    await dialog.getByText('stack rollback --to 1 shop').waitFor()
    await deploy('web:4')
    await dialog.locator('[type=submit]').click()
    await dialog.getByText('Nothing was changed').waitFor()
    await dialog.getByText('image web:4 → web:1 (restarts 1 task').waitFor()
    await dialog.locator('[type=submit]').click()
    await section('Revision 5').getByText('a rollback to revision 1').waitFor()
    await section('Services').getByText('web:1', { exact: true }).waitFor()
    assert.deepEqual(session.errors, [])

    await using reader = await openDashboard(daemon.host, { browser, flags: ['--read-only'] })
    await reader.page.goto('/stacks/shop?revision=2')
    await reader.page.getByText('web: image web:1 → web:2', { exact: true }).last().waitFor()
    assert.equal(await reader.page.getByRole('button', { name: /Roll back/ }).count(), 0)
  })

  it('draws a week of usage with the largest service first, and marks its deployment', async () => {
    await using daemon = await startManagerDaemon(1)
    await using scope = new Scope()
    const { store, clock } = daemon.manager
    const directory = mkdtempSync(join(tmpdir(), 'skep-week-'))
    scope.defer(() => rmSync(directory, { recursive: true }))
    clock.setWall(Date.now() - clock.nowMs())
    const timeMs = clock.nowMs() - 2 * 86_400_000
    const event = { table: 'service', action: 'create', id: 'report', name: 'report', timeMs, attributes: {} } as const
    await store.update((tx) => tx.create('event', { id: '1', event }))
    const names = ['web', 'db', 'cache', 'mail', 'worker', 'search', 'report']
    const services = names.map((name) => ({ scope: 'services' as const, id: name, name, stack: '' }))
    await storeWeek(directory, [...services, { scope: 'nodes', id: 'n1', name: 'host1', stack: '' }], clock.nowMs())
    const week = scope.use(new UsageWeek({ directory, clock, log: nullLogger, listOtherManagers: () => new Map() }))
    daemon.backends.swarm.usageWeek = (query) => describeWeek({ store, clock, week }, query)
    await using session = await openDashboard(daemon.host, { browser })
    const { page } = session
    page.setDefaultTimeout(timeoutMs)
    await page.getByRole('link', { name: 'Usage', exact: true }).click()
    await page.getByLabel('Period').selectOption('Last 7 days')
    await page.getByText('A dashed line is a deployment').waitFor()
    await page.getByText('Requests in 30 min').nth(1).waitFor()
    const first = page.getByRole('group', { name: 'Usage of services' }).locator('tbody tr').first()
    assert.match(await first.innerText(), /^report\s+\d+ MiB.*7 days\s+1$/s)
    await checkLooks(page, 'usage')
    await first.getByRole('link').click()
    await page.getByRole('link', { name: 'db', exact: true }).waitFor({ state: 'detached' })
    assert.deepEqual(session.errors, [])
  })

  it('draws the tasks of a service with 1,000 replicas a page at a time', async () => {
    await using daemon = await startManagerDaemon(20)
    await daemon.manager.create('big', { mode: { kind: 'replicated', replicas: 1_000 } })
    await daemon.manager.pass(3_000, 500)
    await using session = await openDashboard(daemon.host, { browser })
    const { page } = session
    await page.goto('/services/big')
    await page.getByText('1,000 of 1,000 tasks running').waitFor()
    await page.getByRole('button', { name: 'Next' }).click()
    await page.getByRole('link', { name: 'big.21', exact: true }).waitFor()
    assert.equal(await page.locator('tbody tr').count(), 20)
    assert.deepEqual(session.errors, [])
  })
})
