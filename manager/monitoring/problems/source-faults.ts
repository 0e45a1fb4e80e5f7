import { asSentence } from '#base/sentence.js'
import type { Fault } from '#model/monitoring/problem.js'
import { shortCommit, type StackSource } from '#model/stacks/stack-source.js'
import { holdOf } from '../../stacks/rules/hold.js'
import { judgeApplied } from '../../stacks/rules/source.js'
import type { ReadTx } from '../../store/store.js'

/** A failed newest revision is a `deployment-failed`. The reasons of other failures may quote files, and so stay out. */
export function sourceFaults(tx: ReadTx): Fault[] {
  return tx.list('stackSource').flatMap((source) => {
    const subject = { kind: 'stack', id: source.id, name: source.id } as const
    return [...readingFaults(source), ...commitFaults(tx, source)].map((fault) => ({ ...fault, subject }))
  })
}

type SourceFault = Omit<Fault, 'subject'>

function readingFaults({ id, settings, error }: StackSource): SourceFault[] {
  if (error === '') return []
  const message = `Stack ${id} cannot follow ${settings.repository.url}. ${asSentence(error)}`
  const remedy = `Fix that, and check it with "skep stack sync ${id}".`
  return [{ code: 'source-unreadable', level: 'problem', message, remedy }]
}

function commitFaults(tx: ReadTx, source: StackSource): SourceFault[] {
  const { id, head, applied } = source
  const fault = (code: Fault['code'], level: Fault['level'], state: string, remedy: string): SourceFault[] => [
    { code, level, message: `Commit ${shortCommit(head?.commit ?? '')} of stack ${id} ${state}.`, remedy },
  ]
  if (head?.state === 'waiting')
    return fault('commit-waits', 'problem', 'waits for approval', `Review it with "skep stack approve ${id}".`)
  if (head?.state === 'held')
    return fault('commit-waits', 'warning', 'waits, because the stack is held', `Run "skep stack resume ${id}".`)
  if (head?.state === 'failed')
    return fault('commit-failed', 'problem', 'cannot be deployed', `See the reason with "skep stack source ${id}".`)
  const remedy = `Push a fix, or try it again with "skep stack sync --force ${id}".`
  if (head?.state === 'skipped')
    return fault('commit-failed', 'problem', `is not deployed, because ${head.message}`, remedy)
  const isNewest = tx.get('stack', id)?.revisions.at(-1)?.number === applied?.revision
  if (head?.state !== 'applied' || isNewest) return []
  const state = judgeApplied(tx, source)
  if (state === 'failed') return fault('commit-failed', 'problem', 'has failed', remedy)
  if (state !== 'rolled back') return []
  return fault('commit-failed', holdOf(tx, id) ? 'warning' : 'problem', 'was rolled back', remedy)
}
