import type { Clock } from '#base/clock.js'

interface Handshake {
  /** WireGuard's stamp, in seconds of the wall clock. */
  stampSeconds: number
  /** When it happened, by the monotonic clock. */
  atMs: number
}

/** How old the last handshakes are. WireGuard stamps them by the wall clock, which may have been set since. */
export class HandshakeAges {
  private handshakes = new Map<string, Handshake>()
  private readMs = -Infinity

  constructor(private readonly clock: Clock) {}

  /** Takes all stamps, with 0 for a peer without a handshake. A stamp that has changed is from after the last call. */
  update(stamps: ReadonlyMap<string, number>): void {
    const nowMs = this.clock.monotonicMs()
    const next = new Map<string, Handshake>()
    for (const [key, stampSeconds] of stamps) {
      const known = this.handshakes.get(key)
      const ageMs = Math.max(0, this.clock.nowMs() - stampSeconds * 1_000)
      const atMs = known?.stampSeconds === stampSeconds ? known.atMs : Math.max(this.readMs, nowMs - ageMs)
      if (stampSeconds > 0) next.set(key, { stampSeconds, atMs })
    }
    this.handshakes = next
    this.readMs = nowMs
  }

  /** Infinite without a handshake. */
  ageMs(key: string): number {
    return this.clock.monotonicMs() - (this.handshakes.get(key)?.atMs ?? -Infinity)
  }
}
