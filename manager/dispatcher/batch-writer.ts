import { batch, batchItemsMax } from '../store/batch.js'
import type { Store, WriteTx } from '../store/store.js'

/** The items of one transaction, by key. */
interface Part<T> {
  readonly items: Map<string, T>
  readonly done: Promise<void>
  resolve(): void
  reject(thrown: unknown): void
}

/**
 * Collects items while a write is under way, and writes them together in the next one: transactions grow under load,
 * and an item is written at once otherwise. One item is kept per key, so the number of keys limits the size.
 */
export class BatchWriter<T> {
  private readonly parts: Part<T>[] = []
  private readonly partOf = new Map<string, Part<T>>()
  private writers = 0

  constructor(
    private readonly store: Store,
    /** Merges an item with a waiting one of the same key. */
    private readonly merge: (waiting: T, item: T) => T,
    private readonly decide: (tx: WriteTx, key: string, item: T) => void,
    /** Transactions at once while items pile up. With more than one, large items of a key may overtake each other. */
    private readonly writersMax = 1,
  ) {}

  /** Resolves when the item, or the one that it was merged into, is committed. Rejects if that failed. */
  add(key: string, item: T): Promise<void> {
    const part = this.partOf.get(key) ?? this.openPart()
    const waiting = part.items.get(key)
    part.items.set(key, waiting === undefined ? item : this.merge(waiting, item))
    this.partOf.set(key, part)
    if (this.writers < Math.min(this.writersMax, this.parts.length)) void this.write()
    return part.done
  }

  private openPart(): Part<T> {
    const last = this.parts.at(-1)
    if (last && last.items.size < batchItemsMax) return last
    const part = newPart<T>()
    this.parts.push(part)
    return part
  }

  private async write(): Promise<void> {
    this.writers++
    while (this.parts.length >= this.writers) {
      // Everything added in this turn of the event loop is written together.
      await this.store.nextTurn()
      const part = this.parts.shift()
      if (!part) break
      for (const key of part.items.keys()) this.partOf.delete(key)
      try {
        await batch(this.store, [...part.items], (tx, [key, item]) => this.decide(tx, key, item))
        part.resolve()
      } catch (thrown) {
        part.reject(thrown)
      }
    }
    this.writers--
  }
}

function newPart<T>(): Part<T> {
  let resolve: () => void = () => undefined
  let reject: (thrown: unknown) => void = () => undefined
  const done = new Promise<void>((onDone, onFailure) => {
    resolve = onDone
    reject = onFailure
  })
  return { items: new Map(), done, resolve, reject }
}
