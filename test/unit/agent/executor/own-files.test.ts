import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { hasReplicaFiles } from '#agent/executor/needed-containers.js'
import { findOwnFiles } from '#engine/containers/files/own-files.js'
import type { ServiceId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { task } from '#test/support/cluster/objects.js'

describe('the files that a container has written outside its volumes', () => {
  let upper: string
  beforeEach(() => (upper = mkdtempSync(join(tmpdir(), 'skep-own-files-'))))
  afterEach(() => rmSync(upper, { recursive: true, force: true }))

  function write(directory: string, count: number, bytes = 1): void {
    mkdirSync(join(upper, directory), { recursive: true })
    for (let at = 0; at < count; at++) writeFileSync(join(upper, directory, `ü${at}`), Buffer.alloc(bytes))
  }
  const find = (monotonicMs = (): number => 0) =>
    findOwnFiles({ findUpper: (id) => (id === 'gone' ? undefined : upper), clock: { monotonicMs } }, ['gone', 'c'])

  it('are counted, with the directory that has most of them', async () => {
    write('app/uploads/a', 30)
    write('app/uploads/b', 30)
    write('etc', 2)
    assert.deepEqual(await find(), [
      { containerId: 'c', count: 62, bytes: 62, directory: '/app/uploads', isPartial: false, databases: [] },
    ])
  })

  it('are many if one is large', async () => {
    write('var/lib/grafana', 1, 2_000_000)
    write('etc', 10)
    assert.equal((await find())[0]?.directory, '/var/lib/grafana')
  })

  it('are not reported if they are few, scratch, or behind a link', async () => {
    write('etc', 10)
    write('tmp', 60)
    write('app/__pycache__', 60)
    symlinkSync(join(upper, 'tmp'), join(upper, 'link'))
    assert.deepEqual(await find(), [])
  })

  it('are reported if one is a database, however small, unless that is scratch', async () => {
    const createDatabase = (directory: string): void => {
      write(directory, 1, 4096)
      writeFileSync(join(upper, directory, 'notes'), 'SQLite format 3'.padEnd(4096, '\0'))
    }
    write('etc', 10)
    createDatabase('root/.cache')
    assert.deepEqual(await find(), [])
    createDatabase('data')
    const [found] = await find()
    assert.deepEqual(found?.databases, ['/data/notes'])
  })

  it('are counted only for a limited time', async () => {
    write('data', 500)
    let nowMs = 0
    const [found] = await find(() => (nowMs += 1_000))
    assert.deepEqual([found?.isPartial, found?.count], [true, 198])
  })
})

describe("a prune of ended tasks' containers", () => {
  const ran = (id: string, state: TaskState, timestampMs: number, over: Partial<Task> = {}): Task => ({
    ...task(id, { serviceId: 'web' as ServiceId, hasDefaults: true, desiredState: TaskState.shutdown }),
    meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 },
    status: {
      ...task(id).status,
      state,
      timestampMs,
      container: { containerId: id, pid: 0, exitCode: 1, imageVolume: '' },
    },
    ...over,
  })
  const listKept = (...tasks: Task[]): string[] => tasks.flatMap(({ id }) => (hasReplicaFiles(tasks, id) ? id : []))

  it('leaves the last one of a slot, until another runs', () => {
    const ended = [ran('a', TaskState.failed, 1), ran('b', TaskState.failed, 2)]
    assert.deepEqual(listKept(...ended), ['b'])
    assert.deepEqual(listKept(...ended, ran('c', TaskState.running, 3, { desiredState: TaskState.running })), ['c'])
  })

  it('leaves that of a task without defaults if its successor waits for the files', () => {
    const old = ran('a', TaskState.failed, 1, { hasDefaults: false })
    assert.deepEqual(listKept(old), [])
    const next = ran('b', TaskState.ready, 2, {
      desiredState: TaskState.ready,
      filesFrom: 'a',
      status: task('b').status,
    })
    assert.deepEqual(listKept(old, next), ['a', 'b'])
  })

  it('takes that of a program which has done its work', () => {
    assert.deepEqual(listKept(ran('a', TaskState.complete, 1)), [])
  })
})
