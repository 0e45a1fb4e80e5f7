import type { Clock } from '#base/clock.js'
import { internal, kindOf, messageOf } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import type { DeployOrder } from '#model/stacks/checkout.js'
import type { SourceHead, StackSource } from '#model/stacks/stack-source.js'
import type { GitHost } from './git-host.js'
import type { Answer } from './poller.js'
import { mayDownload } from './requests.js'
import { holdOf } from '../stacks/rules/hold.js'
import { awaitsImageVerdict, sourceOf } from '../stacks/rules/source.js'
import type { ReadTx, Store, WriteTx } from '../store/store.js'

const failedBefore = 'the same change has failed or was rolled back before'

/** Whether the branch's commit has to be fetched. A commit that was refused gets another try only from a user. */
export function needsWork(tx: ReadTx, { id, head, request, answered }: StackSource, commit: string): boolean {
  if (head?.commit !== commit || head.state === 'deploying') return true
  if (head.state === 'held') return holdOf(tx, id) === undefined
  return request > answered && (head.state === 'failed' || head.state === 'waiting')
}

/** Fetches and renders the newest commit, deploys it if it changes the stack, and records the result. Throws what may pass. */
export async function deployCommit(
  { store, git, clock }: { store: Store; git: GitHost; clock: Clock },
  answer: Answer,
  signal: AbortSignal,
): Promise<void> {
  const { id: stack, settings, request } = answer.source
  const update = <T>(decide: (tx: WriteTx, source: StackSource) => T): Promise<T | undefined> =>
    store.update((tx) => {
      const source = sourceOf(tx, stack)
      return source && deepEqual(source.settings, settings) ? decide(tx, source) : undefined
    })
  const finish = (tx: WriteTx, source: StackSource, head: SourceHead): void =>
    tx.update('stackSource', { ...source, head, error: '', answered: request })
  const blank = { commit: answer.commit, subject: '', digest: '', message: '', planId: '', concerns: [] }
  let head: SourceHead = { ...blank, state: 'deploying' }
  try {
    await using checkout = await git.checkOut(
      { stack, settings, mayDownload: (host) => mayDownload(store.view(), stack, host) },
      signal,
    )
    // The branch may have moved since it was polled.
    answer.commit = checkout.commit
    head = { ...head, commit: checkout.commit, subject: checkout.subject }
    head = { ...head, digest: await checkout.render() }
    const order = await update((tx, source): DeployOrder | undefined => {
      const state = chooseState(tx, source, head.digest)
      if (state !== 'deploying') {
        finish(tx, source, { ...head, state, message: state === 'skipped' ? failedBefore : '' })
        return undefined
      }
      tx.update('stackSource', { ...source, head, error: '' })
      if (awaitsImageVerdict(tx, stack, clock.nowMs())) return undefined
      const { approval, applied } = source
      const approved = approval?.digest === head.digest ? approval.concerns : []
      return { approved, buildsAll: applied?.digest === '', isFirst: !applied }
    })
    if (!order) return
    const result = await checkout.deploy(order)
    await update((tx, source) => {
      if (result.state === 'applied' && source.head?.state === 'deploying')
        throw internal('the deployment has ended without its commit being recorded')
      // `sync --force` may have come since the deployment.
      if (source.head) finish(tx, source, { ...head, ...result })
    })
  } catch (thrown) {
    if (kindOf(thrown) !== 'invalid' || signal.aborted) throw thrown
    await update((tx, source) => {
      const isRendered = head.digest !== ''
      if (isRendered && source.applied?.digest === head.digest) finish(tx, source, { ...head, state: 'applied' })
      // A hold that came during the build says nothing about the commit.
      else if (isRendered && holdOf(tx, stack)) finish(tx, source, { ...head, state: 'held' })
      else finish(tx, source, { ...head, state: 'failed', message: messageOf(thrown) })
    })
  }
}

function chooseState(tx: ReadTx, { id, applied, failedDigests }: StackSource, digest: string): SourceHead['state'] {
  if (applied?.digest === digest) return 'applied'
  if (failedDigests.includes(digest)) return 'skipped'
  return holdOf(tx, id) ? 'held' : 'deploying'
}
