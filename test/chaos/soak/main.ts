/**
 * Three hosts under steady load, with a new image every 20 s and restarts of skepd. No request and no acknowledged row
 * may be lost, no alert may be sent, and nothing may keep growing. See `docs/internals/testing.md`.
 *     npm run chaos -- --soak [--minutes 30]
 */
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { messageOf } from '#base/errors.js'
import { printLogs } from '../../lab/swarm.js'
import { programsFolder } from '../../lab/lab-paths.js'
import { ReceiverServers } from '../../support/alerts/alert-receivers.js'
import { DatabaseLab } from '../../support/data/database-lab.js'
import { waitForCopy } from '../../support/data/promotions.js'
import { addAlertChannel } from './alert-channel.js'
import { DashboardPage } from './dashboard-page.js'
import { measureHost, probedNode } from './host-measures.js'
import { Requests } from './requests.js'
import { restartIfDue } from './restarts.js'
import { Samples } from './samples.js'
import { measureStore } from './store-measures.js'
import { Workload } from './workload.js'

const roundMs = 20_000
const minutesMin = 2
/** The store is counted less often than the rest, because the key of a backup costs a second of CPU. */
const storeSamples = 12

const { values } = parseArgs({ options: { soak: { type: 'boolean' }, minutes: { type: 'string', default: '30' } } })
const minutes = Number(values.minutes)
const rounds = Math.round((minutes * 60_000) / roundMs)
const interrupt = new AbortController()
const samples = new Samples()
const problems: string[] = []

function report(problem: string): void {
  if (interrupt.signal.aborted) return
  problems.push(problem)
  console.log(`${new Date().toISOString()} PROBLEM: ${problem}`)
}

function unlessInterrupted<T>(work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    work.then(resolve, reject)
    interrupt.signal.throwIfAborted()
    interrupt.signal.addEventListener('abort', () => reject(new Error('interrupted')))
  })
}

async function soak(database: DatabaseLab): Promise<void> {
  const { lab, manager, load } = database
  await using receivers = new ReceiverServers(lab.outside)
  const listAlerts = await unlessInterrupted(addAlertChannel(lab, receivers))
  const workload = await unlessInterrupted(Workload.create(lab))
  await using page = await DashboardPage.open(lab.host(3), report)
  await using requests = new Requests(lab, report)
  const [startMs, startDateMs] = [performance.now(), Date.now()]
  let restarts = 0
  for (let round = 1; round <= rounds; round++) {
    await workload.update()
    if (await restartIfDue(lab, round)) restarts++
    page.refresh()
    await wait(Math.max(0, startMs + round * roundMs - performance.now()), undefined, { signal: interrupt.signal })
    await workload.recordActivity()
    samples.add([...(await Promise.all(lab.hosts.map(measureHost))).flat(), ...(await page.measure())])
    if (round % Math.ceil(rounds / storeSamples) === 0) samples.add(await measureStore(manager))
    const state = `${requests.answered} requests, ${load.acknowledged.length} rows, ${problems.length} problems`
    const memory = `heaps ${samples.formatLatest('heap MB')} MB, resident ${samples.formatLatest('skepd resident MB')} MB`
    console.log(`${((performance.now() - startMs) / 60_000).toFixed(1)} min: ${state}, ${memory}`)
  }
  await unlessInterrupted(workload.waitForUpdates())
  await unlessInterrupted(database.assertIntactOn(lab.host(2)))
  await unlessInterrupted(waitForCopy(database, lab.host(3)))
  for (const [what, times] of workload.activity) if (times === 0) report(`no service ${what}`)
  const alerts = await unlessInterrupted(listAlerts())
  for (const alert of alerts) report(`an alert was sent: ${alert}`)
  console.log(`
updates            ${workload.updates}
restarts of skepd  ${restarts}
alerts             ${alerts.length}
services           ${workload.activity.map(([what, times]) => `${what} ${times} times`).join(', ')}
requests answered  ${requests.answered}, the slowest in ${Math.round(requests.slowestMs)} ms
rows acknowledged  ${load.acknowledged.length}, at most ${load.longestGapMs(startDateMs)} ms apart
dashboard items    ${page.items}`)
}

async function main(): Promise<void> {
  if (!(minutes >= minutesMin)) throw new Error(`--minutes is ${values.minutes}: give ${minutesMin} or more`)
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => interrupt.abort())
  console.log(`3 managers, ${minutes} minutes, Node.js ${process.version}`)
  await using database = await DatabaseLab.start({
    managers: 3,
    daemon: [...probedNode, join(programsFolder, 'skepd')],
    daemonFlags: ['--log-level', 'info', '--cleanup-interval', '20s'],
    mountOptions: ['volume-label=skep.copies=2', 'volume-label=skep.copy-every=30s'],
  })
  await soak(database).catch((thrown: unknown) => report(messageOf(thrown)))
  if (interrupt.signal.aborted) return
  if (problems.length > 0) await printLogs(database.lab)
  const { table, problems: growing } = samples.judge()
  problems.push(...growing)
  console.log(`\n${table}`)
}

await main().catch((thrown: unknown) => report(messageOf(thrown)))
if (interrupt.signal.aborted) {
  console.log('interrupted')
  // The lab is gone, but a wait for it may go on.
  process.exit(130)
} else if (problems.length > 0) {
  console.log(`\nFAILED:\n${problems.join('\n')}`)
  process.exitCode = 1
} else console.log('\nNothing was lost, no alert was sent, and everything levels off.')
