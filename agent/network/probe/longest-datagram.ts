import type { Echo } from './echo.js'

/** A length counts as too large after this many losses, each while a smaller datagram came back. */
const lossesNeeded = 3
/**
 * The result must hold this often against a datagram that is one byte shorter. Congestion also drops large packets first,
 * but does not tell those two apart.
 */
const lossesToConfirm = 10
const silencesMax = 3

/** The lengths to try, in bytes. */
export interface Lengths {
  shortest: number
  full: number
  /** The result of the last search. If it still holds, no new one is needed. */
  former?: number | undefined
}

/**
 * The length of the longest datagram that comes back, up to the full one. Undefined if the other node does not answer, or
 * loses datagrams whatever their length is.
 */
export async function findLongestDatagram(
  echo: Pick<Echo, 'tryLength'>,
  { shortest, full, former }: Lengths,
): Promise<number | undefined> {
  const passes = async (bytes: number, smaller: number, lossesMax: number): Promise<boolean | undefined> => {
    const counts = { lost: 0, silent: 0 }
    while (counts.lost < lossesMax && counts.silent < silencesMax) {
      const outcome = await echo.tryLength(bytes, smaller)
      if (outcome === 'passed') return true
      counts[outcome]++
    }
    return counts.lost === lossesMax ? false : undefined
  }
  const isLimit = async (bytes: number): Promise<boolean> => (await passes(bytes + 1, bytes, lossesToConfirm)) === false

  const isWide = await passes(full, shortest, lossesNeeded)
  if (isWide !== false) return isWide && full
  if (former !== undefined && former < full && (await isLimit(former))) return former
  let [passing, failing] = [shortest, full]
  while (failing - passing > 1) {
    const middle = Math.floor((passing + failing) / 2)
    const hasPassed = await passes(middle, shortest, lossesNeeded)
    if (hasPassed === undefined) return undefined
    if (hasPassed) passing = middle
    else failing = middle
  }
  return (await isLimit(passing)) ? passing : undefined
}
