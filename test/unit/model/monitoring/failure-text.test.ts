import { strict as assert } from 'node:assert'
import { outputOf, shortened, taskIdOf, withoutOutput, type Failure } from '#model/monitoring/failure.js'
import { decodeFailure, encodeFailure } from '#model/monitoring/failure-json.js'
import { failureMessage, revisionMessage } from '#model/monitoring/failure-message.js'
import { failureOfStatus } from '#model/monitoring/failure-of.js'
import {
  describeFailure,
  describeRemedy,
  describeRevisionFailure,
  describeUpdateFailure,
} from '#model/monitoring/failure-text.js'
import { publicText } from '#model/monitoring/public-text.js'
import {
  parseRevisionMessage,
  parseTaskError,
  parseUpdateMessage,
  parseVerdict,
  parseWakeFailure,
} from '#model/monitoring/stored-failure.js'
import { TaskState } from '#model/task-state.js'

const ofTask = 'due to failure or early termination of task k3j2h1'

/* The texts in this file are those that 0.4.0 stores. Each is made again, unchanged, from the failure that it stands for. */
describe('a failure', () => {
  it('says how a task has ended, or why it waits', () => {
    const sentences = {
      'task: non-zero exit (3)': 'A task exited with code 3.',
      'task: non-zero exit (137): out of memory': 'A task ran out of memory and exited with code 137.',
      'unhealthy container: no schema': 'A task failed its health check.',
      'post_start hook "login" exited with 1: no': 'A task failed. post_start hook failed.',
      'the host was shut down': 'A task failed. The host was shut down.',
      'pull access denied': 'A task failed. Pull access denied.',
      'shop_data is in use': 'A task failed. shop_data is in use.',
      'no suitable node': 'A task has no suitable node.',
      'no suitable node (2 nodes drained)': 'A task has no suitable node (2 nodes drained).',
      'no suitable node (h2 is drained). Wait for h2': 'A task has no suitable node (h2 is drained).',
      'waits until db is healthy': 'A task waits until db is healthy.',
      'waits until its pre_start has completed': 'A task waits until its pre_start has completed.',
      'waits for the service old. To go on, run "a"': 'A task waits for the service old.',
    }
    for (const [error, sentence] of Object.entries(sentences)) {
      const failure = parseTaskError(error)
      assert.deepEqual([describeFailure(failure, 'A task'), failureMessage(failure)], [sentence, error])
    }
    assert.equal(describeRemedy(parseTaskError('waits for the service old. To go on, run "a"')), 'To go on, run "a".')
  })

  it("says why an update has stopped, without the task's id", () => {
    const sentences = {
      [`update paused ${ofTask}: task: non-zero exit (1)`]: 'is paused. A new task exited with code 1.',
      [`update paused ${ofTask}`]: 'is paused. A new task failed.',
      [`update paused ${ofTask}: pre_start failed: task: non-zero exit (2)`]:
        'is paused. A new task did not start because its pre_start exited with code 2.',
      [`update paused ${ofTask}: task: non-zero exit (1); it cannot be rolled back: secret a is gone`]:
        'is paused. A new task exited with code 1. It cannot be rolled back. Secret a is gone.',
      [`update paused ${ofTask}: unhealthy container: no schema; it cannot be rolled back: secret a is gone`]:
        'is paused. A new task failed its health check. It cannot be rolled back. Secret a is gone.',
      [`update rolled back ${ofTask}: no image. Warning: the route a.test is lost`]:
        'was rolled back. A new task failed. No image. Warning: the route a.test is lost.',
      'update rolled back because of its canary: too many requests failed':
        'was rolled back. A new task failed as a canary. Too many requests failed.',
      'update rolled back because that of db has failed':
        'was rolled back. The update of db, which is in the same cluster, has failed.',
      'update paused because task k3j2h1 does not pass its traffic check: HTTP status 503':
        'is paused. A new task fails its traffic check: HTTP status 503.',
      'update paused because it cannot wake: 3 tasks have ended: task: non-zero exit (1)':
        'is paused. A new task cannot wake. 3 tasks have ended. A task exited with code 1.',
      'update paused because there is no node for task k3j2h1: no suitable node (2 nodes drained)':
        'is paused. A new task has no suitable node (2 nodes drained).',
    }
    for (const [message, sentence] of Object.entries(sentences)) {
      const failure = parseUpdateMessage(message, true)!
      assert.equal(describeUpdateFailure(failure, 'web'), `The update of web ${sentence}`)
      assert.equal(failureMessage(failure), message)
      assert.equal(taskIdOf(failure), message.includes('k3j2h1') ? 'k3j2h1' : undefined)
      assert.deepEqual(decodeFailure(encodeFailure(failure)), failure)
    }
  })

  it('names the service that has failed a deployment', () => {
    const exit = 'task: non-zero exit (3)'
    const sentences = {
      [exit]: 'worker exited with code 3.',
      [`update paused: ${exit}`]: 'worker exited with code 3.',
      [`its update was rolled back: ${exit}`]: 'worker exited with code 3.',
      'its tasks exit':
        'worker exited with code 0, but a service must keep running. For a program that runs once, set restart: "no".',
      'a task fails its traffic check (HTTP status 503)': 'worker fails its traffic check: HTTP status 503.',
      'it waits for shop_db, which does not exist': 'worker waits for shop_db, which does not exist.',
      [`it waits for shop_db (update paused: ${exit})`]:
        'worker waits for shop_db, whose update is paused. shop_db exited with code 3.',
      [`it waits for shop_db, which does not start either (a task failed 3 times, and is still being restarted): ${exit}`]:
        'worker waits for shop_db, which does not start either. shop_db exited with code 3.',
    }
    for (const [message, sentence] of Object.entries(sentences)) {
      const failure = parseRevisionMessage(`worker: ${message}`)
      assert.equal(describeRevisionFailure(failure), sentence)
      // A manager of 0.4.0 drops the failure, and the next one reads the text that this release has made.
      assert.equal(describeRevisionFailure(parseRevisionMessage(revisionMessage(failure))), sentence)
    }
  })

  it('names the node with the volume, and offers no start without the data', () => {
    const giveUp = '"skep volume restore data --empty --node NODE" lets the task start on another node'
    const wait = (detail: string, remedy: string, alternatives = giveUp): Failure => ({
      kind: 'data-node',
      nodeName: 'host2',
      name: 'data',
      detail,
      remedy,
      alternatives,
    })
    const explain = (failure: Failure): unknown[] => {
      assert.deepEqual(parseTaskError(failureMessage(failure)), failure)
      return [describeFailure(failure, 'A task'), describeRemedy(failure)]
    }
    const ways = `Or run "b". "skep volume copies data" lists. ${giveUp}`
    assert.deepEqual(explain(wait('is down', 'Bring host2 back. Or run "a"', ways)), [
      'Its volume data is on host2, which is down.',
      'Bring host2 back. Or run "a".',
    ])
    const cause = { kind: 'error', detail: 'no room' } as const
    assert.deepEqual(explain({ ...wait('is drained', 'Run "a"'), cause }), [
      'Its volume data is on host2, which is drained. The volume cannot move: no room.',
      'Run "a".',
    ])
    assert.deepEqual(explain({ ...wait('its disk has failed', 'Run "a"'), kind: 'data-obstacle' }), [
      'Its volume data is on host2, but its disk has failed.',
      'Run "a".',
    ])
  })

  it('is read from the text only if its data is missing, or of a later release', () => {
    const status = { state: TaskState.failed, message: '', err: 'task: non-zero exit (3)' }
    assert.equal(failureOfStatus({ ...status, failure: { kind: 'unhealthy' } })?.kind, 'unhealthy')
    assert.equal(failureOfStatus(status)?.kind, 'exited')
    assert.equal(failureOfStatus({ ...status, failure: { kind: 'melted' } as unknown as Failure })?.kind, 'exited')
    assert.equal(failureOfStatus({ ...status, err: '', failure: { kind: 'unhealthy' } }), undefined)
  })

  it('keeps private output to itself, whatever words that has', () => {
    const outputs = [
      'hunter2',
      'wrong (password). Run hunter2',
      'a\nb) hunter2\n',
      'x; it cannot be rolled back: hunter2',
      'x. Warning: hunter2',
      'x. To go on, run hunter2',
      'a task failed 3 times, and is still being restarted): hunter2',
      'hunter2 unhealthy container: task: non-zero exit (1): hunter2',
    ]
    const errors = outputs.flatMap((output) => [
      `unhealthy container: ${output}`,
      `invalid template "KEY={{${output}"`,
      `post_start hook "login" exited with 1: ${output}`,
    ])
    for (const error of [...errors, 'task: non-zero exit (127): exec: "redis -p hunter2": not found']) {
      const paused = `update paused ${ofTask}: ${error}`
      const failures = [
        parseTaskError(error),
        parseTaskError(`pre_start failed: ${error}`, false),
        parseWakeFailure(`cannot wake: its task has ended: ${error}`),
        parseUpdateMessage(paused)!,
        parseUpdateMessage(`${paused}; it cannot be rolled back: secret a is gone`, true)!,
        parseUpdateMessage(`update paused ${ofTask}: pre_start failed: ${error}`, true)!,
        parseUpdateMessage(`update rolled back ${ofTask}: ${error}`, true)!,
        parseVerdict(`it waits for db (${paused})`),
        parseRevisionMessage(`web: ${error}`),
        parseRevisionMessage(`web: update paused: ${error}`),
        parseRevisionMessage(
          `web: it waits for db, which does not start either (its tasks ended and are not restarted): ${error}`,
        ),
      ]
      for (const whole of failures) {
        const failure = withoutOutput(whole)
        const texts = [failureMessage(failure), revisionMessage(failure), describeFailure(failure, 'web')]
        assert.doesNotMatch(JSON.stringify([failure, texts]), /hunter2/, error)
        for (const text of texts) assert.equal(publicText(text), text, 'nothing else is taken away')
        if (errors.includes(error)) assert.match(outputOf(whole) ?? '', /hunter2/, 'an admin gets it')
      }
    }
  })

  it("keeps the end of a long output in a service's record", () => {
    const whole = `post_start hook "migrate" exited with 1: ${'✅🎉 step\n'.repeat(100)}no database`
    const { output = '' } = shortened(parseTaskError(whole))
    assert.match(output, /^post_start hook "migrate" exited with 1: .*….*no database$/s)
    assert.equal([...output].length, 500)
  })

  it('is taken out of a problem that 0.4.0 has made', () => {
    assert.equal(publicText('A task failed its health check (a\nb) hunter2).'), 'A task failed its health check.')
  })
})
