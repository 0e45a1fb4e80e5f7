import { strict as assert } from 'node:assert'
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import type { VolumeStatusJson } from '#model/data/volume-status.js'
import { currentRelease } from '#model/release.js'
import { allWell, leaderOf } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { containerIds, converged, hostnames, printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { previousRelease, runEarlier } from '../../support/releases/run-earlier.js'
import { skipBecause } from '../../support/skip.js'
import { quickService } from '../../support/sources/lab-forge.js'

const fenced = { labels: { 'skep.stop-on-disconnect': '20s' }, stop_grace_period: '1s' }
/** The lease of a task with that label. */
const leaseMs = 36_000
/** The lab's hosts share a clock, so the times of these files show whether two writers have overlapped. */
const db = {
  command: ['sh', '-c', 'touch /data/started; while touch /data/written; do sleep 0.5; done'],
  volumes: ['data:/data'],
}
const files = {
  labelled: {
    services: { db: quickService({ ...db, ...fenced }) },
    volumes: { data: { labels: { 'skep.copies': '2', 'skep.copy-every': '5s', 'skep.promote': 'auto' } } },
  },
  keyed: { 'x-failover': true, services: { db: quickService(db) }, volumes: { data: {} } },
}
type Stack = keyof typeof files
const stacks = Object.keys(files) as Stack[]

/** Each test goes on with the swarm of the one before. Both volumes begin on the worker. */
describe(`failover while three managers and a worker are upgraded from ${previousRelease}`, function () {
  this.timeout(400_000)
  this.bail(true)
  let lab: Lab
  /** `first` is upgraded first, and is never cut off. `last` leads until it is. */
  let [first, second, last, worker] = [] as unknown as [LabHost, LabHost, LabHost, LabHost]
  let rows = ''

  const pathOn = (host: LabHost, stack: Stack, file: string): string =>
    join(host.dataRoot, `volumes/${stack}_data/_data`, file)
  const readStandby = async (stack: Stack): Promise<VolumeStatusJson['Standby']> =>
    (await first.getJson<VolumeStatusJson[]>('/skep/v1/volume-statuses')).find(({ Name }) => Name === `${stack}_data`)
      ?.Standby

  async function findHome(stack: Stack): Promise<LabHost> {
    const [task] = await converged(first, `${stack}_db`, 1, 60_000)
    const name = (await hostnames(first)).get(task?.NodeID ?? '')
    return must(
      lab.hosts.find((host) => host.name === name),
      `${stack} runs`,
    )
  }

  async function listProcesses(hosts = lab.hosts): Promise<string[]> {
    const found: string[] = []
    for (const host of hosts)
      for (const id of await containerIds(host))
        found.push(await host.skep('inspect', '-f', '{{.Name}} {{.State.StartedAt}}', id))
    return found.sort()
  }

  async function waitForCopies(sinceMs = Date.now()): Promise<void> {
    for (const stack of stacks) {
      const isCopied = async (): Promise<boolean> => Date.parse((await readStandby(stack))?.LastTime ?? '') > sinceMs
      await eventually(`the volume of ${stack} is copied`, isCopied, { timeoutMs: 120_000, everyMs: 1_000 })
    }
  }

  async function upgrade(host: LabHost): Promise<void> {
    await host.upgrade()
    const format = '{{.Description.Engine.EngineVersion}}'
    const isKnown = async (): Promise<boolean> =>
      (await first.skep('node', 'inspect', '-f', format, host.name)) === currentRelease
    await eventually(`${host.name} reports its release`, isKnown, { timeoutMs: 60_000, everyMs: 500 })
    await allWell(first, 60_000)
  }

  async function moveTo(host: LabHost): Promise<void> {
    for (const stack of stacks) {
      if ((await findHome(stack)) !== host) await first.skep('volume', 'move', `${stack}_data`, host.name)
      assert.equal((await findHome(stack)).name, host.name)
    }
  }

  /** Cuts off the host that has both databases, and lets it return once they run elsewhere. */
  async function assertFailsOver(home: LabHost): Promise<void> {
    rows += `${home.name}\n`
    for (const stack of stacks) writeFileSync(pathOn(home, stack, 'rows'), rows)
    await waitForCopies()
    home.cutOff()
    const cutMs = Date.now()
    for (const stack of stacks) {
      const timeOf = (host: LabHost, file: string): number =>
        statSync(pathOn(host, stack, file), { throwIfNoEntry: false })?.mtimeMs ?? 0
      const heir = await eventually(
        `${stack} runs on another host`,
        () => lab.hosts.find((host) => host !== home && timeOf(host, 'started') > cutMs),
        { timeoutMs: 180_000, everyMs: 500 },
      )
      console.log(`      ${stack}: from ${home.name} to ${heir.name}`)
      assert.ok(!(await listProcesses([home])).some((name) => name.includes(`${stack}_db`)), `${stack} runs twice`)
      assert.ok(timeOf(home, 'written') > cutMs, `${stack} has not written after the cut`)
      assert.ok(timeOf(home, 'written') < timeOf(heir, 'started'), `${stack} has had two writers`)
      assert.equal(readFileSync(pathOn(heir, stack, 'rows'), 'utf8'), rows)
    }
    const heirs = await listProcesses()
    home.heal()
    await allWell(first, 90_000)
    await waitForCopies()
    assert.deepEqual(await listProcesses(), heirs)
  }

  before(async function () {
    if (!isInHistory(previousRelease))
      skipBecause(this, 'the previous release needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({ hosts: 4, managers: 3, heartbeat: '3s', daemon: await earlierDaemon(previousRelease) })
    last = await leaderOf(lab, lab.host(1))
    ;[first, second, worker] = lab.hosts.filter((host) => host !== last) as [LabHost, LabHost, LabHost]
    const setManagers = (availability: string): Promise<unknown> =>
      Promise.all(['h1', 'h2', 'h3'].map((name) => last.skep('node', 'update', '--availability', availability, name)))
    await setManagers('pause')
    for (const stack of stacks) {
      const path = join(lab.folder, stack, 'compose.yml')
      mkdirSync(join(lab.folder, stack))
      writeFileSync(path, JSON.stringify(files[stack]))
      await runEarlier(previousRelease, last, 'stack', 'deploy', '-c', path, stack)
      assert.equal((await findHome(stack)).name, worker.name)
    }
    await setManagers('active')
    await waitForCopies()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  it('stops no fenced task on a node that is upgraded under the previous leader', async () => {
    const processes = await listProcesses()
    await upgrade(worker)
    const upgradedMs = Date.now()
    await upgrade(first)
    await waitForCopies(upgradedMs + leaseMs)
    assert.deepEqual(await listProcesses(), processes)
  })

  it('leaves an upgraded node under the previous leader, with never two writers', async () => {
    assert.notEqual((await leaderOf(lab, first)).name, first.name)
    await assertFailsOver(worker)
    assert.notEqual((await leaderOf(lab, first)).name, first.name)
  })

  it('leaves the previous leader when an upgraded manager takes over, with never two writers', async () => {
    await worker.downgrade(await earlierDaemon(previousRelease))
    await upgrade(second)
    await moveTo(last)
    // Any manager may win an election.
    for (let leader; (leader = await leaderOf(lab, first)) !== last; await allWell(first, 60_000))
      await leader.restart()
    await assertFailsOver(last)
  })

  it('leaves a worker of the previous release after the last manager, with never two writers', async () => {
    await moveTo(worker)
    const processes = await listProcesses()
    await upgrade(last)
    const foreseesFailover = async (): Promise<true> => {
      for (const stack of stacks)
        assert.match((await first.trySkep('status', stack)).stdout, /If h4 is lost: back by itself/)
      return true
    }
    await eventually('status foresees the failover', foreseesFailover, { timeoutMs: 90_000, everyMs: 2_000 })
    assert.deepEqual(await listProcesses(), processes)
    await assertFailsOver(worker)
  })
})
