import { strict as assert } from 'node:assert'
import { serviceFaults } from '#manager/monitoring/problems/service-faults.js'
import type { Node } from '#model/node.js'
import type { Service, ServiceMode } from '#model/service.js'
import { waitsForStartOrder, type Task } from '#model/task.js'
import { TaskState, type TaskStateName } from '#model/task-state.js'
import { node, service, serviceSpec, task, taskSpec } from '#test/support/cluster/objects.js'
import type { Failure } from '#model/monitoring/failure.js'
import { messageFields } from '#model/monitoring/failure-message.js'

const nowMs = 10_000_000
const nodes = new Map([
  ['h1', node('h1') as Node],
  ['h2', node('h2') as Node],
  ['gone', node('gone', { status: { state: 'down', message: '', address: '' } }) as Node],
])

/** The failure that a node or the scheduler stores beside this error. */
function failureOf(err: string): Failure | undefined {
  const [, code] = /^task: non-zero exit \((\d)\)$/.exec(err) ?? []
  if (code !== undefined) return { kind: 'exited', exitCode: Number(code) }
  if (err.startsWith('waits until')) return { kind: 'dependencies', detail: err, awaits: 'turn' }
  return err === 'no suitable node' ? { kind: 'unschedulable' } : undefined
}

/** Parses `slot1 h1 failed>shutdown 30s: the error`: slot, node, state, desired state, age and error. */
function parse(line: string, over: Partial<Task> = {}): Task {
  const [, slot, nodeId, state, desired, age, err = ''] = /^slot(\d) (\S+) (\w+)>(\w+) (\d+)s(?:: (.*))?$/.exec(line)!
  const atMs = nowMs - Number(age) * 1000
  const made = task(line, { slot: Number(slot), desiredState: TaskState[desired as TaskStateName] })
  const failure = failureOf(err)
  const message = err.startsWith('waits until') ? waitsForStartOrder : ''
  return {
    ...made,
    nodeId: nodeId === '-' ? '' : nodeId,
    meta: { version: 1, createdAtMs: atMs, updatedAtMs: atMs },
    status: {
      ...made.status,
      state: TaskState[state as TaskStateName],
      timestampMs: atMs,
      err,
      message,
      ...(failure && { failure }),
    },
    ...over,
  } as Task
}

function findings(mode: ServiceMode | number, tasks: (string | Task)[], over: Partial<Service> = {}): string[] {
  const spec = serviceSpec('db', { mode: typeof mode === 'number' ? { kind: 'replicated', replicas: mode } : mode })
  const given = {
    service: service('db', { spec, ...over }) as Service,
    nodes,
    nowMs,
    restarts: [],
    wasDown: false,
    awaitsWork: false,
    findMissingNode: () => undefined,
  }
  const found = serviceFaults(
    given,
    tasks.map((one) => (typeof one === 'string' ? parse(one) : one)),
  )
  for (const { remedy } of found) assert.ok(remedy)
  return found.map(({ level, message }) => `${level}: ${message}`)
}

describe('findings about a service', () => {
  const up = 'slot1 h1 running>running 900s'
  const crashes = [
    'slot1 h1 failed>shutdown 110s: task: non-zero exit (1)',
    'slot1 h1 failed>shutdown 100s: task: non-zero exit (2)',
  ]

  it('are none if it runs, has recovered, was mended, is scaled to 0 or has done its work', () => {
    assert.deepEqual(findings(1, [up]), [])
    assert.deepEqual(findings(1, [...crashes, 'slot1 h1 running>running 90s']), [])
    assert.deepEqual(findings(1, [...crashes, parse('slot1 h1 running>running 2s', { specVersion: 9 })]), [])
    assert.deepEqual(findings(1, [up, 'slot1 h2 preparing>running 2s']), [])
    assert.deepEqual(findings(0, ['slot1 h1 failed>remove 9s: task: non-zero exit (1)']), [])
    const spec = taskSpec({ restart: { condition: 'on-failure', maxAttempts: 0, windowNs: 0 } })
    assert.deepEqual(findings(1, [parse('slot1 h1 complete>shutdown 9s', { spec })]), [])
  })

  it('give the whole reason for which a task waits', () => {
    const reason = `h2 holds its volume data ${'and is drained '.repeat(30)}`
    assert.deepEqual(findings(1, [`slot1 - pending>running 1s: ${reason}`]), [
      `problem: db is down. A task cannot start. ${reason.trim()}.`,
    ])
    assert.deepEqual(findings(3, [up, 'slot2 h1 preparing>running 1s', 'slot3 - new>running 1s: no address']), [
      'problem: db runs 1 of 3 tasks. A task cannot start. No address.',
    ])
  })

  it('do not count tasks while the old one still serves', () => {
    assert.deepEqual(findings(1, [up, 'slot1 - pending>running 90s: no suitable node']), [
      'problem: db cannot replace a task. A task has no suitable node.',
    ])
  })

  it('only warn of a start at first', () => {
    const levelOf = (...tasks: string[]): string | undefined => findings(1, tasks)[0]?.split(':')[0]
    assert.equal(levelOf('slot1 - pending>running 5s: waits until a is healthy'), 'warning')
    assert.deepEqual(findings(1, ['slot1 - pending>running 90s: waits until a is healthy']), [
      'problem: db is down. A task waits until a is healthy.',
    ])
    assert.equal(levelOf('slot1 h1 failed>shutdown 9s: task: non-zero exit (1)', 'slot1 h1 ready>ready 2s'), 'warning')
    assert.equal(levelOf('slot1 h1 preparing>running 5s'), 'warning')
    assert.deepEqual(findings(1, ['slot1 h1 preparing>running 90s']), [
      'problem: db is down. A task on h1 is still preparing.',
    ])
  })

  it('name a crash loop, also in the moment in which its task runs', () => {
    assert.deepEqual(findings(1, [...crashes, 'slot1 h2 ready>ready 1s']), [
      'problem: db keeps failing on h1. A task exited with code 2.',
    ])
    assert.deepEqual(findings(1, [...crashes, 'slot1 h2 running>running 1s']), [
      'problem: db keeps failing on h1. A task exited with code 2.',
    ])
  })

  it('name a task that is not restarted', () => {
    assert.deepEqual(findings(1, crashes), [
      'problem: db is down. A task on h1 was not restarted after it exited with code 2.',
    ])
  })

  it('count the nodes that take part in a global service', () => {
    const left = ['slot0 gone running>shutdown 9s', 'slot0 h2 shutdown>shutdown 9s']
    assert.deepEqual(findings({ kind: 'global' }, [...left, up]), [])
    assert.deepEqual(findings({ kind: 'global' }, [up, 'slot0 h2 rejected>shutdown 9s: no image']), [
      'problem: db runs 1 of 2 tasks. A task on h2 was not restarted after it failed. No image.',
    ])
    assert.deepEqual(findings({ kind: 'global' }, left), [
      'problem: db is down. No available node meets its constraints.',
    ])
  })

  it('name a paused update, even if the old tasks run', () => {
    assert.deepEqual(
      findings(1, [up], {
        updateStatus: {
          state: 'paused',
          message: 'update paused due to failure or early termination of task x1: no image',
          failure: { kind: 'update-paused', cause: { kind: 'error', detail: 'no image', taskId: 'x1' } },
        },
      }),
      ['problem: The update of db is paused. A new task failed. No image.'],
    )
  })

  describe('whose newer version does not run', () => {
    const dependsOn = [{ service: 'api', condition: 'service_healthy', restart: false, optional: false } as const]
    const held = (ageMs: number): Partial<Service> => ({
      spec: serviceSpec('db', { before: { dependsOn, preStart: [] } }),
      previousSpec: serviceSpec('db'),
      specVersion: 9,
      startOrder: {
        readyVersion: 1,
        waitsFor: 'waits until api is healthy',
        failure: { kind: 'dependencies', detail: 'waits until api is healthy' },
        followed: {},
      },
      meta: { version: 10, createdAtMs: 0, updatedAtMs: nowMs - ageMs },
    })
    const scheduled = { runs: { schedule: '@daily', recent: [] } } as unknown as Partial<Service>

    it('say what it waits for, whether the old one serves, sleeps or has a schedule', () => {
      const waits = 'The new version of db waits until api is healthy.'
      assert.deepEqual(findings(1, [up], held(5_000)), [`warning: ${waits}`])
      assert.deepEqual(findings(1, [up], held(90_000)), [`problem: ${waits}`])
      assert.deepEqual(findings(0, [], held(90_000)), [`problem: ${waits}`])
      assert.deepEqual(findings(0, [], { ...held(90_000), ...scheduled }), [`problem: ${waits}`])
    })

    it('name the paused update of a job with a schedule', () => {
      const updateStatus = {
        state: 'paused',
        ...messageFields({ kind: 'error', detail: 'its pre_start has failed' }),
      } as const
      assert.deepEqual(findings(0, [], { ...held(0), ...scheduled, updateStatus }), [
        'problem: The update of db failed. Its pre_start has failed.',
      ])
    })
  })

  it('name stored settings that have no effect', () => {
    const withLabels = (labels: Record<string, string>): string =>
      findings(1, [up], { spec: serviceSpec('db', { labels }) }).join('\n')
    assert.match(withLabels({ 'skep.backup.schedule': '@daily' }), /^warning: Service db: .* belongs on a volume/)
    assert.match(withLabels({ 'skep.http': 'db.test=port' }), /^problem: db has an invalid label\. .*db\.test=port/)
  })

  it('keep the failure of a scheduled job while its next run is under way', () => {
    const withRuns = (...states: string[]): string[] => {
      const failure = { kind: 'run-failed', name: 'task 1', cause: { kind: 'exited', exitCode: 3 } }
      const recent = states.map((state, number) => ({
        number,
        state,
        error: 'task 1: task: non-zero exit (3)',
        failure,
      }))
      return findings(0, [], { runs: { recent } } as Partial<Service>)
    }
    assert.deepEqual(withRuns('failed', 'running'), ['problem: Run 0 of db failed. Task 1 exited with code 3.'])
    assert.deepEqual(withRuns('failed', 'complete', 'running'), [])
  })

  it('judge a job by its last run', () => {
    const job = (...tasks: [string, number][]): string[] =>
      findings(
        { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 },
        tasks.map(([line, jobIteration]) => parse(line, { jobIteration })),
        { jobStatus: { jobIteration: 2, lastExecutionMs: 0 } },
      )
    const failed = 'slot1 h1 failed>shutdown 9s: task: non-zero exit (3)'
    assert.deepEqual(job([failed, 2]), ['problem: db has failed. A task on h1 exited with code 3.'])
    assert.deepEqual(job([failed, 1], ['slot1 h1 preparing>complete 1s', 2]), [])
    assert.deepEqual(job([failed, 2], ['slot1 h1 complete>complete 1s', 2]), [])
  })
})
