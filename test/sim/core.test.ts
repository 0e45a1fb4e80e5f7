import { CoreGroup, coreGroups } from './core-group.js'

describe('Raft cores', () => {
  for (const size of [3, 5])
    it(`keep their promises in a group of ${size}, whatever is lost, late or repeated`, () => {
      for (const { seed } of coreGroups.filter((one) => one.size === size)) new CoreGroup(seed, size).run(10_000)
    })
})
