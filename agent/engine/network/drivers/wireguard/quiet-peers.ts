import type { Clock } from '#base/clock.js'
import type { OpenTunnel } from './tunnel.js'

/** The peer may have tried before this node knew it, and would try again only after 5 s. */
const urgentDelayMs = 200
/** Far longer than nodes take to learn of a key. A peer that has not got through by then may be stopped by a firewall. */
const spareDelayMs = 30_000

/**
 * Decides when this node starts a handshake that the peer should have started.
 *
 * Both ends must not start at once. wireguard-go may then handle the initiation and the response in two threads, and mix
 * them up: both ends report a handshake, but one drops all packets for 15 s. So while an older key carries the traffic,
 * this node leaves the handshake of a new key to the peer.
 */
export class QuietPeers {
  /** The monotonic time at which each tunnel starts the handshake, by the peer's public key. */
  private readonly deadlines = new WeakMap<OpenTunnel, Map<string, number>>()

  constructor(private readonly clock: Clock) {}

  /** Sets the deadlines of a tunnel's quiet peers. A deadline never moves to a later time. */
  update(tunnel: OpenTunnel, isUrgent: (peerKey: string) => boolean): void {
    const before = this.deadlines.get(tunnel)
    const nowMs = this.clock.monotonicMs()
    const deadlineOf = (key: string): number =>
      Math.min(before?.get(key) ?? Infinity, nowMs + (isUrgent(key) ? urgentDelayMs : spareDelayMs))
    this.deadlines.set(tunnel, new Map(tunnel.quietPeers.map((key) => [key, deadlineOf(key)])))
  }

  /** The time until the next deadline. Undefined if there is none. */
  nextDelayMs(tunnels: readonly OpenTunnel[]): number | undefined {
    const all = tunnels.flatMap((tunnel) => [...(this.deadlines.get(tunnel)?.values() ?? [])])
    return all.length === 0 ? undefined : Math.max(0, Math.min(...all) - this.clock.monotonicMs())
  }

  /** Starts the handshakes whose deadline has come. */
  async startDue(tunnel: OpenTunnel): Promise<void> {
    const deadlines = this.deadlines.get(tunnel)
    if (!deadlines) return
    const nowMs = this.clock.monotonicMs()
    const due = [...deadlines].flatMap(([key, atMs]) => (atMs <= nowMs ? [key] : []))
    await tunnel.startHandshakes(due)
    for (const key of due) deadlines.delete(key)
  }
}
