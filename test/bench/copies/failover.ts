import { awaitNextCopy, type SeenCopy } from '../standby-moments.js'
import { volume } from './shop.js'
import { medianOf, type Turn } from './turn.js'

/** These still carry what has changed during the first, whole copy. */
const firstRounds = 4
const usualRounds = 12

/**
 * The standby copies of `x-failover`, at their own pace. A power cut loses the age that a copy has just before the next one
 * replaces it. Under a steady load, the copies cost the database the share of the time for which it is frozen.
 */
export async function measureFailover(turn: Turn): Promise<void> {
  const { small } = turn.shop
  await small.addSecondHost()
  await turn.shop.deploy({ hasFailover: true })
  const copies: SeenCopy[] = []
  const awaitCopies = async (count: number): Promise<void> => {
    for (let left = count; left > 0; left--) copies.push(await awaitNextCopy(small.host, volume))
  }
  await awaitCopies(firstRounds)
  const { timeMs, frozenMs, pauseMs } = await turn.watch('failover', () => awaitCopies(turn.repetitions(usualRounds)))
  const agesMs = copies
    .slice(firstRounds)
    .map(({ seenAtMs }, at) => seenAtMs - (copies[firstRounds + at - 1]?.momentMs ?? Number.NaN))
  turn.add('with x-failover, median loss by a power cut at the worst time', 'ms', medianOf(agesMs))
  turn.add('with x-failover, greatest loss by a power cut', 'ms', Math.max(...agesMs))
  turn.add('with x-failover, longest pause', 'ms', pauseMs)
  turn.add('with x-failover, frozen share of the time', '%', (100 * frozenMs) / timeMs)
}
