import { kindOf } from '#base/errors.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { saveWithRetry } from '../late-record.js'
import { startContainer } from './start.js'
import { stopContainer, type StopOptions } from './stop.js'

/**
 * Ends a container for good: stops it if it runs, and from now on refuses to start it, with this reason for the user.
 * May be repeated.
 */
export async function retireContainer(
  context: EngineContext,
  container: Container,
  reason: string,
  options: StopOptions,
): Promise<void> {
  const { record } = container
  const isNew = record.retired === undefined
  record.retired = reason
  record.hostConfig.RestartPolicy = { Name: 'no', MaximumRetryCount: 0 }
  try {
    // This waits for a start in progress.
    await stopContainer(context, container, options)
  } catch (thrown) {
    if (kindOf(thrown) !== 'notModified') throw thrown
  }
  if (!isNew) return
  await container.exclusive(async () => {
    if (context.store.byExactId(container.id)) await saveWithRetry(context, container)
  })
}

/** Starts a container although it was retired. Throws as `startContainer`. */
export async function reviveContainer(context: EngineContext, container: Container): Promise<void> {
  delete container.record.retired
  await startContainer(context, container)
}
