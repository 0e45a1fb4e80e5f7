import { strict as assert } from 'node:assert'
import { readFileSync, rmSync } from 'node:fs'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { eventually } from '../../support/eventually.js'
import { skipBecause } from '../../support/skip.js'
import { followAdvice } from '../../support/advice.js'

/** Each test goes on with the swarm of the one before. */
describe('a manager and a worker of 0.5.0 that skip a release', function () {
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost
  let old: string[]
  let firstTasks: string[]

  before(async function () {
    if (!isInHistory('0.5.0')) skipBecause(this, 'a swarm of 0.5.0 needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    old = await earlierDaemon('0.5.0')
    lab = await startSwarm({ hosts: 2, managers: 1, heartbeat: '1s', daemon: old })
    manager = lab.host(1)
    worker = lab.host(2)
    for (const { name } of lab.hosts) {
      const create = `service create -d --no-resolve-image --name on-${name} --constraint node.hostname==${name}`
      const script = 'echo started >> /data/log; exec sleep 10000'
      await manager.skep(
        ...create.split(' '),
        '--stop-signal=KILL',
        `--mount=src=${name},dst=/data`,
        'busybox',
        'sh',
        '-c',
        script,
      )
      await converged(manager, `on-${name}`, 1)
    }
    firstTasks = await Promise.all(lab.hosts.map(describeTask))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  /** The host's running container, and what its volume holds. */
  async function describeTask(host: LabHost): Promise<string> {
    const id = await host.docker('ps', '-q')
    return `${id} ${await host.docker('exec', id, 'cat', '/data/log')}`
  }
  async function assertNothingIsLost(): Promise<void> {
    assert.deepEqual(await Promise.all(lab.hosts.map(describeTask)), firstTasks)
    const states = await manager.docker('service', 'ps', '--format', '{{.DesiredState}}', 'on-h1', 'on-h2')
    assert.equal(states, 'Running\nRunning')
  }
  const waitForWorker = (state: string): Promise<boolean> =>
    eventually(
      `the worker is ${state}`,
      async () => (await manager.docker('node', 'inspect', '-f', '{{.Status.State}}', worker.name)) === state,
      { timeoutMs: 60_000 },
    )
  const waitForError = (host: LabHost, error: RegExp): Promise<boolean> =>
    eventually(`${host.name} says why it is refused`, async () =>
      error.test(await host.docker('info', '-f', '{{.Swarm.Error}}')),
    )

  it('keep the upgraded worker out until it is back on its old package', async () => {
    await worker.upgrade()
    await waitForError(worker, /runs a release before skep 0\.6\.0.*install 0\.6\.0 on all nodes first/)
    await waitForWorker('disconnected')
    await assertNothingIsLost()
    await worker.downgrade(old)
    await waitForWorker('ready')
    await assertNothingIsLost()
  })

  it('do not start the upgraded manager, whose state the old package still reads', async () => {
    await manager.upgrade()
    await assert.rejects(manager.docker('node', 'ls'), /does not work with h2 \(0\.5\.0\).*Install skep 0\.6\.0 on all/)
    assert.match(readFileSync(manager.logPath, 'utf8'), /does not work with h2/)
    await manager.downgrade(old)
    await waitForWorker('ready')
    await assertNothingIsLost()
  })

  it('refuse the old worker under a manager that was forced to start, and leave it its task', async () => {
    await manager.upgrade()
    await followAdvice(
      manager,
      (await manager.trySkep('node', 'ls')).stderr,
      'release-check.ts: swarm init --force-new-cluster',
    )
    await waitForWorker('disconnected')
    await waitForError(worker, /runs skep 0\.5\.0, but this swarm needs 0\.6\.0 or later: install/)
    await eventually('it is a problem', async () =>
      /h2 runs skep 0\.5\.0/.test((await manager.trySkep('doctor')).stdout),
    )
    await manager.restart()
    await waitForWorker('disconnected')
    await assertNothingIsLost()
  })

  it('start a manager that is new to this release beside a worker that is refused already', async () => {
    rmSync(`${manager.dataRoot}/swarm/manager-release`)
    await manager.restart()
    await waitForWorker('disconnected')
    assert.match(await manager.skep('node', 'ls'), /h2 +Disconnected \(outdated\)/)
    await assertNothingIsLost()
  })

  it('take the worker back with its task once it is upgraded', async () => {
    await worker.upgrade()
    await waitForWorker('ready')
    await assertNothingIsLost()
  })

  it('let neither release join a swarm of the other', async () => {
    const join = async (host: LabHost, to: LabHost): Promise<string> =>
      host.skep('swarm', 'join', '--token', await to.skep('swarm', 'join-token', '-q', 'worker'), `${to.ipv4}:2377`)
    await worker.skep('swarm', 'leave')
    await worker.downgrade(old)
    await assert.rejects(join(worker, manager), /this node runs skep 0\.5\.0, but/)
    await worker.skep('swarm', 'init', '--advertise-addr', worker.ipv4)
    await manager.skep('swarm', 'leave', '--force')
    await assert.rejects(join(manager, worker), /runs a release before skep 0\.6\.0/)
    assert.equal(await worker.docker('node', 'ls', '--format', '{{.Hostname}}'), worker.name)
  })

  it('let a single host skip it, with its task and volume', async () => {
    const create = 'service create -d --no-resolve-image --name alone --mount src=h2,dst=/data busybox sleep 10000'
    await worker.skep(...create.split(' '))
    await converged(worker, 'alone', 1)
    const task = await describeTask(worker)
    await worker.upgrade()
    await eventually('it stores a change', () => worker.docker('node', 'update', '--label-add', 'a=b', worker.name))
    await converged(worker, 'alone', 1)
    assert.equal(await describeTask(worker), task)
    assert.match(task, / started$/)
  })
})
