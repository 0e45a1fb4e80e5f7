import { delay, type Clock } from '#base/clock.js'
import type { MaintenanceState } from '#model/stacks/stack-maintenance.js'
import type { NodeProxy } from './node-proxy.js'

const waitMaxMs = 10_000
const checkEveryMs = 50

/** Waits until the proxy serves the state. The question may have overtaken the tables. */
export async function answerMaintenance(
  proxy: Pick<NodeProxy, 'serves' | 'isRunning' | 'problem'>,
  state: MaintenanceState,
  clock: Clock,
): Promise<'served' | 'no-proxy' | 'unconfirmed'> {
  const deadlineMs = clock.monotonicMs() + waitMaxMs
  while (!proxy.serves(state)) {
    if (!proxy.isRunning && proxy.problem !== undefined) return 'no-proxy'
    if (clock.monotonicMs() >= deadlineMs) return 'unconfirmed'
    await delay(clock, checkEveryMs)
  }
  return 'served'
}
