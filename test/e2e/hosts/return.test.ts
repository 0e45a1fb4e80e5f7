import { strict as assert } from 'node:assert'
import { powerOff } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { nodes, printLogs, startSwarm } from '../../lab/swarm.js'
import { skipWithoutWallClock } from '../../lab/wall-clock.js'
import { removeClockFilesAfterSuite } from '../../support/clocks/clock-files.js'
import { followAdvice } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { skipBecause } from '../../support/skip.js'

/** Each test goes on with the swarm of the one before. */
describe('two managers and a worker of 0.6.0 that are off for 400 days, and are then upgraded', function () {
  this.timeout(180_000)
  let lab: Lab
  let idsBefore: string

  const listIds = (): Promise<string> => lab.host(1).skep('node', 'ls', '--format', '{{.ID}} {{.Hostname}}')
  const areReady = (count: number): Promise<unknown> =>
    eventually(
      `${count} nodes are ready`,
      async () => (await nodes(lab.host(1))).filter(({ status }) => status === 'Ready').length === count,
      { timeoutMs: 60_000 },
    )
  const doctorSays = (host: LabHost, pattern: RegExp): Promise<string> =>
    eventually(
      `the doctor of ${host.name} says ${pattern}`,
      async () => {
        const text = (await host.trySkep('doctor')).stdout.replaceAll(/\s+/g, ' ')
        assert.match(text, pattern)
        return text
      },
      { timeoutMs: 60_000 },
    )

  before(async function () {
    skipWithoutWallClock(this)
    if (!isInHistory('0.6.0')) skipBecause(this, 'the upgrade from 0.6.0 needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({ hosts: 3, managers: 2, heartbeat: '1s', daemon: await earlierDaemon('0.6.0') })
    idsBefore = await listIds()
    await lab.host(1).skep('node', 'update', '--label-add', 'disk=ssd', lab.host(3).name)
    const mount = ['--mount', 'src=data,dst=/data', '--constraint', 'node.labels.disk==ssd', '--restart-delay', '1s']
    const command = ['busybox', 'sh', '-c', 'echo start >> /data/starts; cat /data/starts; exec sleep 1000']
    await lab.host(1).skep('service', 'create', '-q', '--no-resolve-image', '--name', 'db', ...mount, ...command)
    for (const host of lab.hosts) await powerOff(lab, host)
    for (const host of lab.hosts) host.wallClock.setDay(400)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())
  removeClockFilesAfterSuite()

  it('say why they are locked out, and elect a leader once the managers are readmitted', async () => {
    const [first, second] = [lab.host(1), lab.host(2)]
    await Promise.all([first.upgrade(), second.upgrade()])
    const text = await doctorSays(first, /certificate expired at .* away for too long/)
    assert.doesNotMatch(text, /Start the managers|leave/)
    assert.match(await first.skep('info'), /Swarm: error[^]*--readmit all/)
    // The worker is left for the next test.
    const named = ['--readmit', first.name, '--readmit', second.name]
    assert.match(await first.skep('swarm', 'ca', ...named), /^Readmitted /)
    await areReady(2)
  })

  it('get the worker back, with its volume, by the command in the problem', async () => {
    const [first, worker] = [lab.host(1), lab.host(3)]
    await worker.upgrade()
    await doctorSays(worker, /away for too long.*--readmit \w{25}" on a manager/)
    const text = await doctorSays(first, /is down. Its certificate expired at .* too long ago/)
    await followAdvice(first, text, 'expiry-faults.ts: swarm ca --readmit')
    await areReady(3)
    assert.equal(await listIds(), idsBefore)
    assert.match(await first.skep('audit'), /swarm readmit +h1,h2 [^]*swarm readmit +h3 /)
    await eventually('the service runs on its data', async () => {
      const [id] = (await worker.skep('ps', '-q')).split('\n')
      return id && /start\nstart/.test(await worker.skep('logs', id))
    })
    await eventually('the problem has ended', async () => !/expired/.test((await first.trySkep('doctor')).stdout))
  })
})
