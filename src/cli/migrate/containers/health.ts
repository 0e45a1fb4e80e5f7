/** Starts containers in either engine, and judges whether they are healthy. */
import { conflict } from '#base/errors.js'
import type { ContainerState } from '#model/engine-api/container.js'
import type { Side } from '#model/hosts/migration.js'
import type { Entry } from '#model/hosts/migration-entry.js'
import { inOrder } from '../../compose/order.js'
import { waitUntil } from '../../wait-until.js'
import { lastResortMs, stableMs } from '../health.js'
import type { Swarms } from '../hosts.js'
import { healthTimeoutMs, mergeHealthChecks, type HealthTiming } from '../time-limits.js'
import { printObstacles } from '../wait.js'
import { findLost, findRecord, isUp, listEarlier, listOwnContainers, onEachHost, type Container } from './containers.js'

const retryMs = 2_000
const justStarted = 'the containers have only just started'

/**
 * Starts the containers that ran before, in the order of their dependencies, and waits until they stay healthy. Returns
 * since when they are, by the monotonic clock, or 0 if there are none. Throws `deadline`.
 */
export async function startContainers(
  swarms: Swarms,
  side: Side,
  entry: Entry,
  givenMs: number | undefined,
): Promise<number> {
  const times = await onEachHost(swarms, side, entry, async (all, host) => {
    const containers = all.filter((one) => findRecord(entry, one)?.IsRunning)
    const timeoutMs = healthTimeoutMs(listHealthChecks(containers), givenMs)
    const watch = new HealthWatch(swarms, side, timeoutMs + (side === 'docker' ? lastResortMs : 0))
    await inOrder(orderOf(containers), async (id) => {
      const one = containers.find((other) => other.id === id)
      if (!one || isUp(one)) return
      const awaited = listEarlier(containers, one).flatMap(({ other, mustBeHealthy }) => (mustBeHealthy ? other : []))
      await watch.waitFor(awaited, 0)
      await one.host[side].containers.start(id)
    })
    const sinceMs = await watch.waitFor(containers, stableMs)
    const lost = side === 'docker' ? findLost(host, entry, all) : []
    if (lost.length > 0) throw conflict(lost.join('\n'))
    return sinceMs
  })
  return Math.max(0, ...times)
}

/** For containers that have moved earlier. Throws `conflict` if one that ran then is there, and does not serve. */
export async function checkContainersServing(swarms: Swarms, side: Side, entry: Entry): Promise<void> {
  const troubles = (await listOwnContainers(swarms, side, entry)).flatMap((one) => {
    const trouble = findRecord(entry, one)?.IsRunning ? describeTrouble(one.details.State) : undefined
    return trouble === undefined ? [] : `in ${side === 'docker' ? 'Docker' : 'skep'}, ${one.name} ${trouble}`
  })
  if (troubles.length > 0) throw conflict(troubles.join('\n'))
}

/** An engine shows a container's health check merged with its image's. */
export function listHealthChecks(containers: readonly Container[]): HealthTiming[] {
  return containers.flatMap(({ details }) => mergeHealthChecks(undefined, details.Config?.Healthcheck) ?? [])
}

/** The ids of the containers, each with those that start before it. */
export function orderOf(containers: readonly Container[]): Map<string, string[]> {
  return new Map(containers.map((one) => [one.id, listEarlier(containers, one).map(({ other }) => other.id)]))
}

/** Why a container that should run does not serve. Undefined if it does. */
export function describeTrouble({ Status, ExitCode, Health }: ContainerState = {}): string | undefined {
  if (Status === 'restarting') return `keeps restarting, with exit code ${ExitCode}`
  if (Status === 'exited') return `has exited with code ${ExitCode}`
  if (Status !== 'running') return `is ${Status}`
  if (Health?.Status === 'starting') return 'has not passed its health check yet'
  return Health?.Status === 'unhealthy' ? 'is unhealthy' : undefined
}

class HealthWatch {
  /** By the ids of containers: which start of theirs was seen healthy, and since when. */
  private readonly healthy = new Map<string, { startedAt: string | undefined; sinceMs: number }>()
  private readonly retriedAtMs = new Map<string, number>()

  constructor(
    private readonly swarms: Swarms,
    private readonly side: Side,
    private readonly timeoutMs: number,
  ) {}

  /** Waits until all have been healthy for `periodMs`. Returns when the last has become so. */
  async waitFor(containers: readonly Container[], periodMs: number): Promise<number> {
    const { clock } = this.swarms.context
    const lastMs = (): number => Math.max(0, ...containers.map(({ id }) => this.healthy.get(id)?.sinceMs ?? 0))
    const listObstacles = async (): Promise<string[]> => {
      const troubles = (await Promise.all(containers.map((one) => this.check(one)))).flat()
      return troubles.length > 0 || clock.monotonicMs() - lastMs() >= periodMs ? troubles : [justStarted]
    }
    const onWait = (text: string): void => {
      if (text !== justStarted) printObstacles(this.swarms, text)
    }
    await waitUntil(this.swarms.context, this.timeoutMs + periodMs, listObstacles, { onWait })
    return lastMs()
  }

  private async check({ host, id, name }: Container): Promise<string[]> {
    const { containers } = host[this.side]
    const { State: state = {} } = await containers.inspect(id)
    const nowMs = this.swarms.context.clock.monotonicMs()
    const trouble = describeTrouble(state)
    if (trouble === undefined) {
      if (this.healthy.get(id)?.startedAt !== state.StartedAt)
        this.healthy.set(id, { startedAt: state.StartedAt, sinceMs: nowMs })
      return []
    }
    this.healthy.delete(id)
    // Not all dependencies are known: nginx ends if a site of another project has no address yet.
    if (
      state.Status === 'exited' &&
      state.ExitCode !== 0 &&
      nowMs >= (this.retriedAtMs.get(id) ?? -retryMs) + retryMs
    ) {
      this.retriedAtMs.set(id, nowMs)
      await containers.start(id)
    }
    return [`${name} ${trouble}`]
  }
}
