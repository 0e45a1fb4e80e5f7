import { strict as assert } from 'node:assert'
import type { PruneLimits } from '#model/services/service-needs.js'
import { KeptImages } from '#node/kept-images.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

describe('the images that a node keeps for the swarm', () => {
  const request = (id: string) => ({ id, name: 'web:1', service: 'web' })
  const fetchImage = async (): Promise<void> => undefined
  const open = (db: MemoryKeyValue, askNeeds: () => Promise<PruneLimits>): KeptImages =>
    new KeptImages({ db, askNeeds })

  it('stay after a restart while no manager answers, and are released when no service needs them', async () => {
    const db = new MemoryKeyValue()
    let needs: PruneLimits = { volumes: [], images: [], unanswered: true }
    for (const id of ['a', 'b']) await open(db, async () => needs).keep(request(id), fetchImage)
    const kept = open(db, async () => needs)
    assert.deepEqual((await kept.listNeeds([])).images, ['a', 'b'])
    needs = { volumes: [], images: ['b'] }
    assert.deepEqual([...(await kept.listKept())], [['b', 'web']])
  })

  it('are safe from a prune but not from their removal, if only a revision of a stack has them', async () => {
    const kept = open(new MemoryKeyValue(), async () => ({ volumes: [], images: ['a'] }))
    await kept.keep({ ...request('a'), service: '' }, fetchImage)
    assert.deepEqual([(await kept.listNeeds([])).images, [...(await kept.listKept())]], [['a'], []])
  })

  it('are not released by an answer that is older than the request to keep them', async () => {
    const kept: KeptImages = open(new MemoryKeyValue(), async () => {
      await kept.keep(request('a'), fetchImage)
      return { volumes: [], images: [] }
    })
    assert.deepEqual((await kept.listNeeds([])).images, ['a'])
  })
})
