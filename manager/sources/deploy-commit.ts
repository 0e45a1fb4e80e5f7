import { internal, kindOf, messageOf } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import type { DeployOrder } from '#model/stacks/checkout.js'
import { runningBuildOf } from '#model/stacks/source-build.js'
import { shortCommit, type SourceHead, type StackSource } from '#model/stacks/stack-source.js'
import { findDeploymentBlocker } from '../stacks/rules/operations/turns.js'
import type { BuildLogs, BuildLogWriter } from './build-logs.js'
import { addBuild, endBuild } from './builds.js'
import { BuildFailure, type Checkout, type CheckoutRequest, type GitHost } from './git-host.js'
import type { Answer } from './poller.js'
import { mayDownload } from './requests.js'
import { hasDefaults } from '../stacks/rules/defaults.js'
import { holdOf } from '../stacks/rules/hold.js'
import { sourceOf } from '../stacks/rules/source.js'
import type { LoopDeps } from '../store/store-loop.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { explainOlderNodes } from '../store/releases.js'

const failedBefore = 'the same change has failed or was rolled back before'

/** Whether the branch's commit has to be fetched. A commit that was refused gets another try only from a user. */
export function needsWork(tx: ReadTx, { id, head, request, answered }: StackSource, commit: string): boolean {
  if (head?.commit !== commit || head.state === 'deploying') return true
  if (head.state === 'held') return holdOf(tx, id) === undefined
  return request > answered && (head.state === 'failed' || head.state === 'waiting')
}

export interface DeployDeps extends Pick<LoopDeps, 'store' | 'clock' | 'ids'> {
  git: GitHost
  buildLogs?: BuildLogs | undefined
}

/** The work on the newest commit of one stack. */
export interface Deployment extends Pick<Answer, 'source' | 'commit'> {
  /** The poll that has started it. */
  polled: Answer
  hasBegun?: boolean
  /** Set once the commit is rendered. */
  digest?: string
  /** Set once the store lists its build. */
  buildId?: string
  /** The last newer commit that does not end this work. */
  passedCommit?: string
}

export function checkoutRequestOf({ store }: DeployDeps, source: StackSource, polledCommit: string): CheckoutRequest {
  const { id: stack, settings } = source
  return {
    stack,
    settings,
    polledCommit,
    hasDefaults: hasDefaults(store.view(), stack),
    mayDownload: (host) => mayDownload(store.view(), stack, host),
  }
}

export function checkOutNewest(
  deps: DeployDeps,
  { source, commit }: Deployment,
  signal: AbortSignal,
): Promise<Checkout> {
  return deps.git.checkOut(checkoutRequestOf(deps, source, commit), signal)
}

/** Fetches and renders the newest commit, deploys it if it changes the stack, and records the result. Throws temporary errors. */
export async function deployCommit(deps: DeployDeps, job: Deployment, signal: AbortSignal): Promise<void> {
  const { store, clock, buildLogs } = deps
  const { id: stack, settings, request } = job.source
  const id = deps.ids.hexId().slice(0, 12)
  const startedAtMs = clock.nowMs()
  job.hasBegun = true
  const update = <T>(decide: (tx: WriteTx, source: StackSource) => T): Promise<T | undefined> =>
    store.update((tx) => {
      const source = sourceOf(tx, stack)
      if (signal.aborted || !source || !deepEqual(source.settings, settings)) return undefined
      return job.buildId === undefined || runningBuildOf(source)?.id === id ? decide(tx, source) : undefined
    })
  const blank = { commit: job.commit, subject: '', digest: '', message: '', planId: '', concerns: [] }
  let head: SourceHead = { ...blank, state: 'deploying' }
  const withBuild = (source: StackSource): StackSource => {
    const build = { id, nodeId: buildLogs?.nodeId ?? '', commit: head.commit, subject: head.subject, startedAtMs }
    return addBuild(source, { ...build, result: 'running', reason: '' })
  }
  const withResult = (source: StackSource, result: 'succeeded' | 'failed'): StackSource =>
    endBuild(source, { result, reason: '' }, clock.nowMs())
  const finish = (tx: WriteTx, source: StackSource, end: Partial<SourceHead>): void =>
    tx.update('stackSource', { ...source, head: { ...head, ...end }, error: '', answered: request })
  const mustWait = (tx: ReadTx): boolean =>
    findDeploymentBlocker(tx, 'followed-commit', stack, clock.nowMs()) !== undefined ||
    explainOlderNodes(tx) !== undefined
  let step: NonNullable<SourceHead['failedStep']> = 'fetch'
  let log: BuildLogWriter | undefined
  const openLog = (): void => {
    job.buildId = id
    log = buildLogs?.open(id)
  }
  try {
    await using checkout = await checkOutNewest(deps, job, signal)
    // The branch may have moved since it was polled.
    job.commit = job.polled.commit = checkout.commit
    head = { ...head, commit: checkout.commit, subject: checkout.subject }
    step = 'render'
    head = { ...head, ...(await checkout.render()) }
    job.digest = head.digest
    step = 'plan'
    const order = await update((tx, source): DeployOrder | undefined => {
      const state = chooseState(tx, source, head.digest)
      if (state !== 'deploying') {
        finish(tx, source, { state, message: state === 'skipped' ? failedBefore : '' })
        return undefined
      }
      const waits = mustWait(tx)
      tx.update('stackSource', { ...(waits ? source : withBuild(source)), head, error: '' })
      if (waits) return undefined
      const { approval, applied } = source
      const approved = approval?.digest === head.digest ? approval.concerns : []
      return { approved, buildsAll: applied?.digest === '', isFirst: !applied }
    })
    if (!order) return
    openLog()
    const result = await checkout.deploy(order, (lines) => log?.append(lines))
    log?.setMessage(result.message)
    await update((tx, source) => {
      if (result.state === 'applied' && source.head?.state === 'deploying')
        throw internal('the deployment has ended without its commit being recorded')
      // `sync --force` may have come since the deployment.
      if (source.head) finish(tx, withResult(source, 'succeeded'), result)
      else tx.update('stackSource', withResult(source, 'succeeded'))
    })
  } catch (thrown) {
    if (signal.aborted) throw thrown
    const isLasting = kindOf(thrown) === 'invalid'
    const failedStep = thrown instanceof BuildFailure ? 'build' : step
    // A commit that cannot be fetched or rendered is listed too.
    if (isLasting && job.buildId === undefined) {
      const isListed = await update((tx, source) => {
        tx.update('stackSource', withBuild(source))
        return true
      })
      if (isListed) openLog()
    }
    log?.setMessage(messageOf(thrown))
    if (job.buildId !== undefined)
      await update((tx, source) => {
        const isRendered = head.digest !== ''
        const isApplied = isRendered && source.applied?.digest === head.digest
        const ended = withResult(source, isApplied ? 'succeeded' : 'failed')
        const hint = failedStep === 'build' ? `\n${describeLogCommand(stack, head.commit)}` : ''
        if (isApplied && isLasting) finish(tx, ended, { state: 'applied' })
        else if (!isLasting) tx.update('stackSource', ended)
        // A hold that came during the build says nothing about the commit.
        else if (isRendered && holdOf(tx, stack)) finish(tx, ended, { state: 'held' })
        // Nor does a restore or an upgrade. The commit is tried again afterwards.
        else if (isRendered && mustWait(tx)) tx.update('stackSource', ended)
        else finish(tx, ended, { state: 'failed', failedStep, message: messageOf(thrown) + hint })
      })
    if (!isLasting) throw thrown
  } finally {
    log?.[Symbol.dispose]()
  }
}

function describeLogCommand(stack: string, commit: string): string {
  return `See the whole log with "skep stack build-log ${stack} ${shortCommit(commit)}".`
}

function chooseState(tx: ReadTx, { id, applied, failedDigests }: StackSource, digest: string): SourceHead['state'] {
  if (applied?.digest === digest) return 'applied'
  if (failedDigests.includes(digest)) return 'skipped'
  return holdOf(tx, id) ? 'held' : 'deploying'
}
