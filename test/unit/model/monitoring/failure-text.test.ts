import { strict as assert } from 'node:assert'
import { waitText, type VolumeHome } from '#manager/data/rules/volume-homes.js'
import type { VolumeUser } from '#model/data/local-volumes.js'
import {
  describeTaskFailure,
  describeUpdateFailure,
  explainRevisionFailure,
  explainWait,
} from '#model/monitoring/failure-text.js'
import { withoutPrivateText } from '#model/monitoring/problem-text.js'

const ofTask = 'due to failure or early termination of task k3j2h1'

describe('the sentences about a failure', () => {
  it('say how a task has ended', () => {
    const sentences = {
      'task: non-zero exit (3)': 'A task exited with code 3.',
      'task: non-zero exit (137): out of memory': 'A task ran out of memory and exited with code 137.',
      'unhealthy container: no schema': 'A task failed its health check (no schema).',
      'pull access denied': 'A task failed. Pull access denied.',
      'crun failed': 'A task failed. crun failed.',
      'shop_data is in use': 'A task failed. shop_data is in use.',
    }
    for (const [error, sentence] of Object.entries(sentences))
      assert.equal(describeTaskFailure('A task', error), sentence)
  })

  it("say why an update has stopped, without the task's id", () => {
    const sentences = {
      [`update paused ${ofTask}: task: non-zero exit (1)`]:
        'The update of web is paused. A new task exited with code 1.',
      [`rollback paused ${ofTask}`]: 'The rollback of web is paused. A new task failed.',
      [`update paused ${ofTask}: pre_start failed: task: non-zero exit (2)`]:
        'The update of web is paused. A new task did not start because its pre_start exited with code 2.',
      [`update paused ${ofTask}: task: non-zero exit (1); it cannot be rolled back: secret a is gone`]:
        'The update of web is paused. A new task exited with code 1. It cannot be rolled back. Secret a is gone.',
      'update rolled back because of its canary: too many requests failed':
        'The update of web was rolled back. A new task failed as a canary. Too many requests failed.',
      'update paused because there is no node for task k3j2h1: no suitable node (2 nodes drained)':
        'The update of web is paused. A new task has no suitable node (2 nodes drained).',
    }
    for (const [message, sentence] of Object.entries(sentences))
      assert.equal(describeUpdateFailure('web', message), sentence)
  })

  it('name the service that has failed a deployment', () => {
    for (const step of ['', 'update paused: ', 'its update was rolled back: '])
      assert.deepEqual(explainRevisionFailure(`worker: ${step}task: non-zero exit (3)`), {
        service: 'worker',
        cause: 'worker exited with code 3.',
      })
  })

  it('name the node with the volume, and offer no start without the data', () => {
    const task = { serviceAnnotations: { name: 'db' }, spec: {} } as VolumeUser
    const explain = (state: string, remedy: string): unknown =>
      explainWait('A task', waitText(task, { nodeName: 'host2', volume: 'data' } as VolumeHome, state, remedy))
    assert.deepEqual(explain('is down', 'Bring host2 back'), {
      cause: 'Its volume data is on host2, which is down.',
      remedy: 'Bring host2 back.',
    })
    assert.deepEqual(explain('is down', 'Bring host2 back. Or run "a". Or run "b". "skep volume copies data" lists'), {
      cause: 'Its volume data is on host2, which is down.',
      remedy: 'Bring host2 back. Or run "a".',
    })
    assert.deepEqual(explain('is drained', 'The volume cannot move: no room. Or run "a"'), {
      cause: 'Its volume data is on host2, which is drained. The volume cannot move: no room.',
      remedy: 'Run "a".',
    })
  })

  it('take the remedy out of the error of a task that waits', () => {
    assert.deepEqual(explainWait('A task', 'waits for the service old. To go on, run "a"'), {
      cause: 'A task waits for the service old.',
      remedy: 'To go on, run "a".',
    })
  })

  it('lose what is private when they are stored', () => {
    const errors = [
      'unhealthy container: wrong (password). Run hunter2',
      'invalid template "KEY={{hunter2"',
      'post_start hook "login hunter2" exited with 1',
      'task: non-zero exit (127): exec: "redis -p hunter2": not found',
    ]
    for (const error of errors) {
      const sentences = [
        describeTaskFailure('A task', error),
        describeUpdateFailure('web', `update paused ${ofTask}: pre_start failed: ${error}`),
        describeUpdateFailure('web', `update rolled back because of its canary: ${error}`),
        explainRevisionFailure(`web: update paused: ${error}`).cause,
        JSON.stringify(explainWait('A task', error).remedy ?? ''),
        explainWait('A task', error).cause,
      ]
      for (const sentence of sentences) assert.doesNotMatch(withoutPrivateText(sentence), /hunter2/)
    }
  })
})
