import { deserialize, serialize } from 'node:v8'
import { unavailable } from '#base/errors.js'
import { idSource, type IdSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import type { ChangeCodec, StoreChange } from '#manager/store/change.js'
import { MemoryStore, type Proposer, type StoreOptions } from '#manager/store/memory-store.js'
import { ManualClock } from '../clocks/manual-clock.js'

/** Encodes changes with Node's own serialization, because tests of loops need no wire format. */
export const testCodec: ChangeCodec = {
  encode: (change) => serialize(change),
  decode: (data) => deserialize(data) as StoreChange,
}

/**
 * A Raft group in one process without Raft: `propose` commits to every added store in order, one microtask later.
 * `hold` delays proposals, and `fail` rejects the waiting ones and all new ones.
 */
export class MemoryCluster implements Proposer {
  /** All committed entries. The first one has index 1. */
  readonly log: Uint8Array[] = []
  private readonly machines: { apply(index: number, data: Uint8Array): void }[] = []
  private waiting: { data: Uint8Array; resolve: (index: number) => void; reject: (why: Error) => void }[] = []
  private held = false
  private leading = true
  private currentTerm = 1

  add(machine: { apply(index: number, data: Uint8Array): void }): void {
    this.machines.push(machine)
  }

  propose(data: Uint8Array): Promise<number> {
    if (!this.leading) return Promise.reject(unavailable('this manager does not lead'))
    return new Promise((resolve, reject) => {
      this.waiting.push({ data, resolve, reject })
      queueMicrotask(() => this.held || this.commit())
    })
  }

  hold(): void {
    this.held = true
  }

  /** Commits the waiting proposals, and does not delay new ones. */
  release(): void {
    this.held = false
    this.commit()
  }

  /** Loses leadership: waiting proposals fail, and so do new ones until `lead`. */
  fail(): void {
    this.leading = false
    for (const { reject } of this.waiting.splice(0)) reject(unavailable('leadership lost'))
  }

  lead(): void {
    this.leading = true
    this.currentTerm++
  }

  term(): number {
    return this.currentTerm
  }

  /** Commits an entry of another manager. */
  commitForeign(data: Uint8Array): number {
    const index = this.log.push(data)
    for (const machine of this.machines) machine.apply(index, data)
    return index
  }

  private commit(): void {
    for (const { data, resolve } of this.waiting.splice(0)) resolve(this.commitForeign(data))
  }
}

export interface TestStore {
  store: MemoryStore
  cluster: MemoryCluster
  clock: ManualClock
  ids: IdSource
}

/** A store for tests in memory, with a clock that does not move and reproducible ids. */
export function createTestStore(
  options: { clock?: ManualClock; codec?: ChangeCodec; seed?: number } & StoreOptions = {},
): TestStore {
  const clock = options.clock ?? new ManualClock()
  const cluster = new MemoryCluster()
  const store = new MemoryStore(cluster, options.codec ?? testCodec, clock, options)
  cluster.add(store)
  return { store, cluster, clock, ids: idSource(seededRng(options.seed ?? 1)) }
}
