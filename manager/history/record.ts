import type { ClusterEvent } from '#model/control.js'
import { oneOffServiceId } from '#model/jobs/one-off.js'
import { stackLabel } from '#model/stacks/stack.js'
import { eventsOf, hasEvents, tablesWithEvents } from './events.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx, StoreEvent } from '../store/store.js'
import type { Transaction } from '../store/transaction.js'

/** Names and errors come from users and nodes. */
const textLengthMax = 2_000

/**
 * A last step of every transaction: stores the events of its changes. They share one entry of the Raft log with those
 * changes, so no failure loses or repeats one, and they need no commit of their own.
 */
export function* recordEvents(tx: Transaction): Steps {
  const changes = tx.changesIn(tablesWithEvents).filter(hasEvents)
  if (changes.length === 0) return
  // With the time in it, the number also grows after all earlier events have expired.
  let number = Math.max(tx.nowMs * 1000, Number(tx.last('event')?.id ?? 0) + 1)
  for (const change of changes) {
    const stack = stackOf(tx, change)
    for (const event of eventsOf(change, tx.nowMs, tx.actor)) {
      if (stack !== undefined) event.attributes['stack'] = stack
      tx.create('event', { id: String(number++).padStart(16, '0'), event: withShortTexts(event) })
    }
    yield
  }
}

/** Events outlive their objects, so they name the stack whose users may see them. */
function stackOf(tx: ReadTx, change: StoreEvent): string | undefined {
  const { table } = change
  if (table !== 'service' && table !== 'network' && table !== 'secret' && table !== 'config') return undefined
  const { spec } = change.object
  const service = table === 'service' ? tx.get('service', oneOffServiceId(spec) ?? '') : undefined
  return (service?.spec ?? spec).labels[stackLabel]
}

function withShortTexts(event: ClusterEvent): ClusterEvent {
  const attributes: Record<string, string> = {}
  for (const [key, text] of Object.entries(event.attributes)) attributes[key] = shorten(text)
  return { ...event, id: shorten(event.id), name: shorten(event.name), attributes }
}

/** The copy through UTF-8 frees the long text, and replaces half a surrogate pair. */
function shorten(text: string): string {
  return text.length > textLengthMax ? Buffer.from(`${text.slice(0, textLengthMax)}…`).toString() : text
}
