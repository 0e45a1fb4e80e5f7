/**
 * Allocates the addresses of a range, as numbers. A released address rests before it is used again, until old entries
 * that point to it have expired. This is plain bookkeeping: times are arguments, on a monotonic clock.
 */
export class AddressRange<Owner> {
  private readonly owners = new Map<bigint, Owner>()
  /** Released addresses with the end of their rest. */
  private readonly resting = new Map<bigint, number>()
  /** When the next rest may end. */
  private wakeAtMs = Infinity
  /** Where the next search begins. */
  private cursor: bigint

  /**
   * With the order `lowest`, the lowest free address is next. With `next`, it is the one after the last, so that
   * addresses are reused as late as possible.
   */
  constructor(
    readonly first: bigint,
    readonly last: bigint,
    private readonly order: 'lowest' | 'next',
  ) {
    this.cursor = first
  }

  get usedCount(): number {
    return this.owners.size
  }
  get restingCount(): number {
    return this.resting.size
  }
  ownerOf(address: bigint): Owner | undefined {
    return this.owners.get(address)
  }
  entries(): IterableIterator<[bigint, Owner]> {
    return this.owners.entries()
  }

  /** Returns undefined if every address of the range is in use or rests. */
  allocate(owner: Owner, nowMs: number): bigint | undefined {
    this.wake(nowMs)
    const size = this.last - this.first + 1n
    // The search passes each address that is in use or resting once at most.
    const tries = BigInt(this.owners.size + this.resting.size + 1)
    for (let i = 0n; i < size && i < tries; i++) {
      const candidate = this.first + ((this.cursor - this.first + i) % size)
      if (this.owners.has(candidate) || this.resting.has(candidate)) continue
      this.owners.set(candidate, owner)
      this.cursor = this.first + ((candidate - this.first + 1n) % size)
      return candidate
    }
    return undefined
  }

  /** Allocates the address that has rested for the longest time. */
  allocateResting(owner: Owner): bigint | undefined {
    for (const address of this.resting.keys()) {
      if (address < this.first || address > this.last) continue
      this.claim(address, owner)
      return address
    }
    return undefined
  }

  /** Sets the owner of an address, which may be outside the range. */
  claim(address: bigint, owner: Owner): void {
    this.owners.set(address, owner)
    this.resting.delete(address)
  }

  /** The next search begins after this address, as after its allocation. */
  continueAfter(address: bigint): void {
    if (address >= this.cursor && address >= this.first && address < this.last) this.cursor = address + 1n
  }

  /** Releases an address that is in use. */
  release(address: bigint, restUntilMs: number): void {
    if (this.owners.delete(address)) this.rest(address, restUntilMs)
  }

  rest(address: bigint, untilMs: number): void {
    if (this.owners.has(address) || (this.resting.get(address) ?? -Infinity) >= untilMs) return
    // The oldest stay first.
    this.resting.delete(address)
    this.resting.set(address, untilMs)
    this.wakeAtMs = Math.min(this.wakeAtMs, untilMs)
  }

  /** When the next resting address becomes free. */
  nextFreeAtMs(nowMs: number): number | undefined {
    const times = [...this.resting.values()].filter((untilMs) => untilMs > nowMs)
    return times.length > 0 ? Math.min(...times) : undefined
  }

  private wake(nowMs: number): void {
    if (nowMs < this.wakeAtMs) return
    this.wakeAtMs = Infinity
    for (const [address, untilMs] of this.resting) {
      if (untilMs > nowMs) {
        this.wakeAtMs = Math.min(this.wakeAtMs, untilMs)
        continue
      }
      this.resting.delete(address)
      if (this.order === 'lowest' && address < this.cursor && address >= this.first) this.cursor = address
    }
  }
}
