import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import type { Browser, Locator, Page } from 'playwright-core'
import { formatLocalTime } from '#base/local-time.js'
import type { PageMessage } from '#dashboard/protocol.js'
import type { MomentListJson } from '#model/backups/stack-moment.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import { Minio } from '../../support/data/minio.js'
import { checkLooks, launchBrowser, openDashboard, type DashboardSession } from '../../support/dashboard/dashboard.js'
import { momentOf } from '../../support/dashboard/moments.js'

const stepMs = 5 * 60_000

/** Gives the page this list in place of the daemon's. */
function answerWithMoments(page: Page, list: MomentListJson): Promise<void> {
  return page.routeWebSocket(/./, (socket) => {
    const server = socket.connectToServer()
    socket.onMessage((text) => {
      const message = JSON.parse(String(text)) as PageMessage
      if (message.type !== 'start' || message.name !== 'restore.moments') server.send(text)
      else socket.send(JSON.stringify({ type: 'end', id: message.id, value: list }))
    })
  })
}

describe("the moments on a stack's page", function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  let browser: Browser
  let session: DashboardSession
  let page: Page
  let minio: Minio | undefined

  const open = (...flags: string[]): Promise<DashboardSession> =>
    openDashboard(`unix://${host.socketPath}`, { browser, flags })
  const read = (stack: string): Promise<string> =>
    host.skep('service', 'exec', `${stack}_db`, 'sh', '-c', 'echo $VERSION $(cat /data/days)')
  const findTimeline = (on = page): Locator => on.getByRole('group', { name: 'Timeline of moments' })
  const findButton = (name: string): Locator => page.getByRole('button', { name, exact: true })
  const section = (name: string): Locator => page.getByRole('region', { name, exact: true })
  const findVerdict = (): Locator => page.getByRole('region', { name: 'Operations' }).getByRole('group').first()

  async function deploy(version: number, day: string): Promise<void> {
    const db = {
      image: 'busybox',
      command: ['sh', '-c', 'echo ok > /data/index.html; exec httpd -f -p 8000 -h /data'],
      ports: ['8000:8000'],
      environment: { VERSION: String(version) },
      stop_signal: 'SIGKILL',
      volumes: ['data:/data'],
      deploy: { update_config: { monitor: '1s' } },
    }
    const file = join(lab.folder, 'shop', 'compose.yml')
    writeFileSync(file, JSON.stringify({ services: { db }, volumes: { data: {} } }))
    await host.skep('deploy', '--yes', '-f', file, 'shop')
    await host.skep('service', 'exec', 'shop_db', 'sh', '-c', `echo ${day} >> /data/days`)
  }

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    mkdirSync(join(lab.folder, 'shop'))
    await deploy(1, 'monday')
    await deploy(2, 'tuesday')
    browser = await launchBrowser()
    session = await open()
    page = session.page
    page.setDefaultTimeout(90_000)
    await page.goto('/stacks/shop')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
    assert.deepEqual(session.errors, [])
  })
  after(async () => {
    await session?.[Symbol.asyncDispose]()
    await browser?.close()
    await minio?.[Symbol.asyncDispose]()
    await lab?.close()
  })

  it('marks a deployment above the snapshot from before it, and says how far back undo reaches', async () => {
    await findTimeline().getByRole('link', { name: 'Revision 2' }).waitFor()
    const rows = await findTimeline().getByRole('listitem').allTextContents()
    assert.match(rows.join('\n'), /Revision 2 completed .*\n.*before revision 2 · h1 · before-2/)
    await page.getByRole('region', { name: 'Backups' }).getByText(/^undo/).waitFor()
  })

  it('offers nothing with --read-only', async () => {
    await using reader = await open('--read-only')
    await reader.page.goto('/stacks/shop')
    await findTimeline(reader.page).getByText('before-2').waitFor()
    assert.equal(await findTimeline(reader.page).getByRole('button').count(), 0)
  })

  it('opens a copy beside the stack, but not under its name', async () => {
    await findButton('Open a copy: before-2').click()
    await page.getByLabel('Name of the copy').fill('shop')
    await page.getByRole('alert').getByText('needs another name').waitFor()
    assert.ok(await findButton('Open the copy').isDisabled())
    await page.getByLabel('Name of the copy').fill('monday')
    await page.getByText('as the stack monday').waitFor()
    await findButton('Open the copy').click()
    const verdict = page.getByRole('group', { name: /of monday$/ })
    await verdict.getByText('Stack monday is restored').waitFor()
    assert.equal(await verdict.getAttribute('data-tone'), 'good', await verdict.innerText())
    assert.deepEqual([await read('monday'), await read('shop')], ['1 monday', '2 monday tuesday'])
    await page.getByRole('link', { name: 'Go to monday' }).click()
    await page.getByRole('heading', { name: 'Stack monday' }).waitFor()
  })

  it("shows the copy's site, and removes the copy", async () => {
    await findButton('Show its site').click()
    const link = section('Copy').getByRole('link', { name: /^http:/ })
    const [tab] = await Promise.all([page.context().waitForEvent('page'), link.click()])
    await tab.getByText('ok', { exact: true }).waitFor()
    assert.equal(await tab.evaluate('fetch("/days").then((answer) => answer.text())'), 'monday\n')
    await tab.close()
    await checkLooks(page, 'copy')
    await page.getByRole('link', { name: 'Go to the original' }).click()
    await section('Copies').getByRole('link', { name: 'monday' }).click()
    await findButton('Remove this copy').click()
    await page.getByText('Removes the volumes monday_data.').waitFor()
    await findButton('Remove').click()
    await page.getByRole('heading', { name: 'Stack shop' }).waitFor()
    assert.equal(await host.skep('service', 'ls', '--format', '{{.Name}}'), 'shop_db')
    assert.doesNotMatch(await host.skep('volume', 'ls', '-q'), /^monday_data$/m)
  })

  it('shows the plan of the command that it names, and restores the stack', async () => {
    await findButton('Restore: before-2').click()
    const plan = page.getByRole('status', { name: 'Plan' })
    await plan.getByText('Returns shop to').waitFor()
    const command = await page.getByRole('dialog').locator('.command-line code').innerText()
    // Without a terminal, the command prints its plan and changes nothing.
    const { stderr } = await host.trySkep(...command.replace(/^.* restore /, 'restore ').split(' '))
    const withoutAge = (text: string): string => text.replace(/\(.* ago, /, '(')
    const shown = withoutAge((await plan.getByRole('paragraph').allTextContents()).join('\n'))
    assert.ok(withoutAge(stderr).includes(shown), `${stderr}\n${shown}`)
    await checkLooks(page, 'restore-plan')
    await findButton('Restore').click()
    await findVerdict().getByText('Restoring shop').waitFor()
    await findButton('Undo').waitFor()
    assert.match(await findVerdict().innerText(), /runs as revision 3[^]*no data was checked/)
    assert.equal(await read('shop'), '1 monday')
    await findButton('Restore: before-3').waitFor()
    await checkLooks(page, 'restored')
  })

  it('undoes that restore from the same list', async () => {
    await findButton('Restore: before-3').click()
    await findButton('Restore').click()
    await findVerdict().getByText('runs as revision 4').waitFor()
    assert.equal(await read('shop'), '2 monday tuesday')
  })

  it('names the same revision as the overview after a scaling', async () => {
    await host.skep('service', 'scale', '--detach', 'shop_db=0')
    await section('History').getByRole('link', { name: '#5' }).waitFor()
    await host.skep('service', 'scale', 'shop_db=1')
    await page.getByRole('link', { name: 'Overview' }).click()
    await section('Stacks')
      .getByText(/^revision 4 /)
      .waitFor()
    await section('Stacks').getByRole('link', { name: 'shop', exact: true }).click()
    await page
      .locator('.page-header')
      .getByText(/· revision 4 /)
      .waitFor()
  })

  it('lists a new backup from S3, and restores it', async function () {
    Minio.skipIfMissing(this)
    minio = await Minio.start(join(lab.folder, 'minio'), host)
    await minio.mc('mb', 'test/backups')
    const [keys, recovery] = [join(lab.folder, 'keys'), join(lab.folder, 'recovery.txt')]
    writeFileSync(keys, 'AWS_ACCESS_KEY_ID=root-key\nAWS_SECRET_ACCESS_KEY=root-key-secret\n')
    const setUp = [
      'backup',
      'setup',
      `s3:${minio.url}/backups`,
      '--credentials-file',
      keys,
      '--recovery-file',
      recovery,
    ]
    const { code, stderr } = await host.runSkep(['-H', `unix://${host.socketPath}`, ...setUp], { timeoutMs: 200_000 })
    assert.equal(code, 0, stderr)
    const row = findTimeline().getByRole('listitem').filter({ hasText: 'repository' }).last()
    const listed = new Date((await row.locator('time').getAttribute('datetime')) ?? '')
    await host.skep('service', 'exec', 'shop_db', 'sh', '-c', 'echo wednesday >> /data/days')
    await row.getByRole('button', { name: /^Restore/ }).click()
    await page.getByText(`Returns shop to ${formatLocalTime(listed.getTime())}`).waitFor()
    await findButton('Restore').click()
    await findVerdict().getByText('The replaced data is kept').waitFor()
    assert.equal(await read('shop'), '2 monday tuesday')

    await page.goto('/timeline')
    const events = page.locator('.timeline li').filter({ hasText: `(data of ${formatLocalTime(listed.getTime())})` })
    await events.filter({ hasText: /backup done.*backup: [0-9a-f]{12},/ }).waitFor()
    await events.filter({ hasText: /restored.*a restore of data from a backup/ }).waitFor()
  })

  it('finds the restores in the timeline, by the author that the history names', async () => {
    await page.goto('/stacks/shop?revision=3')
    await section('Revision 3').getByText('a restore of data, with the code of revision 1').waitFor()
    const author = await section('Revision 3').locator('dt:text-is("By") + dd').innerText()
    assert.ok(author.startsWith(`${userInfo().username}@`), author)
    await page.getByRole('link', { name: 'Timeline' }).click()
    await page.getByText('a restore of data from a snapshot, as revision 3').waitFor()
    assert.equal(await page.locator('.timeline').getByText('a rollback to').count(), 0)
    await page.getByLabel('Filter events').fill('restore')
    await page.locator('.timeline li').filter({ hasText: 'as revision 3' }).getByText(`by ${author}`).waitFor()
    await checkLooks(page, 'timeline-restores')
  })

  it('offers a removed stack on the overview, and brings it back with its volumes', async () => {
    await page.getByRole('link', { name: 'Overview' }).click()
    await host.skep('stack', 'rm', '--volumes', 'shop')
    await findButton('Bring back shop').waitFor()
    assert.equal(await page.getByText('No services yet').count(), 0)
    await checkLooks(page, 'removed-stacks')
    await section('Removed stacks').getByRole('link', { name: 'shop' }).click()
    await findButton('Restore: removal').waitFor()
    await checkLooks(page, 'removed-stack')
    await findButton('Bring back shop').click()
    const plan = page.getByRole('status', { name: 'Plan' })
    await plan.getByText('shop_data').first().waitFor()
    assert.doesNotMatch(await plan.innerText(), /without that data/)
    await findButton('Restore').click()
    await findButton('Restore: removal').waitFor({ state: 'detached' })
    await converged(host, 'shop_db', 1)
    assert.equal(await read('shop'), '2 monday tuesday')
  })

  it('folds 2,000 moments by day, names what is missing, and shows markup as text', async () => {
    const markup = '<img src=x onerror=alert(1)>'
    const moments = Array.from({ length: 2_000 }, (_, at) =>
      momentOf((0xa1b2c3d4e5f6 + at).toString(16), Date.now() - at * stepMs, {
        ...(at % 4 === 3 && { Kind: 'backup', Reason: 'backup', Places: ['repository'] }),
        ...(at === 1 && { Lacks: [`/srv/${markup}/${'long'.repeat(30)}`] }),
      }),
    )
    const unasked = [{ Place: 'h2', Reason: `it is down ${markup}` }]
    await answerWithMoments(page, { Moments: moments, Unasked: unasked, IsRemoved: false })
    await page.reload()
    await page.getByText(`because h2 could not be asked: it is down ${markup}`).waitFor()
    await findTimeline().getByText(`Lacks /srv/${markup}`).waitFor()
    const oldest = findTimeline().getByText(moments.at(-1)?.ID ?? '')
    assert.ok(await oldest.isHidden())
    assert.ok((await findTimeline().getByRole('listitem').count()) <= 40)
    await checkLooks(page, 'many-moments')
    const day = findTimeline().locator('details').last()
    await day.locator('summary').click()
    await day.getByRole('listitem').first().waitFor()
    // The time of day decides how many moments the oldest day has.
    for (const button of await day.getByRole('button', { name: 'Show the rest' }).all()) await button.click()
    await oldest.waitFor()
  })
})
