import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { shareCpuQuota } from '../../lab/cpu-quota.js'
import { printLogs, tasks } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { eventually } from '../../support/eventually.js'
import { spreadWeb, startWebSwarm } from '../../support/hosts/host-loss.js'

/** One minute is four times the silence after which a node is down, and twenty times the probing of a silent host. */
const troubleMs = Number(process.env['TROUBLE_MINUTES'] ?? 10) * 60_000
/** The daemons share this part of one CPU with the busy processes. Each then gets as much as beside twelve on a whole CPU. */
const sharedCpus = 0.3
const busyProcesses = Number(process.env['TROUBLE_BUSY_PROCESSES'] ?? 4)
/** `RestartSec` of skepd's unit. */
const restartDelayMs = 2_000

describe('hosts that are in trouble but alive', function () {
  this.timeout(troubleMs + 300_000)
  let lab: Lab
  let known: string[]

  const listTasks = (): Promise<string[]> =>
    eventually('a leader lists the tasks', async () => (await tasks(lab.host(1), 'web')).map(({ ID }) => ID), {
      timeoutMs: 60_000,
    })
  const countMoves = async (): Promise<number> => (await listTasks()).filter((id) => !known.includes(id)).length

  /** However short the time or slow the machine, each host meets each of the `kinds` of trouble. */
  async function troubleInTurn(kinds: number, trouble: (host: LabHost, turn: number) => Promise<void>): Promise<void> {
    const untilMs = performance.now() + troubleMs
    for (let turn = 0; turn < 3 * kinds || performance.now() < untilMs; turn++) {
      await trouble(lab.host(1 + (turn % 3)), turn)
      await sleep(8_000)
    }
  }

  before(async () => {
    lab = await startWebSwarm(Number(process.env['TROUBLE_MANAGERS'] ?? 3))
  })
  beforeEach(async () => {
    await spreadWeb(lab.host(1))
    known = await listTasks()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab.close())

  it('keep their tasks with 20 % packet loss in each direction', async () => {
    // Dropped on arrival, because a sender's TCP notices a drop on its own host and repeats the packet sooner.
    const table = `table netdev loss { chain drops { type filter hook ingress device eth0 priority 0; numgen random mod 100 < 20 drop; }; }`
    for (const host of lab.hosts) await host.runOk('nft', [table])
    await sleep(troubleMs)
    for (const host of lab.hosts) await host.runOk('nft', ['delete table netdev loss'])
    assert.equal(await countMoves(), 0)
  })

  it('keep their tasks while skepd is restarted', async () => {
    await troubleInTurn(1, (host) => host.restart())
    assert.equal(await countMoves(), 0)
  })

  // A skepd that is killed says no goodbye. If a busy host needs three heartbeats to start it, its node is down.
  it('are not taken for dead while skepd is killed or stalled', async () => {
    await troubleInTurn(2, async (host, turn) => {
      if (turn % 2 === 0) {
        host.freeze()
        await sleep(7_000)
        host.thaw()
      } else {
        await host.kill9()
        await sleep(restartDelayMs)
        await host.restart()
      }
    })
    await listTasks()
    assert.doesNotMatch(await lab.host(1).skep('service', 'inspect', 'web'), /its host is unreachable/)
  })

  it('keep their tasks with saturated CPUs', async () => {
    const busy = Array.from({ length: busyProcesses }, () => lab.host(1).spawn('sh', ['-c', 'while :; do :; done']))
    try {
      const pids = [...busy, ...lab.hosts.map(({ daemon }) => daemon)].map(
        (one) => one?.pid ?? assert.fail('no process'),
      )
      using quota = shareCpuQuota(lab, pids, sharedCpus)
      await sleep(troubleMs)
      assert.ok(busyProcesses === 0 || quota.wasUsedUp(), 'the busy processes have saturated the CPU')
    } finally {
      for (const child of busy) if (child.kill('SIGKILL')) await once(child, 'exit')
    }
    assert.equal(await countMoves(), 0)
  })

  it('lose them once they are dead, and the service says why', async () => {
    const [manager, lost] = [lab.host(1), lab.host(3)]
    const since = String(Math.floor(Date.now() / 1_000))
    lost.cutOff()
    const reason = `replaced the tasks on ${lost.name}, because its host is unreachable`
    const isShown = async (): Promise<boolean> =>
      (await manager.trySkep('service', 'ps', 'web')).stderr.includes(reason)
    await eventually('service ps gives the reason', isShown, { timeoutMs: 30_000 })
    const until = String(Math.ceil(Date.now() / 1_000))
    assert.ok((await manager.docker('events', '--since', since, '--until', until)).includes(reason))
    assert.equal(await countMoves(), 1)
    lost.heal()
    await eventually('the host has stopped its task', async () => (await lost.docker('ps', '-q')) === '', {
      timeoutMs: 60_000,
    })
  })
})
