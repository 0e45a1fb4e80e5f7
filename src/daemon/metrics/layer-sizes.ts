import type { Clock } from '#base/clock.js'

const pauseMinMs = 60_000
/** Measuring takes at most a twentieth of the time, however many files there are. */
const pauseFactor = 20

/**
 * The sizes of containers' writable layers. Counting files takes too long for a request, so a request gets the last
 * known sizes and starts the next round if that is due. A daemon that nobody watches counts nothing.
 */
export class LayerSizes {
  private sizes = new Map<string, number>()
  private nextRoundMs = -Infinity

  constructor(
    private readonly clock: Clock,
    private readonly measure: (containerId: string) => Promise<number | undefined>,
  ) {}

  /** In bytes, by the id of the container. New containers are missing until the next round has ended. */
  knownSizes(containerIds: readonly string[]): ReadonlyMap<string, number> {
    if (this.clock.monotonicMs() >= this.nextRoundMs) void this.round(containerIds)
    return this.sizes
  }

  private async round(containerIds: readonly string[]): Promise<void> {
    this.nextRoundMs = Infinity
    const startMs = this.clock.monotonicMs()
    const sizes = new Map<string, number>()
    for (const id of containerIds) {
      // It may have been removed meanwhile.
      const bytes = await this.measure(id).catch(() => undefined)
      if (bytes !== undefined) sizes.set(id, bytes)
    }
    this.sizes = sizes
    this.nextRoundMs = startMs + Math.max(pauseMinMs, (this.clock.monotonicMs() - startMs) * pauseFactor)
  }
}
