import type { Rng } from '#base/rng.js'

/** A host may be switched off at any time, so nearly all of its certificate's lifetime should always be left. */
const ageMaxMs = 3 * 24 * 3600_000
/** An external CA may issue certificates that are nearly over. */
const ageMinMs = 60_000

/**
 * When a certificate is due: after a third of its lifetime, and after three days at the latest. It comes up to a quarter
 * sooner, so that nodes that began together do not stay together.
 */
export function renewalTimeMs(madeMs: number, notAfterMs: number, rng: Rng): number {
  const ageMs = Math.min(ageMaxMs, (notAfterMs - madeMs) / 3)
  return madeMs + Math.max(ageMinMs, ageMs * (1 - rng.below(1000) / 4000))
}
