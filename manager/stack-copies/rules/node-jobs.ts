import { delay } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import type { BackupJobKind, JobCall, OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import { backupJobShapes } from '#model/questions/backup-job-shapes.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'

/** The node holds each question for a while. This only keeps a faulty one from causing a busy loop. */
const pollDelayMs = 20
/** A frozen node thaws after 10 s without an order, and a node with a slow disk may need longer to freeze. */
const repeatFreezeEveryMs = 3_000

/**
 * Has a node carry out a job, and waits for its end. The same order joins the job that is running, also under a new
 * leader. After an abort, the node goes on for half a minute, and with a backup whose leader is gone to its end.
 * Rejects as `ask` does.
 */
export async function runBackupJob<Kind extends BackupJobKind>(
  deps: AskDeps,
  nodeId: string,
  kind: Kind,
  order: OrderOf<Kind>,
  { signal, onProgress }: JobCall,
): Promise<ResultOf<Kind>> {
  for (; ; await delay(deps.clock, pollDelayMs, signal)) {
    const { result, progress } = await ask(deps, nodeId, questions.backupJob, { kind, order }, signal)
    if (result) return backupJobShapes[kind].result(result, 'result')
    if (progress) onProgress?.(progress)
  }
}

/** Repeats the orders to freeze until `freezeAll` has ended, so that the quick nodes wait for the slow. `orders` is by node. */
export async function whileRepeating<Kind extends 'freezeKeep' | 'freezeSave', Result>(
  deps: AskDeps,
  kind: Kind,
  orders: ReadonlyMap<string, OrderOf<Kind>>,
  freezeAll: () => Promise<Result>,
): Promise<Result> {
  const ended = new AbortController()
  const { signal } = ended
  const repeatOrder = async (nodeId: string, order: OrderOf<Kind>): Promise<void> => {
    for (;;) {
      await delay(deps.clock, repeatFreezeEveryMs, signal)
      // A node that has given up says so when it is asked for its result.
      await runBackupJob(deps, nodeId, kind, order, { signal }).catch(() => undefined)
    }
  }
  const repeating = Promise.allSettled([...orders].map(([nodeId, order]) => repeatOrder(nodeId, order)))
  try {
    return await freezeAll()
  } finally {
    ended.abort()
    await repeating
  }
}

/** Whether the job may succeed if it is simply repeated, as after the restart of a daemon. */
export function isPassingFailure(thrown: unknown): boolean {
  return ['unavailable', 'deadline', 'cancelled'].includes(kindOf(thrown))
}
