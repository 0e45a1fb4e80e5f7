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
import { plainFailure } from '#model/monitoring/plain-failure.js'
import { publicText } from '#model/monitoring/public-text.js'
import { TaskState } from '#model/task-state.js'

const taskId = 'k3j2h1'
const ofTask = `due to failure or early termination of task ${taskId}`
const exit = 'task: non-zero exit (3)'
const exited: Failure = { kind: 'exited', exitCode: 3 }

/** A failure, the text that is stored beside it, and its sentence for users. */
type Case = [Failure, string, string]

describe('a failure', () => {
  it('says how a task has ended, or why it waits', () => {
    const waiting: Failure = { kind: 'waiting', detail: 'waits for the service old', remedy: 'To go on, run "a"' }
    const hook = 'post_start hook "login" exited with 1: no'
    const cases: Case[] = [
      [exited, exit, 'exited with code 3.'],
      [
        { kind: 'out-of-memory', exitCode: 137 },
        'task: non-zero exit (137): out of memory',
        'ran out of memory and exited with code 137.',
      ],
      [{ kind: 'unhealthy', output: 'no schema' }, 'unhealthy container: no schema', 'failed its health check.'],
      [plainFailure(hook), hook, 'failed. post_start hook failed.'],
      [{ kind: 'host-shut-down' }, 'the host was shut down', 'failed. The host was shut down.'],
      [plainFailure('pull access denied'), 'pull access denied', 'failed. Pull access denied.'],
      [plainFailure('shop_data is in use'), 'shop_data is in use', 'failed. shop_data is in use.'],
      [{ kind: 'unschedulable' }, 'no suitable node', 'has no suitable node.'],
      [
        { kind: 'unschedulable', detail: 'h2 is drained', remedy: 'Wait for h2' },
        'no suitable node (h2 is drained). Wait for h2',
        'has no suitable node (h2 is drained).',
      ],
      [
        { kind: 'dependencies', detail: 'waits until db is healthy' },
        'waits until db is healthy',
        'waits until db is healthy.',
      ],
      [
        { kind: 'pre-start-running' },
        'waits until its pre_start has completed',
        'waits until its pre_start has completed.',
      ],
      [waiting, 'waits for the service old. To go on, run "a"', 'waits for the service old.'],
    ]
    for (const [failure, error, sentence] of cases)
      assert.deepEqual([failureMessage(failure), describeFailure(failure, 'A task')], [error, `A task ${sentence}`])
    assert.equal(describeRemedy(waiting), 'To go on, run "a".')
  })

  it("says why an update has stopped, without the task's id", () => {
    const paused = (cause: Failure): Failure => ({ kind: 'update-paused', cause })
    const rolledBack = (cause: Failure): Failure => ({ kind: 'rolled-back', cause })
    const cases: Case[] = [
      [paused({ ...exited, taskId }), `update paused ${ofTask}: ${exit}`, 'is paused. A new task exited with code 3.'],
      [paused({ kind: 'stopped', taskId }), `update paused ${ofTask}`, 'is paused. A new task failed.'],
      [
        paused({ kind: 'pre-start-failed', cause: { ...exited, taskId } }),
        `update paused ${ofTask}: pre_start failed: ${exit}`,
        'is paused. A new task did not start because its pre_start exited with code 3.',
      ],
      [
        { ...paused({ kind: 'unhealthy', output: 'no schema', taskId }), refusal: 'secret a is gone' },
        `update paused ${ofTask}: unhealthy container: no schema; it cannot be rolled back: secret a is gone`,
        'is paused. A new task failed its health check. It cannot be rolled back. Secret a is gone.',
      ],
      [
        { ...rolledBack({ kind: 'error', detail: 'no image', taskId }), warning: 'the route a.test is lost' },
        `update rolled back ${ofTask}: no image. Warning: the route a.test is lost`,
        'was rolled back. A new task failed. No image. Warning: the route a.test is lost.',
      ],
      [
        rolledBack({ kind: 'canary', detail: 'too many requests failed' }),
        'update rolled back because of its canary: too many requests failed',
        'was rolled back. A new task failed as a canary. Too many requests failed.',
      ],
      [
        rolledBack({ kind: 'cluster-failed', name: 'db' }),
        'update rolled back because that of db has failed',
        'was rolled back. The update of db, which is in the same cluster, has failed.',
      ],
      [
        paused({ kind: 'no-traffic', detail: 'HTTP status 503', taskId }),
        'update paused because task k3j2h1 does not pass its traffic check: HTTP status 503',
        'is paused. A new task fails its traffic check: HTTP status 503.',
      ],
      [
        paused({ kind: 'wake-failed', detail: '3 tasks have ended', cause: exited }),
        `update paused because it cannot wake: 3 tasks have ended: ${exit}`,
        'is paused. A new task cannot wake. 3 tasks have ended. A task exited with code 3.',
      ],
      [
        paused({ kind: 'unscheduled', cause: { kind: 'unschedulable', detail: '2 nodes drained', taskId } }),
        'update paused because there is no node for task k3j2h1: no suitable node (2 nodes drained)',
        'is paused. A new task has no suitable node (2 nodes drained).',
      ],
    ]
    for (const [failure, message, sentence] of cases) {
      assert.equal(describeUpdateFailure(failure, 'web'), `The update of web ${sentence}`)
      assert.equal(failureMessage(failure), message)
      assert.equal(taskIdOf(failure), message.includes(taskId) ? taskId : undefined)
      assert.deepEqual(decodeFailure(encodeFailure(failure)), failure)
    }
  })

  it('names the service that has failed a deployment', () => {
    const paused: Failure = { kind: 'update-paused', cause: { ...exited, taskId } }
    const cases: Case[] = [
      [exited, exit, 'exited with code 3.'],
      [paused, `update paused: ${exit}`, 'exited with code 3.'],
      [{ ...paused, kind: 'rolled-back' }, `its update was rolled back: ${exit}`, 'exited with code 3.'],
      [
        { kind: 'exited', exitCode: 0 },
        'its tasks exit',
        'exited with code 0, but a service must keep running. For a program that runs once, set restart: "no".',
      ],
      [
        { kind: 'no-traffic', detail: 'HTTP status 503' },
        'a task fails its traffic check (HTTP status 503)',
        'fails its traffic check: HTTP status 503.',
      ],
      [
        { kind: 'dependency-missing', name: 'shop_db' },
        'it waits for shop_db, which does not exist',
        'waits for shop_db, which does not exist.',
      ],
      [
        { kind: 'dependency-paused', name: 'shop_db', cause: paused },
        `it waits for shop_db (update paused: ${exit})`,
        'waits for shop_db, whose update is paused. shop_db exited with code 3.',
      ],
      [
        { kind: 'dependency-failed', name: 'shop_db', cause: { kind: 'restarting', count: 3, cause: exited } },
        `it waits for shop_db, which does not start either (${exit})`,
        'waits for shop_db, which does not start either. shop_db exited with code 3.',
      ],
    ]
    for (const [cause, message, sentence] of cases) {
      const failure = { ...cause, service: 'worker' }
      assert.deepEqual(
        [revisionMessage(failure), describeRevisionFailure(failure)],
        [`worker: ${message}`, `worker ${sentence}`],
      )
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
      assert.ok(failureMessage(failure).endsWith(giveUp))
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

  it('is its plain text if it has an unknown kind', () => {
    const status = { state: TaskState.failed, err: 'it has melted' }
    const melted = { kind: 'melted' } as unknown as Failure
    assert.equal(failureOfStatus({ ...status, failure: { kind: 'unhealthy' } })?.kind, 'unhealthy')
    for (const failure of [melted, { kind: 'pre-start-failed', cause: melted } as const])
      assert.deepEqual(failureOfStatus({ ...status, failure }), { kind: 'error', detail: 'it has melted' })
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
      const cause = { ...plainFailure(error), taskId }
      const paused: Failure = { kind: 'update-paused', cause }
      const failures: Failure[] = [
        cause,
        plainFailure(`pre_start failed: ${error}`, 'obstacle'),
        plainFailure(`web: it waits for db (update paused ${ofTask}: ${error})`),
        { kind: 'pre-start-failed', cause },
        { kind: 'wake-failed', detail: 'its task has ended', cause },
        paused,
        { kind: 'rolled-back', cause },
        { kind: 'dependency-paused', name: 'db', service: 'web', cause: paused },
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
    const { output = '' } = shortened(plainFailure(whole))
    assert.match(output, /^post_start hook "migrate" exited with 1: .*….*no database$/s)
    assert.equal([...output].length, 500)
  })
})
