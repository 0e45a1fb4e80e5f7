import { Backoff } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { DataKeys } from './data-key-file.js'

/** The first pause before a failed renewal is retried. Pauses grow. */
const retryFirstMs = 1_000
const retryMaxMs = 60_000

export interface KeyRenewalDeps {
  /** Encrypts everything with the first key. Resolves when nothing needs the others. */
  reseal: (keys: DataKeys, signal: AbortSignal) => Promise<void>
  /** Nothing is encrypted with another key any more, so the others may be removed. */
  renewed: (keyId: number) => Promise<void>
  clock: Clock
  rng: Rng
  log: Logger
}

/** Carries out renewals of a manager's data key in the background. */
export class KeyRenewal implements AsyncDisposable {
  private wanted: DataKeys | undefined
  private working: Promise<void> | undefined
  private readonly aborter = new AbortController()

  constructor(private readonly deps: KeyRenewalDeps) {}

  /** Sets the current keys. If there are several, all but the first are to be replaced. */
  setKeys(keys: DataKeys): void {
    if (keys.length === 1 || this.aborter.signal.aborted) return
    this.wanted = keys
    this.working ??= this.renewKeys()
  }

  private async renewKeys(): Promise<void> {
    const { reseal, renewed, clock, rng, log } = this.deps
    const { signal } = this.aborter
    const backoff = new Backoff(rng, retryFirstMs, retryMaxMs)
    while (this.wanted && !signal.aborted) {
      const keys = this.wanted
      try {
        await reseal(keys, signal)
        await renewed(keys[0].id)
        log.info('the data key of this manager was renewed', { key: keys[0].id })
        // Another renewal may have been requested.
        if (this.wanted === keys) this.wanted = undefined
      } catch (thrown) {
        if (signal.aborted) break
        log.warn('cannot renew the data key of this manager yet', { err: thrown })
        await delay(clock, backoff.nextMs(), signal).catch(() => undefined)
      }
    }
    this.working = undefined
  }

  /** Leaves unfinished work to the next start. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.aborter.abort(new Error('this manager is stopping'))
    await this.working
  }
}
