import { trafficCheckOf } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'
import { encodeTask } from './encode.js'

/** About 20 MB. */
const keptMax = 10_000

/** The JSON of tasks, for clients that poll. The store replaces the object of a task that changes. */
export class TaskTexts {
  private texts = new WeakMap<Task, string>()
  private count = 0

  /** The text of `tasks` as a JSON array. `others` is as for `encodeTask`. */
  list(tasks: readonly Task[], others: readonly Task[]): string {
    return `[${tasks.map((task) => this.texts.get(task) ?? this.encode(task, others)).join(',')}]`
  }

  private encode(task: Task, others: readonly Task[]): string {
    const text = JSON.stringify(encodeTask(task, others))
    // Whether it is shown as the primary depends on the other tasks.
    if (trafficCheckOf(task)) return text
    if (++this.count % keptMax === 0) this.texts = new WeakMap()
    this.texts.set(task, text)
    return text
  }
}
