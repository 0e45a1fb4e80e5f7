import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { withTimeout } from '#base/clock.js'
import { invalid, kindOf, StatusError, unavailable } from '#base/errors.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import { versionText } from '#engine/volume/capture/send-copy.js'
import { NoRoomError } from '#engine/volume/room.js'
import { checkVolumeName } from '#engine/volume/volume-record.js'
import { YieldingCopies, type Yielding } from '#engine/volume/yielding-copies.js'
import { stepAnswerWithinMs } from '#model/data/volume-move-steps.js'
import type { StandbyReport, StandbyStep } from '#model/data/volume-standby-steps.js'
import { count, flag, fraction, listOf, mapOf, shape, text } from '#model/schema/json-check.js'
import { answerWaitMaxMs } from '#model/questions/question.js'
import type { PeerCall } from '#wire/peer/peers.js'
import { LastMoments, withLastMoment } from './last-moments.js'
import { StandbyCopies, standbyFolder } from './standby-copies.js'
import {
  lastMomentService,
  momentService,
  originalsService,
  type CopyDetails,
  type StandbyDeps,
} from './standby-deps.js'
import { StandbySource } from './standby-source.js'

const copyDetails = listOf(
  shape<Partial<CopyDetails>>({
    name: text,
    labels: mapOf(text),
    createdMs: fraction,
    isEmpty: flag,
    bytes: count,
    inodes: count,
    version: versionText,
    isFullyCompared: flag,
    stamp: text,
    replacedMs: listOf(fraction),
  }),
)

/** A dead host is asked only so often whether its copies may go, because all other kept data waits for its answer. */
const silenceRestMs = 120_000

type Result = Omit<StandbyReport, 'isDone'>

/** A step that runs, or whose result the leader has not fetched. */
interface Job {
  key: string
  cancel: AbortController
  done: Promise<Result>
}

/** This node's part in standby copies, as a primary and as a standby: runs the leader's steps. */
export class NodeStandbys {
  private readonly source: StandbySource
  /** These two are by the id of the record. A step ends the one before it. */
  private readonly jobs = new Map<string, Job>()
  private readonly copies = new Map<string, StandbyCopies>()
  private readonly turns = new KeyedSequencer()
  private readonly yielding: YieldingCopies
  /** When each primary last gave no answer, on the monotonic clock. */
  private readonly silences = new Map<string, number>()

  constructor(private readonly deps: StandbyDeps) {
    this.source = new StandbySource(deps)
    deps.peers.serve(momentService, (call) => this.source.serve(call))
    deps.peers.serve(originalsService, (call) => this.source.confirmOriginals(call))
    const last = new LastMoments(deps, this.source, (step) => this.runStep(step))
    deps.peers.serve(
      lastMomentService,
      Object.assign((call: PeerCall) => last.serve(call), { checksCaller: true }),
    )
    this.yielding = new YieldingCopies(deps, () => this.listYielding())
  }

  begin(): void {
    for (const { key } of this.deps.records.list()) this.copiesOf(key)
    this.yielding.start()
  }

  /** Stops all copying. The copies stay for the next daemon. */
  async end(): Promise<void> {
    this.yielding.stop()
    const jobs = [...this.jobs.values()]
    this.jobs.clear()
    for (const job of jobs) job.cancel.abort(unavailable('the node is stopping'))
    await Promise.allSettled(jobs.map((job) => job.done))
    await this.source.releaseAll()
  }

  /** For a node that has left its swarm. It cannot know whether its copies are the only ones, so they are kept aside. */
  async clear(): Promise<void> {
    await this.end()
    const { records, volumes } = this.deps
    // A first copy has no record until it is complete.
    const root = join(volumes.root, standbyFolder)
    const folders = (await readdir(root).catch(() => [])).filter((id) => volumes.mayBeLeftover(join(root, id)))
    for (const id of new Set([...folders, ...records.list().map(({ key }) => key)])) {
      await this.turns.run(id, () => this.copiesOf(id).discard([]))
      await records.delete(id)
    }
    this.copies.clear()
    await this.deps.moments.kept.forgetAll()
  }

  /** Starts the step unless it is running, and reports when it is done, or after a second that it is not. */
  async runStep(step: StandbyStep): Promise<StandbyReport> {
    // They become parts of paths.
    for (const id of [
      step.standbyId,
      'roundId' in step ? step.roundId : 'none',
      'moveId' in step ? step.moveId : 'none',
    ])
      if (!/^\w[\w-]{0,63}$/.test(id)) throw invalid(`invalid id in a step of a standby copy: ${JSON.stringify(id)}`)
    if (step.step === 'inspect') {
      const report = await this.source.inspect(step, AbortSignal.timeout(answerWaitMaxMs))
      return { ...report, ...this.listStamps(step.standbyId), isDone: true }
    }
    if (step.step === 'describe') return { copy: this.copiesOf(step.standbyId).describe(), isDone: true }
    // It may arrive late, and must not end a step of this node as a standby.
    if (step.step === 'forget') return this.source.forget(step.standbyId).then(() => ({ isDone: true }))
    const job = this.findJob(step)
    const stillRunning = new Error('the step is still running')
    let isRunning = false
    try {
      return { ...(await withTimeout(this.deps.clock, stepAnswerWithinMs, job.done, () => stillRunning)), isDone: true }
    } catch (thrown) {
      isRunning = thrown === stillRunning
      if (isRunning) return { isDone: false }
      throw thrown
    } finally {
      this.yielding.watch()
      if (!isRunning && this.jobs.get(step.standbyId) === job) this.jobs.delete(step.standbyId)
    }
  }

  private findJob(step: StandbyStep): Job {
    const { standbyId } = step
    const key = JSON.stringify([step.step, 'roundId' in step && step.roundId, 'moveId' in step && step.moveId])
    const old = this.jobs.get(standbyId)
    if (old?.key === key) return old
    // The end of an earlier round may arrive after the start of the next.
    if (step.step === 'release' && old && !old.key.includes(`"${step.roundId}"`))
      return { key, cancel: new AbortController(), done: this.source.release(standbyId, step.roundId).then(() => ({})) }
    old?.cancel.abort(unavailable('the round was broken off'))
    const cancel = new AbortController()
    const job = { key, cancel, done: this.turns.run(standbyId, () => this.perform(step, cancel.signal)) }
    this.jobs.set(standbyId, job)
    return job
  }

  private async perform(step: StandbyStep, signal: AbortSignal): Promise<Result> {
    const { standbyId } = step
    if (step.step === 'capture') return this.source.capture(step, signal)
    if (step.step === 'release') return this.source.release(standbyId, step.roundId).then(() => ({}))
    const copies = this.copiesOf(standbyId)
    if (step.step === 'takeLast') return this.takeLast(step, copies, signal)
    if (step.step === 'prepare') {
      copies.isDefault = step.isDefault === true
      await copies.prepare(step.roundId, signal)
    } else if (step.step === 'receive') await copies.receive({ ...step, details: readDetails(step.details) }, signal)
    else if (step.step === 'adopt') return { digests: await copies.adopt(step.moveId), kept: copies.listKept() }
    else if (step.step === 'discard') {
      const kept = await copies.discard(step.originals)
      this.copies.delete(standbyId)
      return { kept }
    } else throw new StatusError('unsupported', 'this node does not know that step of a standby copy: upgrade it')
    const mismatch = copies.describeMismatch()
    const stamps = step.step === 'prepare' && this.listStamps(standbyId)
    return { kept: copies.listKept(), ...stamps, ...(mismatch !== undefined && { mismatch }) }
  }

  private async takeLast(
    step: StandbyStep & { step: 'takeLast' },
    copies: StandbyCopies,
    signal: AbortSignal,
  ): Promise<Result> {
    const receive = ({ afterMs = 0, details }: StandbyReport): Promise<void> =>
      copies.receive({ ...step, afterMs, details: readDetails(details), originals: [], isCutOff: true }, signal)
    const { afterMs = 0, stamp } = await withLastMoment(
      this.deps,
      step,
      this.listStamps(step.standbyId),
      receive,
      signal,
    )
    return { afterMs, ...(stamp !== undefined && { stamp }) }
  }

  /** The copies that only save work come before those that outlive a host, and large ones before small ones. */
  private listYielding(): Yielding[] {
    const instead = (id: string, drop: () => Promise<void>) => (): Promise<void> => {
      this.jobs.get(id)?.cancel.abort(new NoRoomError('the copy has given its room to other data'))
      return this.turns.run(id, drop)
    }
    const ofStandby = (which: 'good' | 'spare'): Yielding[] =>
      [...this.copies].flatMap(([id, copies]) => {
        const mayGo = copies.isDefault && (which === 'spare' || !this.isSilent(copies.primaryId))
        const size = mayGo ? copies.measure(which) : undefined
        const drop = (): Promise<void> => (which === 'good' ? this.dropGood(copies) : copies.dropSpare())
        return size ? { size, giveUp: instead(id, drop) } : []
      })
    const ofPrimary = this.source.listYielding().map(([id, size]) => ({
      size,
      giveUp: instead(id, () => this.source.dropLocalCopy(id)),
    }))
    return [ofStandby('spare'), ofPrimary, ofStandby('good')].flatMap((some) =>
      some.sort((a, b) => b.size.bytes - a.size.bytes),
    )
  }

  private async dropGood(copies: StandbyCopies): Promise<void> {
    const { primaryId } = copies
    if (this.isSilent(primaryId)) throw unavailable('its primary does not answer')
    await copies.dropGood().catch((thrown: unknown) => {
      if (kindOf(thrown) === 'unavailable') this.silences.set(primaryId, this.deps.clock.monotonicMs())
      throw thrown
    })
  }

  private isSilent(nodeId: string): boolean {
    return this.deps.clock.monotonicMs() - (this.silences.get(nodeId) ?? -Infinity) < silenceRestMs
  }

  private listStamps(standbyId: string): Pick<Result, 'stamps'> {
    const volumes = this.deps.records.get(standbyId)?.good?.volumes ?? []
    const stamps = volumes.flatMap(({ name, stamp }) => (stamp ? { volume: name, stamp } : []))
    return stamps.length > 0 ? { stamps } : {}
  }

  private copiesOf(standbyId: string): StandbyCopies {
    const copies = this.copies.get(standbyId) ?? new StandbyCopies(this.deps, standbyId)
    this.copies.set(standbyId, copies)
    return copies
  }
}

function readDetails(given: unknown): CopyDetails[] {
  const details = copyDetails(given, 'details')
  if (details.length === 0) throw invalid('the primary has described no volume')
  return details.map(({ name = '', version, ...rest }) => {
    checkVolumeName(name)
    if (!version) throw invalid(`the primary has named no version of volume ${name}`)
    const empty = { labels: {}, createdMs: 0, isEmpty: false, bytes: 0, inodes: 0, isFullyCompared: false, stamp: '' }
    return { name, version, ...empty, ...rest }
  })
}
