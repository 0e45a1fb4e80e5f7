import { nodes } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import { eventually } from '../../support/eventually.js'

/** It has no factor in common with the four kinds of updates, or with the six rounds of the load's cycle. */
const roundsBetween = 5

/**
 * Restarts a skepd if this round has a restart, and returns whether it has. A restart hides a leak. So the database's
 * host restarts only in the warm-up, and then always host 1, which leads until its first restart.
 */
export async function restartIfDue(lab: Lab, round: number): Promise<boolean> {
  if (round !== 1 && round % roundsBetween !== 3) return false
  const host = lab.host(round === 1 ? 2 : 1)
  await host.restart()
  const areReady = async (): Promise<boolean> => (await nodes(host)).every(({ status }) => status === 'Ready')
  await eventually(`all nodes are ready after the restart of ${host.name}`, areReady, {
    timeoutMs: 60_000,
    everyMs: 500,
  })
  return true
}
