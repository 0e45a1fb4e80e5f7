type Listener = (event: { type: 'abort' }) => void

/** As much of an `AbortSignal` as managers and agents use. Listeners are called in their order, and at most once. */
class Signal {
  aborted = false
  reason: unknown
  private listeners: Set<Listener> | undefined

  addEventListener(_type: 'abort', listener: Listener): void {
    if (!this.aborted) (this.listeners ??= new Set()).add(listener)
  }

  removeEventListener(_type: 'abort', listener: Listener): void {
    this.listeners?.delete(listener)
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason
  }

  /** `setMaxListeners` of `node:events` calls it. */
  setMaxListeners(): void {}

  abort(reason: unknown): void {
    if (this.aborted) return
    this.aborted = true
    this.reason = reason ?? Object.assign(new Error('This operation was aborted'), { name: 'AbortError' })
    for (const listener of this.listeners ?? []) listener({ type: 'abort' })
    this.listeners = undefined
  }
}

class Controller {
  readonly signal = new Signal()

  abort(reason?: unknown): void {
    this.signal.abort(reason)
  }
}

function any(sources: Iterable<AbortSignal>): Signal {
  const combined = new Signal()
  for (const source of sources) {
    if (source.aborted) combined.abort(source.reason)
    else source.addEventListener('abort', () => combined.abort(source.reason))
  }
  return combined
}

/**
 * Takes the place of `AbortController` and `AbortSignal.any` while a simulation runs. Node's own take a tenth of its time.
 * And Node.js 20 aborts a combined signal after the listeners of its source were called, and later versions before, so a
 * seed would have other events there.
 */
export function replaceAbortSignals(): Disposable {
  const [originalController, originalAny] = [AbortController, Object.getOwnPropertyDescriptor(AbortSignal, 'any')]
  globalThis.AbortController = Controller as unknown as typeof AbortController
  AbortSignal.any = any as unknown as typeof AbortSignal.any
  return {
    [Symbol.dispose]: () => {
      globalThis.AbortController = originalController
      Object.defineProperty(AbortSignal, 'any', originalAny as PropertyDescriptor)
    },
  }
}
