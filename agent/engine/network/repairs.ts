import { Backoff } from '#base/backoff.js'
import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import { internal, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { TimeSlice } from '#base/time-slice.js'

/** A current failure. */
export interface Trouble {
  /** The key of the part that fails. */
  key: string
  /** Undefined if all networks may be affected. */
  networkId: string | undefined
  /** A sentence with the kernel's error. */
  text: string
}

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
  balancesFlows?: boolean
  /** Applies all that is wanted of it. Rejects with the kernel's error. */
  applyAll: () => Promise<void> | void
  /** Compares what was applied with what is really there, and describes the first difference. Changes nothing. */
  findDrift?: () => Promise<string | undefined> | string | undefined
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

const checkPeriodMs = 5_000
/** Where large tables keep changing, checks pause this many times as long as they took, up to a limit. */
const pauseFactor = 100
const checkPeriodMaxMs = 15_000
const retryFirstMs = 500
const retryMaxMs = 30_000
/** How long callers wait for a part that fails. */
const balancingWaitMaxMs = 5_000

/**
 * Keeps the parts of this node's networks as they should be. A part is applied again when its update has failed, with
 * growing delays, or when a check finds that another program has changed it. Each failure is logged once, and holds up
 * no other part.
 */
export class Repairs implements Disposable {
  private readonly failing = new Map<string, Failing>()
  private readonly nextChecks = new Map<() => readonly Part[], Timer>()
  private closed = false

  constructor(
    private readonly deps: {
      clock: Clock
      rng: Rng
      log: Logger
      /** Runs a check or retry alone, without other updates of the same state. Synchronous parts do not need it. */
      exclusively?: (act: () => Promise<void>) => Promise<void>
    },
  ) {}

  /** The keys of the failed parts. */
  get incomplete(): string[] {
    return [...this.failing.keys()]
  }

  /** The failures and their causes. */
  get troubles(): Trouble[] {
    return [...this.failing.values()].map(({ part: { key, networkId, trouble }, reason }) => ({
      key,
      networkId,
      text: `${trouble}: ${reason}`,
    }))
  }

  /** Checks these parts from now on, in their order, and repairs those that have drifted. */
  watch(listParts: () => readonly Part[], pauseMs = 0): void {
    if (this.closed) return
    const checkAll = async (): Promise<void> => {
      const slice = new TimeSlice()
      let busyMs = 0
      for (const part of listParts()) {
        await this.exclusively(() => {
          const fromMs = this.deps.clock.monotonicMs()
          const checked = this.check(part)
          busyMs += this.deps.clock.monotonicMs() - fromMs
          return checked
        })
        await slice.pause()
      }
      this.watch(listParts, Math.min(pauseFactor * busyMs, checkPeriodMaxMs))
    }
    const afterMs = Math.max(pauseMs, alignedDelayMs(this.deps.clock, checkPeriodMs))
    this.nextChecks.set(
      listParts,
      this.deps.clock.setTimer(afterMs, () => void checkAll()),
    )
  }

  /** Repairs a part if it has drifted or fails. The repair counts only if a second look confirms it. Never rejects. */
  async check(part: Part): Promise<void> {
    if (this.closed) return
    await this.attempt(part, async () => {
      if (!this.failing.has(part.key)) {
        const drift = await part.findDrift?.()
        if (drift === undefined || this.closed) return
        this.deps.log.warn(`${part.trouble}: ${drift}; repairing it`)
      }
      await part.applyAll()
      const left = this.closed ? undefined : await part.findDrift?.()
      if (left !== undefined) throw internal(left)
    })
  }

  /** Applies a part whose settings have changed, if it differs from them. Never rejects. */
  reconcile(part: Part): Promise<void> {
    return this.attempt(part, async () => {
      if (this.failing.has(part.key) || (await part.findDrift?.()) !== undefined) await part.applyAll()
    })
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

  /** Stops all checks and retries. */
  [Symbol.dispose](): void {
    this.closed = true
    for (const timer of this.nextChecks.values()) timer.cancel()
    for (const key of [...this.failing.keys()]) this.settle(key)
  }

  private exclusively(act: () => Promise<void>): Promise<void> {
    return this.deps.exclusively ? this.deps.exclusively(act) : act()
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
      void this.exclusively(async () => {
        if (this.failing.get(part.key) === failing) await this.check(part)
      })
    })
  }
}
