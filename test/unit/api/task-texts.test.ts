import { strict as assert } from 'node:assert'
import { encodeTask } from '#api/tasks/encode.js'
import { TaskTexts } from '#api/tasks/task-texts.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { task } from '#test/support/cluster/objects.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

const stored = (id: string): Task => ({ ...task(id), meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 } })

/** A copy, as a follower gets it, that throws if it is encoded. */
const unreadable = (one: Task): Task =>
  Object.defineProperty({ ...one, meta: { ...one.meta } }, 'spec', { get: () => assert.fail('it is encoded again') })

describe('the JSON of a list of tasks', () => {
  it('encodes a task once, and again when it has changed', () => {
    const texts = new TaskTexts(new ManualClock())
    const [first, second] = [stored('a'), stored('b')]
    const before = texts.list([first, second], []).toString()
    assert.equal(before, `${JSON.stringify([encodeTask(first), encodeTask(second)])}\n`)
    for (const [meta, desiredState, name] of [
      [{ ...second.meta, version: 2 }, TaskState.shutdown, 'shutdown'],
      [{ ...second.meta, version: 2, updatedAtMs: 1 }, TaskState.remove, 'remove'],
    ] as const) {
      const text = texts.list([unreadable(first), { ...second, meta, desiredState }], []).toString()
      assert.equal((JSON.parse(text) as { DesiredState: string }[])[1]?.DesiredState, name)
    }
    assert.equal(texts.list([], []).toString(), '[]\n')
  })

  it('drops its texts after a minute', async () => {
    const clock = new ManualClock()
    const texts = new TaskTexts(clock)
    texts.list([stored('a')], [])
    await clock.advance(60_000)
    assert.throws(() => texts.list([unreadable(stored('a'))], []), /encoded again/)
  })
})
