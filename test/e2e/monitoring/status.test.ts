import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeSiteState } from '#model/monitoring/site.js'
import type { StatusReport } from '#model/monitoring/status-report.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, joinSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser } from '../../support/hosts/lab-users.js'
import { askProxy } from '../../support/http/http-lab.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'

/** Its first page redirects to one with the status in /tmp/status. It runs on when its server is killed. */
const appImage = {
  name: 'app:1',
  command: ['sh', '-c', 'echo 200 >/tmp/status; httpd -p 80 -h /www; httpd -p 81 -h /www; exec sleep 9999'],
  stopSignal: 'SIGKILL',
  files: {
    '/www/cgi-bin/index.cgi': {
      mode: 0o755,
      content: '#!/bin/sh\nprintf "Status: 302 Found\\r\\nLocation: /cgi-bin/page\\r\\n\\r\\n"\n',
    },
    '/www/cgi-bin/page': { mode: 0o755, content: '#!/bin/sh\nprintf "Status: $(cat /tmp/status) X\\r\\n\\r\\n"\n' },
  },
}

const waiting = { timeoutMs: 90_000, everyMs: 500 }

describe('skep status', function () {
  this.bail(true)
  this.timeout(300_000)
  let lab: Lab
  let manager: LabHost
  let other: LabHost

  function writeProject(name: string, services: object, more: object = {}): string {
    const folder = join(lab.folder, name)
    mkdirSync(join(folder, 'files'), { recursive: true })
    writeFileSync(join(folder, 'compose.yaml'), JSON.stringify({ name, services, ...more }))
    return join(folder, 'compose.yaml')
  }

  const deploy = (name: string, services: object, more: object = {}): Promise<string> =>
    manager.skep('stack', 'deploy', '-d', '--resolve-image=never', '-c', writeProject(name, services, more), name)

  async function read(host: LabHost, ...args: string[]): Promise<StatusReport> {
    const { code, stdout, stderr } = await host.trySkep('status', '--format', 'json', ...args)
    const report = JSON.parse(stdout || assert.fail(stderr)) as StatusReport
    assert.equal(code, Number(report.Findings.some(({ Level }) => Level === 'problem')))
    return report
  }

  /** Waits for these states of a stack's sites, and returns that report. */
  function waitForSites(host: LabHost, stack: string, wanted: Record<string, string>): Promise<StatusReport> {
    const check = async (): Promise<StatusReport> => {
      const report = await read(host, stack)
      const sites = report.Stacks.flatMap(({ Sites }) => Sites)
      assert.deepEqual(Object.fromEntries(sites.map((site) => [site.Address, describeSiteState(site)])), wanted)
      return report
    }
    return eventually(`the sites of ${stack} are as expected`, check, waiting)
  }

  /** The lab's hosts share this machine, whose load and disk are no part of the test. */
  const problemsOf = ({ Findings }: StatusReport): string[] =>
    Findings.filter(({ Level, Hostname }) => Level === 'problem' && !Hostname).map(({ Message }) => Message)
  const dataOf = ({ Stacks }: StatusReport): string[] =>
    Stacks.flatMap(({ Data }) =>
      Data.map(({ Kind, Data: name, LossSeconds }) => `${Kind} ${name} ${LossSeconds !== undefined}`),
    )
  const inShop = (script: string): Promise<string> => manager.skep('service', 'exec', 'shop_web', 'sh', '-c', script)
  const shopSites = (state: string): Record<string, string> => ({
    'https://shop.internal': state,
    '8080/tcp': state,
    '8081/tcp': state,
    '5353/udp': 'not checked: UDP',
  })
  const onManager = { placement: { constraints: ['node.hostname==h1'] } }

  before(async () => {
    lab = await startLab(2)
    ;[manager, other] = [lab.host(1), lab.host(2)]
    const archive = join(lab.folder, 'app.tar')
    writeFileSync(archive, await busyboxArchive([appImage]))
    await Promise.all(lab.hosts.map((host) => host.skep('load', '-q', '-i', archive)))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('shows the Compose projects of a host without a swarm', async () => {
    assert.match((await other.trySkep('status')).stdout, /^h2 is in no swarm, and has no Compose project/)
    const app = { image: 'app:1', ports: ['9090:80'], volumes: ['pages:/pages', './files:/files', '/cache'] }
    const file = writeProject('wiki', { app }, { volumes: { pages: {} } })
    await other.skep('compose', '-f', file, 'up', '-d')
    const report = await waitForSites(other, 'wiki', { '9090/tcp': 'answers' })
    const files = join(lab.folder, 'wiki/files')
    assert.deepEqual(dataOf(report).sort(), [
      'anonymous /cache false',
      `path ${files} false`,
      'volume wiki_pages false',
    ])
    await other.skep('exec', 'wiki-app-1', 'sh', '-c', 'echo 500 >/tmp/status')
    assert.deepEqual(problemsOf(await read(other)), ['wiki-app-1 does not answer at port 9090/tcp: status 500.'])
    await other.skep('compose', '-f', file, 'stop')
    assert.deepEqual(problemsOf(await waitForSites(other, 'wiki', { '9090/tcp': 'stopped' })), [])
  })

  it('says that only a manager knows stacks', async () => {
    await manager.skep('swarm', 'init', '--dispatcher-heartbeat', '5s')
    assert.match((await manager.trySkep('status')).stdout, /^There are no stacks yet/)
    await joinSwarm(other, manager)
    assert.match((await other.trySkep('status')).stdout, /^h2 is not a running manager[^]*^wiki \(Compose project\)/m)
    await assert.rejects(other.skep('status', 'shop'), /run the command on a manager/)
    await assert.rejects(manager.skep('status', 'shop'), /stack shop not found/)
  })

  it('asks a site that refuses this host, and leaves no trace in its log', async () => {
    const labels = { 'skep.http': `shop.internal=81 allow=${lab.outside.ipv4}/32` }
    const ports = ['8080:80', { mode: 'host', published: 8081, target: 80 }, '5353:53/udp']
    const placement = { constraints: ['node.hostname==h2'] }
    await deploy('shop', { web: { image: 'app:1', ports, deploy: { labels, placement } } })
    await waitForSites(manager, 'shop', shopSites('answers'))
    await askProxy(lab, manager, 'https://shop.internal/visitor')
    const findLog = async (): Promise<string | undefined> => (await manager.skep('http', 'logs')) || undefined
    assert.match(await eventually('the log has the visitor', findLog, waiting), /^.* shop\.internal\/visitor 404 .*$/)
  })

  it('shows the version that runs, and which data has a copy elsewhere', async () => {
    const volumes = { rows: { labels: { 'skep.copies': '2' } }, notes: {} }
    const db = { image: 'app:1', volumes: ['rows:/rows', '/scratch'] }
    const notes = { image: 'app:1', volumes: ['notes:/notes'], ports: ['8070:80'], deploy: onManager }
    await deploy('blog', { db, notes }, { volumes })
    const check = async (): Promise<StatusReport> => {
      const report = await read(manager, 'blog')
      assert.deepEqual(dataOf(report).sort(), [
        'volume blog_db.scratch.1 true',
        'volume blog_notes false',
        'volume blog_rows true',
      ])
      return report
    }
    await waitForSites(manager, 'blog', { '8070/tcp': 'answers' })
    const { Stacks } = await eventually('the standby copy is there', check, waiting)
    assert.deepEqual(
      Stacks[0]?.Versions.map(({ Revision }) => Revision),
      [1],
    )
    assert.match(
      (await manager.trySkep('status', 'blog')).stdout,
      /data +blog_rows on h\d +copy is \d+ s old: standby copy on h\d/,
    )
  })

  it('agrees with doctor on a program that fails, and blames only its stack', async () => {
    await inShop('echo 500 >/tmp/status')
    const report = await waitForSites(manager, 'shop', shopSites('does not answer: status 500'))
    const message = 'shop_web does not answer at https://shop.internal, port 8080/tcp, port 8081/tcp: status 500.'
    assert.deepEqual(problemsOf(report), [message])
    const { code, stdout } = await manager.trySkep('doctor')
    assert.equal(code, 1)
    assert.ok(stdout.includes(message), stdout)
    assert.doesNotMatch(stdout, /runs as it should|certificates work/)
    assert.deepEqual(problemsOf(await read(manager, 'blog')), [])
  })

  it('shows a viewer only the own stacks', async () => {
    const env = (await addLabUser(manager, 'vera', 'viewer', ['blog'])).env(manager)
    const { stdout } = await manager.runSkep(['status', '--format', 'json'], { env })
    assert.match(stdout, /blog_rows/)
    assert.doesNotMatch(stdout, /shop[_."]|8080\//)
    assert.match((await manager.runSkep(['status', 'shop'], { env })).stderr, /stack shop not found/)
  })

  it('finds the closed port of a running task, and tells it from maintenance', async () => {
    // kill fails if a child that answers a request ends first.
    await inShop('kill $(pidof httpd) || true')
    const closed = shopSites('does not answer: the port is closed')
    const { Findings } = await waitForSites(manager, 'shop', closed)
    // Once the task's host has noticed the closed port, its finding takes the place of the site's.
    assert.ok(
      Findings.some(({ Level, Subject }) => Level === 'problem' && Subject?.Name === 'shop_web'),
      JSON.stringify(Findings),
    )
    await inShop('echo 200 >/tmp/status; for port in 80 81; do httpd -p $port -h /www </dev/null >/dev/null 2>&1; done')
    await manager.skep('stack', 'maintenance', 'on', 'shop')
    await waitForSites(manager, 'shop', {
      ...shopSites('answers'),
      'https://shop.internal': 'shows its maintenance page',
    })
    await manager.skep('stack', 'maintenance', 'off', 'shop')
  })

  it('finds one bad replica, spares a database its connections, and bears an unused 443', async () => {
    const labels = { 'skep.http': 'pair.internal=80 https=off' }
    const web = { image: 'app:1', ports: ['8060:80', '8443:443'], deploy: { replicas: 2, labels } }
    const command = ['nc', '-ll', '-p', '3306', '-e', 'touch', '/tmp/connected']
    await deploy('pair', { web, db: { image: 'app:1', command, ports: ['3306:3306'] } })
    const sites = (state: string): Record<string, string> => ({
      'http://pair.internal': state,
      '3306/tcp': 'answers',
      '8060/tcp': state,
      '8443/tcp': 'not checked: nothing listens on it',
    })
    await converged(manager, 'pair_web', 2)
    await waitForSites(manager, 'pair', sites('answers'))
    await manager.skep('service', 'exec', 'pair_web', 'sh', '-c', 'echo 500 >/tmp/status')
    await waitForSites(manager, 'pair', sites('does not answer: status 500 at 1 of 2 tasks'))
    assert.doesNotMatch(await manager.skep('service', 'exec', 'pair_db', 'ls', '/tmp'), /connected/)
    await manager.skep('stack', 'rm', '--detach', 'pair')
  })

  it('lets a service fall asleep under its requests, and does not wake it', async () => {
    const flags = ['--http', 'nap.internal=80 https=off', '-p', '8090:80', '-l', 'skep.autoscale=min=0,idle=5s']
    await manager.skep('service', 'create', '-d', '--no-resolve-image', '--name', 'nap', ...flags, 'app:1')
    await waitForSites(manager, 'nap', { 'http://nap.internal': 'asleep', '8090/tcp': 'asleep' })
    await read(manager)
    assert.match(await manager.skep('service', 'ls', '--filter', 'name=nap'), /asleep/)
  })

  it('says what still answers without a quorum', async () => {
    await manager.skep('node', 'promote', 'h2')
    await eventually('h2 is a manager', async () => /Reachable/.test(await manager.skep('node', 'ls')), waiting)
    await other.kill9()
    const hasNoLeader = async (): Promise<boolean> =>
      (await manager.getJson<{ WhyStale?: string }>('/skep/v1/problems')).WhyStale !== undefined
    await eventually('the leader has stepped down', hasNoLeader, waiting)
    const report = await read(manager, 'blog')
    assert.equal(report.WhyStale, 'the swarm has no leader')
    assert.ok(report.Findings.some(({ Code }) => Code === 'no-leader'))
    assert.equal(report.Stacks[0]?.Sites[0]?.State, 'answers')
  })
})
