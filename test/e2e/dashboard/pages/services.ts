import { strict as assert } from 'node:assert'
import type { Locator, Page } from 'playwright-core'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { checkLooks, findAccessibilityFaults, type DashboardSession } from '../../../support/dashboard/dashboard.js'
import { eventually } from '../../../support/eventually.js'
import type { SharedSwarm } from './shared-swarm.js'

const html = '<img src=x onerror=alert(1)>'
const timeoutMs = 90_000

export function testServices(shared: SharedSwarm): void {
  let manager: LabHost
  let session: DashboardSession | undefined
  let page: Page
  const messages: string[] = []

  const section = (name: string): Locator => page.getByRole('region', { name, exact: true })
  const create = (name: string, ...rest: string[]): Promise<string> =>
    manager.skep('service', 'create', '-d', '--no-resolve-image', '--stop-grace-period', '1s', '--name', name, ...rest)
  const inspect = async (name: string): Promise<SwarmService> =>
    JSON.parse((await manager.api('GET', `/v1.45/services/${name}`)).body) as SwarmService

  async function openDialog(button: string): Promise<Locator> {
    await page.getByRole('button', { name: button, exact: true }).click()
    return page.getByRole('dialog')
  }

  async function confirm(dialog: Locator, plan: RegExp, command: string): Promise<void> {
    await dialog.getByRole('status', { name: 'Plan' }).getByText(plan).waitFor()
    await dialog.getByText(`skep -H unix://${manager.socketPath} service ${command}`, { exact: true }).waitFor()
    await dialog.locator('[type=submit]').click()
    await dialog.waitFor({ state: 'detached' })
  }

  before(async () => {
    manager = shared.lab.host(1)
    const stack = ['--label', `com.docker.stack.namespace=${html}`]
    const quick = ['--update-monitor', '100ms', '--rollback-monitor', '100ms']
    const route = ['--http', 'shop.internal=80 https=off']
    await Promise.all([
      create(
        'worker',
        ...stack,
        '--restart-condition=none',
        'busybox',
        'sh',
        '-c',
        `echo "${html} is down" >&2; exit 3`,
      ),
      create('absent', '--restart-delay', '1h', 'busybox', `/${html}`),
      create('web', ...quick, ...route, '--replicas', '2', '--update-canary', '1', '-e', 'TOKEN=hunter2', 'web:1'),
      create('api', ...quick, 'busybox', 'sh', '-c', 'echo listening; sleep 1d'),
      create('report', '--mode', 'replicated-job', '--schedule', '0 0 29 2 *', 'busybox', 'echo', 'sent'),
    ])
    session = await shared.openDashboard(`unix://${manager.socketPath}`)
    page = session.page
    page.setDefaultTimeout(timeoutMs)
    page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => messages.push(payload.toString())))
  })
  afterEach(() => assert.deepEqual(session?.errors, []))
  after(() => session?.[Symbol.asyncDispose]())

  it("shows a crashing task's reason and last lines one click from the overview, as text", async () => {
    await section('What is wrong').locator('a[href="/services/worker"]').first().click()
    await page.getByRole('heading', { name: 'worker' }).waitFor()
    await section('What is wrong').locator('.service-trouble').getByText('non-zero exit (3)').waitFor()
    await section('What is wrong').getByText(`${html} is down`).waitFor()
    assert.equal(await page.locator('main img').count(), 0)
    await checkLooks(page, 'crash')
  })

  it('lists the services of a stack, and keeps HTML in names and errors as text', async () => {
    await page.goto('/services')
    await page.getByRole('link', { name: 'report' }).waitFor()
    await page.getByLabel('Stack').selectOption(html)
    await page.getByRole('heading', { name: `Services of ${html}` }).waitFor()
    assert.deepEqual(await page.locator('tbody a').allTextContents(), ['worker'])
    assert.deepEqual(await findAccessibilityFaults(page), [])
    await page.getByRole('link', { name: 'Open the stack' }).click()
    await page.getByRole('heading', { name: `Stack ${html}` }).waitFor()
    await section('Services').getByRole('link', { name: 'worker' }).waitFor()
    await page.goto('/services/absent')
    await section('What is wrong').locator('.service-trouble strong').getByText(html).waitFor()
    assert.equal(await page.locator('main img').count(), 0)
  })

  it('updates an image, watches the update up to its canary, and rolls it back', async () => {
    await page.goto('/services/web')
    await page.getByText('2 of 2 tasks running').waitFor()
    const dialog = await openDialog('Update image')
    await dialog.getByLabel('Image', { exact: true }).fill('web:2')
    await page.keyboard.press('Enter')
    await dialog.getByText('pauses at the canary').waitFor()
    await checkLooks(page, 'update-plan')
    await confirm(dialog, /image web:1 → web:2 \(restarts 1 task/, 'update --image web:2 web')
    await section('Update').getByText('The update waits at its canary').waitFor()
    await section('Update').getByText('1 of 2 tasks replaced').waitFor()
    await section('Update').getByRole('row', { name: 'Image web:1 web:2' }).waitFor()
    await section('Tasks').getByText('canary', { exact: true }).waitFor()
    await section('Usage').getByText('Requests', { exact: true }).waitFor()
    await checkLooks(page, 'canary')
    await confirm(await openDialog('Roll back'), /image web:2 → web:1 \(restarts 1 task/, 'rollback web')
    await section('Last update').getByText('rolled back', { exact: true }).waitFor()
    assert.equal((await inspect('web')).Spec?.TaskTemplate?.ContainerSpec?.Image, 'web:1')
  })

  it("promotes a canary, and gets a variable's value only on request", async () => {
    await manager.skep('service', 'update', '-d', '--env-add', 'TOKEN=hunter3', 'web')
    await page.goto('/services/web')
    await section('Update').getByRole('row', { name: 'Variable TOKEN (hidden) (hidden)' }).waitFor()
    await confirm(await openDialog('Promote canary'), /replaces 1 more task/, 'promote web')
    await section('Last update').getByText('completed').waitFor()
    assert.ok(messages.some((message) => message.includes('TOKEN')))
    assert.ok(!messages.some((message) => message.includes('hunter')))
    await page.getByRole('button', { name: 'Show values' }).click()
    await section('Variables').getByText('hunter3').waitFor()
  })

  it('scales and restarts a service, but not by a plan that is out of date', async () => {
    await page.goto('/services/api')
    await section('Tasks').getByText('listening').waitFor()
    const scale = await openDialog('Scale')
    await scale.getByLabel('Replicas').fill('3')
    await confirm(scale, /replicas 1 → 3 \(starts 2 tasks/, 'scale api=3')
    await page.getByText('3 of 3 tasks running').waitFor()
    const restart = await openDialog('Restart')
    await restart.getByText('restarts 3 tasks').waitFor()
    await manager.skep('service', 'scale', 'api=1')
    await restart.locator('[type=submit]').click()
    await restart.getByText('has changed since the plan was made').waitFor()
    assert.ok(!(await inspect('api')).Spec?.TaskTemplate?.ForceUpdate)
    await confirm(restart, /restarts 1 task/, 'restart api')
    const isRestarted = async (): Promise<boolean> => (await inspect('api')).UpdateStatus?.State === 'completed'
    await eventually('api is restarted', isRestarted, { timeoutMs })
    assert.equal((await inspect('api')).Spec?.TaskTemplate?.ForceUpdate, 1)
  })

  it('says that a second rollback undoes the first', async () => {
    await confirm(await openDialog('Roll back'), /restarts 1 task/, 'rollback api')
    await page.getByRole('button', { name: 'Undo the rollback' }).waitFor()
  })

  it('runs a job, and shows the run and the decision', async () => {
    await page.goto('/services/report')
    await section('Runs').getByText('No run yet').waitFor()
    await confirm(await openDialog('Run now'), /starts a run/, 'run report')
    await section('Runs')
      .getByRole('row', { name: /#1 complete .* exit code 0/ })
      .waitFor()
    await section('Decisions').getByText('run 1 started on request').waitFor()
    assert.deepEqual(await findAccessibilityFaults(page), [])
  })

  it('has past and new events in its timeline, as text, and filters them', async () => {
    await page.goto('/timeline?search=api')
    const rows = page.locator('.timeline li')
    await rows.filter({ hasText: /service api\s*created\s*by root@\S+/ }).waitFor()
    await manager.skep('service', 'update', '-d', '--label-add', 'a=b', 'api')
    await rows.filter({ hasText: 'changed labels' }).waitFor()
    await page.getByLabel('Filter events').fill('')
    await checkLooks(page, 'timeline')
    await page.getByLabel('Category').selectOption('Problems')
    await rows.filter({ hasText: 'service absent' }).first().waitFor()
    await rows.filter({ hasText: 'changed labels' }).waitFor({ state: 'detached' })
    assert.equal(await page.locator('main img').count(), 0)
  })

  it('offers no action when it is read-only', async () => {
    await session?.[Symbol.asyncDispose]()
    session = await shared.openDashboard(`unix://${manager.socketPath}`, ['--read-only'])
    page = session.page
    await page.goto('/services/web')
    await section('Last update').getByText('Variable TOKEN').waitFor()
    assert.equal(await page.getByRole('button', { name: /Scale|Restart|Update image|Roll back/ }).count(), 0)
  })
}
