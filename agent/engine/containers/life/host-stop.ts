import { kindOf, messageOf } from '#base/errors.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { stopContainer } from './stop.js'

/** For containers whose stop has no time limit: the host does not wait forever. It is systemd's default for services. */
const unlimitedStopSeconds = 90

/** How long the running containers may take to stop together. */
export function longestStopSeconds(context: EngineContext): number {
  return Math.max(0, ...context.store.all().flatMap((one) => (one.isUp ? [stopSeconds(context, one)] : [])))
}

/**
 * Stops all containers in parallel, because the host shuts down: each gets its stop signal and its time. Those with a
 * restart policy start again with the next engine. Failures are logged.
 */
export async function stopWithHost(context: EngineContext): Promise<void> {
  context.isHostStopping = true
  await Promise.all(context.store.all().map((container) => stop(context, container)))
}

async function stop(context: EngineContext, container: Container): Promise<void> {
  try {
    // A start may be under way.
    await container.waitUntilIdle()
    if (!container.isUp) return
    container.record.state.stoppedWithHost = true
    await stopContainer(context, container, { timeoutSeconds: stopSeconds(context, container) })
  } catch (thrown) {
    // It has just ended.
    if (kindOf(thrown) === 'notModified') return
    const fields = { container: container.id, name: container.name, reason: messageOf(thrown) }
    context.log.warn('cannot stop a container at the shutdown of the host', fields)
  }
}

function stopSeconds({ settings }: EngineContext, { record }: Container): number {
  const seconds = record.config.StopTimeout ?? settings.stopTimeoutSeconds
  return seconds < 0 ? unlimitedStopSeconds : seconds
}
