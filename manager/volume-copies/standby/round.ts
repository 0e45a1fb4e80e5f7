import { boundedMessageOf } from '#base/bounded-text.js'
import { delay } from '#base/clock.js'
import { errorCodeOf, kindOf, messageOf, StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { paceAfter } from '#model/data/copy-pace.js'
import { freezesKept, overrunHoldMs } from '#model/data/freezes.js'
import { stampField, type CopyStamp } from '#model/data/volume-stamp.js'
import {
  copyOverdueAtMs,
  goodCopyOf,
  type CopyPace,
  type StandbyCopy,
  type VolumeStandby,
} from '#model/data/volume-standby.js'
import type { StandbyReport, StandbyStep, VolumeMark } from '#model/data/volume-standby-steps.js'
import type { NodeId } from '#model/ids.js'
import { NodeState, nodeName } from '#model/node.js'
import { ask } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { findOtherHome } from './plan.js'
import { changeStandby, clearOverrun } from './records.js'
import type { WriteTx } from '../../store/store.js'
import { groupsOn, groupWith } from '../../data/moves/groups.js'
import { findFailoverOwner } from '../../data/moves/stack-standbys.js'
import type { StepDeps } from '../../data/moves/steps.js'
import { listCopyStamps } from '../../data/rules/copy-stamps.js'
import { lastCopyIdOf } from '../../data/rules/orderly-stops.js'

export interface RoundDeps extends Omit<StepDeps, 'allowImage'> {
  ids: IdSource
}

type Step<S = StandbyStep> = S extends unknown ? Omit<S, 'standbyId'> : never

/** Keeps a node that answers at once from being asked in a tight loop. */
const pollDelayMs = 20
/** The texts come from nodes. */
const textLengthMax = 2_000
const reportedPauseMaxMs = 24 * 3_600_000

export function errorFields(thrown: unknown): Pick<VolumeStandby, 'error' | 'errorCode'> {
  const errorCode = errorCodeOf(thrown)
  return { error: boundedMessageOf(thrown), ...(errorCode && { errorCode }) }
}

/** A step has failed on this node. */
export class StepError extends StatusError {
  constructor(
    readonly nodeId: string,
    name: string,
    thrown: unknown,
  ) {
    super(kindOf(thrown), `${name}: ${messageOf(thrown)}`, { errorCode: errorCodeOf(thrown) })
  }
}

/** Has the nodes make one copy, or clean up. It writes nothing once the signal is aborted. */
export class StandbyRound {
  constructor(
    private readonly deps: RoundDeps,
    private readonly record: VolumeStandby,
    private readonly signal: AbortSignal,
  ) {}

  /** After a freeze has run into its limit, the next waits long, unless the limit has changed or no container runs. */
  async isHeld(): Promise<boolean> {
    const { overrun, primaryId, everyMs } = this.record
    if (overrun?.primaryId !== primaryId) return false
    // The time may come from a leader whose clock was ahead.
    if (Math.abs(this.deps.clock.nowMs() - overrun.atMs) >= Math.max(everyMs, overrunHoldMs(overrun))) return false
    // A node that cannot answer cannot copy either, and its error must not hide the reason for the hold.
    const report = await this.inspectPrimary().catch(() => undefined)
    return report?.pauseMaxMs === undefined || (report.pauseMaxMs > 0 && report.pauseMaxMs === overrun.pauseMaxMs)
  }

  /** Makes a copy on the target, and records it with what `readError` then returns. Only then do older copies go. */
  async copy(waitMs: number, readError: () => string): Promise<void> {
    const { clock, ids } = this.deps
    const { id, primaryId, targetId, targetName, volumes } = this.record
    const roundId = ids.objectId()
    const startMs = clock.monotonicMs()
    const prepared = await this.prepare(roundId)
    const hostStopId = lastCopyIdOf(this.deps.store.view().get('node', primaryId))
    let captured: StandbyReport
    let received: StandbyReport
    let momentMs = clock.nowMs()
    let originals: VolumeMark[] = []
    try {
      const askedAtMs = clock.monotonicMs()
      const stamps = this.addKnownStamps(prepared.stamps)
      captured = await this.runStep(primaryId, { step: 'capture', roundId, volumes, targetId, stamps, ...this.kind })
      const afterMs = Math.max(0, Math.min(captured.afterMs ?? 0, clock.monotonicMs() - askedAtMs))
      // The primary reports a duration instead of a time, so that no two clocks are compared.
      momentMs = Math.floor(momentMs + afterMs)
      if (this.hasOtherCopies()) originals = (await this.inspectPrimary(prepared.stamps)).originals ?? []
      const { details } = captured
      const leave = (this.record.isDefault || this.isOfStack()) && { acceptsEmpty: true }
      received = await this.runStep(targetId, {
        step: 'receive',
        roundId,
        primaryId,
        afterMs,
        details,
        originals,
        ...leave,
      })
    } catch (thrown) {
      if (errorCodeOf(thrown) === 'pause-limit') await this.recordOverrun(thrown)
      throw thrown
    } finally {
      this.cleanUpPrimary({ step: 'release', roundId })
    }
    const mismatch = (captured.mismatch ?? received.mismatch)?.slice(0, textLengthMax)
    const last = {
      nodeId: targetId as NodeId,
      nodeName: targetName,
      volumes,
      momentMs,
      ...stampField(captured.stamp),
      ...(hostStopId !== undefined && { hostStopId }),
      freezes: this.addFreeze(momentMs, captured.pauseMs),
      pace: this.measurePace(waitMs, startMs, momentMs, captured),
      ...(mismatch && { mismatch }),
    }
    const notice = describeKept(targetName, received)
    await this.change((tx) => {
      clearOverrun(tx, id)
      changeStandby(tx, id, (record) => ({
        last,
        notice,
        error: readError(),
        isOverdue: clock.nowMs() >= copyOverdueAtMs({ ...record, last }),
      }))
    })
    for (const nodeId of this.record.holderIds)
      if (nodeId !== targetId)
        // The next round tries again.
        await this.discardOn(nodeId, originals).catch(() => undefined)
  }

  /** Has the standby node fetch a last copy from a primary that is cut off. That begins once its writers have stopped. */
  async takeLast(): Promise<void> {
    const { clock, ids } = this.deps
    const { id, primaryId, targetId, volumes } = this.record
    const roundId = ids.objectId()
    await this.runStep(targetId, { step: 'prepare', roundId })
    const [askedMs, askedAtMs] = [clock.nowMs(), clock.monotonicMs()]
    const step = {
      step: 'takeLast',
      roundId,
      primaryId,
      volumes,
      ...(this.isOfStack() && { acceptsEmpty: true }),
    } as const
    const { afterMs = 0, stamp } = await this.runStep(targetId, step)
    const momentMs = Math.floor(askedMs + Math.max(0, Math.min(afterMs, clock.monotonicMs() - askedAtMs)))
    await this.change((tx) =>
      changeStandby(tx, id, ({ last }) => {
        if (last?.nodeId !== targetId) return {}
        const { nodeId, nodeName: name, freezes, pace } = last
        return { last: { nodeId, nodeName: name, volumes, momentMs, ...stampField(stamp), freezes, pace } }
      }),
    )
  }

  /** Has the nodes give up their copies, and removes the record once all have. */
  async retire(): Promise<void> {
    const { id, primaryId, holderIds, volumes } = this.record
    const view = this.deps.store.view()
    // A task now uses the volumes together with others, whose record takes them over.
    const heir = volumes
      .flatMap((name) => view.standbysOfVolume(name))
      .find((other) => other.everyMs > 0 && other.primaryId === primaryId)
    if (heir && !heir.volumes.every((name) => goodCopyOf(heir)?.volumes.includes(name))) return
    const { originals = [], isLabelled } = view.get('node', primaryId) ? await this.inspectPrimary() : {}
    // After a move or a promotion, the new primary may not have reported its labels yet.
    if (isLabelled && !heir) return
    this.cleanUpPrimary({ step: 'forget' })
    for (const nodeId of holderIds) await this.discardOn(nodeId, originals)
    await this.change((tx) => {
      if (tx.get('volumeStandby', id)?.holderIds.length === 0) tx.remove('volumeStandby', id)
    })
  }

  /**
   * Only its age says whether a copy without stamps has writes that the primary lacks. If it is newer than the store knows,
   * the store may have gone back together with the primary, so that copy is kept aside.
   */
  private async prepare(roundId: string): Promise<StandbyReport> {
    const { targetId, last, everyMs, isDefault } = this.record
    const prepared = await this.runStep(targetId, { step: 'prepare', roundId, ...this.kind })
    if (prepared.stamps || last?.nodeId !== targetId || (last.stamp === undefined && !isDefault)) return prepared
    const askedMs = this.deps.clock.nowMs()
    const { copy } = await this.runStep(targetId, { step: 'describe' }).catch(
      async (thrown: unknown): Promise<StandbyReport> => {
        // A default copy may have given its room to other data.
        if (kindOf(thrown) === 'notFound') await this.forgetLast(targetId)
        else if (kindOf(thrown) !== 'conflict') throw thrown
        return { isDone: true }
      },
    )
    if (!copy || last.stamp === undefined || askedMs - copy.ageMs < last.momentMs + everyMs / 2) return prepared
    await this.forgetLast(targetId)
    await this.runStep(targetId, { step: 'discard', originals: [] })
    return this.runStep(targetId, { step: 'prepare', roundId, ...this.kind })
  }

  /** Call it before a node gives up its copy, so that the store never names a copy that is gone. */
  private forgetLast(nodeId: string): Promise<void> {
    return this.change((tx) => {
      const { last, ...record } = tx.get('volumeStandby', this.record.id) as VolumeStandby
      if (last?.nodeId === nodeId) tx.update('volumeStandby', record)
    })
  }

  private get kind(): Pick<VolumeStandby, 'isDefault'> {
    return this.record.isDefault ? { isDefault: true } : {}
  }

  /** Whether `x-failover` copies several volumes together. */
  private isOfStack(): boolean {
    const { primaryId, volumes } = this.record
    const view = this.deps.store.view()
    return volumes.length > 1 && findFailoverOwner(groupWith(groupsOn(view, primaryId), volumes)) !== undefined
  }

  /** Whether this round ends copies that it does not replace. Only they need an inspection, which walks the volumes. */
  private hasOtherCopies(): boolean {
    const { holderIds, targetId, volumes, last } = this.record
    return holderIds.some((id) => id !== targetId) || (last?.volumes ?? []).some((name) => !volumes.includes(name))
  }

  /** With the originals of the volumes that have moved to another node without the others. */
  private async inspectPrimary(held?: readonly CopyStamp[]): Promise<StandbyReport> {
    const { primaryId, volumes, last } = this.record
    const names = [...new Set([...volumes, ...(last?.volumes ?? [])])]
    const report = await this.runStep(primaryId, { step: 'inspect', volumes: names, stamps: this.addKnownStamps(held) })
    const originals = [...(report.originals ?? [])]
    for (const name of names) {
      const homeId = findOtherHome(this.deps.store.view(), primaryId, name)?.nodeId
      if (homeId === undefined || this.deps.store.view().get('node', homeId)?.status.state !== NodeState.ready) continue
      originals.push(...((await this.runStep(homeId, { step: 'inspect', volumes: [name] })).originals ?? []))
    }
    return { ...report, originals }
  }

  /** Both count, because the store may have gone back together with the primary, and the node's copy may lack stamps. */
  private addKnownStamps(held: readonly CopyStamp[] = []): CopyStamp[] {
    return [...held, ...listCopyStamps(this.deps.store.view(), this.record.primaryId, this.record.volumes)]
  }

  /** The freezes begin anew with another target, as after a promotion. */
  private addFreeze(momentMs: number, pauseMs = 0): StandbyCopy['freezes'] {
    const { last, targetId } = this.record
    const earlier = last?.nodeId === targetId ? last.freezes.recent : []
    const freeze = { momentMs, pauseMs: Math.max(0, Math.min(Math.round(pauseMs), reportedPauseMaxMs)) }
    return { recent: [...earlier, freeze].slice(-freezesKept) }
  }

  private measurePace(waitMs: number, startMs: number, momentMs: number, captured: StandbyReport): CopyPace {
    const { pauseMs = 0, busyShare } = captured
    const { clock } = this.deps
    const { last, targetId } = this.record
    const roundMs = clock.monotonicMs() - startMs
    const withinRound = (ms: number): number => Math.max(0, Math.min(ms, roundMs))
    const times = { roundMs, pauseMs: withinRound(pauseMs), lagMs: withinRound(clock.nowMs() - momentMs) }
    return paceAfter(last?.nodeId === targetId ? last.pace : undefined, { ...times, waitMs, busyShare })
  }

  private async recordOverrun(thrown: unknown): Promise<void> {
    const { id, primaryId, overrun: old } = this.record
    const { pauseMaxMs = 0 } = await this.inspectPrimary()
    const overrun = { primaryId, pauseMaxMs, atMs: this.deps.clock.nowMs(), count: (old?.count ?? 0) + 1 }
    await this.change((tx) => changeStandby(tx, id, () => ({ overrun, ...errorFields(thrown) })))
  }

  private async discardOn(nodeId: string, known: VolumeMark[]): Promise<void> {
    const { id } = this.record
    const node = this.deps.store.view().get('node', nodeId)
    if (node?.status.state !== NodeState.ready) return
    // Without originals, the node keeps its copy anyway.
    const { stamps } = known.length > 0 ? await this.runStep(nodeId, { step: 'inspect', volumes: [] }) : {}
    const originals = stamps ? ((await this.inspectPrimary(stamps)).originals ?? []) : known
    await this.forgetLast(nodeId)
    const notice = describeKept(nodeName(node), await this.runStep(nodeId, { step: 'discard', originals }))
    await this.change((tx) =>
      changeStandby(tx, id, ({ holderIds }) => ({
        holderIds: holderIds.filter((one) => one !== nodeId),
        ...(notice !== '' && { notice }),
      })),
    )
  }

  /** In the background, and also after an abort. If it is lost, the next round or the node's own limit does its work. */
  private cleanUpPrimary(step: Step): void {
    const question: StandbyStep = { standbyId: this.record.id, ...step }
    ask(this.deps, this.record.primaryId, questions.volumeStandby, question).catch(() => undefined)
  }

  /** Throws unless the record still asks for this work: the loop may not have seen its change yet. */
  private change(decide: (tx: WriteTx) => void): Promise<void> {
    return this.deps.store.update((tx) => {
      this.signal.throwIfAborted()
      const current = tx.get('volumeStandby', this.record.id)
      if (!current || workKeyOf(current) !== workKeyOf(this.record))
        throw new StatusError('unavailable', 'the standby copy has changed meanwhile')
      decide(tx)
    })
  }

  private async runStep(nodeId: string, step: Step): Promise<StandbyReport> {
    const { store, clock } = this.deps
    const question: StandbyStep = { standbyId: this.record.id, ...step }
    try {
      for (;;) {
        this.signal.throwIfAborted()
        const report = await ask(this.deps, nodeId, questions.volumeStandby, question, this.signal)
        if (report.isDone) return report
        await delay(clock, pollDelayMs, this.signal)
      }
    } catch (thrown) {
      const node = store.view().get('node', nodeId)
      throw new StepError(nodeId, node ? nodeName(node) : nodeId, thrown)
    }
  }
}

/** Work that was begun for a record is void once this changes. */
export function workKeyOf({ primaryId, targetId, volumes, everyMs, restoredAtMs }: VolumeStandby): string {
  return JSON.stringify([primaryId, targetId, volumes, everyMs > 0, restoredAtMs])
}

function describeKept(node: string, { kept = [] }: StandbyReport): string {
  const names = kept.join(', ').slice(0, textLengthMax)
  if (names === '') return ''
  return `${node} keeps its former standby copy as the volume ${names}, because it may have data that the live volume lacks. This happens if the volume was replaced, emptied or removed, or if its disk has gone back in time`
}
