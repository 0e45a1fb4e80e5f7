import type { Clock } from '#base/clock.js'
import type { Meta } from '#model/object.js'
import { trafficCheckOf } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'
import { encodeTask } from './encode.js'

/** About 20 MB. */
const keptMax = 10_000
/** All texts are dropped this often, and with them those of deleted tasks. */
const keptMs = 60_000
const [opening, comma, closing] = [Buffer.from('['), Buffer.from(','), Buffer.from(']\n')]

/**
 * The JSON of tasks, for clients that poll. A text belongs to a version of its task, because a follower gets new objects
 * from the leader for each list.
 */
export class TaskTexts {
  private readonly texts = new Map<string, { meta: Meta; text: Buffer }>()
  private clearedMs = -Infinity

  constructor(private readonly clock: Clock) {}

  /** `tasks` as a JSON array on a line. `others` is as for `encodeTask`. */
  list(tasks: readonly Task[], others: readonly Task[]): Buffer {
    const nowMs = this.clock.monotonicMs()
    if (nowMs - this.clearedMs >= keptMs) {
      this.texts.clear()
      this.clearedMs = nowMs
    }
    const parts: Buffer[] = [opening]
    for (const task of tasks) {
      if (parts.length > 1) parts.push(comma)
      parts.push(this.textOf(task, others))
    }
    return Buffer.concat([...parts, closing])
  }

  private textOf(task: Task, others: readonly Task[]): Buffer {
    const { id, meta } = task
    const kept = this.texts.get(id)
    // A swarm that was restored from a backup uses versions again.
    if (kept?.meta.version === meta.version && kept.meta.updatedAtMs === meta.updatedAtMs) return kept.text
    const text = Buffer.from(JSON.stringify(encodeTask(task, others)))
    // Whether a task with a traffic check is shown as the primary depends on the other tasks.
    if (!trafficCheckOf(task) && (kept || this.texts.size < keptMax)) this.texts.set(id, { meta, text })
    return text
  }
}
