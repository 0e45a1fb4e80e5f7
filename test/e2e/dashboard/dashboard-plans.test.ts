import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import type { Browser, Locator, Page } from 'playwright-core'
import { connect } from '#library/connect.js'
import { execOk } from '#sys/exec.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { serveManager, startManagerDaemon } from '../../support/api/manager-daemon.js'
import { checkLooks, launchBrowser, openDashboard, type DashboardSession } from '../../support/dashboard/dashboard.js'
import { MoveFixture } from '../../unit/manager/data/moves/fixture.js'

const timeoutMs = 60_000

describe('the plans and words of the dashboard, with simulated nodes', function () {
  this.timeout(300_000)
  let browser: Browser

  async function open(host: string, path: string): Promise<DashboardSession> {
    const session = await openDashboard(host, { browser })
    session.page.setDefaultTimeout(timeoutMs)
    await session.page.goto(path)
    return session
  }

  /** Presses Tab until the element has the focus. */
  async function tabTo(page: Page, target: Locator): Promise<void> {
    await target.waitFor()
    for (let presses = 0; (await target.and(page.locator(':focus')).count()) === 0; presses++) {
      assert.ok(presses < 60, `Tab does not reach ${String(target)}`)
      await page.keyboard.press('Tab')
    }
    assert.notEqual(await page.evaluate('getComputedStyle(document.activeElement).outlineStyle'), 'none')
  }

  before(async () => {
    browser = await launchBrowser()
  })
  after(() => browser?.close())

  it('refuses a drain and an activation whose plans are stale, and ends the warning of a drain with it', async () => {
    await using swarm = await MoveFixture.start()
    await using daemon = await serveManager(swarm.manager, swarm.control)
    swarm.manager.enableLoop('problems')
    await swarm.replaceLeader()
    await swarm.deploy('db', { constraints: ['node.id!=n3'] })
    await using session = await open(daemon.host, '/nodes/n2')
    const { page } = session
    const dialog = page.getByRole('dialog')
    const availabilityOf = async (id: string): Promise<string> => (await swarm.control.getNode(id)).spec.availability
    const confirmStale = async (newLine: string | RegExp): Promise<void> => {
      await dialog.locator('[type=submit]').click()
      await dialog.getByText('Nothing was changed').waitFor()
      await dialog.getByText(newLine).waitFor()
    }
    await page.getByRole('button', { name: 'Drain' }).click()
    await dialog.getByText('No volume moves').waitFor()
    swarm.stalled.add('copy first')
    await swarm.setAvailability('n1', 'drain')
    await swarm.settle()
    await confirmStale('Breaks off the move of data from n1 to n2')
    await checkLooks(page, 'stale-drain')
    await swarm.resume()
    await confirmStale(/^data: cannot move/)
    assert.equal(await availabilityOf('n2'), 'active')

    await dialog.locator('[type=submit]').click()
    await dialog.waitFor({ state: 'detached' })
    await swarm.settle(60_000)
    const failedMove = page.getByText(/The move of data from n2.* has failed/i)
    await page.getByRole('link', { name: 'Overview' }).click()
    await failedMove.waitFor()

    await page.goto('/nodes/n2')
    await page.getByRole('button', { name: 'Activate' }).click()
    await dialog.getByText('The node takes new tasks').waitFor()
    await swarm.setState('n2', 'down')
    await confirmStale('The node is down')
    await swarm.setState('n2', 'ready')
    await dialog.locator('[type=submit]').click()
    await dialog.getByText('The node is down').waitFor({ state: 'detached' })
    assert.equal(await availabilityOf('n2'), 'drain')
    await dialog.locator('[type=submit]').click()
    await dialog.waitFor({ state: 'detached' })
    await swarm.settle(120_000)
    await page.getByRole('link', { name: 'Overview' }).click()
    await page.getByText('1 of 1 task running').waitFor()
    await failedMove.waitFor({ state: 'detached' })
    assert.deepEqual(session.errors, [])
  })

  it('is used with the keyboard alone, and refuses a scaling whose plan is stale', async () => {
    await using daemon = await startManagerDaemon(2)
    const { manager } = daemon
    await manager.create('web', { mode: { kind: 'replicated', replicas: 1 } })
    await manager.pass(2_000, 500)
    await using session = await open(daemon.host, '/')
    const { page } = session
    const { keyboard } = page
    const dialog = page.getByRole('dialog')
    const press = async (target: Locator): Promise<void> => {
      await tabTo(page, target)
      await keyboard.press('Enter')
    }
    await press(page.getByRole('region', { name: 'Stacks' }).getByRole('link', { name: 'web' }))
    await press(page.getByRole('button', { name: 'Scale' }))
    await tabTo(page, dialog.getByLabel('Replicas'))
    await keyboard.press('ArrowUp')
    await dialog.getByText(/1 → 2/).waitFor()
    await manager.updateSpec('web', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas: 4 } }))
    await press(dialog.locator('[type=submit]'))
    await dialog.getByText('Nothing was changed').waitFor()
    await dialog.getByText(/4 → 2/).waitFor()
    assert.equal(await dialog.locator(':focus').count(), 1, 'the focus stays in the dialog')
    await press(dialog.locator('[type=submit]'))
    await dialog.waitFor({ state: 'detached' })
    assert.deepEqual(manager.service('web').spec.mode, { kind: 'replicated', replicas: 2 })
    assert.equal(await page.locator(':focus').innerText(), 'Scale')

    await keyboard.press('/')
    await keyboard.type('node n2')
    await page.getByRole('option', { name: 'n2' }).waitFor()
    await keyboard.press('Enter')
    await press(page.getByRole('button', { name: 'Drain' }))
    await dialog.getByText('No volume moves').waitFor()
    await keyboard.press('Escape')
    await dialog.waitFor({ state: 'detached' })
    await keyboard.press('Enter')
    await dialog.getByText('No volume moves').waitFor()
    await press(dialog.locator('[type=submit]'))
    await press(page.getByRole('button', { name: 'Activate' }))
    await dialog.getByText('The node takes new tasks').waitFor()
    await press(dialog.locator('[type=submit]'))
    await page.getByRole('button', { name: 'Drain' }).waitFor()
    await press(page.getByRole('navigation').getByRole('link', { name: 'Logs' }))
    await press(page.getByRole('link', { name: 'Access log' }))
    await tabTo(page, page.getByRole('searchbox'))
    assert.deepEqual(session.errors, [])
  })

  it('says how to change a variable, and shows no template and no id of 64 digits', async () => {
    await using daemon = await startManagerDaemon(1)
    const client = connect({ host: daemon.host })
    for (const digit of ['1', '2']) {
      const Mounts = ['1', '2']
        .slice(0, Number(digit))
        .map((at) => ({ Type: 'volume' as const, Source: `shop_redis.data${at}.{{.Task.Slot}}`, Target: `/${at}` }))
      const ContainerSpec = { Image: `redis:8@sha256:${digit.repeat(64)}`, Env: ['A=1'], Mounts }
      await client.services.create({
        Name: `alone${digit}`,
        TaskTemplate: { ContainerSpec: { Image: `sha256:${'a'.repeat(64)}` } },
      })
      const Services = [{ Name: 'shop_redis', TaskTemplate: { ContainerSpec } }]
      await client.stacks.deploy({ Name: 'shop', Services })
      await daemon.manager.pass(20_000, 2_000)
    }
    // This daemon makes no events by itself.
    const [before, after] = ['1', '2'].map((digit) => `redis:8@sha256:${digit.repeat(64)}`)
    const Attributes = { name: 'shop_redis', 'image.old': before ?? '', 'image.new': after ?? '' }
    const event = { Type: 'service', Action: 'update', scope: 'swarm', time: 2, timeNano: 2e9 } as const
    daemon.backends.events.remembered.push({ ...event, Actor: { ID: 'redis', Attributes } })
    await using session = await open(daemon.host, '/')
    const { page } = session
    const awaitedTexts = {
      '/': 'alone1',
      '/services': 'sha256:aaaaaaaaaaaa',
      '/stacks/shop': 'Changes',
      '/nodes/n1': 'shop_redis.1',
      '/timeline': 'shop_redis',
      '/services/shop_redis': 'shop_redis.data2.N',
    }
    for (const [path, text] of Object.entries(awaitedTexts)) {
      await page.goto(path)
      await page.getByRole('main').getByText(text).first().waitFor()
      assert.doesNotMatch(await page.getByRole('main').innerText(), /\{\{|[0-9a-f]{64}/, path)
    }
    const configuration = page.getByRole('region', { name: 'Configuration' })
    await configuration.getByText('To change a variable or another setting, edit the Compose file of shop').waitFor()
    await checkLooks(page, 'how-to-change')
    await page.goto('/services/alone1')
    const command = await configuration.locator('.command-line code', { hasText: daemon.host }).innerText()
    await execOk(process.execPath, [join(programsFolder, 'skep'), ...command.split(' ').slice(1), '--detach'])
    await page.getByRole('region', { name: 'Variables' }).getByText('NAME').waitFor()
    assert.deepEqual(session.errors, [])
  })

  it('keeps its last state, marked as old, while a manager that has restarted passes through the past', async () => {
    await using daemon = await startManagerDaemon(1)
    await daemon.manager.create('present')
    const { swarm } = daemon.backends
    const watchPresent = swarm.watch
    const caughtUp = Promise.withResolvers<void>()
    let hasRestarted = false
    swarm.watch = async function* (signal) {
      const wasRestarted = hasRestarted
      if (wasRestarted) {
        const Services = [{ ID: 'purged', Spec: { Name: 'purged', Mode: { Replicated: { Replicas: 1 } } } }]
        yield { Services, HasProblemSet: true, HasLeader: false }
        await caughtUp.promise
        yield { Removed: ['purged'] }
      }
      for await (const line of watchPresent(signal)) {
        if (hasRestarted !== wasRestarted) return
        yield line
      }
    }
    await using session = await open(daemon.host, '/')
    const { page } = session
    const present = page.getByRole('region', { name: 'Stacks' }).getByRole('link', { name: 'present' })
    await present.waitFor()
    hasRestarted = true
    await page.getByText('The swarm has no leader').waitFor()
    await page.getByText('Last updated').waitFor()
    assert.doesNotMatch(await page.getByRole('main').innerText(), /purged|runs as it should/)
    assert.ok(await present.isVisible())
    await daemon.manager.create('later')
    caughtUp.resolve()
    await page.getByText(/^Live$/).waitFor()
    await page.getByRole('link', { name: 'later', exact: true }).waitFor()
    assert.doesNotMatch(await page.getByRole('main').innerText(), /purged/)
    assert.deepEqual(session.errors, [])
  })
})
