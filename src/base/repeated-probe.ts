import { anySignal } from './abort.js'
import { delay, type Clock } from './clock.js'

export const probeIntervalMs = 200
/** An answer counts until this many later probes have been sent. */
const openProbesMax = 10

/**
 * Sends probes until one is answered, and then resolves with true. After each interval without an answer, `goesOn` gets
 * the number of probes so far, and may end the series. Callers count probes instead of time, because a process that
 * gets no CPU reads no answers either. A probe that fails to be sent rejects the series, since it shows no silence.
 */
export async function probeRepeatedly(
  probe: (signal: AbortSignal, sent: number) => Promise<boolean>,
  goesOn: (unanswered: number) => boolean,
  clock: Clock,
  signal?: AbortSignal,
): Promise<boolean> {
  const open: AbortController[] = []
  const ended = new AbortController()
  using stop = anySignal(signal, ended.signal)
  let failure: { thrown: unknown } | undefined
  try {
    for (let sent = 0; sent === 0 || goesOn(sent); sent++) {
      const one = new AbortController()
      if (open.push(one) > openProbesMax) open.shift()?.abort()
      probe(one.signal, sent).then(
        (isAnswered) => isAnswered && ended.abort(),
        (thrown: unknown) => (failure ??= { thrown }),
      )
      await delay(clock, probeIntervalMs, stop).catch(() => undefined)
      signal?.throwIfAborted()
      if (ended.signal.aborted) return true
      if (failure) throw failure.thrown
    }
    return false
  } finally {
    for (const one of open) one.abort()
  }
}
