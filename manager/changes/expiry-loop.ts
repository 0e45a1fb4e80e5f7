import { TimeLimit } from '#base/clock.js'
import { conflict, messageOf, unavailable } from '#base/errors.js'
import { asSentence } from '#base/sentence.js'
import type { Fault } from '#model/monitoring/problem.js'
import { NodeRole, nodeName } from '#model/node.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { emptyChangeRequest } from '#model/stacks/change-plan.js'
import { lifetimeMinMs, type StackLifetime } from '#model/stacks/stack-lifetime.js'
import type { ChangeDeps } from '../control/deps.js'
import { expiryOf, isExpirySuspended, listLifetimeChanges } from '../stacks/lifetime.js'
import { membersOf } from '../stacks/rules/members.js'
import { changeBytesMax } from '../stacks/record.js'
import { checkTurn } from '../stacks/rules/operations/turns.js'
import { sourceOf } from '../stacks/rules/source.js'
import { updateStackRow } from '../stacks/rules/stack-row.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import type { Steps } from '../store/steps.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import type { WriteTx } from '../store/store.js'
import { prepareDeployment, type Deployment } from './deployment.js'
import { writeChanges } from './write-changes.js'

export interface ExpiryDeps extends LoopDeps, ChangeDeps {}

/** Clocks may differ by this much, and a leader may miss an expiry by this much, before a clock counts as wrong. */
const toleranceMs = 10 * 60_000
/** The most time that a stack whose volumes stay gets if its expiry has passed while no leader was watching. */
const graceMaxMs = 24 * 3_600_000
/** How soon a clock that was set is noticed, and the longest pause after a failure. */
const checkPeriodMs = 3_600_000
const witnessesMax = 5

/** The stack as a whole, or with `nodeId` its volumes on one node. */
interface Job {
  stack: string
  expiresAtMs: number
  nodeId?: string
}

const keyOf = ({ stack, expiresAtMs, nodeId = '' }: Job): string => `${stack} ${expiresAtMs} ${nodeId}`

/**
 * Removes the stacks whose lifetime has ended, and then their volumes if the lifetime says so. It deletes data, so no single
 * clock decides: the time that was left when this leader first saw it must have passed on its monotonic clock, and the
 * other nodes must agree on the date. A clock that jumps can only give a stack more time.
 */
class Expiries implements LoopHandler {
  readonly name = 'stack lifetimes'
  readonly ignoresTasks = true
  /** When each stored expiry is due on the monotonic clock, by the keys of jobs. */
  private dueAtMs = new Map<string, number>()
  /** The nodes that have removed a stack's volumes, and why other jobs have failed, by the keys of jobs. */
  private readonly cleared = new Set<string>()
  private readonly errors = new Map<string, string>()
  private faults: Fault[] = []
  private readonly jobs: Jobs<Job>
  private isDue = false

  constructor(
    private readonly deps: ExpiryDeps,
    private readonly loop: Loop,
  ) {
    this.jobs = loop.jobs<Job>({
      atOnce: 16,
      run: (job, signal) =>
        job.nodeId === undefined ? this.removeStack(job, signal) : this.removeVolumes(job, job.nodeId, signal),
      onFailure: (job, thrown) => void this.errors.set(keyOf(job), messageOf(thrown)),
      pauseMs: (failures) => Math.min(checkPeriodMs, 5_000 * 2 ** failures),
      onEnd: () => (this.isDue = true),
    })
  }

  reset(): void {
    this.isDue = true
  }

  observe({ table, action }: StoreChange): void {
    if (table === 'stackSource' && action !== 'update') this.isDue = true
    if (table === 'stackGrants' || table === 'cluster' || (table === 'node' && this.loop.hasTimer('check')))
      this.isDue = true
  }

  listFaults(): Fault[] {
    return this.faults
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    await this.updateEmptyStacks()
    const view = this.deps.store.view()
    const before = this.dueAtMs
    this.dueAtMs = new Map()
    this.loop.cancelTimer('check')
    const wanted: Job[] = []
    for (const { id: stack, lifetime } of view.list('stackGrants')) {
      if (!lifetime || lifetime.durationMs === 0 || isExpirySuspended(view, stack)) continue
      const job = { stack, expiresAtMs: lifetime.expiresAtMs }
      this.scheduleCheck(checkPeriodMs)
      if (lifetime.hasEnded) wanted.push(...(await this.listUncleared(job, lifetime)))
      else if (await this.hasRunOut(job, lifetime, before.get(keyOf(job)))) wanted.push(job)
    }
    const keys = new Set(wanted.map(keyOf))
    this.jobs.cancelWhere((_, key) => !keys.has(key))
    for (const key of this.errors.keys()) if (!keys.has(key)) this.errors.delete(key)
    if (wanted.length === 0) this.cleared.clear()
    this.faults = wanted.flatMap((job) => this.startOrExplain(job))
  }

  private async updateEmptyStacks(): Promise<void> {
    const { store, clock } = this.deps
    if (listLifetimeChanges(store.view(), clock.nowMs()).length === 0) return
    await store.update((tx) => {
      for (const [stack, lifetime] of listLifetimeChanges(tx, clock.nowMs())) updateStackRow(tx, stack, { lifetime })
    }, changeBytesMax)
  }

  private scheduleCheck(delayMs: number): void {
    this.loop.wakeWithin('check', delayMs, () => (this.isDue = true))
  }

  /** Also moves a stored expiry that a wrong clock has put into the past, or too far into the future. */
  private async hasRunOut(job: Job, lifetime: StackLifetime, dueAtMs: number | undefined): Promise<boolean> {
    const { durationMs, removesVolumes } = lifetime
    const { clock } = this.deps
    const [nowMs, monotonicMs] = [clock.nowMs(), clock.monotonicMs()]
    const storedLeftMs = job.expiresAtMs - nowMs
    // A host that has just started may have a wrong clock, and no other node to contradict it.
    const graceMs = removesVolumes ? durationMs : Math.min(durationMs, graceMaxMs)
    const firstLeftMs = storedLeftMs < -toleranceMs ? graceMs : lifetimeMinMs
    const watchedLeftMs = dueAtMs === undefined ? firstLeftMs : dueAtMs - monotonicMs
    const leftMs = Math.max(watchedLeftMs, Math.min(storedLeftMs, durationMs))
    this.dueAtMs.set(keyOf(job), monotonicMs + leftMs)
    if (leftMs <= 0) return true
    this.scheduleCheck(Math.ceil(leftMs))
    if (Math.abs(leftMs - storedLeftMs) > toleranceMs)
      await this.changeLifetime(job, (old) => ({ ...old, expiresAtMs: nowMs + leftMs }))
    return false
  }

  /** Every node is asked, because only the node knows a volume's owner. The record goes once all have answered. */
  private async listUncleared(job: Job, { removesVolumes }: StackLifetime): Promise<Job[]> {
    const nodes = removesVolumes ? this.deps.store.view().list('node') : []
    const left = nodes.map(({ id }) => ({ ...job, nodeId: id })).filter((one) => !this.cleared.has(keyOf(one)))
    if (left.length === 0) await this.changeLifetime(job, () => undefined)
    return left
  }

  /** Does nothing if a deployment has renewed the lifetime meanwhile. */
  private changeLifetime({ stack, expiresAtMs }: Job, change: (old: StackLifetime) => StackLifetime | undefined) {
    return this.deps.store.update((tx) => {
      const old = tx.get('stackGrants', stack)?.lifetime
      if (old?.expiresAtMs === expiresAtMs) updateStackRow(tx, stack, { lifetime: change(old) })
    })
  }

  private startOrExplain(job: Job): Fault[] {
    const { stack, nodeId } = job
    const node = this.deps.store.view().get('node', nodeId ?? '')
    const host = node && nodeName(node)
    const isAway = nodeId !== undefined && !canAnswer(node)
    if (!isAway) this.jobs.start(keyOf(job), job)
    // The containers of a removed service may need their grace period.
    const error = this.jobs.failuresOf(keyOf(job)) > 1 ? this.errors.get(keyOf(job)) : undefined
    if (!isAway && error === undefined) return []
    const what = host === undefined ? 'was not removed' : `may still have volumes on ${host}`
    const message = `Stack ${stack} has expired, but ${what}. ${asSentence(error ?? 'the node is down')}`
    const subject = { kind: 'stack', id: stack, name: stack } as const
    return [{ code: 'expiry-unfinished', subject, key: nodeId ?? '', level: 'warning', message }]
  }

  private async removeStack(job: Job, signal: AbortSignal): Promise<void> {
    if ((await this.readAgreedTimeMs(signal)) < job.expiresAtMs - toleranceMs)
      throw conflict("the leader's clock is ahead of those of the other nodes")
    const deployment = await prepareDeployment(this.deps, { ...emptyChangeRequest(), stack: job.stack, prune: true })
    const isRemoved = await this.deps.store.update((tx) => this.writeRemoval(tx, job, deployment), changeBytesMax)
    if (isRemoved) this.deps.log.info('removed a stack whose lifetime has ended', { stack: job.stack })
  }

  /** The median of this host's clock and some others, and of two the earlier. */
  private async readAgreedTimeMs(signal: AbortSignal): Promise<number> {
    const { store, clock } = this.deps
    const witnesses = store
      .view()
      .list('node')
      .filter((node) => canAnswer(node))
      .sort((a, b) => Number(b.spec.role === NodeRole.manager) - Number(a.spec.role === NodeRole.manager))
      .slice(0, witnessesMax)
    using limit = new TimeLimit(clock, 5_000, () => unavailable('the node does not tell its time'), signal)
    const answers = await Promise.allSettled(
      witnesses.map(({ id }) => ask(this.deps, id, questions.clock, undefined, limit.signal)),
    )
    const timesMs = answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : [])).sort((a, b) => a - b)
    return timesMs[Math.floor((timesMs.length - 1) / 2)] ?? clock.nowMs()
  }

  /** It is a deployment of nothing with `prune`, so what other stacks use stays, as do the keys of backups. */
  private *writeRemoval(tx: WriteTx, { stack, expiresAtMs }: Job, deployment: Deployment): Steps<boolean> {
    const lifetime = tx.get('stackGrants', stack)?.lifetime
    if (!lifetime || expiryOf(tx, stack)?.atMs !== expiresAtMs) return false
    checkTurn(tx, 'expiry', { stack })
    const origin = { actor: { kind: 'loop', name: 'lifetimes' } as const, nowMs: this.deps.clock.nowMs() }
    if (membersOf(tx, stack, 'service').length > 0) {
      const { errors } = yield* writeChanges(tx, deployment, this.deps, origin)
      if (errors.length > 0) throw conflict(errors.join('; '))
    }
    // A network that another stack uses stays, and with it the stack would go on following.
    if (sourceOf(tx, stack)) tx.remove('stackSource', stack)
    const ended = lifetime.removesVolumes ? { ...lifetime, hasEnded: true } : undefined
    updateStackRow(tx, stack, { lifetime: ended, hasDefaults: undefined })
    return true
  }

  /** The node keeps a volume that a service of any stack mounts, and that volume then stays for good. */
  private async removeVolumes(job: Job, nodeId: string, signal: AbortSignal): Promise<void> {
    const results = await ask(this.deps, nodeId, questions.removeStackVolumes, job.stack, signal)
    for (const result of results) {
      const { name, error } = result
      const fields = { stack: job.stack, volume: name, node: nodeId }
      if (error === '') this.deps.log.info('removed a volume of an expired stack', fields)
      else if (result.isNeeded) this.deps.log.info('kept a volume of an expired stack for a service', fields)
    }
    const failed = results.find((result) => result.error !== '' && !result.isNeeded)
    if (failed) throw conflict(`volume ${failed.name} cannot be removed: ${failed.error}`)
    this.cleared.add(keyOf(job))
  }
}

/** The loop that removes expired stacks. Start it while leading. */
export function expiryLoop(deps: ExpiryDeps): StoreLoop<ExpiryDeps> {
  return new StoreLoop(deps, Expiries)
}
