import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { ask, virtualIp } from '../e2e/networks/network-support.js'
import { allWell, leaderOf, powerCut } from '../lab/faults.js'
import type { LabHost } from '../lab/lab-host.js'
import type { Lab } from '../lab/lab.js'
import { converged, startSwarm } from '../lab/swarm.js'
import { listContainers } from '../support/clusters/containers.js'
import { eventually } from '../support/eventually.js'
import { CheckedService } from '../support/networks/checked-service.js'
import { earlierDaemon, type EarlierRelease } from '../support/releases/earlier-release.js'
import { repetitions, type BenchContext } from './bench.js'
import { besideEarlier } from './earlier-figures.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

/** The Sentinels of `examples/redis-sentinel` promote a replica after this time, long before skep counts a host as down. */
const promotionMs = 5_000
/** A change comes this long after a check, which is shortly before the next one with the default interval of 300 ms. */
const changeAfterCheckMs = 270
const patient = { timeoutMs: 90_000 }

/**
 * skep's share of a failover: the time from a new primary's first passed check until the clients on all living hosts
 * reach it. The check has its defaults. An earlier release goes through the same steps first.
 */
export async function benchNewPrimary(
  context: BenchContext,
  daemon: string,
  release: EarlierRelease | undefined,
): Promise<Figure[]> {
  const earlier = release === undefined ? [] : await measure(context, await earlierDaemon(release))
  return besideEarlier(await measure(context, [process.execPath, daemon]), earlier)
}

async function measure(context: BenchContext, daemon: string[]): Promise<Figure[]> {
  const lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '5s', daemon })
  try {
    const primaries = await Primaries.start(lab)
    // A task that changes its answer more often would count as flapping.
    const cases: [subject: string, runs: number, run: () => Promise<number>][] = [
      ['the primary hands over', Math.min(repetitions(context, 6), 6), () => primaries.handOver()],
      ["the primary's task is killed", repetitions(context, 6), () => primaries.killTask()],
      ["the primary's host dies", repetitions(context, 3), () => primaries.killHost({ leads: false })],
      ["the primary's host dies, with the leader", repetitions(context, 2), () => primaries.killHost({ leads: true })],
    ]
    const figures: Figure[] = []
    for (const [subject, runs, run] of cases) {
      const tookMs: number[] = []
      while (tookMs.length < runs) tookMs.push(await run())
      context.say(`new-primary: ${daemon.at(-1)}: ${subject}: ${tookMs.map(Math.round).join(', ')} ms`)
      const common = { bench: 'new-primary', subject, unit: 'ms' } as const
      figures.push({ ...common, figure: 'median', skep: rounded(summarise(tookMs).median) })
      figures.push({ ...common, figure: 'slowest', skep: rounded(Math.max(...tookMs)) })
    }
    return figures
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

/** A service with a task on each host, whose primary the benchmark chooses. Its methods return milliseconds. */
class Primaries {
  private constructor(
    private readonly lab: Lab,
    private readonly service: CheckedService,
    private readonly address: string,
    private current: LabHost,
  ) {}

  static async start(lab: Lab): Promise<Primaries> {
    const manager = lab.host(1)
    await manager.skep('network', 'create', '-d', 'overlay', 'back')
    const service = new CheckedService(lab, 'db')
    await service.create('--network=back', '--restart-delay=1s', '--traffic-check=http=80/ready,primary=true')
    const primaries = new Primaries(lab, service, await virtualIp(manager, 'db', 'back'), manager)
    await converged(manager, 'db', 3)
    service.setPassing(manager, true)
    await primaries.waitUntilWhole()
    return primaries
  }

  /** The old primary begins to fail its check at the moment when the new one begins to pass. */
  handOver(): Promise<number> {
    return this.promoteNext(this.lab.hosts)
  }

  async killTask(): Promise<number> {
    const old = this.current
    const pid = this.findTask(old)
    const tookMs = await this.promoteNext(this.others, () => process.kill(pid, 'SIGKILL'))
    await eventually('the task is replaced', () => this.findTask(old) !== pid, patient)
    await this.waitUntilWhole()
    return tookMs
  }

  async killHost({ leads }: { leads: boolean }): Promise<number> {
    const leader = await leaderOf(this.lab, this.current)
    while ((this.current === leader) !== leads) await this.handOver()
    const dead = this.current
    dead.cutOff()
    await Promise.all([powerCut(this.lab, dead), sleep(promotionMs)])
    const tookMs = await this.promoteNext(this.others)
    dead.heal()
    await dead.startDaemon()
    await this.waitUntilWhole()
    return tookMs
  }

  private get others(): LabHost[] {
    return this.lab.hosts.filter((host) => host !== this.current)
  }

  private findTask(host: LabHost): number {
    return listContainers(this.lab).find((one) => one.host === host)?.pid ?? assert.fail(`${host.name} runs no task`)
  }

  /** `atChange` runs at the moment when the answers change. */
  private async promoteNext(clients: readonly LabHost[], atChange?: () => void): Promise<number> {
    const next = this.lab.host(1 + (this.current.n % 3))
    const [pid, clientPids] = [this.findTask(next), clients.map((client) => this.findTask(client))]
    await waitForCheck(pid)
    await sleep(changeAfterCheckMs)
    atChange?.()
    this.service.setPassing(this.current, false)
    this.service.setPassing(next, true)
    this.current = next
    await waitForCheck(pid)
    const startMs = performance.now()
    await this.waitUntilReached(clientPids)
    return performance.now() - startMs
  }

  private async waitUntilReached(clientPids: readonly number[]): Promise<void> {
    // A connection to a dead host gets no answer, so it is given up early.
    const reaches = async (pid: number): Promise<boolean> =>
      (await ask(`/proc/${pid}/ns/net`, this.address, 80, '/', 10)) === this.current.name
    await Promise.all(
      clientPids.map((pid) =>
        eventually('a client reaches the primary', () => reaches(pid), { ...patient, everyMs: 5 }),
      ),
    )
  }

  private async waitUntilWhole(): Promise<void> {
    await allWell(this.current, patient.timeoutMs)
    await eventually('each host runs a task', () => listContainers(this.lab).length === 3, patient)
    await converged(this.current, 'db', 3, patient.timeoutMs)
    await this.waitUntilReached(this.lab.hosts.map((host) => this.findTask(host)))
  }
}

/** Waits until a task accepts a connection. One that is not the primary gets connections only from its check. */
async function waitForCheck(pid: number): Promise<void> {
  // The sixth number of the line is `PassiveOpens`: https://www.kernel.org/doc/html/latest/networking/snmp_counter.html
  const countAccepted = (): string | undefined =>
    /^Tcp:(?: -?\d+){5} (\d+)/m.exec(readFileSync(`/proc/${pid}/net/snmp`, 'utf8'))?.[1]
  const before = countAccepted()
  await eventually('the task is checked', () => countAccepted() !== before, { ...patient, everyMs: 1 })
}
