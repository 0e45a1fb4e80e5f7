import { asSentence } from '#base/sentence.js'
import type { Fault } from '#model/monitoring/problem.js'
import type { ReadTx } from '../../store/store.js'

/** The channels whose last call has failed. */
export function channelFaults(tx: ReadTx): Fault[] {
  const failing = tx.list('alertChannel').filter(({ error }) => error)
  return failing.map(({ id, name, error }) => ({
    code: 'alert-failed',
    subject: { kind: 'alert', id, name },
    level: 'problem',
    message: `Alerts cannot be sent to the channel ${name}. ${asSentence(error ?? '')}`,
    remedy: `Fix the receiver, then run "skep alert test ${name}".`,
  }))
}
