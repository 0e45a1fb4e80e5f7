import { idOf, type StoreAction } from './change.js'
import { SortedMap, type Edit } from './sorted-map.js'
import { declarations, indexKey, tableNames, type TableDeclaration, type TableName, type Tables } from './tables.js'

interface TableState<T> {
  rows: SortedMap<T>
  /** Maps an index key followed by the object's id to the id. */
  names: SortedMap<string>
  readonly indexes: Record<string, SortedMap<string>>
}

/** All tables at one moment. Immutable. */
export type State = { readonly [K in TableName]: TableState<Tables[K]> }

function emptyTable<K extends TableName>(name: K): TableState<Tables[K]> {
  const indexes = Object.fromEntries(
    Object.keys(declarations[name].indexes).map((index) => [index, SortedMap.empty<string>()]),
  )
  return { rows: SortedMap.empty(), names: SortedMap.empty(), indexes }
}

export const emptyState = Object.fromEntries(tableNames.map((name) => [name, emptyTable(name)])) as State

/** How the index of names spells a name. */
function foldName(name: string): string {
  return name.toLowerCase()
}

/** A state that is being changed. The state that it starts from stays as it is. */
export class Draft {
  /** The changes so far. It may be kept only after the last one. */
  readonly state: State
  private readonly edit: Edit = {}

  constructor(private readonly base: State) {
    this.state = { ...base }
  }

  /** Adds the object, or replaces `old`, which is the one with its id. */
  put<K extends TableName>(name: K, object: Tables[K], old: Tables[K] | undefined): void {
    const table = this.table(name)
    // An object that was decoded has a copy of the id of its own, which need not stay in memory beside the key.
    if (old) object.id = old.id
    table.rows = table.rows.set(object.id, object, this.edit)
    this.reindex(name, table, object.id, old, object)
  }

  drop<K extends TableName>(name: K, old: Tables[K]): void {
    const table = this.table(name)
    table.rows = table.rows.delete(old.id, this.edit)
    this.reindex(name, table, old.id, old, undefined)
  }

  /** Performs one write. Returns the object that it replaced or removed. */
  perform(action: StoreAction): Tables[TableName] | undefined {
    const { table } = action
    const old = this.state[table].rows.get(idOf(action))
    if (action.action !== 'remove') this.put(table, action.object, old)
    else if (old) this.drop(table, old)
    return old
  }

  /** This draft's own copy of a table. */
  private table<K extends TableName>(name: K): TableState<Tables[K]> {
    const table: TableState<Tables[K]> = this.state[name]
    if (table !== this.base[name]) return table
    const copy = { rows: table.rows, names: table.names, indexes: { ...table.indexes } }
    Object.assign(this.state, { [name]: copy })
    return copy
  }

  private reindex<K extends TableName>(
    name: K,
    table: TableState<Tables[K]>,
    id: string,
    old: Tables[K] | undefined,
    next: Tables[K] | undefined,
  ): void {
    const declaration: TableDeclaration<Tables[K]> = declarations[name]
    const before = old && declaration.name(old)
    const after = next && declaration.name(next)
    if (before !== after) table.names = this.updateIndex(table.names, id, nameKeys(before), nameKeys(after))
    for (const index in declaration.indexes) {
      const { keysOf, isUnchanged } = declaration.indexes[index] as (typeof declaration.indexes)[string]
      if (old && next && isUnchanged(old, next)) continue
      const present = table.indexes[index] as SortedMap<string>
      table.indexes[index] = this.updateIndex(present, id, old ? keysOf(old) : [], next ? keysOf(next) : [])
    }
  }

  private updateIndex(
    index: SortedMap<string>,
    id: string,
    before: readonly string[],
    after: readonly string[],
  ): SortedMap<string> {
    for (const key of before) if (!after.includes(key)) index = index.delete(indexKey(key, id), this.edit)
    for (const key of after) if (!before.includes(key)) index = index.set(indexKey(key, id), id, this.edit)
    return index
  }
}

/** Ids of the objects under an index key, or under every key that starts with the parts of `key`. */
export function idsIn(state: State, name: TableName, index: string, key: string, limit?: number): string[] {
  return state[name].indexes[index]?.withPrefix(`${key}\0`, limit) ?? []
}

/** Ids of the objects with that name. */
export function idsNamed(state: State, name: TableName, objectName: string): string[] {
  return state[name].names.withPrefix(`${foldName(objectName)}\0`)
}

const nameKeys = (name: string | undefined): string[] => (name ? [foldName(name)] : [])
