import { availableParallelism } from 'node:os'
import { withTimeout } from '#base/clock.js'
import { Semaphore } from '#base/semaphore.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { neededContainers, startOrder } from './dependencies.js'
import { restart } from './start.js'

/** The number of parallel starts after a boot. More would leave no CPU for running containers. */
const startsAtOnce = Math.max(4, 2 * availableParallelism())
/** A start that takes longer is not busy but waits, for example for a cluster network, and no longer counts. */
const releaseSlotAfterMs = 5_000

/**
 * Starts the containers that restart policies want to run after the daemon's start, each after the containers whose
 * namespaces it joins or that it has links to. Failed starts are retried. Resolves when each was tried once.
 */
export async function startRestarting(context: EngineContext): Promise<void> {
  const slots = new Semaphore(startsAtOnce)
  const waiting = context.store.all().filter(({ status, restartTimer }) => status === 'restarting' && !restartTimer)
  const tried = new Map<string, Promise<void>>()
  for (const container of startOrder(waiting)) {
    const needed = neededContainers(container.record).flatMap((id) => tried.get(id) ?? [])
    tried.set(
      container.id,
      Promise.all(needed).then(() => start(context, container, slots)),
    )
  }
  await Promise.all(tried.values())
}

async function start(context: EngineContext, container: Container, slots: Semaphore): Promise<void> {
  let done: Promise<void> = Promise.resolve()
  const slot = slots.run(() => {
    done = restart(context, container, true)
    return withTimeout(context.clock, releaseSlotAfterMs, done, () => new Error('it waits'))
  }, context.ending)
  await slot.catch(() => undefined)
  await done
}
