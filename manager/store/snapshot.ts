import { messageOf, StatusError } from '#base/errors.js'
import type { ChangeCodec, ReleasedAddress, StoreAction, StoreChange } from './change.js'
import { ManagerTooOldError } from './release-guard.js'
import { Draft, emptyState, type State } from './state.js'
import { tableNames, type TableName } from './tables.js'

/**
 * A snapshot is a stream of records, each with a 4-byte big-endian length. The first record is the format's name.
 * Changes that create every object follow, then one with the released addresses if there are some, and an empty record,
 * so that a truncated stream is noticed. Chunks may be split and joined on the way. Integrity is checked where
 * snapshots are stored and sent.
 */
const format = Buffer.from('skep store 1')
const chunkObjectsMax = 128
const chunkBytesAim = 256 * 1024
/** No record is larger, because the limit of transactions applies to each object. */
const recordBytesMax = 64 * 1024 * 1024

/** The chunks of a snapshot of `state`, two for each record. */
export function* writeSnapshot(
  state: State,
  codec: ChangeCodec,
  released: readonly ReleasedAddress[] = [],
): Generator<Uint8Array, void, undefined> {
  yield* record(format)
  let count = 1
  for (const table of tableNames) {
    let actions: StoreAction[] = []
    for (const object of objectsOf(state, table)) {
      actions.push({ table, action: 'create', object } as StoreAction)
      if (actions.length < count) continue
      const data = codec.encode({ actions })
      yield* record(data)
      // Read as many objects next time as will probably fill a chunk.
      const bytesEach = Math.max(1, data.length / actions.length)
      count = Math.max(1, Math.min(chunkObjectsMax, count * 4, Math.floor(chunkBytesAim / bytesEach)))
      actions = []
    }
    if (actions.length > 0) yield* record(codec.encode({ actions }))
    count = 1
  }
  if (released.length > 0) yield* record(codec.encode({ actions: [], released }))
  yield* record(new Uint8Array(0))
}

/**
 * The state in a snapshot, with the released addresses. Throws `internal` with the reason if it is damaged or
 * truncated, and `ManagerTooOldError`.
 */
export async function readSnapshot(
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  codec: ChangeCodec,
): Promise<{ state: State; released: readonly ReleasedAddress[] }> {
  const draft = new Draft(emptyState)
  let released: readonly ReleasedAddress[] = []
  for await (const change of readChanges(chunks, codec)) {
    for (const action of change.actions) draft.perform(action)
    if (change.released?.length) released = change.released
  }
  return { state: draft.state, released }
}

/** The changes that a snapshot consists of, for readers that keep no state. Throws as `readSnapshot`. */
export async function* readChanges(
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
  codec: ChangeCodec,
): AsyncGenerator<StoreChange> {
  let rest = Buffer.alloc(0)
  let started = false
  let ended = false
  for await (const chunk of chunks) {
    rest = rest.length === 0 ? Buffer.from(chunk) : Buffer.concat([rest, chunk])
    while (rest.length >= 4) {
      const length = rest.readUInt32BE(0)
      if (ended || length > recordBytesMax)
        throw damageError(ended ? 'bytes after its end' : `a record of ${length} bytes`)
      if (rest.length < 4 + length) break
      const data = rest.subarray(4, 4 + length)
      rest = rest.subarray(4 + length)
      if (!started) {
        if (!data.equals(format)) throw damageError(`not of the format "${format.toString()}"`)
        started = true
      } else if (length === 0) ended = true
      else yield decode(data, codec)
    }
  }
  if (!ended || rest.length > 0) throw damageError('it ends too early')
}

function* objectsOf(state: State, table: TableName): Generator<object, void, undefined> {
  for (const part of state[table].rows.parts()) yield* part
}

function decode(data: Uint8Array, codec: ChangeCodec): StoreChange {
  try {
    return codec.decode(data)
  } catch (thrown) {
    throw thrown instanceof ManagerTooOldError ? thrown : damageError(messageOf(thrown), thrown)
  }
}

/** The length by itself, because joining it with a large object would copy that. */
function record(data: Uint8Array): [length: Uint8Array, data: Uint8Array] {
  const length = Buffer.allocUnsafe(4)
  length.writeUInt32BE(data.length)
  return [length, data]
}

function damageError(why: string, cause?: unknown): StatusError {
  return new StatusError('internal', `the snapshot of the store is damaged: ${why}`, { cause })
}
