/* The leader records facts about a failed deployment, because users may look only after its rollback. */
import { isHelperJob } from '#model/jobs/helper-job.js'
import { keptLogOf, taskIdOf, withLog, type Failure } from '#model/monitoring/failure.js'
import { failureMessage, messageFields } from '#model/monitoring/failure-message.js'
import { failureOfUpdate } from '#model/monitoring/failure-of.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { isJobMode, UpdateState } from '#model/service.js'
import type { ChangePlan } from '#model/stacks/change-plan.js'
import type { StoredRevision } from '#model/stacks/stack-record.js'
import type { ChangeDeps } from '../control/deps.js'
import { isMigration } from '../orchestrator/rules/migrations.js'
import { membersOf } from '../stacks/rules/members.js'
import type { FailedRevision } from '../stacks/rules/undo.js'
import type { ReadTx, WriteTx } from '../store/store.js'

export function revisionOf(tx: ReadTx, { stack, number }: FailedRevision): StoredRevision | undefined {
  return tx.get('stack', stack)?.revisions.find((one) => one.number === number)
}

/** Does nothing if the revision has left the history. */
export function amendRevision(tx: WriteTx, failure: FailedRevision, fields: Partial<StoredRevision>): void {
  const [stack, revision] = [tx.get('stack', failure.stack), revisionOf(tx, failure)]
  if (!stack || !revision || Object.keys(fields).length === 0) return
  const revisions = stack.revisions.map((one) => (one === revision ? { ...one, ...fields } : one))
  tx.update('stack', { ...stack, revisions })
}

/** The revision's failure with the last lines of its task's log. Undefined unless the rollback takes that log away. */
export async function rescueOutput(
  deps: ChangeDeps,
  failed: FailedRevision,
  { changes }: ChangePlan,
): Promise<Failure | undefined> {
  const view = deps.store.view()
  const { failure } = revisionOf(view, failed) ?? {}
  const task = view.get('task', taskIdOf(failure) ?? '')
  const [spec, containerId] = [view.get('service', task?.serviceId ?? '')?.spec, task?.status.container?.containerId]
  if (!failure || !task || !spec || containerId === undefined) return undefined
  if (keptLogOf(failure) !== undefined) return undefined
  const isRemoved = changes.some(
    ({ kind, name, action }) => kind === 'service' && name === spec.name && action === 'remove',
  )
  if (!(isRemoved || isHelperJob(spec)) || !canAnswer(view.get('node', task.nodeId))) return undefined
  const output = await ask(deps, task.nodeId, questions.lastOutput, containerId).catch(() => '')
  return output === '' ? undefined : withLog(failure, output)
}

/**
 * Gives the services whose update has failed the status of an automatic rollback. Docker's clients see nothing but that
 * status, and would take the rollback for the success of their update.
 */
export function markRolledBack(tx: WriteTx, stack: string, nowMs: number): void {
  for (const old of membersOf(tx.base, stack, 'service')) {
    const service = tx.get('service', old.id)
    if (!service || service.specVersion === old.specVersion || old.updateStatus?.state !== UpdateState.paused) continue
    if (isJobMode(service.spec.mode) || isMigration(tx, service)) continue
    const cause = failureOfUpdate(old)?.cause
    const failure: Failure = { kind: 'rolled-back', ...(cause && { cause }) }
    const status = { state: UpdateState.rollbackStarted, startedAtMs: nowMs, rollbackReason: failureMessage(failure) }
    tx.update('service', { ...service, updateStatus: { ...status, ...messageFields(failure) } })
  }
}
