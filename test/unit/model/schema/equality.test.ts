import { strict as assert } from 'node:assert'
import { deepEqual, taskSpecsEqual, tasksEqualStable } from '#model/schema/equality.js'
import type { Task } from '#model/task.js'
import { containerSpec, task, taskSpec } from '../../../support/cluster/objects.js'

describe('equality of model values', () => {
  it('ignores the order of keys, and fields that are undefined', () => {
    assert.ok(
      deepEqual({ a: 1, b: [{ c: new Uint8Array([1]) }] }, { b: [{ c: Buffer.from([1]) }], a: 1, d: undefined }),
    )
    const different: [unknown, unknown][] = [
      [{ a: 1 }, { a: 2 }],
      [{ a: 1 }, {}],
      [{}, { a: 1 }],
      [[1], [1, 2]],
      [[], {}],
      [null, {}],
      [new Uint8Array([1]), new Uint8Array([2])],
      [new Uint8Array([1]), { 0: 1 }],
    ]
    for (const [a, b] of different) assert.ok(!deepEqual(a, b) && !deepEqual(b, a), JSON.stringify([a, b]))
  })

  it('ignores placement in task specs', () => {
    const placement = { constraints: ['node.role==manager'], preferences: [], maxReplicas: 0, platforms: [] }
    assert.ok(taskSpecsEqual(taskSpec(), taskSpec({ placement })))
    assert.ok(!taskSpecsEqual(taskSpec(), taskSpec({ forceUpdate: 1 })))
    assert.ok(!taskSpecsEqual(taskSpec(), taskSpec({ container: containerSpec({ image: 'other' }) })))
  })

  it('takes an image without a tag for the one with the tag latest', () => {
    const withImage = (image: string) => taskSpec({ container: containerSpec({ image }) })
    assert.ok(taskSpecsEqual(withImage('localhost:5000/db'), withImage('localhost:5000/db:latest')))
    assert.ok(!taskSpecsEqual(withImage('db'), withImage('db:15')))
  })

  it('ignores the status and version of tasks', () => {
    const one: Task = { ...task('t'), meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 } }
    assert.ok(
      tasksEqualStable(one, { ...one, meta: { ...one.meta, version: 2 }, status: { ...one.status, state: 512 } }),
    )
    assert.ok(!tasksEqualStable(one, { ...one, desiredState: 640 }))
  })
})
