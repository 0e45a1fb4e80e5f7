import type { ClusterEvent } from '#model/control.js'
import { asideName } from '#model/data/kept-volume.js'
import { lostSecondsOf, type VolumeMove } from '#model/data/volume-move.js'

/** One event for each volume of a move that has reached another phase, or that the source of a takeover has set aside. */
export function moveEvents(old: VolumeMove | undefined, move: VolumeMove): ClusterEvent[] {
  const { id, phase, sourceName: source, targetName: target, error, cause, takeover } = move
  const eventOf = (action: ClusterEvent['action'], name: string, more: Record<string, string>): ClusterEvent => ({
    table: 'volume',
    action,
    id: name,
    name,
    timeMs: move.meta.updatedAtMs,
    attributes: {
      move: id,
      source,
      target,
      ...(takeover && { asOf: new Date(takeover.momentMs).toISOString() }),
      ...more,
    },
  })
  if (takeover?.isSetAside && !old?.takeover?.isSetAside)
    return move.volumes.flatMap((volume) => {
      const kept = takeover.keptAside.find(({ name }) => name === asideName(volume, id))
      return kept ? eventOf('set-aside', volume, { keptAs: kept.name, changedLater: String(kept.hasChanged) }) : []
    })
  if (old?.phase === phase || cause === 'restore') return []
  const state = { phase, ...(error !== '' && { error }) }
  if (!takeover) return move.volumes.map((name) => eventOf('move', name, state))
  const loss = { lostSeconds: String(lostSecondsOf(move)), automatic: String(cause === 'auto-promote') }
  return move.volumes.map((name) => eventOf('promote', name, { ...state, ...loss }))
}
