import { SimCluster } from './cluster.js'
import { losePrimary } from './promotions.js'
import { createSchedules, killLeaderAtRun } from './schedules.js'
import { settle } from './settle.js'
import { createSleeper, killLeaderAtSleep, visitSleeper } from './sleep.js'
import { createBalancedService, killLeaderInMove } from './task-moves.js'
import { trouble } from './troubles.js'
import { Users } from './users.js'

export interface LifeOptions {
  /** How often something happens. */
  turns: number
  /** Chosen at random if it is not given. */
  managers?: number
  /** How long the swarm may take until it is at rest. */
  settleMs?: number
  /** Whether users move volumes all the time. They do in every second life of the usual length. */
  moves?: boolean
  /** Whether volumes have standby copies, and their nodes are lost often. So it is in two of five lives of that length. */
  promotions?: boolean
  /** Whether jobs run on schedules, while leaders die at their times. So it is in one of five lives of that length. */
  schedules?: boolean
  /** Whether a service scales by its load, while leaders die at its steps. So it is in one of five lives of that length. */
  autoscaling?: boolean
  /** Whether a service sleeps and wakes, while leaders die at those moments. So it is in one of five lives of that length. */
  sleeps?: boolean
  /** Whether figures decide about canaries, while leaders die. So it is in one of ten lives of that length. */
  canaries?: boolean
  /** Whether tasks move to emptier nodes, while leaders die in the middle. So it is in one of five lives of that length. */
  balance?: boolean
  /** Called with each event. */
  print?: ((line: string) => void) | undefined
}

/** Enough for most faults, and a second of time. */
export const turnsDefault = 20

/** The seeds of the ordinary tests. Each finds one of the planted faults sooner than the others do. */
export const shortSeeds: readonly number[] = [3, 5, 6, 7, 10, 11, 12, 15, 18, 19, 20, 21, 30, 115, 123]

/** For planted faults that none of those finds, after a change of the program. */
export const spareSeeds: readonly number[] = Array.from({ length: 60 }, (_, i) => 100 + i)

/** For the ordinary tests. A task with `--stop-on-disconnect` on a lost host alone takes 50 s to be replaced. */
export const shortLife: LifeOptions = { turns: 10, managers: 1, settleMs: 120_000 }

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
  { turns, managers, settleMs = 400_000, print, ...options }: LifeOptions,
): Promise<LifeResult> {
  const isUsual = turns >= turnsDefault
  const { moves = isUsual && seed % 2 === 0, promotions = isUsual && seed % 5 < 2 } = options
  const { schedules = isUsual && seed % 5 === 4, autoscaling = isUsual && seed % 5 === 3 } = options
  const { sleeps = isUsual && seed % 5 === 2, canaries = isUsual && seed % 10 === 1 } = options
  const { balance = isUsual && seed % 5 === 3 } = options
  const cluster = new SimCluster(seed, print)
  const { rng } = cluster
  try {
    // Most faults do not need several managers, which take longer to simulate.
    await cluster.found(managers ?? (rng.below(4) === 0 ? 3 : 1), 2 + rng.below(2))
    const users = new Users(cluster, promotions)
    await users.begin()
    if (moves || promotions) await users.runDatabase()
    if (schedules) await createSchedules(cluster)
    if (autoscaling) await cluster.elastic.create()
    if (sleeps) await createSleeper(cluster)
    if (balance) await createBalancedService(cluster)
    if (canaries) await cluster.trials.begin()
    cluster.wire.latePercent = 20
    for (let turn = 0; turn < turns; turn++) {
      if (rng.below(100) < 55) for (let i = rng.below(3); i >= 0; i--) users.act()
      else trouble(cluster)
      if (moves) users.moveVolumes()
      if (promotions && turn % 4 === 1) await losePrimary(cluster, users)
      if (schedules && turn % 5 === 2) await killLeaderAtRun(cluster)
      if (autoscaling && turn % 4 === 1) await cluster.elastic.changeLoadAndKillLeader()
      if (sleeps && rng.below(3) === 0) void visitSleeper(cluster, cluster.pick(cluster.members))
      if (sleeps && turn % 5 === 3) await killLeaderAtSleep(cluster)
      if (balance && turn % 5 === 1) await killLeaderInMove(cluster)
      if (canaries && turn % 4 === 3) await cluster.trials.act()
      await cluster.run(20 + rng.below(rng.below(8) === 0 ? 12_000 : 1_500))
    }
    // Long enough for nodes that are cut off to act alone, and for the managers to give up waiting for them.
    if (isUsual && rng.below(6) === 0) await cluster.run(60_000)
    cluster.wire.latePercent = 0
    await settle(cluster, users, settleMs)
    return { digest: cluster.log.digest(), events: cluster.log.count, virtualMs: cluster.clock.nowMs() }
  } finally {
    cluster.end()
  }
}
