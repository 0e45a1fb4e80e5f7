import type { Fault } from '#model/monitoring/problem.js'
import type { ReadTx } from '../../store/store.js'

/** The channels whose last call has failed. */
export function channelFaults(tx: ReadTx): Fault[] {
  const failing = tx.list('alertChannel').filter(({ error }) => error)
  return failing.map(({ id, name, error }) => ({
    code: 'alert-failed',
    subject: { kind: 'alert', id, name },
    level: 'problem',
    message: `cannot send to the alert channel ${name}: ${error}`,
    remedy: `repair the receiver and run "skep alert test ${name}", or remove the channel with "skep alert rm ${name}"`,
  }))
}
