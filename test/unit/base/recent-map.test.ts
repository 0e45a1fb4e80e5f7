import { strict as assert } from 'node:assert'
import { RecentMap } from '#base/recent-map.js'

describe('a map of recent entries', () => {
  it('keeps an entry that is set again and again, while others come and go', () => {
    const map = new RecentMap<string, number>(4)
    for (let at = 0; at < 100; at++) {
      map.set('steady', -1)
      map.set(`passing${at}`, at)
    }
    assert.deepEqual([map.values(), map.get('passing0')], [[97, 98, -1, 99], undefined])
  })
})
