import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { startLab } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import { programsFolder } from '../../lab/lab-paths.js'
import type { Lab } from '../../lab/lab.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { openDashboard } from '../../support/dashboard/dashboard.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'
import { Relay } from '../../support/networks/relay.js'
import { serveSsh } from '../../support/hosts/ssh-server.js'

const hourMs = 3_600_000

describe('the dashboard on bad days', function () {
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost
  let other: LabHost

  const waitForText = (page: Page, text: string | RegExp): Promise<void> =>
    page.getByText(text).first().waitFor({ timeout: 90_000 })
  const initSwarm = (one: LabHost): Promise<string> => one.skep('swarm', 'init', '--advertise-addr', one.ipv4)

  before(async () => {
    lab = await startLab(2)
    ;[host, other] = [lab.host(1), lab.host(2)]
    await initSwarm(other)
  })
  after(() => lab?.close())

  it('follows a host that makes a swarm, restarts, leaves it, and joins another as a worker', async () => {
    await using session = await openDashboard(`unix://${host.socketPath}`)
    const { page } = session
    await waitForText(page, 'This host is in no swarm')
    await initSwarm(host)
    await waitForText(page, '1 node · 0 services')
    await host.kill9()
    await waitForText(page, 'Connection lost.')
    await host.startDaemon()
    await host.skep('service', 'create', '-d', '--name', 'web', 'busybox', 'sleep', '1d')
    await waitForText(page, '1 of 1 task running')
    await host.skep('swarm', 'leave', '--force')
    await waitForText(page, 'This host is in no swarm')
    const token = await other.skep('swarm', 'join-token', '-q', 'worker')
    await host.skep('swarm', 'join', '--token', token, `${other.ipv4}:2377`)
    await waitForText(page, 'This host is not a running manager')
    await host.skep('run', '-d', '--init', '--name', 'alone', 'busybox', 'sleep', '1d')
    await waitForText(page, /^alone$/)
    await waitForText(page, /^Live$/)
    assert.deepEqual(session.errors, [])
  })

  it("says that its state is old after the computer has slept, and tells ages by the daemon's clock", async () => {
    await using session = await openDashboard(`unix://${other.socketPath}`)
    const { page } = session
    await waitForText(page, /^Live$/)
    other.freeze()
    try {
      // A sleep moves the time of day, but no timer.
      await page.evaluate(`{ const { now } = Date; Date.now = () => now() + ${8 * hourMs} }`)
      await waitForText(page, 'Last updated 8 h ago')
    } finally {
      other.thaw()
    }
    await waitForText(page, /^Live$/)
    // The browser's clock is now 8 hours ahead.
    const shownAt = await readStaleTime(page)
    assert.ok(Math.abs(shownAt - Date.now()) < hourMs, new Date(shownAt).toISOString())
  })

  async function readStaleTime(page: Page): Promise<number> {
    await other.kill9()
    const time = await page.locator('.stale-banner time').getAttribute('datetime')
    await other.startDaemon()
    return Date.parse(time ?? '')
  }

  it('reaches the daemon over TLS', async () => {
    const authority = await issueCertificate('authority')
    const { pem, keyPem } = await issueCertificate('127.0.0.1', authority)
    const flags = Object.entries({ cacert: authority.pem, cert: pem, key: keyPem }).map(([flag, text]) => {
      const path = join(lab.folder, `${flag.replace('cacert', 'ca')}.pem`)
      writeFileSync(path, text)
      return `--tls${flag}=${path}`
    })
    await other.stop()
    await other.startDaemon(['-H', 'tcp://127.0.0.1:2376', '--tlsverify', ...flags])
    const relay = await Relay.start({ host: '127.0.0.1', port: 0 }, () => {
      const fd = inNetns(other.netns, () => openSocket({ protocol: 'tcp', family: 4 }))
      return new Socket({ fd, allowHalfOpen: true }).connect(2376, '127.0.0.1')
    })
    try {
      const env = { DOCKER_TLS_VERIFY: '1', DOCKER_CERT_PATH: lab.folder }
      await using session = await openDashboard(`tcp://127.0.0.1:${relay.port}`, { env })
      await waitForText(session.page, '0 services')
    } finally {
      relay.close()
    }
  })

  it('logs in once over SSH', async function () {
    const command = `${process.execPath} ${join(programsFolder, 'skep')} -H unix://${other.socketPath} system dial-stdio`
    const { env, readLogins } = await serveSsh(join(lab.folder, 'ssh'), backupToolOrSkip(this, 'sshd'), command)
    await using session = await openDashboard('ssh://nobody@far.test', { env })
    await waitForText(session.page, /^Live$/)
    await waitForText(session.page, '0 services')
    assert.equal(readLogins(), 'login\n')
  })
})
