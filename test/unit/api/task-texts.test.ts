import { strict as assert } from 'node:assert'
import { encodeTask } from '#api/tasks/encode.js'
import { TaskTexts } from '#api/tasks/task-texts.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { task } from '#test/support/cluster/objects.js'

const stored = (id: string): Task => ({ ...task(id), meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 } })

describe('the JSON of a list of tasks', () => {
  it('encodes a task once, and again when it has changed', () => {
    const texts = new TaskTexts()
    const [first, second] = [stored('a'), stored('b')]
    const before = texts.list([first, second], [])
    assert.equal(before, JSON.stringify([encodeTask(first), encodeTask(second)]))
    Object.defineProperty(first, 'spec', { get: () => assert.fail('it is encoded again') })
    const changed = { ...second, desiredState: TaskState.shutdown }
    const [, shown] = JSON.parse(texts.list([first, changed], [])) as { DesiredState: string }[]
    assert.equal(shown?.DesiredState, 'shutdown')
    assert.equal(texts.list([], []), '[]')
  })
})
