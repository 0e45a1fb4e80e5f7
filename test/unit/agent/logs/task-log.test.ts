import { strict as assert } from 'node:assert'
import { Readable } from 'node:stream'
import { logMessages } from '#agent/logs/task-log.js'
import { logMessageBytesMax } from '#model/control.js'
import type { LogPosition } from '#model/monitoring/log-positions.js'
import type { Task } from '#model/task.js'
import { task } from '#test/support/cluster/objects.js'

describe("a task's log", () => {
  const timestamp = '2026-01-01T00:00:00.000000000Z'

  it('has a long line in parts that the leader accepts, and continues between them', async () => {
    const readSizes = async (position?: LogPosition): Promise<number[]> => {
      const data = Buffer.from(`${timestamp} ${'x'.repeat(logMessageBytesMax + 9)}\n`)
      const log = { tty: false, details: '', chunks: Readable.from([{ stream: 'stdout', data }]) }
      const engine = { logs: () => Promise.resolve(log) }
      const options = { stdout: true, stderr: true, follow: false, tail: -1 }
      const { signal } = new AbortController()
      const sizes: number[] = []
      for await (const message of logMessages(engine, task('a') as Task, 'container', options, signal, position))
        sizes.push(message.data.length)
      return sizes
    }
    assert.deepEqual(await readSizes(), [logMessageBytesMax, 10])
    assert.deepEqual(await readSizes({ taskId: 'a', timestamp, lines: 1 }), [10])
  })
})
