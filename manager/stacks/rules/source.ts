import type { SourceState, SourceSummary, StackSource } from '#model/stacks/stack-source.js'
import type { ReadTx } from '../../store/store.js'

const failedDigestsMax = 50

/** Undefined unless the stack follows a git repository. */
export function sourceOf(tx: ReadTx, stack: string): StackSource | undefined {
  return tx.get('stackSource', stack)
}

export function summarizeSource(tx: ReadTx, source: StackSource): SourceSummary {
  const { repository, branch, directory } = source.settings
  return { url: repository.url, branch, directory, commit: source.applied?.commit ?? '', state: stateOf(tx, source) }
}

function stateOf(tx: ReadTx, source: StackSource): SourceState {
  const { head, error } = source
  if (error !== '') return 'unreadable'
  if (!head) return 'checking'
  if (head.state === 'applied') return judgeApplied(tx, source)
  if (head.state === 'waiting') return 'waiting for approval'
  return head.state === 'skipped' ? 'failed' : head.state
}

/** What became of the last change that reached the services. */
export function judgeApplied(
  tx: ReadTx,
  { id, applied }: StackSource,
): Extract<SourceState, 'deploying' | 'up to date' | 'failed' | 'rolled back'> {
  const revisions = tx.get('stack', id)?.revisions ?? []
  const own = revisions.find(({ number }) => number === applied?.revision)
  if (!own) return 'up to date'
  const rollbackTo = revisions.findLast(({ number, cause }) => number > own.number && cause === 'rollback')?.rollbackTo
  if (own.outcome === 'rolled_back' || (rollbackTo ?? Infinity) < own.number) return 'rolled back'
  if (own.outcome === 'running') return 'deploying'
  return own.outcome === 'failed' && !own.hasWorked ? 'failed' : 'up to date'
}

/** `failedDigests`, and the digest of the last change if that has failed too. */
export function listFailedDigests(tx: ReadTx, source: StackSource): string[] {
  const { applied, failedDigests } = source
  const hasFailed = applied?.digest && ['failed', 'rolled back'].includes(judgeApplied(tx, source))
  return hasFailed ? [...failedDigests, applied.digest].slice(-failedDigestsMax) : failedDigests
}
