import type { StoreEvent, TableName, Tables } from './store.js'

/** One write of a transaction. `create` and `update` contain the whole object. */
export type StoreAction =
  | {
      [K in TableName]: { readonly table: K; readonly action: 'create' | 'update'; readonly object: Tables[K] }
    }[TableName]
  | { readonly table: TableName; readonly action: 'remove'; readonly id: string }

/** The id of the object that a write concerns. */
export const idOf = (action: StoreAction): string => (action.action === 'remove' ? action.id : action.object.id)

/** The event of a write, given the previous object. None for removing nothing. */
export function eventOf(
  index: number,
  action: StoreAction,
  old: Tables[TableName] | undefined,
): StoreEvent | undefined {
  const { table } = action
  if (action.action === 'remove')
    return old && ({ table, action: 'remove', index, object: old, old: undefined } as StoreEvent)
  return { table, action: old ? 'update' : 'create', index, object: action.object, old } as StoreEvent
}

/** The writes of one transaction: the content of one entry of the Raft log. */
export interface StoreChange {
  readonly actions: readonly StoreAction[]
  /** See `Store.update`. */
  readonly writeId?: string | undefined
  /** Only in snapshots. */
  readonly released?: readonly ReleasedAddress[]
}

/** An address that lost its owner so recently that it must not be given away yet. */
export interface ReleasedAddress {
  readonly networkId: string
  readonly address: string
}

/**
 * Encodes and decodes changes. `decode` throws for damaged bytes. In the log the objects' versions are 0, because the
 * entry's index is the version. In a snapshot they are the real ones. With `before`, the bytes may leave out what a task
 * had before the change, and decoding them needs it too.
 */
export interface ChangeCodec {
  encode(change: StoreChange, before?: TasksBefore): Uint8Array
  decode(data: Uint8Array, before?: TasksBefore): StoreChange
}

/** The tasks before a change, by id. */
export interface TasksBefore {
  get(id: string): Tables['task'] | undefined
}
