import { strict as assert } from 'node:assert'
import { setTimeout as sleep } from 'node:timers/promises'
import { limitContainers } from '../../lab/container-limits.js'
import type { Lab } from '../../lab/lab.js'
import { converged, joinSwarm, printLogs, startLab, tasks } from '../../lab/swarm.js'
import { ReceiverServers } from '../../support/alerts/alert-receivers.js'
import { eventually } from '../../support/eventually.js'

const troubleMs = Number(process.env['TROUBLE_MINUTES'] ?? 10) * 60_000
const checkPeriodMs = 10_000

describe('a swarm that is merely at full CPU', function () {
  this.timeout(troubleMs + 300_000)
  let lab: Lab
  let receivers: ReceiverServers

  before(async () => {
    // With ten minutes, this is the default delay.
    lab = await startLab(2, [`--alert-delay=${troubleMs / 10}ms`])
    receivers = new ReceiverServers(lab.outside)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await receivers?.[Symbol.asyncDispose]()
    await lab?.close()
  })

  it('replaces no task, and sends one alert that names the task behind it', async () => {
    const manager = lab.host(1)
    await manager.skep('swarm', 'init')
    await joinSwarm(lab.host(2), manager)
    const mail = await receivers.startMail()
    await manager.skep('alert', 'add', 'ops', mail.url)
    const create = ['service', 'create', '-d', '--no-resolve-image', '--mode=global', '--init', '--name']
    const check = ['--health-cmd=true', '--health-interval=3s', '--health-timeout=2s']
    await manager.skep(...create, 'web', ...check, 'web:1')
    await converged(manager, 'web', 2, 60_000)
    for (const host of lab.hosts) limitContainers(host, 'cpu', 5_000)
    await manager.skep(...create, 'hog', '--no-healthcheck', '--entrypoint=sh', 'web:1', '-c', 'while :; do :; done')
    await converged(manager, 'hog', 2, 60_000)
    const listTasks = async (): Promise<string[]> =>
      [...(await tasks(manager, 'web')), ...(await tasks(manager, 'hog'))].map(({ ID }) => ID).sort()
    const before = await listTasks()
    const listAlerts = async (): Promise<string[]> =>
      (await mail.messages()).flatMap((text) => text.match(/^(PROBLEM|RESOLVED) \[.*\n.*/gm) ?? [])

    // The subject is that nothing happens while time passes, so there is no condition to wait for.
    for (let passedMs = 0; passedMs < troubleMs; passedMs += checkPeriodMs) {
      await sleep(checkPeriodMs)
      assert.deepEqual(await listTasks(), before)
      const sent = await listAlerts()
      assert.ok(sent.length <= 1, sent.join('\n'))
    }
    const hasMail = async (): Promise<boolean> => (await mail.messages()).length > 0
    await eventually('the alert has arrived', hasMail, { timeoutMs: 60_000, everyMs: 1_000 })
    const isBusyTwice = async (): Promise<boolean> =>
      /PROBLEM +load .*\n.*\n +Effect: \S+ Containers use nearly all CPU/.test((await manager.trySkep('doctor')).stdout)
    await eventually('doctor calls both hosts busy', isBusyTwice, { timeoutMs: 60_000, everyMs: 2_000 })
    assert.deepEqual(await listTasks(), before)
    const alerts = await listAlerts()
    assert.equal(alerts.length, 1, alerts.join('\n'))
    assert.match(alerts[0] ?? '', /host-busy[^]*nearly all CPU time.*Task hog\./)
  })
})
