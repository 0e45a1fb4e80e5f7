/**
 * Names a series of changes, such as a transaction. Its changes may overwrite what it has copied itself, so nobody may
 * keep the states between them.
 */
export type Edit = object

/**
 * An immutable map ordered by its string keys (UTF-16 code units). `set` and `delete` return a new map that shares all
 * but the path to the changed leaf with the old one, which stays valid. Keeping a view costs nothing, and nothing is
 * ever copied as a whole. It is a B+ tree with copy-on-write nodes. Changes with the same `Edit` copy each node once.
 */
export class SortedMap<V> {
  private constructor(
    private root: Node<V>,
    private count: number,
    private readonly edit: Edit | undefined,
  ) {}

  static empty<V>(): SortedMap<V> {
    return new SortedMap<V>(emptyLeaf(), 0, undefined)
  }

  get size(): number {
    return this.count
  }

  get(key: string): V | undefined {
    const head = headOf(key)
    let node = this.root
    while (!node.isLeaf) node = node.items[childFor(node, key, head)] as Node<V>
    const at = lowerBound(node, key, head)
    return has(node, at, key, head) ? (node.items[at] as V) : undefined
  }

  set(key: string, value: V, edit: Edit = {}): SortedMap<V> {
    const map = this.ownedBy(edit)
    const left = ensureOwned(map.root, edit)
    if (setIn(left, key, headOf(key), value)) map.count++
    map.root = left
    if (left.items.length <= widthMax) return map
    const right = split(left)
    map.root = new Node<V>(false, ['', right.keys[0] as string], [0, right.heads[0] as number], [left, right], edit)
    return map
  }

  /** Returns the same map if the key is not in it. */
  delete(key: string, edit: Edit = {}): SortedMap<V> {
    let root = deleteIn(this.root, key, headOf(key), edit)
    if (!root) return this
    while (!root.isLeaf && root.items.length === 1) root = root.items[0] as Node<V>
    const map = this.ownedBy(edit)
    map.root = root.items.length === 0 ? emptyLeaf() : root
    map.count--
    return map
  }

  /** The values of at most `limit` keys that start with `prefix`, in the order of their keys. */
  withPrefix(prefix: string, limit = Infinity): V[] {
    const out: V[] = []
    collectPrefix(this.root, prefix, headOf(prefix), limit, out)
    return out
  }

  /** All values in the order of their keys. */
  values(): V[] {
    const out: V[] = []
    for (const part of this.parts()) for (const value of part) out.push(value)
    return out
  }

  /** The values in order, a few dozen at a time, for iterations that pause. */
  parts(): Generator<readonly V[], void, undefined> {
    return leaves(this.root)
  }

  /** The value of the highest key. */
  last(): V | undefined {
    let node = this.root
    while (!node.isLeaf) node = node.items.at(-1) as Node<V>
    return node.items.at(-1) as V | undefined
  }

  private ownedBy(edit: Edit): SortedMap<V> {
    return this.edit === edit ? this : new SortedMap(this.root, this.count, edit)
  }
}

/**
 * A leaf has a value for each key. In an inner node, `keys[i]` is a lower bound of the keys in the child `items[i]`, and
 * the first key is never read. `keys` and `heads` are never changed, because copies of the node share them.
 */
class Node<V> {
  constructor(
    readonly isLeaf: boolean,
    public keys: readonly string[],
    /** `headOf` each key. */
    public heads: readonly number[],
    public items: (V | Node<V>)[],
    /** The edit that made this node, and may change it. */
    readonly edit: Edit | undefined,
  ) {}

  /** Puts an item in at a position. */
  insert(at: number, key: string, head: number, item: V | Node<V>): void {
    this.keys = this.keys.toSpliced(at, 0, key)
    this.heads = this.heads.toSpliced(at, 0, head)
    this.items = this.items.toSpliced(at, 0, item)
  }

  remove(at: number): void {
    this.keys = this.keys.toSpliced(at, 1)
    this.heads = this.heads.toSpliced(at, 1)
    this.items = this.items.toSpliced(at, 1)
  }
}

/** The most entries of a node. Wide nodes are shallow and fast to search; each write copies one per level. */
const widthMax = 32
/** A smaller node is merged with a neighbour if both fit into one. */
const widthMin = 8

const emptyLeaf = <V>(): Node<V> => new Node<V>(true, [], [], [], undefined)

function ensureOwned<V>(node: Node<V>, edit: Edit): Node<V> {
  return node.edit === edit ? node : new Node(node.isLeaf, node.keys, node.heads, node.items.slice(), edit)
}

/**
 * The first four characters of a key as a number, 7 bits each. A key with a smaller head is smaller. Ids mostly differ
 * in their heads, and comparing those does not have to fetch the texts from all over the memory.
 */
function headOf(key: string): number {
  let head = 0
  for (let at = 0; at < 4; at++) {
    const unit = at < key.length ? key.charCodeAt(at) : 0
    // All such characters count alike, so those after them must not decide.
    if (unit >= 127) return ((head + 1) << (7 * (4 - at))) - 1
    head = (head << 7) | unit
  }
  return head
}

const has = <V>({ keys, heads }: Node<V>, at: number, key: string, head: number): boolean =>
  at < heads.length && heads[at] === head && keys[at] === key

/** The first position from `low` on whose key is not below `key`. */
function lowerBound<V>({ keys, heads }: Node<V>, key: string, head: number, low = 0): number {
  let high = heads.length
  while (low < high) {
    const middle = (low + high) >>> 1
    const other = heads[middle] as number
    if (other < head || (other === head && keys[middle] !== key && (keys[middle] as string) < key)) low = middle + 1
    else high = middle
  }
  return low
}

function childFor<V>(node: Node<V>, key: string, head: number): number {
  const at = lowerBound(node, key, head, 1)
  return has(node, at, key, head) ? at : at - 1
}

/** Changes a node that its edit owns, and may leave it too wide. True if the key is new. */
function setIn<V>(node: Node<V>, key: string, head: number, value: V): boolean {
  if (node.isLeaf) {
    const at = lowerBound(node, key, head)
    const isNew = !has(node, at, key, head)
    if (isNew) node.insert(at, key, head, value)
    else node.items[at] = value
    return isNew
  }
  const at = childFor(node, key, head)
  const child = (node.items[at] = ensureOwned(node.items[at] as Node<V>, node.edit as Edit))
  const isNew = setIn(child, key, head, value)
  if (child.items.length > widthMax) {
    const right = split(child)
    node.insert(at + 1, right.keys[0] as string, right.heads[0] as number, right)
  }
  return isNew
}

/** Moves the upper half of an owned node into a new one. */
function split<V>(node: Node<V>): Node<V> {
  const { isLeaf, keys, heads, items, edit } = node
  const half = items.length >>> 1
  node.keys = keys.slice(0, half)
  node.heads = heads.slice(0, half)
  node.items = items.slice(0, half)
  return new Node(isLeaf, keys.slice(half), heads.slice(half), items.slice(half), edit)
}

/** The node without the key. Undefined if it does not have it. */
function deleteIn<V>(from: Node<V>, key: string, head: number, edit: Edit): Node<V> | undefined {
  if (from.isLeaf) {
    const at = lowerBound(from, key, head)
    if (!has(from, at, key, head)) return undefined
    const leaf = ensureOwned(from, edit)
    leaf.remove(at)
    return leaf
  }
  const at = childFor(from, key, head)
  const child = deleteIn(from.items[at] as Node<V>, key, head, edit)
  if (!child) return undefined
  const node = ensureOwned(from, edit)
  node.items[at] = child
  if (child.items.length === 0) node.remove(at)
  else if (child.items.length < widthMin && node.items.length > 1) mergeAt(node, Math.max(0, at - 1))
  return node
}

/** Merges the children at `at` and `at + 1` of an owned node if they fit into one. */
function mergeAt<V>(node: Node<V>, at: number): void {
  const left = node.items[at] as Node<V>
  const right = node.items[at + 1] as Node<V>
  if (left.items.length + right.items.length > widthMax) return
  const keys = [...left.keys, ...right.keys]
  const heads = [...left.heads, ...right.heads]
  if (!right.isLeaf) {
    // The first key of an inner node is not kept up to date, but its parent knows the bound.
    keys[left.keys.length] = node.keys[at + 1] as string
    heads[left.keys.length] = node.heads[at + 1] as number
  }
  node.items[at] = new Node(left.isLeaf, keys, heads, [...left.items, ...right.items], node.edit)
  node.remove(at + 1)
}

/** False if the last key with the prefix, or the limit, was reached. */
function collectPrefix<V>(node: Node<V>, prefix: string, head: number, limit: number, out: V[]): boolean {
  const { keys, items } = node
  if (!node.isLeaf) {
    for (let at = childFor(node, prefix, head); at < items.length; at++) {
      if (!collectPrefix(items[at] as Node<V>, prefix, head, limit, out)) return false
    }
    return true
  }
  const from = lowerBound(node, prefix, head)
  const allMatch = from < keys.length && (keys.at(-1) as string).startsWith(prefix)
  for (let at = from; at < keys.length; at++) {
    if (out.length >= limit || !(allMatch || (keys[at] as string).startsWith(prefix))) return false
    out.push(items[at] as V)
  }
  return true
}

function* leaves<V>(node: Node<V>): Generator<readonly V[], void, undefined> {
  if (node.isLeaf) yield node.items as V[]
  else for (const child of node.items) yield* leaves(child as Node<V>)
}
