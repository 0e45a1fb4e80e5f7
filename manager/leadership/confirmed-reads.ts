import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Handlers, ServiceTable } from '#wire/service-table.js'
import { methodsOf } from '#wire/transport.js'

/** How long a read waits until a majority confirms the leader. Then the caller asks again, maybe another leader. */
const confirmationMs = 3_000

type AnyHandler = (request: unknown, call: unknown) => unknown

/**
 * The handlers, whose read-only methods answer only after `barrier` has resolved: a leader that was frozen or cut off
 * does not know yet that another one took over, and would answer with the past.
 */
export function confirmReads<M>(
  table: ServiceTable<M>,
  handlers: Handlers<M>,
  barrier: () => Promise<unknown>,
  clock: Clock,
): Handlers<M> {
  const confirm = (): Promise<unknown> =>
    withTimeout(clock, confirmationMs, barrier(), () =>
      unavailable('this manager cannot reach a majority of the managers'),
    )
  const confirmed: Record<string, unknown> = { ...handlers }
  for (const [name, { readOnly, kind }] of methodsOf(table)) {
    if (!readOnly) continue
    const handle = handlers[name].bind(handlers) as AnyHandler
    confirmed[name] =
      kind === 'unary'
        ? (request: unknown, call: unknown) => confirm().then(() => handle(request, call))
        : async function* (request: unknown, call: unknown) {
            await confirm()
            yield* handle(request, call) as AsyncIterable<unknown>
          }
  }
  return confirmed as Handlers<M>
}
