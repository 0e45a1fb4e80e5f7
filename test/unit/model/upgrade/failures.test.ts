import { strict as assert } from 'node:assert'
import { hasRepositoryFault } from '#model/data/repository-faults.js'
import type { ScheduleState } from '#model/data/backup-record.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { TaskState } from '#model/task-state.js'
import { failureRows } from '#model/upgrade/failures.js'

/** Converts the fields of a row that matter here, and checks that the result counts as a row of today. */
function upgrade<T = Record<string, unknown>>(table: string, row: object): T {
  const convert = failureRows[table] as (row: object) => object
  const before = structuredClone(row)
  const result = convert(row)
  assert.deepEqual(row, before)
  assert.equal(convert(result), result)
  return result as T
}

const exit = 'task: non-zero exit (3)'
const plain = (detail: string) => ({ kind: 'error', detail })

// The sentences here are those of 0.4.0, and stay as they are.
describe('a stored sentence without its field', () => {
  const statusOf = (state: TaskState, message: string, err = '') =>
    upgrade<{ status: Record<string, unknown> }>('task', { status: { state, message, err } }).status

  it('becomes the plain failure of a task, and keeps the kinds that decide about its restart', () => {
    assert.deepEqual(
      [exit, 'the host was shut down', 'its node was cut off from the managers, and stopped it', ''].map(
        (err) => statusOf(TaskState.failed, 'started', err)['failure'],
      ),
      [plain(exit), { kind: 'host-shut-down' }, { kind: 'cut-off' }, undefined],
    )
  })

  it('says what a pending task awaits', () => {
    const detail = 'no suitable node (insufficient resources on 1 node)'
    assert.deepEqual(
      [
        'pending task scheduling',
        'waiting for its turn to start',
        'waiting for the room of the task that it replaces',
      ].map((message) => statusOf(TaskState.pending, message, detail)['failure']),
      [{}, { awaits: 'turn' }, { awaits: 'predecessor' }].map((awaits) => ({ kind: 'obstacle', detail, ...awaits })),
    )
  })

  it('gives the mark of a task', () => {
    const messages = [
      'waiting for another address, because the task that it replaces may still run',
      'completed in another swarm',
      'stopping, because the node has no manager',
      'started',
    ]
    assert.deepEqual(
      messages.map((message) => statusOf(TaskState.running, message)['mark']),
      ['needs-own-address', 'imported', 'cut-off', undefined],
    )
  })

  it('becomes the failure of an update that is paused or rolled back, but not of a canary that waits', () => {
    const paused = `update paused due to failure or early termination of task k3j2h1: ${exit}`
    const reason = paused.replace('paused', 'rolled back')
    const failureOf = (updateStatus: object, canary?: object) =>
      upgrade<{ updateStatus: { failure?: unknown } }>('service', { updateStatus, canary }).updateStatus.failure
    assert.deepEqual(
      [
        failureOf({ state: 'paused', message: paused }),
        failureOf({ state: 'rollback_completed', message: 'rollback completed', rollbackReason: reason }),
        failureOf({ state: 'completed', message: 'update completed' }),
        failureOf({ state: 'paused', message: 'the canary waits' }, { isWaiting: true }),
      ],
      [plain(paused), plain(reason), undefined, undefined],
    )
  })

  it("becomes the failure of a service's start, changes, wakes and restarts", () => {
    const wake = { kind: 'wake-failed', reason: `cannot wake: 3 tasks have ended: ${exit}` }
    const [sleep, completed] = [
      { kind: 'sleep', reason: 'it is idle' },
      { outcome: 'completed', message: '' },
    ]
    const [failed, waitsFor] = [{ outcome: 'failed', message: exit }, `pre_start failed: ${exit}`]
    assert.deepEqual(
      upgrade('service', {
        startOrder: { waitsFor },
        rollouts: { recent: [completed, failed] },
        decisions: { recent: [sleep, wake] },
      }),
      {
        startOrder: { waitsFor, failure: { kind: 'pre-start-failed', cause: plain(exit) } },
        rollouts: { recent: [completed, { ...failed, failure: plain(exit) }] },
        decisions: { recent: [sleep, { ...wake, failure: plain(wake.reason) }] },
      },
    )
    const detail = 'waits until db is healthy'
    assert.deepEqual(upgrade('service', { startOrder: { waitsFor: detail } }), {
      startOrder: { waitsFor: detail, failure: { kind: 'obstacle', detail } },
    })
    assert.deepEqual(upgrade('serviceRestarts', { recent: [{ error: '' }, { error: exit }] }), {
      recent: [{ error: '' }, { error: exit, failure: plain(exit) }],
    })
  })

  it('says why a run has failed, was stopped or was missed', () => {
    const errors = [
      'run 2 replaced it',
      'it reached its time limit of 1m0s',
      `task 1: ${exit}`,
      'no node that is ready and active meets its constraints',
    ]
    const fields = [
      { stopCause: 'replaced' },
      { stopCause: 'time-limit' },
      { failure: { kind: 'run-failed', name: 'task 1', cause: plain(exit) } },
    ]
    const decision = { kind: 'run-missed', reason: 'missed the runs from 03:00:00 on: only one run is queued' }
    const { runs } = upgrade('service', {
      runs: { recent: errors.map((error) => ({ error })) },
      decisions: { recent: [decision] },
    })
    assert.deepEqual(runs, {
      recent: errors.map((error, at) => ({ error, ...fields[at] })),
      missed: { summary: 'missed the runs from 03:00:00 on', cause: 'only one run is queued' },
    })
  })

  it('becomes the failure of a restore of 0.5.0', () => {
    const detail = 'h2 has gone down'
    assert.deepEqual(
      ['failed', 'no-room', 'swapping'].map((phase) => upgrade('stackRestore', { phase, error: detail })['failure']),
      ['error', 'no-room', 'obstacle'].map((kind) => ({ kind, detail })),
    )
  })

  it("keeps a container's output apart from what viewers get", () => {
    const message = 'update paused due to failure or early termination of task k3j2h1: unhealthy container: hunter2'
    const { updateStatus } = upgrade<{ updateStatus: { failure: never } }>('service', {
      updateStatus: { state: 'paused', message },
    })
    const shown = plain(message.replace(': hunter2', ''))
    assert.deepEqual(
      [updateStatus.failure, withoutOutput(updateStatus.failure)],
      [{ ...shown, output: message }, shown],
    )
  })

  it('gives the faults of a repository, and only of that one', () => {
    const error = 'wrong password for the repository /b: correct it (earlier: the repository is damaged (/b))'
    const faultsOf = (repository: string): string[] => {
      const row = upgrade<{ schedule: ScheduleState }>('volumeBackup', {
        schedule: { error, settings: { repository } },
      })
      return (['repository-gone', 'repository-password', 'repository-damaged'] as const).filter((fault) =>
        hasRepositoryFault(row.schedule, fault, repository),
      )
    }
    assert.deepEqual([faultsOf('/b'), faultsOf('/c')], [['repository-password', 'repository-damaged'], []])
  })

  it("gives the fault of a node's disk", () => {
    const faultOf = (diskProblem: string) =>
      upgrade<{ description: { diskFault: unknown } }>('node', { description: { diskProblem } }).description.diskFault
    assert.deepEqual(['disk hangs: /data does not answer', 'disk failed: /data is broken (EIO)'].map(faultOf), [
      { kind: 'disk-hangs', detail: '/data does not answer' },
      { kind: 'disk-failed', detail: '/data is broken (EIO)' },
    ])
  })
})
