import { asSentence } from '#base/sentence.js'
import type { Fault } from '#model/monitoring/problem.js'
import { describeCommit, retryRemedy } from '#model/stacks/source-text.js'
import { isGitFollower, type StackSource } from '#model/stacks/stack-source.js'
import { holdOf } from '../../stacks/rules/hold.js'
import { judgeApplied } from '../../stacks/rules/source.js'
import { explainHead } from '../../stacks/rules/source-summary.js'
import type { ReadTx } from '../../store/store.js'
import { deploymentFault } from './service-faults.js'

export function sourceFaults(tx: ReadTx, nowMs: number): Fault[] {
  return tx.list('stackSource').flatMap((source) => {
    const subject = { kind: 'stack', id: source.id, name: source.id } as const
    return [...readingFaults(source), ...commitFaults(tx, source, nowMs)].map((fault) => ({ ...fault, subject }))
  })
}

type SourceFault = Omit<Fault, 'subject'>

function readingFaults({ id, settings, error }: StackSource): SourceFault[] {
  if (error === '') return []
  const message = `Stack ${id} cannot follow ${settings.repository.url}. ${asSentence(error)}`
  const remedy = `Fix that, and check it with "skep stack sync ${id}".`
  return [{ code: 'source-unreadable', level: 'problem', message, remedy }]
}

function commitFaults(tx: ReadTx, source: StackSource, nowMs: number): SourceFault[] {
  const { id, head } = source
  if (!head) return []
  const fault = (code: Fault['code'], level: Fault['level'], state: string, remedy: string): SourceFault[] => {
    const message = `Commit ${describeCommit(head.commit, head.subject)} of stack ${id} ${state}. ${explainHead(tx, source)}`
    return [{ code, level, message: message.trim(), remedy }]
  }
  if (head.state === 'waiting')
    return fault('commit-waits', 'problem', 'waits for approval', `Review it with "skep stack approve ${id}".`)
  if (head.state === 'held')
    return fault('commit-waits', 'warning', 'waits, because the stack is held', `Run "skep stack resume ${id}".`)
  if (head.state === 'failed')
    return fault('commit-failed', 'problem', 'cannot be deployed', `See the details with "skep stack source ${id}".`)
  const isHeld = holdOf(tx, id) !== undefined
  const remedy = retryRemedy(id, isHeld)
  if (head.state === 'skipped') return fault('commit-failed', 'problem', 'is not deployed', remedy)
  const state = head.state === 'applied' ? judgeApplied(tx, source) : undefined
  if (state !== 'failed' && state !== 'rolled back') return []
  // While the commit's revision is the newest, its failure is a `deployment-failed`.
  const stack = tx.get('stack', id)
  if (stack && isGitFollower(stack.revisions.at(-1)?.actor) && deploymentFault(tx, stack, nowMs)) return []
  if (state === 'failed') return fault('commit-failed', 'problem', 'has failed', remedy)
  return fault('commit-failed', isHeld ? 'warning' : 'problem', 'was rolled back', remedy)
}
