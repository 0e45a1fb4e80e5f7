import { goodLuck } from './engine.js'
import type { SimCluster } from './cluster.js'
import { epochMs, freeze } from './process.js'

/** Causes one fault in a swarm: a failure, or an operator's action. */
export function trouble(cluster: SimCluster): void {
  const { rng, wire, log } = cluster
  const host = cluster.pick(cluster.members)
  const other = cluster.pick(cluster.members)
  const down = cluster.members.filter(({ process }) => !process)
  if (!host || !other) return
  const dice = rng.below(100)
  if (dice < 10) host.kill()
  else if (dice < 14) host.kill(true)
  else if (dice < 19) host.shutDown()
  else if (dice < 36 && down.length > 0) cluster.pick(down)?.start()
  else if (dice < 42 && host.process) {
    const forMs = 500 + rng.below(rng.below(3) === 0 ? 20_000 : 3_000)
    log.add(`${host.name}: freezes for ${forMs} ms`)
    freeze(cluster.clock, host.process, forMs)
  } else if (dice < 50) {
    const isOneWay = rng.below(2) === 0
    log.add(`${host.name}: ${isOneWay ? 'is not heard by' : 'is cut off from'} the others`)
    for (const { name } of cluster.members) {
      wire.cut(host.name, name)
      if (!isOneWay) wire.cut(name, host.name)
    }
  } else if (dice < 54) {
    log.add(`${host.name} and ${other.name} are cut off from each other`)
    wire.cut(host.name, other.name)
    wire.cut(other.name, host.name)
  } else if (dice < 66) {
    log.add('the network works again')
    wire.heal()
  } else if (dice < 71) {
    log.add(`connections between ${host.name} and ${other.name} break`)
    wire.reset(host.name, other.name)
  } else if (dice < 76) {
    wire.weather = { delayMs: 1 + rng.below(rng.below(4) === 0 ? 400 : 40), lossPercent: rng.below(15) }
  } else if (dice < 84) {
    host.engine.luck = {
      startFails: rng.below(30),
      exits: rng.below(40),
      pullFails: rng.below(60),
      slow: rng.below(4) === 0 ? rng.below(30) : 0,
    }
    host.noteTrouble()
  } else if (dice < 86) {
    host.engine.luck = goodLuck
    host.noteTrouble()
  } else if (dice < 88) {
    log.add(`${host.name}: all containers crash`)
    host.engine.crashAll()
  } else if (dice < 91) {
    host.skewMs = rng.below(20_000) - 10_000
    host.noteTrouble()
  } else if (dice < 93) host.renewCertificate()
  else if (dice < 95) cluster.leader?.raft.transferLeadership().catch(() => undefined)
  else if (dice < 98 && cluster.hosts.length < 7) cluster.join()
  else if (host.role === 'worker' && host.process && cluster.members.length > 3) void host.leave()
}

/** Kills the leader at or soon after a step of one of its loops, such as a wake, a move or a scheduled run, if one comes. */
export async function killLeaderAtStep(cluster: SimCluster): Promise<void> {
  const { rng, clock, state } = cluster
  const { leader } = cluster
  const host = cluster.hosts.find(({ manager }) => manager === leader)
  if (!leader || !host) return
  const { steps } = state
  const runAtMs = Math.min(...cluster.services.map(({ runs }) => runs?.cursor.nextMs ?? Infinity))
  const hasCome = (): boolean => state.steps > steps || epochMs + clock.nowMs() + host.skewMs >= runAtMs
  await cluster.run(5_000, hasCome)
  if (!hasCome()) return
  await cluster.run(rng.below(rng.below(2) === 0 ? 20 : 4_000))
  host.kill()
}
