import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Manager } from '#manager/manager.js'

const answerMs = 15_000

/** Changes the store of a leader, as a call from another host would: it fails if the leader dies before it answers. */
export async function updateAt(
  leader: Manager | undefined,
  clock: Clock,
  change: Parameters<Manager['store']['update']>[0],
): Promise<void> {
  const silent = (): Error => unavailable('no manager answers')
  if (!leader) throw silent()
  await withTimeout(clock, answerMs, leader.store.update(change), silent)
}
