import { existsSync } from 'node:fs'
import { Scope } from '#base/scope.js'
import { skipWithout } from '../../support/skip.js'
import { networkdProgram } from './breaks/faults.js'
import { startWatchedSwarm } from './breaks/swarm.js'
import { breaks } from './breaks/table.js'
import { tryBreak, type Break, type Lane } from './breaks/trial.js'

/** All rows start before the first test, so mocha's --grep cannot select them. */
const rows = breaks.filter(({ what }) => new RegExp(process.env['BREAKS'] ?? '').test(what))

/**
 * A client uses nginx by a published port and an HTTPS route, and must see each break. Then it must be served again
 * within 30 s, or a problem must name the cause for as long as an alert takes, and later end. If the break hits managers,
 * ntfy, Alertmanager and a mail server must hear both. The hidden `skepd --alert-delay` shortens the minute before an
 * alert. Deadlines grow with the load: read the printed times.
 */
describe('a swarm that is broken from outside', function () {
  this.timeout(900_000)
  const scope = new Scope()
  const trials = new Map<Break, Promise<string>>()
  /** Each swarm is removed after its last row, because its daemons take CPU time also at rest. */
  const removals: Promise<unknown>[] = []

  before(async function () {
    if (!existsSync(networkdProgram)) skipWithout(this, 'systemd-networkd')
    // The larger swarms have the longer lanes, so they start first.
    for (const shape of new Set(rows.map(({ lane }) => lane.swarm).sort((a, b) => b.hosts - a.hosts))) {
      const swarmScope = scope.use(new Scope())
      const swarm = await startWatchedSwarm(this, swarmScope, shape)
      const lanes = new Map<Lane, Promise<void>>()
      for (const row of rows.filter(({ lane }) => lane.swarm === shape)) {
        const trial = Promise.resolve(lanes.get(row.lane)).then(() => tryBreak(row, swarm, 8000 + breaks.indexOf(row)))
        const print = (outcome: unknown): void => console.log(`      ${row.what}: ${String(outcome)}`)
        trials.set(row, trial)
        lanes.set(row.lane, trial.then(print, print))
      }
      // `scope` throws the error of a removal again.
      const remove = (): Promise<void> => swarmScope[Symbol.asyncDispose]().catch(() => undefined)
      removals.push(Promise.all(lanes.values()).then(remove))
    }
  })
  after(async () => {
    await Promise.all(removals)
    await scope[Symbol.asyncDispose]()
  })

  for (const row of rows) it(`${row.alerts ? 'alerts' : 'recovers'} when ${row.what}`, () => trials.get(row))
})
