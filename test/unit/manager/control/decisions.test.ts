import { strict as assert } from 'node:assert'
import { recordDecision } from '#manager/activities/rules/decisions.js'
import type { Store } from '#manager/store/store.js'
import { serviceSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from './fixture.js'

const decide = (store: Store, id: string, ...reasons: string[]): Promise<void> =>
  store.update((tx) => {
    for (const reason of reasons) recordDecision(tx, id, { timeMs: 1, kind: 'scale', reason })
  })

describe('a decision about a service', () => {
  it('is kept with the nine before it, through an update', async () => {
    const { control, store } = controlFixture()
    const web = await control.createService(serviceSpec('web'))
    await decide(store, web.id, ...'abcdefghijkl'.split(''))
    const { decisions } = await control.updateService('web', web.meta.version, web.spec, false)
    assert.equal(decisions?.recent.map(({ reason }) => reason).join(''), 'cdefghijkl')
  })

  it('does not fail the update of a client that read the service before it, also after a rollback', async () => {
    const { control, store } = controlFixture()
    const first = await control.createService(serviceSpec('web'))
    const second = await control.updateService('web', first.meta.version, { ...first.spec, labels: { a: '' } }, false)
    const rolledBack = await control.updateService('web', second.meta.version, second.spec, true)
    await decide(store, first.id, 'up')
    const stale = control.updateService('web', second.meta.version, second.spec, false)
    await refused('outOfSequence', 'update out of sequence', stale)
    await control.updateService('web', rolledBack.meta.version, second.spec, false)
  })

  it('is one event, also beside another in the same transaction', async () => {
    const { control, store } = controlFixture()
    const web = await control.createService(serviceSpec('web'))
    const events = control.watch(new AbortController().signal)
    await decide(store, web.id, 'first', 'second')
    await decide(store, web.id, 'third')
    const seen: string[] = []
    for await (const { action, attributes } of events)
      if (seen.push(`${action} ${attributes['decision']} ${attributes['reason']}`) === 3) break
    assert.deepEqual(seen, ['update scale first', 'update scale second', 'update scale third'])
  })
})
