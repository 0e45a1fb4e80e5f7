import { conflict, kindOf, messageOf } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { FailureAction, UpdateState } from '#model/service.js'
import { emptyChangeRequest, encodeChangePlan, type ChangePlan, type ChangeRequest } from '#model/stacks/change-plan.js'
import { listConcerns } from '#model/stacks/checkout.js'
import type { Stack } from '#model/stacks/stack-record.js'
import type { ChangeDeps } from '../control/deps.js'
import { isSameRevision, membersOf } from '../stacks/members.js'
import { hasCompleted } from '../stacks/retention.js'
import { objectsAt } from '../stacks/rules/stack-entries.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import type { ReadTx } from '../store/store.js'
import { applyChanges } from './apply.js'
import { planChanges } from './plan.js'

export interface UndoDeps extends LoopDeps, ChangeDeps {}

/** The newest revision of a stack, which following has made, and which has not worked. */
interface Failure {
  stack: string
  number: number
  /** The revision to go back to. Following never undoes what a person has done, even if that has failed too. */
  target: number | undefined
}

const pauseMaxMs = 15 * 60_000

const keyOf = ({ stack, number }: Failure): string => `${stack} ${number}`
const actorOf = ({ stack }: Failure): Actor => ({ kind: 'follower', name: 'rollback', stack })

/**
 * Rolls back a commit or digest that has failed, because nobody watches its deployment. It does nothing that a plan would
 * ask a person about. If the stack's rollback has such a step, only the services whose own update has failed go back.
 */
class Undoer implements LoopHandler {
  readonly name = 'rollbacks of following'
  readonly ignoresTasks = true
  /** By stack, until they are dealt with. */
  private readonly failures = new Map<string, Failure>()
  private readonly jobs: Jobs<Failure>

  constructor(
    private readonly deps: UndoDeps,
    loop: Loop,
  ) {
    this.jobs = loop.jobs<Failure>({
      atOnce: 4,
      run: async (failure) => {
        await this.undo(failure)
        if (this.failures.get(failure.stack) === failure) this.failures.delete(failure.stack)
      },
      onFailure: ({ stack }, err) => deps.log.warn('cannot roll back a followed stack yet', { stack, err }),
      pauseMs: (failures) => Math.min(pauseMaxMs, 1_000 * 2 ** failures),
    })
  }

  reset(tx: ReadTx): void {
    this.failures.clear()
    for (const stack of tx.list('stack')) this.note(stack)
  }

  observe(change: StoreChange): void {
    if (change.table !== 'stack') return
    this.failures.delete(change.object.id)
    if (change.action !== 'remove') this.note(change.object)
  }

  async run(): Promise<void> {
    this.jobs.cancelWhere((job) => this.failures.get(job.stack)?.number !== job.number)
    for (const failure of this.failures.values()) this.jobs.start(keyOf(failure), failure)
  }

  private note(stack: Stack): void {
    const failure = findFailure(stack)
    if (failure) this.failures.set(stack.id, failure)
  }

  private async undo(failure: Failure): Promise<void> {
    const { stack, target } = failure
    const view = this.deps.store.view()
    if (target !== undefined) {
      if (hasSpecsOf(view, stack, target)) return
      if (await this.tryApply(failure, { ...emptyChangeRequest(), stack, rollbackTo: target })) return
    }
    const specs: ChangeRequest['services'] = []
    for (const { spec, updateStatus } of membersOf(view, stack, 'service'))
      if (updateStatus?.state === UpdateState.paused && (await this.plan(failure, rollbackOf([spec])))) specs.push(spec)
    if (specs.length > 0) await this.tryApply(failure, rollbackOf(specs))
  }

  /** False if the request needs a person. */
  private async tryApply(failure: Failure, request: ChangeRequest): Promise<boolean> {
    const plan = await this.plan(failure, request)
    if (!plan) return false
    // The plan's id protects against changes from the plan on. This covers the time in which the plan was made.
    const stored = this.deps.store.view().get('stack', failure.stack)
    if (plan.changes.length === 0 || !stored || findFailure(stored)?.number !== failure.number) return true
    const { errors } = await applyChanges(this.deps, request, plan.id, actorOf(failure))
    if (errors.length > 0) throw conflict(errors.join('\n'))
    return true
  }

  /** Undefined if the request needs a person. */
  private async plan(failure: Failure, request: ChangeRequest): Promise<ChangePlan | undefined> {
    const { store, images, log } = this.deps
    let reasons: string[]
    try {
      const plan = await planChanges(this.deps, request, actorOf(failure))
      // A new leader has yet to hear which nodes have the earlier build.
      if (plan.errors.length > 0 && !images.isComplete) throw conflict(plan.errors.join('\n'))
      reasons = [
        ...plan.errors,
        ...listConcerns(encodeChangePlan(plan)),
        ...listWithVolumes(plan),
        ...listContinuing(store.view(), plan),
      ]
      if (reasons.length === 0) return plan
    } catch (thrown) {
      if (kindOf(thrown) !== 'forbidden') throw thrown
      reasons = [messageOf(thrown)]
    }
    log.info('left a rollback of a followed stack to a person', { stack: failure.stack, reasons: reasons.join('; ') })
    return undefined
  }
}

function findFailure({ id, revisions }: Stack): Failure | undefined {
  const last = revisions.at(-1)
  if (last?.actor.kind !== 'follower' || last.actor.name === 'rollback') return undefined
  if (last.hasWorked || (last.outcome !== 'failed' && last.outcome !== 'rolled_back')) return undefined
  const target = revisions.findLast((one) => hasCompleted(one) || one.actor.kind !== 'follower')
  return { stack: id, number: last.number, target: target?.number }
}

/** True if the services have gone back by their own failure action. */
function hasSpecsOf(tx: ReadTx, stack: string, revision: number): boolean {
  const wanted = objectsAt(tx, stack, 'service', revision)
  const present = membersOf(tx, stack, 'service')
  return (
    present.length === wanted.size && present.every(({ spec }) => isSameRevision(spec, wanted.get(spec.name)?.service))
  )
}

function rollbackOf(services: ChangeRequest['services']): ChangeRequest {
  return { ...emptyChangeRequest(), services, rolledBackServices: services.map(({ name }) => name) }
}

/** The failed version may have changed the data, so that the earlier one would damage it. */
function listWithVolumes({ changes }: ChangePlan): string[] {
  return changes.flatMap(({ name, hasVolumes }) => (hasVolumes ? `${name} has volumes` : []))
}

/** The user wants these services to keep a version that fails. */
function listContinuing(tx: ReadTx, { changes }: ChangePlan): string[] {
  return changes.flatMap(({ kind, name }) =>
    kind === 'service' && tx.byName('service', name)?.spec.update?.failureAction === FailureAction.continue
      ? `${name} has the failure action continue`
      : [],
  )
}

/** The loop that rolls back what following has deployed, if it fails. Start it while leading. */
export function undoLoop(deps: UndoDeps): StoreLoop<UndoDeps> {
  return new StoreLoop(deps, Undoer)
}
