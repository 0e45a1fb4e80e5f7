/**
 * A lifetime: an abort signal, and cleanups that run in reverse order at its end. Disposing it again waits for the same
 * end.
 */
export class Scope implements AsyncDisposable {
  private readonly controller = new AbortController()
  private readonly cleanups: (() => unknown)[] = []
  private ending: Promise<void> | undefined

  /** Aborted when the scope starts to end. */
  get signal(): AbortSignal {
    return this.controller.signal
  }

  /** Runs `cleanup` when the scope ends, or at once if it has ended. */
  defer(cleanup: () => unknown): void {
    if (this.ending) {
      this.ending = this.ending.then(async () => {
        await cleanup()
      })
      return
    }
    this.cleanups.push(cleanup)
  }

  /** Disposes of `resource` when the scope ends. Returns it. */
  use<T extends AsyncDisposable | Disposable>(resource: T): T {
    this.defer(() =>
      Symbol.asyncDispose in resource ? resource[Symbol.asyncDispose]() : (resource as Disposable)[Symbol.dispose](),
    )
    return resource
  }

  /** Ends the scope: aborts the signal, then runs every cleanup. Throws the first error afterwards. */
  [Symbol.asyncDispose](): Promise<void> {
    this.ending ??= this.end()
    return this.ending
  }

  private async end(): Promise<void> {
    this.controller.abort(new Error('scope ended'))
    let failure: { thrown: unknown } | undefined
    for (let cleanup = this.cleanups.pop(); cleanup; cleanup = this.cleanups.pop()) {
      try {
        await cleanup()
      } catch (thrown) {
        failure ??= { thrown }
      }
    }
    if (failure) throw failure.thrown
  }
}
