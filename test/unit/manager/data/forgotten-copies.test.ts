import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { forgottenCopiesLoop } from '#manager/volume-copies/inventory/forgotten-copies.js'
import type { HeldStamp } from '#model/data/volume-stamp.js'
import { questions } from '#model/questions/questions.js'
import { currentRelease } from '#model/release.js'
import { noAnswers } from '#test/support/cluster/asked-nodes.js'
import { StandbyFixture } from '../volume-copies/standby/fixture.js'

describe('the search for copies that the store has forgotten', () => {
  let standby: StandbyFixture
  let asked: string[]

  // The volume is on n1, and its standby copy on n2.
  beforeEach(async () => {
    standby = await StandbyFixture.start()
    standby.swarm.manager.leaveOut('forgotten copies')
    await standby.deploy()
    asked = []
  })
  afterEach(() => standby[Symbol.asyncDispose]())

  const held = (standbyId?: string): HeldStamp => ({
    volume: 'data',
    stamp: `${'0'.repeat(12)}-1`,
    createdMs: 1,
    ...(standbyId !== undefined && { standbyId }),
  })

  async function startLoop(byNode: Record<string, HeldStamp[]>): Promise<AsyncDisposable> {
    const { manager } = standby.swarm
    for (const id of ['n1', 'n2', 'n3'])
      await manager.setNode(id, (node) => ({
        ...node,
        description: { ...must(node.description, 'it has reported'), engineVersion: currentRelease },
      }))
    const loop = forgottenCopiesLoop({
      ...manager.deps,
      askNode: (nodeId, kind, body) =>
        noAnswers()
          .set(questions.heldStamps, () => {
            asked.push(`${nodeId} list`)
            return byNode[nodeId] ?? []
          })
          .set(questions.compareStamp, () => void asked.push(`${nodeId} compare`))
          .set(questions.volumeStandby, (step) => {
            asked.push(`${nodeId} ${step.step} ${'originals' in step && step.originals.length}`)
            return { isDone: true }
          })
          .answer(kind, body),
    })
    loop.start()
    return loop
  }

  it('asks each node once, and leaves alone what the store knows', async () => {
    await using _ = await startLoop({ n1: [held()], n2: [held(standby.record.id)] })
    await standby.pass(120_000)
    assert.deepEqual(asked.sort(), ['n1 list', 'n2 list', 'n3 list'])
  })

  it("tells the volume's node of a move once it is there, and then has a standby copy kept aside", async () => {
    await standby.setState('n1', 'unknown')
    await using _ = await startLoop({ n3: [held(), held(standby.record.id)] })
    await standby.pass(2_000)
    assert.deepEqual(asked.splice(0).sort(), ['n2 list', 'n3 list'])
    await standby.setState('n1', 'ready')
    await standby.pass(2_000)
    assert.deepEqual(
      asked.filter((one) => one !== 'n1 list'),
      ['n1 compare', 'n1 compare', 'n3 discard 0'],
    )
  })
})
