import { assert } from '#base/assert.js'
import { conflict, notFound, StatusError } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { eventOf, idOf, type StoreAction } from './change.js'
import { Draft, type State } from './state.js'
import type { ReadTx, StoreEvent, TableName, Tables, WriteTx } from './store.js'
import { declarations, type TableDeclaration } from './tables.js'
import { View } from './view.js'

/**
 * A view with changes on top. Objects written here have a provisional `meta.version` (negative, one per transaction)
 * until the change is applied. The store then sets the index.
 */
export class Transaction extends View implements WriteTx {
  actor: Actor | undefined
  /** The writes in order. Writes that a later one has replaced are missing. */
  private readonly writes: (StoreAction | undefined)[] = []
  /** The position of each object's write, by table and id. */
  private readonly positions: Partial<Record<TableName, Map<string, number>>> = {}
  private readonly draft: Draft
  private readonly baseState: State
  private open = true

  constructor(
    state: State,
    index: number,
    readonly nowMs: number,
    private readonly provisionalVersion: number,
  ) {
    const draft = new Draft(state)
    super(draft.state, index)
    this.draft = draft
    this.baseState = state
  }

  get base(): ReadTx {
    return new View(this.baseState, this.index)
  }

  writtenNames(table: TableName): string[] {
    const { name } = declarations[table] as TableDeclaration<Tables[TableName]>
    const { base } = this
    const objects = [...(this.positions[table]?.keys() ?? [])].flatMap((id) => [
      base.get(table, id),
      this.get(table, id),
    ])
    return [...new Set(objects.flatMap((object) => (object && name(object)) ?? []))]
  }

  /** Its writes to these tables so far, in order, each with the object that it replaces. */
  changesIn(tables: readonly TableName[]): StoreEvent[] {
    if (!tables.some((table) => this.positions[table])) return []
    return this.writes.flatMap((action) => {
      if (!action || !tables.includes(action.table)) return []
      return eventOf(this.index, action, this.baseState[action.table].rows.get(idOf(action))) ?? []
    })
  }

  create<K extends TableName>(table: K, object: Omit<Tables[K], 'meta'>): void {
    this.checkOpen()
    if (this.get(table, object.id)) throw conflict(`${table} ${object.id} already exists`)
    const meta = { version: this.provisionalVersion, createdAtMs: this.nowMs, updatedAtMs: this.nowMs }
    const created = declarations[table].stored(object, meta, undefined)
    this.checkName(table, created)
    this.write(table, 'create', created, undefined)
  }

  update<K extends TableName>(table: K, object: Tables[K]): void {
    this.checkOpen()
    const current = this.get(table, object.id)
    if (!current) throw notFound(`${table} ${object.id} not found`)
    if (current.meta.version !== object.meta.version) {
      throw new StatusError('outOfSequence', 'update out of sequence')
    }
    const meta = { version: this.provisionalVersion, createdAtMs: current.meta.createdAtMs, updatedAtMs: this.nowMs }
    const updated = declarations[table].stored(object, meta, current)
    this.checkName(table, updated, current)
    this.write(table, 'update', updated, current)
  }

  remove(table: TableName, id: string): void {
    this.checkOpen()
    const current = this.get(table, id)
    if (!current) throw notFound(`${table} ${id} not found`)
    // An object that this transaction created leaves no trace.
    this.record(table, id, (earlier) => (earlier === 'create' ? undefined : { table, action: 'remove', id }))
    this.draft.drop(table, current)
  }

  /** Ends the transaction. Returns its writes, each object once, and the new state. */
  finish(): { actions: StoreAction[]; state: State } {
    this.open = false
    return { actions: this.writes.filter((action) => action !== undefined), state: this.state }
  }

  private write<K extends TableName>(
    table: K,
    action: 'create' | 'update',
    object: Tables[K],
    current: Tables[K] | undefined,
  ): void {
    this.record(table, object.id, (earlier) => {
      // Removing and creating an object with the same id is an update for everyone else.
      const kind = earlier === 'create' ? 'create' : earlier === 'remove' ? 'update' : action
      return { table, action: kind, object } as StoreAction
    })
    this.draft.put(table, object, current)
  }

  /** Puts an object's write last, in place of its earlier one. */
  private record(
    table: TableName,
    id: string,
    write: (earlier: StoreAction['action'] | undefined) => StoreAction | undefined,
  ): void {
    const positions = (this.positions[table] ??= new Map<string, number>())
    const at = positions.get(id)
    const action = write(at === undefined ? undefined : this.writes[at]?.action)
    if (at !== undefined) this.writes[at] = undefined
    positions.set(id, this.writes.push(action) - 1)
  }

  private checkName<K extends TableName>(table: K, object: Tables[K], current?: Tables[K]): void {
    const declaration: TableDeclaration<Tables[K]> = declarations[table]
    const name = declaration.uniqueNames ? declaration.name(object) : undefined
    if (!name || (current && declaration.name(current) === name)) return
    if (this.allByName(table, name).some((other) => other.id !== object.id)) {
      throw conflict(`name conflicts with an existing object: ${table} ${name} already exists`)
    }
  }

  private checkOpen(): void {
    if (!this.open) throw new StatusError('internal', 'a transaction was written to after it ended')
  }
}

/** A transaction that is never committed, to try changes out. `base` may be such a transaction, after its last write. */
export function scratchOf(base: ReadTx, nowMs: number): WriteTx {
  assert(base instanceof View, 'every view of the store is a View')
  return new Transaction(View.stateOf(base), base.index, nowMs, base.index + 1)
}
