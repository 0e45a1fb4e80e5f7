import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { allWell, leaderOf } from '../../lab/faults.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { FailedUpdates } from '../../support/releases/failed-updates.js'
import { ReceiverServers } from '../../support/alerts/alert-receivers.js'
import { addLabUser } from '../../support/hosts/lab-users.js'
import { eventually } from '../../support/eventually.js'
import { skipBecause } from '../../support/skip.js'

/** Each test goes on with the swarm of the one before. */
describe('a stack on two managers and a worker that are upgraded from 0.5.0', function () {
  this.timeout(180_000)
  let lab: Lab
  let first: LabHost
  let second: LabHost
  let receivers: ReceiverServers
  let failures: FailedUpdates

  before(async function () {
    if (!isInHistory('0.5.0')) skipBecause(this, 'the upgrade from 0.5.0 needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({ hosts: 3, managers: 2, flags: ['--alert-delay=1s'], daemon: await earlierDaemon('0.5.0') })
    first = await leaderOf(lab, lab.host(1))
    second = lab.host(first === lab.host(1) ? 2 : 1)
    writeFileSync(
      join(lab.folder, 'shop.yml'),
      `services:
  web:
    image: busybox
    command: httpd -f -h /
    stop_signal: SIGKILL
    ports: ["8090:80"]
    secrets: [key]
    deploy: {mode: global, update_config: {parallelism: 0, monitor: 100ms}}
secrets: {key: {file: ./key}}
`,
    )
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await receivers?.[Symbol.asyncDispose]()
    await lab?.close()
  })

  const deploy = async (host: LabHost, key: string): Promise<void> => {
    writeFileSync(join(lab.folder, 'key'), key)
    const file = join(lab.folder, 'shop.yml')
    await host.skep('stack', 'deploy', '-q', '--detach=false', '--resolve-image', 'never', '-c', file, 'shop')
    await waitForKey(key)
  }
  const waitForKey = async (key: string): Promise<void> => {
    for (const host of lab.hosts) {
      const isServed = async (): Promise<boolean> =>
        (await lab.outside.http(`http://${host.ipv4}:8090/run/secrets/key`)).body === key
      await eventually(`${host.name} serves ${key}`, isServed)
    }
  }
  const taskIds = async (): Promise<string[]> => (await converged(second, 'shop_web', 3)).map(({ ID }) => ID).sort()
  const causes = (): Promise<string> => second.skep('stack', 'history', '--format', '{{.Cause}}', 'shop')
  const events = (host: LabHost, filter: string): Promise<string> =>
    host.skep('events', '--since', '1h', '--until', '0s', '--filter', filter)

  it('is deployed by the new client', () => deploy(first, 'old'))

  it('has updates beside it that fail under the old release', async () => {
    receivers = new ReceiverServers(lab.outside)
    const mail = await receivers.startMail()
    await first.skep('alert', 'add', 'ops', mail.url)
    failures = new FailedUpdates(await addLabUser(first, 'guest', 'viewer'), mail)
    await failures.provoke(first, lab.host(3), 'stored')
  })

  it('is deployed through either manager while only one is upgraded', async () => {
    await second.upgrade()
    await allWell(second, 60_000)
    await deploy(second, 'through the new')
    await deploy(first, 'through the old')
    await failures.assertToldBy(second)
  })

  it('is deployed under a new leader, which stores nothing that rules out its downgrade', async () => {
    // Either manager may win the election after a restart.
    while ((await leaderOf(lab, second)) !== second) {
      await first.restart()
      await allWell(second, 60_000)
    }
    await deploy(first, 'under the new')
    await second.skep('service', 'create', '-d', '--name', 'stuck', '--constraint', 'node.labels.a==b', 'busybox')
    await eventually('doctor names it', async () => (await first.trySkep('doctor')).stdout.includes('stuck'))
    await second.skep('service', 'rm', 'stuck')
    for (const host of [first, second])
      await eventually('it has the events', async () => /create.*remove/s.test(await events(host, 'service=stuck')))
    await failures.provoke(second, lab.host(3), 'reported')
    await failures.provoke(second, second, 'new')
    for (const host of [first, second]) await failures.assertToldBy(host)
    await second.downgrade(await earlierDaemon('0.5.0'))
    await allWell(second, 60_000)
    await second.upgrade()
    await allWell(second, 60_000)
  })

  it('keeps its tasks and its history when the last manager is upgraded', async () => {
    const before = [await taskIds(), await causes()]
    await first.upgrade()
    await allWell(second, 60_000)
    assert.deepEqual([await taskIds(), await causes()], before)
    assert.match(await events(second, 'type=node'), /version.old=0\.5\.0/)
  })

  it('tells the failures of both releases after the upgrade, and resolves their alerts', async () => {
    await failures.assertToldBy(first)
    await failures.resolve(first)
  })

  it('is rolled back, also on the old worker', async () => {
    await second.skep('stack', 'rollback', '-q', '--detach=false', 'shop')
    await waitForKey('through the old')
    assert.match(await causes(), /deploy\nrollback$/)
  })

  it('lets the old worker become a manager of a swarm that the new release has created', async () => {
    const old = lab.host(3)
    for (const host of [old, first]) await host.skep('swarm', 'leave', '--force')
    await first.skep('swarm', 'init', '--advertise-addr', first.ipv4)
    const token = await first.skep('swarm', 'join-token', '-q', 'manager')
    await old.skep('swarm', 'join', '--token', token, `${first.ipv4}:2377`)
    await old.skep('config', 'create', 'by-the-old', join(lab.folder, 'key'))
    assert.equal(await first.skep('config', 'ls', '--format', '{{.Name}}'), 'by-the-old')
  })
})
