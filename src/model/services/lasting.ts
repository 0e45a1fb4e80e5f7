/** The one rule for when a task has lasted, so that it counts for its version. Its time begins when it runs and is healthy. */
import { defaults } from '../defaults.js'
import type { UpdateConfig } from '../service.js'

type Monitored = Pick<UpdateConfig, 'monitorNs'>

export const defaultMonitorMs = defaults.monitorNs / 1e6

/**
 * A task that has run for this long does not crash at its start. It is longer than a change of leader, during which a task
 * that has crashed still seems to run.
 */
export const steadyAfterMs = 60_000

/** How long a new task has to run: `--update-monitor` or `--rollback-monitor`. */
export function monitorMsOf(config: Monitored | undefined): number {
  return (config?.monitorNs ?? defaults.monitorNs) / 1e6
}

/** A program that crashes soon after each start runs now and then, so a task that follows crashes has to run for longer. */
export function trialMsOf(monitorMs: number, followsCrashes: boolean): number {
  return followsCrashes ? Math.max(monitorMs, steadyAfterMs) : monitorMs
}
