import { seededRng } from '#base/rng.js'
import { SimCluster } from './cluster.js'
import { drawFeatures, type Feature } from './features.js'
import { losePrimary } from './promotions.js'
import { settle } from './settle.js'
import { killLeaderAtStep, trouble } from './troubles.js'
import { unresolvedName } from './unsettled.js'
import { Users } from './users.js'

export interface LifeOptions {
  /** How often something happens. */
  turns: number
  /** Chosen at random if it is not given. */
  managers?: number
  /** How long the swarm may take until it is at rest. */
  settleMs?: number
  /** Drawn by the seed if they are not given. */
  features?: readonly Feature[]
  /** Called with each event. */
  print?: ((line: string) => void) | undefined
}

/** Enough for most faults, and a second of time. */
export const turnsDefault = 16

/** The seeds of the ordinary tests. Each finds one of the planted faults sooner than the others do. */
export const shortSeeds: readonly number[] = [3, 5, 6, 7, 10, 11, 12, 15, 30, 123]
/** So many of them run in `npm test`. */
export const everydaySeedCount = 2
/** A life only computes, so it takes many times longer on a busy machine. */
export const lifeTimeoutMs = 120_000

/** For planted faults that none of those finds, after a change of the program. */
export const spareSeeds: readonly number[] = Array.from({ length: 60 }, (_, i) => 100 + i)

/** For the ordinary tests. A task with `--stop-on-disconnect` on a lost host alone takes 50 s to be replaced. */
export const shortLife: LifeOptions = { turns: 10, managers: 1, settleMs: 120_000, features: [] }

/** The result of a run without a violation. */
export interface LifeResult {
  digest: string
  events: number
  virtualMs: number
}

/**
 * The whole life of a swarm: users and troubles for a while, then everything has to come to rest as the users want it.
 * Throws a `Violation` for the first broken promise. The same seed and number of turns give the same events everywhere.
 */
export async function live(
  seed: number,
  { turns, managers, settleMs = 400_000, features: given, print }: LifeOptions,
): Promise<LifeResult> {
  const features = new Set(given ?? drawFeatures(seededRng(seed ^ 0xfea7)))
  const cluster = new SimCluster(seed, print)
  const { rng, traffic } = cluster
  try {
    cluster.log.add(`features: ${[...features].join(', ')}`)
    // Most faults do not need several managers, which take longer to simulate.
    await cluster.found(managers ?? (rng.below(4) === 0 ? 3 : 1), 2 + rng.below(2))
    const users = new Users(cluster, features)
    await users.begin()
    // Any later change of the service or of the leader would hide this fault.
    const unresolved = unresolvedName(cluster)
    if (unresolved !== undefined) cluster.violate(unresolved)
    const hasClients = features.has('autoscaling') || features.has('sleep') || features.has('canaries')
    if (hasClients) traffic.start()
    cluster.wire.latePercent = 20
    for (let turn = 0; turn < turns; turn++) {
      if (rng.below(100) < 55) for (let i = rng.below(3); i >= 0; i--) users.act()
      else trouble(cluster)
      if (features.has('moves')) users.moveVolumes()
      if (features.has('promotions') && turn % 6 === 1) await losePrimary(cluster, users)
      if (hasClients && rng.below(6) === 0) traffic.setPeak(!traffic.isPeak)
      if (hasClients && rng.below(4) === 0) traffic.visit(rng.below(rng.below(3) > 0 ? 100 : 6_000))
      if (features.size > 0 && rng.below(8) === 0) await killLeaderAtStep(cluster)
      await cluster.run(20 + rng.below(rng.below(8) === 0 ? 12_000 : 1_500))
    }
    // Long enough for nodes that are cut off to act alone, and for the managers to give up waiting for them.
    if (turns >= turnsDefault && rng.below(6) === 0) await cluster.run(60_000)
    cluster.wire.latePercent = 0
    await settle(cluster, users, settleMs)
    return { digest: cluster.log.digest(), events: cluster.log.count, virtualMs: cluster.clock.nowMs() }
  } finally {
    cluster.end()
  }
}
