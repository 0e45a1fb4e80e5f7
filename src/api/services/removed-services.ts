import { notFound } from '#base/errors.js'
import type { EventsBackend } from '../events/backend.js'
import type { Exchange } from '../exchange.js'

/** Each `service run` removes a service, and every node is sent the whole list. */
const removedMax = 500

/**
 * The removed services that a request for logs names: with `removed-service=NAME`, or `removed-from=STACK`. Their names
 * by their ids. The swarm's events tell of them for as long as nodes keep their logs. Throws `notFound`.
 */
export function selectRemovedServices(events: EventsBackend, { query, scope }: Exchange): Map<string, string> {
  const [refs, stacks] = [query.all('removed-service'), query.all('removed-from')]
  if (refs.length + stacks.length === 0) return new Map()
  const removed = events.listSince(0).flatMap(({ Type, Action, Actor }) => {
    const { name = '', stack } = Actor?.Attributes ?? {}
    const isSeen = Type === 'service' && Action === 'remove' && (scope?.seesStack(stack) ?? true)
    return isSeen ? [{ id: Actor?.ID ?? '', name, stack }] : []
  })
  const missing = refs.find((ref) => !removed.some(({ id, name }) => ref === name || ref === id))
  if (missing !== undefined) throw notFound(`service ${missing} not found`)
  const selected = removed.filter(
    ({ id, name, stack }) =>
      refs.includes(name) || refs.includes(id) || (stack !== undefined && stacks.includes(stack)),
  )
  return new Map(selected.slice(-removedMax).map(({ id, name }) => [id, name]))
}
