import type { ClusterEvent } from '#model/control.js'
import { describeFailoverVerdict, encodeFailoverVerdict, type FailoverVerdict } from '#model/data/failover-verdicts.js'
import { asideName } from '#model/data/kept-volume.js'
import { lostSecondsOf, type VolumeMove } from '#model/data/volume-move.js'
import { publicText } from '#model/monitoring/public-text.js'

/**
 * One event for each volume of a move that has reached another phase or got a verdict, or that the source of a takeover has
 * set aside.
 */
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
  if (old?.phase === phase)
    return listNewVerdicts(old, move).flatMap((verdict) =>
      move.volumes.map((name) => eventOf('failover', name, verdict)),
    )
  if (cause === 'restore') return []
  const state = { phase, ...(error !== '' && { error }) }
  if (!takeover) return move.volumes.map((name) => eventOf('move', name, state))
  const loss = { lostSeconds: String(lostSecondsOf(move)), automatic: String(cause === 'auto-promote') }
  return move.volumes.map((name) => eventOf('promote', name, { ...state, ...loss }))
}

function listNewVerdicts(old: VolumeMove, { verdicts }: VolumeMove): Record<string, string>[] {
  const outcomeOf = ({ verdict: { failure, proof } }: FailoverVerdict): string | undefined =>
    failure ? (proof ? 'recovered' : 'failed') : proof && 'completed'
  return (verdicts?.list ?? []).flatMap((one) => {
    const before = old.verdicts?.list.find(({ kind, name }) => kind === one.kind && name === one.name)
    const outcome = outcomeOf(one)
    if (outcome === undefined || (before && outcomeOf(before) === outcome)) return []
    return { outcome, message: publicText(describeFailoverVerdict(encodeFailoverVerdict(one))) }
  })
}
