import { strict as assert } from 'node:assert'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs, startLab } from '../../lab/swarm.js'
import { ReceiverServers, type AlertReceiver } from '../../support/alerts/alert-receivers.js'
import { eventually } from '../../support/eventually.js'

describe('the main path of monitoring', function () {
  this.timeout(180_000)
  this.bail(true)
  let lab: Lab
  let manager: LabHost
  let receivers: ReceiverServers
  let mail: AlertReceiver

  before(async () => {
    lab = await startLab(1, ['--alert-delay=1s'])
    manager = lab.host(1)
    await manager.skep('swarm', 'init')
    receivers = new ReceiverServers(lab.outside)
    mail = await receivers.startMail()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await receivers?.[Symbol.asyncDispose]()
    await lab?.close()
  })

  /** Other alerts may come from the machine, such as one for a full disk. */
  const waitForMail = (pattern: RegExp): Promise<boolean> =>
    eventually(`a mail matches ${pattern}`, async () => (await mail.messages()).some((text) => pattern.test(text)), {
      timeoutMs: 60_000,
      everyMs: 250,
    })

  it('delivers a test alert to a new channel', async () => {
    await manager.skep('alert', 'add', 'ops', mail.url)
    assert.equal(await manager.skep('alert', 'test'), 'ops: delivered')
    await waitForMail(/test/)
  })

  it('alerts of a failed service, which doctor reports and whose logs say why', async () => {
    const create = ['service', 'create', '-d', '--no-resolve-image', '--name', 'shop']
    await manager.skep(...create, '--restart-condition', 'none', 'web:broken')
    await waitForMail(/^PROBLEM \[service-down\] service shop/m)
    const { code, stdout } = await manager.trySkep('doctor')
    assert.match(stdout, /PROBLEM .*\bshop\b/)
    assert.equal(code, 1)
    assert.match((await manager.trySkep('service', 'logs', 'shop')).stderr, /cannot start/)
  })

  it('resolves the alert once the service is repaired, and shows that in the metrics', async () => {
    await manager.skep('service', 'update', '-d', '--no-resolve-image', '--image', 'web:1', 'shop')
    await converged(manager, 'shop', 1)
    await waitForMail(/^RESOLVED \[service-down\] service shop/m)
    assert.doesNotMatch((await manager.trySkep('doctor')).stdout, /PROBLEM .*\bshop\b/)
    await eventually('the metrics have the replica', async () =>
      /^swarm_service_healthy_replicas\{.*service_name="shop"\} 1$/m.test((await manager.api('GET', '/metrics')).body),
    )
  })
})
