import { shortDuration } from '#base/human-duration.js'
import { asSentence } from '#base/sentence.js'
import { frozenShareMax, usualFreezeOf } from '#model/data/freezes.js'
import type { VolumeStandby } from '#model/data/volume-standby.js'
import { NodeState } from '#model/node.js'
import type { Fault } from '#model/monitoring/problem.js'
import type { ReadTx } from '../../store/store.js'

/** The standby copies whose rounds take too much of their tasks' time. Those that are paced slow down by themselves. */
export function freezeFaults(tx: ReadTx): Fault[] {
  return tx.list('volumeStandby').flatMap((record): Fault[] => {
    const { volumes, primaryId, primaryName, everyMs, error } = record
    const hasRounds = everyMs > 0 && error === '' && tx.get('node', primaryId)?.status.state === NodeState.ready
    const usual = hasRounds && !record.isPaced ? usualFreezeOf(record) : undefined
    if (!usual || usual.share <= frozenShareMax) return []
    // It aims at half of the limit, because freezes vary.
    const every = shortDuration(Math.ceil((2 * usual.pauseMs) / frozenShareMax / 10_000) * 1e10)
    return [
      {
        code: 'standby-freezes',
        level: 'problem',
        ...placeOf(record),
        message: `The standby copy of volume ${volumes.join(', ')} on ${primaryName} freezes its tasks for ${(100 * usual.share).toFixed(1)}% of the time. Each copy freezes them for ${(usual.pauseMs / 1000).toFixed(2)} s.`,
        remedy: `Copy less often, with the volume label skep.copy-every=${every}. A data directory on btrfs has shorter freezes.`,
      },
    ]
  })
}

/** The standby copies in which a full comparison has found a difference. */
export function mismatchFaults(tx: ReadTx): Fault[] {
  return tx.list('volumeStandby').flatMap((record): Fault[] => {
    const { volumes, primaryName, everyMs, last } = record
    if (everyMs === 0 || last?.mismatch === undefined) return []
    const message = `An earlier standby copy of volume ${volumes.join(', ')} on ${primaryName} was not exact. ${asSentence(last.mismatch)}`
    return [{ ...placeOf(record), code: 'standby-mismatch', level: 'problem', message }]
  })
}

function placeOf({ volumes: [name = ''], primaryId }: VolumeStandby): Pick<Fault, 'subject' | 'key' | 'nodeId'> {
  return { subject: { kind: 'volume', id: name, name }, key: primaryId, nodeId: primaryId }
}
