import { strict as assert } from 'node:assert'
import { ManagerList } from '#agent/managers.js'
import { seededRng } from '#base/rng.js'

describe('the managers that a node knows', () => {
  it('include the node itself while it is one, once those that it was told of have failed', () => {
    const managers = new ManagerList(seededRng(1), [{ nodeId: 'gone', address: 'gone:2377', weight: 1 }])
    const chosen = (): unknown[] => [...new Set(Array.from({ length: 50 }, () => managers.choose()))].sort()
    const demoted = new AbortController()
    managers.addOwn('self:2377', demoted.signal)
    assert.deepEqual(chosen(), ['gone:2377'])
    managers.recordFailure('gone:2377')
    assert.deepEqual(chosen(), ['gone:2377', 'self:2377'])
    demoted.abort()
    assert.deepEqual(chosen(), ['gone:2377'])
  })

  it('are still tried while strangers keep suggesting another, which is tried once for each suggestion', () => {
    const managers = new ManagerList(seededRng(1), [{ nodeId: 'm', address: 'known:2377', weight: 1 }])
    const afterSuggestion = (): unknown => {
      managers.suggest('new:2377')
      return managers.choose()
    }
    assert.deepEqual(
      [afterSuggestion(), afterSuggestion(), managers.choose(), managers.choose(), managers.choose()],
      ['new:2377', 'known:2377', 'new:2377', 'known:2377', 'known:2377'],
    )
  })

  const failInTurn = (addresses: string[], count: number): string[] => {
    const managers = new ManagerList(
      seededRng(1),
      addresses.map((address) => ({ nodeId: address, address, weight: 1 })),
    )
    return Array.from({ length: count }, () => {
      const address = managers.choose() ?? 'none'
      managers.recordFailure(address)
      return address
    })
  }

  it('take turns while all of them keep failing', () => {
    assert.match(failInTurn(['a', 'b'], 40).slice(10).join(''), /^b?(ab)+a?$/)
  })

  it('may be a single one, which is tried however often it fails', () => {
    assert.equal(failInTurn(['a'], 6).join(''), 'aaaaaa')
  })
})
