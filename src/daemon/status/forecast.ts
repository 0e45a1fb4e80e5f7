import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { canForecast, forecastLosses, type Forecast } from '#manager/forecast/forecast.js'
import { askForPaths, findSurveyed } from '#manager/data/rules/path-survey.js'
import { runSteps } from '#manager/store/steps.js'
import type { ReadTx } from '#manager/store/store.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { resolveHostName } from '#sys/host-lookup.js'
import { findLoneNames } from './lone-names.js'

export interface ForecastDeps {
  swarm: Pick<SwarmNode, 'membership' | 'control'>
  clock: Clock
}

/** A fact that takes longer is left out. */
const factsMaxMs = 6_000

/** The forecast for the stacks with these keys, with what only the leader, the nodes and the name servers know. */
export async function readForecast(
  { swarm, clock }: ForecastDeps,
  view: ReadTx,
  keys: readonly string[],
): Promise<Forecast> {
  const manager = swarm.membership?.manager
  if (!manager?.hasLeader || keys.length === 0 || !canForecast(view)) return new Map()
  const control = swarm.control()
  const orNothing = <T>(fact: Promise<T>): Promise<T | undefined> =>
    withTimeout(clock, factsMaxMs, fact, () => unavailable('it takes too long')).catch(() => undefined)
  const binding = view.list('service').flatMap(({ id }) => findSurveyed(view, id) ?? [])
  const [paths, loneImages, loneNames] = await Promise.all([
    orNothing(askForPaths({ askNode: control.askNode, clock }, view, binding)),
    orNothing(control.listLoneImages()),
    findLoneNames({ lookUp: resolveHostName, clock }, view, new Set(keys)),
  ])
  const steps = forecastLosses(view, keys, clock.nowMs(), { paths, loneImages, loneNames })
  return runSteps(steps, clock, () => manager.store.nextTurn())
}
