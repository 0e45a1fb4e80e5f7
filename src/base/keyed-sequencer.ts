/** Runs the actions of each key one after another, in order. Actions of different keys run side by side. */
export class KeyedSequencer {
  /** The end of the last action of each key that has any. */
  private readonly last = new Map<string, Promise<unknown>>()

  /** Whether an action of the key would have to wait. */
  isBusy(key: string): boolean {
    return this.last.has(key)
  }

  /** Runs `action` after all earlier ones of the key, and resolves or rejects as it does. */
  async run<T>(key: string, action: () => Promise<T>): Promise<T> {
    const result = Promise.resolve(this.last.get(key)).then(action)
    const ended = result.catch(() => undefined)
    this.last.set(key, ended)
    try {
      return await result
    } finally {
      if (this.last.get(key) === ended) this.last.delete(key)
    }
  }
}
