import { unlessAborted } from '#base/abort.js'
import { TimeLimit } from '#base/clock.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'

/** A start may hang, for example on a file server that does not answer. */
const startWaitMaxMs = 30_000

/** Marks a start of the container as under way, until the result is disposed, which may be repeated. */
export function announceStart({ pendingStarts }: Container): Disposable {
  let end = (): void => undefined
  const ended = new Promise<void>((resolve) => (end = resolve))
  pendingStarts.add(ended)
  return {
    [Symbol.dispose]: () => {
      pendingStarts.delete(ended)
      end()
    },
  }
}

/** Resolves when a start that is under way has succeeded or failed, or after `limitMs`. Never rejects. */
export async function waitForStart(
  { clock, ending }: Pick<EngineContext, 'clock' | 'ending'>,
  container: Container,
  limitMs: number = startWaitMaxMs,
): Promise<void> {
  if (!container.isStartPending) return
  using limit = new TimeLimit(clock, limitMs, () => new Error('the container is still starting'))
  const started = unlessAborted(Promise.race(container.pendingStarts), limit.signal)
  await unlessAborted(started, ending).catch(() => undefined)
}
