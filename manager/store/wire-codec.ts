import { invalid } from '#base/errors.js'
import { releaseMinOf } from '#model/release.js'
import type { Task } from '#model/task.js'
import { withoutGuard } from '#model/upgrade/log-guards.js'
import { withFlags, type RestoreMessage } from '#model/upgrade/restore-flags.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'
import { storeChangeCodecOf } from '#wire/encoding/object-codecs.js'
import { idOf, type ChangeCodec, type ReleasedAddress, type StoreAction, type TasksBefore } from './change.js'
import { checkThisRelease } from './release-guard.js'
import { storedTask } from './stored-task.js'
import { declarations, tableNames, type TableName, type Tables } from './tables.js'
import { progressSince, withProgress, type TaskProgress } from './task-progress.js'

/** The message `StoreAction`. The object is in the field with the name of its table. A removal has only an `id`. */
export interface WireAction extends Partial<Omit<Tables, 'stackRestore'>> {
  action: 'create' | 'update' | 'remove' | 'progress'
  table: TableName
  id: string
  progress?: TaskProgress | undefined
  stackRestore?: RestoreMessage
}

/** The message `StoreChange`. */
interface WireChange {
  actions: WireAction[]
  /** The time of the leader's decision. */
  timeMs: number
  writeId?: string | undefined
  released: ReleasedAddress[]
}

export const storeChangeCodec = storeChangeCodecOf<WireChange>()

/** Changes as the protobuf messages of `proto/objects.proto`, which the log and snapshots contain. */
export const wireChangeCodec: ChangeCodec = {
  encode: ({ actions, released = [], writeId }, before) => {
    let timeMs = 0
    for (const action of actions)
      if (action.action !== 'remove') timeMs = Math.max(timeMs, action.object.meta.updatedAtMs)
    const written = actions.map((action) => toWire(action, before))
    return storeChangeCodec.encode({ actions: written, timeMs, released: [...released], writeId })
  },
  decode: (data, before) => {
    const { actions, released, writeId } = storeChangeCodec.decode(data)
    // The change may also name tables of that later release, which would be a less useful error.
    for (const { cluster } of actions) if (cluster) checkThisRelease(releaseMinOf(cluster))
    return {
      actions: withoutGuard(actions).map((action) => toAction(action, before)),
      ...(released.length > 0 && { released }),
      ...(writeId !== undefined && { writeId }),
    }
  },
}

/** Every action starts as a copy of this, because encoding is several times as fast if all have the same fields. */
const blankAction = Object.fromEntries(
  ['action', 'table', 'id', 'progress', ...tableNames].map((field) => [field, undefined]),
) as Record<keyof WireAction, unknown>

function toWire(action: StoreAction, before: TasksBefore | undefined): WireAction {
  const progress = before && progressOf(action, before)
  const written = { ...blankAction }
  written.action = progress ? 'progress' : action.action
  written.table = action.table
  written.id = idOf(action)
  if (progress) written.progress = progress
  else if (action.action !== 'remove')
    written[action.table] = action.table === 'stackRestore' ? withFlags(action.object) : action.object
  return written as WireAction
}

function progressOf(action: StoreAction, before: TasksBefore): TaskProgress | undefined {
  if (action.table !== 'task' || action.action !== 'update') return undefined
  const old = before.get(action.object.id)
  return old && progressSince(old, action.object)
}

function toAction(written: WireAction, before: TasksBefore | undefined): StoreAction {
  const { action, table, id } = written
  if (!Object.hasOwn(declarations, table))
    throw invalid(`a change names the unknown table ${JSON.stringify(table)}: it was written by a newer version`)
  if (action === 'remove') return { table, action, id }
  if (action === 'progress' && table === 'task' && written.progress && before) {
    const old = before.get(id)
    // A task that is gone stays so.
    return old
      ? { table, action: 'update', object: upgradeTask(withProgress(old, written.progress)) }
      : { table, action: 'remove', id }
  }
  const row = written[table]
  if (!row || (action !== 'create' && action !== 'update'))
    throw invalid(`a change of the ${table} ${id} has no object`)
  const object = upgradeRow(table, row)
  if (table !== 'task') return { table, action, object } as StoreAction
  return { table, action, object: storedTask(object as Task, object.meta, undefined) }
}

/** A step in the log brings a status, which may be as old as a whole row. */
function upgradeTask(task: Task): Task {
  const upgraded = upgradeRow('task', task)
  return upgraded === task ? task : storedTask(upgraded, upgraded.meta, undefined)
}
