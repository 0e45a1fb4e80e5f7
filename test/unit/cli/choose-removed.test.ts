import { strict as assert } from 'node:assert'
import { chooseRemoved, namesBackup } from '#cli/commands/volume/choose-removed.js'
import { sortCopies, type VolumeCopy } from '#model/data/volume-copy.js'

function copyOf(Kind: VolumeCopy['Kind'], day: number, over: Partial<VolumeCopy> = {}): VolumeCopy {
  const place = { Volume: 'shop_db', NodeID: 'id1', NodeName: 'h1', HomeID: '', InReach: true }
  return { Kind, ID: `day${day}`, Time: `2027-01-0${day}T00:00:00Z`, ...place, ...over }
}

const choose = (copies: VolumeCopy[], node?: string) => chooseRemoved(sortCopies(copies), node)

describe('the choice of "volume restore" among removed volumes', () => {
  it('is the last one with data, and names an earlier one and the backup', () => {
    const { copy, warnings } = choose([
      copyOf('backup', 1),
      copyOf('removed', 2),
      copyOf('removed', 3),
      copyOf('removed', 4, { Bytes: 0 }),
    ])
    assert.equal(copy?.ID, 'day3')
    assert.match(warnings.join('\n'), /--id day2.*\n.*--id day1/)
  })

  it('is none after a newer backup', () => {
    assert.equal(choose([copyOf('removed', 1), copyOf('backup', 2)]).copy, undefined)
  })

  it('is an empty one only if there is nothing else', () => {
    const empty = copyOf('removed', 2, { Bytes: 0 })
    assert.equal(choose([empty]).copy, empty)
    assert.equal(choose([empty, copyOf('backup', 1)]).copy, undefined)
  })

  it('needs a node if several have one', () => {
    const copies = [copyOf('removed', 1), copyOf('removed', 2, { NodeID: 'id2', NodeName: 'h2' })]
    assert.throws(() => choose(copies), /removed on h2 and on h1: name its node/)
    assert.equal(choose(copies, 'h1').copy?.ID, 'day1')
    assert.equal(choose(copies, 'h3').copy, undefined)
  })

  it('is not made if an option names a backup', () => {
    for (const key of ['repository', 'secret', 'credentials', 'id', 'at', 'as']) assert.ok(namesBackup({ [key]: 'x' }))
    assert.ok(!namesBackup({ node: 'h1', alone: true, allowForeign: false }))
  })
})
