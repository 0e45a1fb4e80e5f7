import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { containerName, TaskLabel } from '#agent/executor/container-spec.js'
import { KeptLogs } from '#agent/logs/kept-logs.js'
import { logBounds } from '#agent/logs/retention.js'
import { TaskDb } from '#agent/task-db.js'
import { nullLogger } from '#base/log.js'
import type { ContainerRecord } from '#engine/containers/container-record.js'
import { LogSegments } from '#engine/log-drivers/segments.js'
import type { Task } from '#model/task.js'
import { ManualClock } from '../clocks/manual-clock.js'
import { MemoryKeyValue } from './memory-key-value.js'

/** The logs of removed tasks in a temporary directory. */
export class KeptLogsFixture implements Disposable {
  private readonly root = mkdtempSync(join(tmpdir(), 'skep-kept-'))
  private readonly db = new TaskDb(new MemoryKeyValue())
  readonly directory = join(this.root, 'kept')
  readonly clock = new ManualClock(Date.parse('2024-05-07T00:00:00Z'))
  readonly bounds = { ...logBounds }
  kept = this.open()

  restart(): void {
    this.kept[Symbol.dispose]()
    this.kept = this.open()
  }

  /** Removes a task whose log has these files, by their suffix. Each line is a number, which is also its nanosecond. */
  async remove(task: Task, files: Record<string, number[]>, name = containerName(task)): Promise<void> {
    const container = mkdtempSync(join(this.root, 'container-'))
    const path = join(container, 'c.log')
    for (const [suffix, lines] of Object.entries(files)) {
      const text = lines
        .map((at) => `2024-05-06T07:08:09.${String(at).padStart(9, '0')}+00:00 stdout F ${at}\n`)
        .join('')
      writeFileSync(path + suffix, suffix.endsWith('.gz') ? gzipSync(text) : text)
    }
    const record = { id: 'c', name, config: { Labels: { [TaskLabel.taskId]: task.id } }, createdMs: 0, state: {} }
    await this.db.putTask(task)
    const segments = new LogSegments(path, { files: 3, compress: true })
    this.kept.keep(record as unknown as ContainerRecord, { segments, details: '' })
    await this.db.delete(task.id)
    rmSync(container, { recursive: true })
  }

  [Symbol.dispose](): void {
    this.kept[Symbol.dispose]()
    rmSync(this.root, { recursive: true })
  }

  private open(): KeptLogs {
    const { directory, bounds, db, clock } = this
    return new KeptLogs({ directory, bounds, db, clock, isRotationOn: () => true, log: nullLogger })
  }
}
