import { strict as assert } from 'node:assert'
import { failureOfTaskJson, failureOfUpdateJson, failureOfVerdictJson } from '#model/engine-api/failures.js'
import type { FailureJson } from '#model/monitoring/failure-json.js'

describe('the failure in an answer', () => {
  it('is taken from its field, whatever the text says', () => {
    const Status = { State: 'failed', Err: 'task: non-zero exit (1)' } as const
    assert.deepEqual(failureOfTaskJson({ Status, Skep: { Failure: { Kind: 'unhealthy' } } }), { kind: 'unhealthy' })
  })

  it('is its text if only the next release knows its kind', () => {
    const Failure = { Kind: 'meteor' } as unknown as FailureJson
    assert.deepEqual(failureOfVerdictJson({ Outcome: 'failed', Message: 'hit', Failure }), {
      kind: 'error',
      detail: 'hit',
    })
    assert.equal(failureOfVerdictJson({ Outcome: 'superseded', Message: 'hit' }), undefined)
  })

  it("is read from the text of Docker's engine", () => {
    const ofTask = (State: 'failed' | 'pending', Err: string) => failureOfTaskJson({ Status: { State, Err } })
    assert.deepEqual(ofTask('failed', 'task: non-zero exit (3)'), { kind: 'exited', exitCode: 3 })
    assert.deepEqual(ofTask('pending', 'no suitable node (1 node down)'), {
      kind: 'unschedulable',
      detail: '1 node down',
    })
    assert.deepEqual(ofTask('pending', 'no volume'), { kind: 'obstacle', detail: 'no volume' })
    assert.deepEqual(ofTask('failed', 'no image'), { kind: 'error', detail: 'no image' })
    assert.equal(ofTask('failed', ''), undefined)
    const ofUpdate = (Message: string) => failureOfUpdateJson({ UpdateStatus: { Message } })
    assert.deepEqual(ofUpdate('rollback paused due to failure or early termination of task t1'), {
      kind: 'rollback-paused',
      cause: { kind: 'stopped', taskId: 't1' },
    })
    assert.equal(ofUpdate('update completed'), undefined)
  })
})
