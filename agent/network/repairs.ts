import { Backoff } from '#base/backoff.js'
import type { Clock, Timer } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { Trouble } from './tables/cluster-tables.js'

/** A part of this node's networks that is updated on its own. */
export interface Part {
  /** Unique among the parts. */
  key: string
  /** The feature that fails with it, for the log. */
  trouble: string
  /** The network it belongs to, for the log. */
  network?: string
  /** The network's id. Without one, all networks may be affected. */
  networkId?: string
  /** Whether it balances new flows. If so, a stopping task waits for it, for a limited time. */
  balancesFlows: boolean
  /** Applies all of the tables to it. Rejects with the kernel's error. */
  applyAll: () => Promise<void> | void
}

interface Failing {
  part: Part
  /** The error of the last try. */
  reason: string
  backoff: Backoff
  retry: Timer | undefined
  /** Ends the wait of `waitUntilBalanced`. */
  end: () => void
  ended: Promise<void>
  bound: Timer | undefined
}

const retryFirstMs = 500
const retryMaxMs = 30_000
/** How long callers wait for a part that fails. */
const balancingWaitMaxMs = 5_000

/**
 * The parts of this node's networks that could not be updated. Each failure is logged once and retried on its own with
 * growing delays, without holding up the other parts.
 */
export class Repairs implements Disposable {
  private readonly failing = new Map<string, Failing>()
  private closed = false

  constructor(
    private readonly deps: {
      clock: Clock
      rng: Rng
      log: Logger
      /** Runs a retry alone, without other updates of the same state. */
      exclusively: (act: () => Promise<void>) => Promise<void>
    },
  ) {}

  /** The keys of the failed parts. */
  get incomplete(): string[] {
    return [...this.failing.keys()]
  }

  /** The failures and their causes. */
  get troubles(): Trouble[] {
    return [...this.failing.values()].map(({ part: { networkId, trouble }, reason }) => ({
      networkId,
      text: `${trouble}: ${reason}`,
    }))
  }

  /** Updates a part. If its last update succeeded, `act` may apply only the changes. Never rejects. */
  async attempt(part: Part, act: () => Promise<void> | void): Promise<void> {
    const { log } = this.deps
    const context = part.network === undefined ? {} : { network: part.network }
    try {
      await act()
      if (this.settle(part.key)) log.info(`${part.trouble}: it works again`, context)
    } catch (err) {
      if (this.closed) return
      const present = this.failing.get(part.key)
      if (!present) log.error(`${part.trouble}; it is tried again`, { ...context, err })
      else log.debug(`${part.trouble}: ${messageOf(err)}`, context)
      const failing = present ?? this.begin(part)
      failing.reason = messageOf(err)
      this.scheduleRetry(part, failing)
    }
  }

  /** Forgets a removed part. Returns whether it had failed. */
  settle(key: string): boolean {
    const failing = this.failing.get(key)
    if (!failing) return false
    this.failing.delete(key)
    failing.retry?.cancel()
    failing.bound?.cancel()
    failing.end()
    return true
  }

  /** Resolves when new flows follow the current tables, or after the longest wait. */
  async waitUntilBalanced(): Promise<void> {
    await Promise.all([...this.failing.values()].map(({ ended }) => ended))
  }

  /** Stops all retries. */
  [Symbol.dispose](): void {
    this.closed = true
    for (const key of [...this.failing.keys()]) this.settle(key)
  }

  private begin(part: Part): Failing {
    const { key, balancesFlows } = part
    const { clock, rng } = this.deps
    let end: () => void = () => undefined
    const ended = new Promise<void>((resolve) => (end = resolve))
    if (!balancesFlows) end()
    const bound = balancesFlows ? clock.setTimer(balancingWaitMaxMs, end) : undefined
    const failing: Failing = {
      part,
      reason: '',
      backoff: new Backoff(rng, retryFirstMs, retryMaxMs),
      retry: undefined,
      end,
      ended,
      bound,
    }
    this.failing.set(key, failing)
    return failing
  }

  /** An update in between is also a try, and does not delay the next one. */
  private scheduleRetry(part: Part, failing: Failing): void {
    failing.retry ??= this.deps.clock.setTimer(failing.backoff.nextMs(), () => {
      failing.retry = undefined
      void this.deps.exclusively(async () => {
        if (!this.closed && this.failing.get(part.key) === failing) await this.attempt(part, part.applyAll)
      })
    })
  }
}
