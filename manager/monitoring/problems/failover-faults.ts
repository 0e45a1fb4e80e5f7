import { adviseAfterFailover, describeFailoverVerdict, encodeFailoverVerdict } from '#model/data/failover-verdicts.js'
import { byCreation } from '#model/data/volume-move.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import { usesMove } from '../../data/rules/failover-subjects.js'
import type { ReadTx } from '../../store/store.js'

/** The stacks and services that have not worked since their last failover. */
export function failoverFaults(tx: ReadTx): Fault[] {
  const all = tx
    .list('volumeMove')
    .toSorted(byCreation)
    .flatMap((move) => (move.verdicts?.list ?? []).filter((one) => usesMove(tx, move, one)))
  const latest = new Map(all.map((one) => [`${one.kind} ${one.name}`, one]))
  return [...latest.values()].flatMap((one): Fault[] => {
    const { failure, proof } = one.verdict
    if (!failure || proof) return []
    const service = one.kind === 'service' ? tx.byName('service', one.name) : undefined
    const subject = service ? serviceSubject(service) : ({ kind: 'stack', id: one.name, name: one.name } as const)
    const json = encodeFailoverVerdict(one)
    const [message, remedy] = [describeFailoverVerdict(json), adviseAfterFailover(json)]
    return [{ code: 'failover-failed', subject, level: 'problem', message, remedy, failure }]
  })
}
