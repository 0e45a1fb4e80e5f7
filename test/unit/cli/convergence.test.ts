import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { drawnBar, ProgressLines } from '#cli/progress/lines.js'
import type { FailureJson } from '#model/monitoring/failure-json.js'
import { bufferedText } from '../../support/buffered-text.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

interface Step {
  /** The state of each slot's task, or several of its fields. */
  tasks: (
    | string
    | { id?: string; slot?: number; state: string; desired?: string; err?: string; node?: string; iteration?: number }
  )[]
  update?: { State: string; Message?: string }
  /** The service has no previous spec. */
  isNew?: boolean
  stopWait?: { Message: string; Members: string[] }
  /** Docker's engine sends none. */
  failure?: FailureJson
}

/** It has a terminal, so its log has no frames. */
const failedTask = {
  ID: 'abcdefghijklmnopqrstuvwxy',
  ServiceID: 'svc1',
  Slot: 1,
  NodeID: 'node1',
  Spec: { ContainerSpec: { TTY: true } },
  Status: { State: 'failed', Err: 'task: non-zero exit (1)', ContainerStatus: { ContainerID: 'c1' } },
}
const hookError = `post_start hook "migrate" exited with 1: ${'step\n'.repeat(150)}no database`
const hookFailure = { Kind: 'error', Detail: 'post_start hook "migrate" exited with 1' } as const
const hookTask = {
  ...failedTask,
  ID: 'hook',
  Status: { State: 'failed', Err: hookError },
  Skep: { Failure: { ...hookFailure, Output: hookError } },
}
const failedStep = { state: 'failed', desired: 'shutdown', err: 'task: non-zero exit (1)' }
const because = `due to failure or early termination of task ${failedTask.ID}`

/** A daemon whose service advances one step each time it is inspected, and stays at the last one. */
function daemonOf(mode: object, steps: readonly Step[], monitorNs = 0, condition = 'any') {
  let inspected = -1
  const step = (): Step => steps[Math.min(inspected, steps.length - 1)] as Step
  return FakeDaemon.start({
    'POST /services/create': { ID: 'svc1' },
    'GET /nodes': [
      { ID: 'node1', Description: { Hostname: 'node1' }, Status: { State: 'ready' } },
      { ID: 'node2', Status: { State: 'ready' } },
      { ID: 'gone', Status: { State: 'down' } },
    ],
    'GET /services': [{ ID: 'svc1', Spec: { Name: 'web' } }],
    'POST /services/svc1/update': {},
    [`GET /tasks/${failedTask.ID}`]: failedTask,
    [`GET /tasks/${failedTask.ID}/logs`]: 'no database',
    'GET /tasks/hook': hookTask,
    'GET /services/svc1': () => {
      inspected++
      const { update, stopWait, isNew, failure } = step()
      return {
        ID: 'svc1',
        Spec: {
          Name: 'web',
          Mode: mode,
          UpdateConfig: { Monitor: monitorNs },
          TaskTemplate: { RestartPolicy: { Condition: condition } },
        },
        JobStatus: { JobIteration: { Index: 2 } },
        ...(update && { UpdateStatus: update }),
        ...(!isNew && { PreviousSpec: { Name: 'web' } }),
        ...(stopWait && { Skep: { StopWait: stopWait } }),
        ...(failure && { Skep: { UpdateFailure: failure } }),
      }
    },
    'GET /tasks': () =>
      step().tasks.map((task, index) => {
        const {
          id,
          slot = index + 1,
          state,
          desired = 'running',
          err,
          node = 'node1',
          iteration,
        } = typeof task === 'string' ? { state: task } : task
        return {
          ID: id ?? `t${index}`,
          ServiceID: 'svc1',
          Slot: slot,
          NodeID: node,
          DesiredState: desired,
          Status: { State: state, Err: err },
          JobIteration: { Index: iteration },
        }
      }),
  })
}

/** Only polls pass time, so that `--timeout` comes when it is due. */
class PollingClock extends ManualClock {
  override setTimer(delayMs: number, callback: () => void): { cancel(): void } {
    if (delayMs <= 200) setImmediate(() => void this.advance(delayMs))
    return super.setTimer(delayMs, callback)
  }
}

async function follow(
  mode: object,
  steps: readonly Step[],
  { terminal = false, line = 'service create --no-resolve-image web:1', condition = 'any' } = {},
): Promise<{ code: number; lines: string[]; stderr: string }> {
  await using daemon = await daemonOf(mode, steps, 0, condition)
  const { code, stdout, stderr } = await runLine(line, { host: daemon.host, terminal, clock: new PollingClock() })
  return { code, lines: stdout.trimEnd().split('\n'), stderr: stderr.trimEnd() }
}

const replicated = (replicas: number): object => ({ Replicated: { Replicas: replicas } })

describe('convergence of a service on a daemon that gives no verdicts', function () {
  this.timeout(120_000)

  it('shows the progress of the tasks, and waits until they are stable', async () => {
    const { code, lines } = await follow(replicated(2), [
      { tasks: [] },
      { tasks: ['preparing', 'running'] },
      { tasks: ['running', 'running'] },
    ])
    assert.equal(code, 0)
    assert.deepEqual(lines, [
      'svc1',
      'overall progress: 0 out of 2 tasks',
      '1/2:  ',
      '2/2:  ',
      'overall progress: 1 out of 2 tasks',
      'overall progress: 2 out of 2 tasks',
      ...[5, 4, 3, 2, 1].map((seconds) => `verify: Waiting ${seconds} seconds to verify that tasks are stable...`),
      'verify: Service svc1 converged',
    ])
  })

  it('says once for whom a cluster waits, if that lasts', async () => {
    const waiting = (member: string): Step => ({
      tasks: [],
      update: { State: 'updating' },
      stopWait: { Message: `It waits for ${member}.`, Members: [member] },
    })
    const steps = [waiting('web.1'), ...Array<Step>(110).fill(waiting('web.2')), { tasks: ['running'] }]
    const { code, lines } = await follow(replicated(1), steps)
    const said = lines.filter((line) => line.includes('waits for'))
    const back = 'If the new version does not work, run "skep service rollback web".'
    assert.deepEqual(
      [code, said],
      [0, [`It waits for web.2. ${back} To risk the quorum, run "skep service proceed web".`]],
    )
  })

  it('restarts the monitoring time when a task fails', async () => {
    const up = { tasks: ['running'] }
    const { lines } = await follow(replicated(1), [up, up, { tasks: [{ state: 'failed', err: 'boom\nbang' }] }, up])
    assert.deepEqual(lines.slice(3, 8), [
      'overall progress: 1 out of 1 tasks',
      'verify: Waiting 5 seconds to verify that tasks are stable...',
      '1/1: boom bang',
      'overall progress: 0 out of 1 tasks',
      'verify: Detected task failure',
    ])
    assert.equal(lines.at(-1), 'verify: Service svc1 converged')
  })

  it('ignores tasks on nodes that are down, and those that are being shut down', async () => {
    const away = { slot: 1, state: 'running', node: 'gone' }
    const old = { slot: 1, state: 'running', desired: 'shutdown' }
    const { lines } = await follow(replicated(1), [
      { tasks: [away, old] },
      { tasks: [away, old, { slot: 1, state: 'running' }] },
    ])
    assert.deepEqual(lines.slice(1, 4), [
      'overall progress: 0 out of 1 tasks',
      '1/1:  ',
      'overall progress: 1 out of 1 tasks',
    ])
  })

  it('shows no lines for single tasks if there are more than twenty', async () => {
    const { lines } = await follow(replicated(21), [{ tasks: Array.from({ length: 21 }, () => 'running') }])
    assert.ok(!lines.some((line) => line.startsWith('1/21')))
  })

  it('fails with the reason when the update is paused', async () => {
    const { code, stderr } = await follow(replicated(1), [
      { tasks: ['running'], update: { State: 'updating' } },
      { tasks: [], update: { State: 'paused', Message: 'too many failures' } },
    ])
    assert.equal(code, 1)
    assert.match(stderr, /^The update of web is paused\. A new task failed\. Too many failures\.\n/)
  })

  it('explains why a task failed and paused the update, with the end of its log', async () => {
    const { code, stderr } = await follow(replicated(1), [
      { tasks: [], update: { State: 'paused', Message: `update paused ${because}` } },
    ])
    assert.equal(code, 1)
    assert.deepEqual(stderr.split('\n'), [
      'The update of web is paused. web.1 on node1 exited with code 1.',
      'The last lines of its log:',
      '  "no database"',
      'Use `skep service update web` to continue, or `skep service rollback web` to return to the previous version.',
    ])
  })

  it('advises no rollback of a service that has no previous version', async () => {
    const { stderr } = await follow(replicated(1), [
      { tasks: [], isNew: true, update: { State: 'paused', Message: `update paused ${because}` } },
    ])
    assert.equal(stderr.split('\n').at(-1), 'Use `skep service update web` to continue.')
  })

  it('shows what a health check has printed apart from the sentence', async () => {
    const Cause = { Kind: 'unhealthy', TaskID: failedTask.ID, Output: 'old schema' } as const
    const { stderr } = await follow(replicated(1), [
      { tasks: [], update: { State: 'paused' }, failure: { Kind: 'update-paused', Cause } },
    ])
    assert.deepEqual(stderr.split('\n').slice(0, 3), [
      'The update of web is paused. web.1 on node1 failed its health check.',
      'The output of its health check:',
      '  old schema',
    ])
  })

  it('shows the whole output of a hook, of which the message has only the start', async () => {
    const Cause = { ...hookFailure, TaskID: 'hook', Output: `${hookError.slice(0, 299)}…` }
    const { stderr } = await follow(replicated(1), [
      { tasks: [], update: { State: 'paused' }, failure: { Kind: 'update-paused', Cause } },
    ])
    assert.ok(stderr.includes(`The whole error:\n${hookError.replaceAll(/^/gm, '  ')}\n`), stderr)
  })

  it('fails if the update was rolled back, but not if a rollback was requested', async () => {
    const steps = [
      { tasks: ['preparing'], update: { State: 'rollback_started', Message: `update rolled back ${because}` } },
      { tasks: ['running'], update: { State: 'rollback_completed', Message: 'rollback completed' } },
    ]
    // The command itself inspects the service first.
    const update = await follow(replicated(1), [steps[0]!, ...steps], { line: 'service update svc1' })
    assert.equal(update.code, 1)
    assert.match(update.stderr, /^The update of web was rolled back\. web\.1 on node1 exited with code 1\.\n/)
    const late = { tasks: ['running', failedStep], update: steps[1]!.update }
    const missed = await follow(replicated(1), [late], { line: 'service update svc1' })
    assert.equal(missed.code, 1)
    assert.match(missed.stderr, / web\.2 on node1 exited with code 1\.\n/)
    for (const line of ['service rollback svc1', 'service update --rollback svc1'])
      assert.equal((await follow(replicated(1), steps, { line })).code, 0, line)
  })

  it('takes a command that ended well for done, unless the service restarts it', async () => {
    const steps = [{ tasks: ['running'] }, { tasks: ['complete'] }]
    assert.equal((await follow(replicated(1), steps.slice(1), { condition: 'on-failure' })).code, 0)
    assert.equal((await follow(replicated(1), steps, { condition: 'none' })).code, 0)
  })

  it('waits for a service that fails at first', async () => {
    const failed = { ...failedStep, id: 'f1', slot: 1 }
    const { code } = await follow(replicated(1), [
      ...Array.from({ length: 90 }, () => ({ tasks: [failed, { slot: 1, state: 'ready', desired: 'ready' }] })),
      { tasks: [failed, { slot: 1, state: 'running' }] },
    ])
    assert.equal(code, 0)
  })

  /** Each task runs for `runPolls` polls, fails, and is replaced after 5 s. The slots are out of step with each other. */
  const crashLoop = (places: object[], runPolls: number, update?: Step['update']): Step[] =>
    Array.from({ length: 2000 }, (_, poll) => ({
      ...(update && { update }),
      tasks: places.flatMap((place, at) => {
        const [period, now] = [runPolls + 25, poll + at * 9]
        const round = Math.floor(now / period)
        const runs = now % period < runPolls
        const ended = runs ? round - 1 : round
        return [
          ...(ended < 0 ? [] : [{ ...place, ...failedStep, id: `f${at}-${ended}` }]),
          { ...place, id: `next${at}`, ...(runs ? { state: 'running' } : { state: 'ready', desired: 'ready' }) },
        ]
      }),
    }))

  it('never takes a crash loop for converged, and warns once that it does not end by itself', async () => {
    const three = [{ slot: 1 }, { slot: 2 }, { slot: 3 }]
    const rolledBack = { State: 'rollback_completed', Message: 'rollback completed' }
    const line = 'service create --timeout 28s --no-resolve-image web:1'
    const results = [
      await follow(replicated(3), crashLoop(three, 40), { line }),
      await follow({ Global: {} }, crashLoop([{ slot: 0 }], 2), { line }),
      await follow({ ReplicatedJob: {} }, crashLoop([{ slot: 0, iteration: 2 }], 2), { line }),
      await follow(replicated(3), crashLoop(three, 2, rolledBack), { line: 'service rollback --timeout 28s svc1' }),
    ]
    for (const { code, lines, stderr } of results) {
      assert.match(stderr, /^The daemon gives no verdict on web, .*--timeout\.\nStopped waiting after 28s/)
      assert.deepEqual([code, lines.filter((one) => one.includes('converged'))], [124, []])
    }
  })

  it('waits for a job that is tried again, or whose earlier run failed', async () => {
    const run = { slot: 0, desired: 'complete', iteration: 2 }
    const failed = { ...failedStep, slot: 0, iteration: 2 }
    const { code } = await follow({ ReplicatedJob: {} }, [
      { tasks: [{ ...failed, iteration: 1 }] },
      { tasks: [{ ...run, state: 'failed' }] },
      { tasks: [failed, { ...run, state: 'running', node: 'node2' }] },
      { tasks: [{ ...run, state: 'complete' }] },
    ])
    assert.equal(code, 0)
  })

  it('does not wait for nodes that have left a global service', async () => {
    const left = [
      { slot: 0, state: 'running', desired: 'shutdown', node: 'gone' },
      { slot: 0, state: 'shutdown', desired: 'shutdown', node: 'node2' },
    ]
    assert.equal((await follow({ Global: {} }, [{ tasks: [...left, { slot: 0, state: 'running' }] }])).code, 0)
  })

  it('shows the whole reason for which a task waits', async () => {
    const err = `node h2 holds its volume data and is drained: ${'do this or that, '.repeat(9)}or wait`
    for (const mode of [replicated(1), { ReplicatedJob: {} }]) {
      const tasks = [{ slot: 1, state: 'pending', node: '', err, iteration: 2 }]
      const { lines } = await follow(mode, [{ tasks }], {
        line: 'service create --timeout 10s --no-resolve-image web:1',
      })
      assert.equal(lines.filter((line) => line === `A task is waiting: ${err}`).length, 1)
    }
  })

  it('waits for the task of a completed update that has no node', async () => {
    const line = 'service update --no-resolve-image --force svc1'
    const update = { State: 'completed' }
    const waiting = { tasks: [{ state: 'pending', node: '', err: 'h2 holds its volume' }], update }
    const steps = [...Array.from({ length: 30 }, () => waiting), { tasks: ['running'], update }]
    const started = await follow(replicated(1), steps, { line })
    assert.deepEqual([started.code, started.lines.at(-1)], [0, 'verify: Service svc1 converged'])
  })

  it('shows a rollback and its result', async () => {
    const started = { State: 'rollback_started', Message: `update rolled back ${because}: no image` }
    const { lines } = await follow(replicated(1), [
      {
        tasks: ['preparing'],
        update: started,
        failure: { Kind: 'rolled-back', Cause: { Kind: 'error', Detail: 'no image' } },
      },
      { tasks: ['running'], update: { State: 'rollback_completed', Message: 'rollback completed' } },
    ])
    assert.ok(lines.includes('rollback: A new task failed. No image.'))
    assert.ok(lines.includes('overall progress: rolling back update: 1 out of 1 tasks'))
    assert.deepEqual(lines.slice(-2), ['verify: Service svc1 converged', 'rollback: rollback completed'])
  })

  it('follows a global service by its nodes', async () => {
    const { lines } = await follow({ Global: {} }, [
      { tasks: [] },
      { tasks: [{ slot: 0, state: 'starting' }] },
      { tasks: [{ slot: 0, state: 'running' }] },
    ])
    assert.deepEqual(lines.slice(1, 4), [
      'overall progress: waiting for new tasks',
      'overall progress: 0 out of 1 tasks',
      'overall progress: 1 out of 1 tasks',
    ])
  })

  it('ends when a job is complete, without a monitoring time', async () => {
    const run = (slot: number, state: string, iteration = 2) => ({ slot, state, desired: 'complete', iteration })
    const { code, lines } = await follow({ ReplicatedJob: { TotalCompletions: 2, MaxConcurrent: 1 } }, [
      { tasks: [run(0, 'complete', 1), run(0, 'running')] },
      { tasks: [run(0, 'complete'), run(1, 'complete')] },
    ])
    assert.equal(code, 0)
    assert.deepEqual(lines.slice(1, 3), ['job progress: 0 out of 2 complete', 'active tasks: 0 out of 1 tasks'])
    assert.equal(lines.at(-1), 'job complete')
  })

  it('prints only the id with -q, and does not wait with -d', async () => {
    assert.deepEqual(
      (await follow(replicated(1), [{ tasks: ['running'] }], { line: 'service create -q web:1' })).lines,
      ['svc1'],
    )
    assert.deepEqual((await follow(replicated(1), [{ tasks: [] }], { line: 'service create -d web:1' })).lines, [
      'svc1',
    ])
  })

  it('overwrites its lines on a terminal', async () => {
    const { lines } = await follow(replicated(1), [{ tasks: ['starting'] }, { tasks: ['running'] }], { terminal: true })
    const text = lines.join('\n')
    // The cursor moves up two lines to the first one, which is cleared and rewritten.
    assert.ok(text.includes('\x1b[2A\x1b[2K\roverall progress: 1 out of 1 tasks \r\x1b[2B'), JSON.stringify(text))
    assert.ok(text.includes('1/1: starting  [============================================>      ]'))
  })
})

describe('progress lines', () => {
  it('have a bar only if there is room', () => {
    assert.equal(drawnBar({ current: 1, total: 2 }, 120), `[${'='.repeat(25)}>${' '.repeat(25)}] `)
    assert.equal(drawnBar({ current: 5, total: 2 }, 120), `[${'='.repeat(50)}>] `)
    assert.equal(drawnBar({ current: 1, total: 2, counts: '1kB/2kB' }, 80), '1kB/2kB')
    assert.equal(drawnBar({ current: 1, total: 0 }, 120), '')
  })

  it('are not repeated in a file after each line of a log', () => {
    const out = new PassThrough()
    const lines = new ProgressLines(out)
    for (const text of ['one', 'two']) {
      lines.show({ id: 'web', text: 'waits' })
      lines.show({ text, transient: 'log' })
    }
    assert.equal(bufferedText(out), 'web: waits\none\ntwo\n')
  })

  it('are not shown without a stream', () => {
    new ProgressLines(undefined).show({ id: 'a', text: 'b' })
  })

  it('fit on the terminal, and are shown again if they have left the screen', () => {
    const out = Object.assign(new PassThrough(), { isTTY: true, columns: 20, rows: 3 })
    const lines = new ProgressLines(out)
    for (const id of ['a', 'b', 'c', 'd']) lines.show({ id, text: 'Pulling a layer of this image' })
    assert.doesNotMatch(bufferedText(out), /[^\n\r\u001b]{24}/)
    lines.show({ id: 'a', text: 'Pull complete' })
    lines.show({ id: 'd', text: 'Pull complete' })
    assert.equal(bufferedText(out), '\u001b[1A\u001b[2K\rd: Pull complete \r\u001b[1B')
    lines.show({ text: 'Done' })
    assert.equal(bufferedText(out), 'a: Pull complete \nDone\n')
  })
})
