import { invalid } from '#base/errors.js'
import * as wire from '#wire/encoding/object-codecs.js'
import { idOf, type ChangeCodec, type StoreAction, type TasksBefore } from './change.js'
import { storedTask } from './stored-task.js'
import { progressSince, withProgress } from './task-progress.js'

/** Changes as the protobuf messages of `proto/objects.proto`, which the log and snapshots contain. */
export const wireChangeCodec: ChangeCodec = {
  encode: ({ actions, released = [], writeId }, before) => {
    let timeMs = 0
    for (const action of actions)
      if (action.action !== 'remove') timeMs = Math.max(timeMs, action.object.meta.updatedAtMs)
    const written = actions.map((action) => toWire(action, before))
    return wire.storeChangeCodec.encode({ actions: written, timeMs, released: [...released], writeId })
  },
  decode: (data, before) => {
    const { actions, released, writeId } = wire.storeChangeCodec.decode(data)
    return {
      actions: actions.map((action) => toAction(action, before)),
      ...(released.length > 0 && { released }),
      ...(writeId !== undefined && { writeId }),
    }
  },
}

/** Always with the same fields in the same order, because encoding is several times as fast then. */
function toWire(action: StoreAction, before: TasksBefore | undefined): wire.StoreAction {
  const { table } = action
  const progress = before && progressOf(action, before)
  const object = action.action === 'remove' || progress ? undefined : action.object
  const objectIf = (name: typeof table): unknown => (table === name ? object : undefined)
  return {
    action: progress ? 'progress' : action.action,
    table,
    id: idOf(action),
    node: objectIf('node'),
    service: objectIf('service'),
    task: objectIf('task'),
    network: objectIf('network'),
    secret: objectIf('secret'),
    config: objectIf('config'),
    volume: objectIf('volume'),
    cluster: objectIf('cluster'),
    volumeLocation: objectIf('volumeLocation'),
    volumeMove: objectIf('volumeMove'),
    volumeBackup: objectIf('volumeBackup'),
    volumeStandby: objectIf('volumeStandby'),
    httpCertificate: objectIf('httpCertificate'),
    acmeAccount: objectIf('acmeAccount'),
    httpAuthority: objectIf('httpAuthority'),
    progress,
  } satisfies Record<keyof wire.StoreAction, unknown> as wire.StoreAction
}

function progressOf(action: StoreAction, before: TasksBefore): wire.TaskProgress | undefined {
  if (action.table !== 'task' || action.action !== 'update') return undefined
  const old = before.get(action.object.id)
  return old && progressSince(old, action.object)
}

function toAction(written: wire.StoreAction, before: TasksBefore | undefined): StoreAction {
  const { action, table, id } = written
  if (!(table in wire.objectCodecs))
    throw invalid(`a change names the unknown table ${JSON.stringify(table)}: it was written by a newer version`)
  if (action === 'remove') return { table, action, id }
  if (action === 'progress' && table === 'task' && written.progress && before) {
    const old = before.get(id)
    // A task that is gone stays so.
    return old
      ? { table, action: 'update', object: withProgress(old, written.progress) }
      : { table, action: 'remove', id }
  }
  const object = written[table]
  if (!object || (action !== 'create' && action !== 'update'))
    throw invalid(`a change of the ${table} ${id} has no object`)
  if (written.task && table === 'task')
    return { table, action, object: storedTask(written.task, written.task.meta, undefined) }
  return { table, action, object } as StoreAction
}
