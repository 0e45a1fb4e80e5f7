import { strict as assert } from 'node:assert'
import type { Lab } from '../../lab/lab.js'
import { Application } from '../../support/clusters/application.js'
import type { Program } from '../../support/clusters/program.js'
import { settling } from '../../support/clusters/stacks.js'
import { Writer } from '../../support/clusters/writer.js'
import { eventually, stretchByLoad } from '../../support/eventually.js'
import { QuorumRecord } from './quorum-watch.js'

/** A deployed program under a writer. */
export class WatchedCluster implements AsyncDisposable {
  readonly records: QuorumRecord[]
  readonly writer: Writer
  private readonly writing: Application
  private readonly reading: Application
  /** The acknowledged writes that a power cut was allowed to take. */
  private readonly excused = new Set<number>()
  /** The lost writes that `countLostWrites` has reported. */
  private readonly counted = new Set<number>()

  constructor(
    lab: Lab,
    readonly program: Program,
  ) {
    this.records = program.quorums.map((quorum) => new QuorumRecord(quorum))
    this.writing = new Application(lab, { timeoutMs: stretchByLoad(2_000) })
    this.reading = new Application(lab, { timeoutMs: stretchByLoad(5_000) })
    this.writer = new Writer((number, failures) => program.write(this.writing, number, failures), 250)
  }

  findPrimary(): Promise<string | undefined> {
    return this.ask('names its primary', async () => this.program.findPrimary?.(this.reading))
  }

  excuseWrites(): void {
    for (const number of this.writer.acknowledged.keys()) this.excused.add(number)
  }

  /** Waits until the cluster is whole, and returns the members that have answered at the service's name meanwhile. */
  async watchPrimariesUntilWhole(): Promise<Set<string | undefined>> {
    const reached = new Set<string | undefined>()
    await this.ask('is whole', async () => {
      reached.add(await this.program.findPrimary?.(this.reading))
      await this.assertWhole()
    })
    return reached
  }

  /** The number of acknowledged writes that have gone missing since the last call, also of excused ones. */
  async countLostWrites(): Promise<number> {
    const before = this.counted.size
    for (const number of await this.listLostWrites()) this.counted.add(number)
    return this.counted.size - before
  }

  /** Waits until the cluster is whole, and throws if it has lost a write or its quorum, or if members share a host. */
  async judge(): Promise<void> {
    await this.ask('is whole', () => this.assertWhole())
    await this.writer.waitForWrites(3)
    const lost = (await this.ask('can be read', () => this.listLostWrites())).filter((one) => !this.excused.has(one))
    assert.deepEqual(lost, [], 'acknowledged writes are lost')
    for (const { breaches, present } of this.records) {
      assert.deepEqual(breaches, [], 'a quorum has ended')
      assert.equal(new Set(present.map(({ host }) => host)).size, present.length, 'members share a host')
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.writer[Symbol.asyncDispose]()
    for (const application of [this.writing, this.reading]) application[Symbol.dispose]()
  }

  private async assertWhole(): Promise<void> {
    for (const { isComplete, quorum } of this.records) assert.ok(isComplete, `one of ${quorum.members.join()} is away`)
    await this.program.assertWhole(this.reading)
  }

  private async listLostWrites(): Promise<number[]> {
    const acknowledged = [...this.writer.acknowledged.keys()]
    const stored = new Set(await this.program.read(this.reading))
    return acknowledged.filter((number) => !stored.has(number))
  }

  private async ask<T>(what: string, question: () => Promise<T>): Promise<T> {
    const answered = async (): Promise<[T]> => [await question()]
    return (await eventually(`${this.program.name} ${what}`, answered, { ...settling, everyMs: 500 }))[0]
  }
}
