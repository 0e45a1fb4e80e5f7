import { tasksEqualStable } from '#model/schema/equality.js'
import type { Config, Secret } from '#model/secret.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { PublishState, type Volume, type VolumeAssignment, type VolumePublish } from '#model/volume.js'
import type { Assignment, AssignmentChange } from '#wire/services/dispatcher-service.js'
import { volumeSecrets } from '../data/rules/volume-secrets.js'
import type { ReadTx } from '../store/store.js'
import { configsOf, secretsOf } from '../store/tables.js'

type FileTable = 'secret' | 'config'

/**
 * The assignments that one node has received, and those still to be sent. A node gets its tasks from `assigned` on,
 * with the secrets and configs that they name, which are withdrawn with the last task that uses them. Only the newest
 * change of each object is kept, so a slow reader costs no more than the number of its objects.
 */
export class AssignmentSet {
  private readonly tasks = new Map<string, Task>()
  private readonly users = new Map<string, Set<string>>()
  /** Cluster volumes that are attached to the node. */
  private readonly volumes = new Set<string>()
  private readonly pending = new Map<string, AssignmentChange>()
  /** The index of the newest change in the set. */
  private index = 0

  constructor(readonly nodeId: string) {}

  get isEmpty(): boolean {
    return this.pending.size === 0
  }

  /** Starts over from a snapshot of the store. Everything in it is then pending. */
  reset(tx: ReadTx): void {
    this.tasks.clear()
    this.users.clear()
    this.volumes.clear()
    this.pending.clear()
    this.index = tx.index
    for (const volume of tx.list('volume')) this.noteVolume(tx, volume, false)
    for (const task of tx.tasksByNode(this.nodeId)) this.add(tx, task)
  }

  /** A task was created or changed, at `index`. */
  taskChanged(tx: ReadTx, task: Task, index: number): void {
    if (index <= this.index) return
    if (task.nodeId === this.nodeId) this.add(tx, task)
  }

  taskRemoved(task: Task, index: number): void {
    if (index <= this.index || !this.tasks.delete(task.id)) return
    this.release(task)
    this.pending.set(task.id, { action: 'remove', assignment: { task: stripTask(task) } })
  }

  /** A secret or config that the node may have was changed. */
  fileChanged(assignment: Assignment, index: number): void {
    const file = assignment.secret ?? assignment.config
    if (index <= this.index || !file || !this.users.has(fileKey(assignment.secret ? 'secret' : 'config', file.id)))
      return
    this.pending.set(file.id, { action: 'update', assignment })
  }

  /** A cluster volume was created, changed or removed. The node has it while it is attached and tasks need it. */
  volumeChanged(tx: ReadTx, volume: Volume, removed: boolean, index: number): void {
    if (index > this.index) this.noteVolume(tx, volume, removed)
  }

  /**
   * Takes everything that is pending: files and volumes before the tasks that need them, and their removals after those
   * of the tasks.
   */
  take(): AssignmentChange[] {
    const changes = [...this.pending.values()]
    this.pending.clear()
    return [
      ...changes.filter(({ action, assignment }) => action === 'update' && !assignment.task),
      ...changes.filter(({ assignment }) => assignment.task),
      ...changes.filter(({ action, assignment }) => action === 'remove' && !assignment.task),
    ]
  }

  private add(tx: ReadTx, task: Task): void {
    if (task.status.state < TaskState.assigned) return
    const known = this.tasks.get(task.id)
    this.tasks.set(task.id, task)
    // Up to `assigned` the manager owns the status. Later it only repeats the agent's reports.
    const news = !known || !tasksEqualStable(known, task) || task.status.state <= TaskState.assigned
    if (task.status.state > TaskState.running) this.release(task)
    else if (!known) this.acquire(tx, task)
    if (news) this.pending.set(task.id, { action: 'update', assignment: { task } })
  }

  private noteVolume(tx: ReadTx, volume: Volume, removed: boolean): void {
    const { id, published } = volume
    const entry = published.find(({ nodeId, state }) => nodeId === this.nodeId && state === PublishState.published)
    if (entry && !removed) {
      if (this.volumes.has(id)) return
      this.volumes.add(id)
      this.pending.set(id, { action: 'update', assignment: { volume: volumeAssignment(tx, volume, entry) } })
    } else if (this.volumes.delete(id))
      this.pending.set(id, { action: 'remove', assignment: { volume: volumeAssignment(undefined, volume) } })
  }

  private acquire(tx: ReadTx, task: Task): void {
    for (const [table, id] of filesOf(task)) {
      const key = fileKey(table, id)
      const users = this.users.get(key)
      if (users) {
        users.add(task.id)
        continue
      }
      const assignment = fileAssignment(tx, table, id)
      // It was removed in the meantime: the agent reports what the task lacks.
      if (!assignment) continue
      this.users.set(key, new Set([task.id]))
      this.pending.set(id, { action: 'update', assignment })
    }
  }

  private release(task: Task): void {
    for (const [table, id] of filesOf(task)) {
      const key = fileKey(table, id)
      const users = this.users.get(key)
      if (!users?.delete(task.id) || users.size > 0) continue
      this.users.delete(key)
      this.pending.set(id, { action: 'remove', assignment: emptyFile(table, id) })
    }
  }
}

function filesOf({ spec }: Task): [FileTable, string][] {
  return [
    ...secretsOf(spec).map((id): [FileTable, string] => ['secret', id]),
    ...configsOf(spec).map((id): [FileTable, string] => ['config', id]),
  ]
}

function fileKey(table: FileTable, id: string): string {
  return `${table}/${id}`
}

function fileAssignment(tx: ReadTx, table: FileTable, id: string): Assignment | undefined {
  if (table === 'secret') {
    const secret = tx.get('secret', id)
    return secret && { secret }
  }
  const config = tx.get('config', id)
  return config && { config }
}

/** Without `tx`, for a removal, it has no secrets. */
function volumeAssignment(tx: ReadTx | undefined, volume: Volume, entry?: VolumePublish): VolumeAssignment {
  const { id, spec, info } = volume
  return {
    id,
    name: spec.name,
    driver: spec.driver.name,
    volumeId: info?.volumeId ?? '',
    accessMode: spec.accessMode,
    volumeContext: info?.volumeContext ?? {},
    publishContext: entry?.publishContext ?? {},
    ...(entry?.readOnly && { readOnly: true }),
    secrets: tx ? volumeSecrets(tx, volume) : {},
  }
}

/** A removal needs only the id, so no data leaves with it. */
function emptyFile(table: FileTable, id: string): Assignment {
  const meta = { version: 0, createdAtMs: 0, updatedAtMs: 0 }
  const spec = { name: '', labels: {}, data: new Uint8Array(0) }
  return table === 'secret'
    ? { secret: { id: id as Secret['id'], meta, spec, internal: false } }
    : { config: { id: id as Config['id'], meta, spec } }
}

function stripTask(task: Task): Task {
  return { ...task, spec: { networks: [], forceUpdate: 0, runtime: '' }, networks: [] }
}
