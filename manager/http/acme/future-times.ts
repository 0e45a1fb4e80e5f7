import { isInFuture } from '#base/clock-watch.js'
import type { AcmeAccount, HttpCertificate } from '#model/http/http-certificate.js'
import { deepEqual } from '#model/schema/equality.js'
import { retryAfterMaxMs } from './problem.js'
import { newOrdersMax, orderCostMs, renewalCheckMaxMs, type Attempts } from './schedule.js'
import { batch } from '../../store/batch.js'
import type { Store } from '../../store/store.js'

/** Ends the waits that only a clock which was ahead can have stored. They would put off all renewals until its time. */
export async function dropFutureTimes(store: Store, nowMs: number): Promise<void> {
  const view = store.view()
  const records = view.list('httpCertificate').filter((one) => !deepEqual(one, correctRecord(one, nowMs)))
  await batch(store, records, (tx, { id }) => {
    const record = tx.get('httpCertificate', id)
    if (record) tx.update('httpCertificate', correctRecord(record, nowMs))
  })
  const accounts = view.list('acmeAccount').filter((one) => !deepEqual(one, correctAccount(one, nowMs)))
  await batch(store, accounts, (tx, { id }) => {
    const account = tx.get('acmeAccount', id)
    if (account) tx.update('acmeAccount', correctAccount(account, nowMs))
  })
}

function correctAttempts<T extends Attempts>(attempts: T, nowMs: number): T {
  return isInFuture(attempts.nextAttemptAtMs - retryAfterMaxMs, nowMs) ? { ...attempts, nextAttemptAtMs: 0 } : attempts
}

function correctRecord(record: HttpCertificate, nowMs: number): HttpCertificate {
  const { renewal, order } = record
  return {
    ...correctAttempts(record, nowMs),
    ...(renewal &&
      isInFuture(renewal.checkAtMs - renewalCheckMaxMs, nowMs) && { renewal: { ...renewal, checkAtMs: 0 } }),
    ...(order && isInFuture(order.startedAtMs, nowMs) && { order: { ...order, startedAtMs: Math.floor(nowMs) } }),
  }
}

function correctAccount(account: AcmeAccount, nowMs: number): AcmeAccount {
  const isAhead = isInFuture(account.ordersPaidUntilMs - newOrdersMax * orderCostMs, nowMs)
  return { ...correctAttempts(account, nowMs), ...(isAhead && { ordersPaidUntilMs: 0 }) }
}
