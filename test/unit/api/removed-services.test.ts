import { strict as assert } from 'node:assert'
import type { EventsBackend } from '#api/events/backend.js'
import type { Exchange } from '#api/exchange.js'
import { selectRemovedServices } from '#api/services/removed-services.js'

const event = (Action: string, ID: string, name: string, stack: string) => ({
  Type: 'service',
  Action,
  Actor: { ID, Attributes: { name, stack } },
})
const events = {
  listSince: () => [
    event('remove', 'a', 'shop_worker', 'shop'),
    event('remove', 'b', 'bank_worker', 'bank'),
    event('create', 'c', 'shop_web', 'shop'),
  ],
} as unknown as EventsBackend

function select(text: string, ownStack?: string): string[] {
  const query = { all: (name: string) => new URLSearchParams(text).getAll(name) }
  const scope = ownStack === undefined ? undefined : { seesStack: (stack: string) => stack === ownStack }
  return [...selectRemovedServices(events, { query, scope } as unknown as Exchange).keys()]
}

describe('the removed services of a request for logs', () => {
  it('are found by name and by stack', () => {
    assert.deepEqual([select('removed-service=bank_worker'), select('removed-from=shop')], [['b'], ['a']])
    assert.throws(() => select('removed-service=shop_web'), /service shop_web not found/)
  })

  it("are only those of the user's stacks", () => {
    assert.deepEqual(select('removed-from=bank&removed-service=shop_worker', 'shop'), ['a'])
    for (const ref of ['bank_worker', 'b']) assert.throws(() => select(`removed-service=${ref}`, 'shop'), /not found/)
  })
})
