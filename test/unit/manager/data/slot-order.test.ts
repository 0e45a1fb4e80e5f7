import { strict as assert } from 'node:assert'
import { chooseFreeSlots } from '#manager/data/rules/slot-order.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { volumeMount } from './paths-fixture.js'
import { Projects, type File } from './project-fixture.js'

describe('the slots of new replicas', () => {
  it('are those with default volumes, and then the free ones above the first of these', () => {
    assert.deepEqual(chooseFreeSlots([], new Set([2]), 2), [1, 3])
    assert.deepEqual(chooseFreeSlots([1, 3], new Set(), 3), [1, 3, 2])
    assert.deepEqual(chooseFreeSlots([2], new Set([2]), 1), [3])
  })

  for (const [what, name, expected] of [
    ['a default volume', 'shop_app.data.', 2],
    ["the file's own volume for each slot", 'shop_own', 1],
  ] as const)
    it(`begin at ${expected} after scaling to 0, if only slot 2 has had ${what}`, async () => {
      await using projects = await Projects.start()
      const mounts = [{ ...volumeMount(`${name}{{.Task.Slot}}`), target: '/data' }]
      const file = (count: number): File => ({ app: { mounts, count } })
      await projects.deploy(file(2))
      await projects.deploy(file(0))
      await projects.swarm.manager.store.update((tx) =>
        tx.remove('volumeLocation', volumeLocationId(`${name}1`, 'shop_app')),
      )
      if (expected === 2) assert.doesNotMatch(await projects.plan(file(1)), /data\.1/)
      await projects.deploy(file(1))
      assert.match(projects.slotsOf('app').join(), new RegExp(`^${expected}:n\\d$`))
    })
})
