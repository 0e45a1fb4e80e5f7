import { conflict, kindOf, messageOf } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import { UpdateState } from '#model/service.js'
import { emptyChangeRequest, type ChangePlan, type ChangeRequest } from '#model/stacks/change-plan.js'
import type { Stack } from '#model/stacks/stack-record.js'
import type { ChangeDeps } from '../control/deps.js'
import { isSameRevision, membersOf } from '../stacks/rules/members.js'
import { objectsAt } from '../stacks/rules/stack-entries.js'
import { findFailedRevision, type FailedRevision } from '../stacks/rules/undo.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { applyChanges } from './apply.js'
import { planChanges } from './plan.js'
import { describeObstacles, listFailedMigrations, listObstacles, refusalOf, type Obstacle } from './undo-obstacles.js'

export interface UndoDeps extends LoopDeps, ChangeDeps {}

const pauseMaxMs = 15 * 60_000

const keyOf = ({ stack, number }: FailedRevision): string => `${stack} ${number}`
const actorOf = ({ stack }: FailedRevision): Actor => ({ kind: 'follower', name: 'rollback', stack })

/**
 * Rolls back a commit or digest that has failed, because nobody watches its deployment. It does nothing that a plan would
 * ask a person about. If the stack's rollback has such a step, only the services whose own update has failed go back.
 * After a failed migration, all services go back that have no such step.
 */
class Undoer implements LoopHandler {
  readonly name = 'rollbacks of following'
  readonly ignoresTasks = true
  /** By stack, until they are dealt with. */
  private readonly failures = new Map<string, FailedRevision>()
  private readonly jobs: Jobs<FailedRevision>

  constructor(
    private readonly deps: UndoDeps,
    loop: Loop,
  ) {
    this.jobs = loop.jobs<FailedRevision>({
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
    const failure = findFailedRevision(stack)
    if (failure) this.failures.set(stack.id, failure)
  }

  private async undo(failure: FailedRevision): Promise<void> {
    const { stack, target } = failure
    const view = this.deps.store.view()
    let why = 'No earlier revision has worked.'
    if (target !== undefined) {
      if (hasSpecsOf(view, stack, target)) return this.giveUp(failure, '')
      const whole = { ...emptyChangeRequest(), stack, rollbackTo: target }
      const obstacles = await this.tryApply(failure, whole)
      if (obstacles.length === 0) return
      why = describeObstacles(obstacles)
      const keptServices = obstacles.flatMap(({ service }) => service ?? [])
      // New code must not stay on a database that lacks its migration.
      if (keptServices.length > 0 && listFailedMigrations(view, failure).length > 0)
        if ((await this.tryApply(failure, { ...whole, keptServices }, why)).length === 0) return
    }
    const specs: ChangeRequest['services'] = []
    for (const { spec, updateStatus } of membersOf(view, stack, 'service')) {
      if (updateStatus?.state !== UpdateState.paused) continue
      if ((await this.plan(failure, rollbackOf([spec]))).obstacles.length === 0) specs.push(spec)
    }
    const whyOnlyThese = `${why} So only services whose own update has failed were rolled back.`
    if (specs.length === 0 || (await this.tryApply(failure, rollbackOf(specs), whyOnlyThese)).length > 0)
      await this.giveUp(failure, why)
  }

  /** Returns why the request needs a person, if it does. `why` is given for a rollback that leaves services out. */
  private async tryApply(failure: FailedRevision, request: ChangeRequest, why?: string): Promise<Obstacle[]> {
    const { plan, obstacles } = await this.plan(failure, request)
    if (!plan || obstacles.length > 0) return obstacles
    // The plan's id protects against changes from the plan on. This covers the time in which the plan was made.
    const stored = this.deps.store.view().get('stack', failure.stack)
    if (!stored || findFailedRevision(stored)?.number !== failure.number) return []
    if (plan.changes.length === 0) await this.giveUp(failure, why ?? '')
    else {
      const record = (tx: WriteTx): void => recordDecision(tx, failure, why)
      const { errors } = await applyChanges(this.deps, request, plan.id, actorOf(failure), record)
      if (errors.length > 0) throw conflict(errors.join('\n'))
    }
    return []
  }

  private async plan(
    failure: FailedRevision,
    request: ChangeRequest,
  ): Promise<{ plan?: ChangePlan; obstacles: Obstacle[] }> {
    const { store, images, log } = this.deps
    let errors: string[]
    try {
      const plan = await planChanges(this.deps, request, actorOf(failure))
      if (plan.errors.length === 0) return { plan, obstacles: listObstacles(store.view(), failure, plan) }
      // A new leader has yet to hear which nodes have the earlier build.
      if (!images.isComplete) throw conflict(plan.errors.join('\n'))
      errors = plan.errors
    } catch (thrown) {
      if (kindOf(thrown) !== 'forbidden') throw thrown
      errors = [messageOf(thrown)]
    }
    log.info('a rollback of a followed stack was refused', { stack: failure.stack, errors: errors.join('; ') })
    return { obstacles: [refusalOf(failure)] }
  }

  private async giveUp(failure: FailedRevision, why: string): Promise<void> {
    await this.deps.store.update((tx) => recordDecision(tx, failure, why))
  }
}

function recordDecision(tx: WriteTx, { stack: name, number }: FailedRevision, why: string | undefined): void {
  const stack = tx.get('stack', name)
  const at = stack?.revisions.findIndex((one) => one.number === number) ?? -1
  const failed = stack?.revisions[at]
  if (!stack || !failed || failed.whyNotRolledBack === why) return
  const { whyNotRolledBack: _, ...revision } = failed
  const decided = why === undefined ? revision : { ...revision, whyNotRolledBack: why }
  tx.update('stack', { ...stack, revisions: stack.revisions.with(at, decided) })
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

/** The loop that rolls back what following has deployed, if it fails. Start it while leading. */
export function undoLoop(deps: UndoDeps): StoreLoop<UndoDeps> {
  return new StoreLoop(deps, Undoer)
}
