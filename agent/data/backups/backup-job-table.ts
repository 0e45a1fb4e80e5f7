import type { Clock } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import type { BackupJobKind, JobCall, JobReport, OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import { backupJobShapes } from '#model/questions/backup-job-shapes.js'
import { PolledJobs } from './polled-jobs.js'

/** restic that is stopped loses what it has uploaded since its last index. These jobs change no data on the node. */
const outlastLeader: readonly BackupJobKind[] = ['save', 'saveTogether']

/** Holds this node's handler for each kind of `BackupJobs`. */
export class BackupJobTable implements AsyncDisposable {
  private readonly byKind = new Map<string, (order: object) => Promise<JobReport<object>>>()
  private readonly jobs: PolledJobs<object>

  /** `findSession` returns another value whenever the node's session with the leader has ended or begun. */
  constructor(
    clock: Clock,
    private readonly findSession: () => unknown,
  ) {
    this.jobs = new PolledJobs(clock)
  }

  set<Kind extends BackupJobKind>(
    kind: Kind,
    run: (order: OrderOf<Kind>, call: JobCall) => Promise<ResultOf<Kind>>,
  ): this {
    this.byKind.set(kind, (sent) => {
      const order = backupJobShapes[kind].order(sent, 'order')
      const session = this.findSession()
      const isAskerGone = (): boolean => outlastLeader.includes(kind) && this.findSession() !== session
      return this.jobs.poll(JSON.stringify([kind, order]), (call) => run(order, call), isAskerGone)
    })
    return this
  }

  /** Answers `questions.backupJob`. */
  async answer({ kind, order }: { kind: string; order: object }): Promise<JobReport<object>> {
    const poll = this.byKind.get(kind)
    if (!poll) throw new StatusError('unsupported', `this node does not know the backup job "${kind}": upgrade it`)
    return poll(order)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.jobs[Symbol.asyncDispose]()
  }
}
