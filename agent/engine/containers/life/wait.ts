import type { WaitCondition } from '#model/engine-api/attach.js'
import { unlessAborted, onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { toAbortError } from '../abort.js'
import type { Container, ExitNotice } from '../container.js'

/** How long a wait is delayed for output that attached clients have not read yet. */
const deliveryTimeoutMs = 2_000

/**
 * Waits until a container ends or is removed. `accepted` is called when no event can be missed any more, if there is
 * something to wait for. Attached clients get all output before this resolves, unless they read slowly. Rejects if the
 * signal is aborted.
 */
export function waitContainer(
  clock: Clock,
  container: Container,
  condition: WaitCondition,
  accepted: () => void,
  signal: AbortSignal,
): Promise<ExitNotice> {
  return new Promise((resolve, reject) => {
    const stop: (() => void)[] = []
    const settle = (act: () => void): void => {
      for (const one of stop) one()
      listener[Symbol.dispose]()
      act()
    }
    if (signal.aborted) {
      reject(toAbortError(signal))
      return
    }
    const listener = onAbort(signal, () => settle(() => reject(toAbortError(signal))))
    const deliverExit = (notice: ExitNotice): void => {
      for (const one of stop.splice(0)) one()
      const timer = clock.setTimer(deliveryTimeoutMs, () => settle(() => resolve(notice)))
      stop.push(() => timer.cancel())
      void container.delivered.then(() => settle(() => resolve(notice)))
    }
    stop.push(container.onRemoval((notice, error) => deliverExit(error === undefined ? notice : { ...notice, error })))
    if (condition !== 'removed') {
      stop.push(
        // As in Docker, each exit ends the wait, even if a restart follows.
        container.onExit(deliverExit),
      )
    }
    const over = !container.isUp && container.status !== 'restarting' && !container.record.state.starting
    if (condition !== 'not-running' || !over) accepted()
    else deliverExit(container.exitNotice())
  })
}

/**
 * Waits until a container has ended and nothing starts it again, neither a user nor its restart policy. `changed` is
 * called when it runs again after a user's restart, and when its health check begins or ceases to keep failing.
 */
export async function waitForEnd(
  clock: Clock,
  container: Container,
  changed: () => void,
  signal: AbortSignal,
): Promise<ExitNotice> {
  container.streakListeners.add(changed)
  try {
    for (;;) {
      const notice = await waitContainer(clock, container, 'not-running', () => undefined, signal)
      if (container.isOver) return notice
      if (!container.userRestart) continue
      await unlessAborted(container.userRestart, signal)
      if (container.isUp) changed()
    }
  } finally {
    container.streakListeners.delete(changed)
  }
}
