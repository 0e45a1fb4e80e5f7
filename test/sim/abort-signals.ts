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

/** Takes the place of `AbortController` while a simulation runs. Node's own takes a tenth of its time. */
export function replaceAbortSignals(): Disposable {
  const original = AbortController
  globalThis.AbortController = Controller as unknown as typeof AbortController
  return { [Symbol.dispose]: () => void (globalThis.AbortController = original) }
}
