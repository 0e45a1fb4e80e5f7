import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Swarm } from '#model/engine-api/swarm.js'
import { currentRelease } from '#model/release.js'
import { allWell } from '../../lab/faults.js'
import { containerIds, converged, joinSwarm, nodes, printLogs, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { followAdvice } from '../../support/advice.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { previousRelease } from '../../support/releases/run-earlier.js'
import { eventually } from '../../support/eventually.js'
import { skipBecause } from '../../support/skip.js'

const slowly = { timeoutMs: 60_000, everyMs: 500 }
const tooOld = `this manager runs skep ${previousRelease}, but the swarm needs ${currentRelease} or later`
const problem = `The manager on h3 does not start. It runs skep ${previousRelease}, but the other managers have been upgraded to ${currentRelease}.`

/** Each test goes on with the swarm of the one before. */
describe(`one of three managers that stays on ${previousRelease}, or goes back to it`, function () {
  this.timeout(240_000)
  this.bail(true)
  let lab: Lab
  let first: LabHost
  let second: LabHost
  let old: LabHost
  let containers: string[]
  /** The length of the old manager's log file at its last start with the previous release. */
  let logStart = 0

  async function createService(name: string, host: LabHost, ...flags: string[]): Promise<void> {
    const create = `service create -d --no-resolve-image --name ${name} --constraint node.hostname==${host.name}`
    await first.skep(...create.split(' '), '--stop-signal=KILL', ...flags, 'busybox', 'sleep', '10000')
    await converged(first, name, 1)
  }

  before(async function () {
    if (!isInHistory(previousRelease))
      skipBecause(this, 'the previous release needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '3s', daemon: await earlierDaemon(previousRelease) })
    first = lab.host(1)
    second = lab.host(2)
    old = lab.host(3)
    await createService('db', old, '--mount=src=data,dst=/data')
    await first.skep('service', 'exec', 'db', 'sh', '-c', 'echo row >/data/rows')
    containers = await containerIds(old)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const oldLog = (): string => readFileSync(old.logPath, 'utf8').slice(logStart)
  const readDoctor = async (): Promise<string> => (await first.trySkep('doctor')).stdout.replaceAll(/\s+/g, ' ')
  const readWayBack = (): Promise<string> => first.skep('info', '-f', '{{.Swarm.Skep.OldestRelease.Release}}')
  const waitForStatus = (wanted: string): Promise<unknown> =>
    eventually(`h3 is ${wanted}`, async () => (await nodes(first))[2]?.status === wanted, slowly)

  /** After a clean stop, the leader would wait minutes for the daemon's return. */
  async function crashOld(): Promise<void> {
    await old.kill9()
    await waitForStatus('Down')
  }

  async function startPrevious(): Promise<void> {
    await old.stop()
    logStart = readFileSync(old.logPath, 'utf8').length
    await old.downgrade(await earlierDaemon(previousRelease))
    await eventually('its manager refuses the state', () => oldLog().includes(tooOld), slowly)
  }
  const waitForProblem = (): Promise<string> =>
    eventually(
      'the leader names the manager',
      async () => {
        const text = await readDoctor()
        assert.ok(text.includes(problem), text)
        return text
      },
      slowly,
    )
  async function upgradeOld(): Promise<void> {
    await old.upgrade()
    await allWell(old, 60_000)
    await eventually('the problem has ended', async () => !/does not start/.test(await readDoctor()), slowly)
  }

  it('keeps the way back open while it is down, until the swarm takes a new spec', async () => {
    for (const host of [second, first]) {
      await host.upgrade()
      await allWell(host, 60_000)
    }
    await assert.rejects(createService('new', first), /takes no new or changed service while h3 still runs/)
    await crashOld()
    assert.equal(await readWayBack(), previousRelease)
    await createService('new', first)
    assert.equal(await readWayBack(), currentRelease)
  })

  it('does not start when it returns, is reported, and keeps its containers', async () => {
    await startPrevious()
    assert.doesNotMatch(await waitForProblem(), /cannot reach h3/)
    await waitForStatus('Ready')
    await converged(first, 'db', 1)
    assert.deepEqual(await containerIds(old), containers)
  })

  it('does not lead, even if only it and one other manager are left', async () => {
    const countFailures = (): number => oldLog().split(tooOld).length
    await second.stop()
    await first.restart()
    const before = countFailures()
    await eventually('it has tried again', () => countFailures() > before + 4, slowly)
    assert.notEqual((await old.trySkep('service', 'rm', 'db')).code, 0)
    await second.restart()
    await waitForProblem()
    assert.doesNotMatch(oldLog(), /this manager leads the /)
    assert.deepEqual(await containerIds(old), containers)
  })

  it('takes part again with the release that the problem names', async () => {
    await upgradeOld()
    const record = join(old.dataRoot, 'swarm/raft/release-min')
    await eventually('its package can know', () => readFileSync(record, 'utf8') === `${currentRelease}\n\n`)
    assert.deepEqual(await containerIds(old), containers)
    assert.equal(await old.skep('service', 'exec', 'db', 'cat', '/data/rows'), 'row')
  })

  it('does not start when it is installed again after the last manager, and keeps its containers', async () => {
    await startPrevious()
    await waitForProblem()
    assert.doesNotMatch(oldLog(), /this manager leads the /)
    assert.deepEqual(await containerIds(old), containers)
  })

  it('works on as a worker after the command that the problem prints', async () => {
    await followAdvice(first, await waitForProblem(), 'node-faults.ts: node demote', { naming: 'h3' })
    const isWell = async (): Promise<boolean> => (await old.skep('info', '-f', '{{.Swarm.Error}}')) === ''
    await eventually('it is a worker', isWell, slowly)
    await eventually('the problem has ended', async () => !/does not start/.test(await readDoctor()), slowly)
    assert.deepEqual(await containerIds(old), containers)
    await first.skep('service', 'scale', '-d', 'db=2')
    await converged(first, 'db', 2)
    await assert.rejects(first.skep('node', 'promote', 'h3'), /cannot be a manager, because the managers run/)
  })

  it("does not restore the swarm's backup", async () => {
    const [passphrase, backup] = [join(lab.folder, 'passphrase'), join(lab.folder, 'backup')]
    writeFileSync(passphrase, 'a long passphrase')
    await first.skep('swarm', 'backup', '--passphrase-file', passphrase, backup)
    await old.skep('swarm', 'leave')
    await assert.rejects(
      old.skep('swarm', 'init', '--from', backup, '--passphrase-file', passphrase),
      new RegExp(`the backup is of skep ${currentRelease}, and this host runs ${previousRelease}`),
    )
  })

  it('stops at a snapshot, if the entry that has closed the way back is compacted', async () => {
    for (const host of [second, first]) await host.skep('swarm', 'leave', '--force')
    await old.skep('swarm', 'init', '--advertise-addr', old.ipv4, '--dispatcher-heartbeat', '3s')
    const { Version: version, Spec: spec } = await old.getJson<Swarm>('/swarm')
    const compacting = { ...spec, Raft: { ...spec?.Raft, SnapshotInterval: 5, LogEntriesForSlowFollowers: 1 } }
    assert.equal((await old.api('POST', `/swarm/update?version=${version?.Index}`, compacting)).status, 200)
    for (const host of [first, second]) await joinSwarm(host, old, 'manager')
    await allWell(first, 60_000)
    await crashOld()
    await createService('new', first)
    const listSnapshots = (): string[] =>
      [first, second].map((host) => readdirSync(join(host.dataRoot, 'swarm/raft/snap')).join())
    for (const round of [1, 2, 3]) {
      const before = listSnapshots()
      await eventually('both managers take a snapshot', async () => {
        await first.skep('node', 'update', '--label-add', `round=${round}`, 'h1')
        return listSnapshots().every((names, at) => names !== before[at])
      })
    }
    await startPrevious()
    await waitForProblem()
    await eventually(
      'it does not start from an earlier snapshot',
      () => /cannot change the role/.test(oldLog()),
      slowly,
    )
    assert.doesNotMatch(oldLog(), /this manager leads the /)
    await upgradeOld()
  })
})
