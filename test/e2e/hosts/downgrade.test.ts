import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Swarm } from '#model/engine-api/swarm.js'
import { allWell } from '../../lab/faults.js'
import { containerIds, converged, printLogs, startSwarm } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { followAdvice } from '../../support/advice.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { eventually } from '../../support/eventually.js'
import { skipBecause } from '../../support/skip.js'

const slowly = { timeoutMs: 60_000 }
const unknownTable = /unknown table \\?"that needs skep 0\.5\.0 or later/
const tooOld = /this manager runs skep 0\.5\.0, but the swarm needs 0\.6\.0 or later/
const feature = 'sharing a namespace with another service'

/** Each test goes on with the swarm of the one before. */
describe('one of three managers that goes back to an earlier release', function () {
  this.timeout(240_000)
  let lab: Lab
  let first: LabHost
  let second: LabHost
  let old: LabHost
  let containers: string[]
  /** The length of the old manager's log file at its last downgrade. */
  let logStart = 0

  before(async function () {
    if (!isInHistory('0.4.0')) skipBecause(this, 'the earlier releases need the git history: git fetch --unshallow')
    this.timeout(600_000)
    await earlierDaemon('0.4.0')
    await earlierDaemon('0.5.0')
    lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '1s' })
    first = lab.host(1)
    second = lab.host(2)
    old = lab.host(3)
    const create = 'service create -d --no-resolve-image --name db --constraint node.hostname==h3 --stop-signal KILL'
    await first.skep(...create.split(' '), 'busybox', 'sleep', '10000')
    await converged(first, 'db', 1)
    containers = await containerIds(old)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const oldLog = (): string => readFileSync(old.logPath, 'utf8').slice(logStart)
  const readDoctor = async (): Promise<string> => (await first.trySkep('doctor')).stdout

  async function useFeature(): Promise<true> {
    const { status, body } = await first.api('POST', '/services/create', {
      Name: 'pod_app',
      Labels: { 'com.docker.stack.namespace': 'pod' },
      Mode: { Replicated: { Replicas: 0 } },
      TaskTemplate: { ContainerSpec: { Image: 'busybox', Skep: { SharedNamespaces: { Network: 'vpn' } } } },
    })
    assert.equal(status, 201, body)
    return true
  }

  async function downgrade(release: '0.4.0' | '0.5.0', refusal: RegExp): Promise<void> {
    await old.stop()
    logStart = readFileSync(old.logPath, 'utf8').length
    await old.downgrade(await earlierDaemon(release))
    await eventually('its manager refuses the state', () => refusal.test(oldLog()), slowly)
  }
  const waitForProblem = (): Promise<string> =>
    eventually(
      'the leader names the manager',
      async () => {
        const stdout = await readDoctor()
        return /manager on h3 does not start\. It runs skep 0\.5\.0, .* used sharing a namespace/.test(stdout) && stdout
      },
      slowly,
    )

  it('cannot be 0.4.0, although the swarm can go back to 0.5.0', async () => {
    assert.match(await first.skep('info'), /Can Go Back To: 0\.5\.0 /)
    await downgrade('0.4.0', unknownTable)
    await old.upgrade()
    await allWell(old, 60_000)
  })

  it('stops at the first use of a feature that it has missed, and keeps its containers', async () => {
    await old.stop()
    await eventually('the feature is used', useFeature, slowly)
    assert.match(await first.skep('info'), /Can Go Back To: 0\.6\.0 \(the swarm has used sharing a namespace/)
    await downgrade('0.5.0', tooOld)
    assert.doesNotMatch(await waitForProblem(), /cannot reach h3/)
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
    await old.upgrade()
    await allWell(old, 60_000)
    const record = join(old.dataRoot, 'swarm/raft/release-min')
    await eventually('its package can know', () => readFileSync(record, 'utf8') === `0.6.0\n${feature}\n`)
    assert.deepEqual(await containerIds(old), containers)
  })

  it('stops at a snapshot, if the entry with the first use is compacted', async () => {
    for (const host of [old, second, first]) await host.skep('swarm', 'leave', '--force')
    await first.skep('swarm', 'init', '--advertise-addr', first.ipv4, '--dispatcher-heartbeat', '1s')
    const { Version: version, Spec: spec } = await first.getJson<Swarm>('/swarm')
    const compacting = { ...spec, Raft: { ...spec?.Raft, SnapshotInterval: 5, LogEntriesForSlowFollowers: 1 } }
    assert.equal((await first.api('POST', `/swarm/update?version=${version?.Index}`, compacting)).status, 200)
    const token = await first.skep('swarm', 'join-token', '-q', 'manager')
    for (const host of [second, old]) await host.skep('swarm', 'join', '--token', token, `${first.ipv4}:2377`)
    await allWell(old, 60_000)
    await old.stop()
    await useFeature()
    const listSnapshots = (): string => readdirSync(join(first.dataRoot, 'swarm/raft/snap')).join()
    for (const round of [1, 2, 3]) {
      const before = listSnapshots()
      await eventually('the leader takes a snapshot', async () => {
        await first.skep('node', 'update', '--label-add', `round=${round}`, 'h1')
        return listSnapshots() !== before
      })
    }
    await downgrade('0.5.0', tooOld)
    await waitForProblem()
    await eventually(
      'it does not start from an earlier snapshot',
      () => /cannot change the role/.test(oldLog()),
      slowly,
    )
    assert.doesNotMatch(oldLog(), /this manager leads the /)
    await old.upgrade()
    await allWell(old, 60_000)
  })

  it('works on as a worker after the command that the problem prints', async () => {
    await downgrade('0.5.0', tooOld)
    await followAdvice(first, await waitForProblem(), 'node-faults.ts: node demote', { naming: 'h3' })
    const isWell = async (): Promise<boolean> => (await old.skep('info', '-f', '{{.Swarm.Error}}')) === ''
    await eventually('it is a worker', isWell, slowly)
    await eventually('the problem has ended', async () => !/does not start/.test(await readDoctor()), slowly)
    const create = 'service create -d --no-resolve-image --name web --constraint node.hostname==h3 --stop-signal KILL'
    await first.skep(...create.split(' '), 'busybox', 'sleep', '10000')
    await converged(first, 'web', 1)
  })

  it("does not restore the swarm's backup", async () => {
    const [passphrase, backup] = [join(lab.folder, 'passphrase'), join(lab.folder, 'backup')]
    writeFileSync(passphrase, 'a long passphrase')
    await first.skep('swarm', 'backup', '--passphrase-file', passphrase, backup)
    await old.skep('swarm', 'leave')
    await assert.rejects(
      old.skep('swarm', 'init', '--from', backup, '--passphrase-file', passphrase),
      /the backup is of skep 0\.6\.0, and this host runs 0\.5\.0/,
    )
  })
})
