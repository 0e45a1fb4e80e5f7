import type { Clock, Timer } from '#base/clock.js'
import type { CacheLimits, CachePruneOptions } from './cache-prune.js'

/** A rule of the automatic clean-up. Rules are applied in order. */
export interface CacheRule extends Omit<CachePruneOptions, 'untilMs'> {
  /** Keep parts that were used during this time. */
  unusedMs?: number
}

/** The clean-up of the build cache (`builder.gc` in daemon.json). */
export interface CacheGcSettings {
  enabled: boolean
  /** By default, rules like BuildKit's, within `limits`. */
  rules?: readonly CacheRule[]
  limits: CacheLimits
}

/** The time from a build to the clean-up, which several builds share. */
const delayMs = 60_000
const hourMs = 3_600_000
const gigabyte = 1e9
const temporaryBytesMin = 512e6
const temporaryTypes: readonly string[] = ['source.local', 'exec.cachemount', 'source.git.checkout']

/** Shrinks the build cache to its limits after builds. */
export class CacheGc implements Disposable {
  private timer: Timer | undefined
  private running = false
  private disposed = false

  constructor(
    private readonly deps: {
      settings: CacheGcSettings
      clock: Clock
      prune: (options: CachePruneOptions) => Promise<unknown>
      diskBytes: () => Promise<number>
      /** Called when the clean-up fails. The next build starts another one. */
      failed: (thrown: unknown) => void
    },
  ) {}

  /** Call it after a build. */
  schedule(): void {
    const { settings, clock, failed } = this.deps
    if (!settings.enabled || this.disposed || this.timer || this.running) return
    this.timer = clock.setTimer(delayMs, () => {
      this.timer = undefined
      this.running = true
      this.run()
        .catch(failed)
        .finally(() => (this.running = false))
    })
  }

  async run(): Promise<void> {
    const { settings, clock, prune, diskBytes } = this.deps
    const rules = settings.rules ?? defaultRules(settings.limits, await diskBytes())
    for (const { unusedMs, ...rule } of rules) {
      if (this.disposed) return
      await prune({ ...rule, ...(unusedMs !== undefined && { untilMs: clock.nowMs() - unusedMs }) })
    }
  }

  [Symbol.dispose](): void {
    this.disposed = true
    this.timer?.cancel()
  }
}

/**
 * BuildKit's rules (daemon/internal/builder-next/worker/gc.go in moby): first what is easy to make again, then what was
 * not used for 60 days, then everything over the limits. Without limits, they are shares of the disk.
 */
export function defaultRules(given: CacheLimits, diskBytes: number): CacheRule[] {
  const share = (percent: number): number => (Math.floor((diskBytes * percent) / 100 / 2 ** 30) + 1) * gigabyte
  const limits = Object.values(given).some((bytes) => bytes > 0)
    ? given
    : { reservedBytes: share(10), maxUsedBytes: share(80), minFreeBytes: share(20) }
  const all = (): boolean => true
  return [
    {
      matches: ({ Type: type = '' }) => temporaryTypes.includes(type),
      unusedMs: 48 * hourMs,
      maxUsedBytes: Math.max(temporaryBytesMin, Math.round((limits.reservedBytes ?? 0) * 0.138)),
    },
    { ...limits, matches: all, unusedMs: 60 * 24 * hourMs },
    { ...limits, matches: all },
  ]
}
