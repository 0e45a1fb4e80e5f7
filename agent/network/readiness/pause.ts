/** Each pause is this share of the time so far, so a change is found at most that much later than it happens. */
const pauseShare = 0.1
const pauseMaxMs = 500

/** The pause before the next look at a container's sockets. */
export function pauseAfter(waitedMs: number, minMs: number, share = pauseShare): number {
  return Math.min(Math.max(waitedMs * share, minMs), pauseMaxMs)
}
