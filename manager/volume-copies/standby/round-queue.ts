import type { VolumeStandby } from '#model/data/volume-standby.js'

const shortRoundMaxMs = 5_000

/**
 * The most rounds in which a node takes part at once. Each lane has its own limit, so that a large volume holds up no small
 * one, and a default copy none that somebody has asked for. On a slow host all rounds are long, so it gets one default
 * copy at a time.
 */
const roundsPerNodeMax = {
  asked: { first: 2, long: 2, short: 2 },
  default: { first: 2, long: 1, short: 2 },
}

/** Decides which of the rounds that are due have their turn. */
export class RoundQueue {
  /** By the id of the record, on the monotonic clock. */
  private waitingSinceMs = new Map<string, number>()

  /** Those that have waited come first, and then the others in their order. `running` has the records as their rounds began. */
  admit(
    due: readonly VolumeStandby[],
    running: readonly VolumeStandby[],
    nowMs: number,
  ): { record: VolumeStandby; waitMs: number }[] {
    const counts = new Map<string, number>()
    const occupy = (record: VolumeStandby): void => {
      for (const key of laneOf(record).keys) counts.set(key, (counts.get(key) ?? 0) + 1)
    }
    running.forEach(occupy)
    const queued = due
      .map((record) => ({ record, waitMs: nowMs - (this.waitingSinceMs.get(record.id) ?? nowMs) }))
      .sort((a, b) => b.waitMs - a.waitMs)
    this.waitingSinceMs = new Map()
    return queued.filter(({ record, waitMs }) => {
      const { keys, max } = laneOf(record)
      const hasTurn = keys.every((key) => (counts.get(key) ?? 0) < max)
      if (hasTurn) occupy(record)
      else this.waitingSinceMs.set(record.id, nowMs - waitMs)
      return hasTurn
    })
  }
}

/** A round is expected to take as long as the one before it. One that only cleans up takes no turn. */
function laneOf({ last, primaryId, targetId, everyMs, isDefault }: VolumeStandby): { keys: string[]; max: number } {
  const origin = isDefault ? 'default' : 'asked'
  const length = last?.nodeId !== targetId ? 'first' : last.pace.roundMs > shortRoundMaxMs ? 'long' : 'short'
  const nodeIds = everyMs > 0 ? [primaryId, targetId] : []
  return { keys: nodeIds.map((id) => `${origin} ${length} ${id}`), max: roundsPerNodeMax[origin][length] }
}
