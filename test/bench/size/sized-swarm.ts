/** The services that run: all, a tenth of them, or only the one that is updated. */
export type Size = 'at size' | 'at a tenth' | 'alone'

/** A swarm that begins at its full size, and only shrinks. So its daemons are warm at every size. */
export interface SizedSwarm extends AsyncDisposable {
  /** The swarm at its full size, in words. */
  readonly subject: string
  /** Resolves with the number of tasks when only these run. */
  resize(size: Size): Promise<number>
  /** Replaces the tasks of one service, so many at a time, or all with 0. Resolves at the event that ends the update. */
  updateOne(parallelism: number): Promise<void>
  /** The CPU time that the daemons have used. */
  cpuMs(): Promise<number>
}
