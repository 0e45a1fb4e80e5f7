import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { allWell } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { skipBecause } from '../../support/skip.js'

/** Each test goes on with the swarm of the one before. */
describe('a changed description in a swarm that is upgraded from 0.6.0', function () {
  this.timeout(180_000)
  let lab: Lab
  const nodeIds = new Map<LabHost, string>()

  before(async function () {
    if (!isInHistory('0.6.0')) skipBecause(this, 'nodes of 0.6.0 need the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({ hosts: 3, managers: 1, daemon: await earlierDaemon('0.6.0') })
    for (const host of lab.hosts) nodeIds.set(host, await host.skep('info', '--format', '{{.Swarm.NodeID}}'))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  /** The leader logs a session before it stores the description that came with it. */
  const countSessions = (host: LabHost): number =>
    readFileSync(lab.host(1).logPath, 'utf8').match(new RegExp(`${nodeIds.get(host)}.*node registered`, 'g'))?.length ??
    0

  /** Puts the host on a subnet, and waits until the leader knows that. Returns whether the host began a session for it. */
  async function reconnectsFor(host: LabHost, prefix: string): Promise<boolean> {
    const [leader, before] = [lab.host(1), countSessions(host)]
    await host.runOk('ip', ['address', 'add', `${prefix}.1/24`, 'dev', 'eth0'])
    const isKnown = async (): Promise<boolean> => {
      const name = `probe${host.n}`
      const created = await leader.trySkep('network', 'create', '-d', 'overlay', '--subnet', `${prefix}.0/24`, name)
      if (created.code === 0) await leader.skep('network', 'rm', name)
      return created.stderr.includes(host.name)
    }
    // A node looks at its host every 30 s.
    await eventually(`the leader refuses the subnet of ${host.name}`, isKnown, { timeoutMs: 90_000, everyMs: 2_000 })
    return countSessions(host) > before
  }

  it('reaches an old leader from a new node, within its session', async () => {
    const before = countSessions(lab.host(2))
    await lab.host(2).upgrade()
    await eventually('it is back', () => countSessions(lab.host(2)) > before, { timeoutMs: 60_000 })
    await allWell(lab.host(1), 60_000)
    assert.equal(await reconnectsFor(lab.host(2), '172.29.1'), false)
  })

  it('reaches a new leader from a new node and from an old one, within their sessions', async () => {
    const workers = [lab.host(2), lab.host(3)]
    const before = workers.map(countSessions)
    await lab.host(1).upgrade()
    await eventually('both are back', () => workers.every((host, at) => countSessions(host) > (before[at] ?? 0)), {
      timeoutMs: 60_000,
    })
    await allWell(lab.host(1), 60_000)
    const reconnected = await Promise.all(workers.map((host) => reconnectsFor(host, `172.29.${host.n}`)))
    assert.deepEqual(reconnected, [false, false])
  })
})
