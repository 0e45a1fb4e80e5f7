/** A map with a limited number of entries. A new one pushes out one that has not been set for long. */
export class RecentMap<K, V> {
  private readonly entries = new Map<K, V>()

  constructor(private readonly sizeMax: number) {}

  get(key: K): V | undefined {
    return this.entries.get(key)
  }

  set(key: K, value: V): void {
    const { entries, sizeMax } = this
    // To keep the order takes time, so it begins when half of the room is used.
    if (entries.size * 2 >= sizeMax) entries.delete(key)
    entries.set(key, value)
    if (entries.size > sizeMax) entries.delete(entries.keys().next().value as K)
  }

  values(): V[] {
    return [...this.entries.values()]
  }
}
