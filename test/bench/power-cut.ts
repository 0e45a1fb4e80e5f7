import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { must } from '#base/assert.js'
import { Scope } from '#base/scope.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import { allWell, leaderOf, powerCut } from '../lab/faults.js'
import { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { programsFolder, repositoryRoot } from '../lab/lab-paths.js'
import { copyForAllUsers } from '../lab/public-copy.js'
import { joinSwarm } from '../lab/swarm.js'
import { eventually } from '../support/eventually.js'
import { mirrorFlags } from '../support/images/public-images.js'
import { repetitions, type BenchContext } from './bench.js'
import { fillMirror } from './deployed-shop.js'
import type { Figure } from './report.js'
import { ShopCustomer } from './shop-customer.js'
import { awaitNextCopy } from './standby-moments.js'
import { rounded } from './statistics.js'

const patiently = { timeoutMs: 180_000, everyMs: 200 }
const volume = 'shop_pgdata'

interface Outage {
  hasLed: boolean
  downMs: number
  lostMs: number
  /** The age of a copy just before the next one replaces it. */
  copyAgeMs: number
}

/**
 * examples/shop with `x-failover: true` on three managers, under a customer who orders all the time. The host of the
 * database loses power shortly before its next copy is done. In the first round, that host also leads.
 */
export async function benchPowerCut(context: BenchContext, daemon: string): Promise<Figure[]> {
  const lab = await Lab.create({ hosts: 3, daemon: [daemon] })
  const outages: Outage[] = []
  try {
    await startShop(lab)
    while (outages.length < repetitions(context, 3)) {
      outages.push(await measureOutage(lab))
      context.say(`power-cut: ${JSON.stringify(outages.at(-1))}`)
    }
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
  const describe = (figure: string, valuesMs: number[]): Figure[] =>
    valuesMs.length === 0
      ? []
      : [{ bench: 'power-cut', subject: 'the shop', figure, unit: 'ms', skep: rounded(Math.max(...valuesMs)) }]
  const listDowntimes = (led: boolean): number[] =>
    outages.flatMap(({ hasLed, downMs }) => (hasLed === led ? downMs : []))
  return [
    ...describe('no orders after a power cut of the leader (goal: 60 s)', listDowntimes(true)),
    ...describe('no orders after a power cut of another host (goal: 60 s)', listDowntimes(false)),
    ...describe(
      'orders lost (goal: 15 s)',
      outages.map(({ lostMs }) => lostMs),
    ),
    ...describe(
      'greatest age of the standby copy (goal: 15 s)',
      outages.map(({ copyAgeMs }) => copyAgeMs),
    ),
  ]
}

const startDaemon = (lab: Lab, host: LabHost): Promise<void> =>
  host.startDaemon(['--log-level', 'info', ...mirrorFlags(lab)])

async function startShop(lab: Lab): Promise<void> {
  const first = lab.host(1)
  await fillMirror(lab)
  await Promise.all(lab.hosts.map((host) => startDaemon(lab, host)))
  const directory = join(first.folder, 'shop')
  copyForAllUsers(join(repositoryRoot, 'examples/shop'), directory)
  const file = join(directory, 'compose.yml')
  writeFileSync(file, `x-failover: true\n${readFileSync(file, 'utf8').replace('127.0.0.1:8000', '8000')}`)
  await first.skep('swarm', 'init')
  const deploy = [join(programsFolder, 'skep'), '-H', `unix://${first.socketPath}`, 'deploy']
  await first.runOk('env', ['-C', directory, ...deploy], { timeoutMs: 600_000 })
  for (const host of lab.hosts.slice(1)) await joinSwarm(host, first, 'manager')
}

async function findDatabaseHost(lab: Lab): Promise<LabHost | undefined> {
  for (const host of lab.hosts) {
    const containers = await host.getJson<ContainerSummary[]>('/containers/json')
    if (containers.some(({ Names }) => Names?.[0]?.startsWith('/shop_db.'))) return host
  }
  return undefined
}

async function measureOutage(lab: Lab): Promise<Outage> {
  await using scope = new Scope()
  for (const host of lab.hosts) if (!host.running) await startDaemon(lab, host)
  await allWell(lab.host(1), patiently.timeoutMs)
  const dead = await eventually('the database runs', () => findDatabaseHost(lab), patiently)
  const entrance = must(
    lab.hosts.find((host) => host !== dead),
    'the lab has three hosts',
  )
  const customer = scope.use(new ShopCustomer(lab, entrance))
  await eventually('the shop takes orders', () => customer.orders.length > 0, patiently)
  // The first two rounds to a node copy everything.
  await awaitNextCopy(dead, volume)
  await awaitNextCopy(dead, volume)
  const before = await awaitNextCopy(dead, volume)
  const last = await awaitNextCopy(dead, volume)
  const hasLed = (await leaderOf(lab, entrance)) === dead
  await wait(Math.max(0, last.seenAtMs + 0.9 * (last.seenAtMs - before.seenAtMs) - Date.now()))

  const cutAtMs = Date.now()
  dead.cutOff()
  await powerCut(lab, dead)
  const offAtMs = Date.now()
  const next = await eventually(
    'orders are taken again',
    () => customer.orders.find(({ atMs }) => atMs > offAtMs),
    patiently,
  )
  const [oldestLost] = await customer.listMissing()
  dead.heal()
  return {
    hasLed,
    downMs: next.atMs - cutAtMs,
    lostMs: oldestLost ? cutAtMs - oldestLost.atMs : 0,
    copyAgeMs: last.seenAtMs - before.momentMs,
  }
}
