import { strict as assert } from 'node:assert'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Locator, Page } from 'playwright-core'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import { clientId, OidcIssuer } from '../../support/api/oidc-issuer.js'
import {
  checkLooks,
  launchBrowser,
  openDashboard,
  type DashboardOptions,
  type DashboardSession,
} from '../../support/dashboard/dashboard.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { labApiPort, openApiPort } from '../../support/hosts/lab-users.js'
import { serveSsh } from '../../support/hosts/ssh-server.js'
import { sendRequest } from '../../support/http/sleep-lab.js'
import { deployShop } from './live/shop.js'

const timeoutMs = 90_000
const program = join(programsFolder, 'skep')

describe('the dashboard of three managers, from a laptop', function () {
  this.timeout(300_000)
  let lab: Lab
  let manager: LabHost
  let laptop: LabHost
  let browser: Browser
  let session: DashboardSession | undefined
  let page: Page

  const section = (name: string): Locator => page.getByRole('region', { name, exact: true })
  const findSite = (tone: string, text: string): Locator =>
    page.locator(`.status-lines [data-tone=${tone}]`, { hasText: 'shop.localhost' }).filter({ hasText: text })
  const inWeb = (...command: string[]): Promise<string> => manager.skep('service', 'exec', 'shop_web', ...command)
  const fetchPath = (host: LabHost, path: string): Promise<string> =>
    laptop.runOk('curl', ['-s', '-w', '%{http_code}', '-H', 'Host: shop.localhost', `http://${host.ipv4}${path}`])

  async function close(): Promise<void> {
    const errors = session?.errors ?? []
    await session?.[Symbol.asyncDispose]()
    session = undefined
    assert.deepEqual(errors, [])
  }

  async function open(host = `unix://${manager.socketPath}`, options: DashboardOptions = {}): Promise<void> {
    await close()
    session = await openDashboard(host, { browser, on: laptop, ...options })
    page = session.page
    page.setDefaultTimeout(timeoutMs)
  }

  async function joinAs(name: string, ...rights: string[]): Promise<void> {
    await openApiPort(manager)
    await laptop.runSkepOk(['context', 'join', name, await manager.skep('user', 'create', name, ...rights)])
  }

  async function scaleInPage(service: string, replicas: number): Promise<void> {
    await page.goto(`/services/${service}`)
    await page.getByRole('button', { name: 'Scale' }).click()
    await page.getByLabel('Replicas').fill(String(replicas))
    await page.getByRole('status', { name: 'Plan' }).getByText(`→ ${replicas}`).waitFor()
    await page.getByRole('dialog').getByRole('button', { name: 'Scale' }).click()
    await page.getByText(`${replicas} of ${replicas} task`).waitFor()
  }

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 3 })
    ;[manager, laptop] = [lab.host(1), lab.outside]
    await Promise.all(['shop', 'payroll'].map((name) => deployShop(manager, name)))
    browser = await launchBrowser(laptop)
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    console.log(await page.locator('body').innerText())
    await printLogs(lab, 5)
  })
  after(async () => {
    await session?.[Symbol.asyncDispose]()
    await browser?.close()
    await lab?.close()
  })

  it('shows the age of each check, and a site that has lost its database', async () => {
    await open()
    await findSite('good', 'answers')
      .getByText(/^checked (just now|\d+ s ago)/)
      .waitFor()
    await section('Stacks')
      .getByText(/^Versions and data checked/)
      .waitFor()
    await checkLooks(page, 'sites')
    await manager.skep('service', 'scale', '-d', 'shop_db=0')
    await findSite('bad', 'status 500').waitFor()
    await section('What is wrong').getByText('shop_web does not answer').waitFor()
    await checkLooks(page, 'dead-site')
    await page.getByRole('link', { name: 'shop', exact: true }).click()
    await page.locator('.page-header').getByText('a site fails').waitFor()
    await findSite('bad', 'status 500').waitFor()
    await manager.skep('service', 'scale', '-d', 'shop_db=1')
    await findSite('good', 'answers').waitFor()
  })

  it('shows a site that fails or hangs although no task changes, and goes on checking the others', async () => {
    await page.goto('/')
    await findSite('good', 'answers').waitFor()
    await inWeb('touch', '/tmp/fails')
    await findSite('bad', 'status 500').waitFor()
    await inWeb('rm', '/tmp/fails')
    await findSite('good', 'answers').waitFor()
    await inWeb('touch', '/tmp/hangs')
    await findSite('warning', 'has not answered yet').waitFor()
    await findSite('bad', 'timeout').waitFor()
    await page.locator('.status-lines [data-tone=good]', { hasText: 'payroll.localhost' }).waitFor()
    await inWeb('rm', '/tmp/hangs')
    await findSite('good', 'answers').waitFor()
  })

  it("forecasts the loss of a host on the stack's page and on those of the nodes", async () => {
    const [task] = await converged(manager, 'shop_db', 1)
    const home = await manager.skep('node', 'inspect', '-f', '{{.Description.Hostname}}', task?.NodeID ?? '')
    await page.goto('/stacks/shop')
    await section('If a host is lost')
      .getByRole('row')
      .filter({ hasText: home })
      .getByText(/because of db/)
      .waitFor()
    await checkLooks(page, 'stack-forecast')
    await page.goto('/nodes')
    const row = page.getByRole('row').filter({ has: page.getByRole('link', { name: home, exact: true }) })
    await row.getByText(/^down: \d stack/).waitFor()
    await checkLooks(page, 'nodes-forecast')
    await row.getByRole('link').click()
    await section('If this host is lost')
      .getByRole('row', { name: /^shop down .*because of db/ })
      .waitFor()
    await section('Doctor')
      .getByText(/^checked/)
      .waitFor()
    await checkLooks(page, 'node-forecast')
  })

  it('shows the site as down during a restore, and then finds the lines and requests from before it', async () => {
    const line = await manager.skep('service', 'exec', 'shop_db', 'cat', '/data/rows')
    await sendRequest(lab, lab.host(2), 80, 'payroll.localhost')
    await eventually('the request has an answer', () => fetchPath(lab.host(3), '/cart/17'))
    await manager.skep('stack', 'snapshot', 'shop')
    await page.goto('/')
    await findSite('good', 'answers').waitFor()
    const notGood = findSite('good', 'answers').waitFor({ state: 'detached' })
    await Promise.all([notGood, manager.skep('restore', '--yes', '--at', '0s', 'shop')])
    await findSite('good', 'answers').waitFor()

    assert.ok((await manager.skep('service', 'logs', '--since', '1h', 'shop_db')).includes(line))
    for (const subject of ['service=shop_db', 'stack=shop']) {
      await page.goto(`/logs?${subject}&search=${encodeURIComponent(line)}`)
      await page.locator('.log-line', { hasText: line }).waitFor()
    }
    await page.goto('/logs?service=shop_web&search=/cart/17')
    await page.getByRole('link', { name: 'Search the access log' }).click()
    await page
      .getByRole('row', { name: `GET shop.localhost/cart/17` })
      .filter({ hasText: lab.host(3).name })
      .waitFor()
    await page.getByRole('searchbox').fill('payroll')
    await page.getByText('No request matches').waitFor()
    await page.getByRole('navigation').getByRole('link', { name: 'Routes' }).click()
    await page.getByRole('link', { name: 'Access log' }).click()
    await page.getByRole('row', { name: 'payroll.localhost' }).waitFor()
    await checkLooks(page, 'access-log')
  })

  it('shows sites and logs, and scales, over -H ssh://', async function () {
    const command = `${process.execPath} ${program} -H unix://${manager.socketPath} system dial-stdio`
    const { env } = await serveSsh(join(lab.folder, 'ssh'), backupToolOrSkip(this, 'sshd'), command)
    await open('ssh://nobody@far.test', { env })
    await findSite('good', 'answers').waitFor()
    await scaleInPage('shop_web', 2)
    await page.goto('/logs?service=shop_db')
    await page.getByText('database starts').waitFor()
    await page.goto('/logs/access?stack=shop')
    await page.getByText('/cart/17').waitFor()
  })

  it('works through ssh -L, and says that its state is old while the tunnel is closed', async function () {
    const directory = join(lab.folder, 'tunnel')
    await serveSsh(directory, backupToolOrSkip(this, 'sshd'), 'true', manager.netns)
    let tunnel: ChildProcess | undefined
    const forward = async (port: number): Promise<void> => {
      const flags = ['-N', '-L', `127.0.0.1:${port}:127.0.0.1:${port}`, 'nobody@far.test']
      tunnel = laptop.spawn(join(directory, 'ssh'), flags, { stdio: 'ignore' })
      await eventually('the tunnel is open', () => laptop.http(`http://127.0.0.1:${port}/`))
    }
    const closeTunnel = async (): Promise<void> => {
      if (tunnel?.kill()) await once(tunnel, 'close')
    }
    try {
      await open(undefined, { on: manager, forward })
      await findSite('good', 'answers').waitFor()
      await closeTunnel()
      await page.getByText('Last updated').waitFor()
      await findSite('idle', 'answered').waitFor()
      await checkLooks(page, 'old-state')
      await forward(Number(new URL(page.url()).port))
      await findSite('good', 'answers').waitFor()
    } finally {
      await close()
      await closeTunnel()
    }
  })

  /** Opens the pages with sites, forecasts and requests. None may fail, or name the other stack. */
  async function visitAsUserOfShop(user: string): Promise<void> {
    await eventually('the request has an answer', () => fetchPath(lab.host(2), '/cart/18'))
    const awaitedTexts = {
      '/': 'answers',
      '/stacks/shop': 'because of db',
      '/nodes': 'down: 1 stack',
      '/logs/access': '/cart/18',
      '/logs/access?search=localhost': '/cart/18',
      '/logs?service=shop_db&search=starts': 'database starts',
      '/services/shop_web': 'Configuration',
    }
    for (const [path, text] of Object.entries(awaitedTexts)) {
      await page.goto(path)
      await page.getByRole('main').getByText(text).first().waitFor()
      assert.deepEqual(await page.getByRole('alert').allTextContents(), [], path)
      assert.doesNotMatch(await page.content(), /payroll|Requests are missing/, path)
    }
    assert.doesNotMatch(await manager.skep('audit', '--user', user), /refused/)
  }

  it("shows a deployer the sites, forecast and requests of the user's stack alone, and scales it", async () => {
    await manager.skep('stack', 'grant', 'shop', '--image', 'busybox', '--route', 'shop.localhost')
    await joinAs('grace', '--role', 'deployer', '--stack', 'shop')
    await open('grace')
    await visitAsUserOfShop('grace')
    await page.getByText('edit the Compose file of shop').waitFor()
    await scaleInPage('shop_web', 3)
  })

  it('shows the same to a viewer who signs in by OIDC, without actions, until the rule is revoked', async () => {
    using issuer = await OidcIssuer.start(laptop)
    const ca = join(lab.folder, 'issuer.pem')
    writeFileSync(ca, issuer.caPem)
    issuer.people.set('1001', { email: 'ada@example.com', email_verified: true, groups: ['shop'] })
    await openApiPort(manager)
    const add = `issuer add corp ${issuer.url} --ca-cert ${ca} --client-id ${clientId} --scope email --scope groups`
    await manager.skep(...add.split(' '))
    const rule = await manager.skep(...'issuer allow corp --claim groups=shop --role viewer --stack shop'.split(' '))
    const target = ['-H', `tcp://${manager.ipv4}:${labApiPort}`]
    const address = await manager.skep('issuer', 'address')
    const login = laptop.spawn(process.execPath, [program, ...target, 'context', 'login', 'ada', address])
    const ended = once(login, 'close')
    let printed = ''
    login.stderr?.on('data', (chunk) => (printed += String(chunk)))
    const form = await browser.newPage({ ignoreHTTPSErrors: true })
    await form.goto(await eventually('the address is printed', () => /^(https:\S+)\n/m.exec(printed)?.[1]))
    await form.locator('[name=login]').fill('1001')
    await form.locator('[name=password]').fill('any')
    await form.getByRole('button', { name: 'Sign-in' }).click()
    await form.getByRole('button', { name: 'Continue' }).click()
    assert.deepEqual(await ended, [0, null], printed)
    await form.close()

    await open('ada')
    await page.getByText('ada@example.com viewer').waitFor()
    await visitAsUserOfShop('ada@example.com')
    assert.equal(await page.getByRole('button', { name: /^(Scale|Restart|Update image|Show values)/ }).count(), 0)
    await page.goto('/')
    await findSite('good', 'answers').waitFor()
    await manager.skep('issuer', 'revoke', 'corp', rule)
    await page
      .getByRole('status')
      .getByText(/\bkey\b/)
      .waitFor()
    await findSite('idle', 'answered').waitFor()
  })

  it('shows no removed stack while its manager restarts', async () => {
    await manager.skep('stack', 'rm', '--volumes', 'payroll')
    await open()
    await findSite('good', 'answers').waitFor()
    await page.evaluate(`globalThis.rows = new Set(); new MutationObserver(() => {
      for (const link of document.querySelectorAll('.stack-name a, .tile')) rows.add(link.textContent)
    }).observe(document.body, { childList: true, subtree: true, characterData: true })`)
    await manager.kill9()
    await page.getByText('Last updated').waitFor()
    await findSite('idle', 'answered').waitFor()
    await manager.startDaemon()
    await page.getByText(/^Live$/).waitFor()
    await findSite('good', 'answers').waitFor()
    assert.doesNotMatch(await page.evaluate<string>('[...rows].join()'), /payroll/)
  })

  it('goes on with another manager when its own dies, and still acts', async () => {
    await joinAs('root', '--role', 'admin')
    await open('root')
    const mark = page.locator('.live-mark')
    const [own] = (await mark.getAttribute('title'))?.split(',') ?? []
    const dead = lab.hosts.find(({ name }) => name === own)
    assert.ok(dead, own)
    await dead.kill9()
    await page.locator(`.live-mark:not([title^="${own},"])`, { hasText: /^Live$/ }).waitFor()
    await findSite('good', 'answers').waitFor()
    await page.goto('/services/shop_db')
    await page.getByRole('button', { name: 'Scale' }).click()
    await page.getByLabel('Replicas').fill('0')
    await page.getByRole('status', { name: 'Plan' }).getByText('→ 0').waitFor()
    await page.getByRole('dialog').getByRole('button', { name: 'Scale' }).click()
    await page.locator('.page-header').getByText('stopped').waitFor()
    await page.goto('/nodes')
    await page.getByRole('row', { name: new RegExp(`^${own} (unreachable|down)`) }).waitFor()
    await close()
  })
})
