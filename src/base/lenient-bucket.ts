import { WriteRefusedError, type Bucket } from './key-value.js'

/** A bucket for records that are worth having in memory if the disk refuses them. Those end with the daemon. */
export class LenientBucket<T> implements Bucket<T> {
  private readonly refused = new Map<string, T>()

  constructor(private readonly stored: Bucket<T>) {}

  get(key: string): T | undefined {
    return this.refused.get(key) ?? this.stored.get(key)
  }

  list(): { key: string; value: T }[] {
    const all = new Map([...this.stored.list().map(({ key, value }) => [key, value] as const), ...this.refused])
    return [...all].map(([key, value]) => ({ key, value })).sort((a, b) => (a.key < b.key ? -1 : 1))
  }

  async put(key: string, value: T): Promise<void> {
    await this.stored.put(key, value)
    this.refused.delete(key)
  }

  /** Like `put`, but succeeds on a disk that is full or read-only. */
  async putOrRemember(key: string, value: T): Promise<void> {
    await this.put(key, value).catch((thrown: unknown) => {
      if (!(thrown instanceof WriteRefusedError)) throw thrown
      this.refused.set(key, value)
    })
  }

  async delete(key: string): Promise<void> {
    if (this.stored.get(key) !== undefined) await this.stored.delete(key)
    this.refused.delete(key)
  }
}
