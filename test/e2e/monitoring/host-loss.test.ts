import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StatusReport } from '#model/monitoring/status-report.js'
import { powerOff } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { checkLooks, openDashboard } from '../../support/dashboard/dashboard.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser } from '../../support/hosts/lab-users.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'

const appImage = {
  name: 'app:1',
  command: ['httpd', '-f', '-p', '80', '-h', '/www'],
  stopSignal: 'SIGKILL',
  files: { '/www/index.html': { content: 'ok' } },
}
const waiting = { timeoutMs: 150_000, everyMs: 2_000 }

describe('what skep says of the loss of a host', function () {
  this.bail(true)
  this.timeout(360_000)
  let lab: Lab
  /** It has no task, and answers the commands. */
  let manager: LabHost
  let first: LabHost
  let second: LabHost

  function deploy(name: string, file: object): Promise<string> {
    const path = join(lab.folder, name, 'compose.yaml')
    mkdirSync(join(lab.folder, name), { recursive: true })
    writeFileSync(path, JSON.stringify({ name, ...file }))
    return manager.skep('stack', 'deploy', '-d', '--resolve-image=never', '-c', path, name)
  }

  const app = (volume: string, more: object = {}): object => ({ image: 'app:1', volumes: [`${volume}:/data`], ...more })
  const shop = (more: object = {}, web: object = {}): object => ({
    services: { db: app('rows'), web: app('uploads', web) },
    volumes: { rows: {}, uploads: {} },
    ...more,
  })

  /** Waits for these sentences, wherever their lines are wrapped. */
  function waitForStatus(stack: string, ...patterns: RegExp[]): Promise<string> {
    const check = async (): Promise<string> => {
      const { stdout } = await manager.trySkep('status', stack)
      for (const pattern of patterns) assert.match(stdout.replace(/\s+/g, ' '), pattern)
      return stdout
    }
    return eventually(`the status of ${stack} is as expected`, check, waiting)
  }

  async function listWarnings(): Promise<string[]> {
    const { Findings } = JSON.parse((await manager.trySkep('status', '--format', 'json')).stdout) as StatusReport
    return Findings.filter(({ Code }) => Code === 'failover-incomplete').map(
      ({ Level, Message }) => `${Level}: ${Message}`,
    )
  }

  const listRunning = async (host: LabHost): Promise<string[]> =>
    (await host.skep('ps', '--format', '{{.Names}}'))
      .split('\n')
      .flatMap((name) => /^(\w+)\.\d/.exec(name)?.[1] ?? [])
      .sort()

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '5s' })
    ;[first, second, manager] = [lab.host(1), lab.host(2), lab.host(3)]
    const archive = join(lab.folder, 'app.tar')
    writeFileSync(archive, await busyboxArchive([appImage]))
    await Promise.all(lab.hosts.map((host) => host.skep('load', '-q', '-i', archive)))
    for (const { name } of [second, manager]) await manager.skep('node', 'update', '--availability', 'pause', name)
    await deploy('shop', shop())
    await deploy('blog', { 'x-failover': 'manual', services: { db: app('rows') }, volumes: { rows: {} } })
    await eventually('the stacks run', async () => (await listRunning(first)).length === 3, waiting)
    await manager.skep('node', 'update', '--availability', 'active', second.name)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('names the services that would stay down, with the cause and a remedy', async () => {
    await waitForStatus(
      'shop',
      /If h1 is lost: down until you act, because of db and web db stays down: the volume rows has no standby copy\./,
      /-> Deploy the stack with "x-failover: true" at the top of its file\. If h2 or h3 is lost: keeps running/,
    )
    assert.deepEqual(await listWarnings(), [])
  })

  it('warns of a stack with x-failover whose site is only at one host', async () => {
    await deploy('shop', shop({ 'x-failover': true }, { 'x-http': `${second.ipv4}=80 https=off` }))
    await waitForStatus(
      'shop',
      /If h2 is lost: down until you act, because of [\d.]+ web gets no visitors: [\d.]+ points only at h2\./,
      /If h1 is lost: back by itself in about [^,]+, without the last \d+ s of writes/,
      /WARNING shop would not survive the loss of h2/,
    )
  })

  it('shows a deployer the own stack', async () => {
    const env = (await addLabUser(manager, 'dora', 'deployer', ['blog'])).env(manager)
    const { stdout } = await manager.runSkep(['status'], { env })
    assert.match(
      stdout,
      /If h1 is lost: down until you act, because of db\n +db stays down: the standby copy of rows waits/,
    )
    assert.doesNotMatch(stdout, /shop/)
  })

  it('shows the same in the dashboard', async () => {
    await using session = await openDashboard(`unix://${manager.socketPath}`)
    const { page } = session
    page.setDefaultTimeout(90_000)
    await page.goto('/volumes')
    const table = page.getByRole('region', { name: 'If a host is lost' }).getByRole('group', { name: 'Stacks at risk' })
    await table.getByRole('row', { name: /blog h1 down down until you act, because of db/ }).waitFor()
    await table.getByRole('row', { name: /shop h1 recovers back by itself in about .* of writes/ }).waitFor()
    await checkLooks(page, 'host-losses')
    await page.goto('/services/shop_db')
    await table.getByRole('row', { name: /shop h2 down .* points only at h2/ }).waitFor()
    assert.equal(await table.getByRole('link', { name: 'blog' }).count(), 0)
    assert.deepEqual(session.errors, [])
  })

  it('is right when the host loses power', async () => {
    await deploy('shop', shop({ 'x-failover': true }))
    await waitForStatus(
      'shop',
      /revision 3 since/,
      /If h1 is lost: back by itself.* If h2 or h3 is lost: keeps running/,
    )
    assert.deepEqual(await listWarnings(), [])
    const advice = await waitForStatus('blog', /If h1 is lost: down until you act/)
    await powerOff(lab, first)
    await eventually('shop is back', async () => (await listRunning(second)).length >= 2, waiting)
    assert.deepEqual(await listRunning(second), ['shop_db', 'shop_web'])
    await waitForStatus('shop', /If h2 is lost: down until you act, because of the quorum/)
    await followAdvice(manager, advice, 'host-loss-text.ts: volume promote', { add: ['--force'] })
    assert.deepEqual(await listRunning(second), ['blog_db', 'shop_db', 'shop_web'])
  })
})
