/* The steps of "After the last manager" in docs/operate/upgrade.md. */
import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { currentRelease } from '#model/release.js'
import { allWell } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import { converged, joinSwarm, printLogs, spread, startSwarm } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'
import { waitForFinding } from '../../support/hosts/doctor-findings.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { previousRelease, runEarlier } from '../../support/releases/run-earlier.js'
import { skipBecause } from '../../support/skip.js'
import { quickService } from '../../support/sources/lab-forge.js'

const names = ['h1', 'h2', 'h3']

/** Each test goes on with the swarm of the one before. */
describe(`two managers and a worker that go back to ${previousRelease} by the backup of their upgrade`, function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab

  const pathOf = (name: string): string => join(lab.folder, name)
  const passphrase = (): string[] => ['--passphrase-file', pathOf('passphrase')]
  const inService = (name: string, line: string): Promise<string> =>
    lab.host(1).skep('service', 'exec', `shop_${name}`, 'sh', '-c', line)
  const addRow = (row: string): Promise<unknown> =>
    Promise.all(names.map((name) => inService(name, `echo ${name}-${row} | tee -a /named/rows /anonymous/rows`)))

  /** Each host gets a service of its name, with a volume of each kind and a shipped file. */
  function deployWords(word: string): string[] {
    const serviceOn = (name: string): object =>
      quickService({
        environment: { WORD: word },
        volumes: [`${name}:/named`, '/anonymous', './conf:/conf:ro'],
        deploy: { update_config: { monitor: '1ms' }, placement: { constraints: [`node.hostname==${name}`] } },
      })
    const services = Object.fromEntries(names.map((name) => [name, serviceOn(name)]))
    const volumes = Object.fromEntries(names.map((name) => [name, {}]))
    mkdirSync(pathOf('shop/conf'), { recursive: true })
    writeFileSync(pathOf('shop/conf/word'), `${word}\n`)
    writeFileSync(pathOf('shop/compose.yml'), JSON.stringify({ services, volumes }))
    return ['deploy', '--yes', '-f', pathOf('shop/compose.yml'), 'shop']
  }

  async function assertRuns(word: string, rows: string[]): Promise<void> {
    for (const name of names) {
      assert.deepEqual(await spread(lab.host(1), await converged(lab.host(1), `shop_${name}`, 1, 90_000)), {
        [name]: 1,
      })
      const own = rows.map((row) => `${name}-${row}`)
      const text = await inService(name, 'echo $WORD; cat /conf/word /named/rows /anonymous/rows')
      assert.deepEqual(text.split('\n'), [word, word, ...own, ...own])
    }
  }

  async function upgradeAll(): Promise<void> {
    for (const host of lab.hosts.toReversed()) {
      await host.upgrade()
      await allWell(lab.host(1), 60_000)
    }
    const isClosed = async (): Promise<boolean> =>
      (await lab.host(1).skep('info')).includes(`Can Go Back To: ${currentRelease}`)
    await eventually('the old package is no way back', isClosed, { timeoutMs: 60_000 })
  }

  before(async function () {
    if (!isInHistory(previousRelease))
      skipBecause(this, 'the previous release needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({ hosts: 3, managers: 2, daemon: await earlierDaemon(previousRelease) })
    await runEarlier(previousRelease, lab.host(1), ...deployWords('first'))
    await addRow('before')
    writeFileSync(pathOf('passphrase'), 'a long passphrase')
    await lab.host(1).skep('swarm', 'backup', ...passphrase(), pathOf('swarm.age'))
    await upgradeAll()
    await lab.host(1).skep(...deployWords('second'))
    await addRow('after')
  })
  afterEach(async function () {
    if (this.currentTest?.state !== 'failed') return
    await printLogs(lab, 25)
    console.log((await lab.host(1).trySkep('stack', 'ps', '--no-trunc', 'shop')).stdout)
  })
  after(() => lab?.close())

  it('run the specs of the backup on all the data that their volumes have got', async () => {
    const [first, second] = [lab.host(1), lab.host(2)]
    for (const host of [first, second]) await host.skep('swarm', 'leave', '--force')
    for (const host of lab.hosts) await host.downgrade(await earlierDaemon(previousRelease))
    await first.skep('swarm', 'init', '--from', pathOf('swarm.age'), ...passphrase())
    await joinSwarm(second, first, 'manager')
    await assertRuns('first', ['before', 'after'])
  })

  it("have no problem once the managers' former nodes are removed, and the schedules resumed", async () => {
    const first = lab.host(1)
    for (const { name } of [first, lab.host(2)])
      await followAdvice(
        first,
        await waitForFinding(first, new RegExp(`${name} is down\\.`)),
        'node-faults.ts: node rm',
      )
    await followAdvice(first, await waitForFinding(first, /skep swarm resume/), 'schedule-hold.ts: swarm resume')
    await eventually('doctor finds no problem', () => first.skep('doctor'), { timeoutMs: 60_000, everyMs: 1_000 })
    await assertRuns('first', ['before', 'after'])
  })

  it('are deployed by the previous release', async () => {
    await runEarlier(previousRelease, lab.host(1), ...deployWords('third'))
    await addRow('back')
    await assertRuns('third', ['before', 'after', 'back'])
  })

  it('are upgraded once more', async () => {
    await upgradeAll()
    await lab.host(1).skep(...deployWords('fourth'))
    await assertRuns('fourth', ['before', 'after', 'back'])
  })
})
