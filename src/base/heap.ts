/** A binary heap: adding an item and removing the first one take logarithmic time. */
export class Heap<T> {
  private readonly items: T[] = []

  constructor(private readonly isBefore: (a: T, b: T) => boolean) {}

  get first(): T | undefined {
    return this.items[0]
  }

  add(item: T): void {
    const { items } = this
    let at = items.length
    while (at > 0) {
      const parent = (at - 1) >>> 1
      if (!this.isBefore(item, items[parent] as T)) break
      items[at] = items[parent] as T
      at = parent
    }
    items[at] = item
  }

  removeFirst(): void {
    const { items } = this
    const last = items.pop() as T
    if (items.length === 0) return
    let at = 0
    for (let child = 1; child < items.length; child = 2 * at + 1) {
      if (child + 1 < items.length && this.isBefore(items[child + 1] as T, items[child] as T)) child++
      if (!this.isBefore(items[child] as T, last)) break
      items[at] = items[child] as T
      at = child
    }
    items[at] = last
  }
}
