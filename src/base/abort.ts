/** Calls `listener` when the signal is aborted, or at once if it already is. Disposing removes the listener. */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): Disposable {
  if (signal?.aborted) listener()
  else signal?.addEventListener('abort', listener, { once: true })
  return { [Symbol.dispose]: () => signal?.removeEventListener('abort', listener) }
}

/** Like `AbortSignal.timeout`, which Node.js 20 collects as garbage if only `AbortSignal.any` refers to it. */
export function timeoutSignal(ms: number): AbortSignal {
  const late = new AbortController()
  setTimeout(() => late.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError')), ms).unref()
  return late.signal
}

/**
 * The result of the work, or a rejection if the signal is aborted first: with its reason, or with what `toError`
 * returns. The work itself continues.
 */
export async function unlessAborted<T>(
  work: Promise<T>,
  signal: AbortSignal | undefined,
  toError: () => Error = () => signal?.reason as Error,
): Promise<T> {
  if (!signal) return work
  let abort = (): void => undefined
  const aborted = new Promise<never>((_, reject) => (abort = () => reject(toError())))
  using _listener = onAbort(signal, abort)
  return await Promise.race([work, aborted])
}

/** The chunks of a stream. Throws the signal's reason at the next chunk after it is aborted. */
export async function* chunksUnlessAborted<T>(
  source: AsyncIterable<T>,
  signal: AbortSignal,
): AsyncGenerator<T, void, undefined> {
  for await (const chunk of source) {
    signal.throwIfAborted()
    yield chunk
  }
}

/** A stream whose writer waits for `drain` once `write` has returned false. */
interface DrainingStream {
  once(event: 'drain', listener: () => void): unknown
  off(event: 'drain', listener: () => void): unknown
}

/** Resolves when the stream accepts more data, or the signal is aborted. */
export async function waitForDrain(stream: DrainingStream, signal: AbortSignal): Promise<void> {
  let done = (): void => undefined
  const ready = new Promise<void>((resolve) => (done = resolve))
  stream.once('drain', done)
  using _listener = onAbort(signal, done)
  try {
    await ready
  } finally {
    stream.off('drain', done)
  }
}
