import { recordEvents } from './history/record.js'
import { handDown } from './orchestrator/hand-down.js'
import { recordDeployments } from './stacks/record-reports.js'
import type { Steps } from './store/steps.js'
import type { Transaction } from './store/transaction.js'

/** The last steps of every transaction of a manager. Their writes share one entry of the Raft log with its own. */
export function* beforeCommit(tx: Transaction): Steps {
  yield* handDown(tx)
  yield* recordDeployments(tx)
  yield* recordEvents(tx)
}
