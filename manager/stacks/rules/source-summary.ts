/* What everybody who can see a followed stack learns about it. Commands, problems and the dashboard all read this. */
import { listSome } from '#base/list-some.js'
import { asSentence } from '#base/sentence.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { failureOfRevision } from '#model/monitoring/failure-of.js'
import { describeRevisionFailure } from '#model/monitoring/failure-text.js'
import { publicText } from '#model/monitoring/public-text.js'
import { describeVerdict, encodeAftermath } from '#model/stacks/aftermath.js'
import { runningBuildOf } from '#model/stacks/source-build.js'
import type { StoredRevision } from '#model/stacks/stack-record.js'
import type { SourceHead, SourceState, SourceSummary, StackSource } from '#model/stacks/stack-source.js'
import { findAftermath } from './aftermath.js'
import { findDecidingRevision, judgeApplied } from './source.js'
import { isRollingBack } from './undo.js'
import { findRunning } from './running.js'
import type { ReadTx } from '../../store/store.js'

const namedMax = 10

export function summarizeSource(tx: ReadTx, source: StackSource): SourceSummary {
  const { settings, head, applied } = source
  const running = findRunning(tx, source)
  const build = head?.state === 'deploying' ? runningBuildOf(source) : undefined
  const reason = publicText(explainHead(tx, source))
  return {
    url: settings.repository.url,
    branch: settings.branch,
    directory: settings.directory,
    commit: applied?.commit ?? '',
    state: stateOf(tx, source),
    ...(head && { newest: { commit: head.commit, subject: head.subject } }),
    ...(reason !== '' && { reason }),
    ...(build && { buildingSinceMs: build.startedAtMs }),
    ...(running && { running }),
    ...(isRollingBack(tx, source.id) && { isRollingBack: true }),
  }
}

function stateOf(tx: ReadTx, source: StackSource): SourceState {
  const { head, error } = source
  if (error !== '') return 'unreadable'
  if (!head) return 'checking'
  if (head.state === 'applied') return judgeApplied(tx, source)
  if (head.state === 'waiting') return 'waiting for approval'
  return head.state === 'skipped' ? 'failed' : head.state
}

/** Why the newest commit does not run. It never uses the stored message, which may quote files. */
export function explainHead(tx: ReadTx, source: StackSource): string {
  const { head } = source
  if (head?.state === 'failed') return explainFailedStep(head)
  if (head?.state === 'skipped') return 'The same change has failed or was rolled back before.'
  if (head?.state === 'waiting') return head.concerns.length > 0 ? asSentence(`It ${listSome(head.concerns)}`) : ''
  if (head?.state !== 'applied' || !['failed', 'rolled back'].includes(judgeApplied(tx, source))) return ''
  return explainRevision(tx, source, findDecidingRevision(tx, source))
}

/** Says why a commit's revision has failed, which services were not rolled back, and whether the stack works again. */
export function explainRevision(tx: ReadTx, source: StackSource, revision: StoredRevision | undefined): string {
  const failure = revision && failureOfRevision(revision)
  const differences = isRollingBack(tx, source.id) ? [] : (findRunning(tx, source)?.differences ?? [])
  const stayed = differences.flatMap(({ service, commit }) => (commit && commit === revision?.commit ? service : []))
  const aftermath = findAftermath(tx, source.id)
  const sentences = [
    failure && describeRevisionFailure(withoutOutput(failure)),
    stayed.length > 0 && `The changes to ${listSome(stayed, namedMax)} are still in place.`,
    stayed.length > 0 && revision?.whyNotRolledBack,
    describeVerdict(source.id, aftermath && encodeAftermath(aftermath)),
  ]
  return sentences.filter(Boolean).join(' ')
}

function explainFailedStep({ failedStep }: SourceHead): string {
  const reasons = {
    fetch: 'Its files cannot be fetched.',
    render: 'Its Compose file is invalid, or names a file that cannot be read.',
    build: 'The build of an image has failed.',
    plan: 'The swarm has refused its changes.',
  }
  return failedStep ? reasons[failedStep] : ''
}
