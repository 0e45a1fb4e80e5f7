import { strict as assert } from 'node:assert'
import { Rollout, type RolloutAction, type RolloutView } from '#manager/orchestrator/update/rollout.js'
import { isWanted } from '#manager/orchestrator/slots.js'
import type { Service, UpdateConfig, UpdateStatus } from '#model/service.js'
import { TaskState, type TaskStateName } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { service, serviceSpec, task } from '#test/support/cluster/objects.js'
import { failureMessage } from '#model/monitoring/failure-message.js'

/**
 * Steps a rollout by hand. Each line of a script is an event: `+2s` lets time pass, `b1 running` moves a task to a
 * state, and `look` changes nothing. The transcript shows the actions after each event. In slot 1, `a1` is the old
 * task, `b1` the new one, and `c1` its replacement.
 */
class SteppedRollout {
  readonly tasks = new Map<string, Task>()
  readonly lines: string[] = []
  private nowMs = 0
  readonly rollout: Rollout

  constructor(slots: number, config: Partial<UpdateConfig>, updateStatus?: UpdateStatus) {
    const update: UpdateConfig = {
      parallelism: 1,
      delayNs: 0,
      failureAction: 'pause',
      maxFailureRatio: 0,
      order: 'stop-first',
      monitorNs: 5e9,
      ...config,
    }
    const spec = serviceSpec('web', { update, rollback: update })
    for (let slot = 1; slot <= slots; slot++) this.put('a', slot, TaskState.running, TaskState.running, 1)
    const owner = {
      ...service('web', { spec, specVersion: 2, ...(updateStatus ? { updateStatus } : {}) }),
      meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 },
    } as Service
    this.rollout = new Rollout(
      owner,
      Array.from({ length: slots }, (_, i) => String(i + 1)),
    )
  }

  put(letter: string, slot: number, state: TaskState, desiredState: TaskState, specVersion = 2): Task {
    const id = `${letter}${slot}` as Task['id']
    const made = {
      ...task(id, { slot, specVersion, desiredState }),
      meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 },
    } as Task
    made.status.state = state
    this.tasks.set(id, made)
    return made
  }

  step(event: string): void {
    const [subject = '', state] = event.split(' ')
    if (subject.startsWith('+')) this.nowMs += Number.parseFloat(subject.slice(1)) * 1000
    else if (state)
      this.change(subject, { status: { ...this.tasks.get(subject)!.status, state: TaskState[state as TaskStateName] } })
    const actions = this.rollout.step(this.view(), this.nowMs)
    const wake = this.rollout.wakeAtMs === undefined ? '' : ` (wakes at ${this.rollout.wakeAtMs / 1000} s)`
    this.lines.push(
      `${event}: ${actions.map((action) => this.apply(action)).join(', ') || '-'}${wake}${this.rollout.done ? ' done' : ''}`,
    )
  }

  private view(): RolloutView {
    return {
      slot: (key) => [...this.tasks.values()].filter((one) => String(one.slot) === key),
      task: (id) => this.tasks.get(id),
      isDirty: (one) => one.specVersion !== 2,
      isStopping: (one) => !isWanted(one) && one.status.state <= TaskState.running,
      isHeard: () => true,
      startLeftMs: () => Infinity,
      withoutNode: () => 0,
      mustWait: () => false,
      make: (key) => {
        const letter = this.tasks.has(`b${key}`) ? 'c' : 'b'
        return task(`${letter}${key}`, { slot: Number(key), specVersion: 2, desiredState: TaskState.ready })
      },
    }
  }

  private change(id: string, over: Partial<Task>): void {
    this.tasks.set(id, { ...this.tasks.get(id)!, ...over })
    this.rollout.slotChanged(String(this.tasks.get(id)!.slot))
  }

  private apply(action: RolloutAction): string {
    switch (action.kind) {
      case 'create':
        this.put(action.task.id[0]!, action.task.slot, TaskState.new, TaskState.ready)
        return `create ${action.task.id}`
      case 'shutdown':
        this.change(action.task.id, { desiredState: TaskState.shutdown })
        return `shutdown ${action.task.id}`
      case 'start':
        this.change(action.taskId, { desiredState: TaskState.running })
        return `start ${action.taskId}${action.old ? ` after ${action.old.id}` : ''}`
      case 'complete':
      case 'await-decision':
        return action.kind
      case 'begin':
        return `begin "${action.message}"`
      case 'pause':
        return `pause "${failureMessage(action.failure)}"`
      case 'rollback':
        return `rollback "${failureMessage({ kind: 'rolled-back', cause: action.cause })}"`
    }
  }
}

function play(rollout: SteppedRollout, ...script: string[]): string[] {
  for (const line of script) rollout.step(line)
  return rollout.lines
}

describe('a rollout', () => {
  it('replaces one task at a time with stop-first', () => {
    assert.deepEqual(
      play(new SteppedRollout(2, {}), 'look', 'b1 ready', 'b1 running', '+1s', 'b2 running', '+4.9s', '+0.1s'),
      [
        'look: begin "update in progress", create b1, start b1',
        'b1 ready: shutdown a1',
        'b1 running: create b2, start b2',
        '+1s: -',
        'b2 running: shutdown a2 (wakes at 6 s)',
        '+4.9s: - (wakes at 6 s)',
        '+0.1s: complete done',
      ],
    )
  })

  it('replaces two tasks at a time with start-first and a delay', () => {
    const rollout = new SteppedRollout(3, { order: 'start-first', parallelism: 2, delayNs: 2e9 })
    assert.deepEqual(play(rollout, 'look', 'b1 running', 'b2 running', '+2s', 'b3 running', '+5s'), [
      'look: begin "update in progress", create b1, start b1, create b2, start b2',
      'b1 running: shutdown a1 (wakes at 2 s)',
      'b2 running: shutdown a2 (wakes at 2 s)',
      '+2s: create b3, start b3',
      'b3 running: shutdown a3 (wakes at 7 s)',
      '+5s: complete done',
    ])
  })

  it('pauses at the first failure, also of a task that never ran', () => {
    assert.deepEqual(play(new SteppedRollout(2, {}), 'look', 'b1 rejected'), [
      'look: begin "update in progress", create b1, start b1',
      'b1 rejected: shutdown b1, pause "update paused due to failure or early termination of task b1" done',
    ])
  })

  it('ignores a task that fails after its monitoring period', () => {
    assert.deepEqual(
      play(new SteppedRollout(2, { delayNs: 9e9 }), 'look', 'b1 running', '+6s', 'b1 failed').at(-1),
      'b1 failed: - (wakes at 9 s)',
    )
  })

  it('ignores a task that was stopped on purpose', () => {
    assert.equal(play(new SteppedRollout(2, {}), 'look', 'b1 running', 'b1 shutdown').at(-1), 'b1 shutdown: -')
  })

  it('rolls back after a failure, but pauses a rollback that fails', () => {
    const back = { state: 'rollback_started', message: 'x' } as const
    const config = { failureAction: 'rollback' } as const
    assert.equal(
      play(new SteppedRollout(1, config), 'look', 'b1 failed').at(-1),
      'b1 failed: rollback "update rolled back due to failure or early termination of task b1" done',
    )
    assert.deepEqual(play(new SteppedRollout(1, config, back), 'look', 'b1 failed'), [
      'look: create b1, start b1',
      'b1 failed: shutdown b1, pause "rollback paused due to failure or early termination of task b1" done',
    ])
  })

  it('compares the number of failures with that of all slots', () => {
    assert.deepEqual(
      play(new SteppedRollout(4, { maxFailureRatio: 0.25, parallelism: 4 }), 'look', 'b1 failed', 'b2 failed').slice(1),
      [
        'b1 failed: -',
        'b2 failed: shutdown b1, shutdown b2, shutdown b3, shutdown b4, pause "update paused due to failure or early termination of task b2" done',
      ],
    )
  })

  it('uses existing tasks of the new version', () => {
    const rollout = new SteppedRollout(2, {})
    rollout.put('b', 1, TaskState.running, TaskState.running)
    rollout.put('b', 2, TaskState.ready, TaskState.ready)
    assert.deepEqual(play(rollout, 'look', 'b2 running'), [
      'look: begin "update in progress", shutdown a1',
      'b2 running: shutdown a2, start b2 after a2',
    ])
  })

  it('with start-first stops the old task only when an existing new one runs', () => {
    const rollout = new SteppedRollout(1, { order: 'start-first' })
    rollout.put('b', 1, TaskState.preparing, TaskState.ready)
    assert.deepEqual(play(rollout, 'look', 'b1 running'), [
      'look: begin "update in progress", start b1',
      'b1 running: shutdown a1 (wakes at 5 s)',
    ])
  })

  it('with start-first stops tasks of earlier attempts, and keeps the running one when it pauses', () => {
    const rollout = new SteppedRollout(1, { order: 'start-first' })
    rollout.put('x', 1, TaskState.preparing, TaskState.running, 1)
    assert.deepEqual(play(rollout, 'look', 'b1 failed'), [
      'look: begin "update in progress", create b1, shutdown x1, start b1 after x1',
      'b1 failed: shutdown b1, pause "update paused due to failure or early termination of task b1" done',
    ])
  })

  it('with start-first still stops an old task first that does not run', () => {
    const rollout = new SteppedRollout(1, { order: 'start-first' })
    rollout.put('a', 1, TaskState.starting, TaskState.running, 1)
    assert.deepEqual(play(rollout, 'look'), [
      'look: begin "update in progress", create b1, shutdown a1, start b1 after a1',
    ])
  })

  it('skips slots that were removed by scaling down', () => {
    const rollout = new SteppedRollout(2, {})
    rollout.tasks.delete('a1')
    assert.equal(play(rollout, 'look')[0], 'look: begin "update in progress", create b2, start b2')
    assert.ok([...rollout.tasks.values()].filter(isWanted).every(({ slot }) => slot === 2))
  })

  it('completes an update in progress that has nothing left to replace', () => {
    assert.deepEqual(play(new SteppedRollout(0, {}, { state: 'updating', message: '' }), 'look'), [
      'look: complete done',
    ])
    assert.deepEqual(play(new SteppedRollout(0, {}), 'look'), ['look: - done'])
  })
})
