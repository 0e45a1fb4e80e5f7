import { withTimeout, type Timer } from '#base/clock.js'
import { invalid, StatusError, unavailable } from '#base/errors.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import { LenientBucket } from '#base/lenient-bucket.js'
import { checkVolumeName } from '#engine/volume/volume-record.js'
import type { ContentHistory } from '#model/data/volume-loss.js'
import { stepAnswerWithinMs, type MoveStep, type StepReport } from '#model/data/volume-move-steps.js'
import { complete, count, flag, fraction, listOf, mapOf, shape, text } from '#model/schema/json-check.js'
import { Departures } from './departures.js'
import { DirectoryCopies } from './directory-copies.js'
import { copyService, isOver, type MoveDeps, type VolumeDetails } from './move-records.js'
import { MoveSource } from './move-source.js'
import { MoveTarget } from './move-target.js'

const sweepEveryMs = 60_000
/** How long an ended move is remembered. No question is under way for that long. */
const rememberMs = 24 * 3600_000

const volumeDetails = listOf(
  shape<Partial<VolumeDetails>>({
    name: text,
    labels: mapOf(text),
    createdMs: fraction,
    bytes: count,
    inodes: count,
    history: complete<ContentHistory>({
      atMs: fraction,
      bytes: count,
      isEmpty: flag,
      peak: complete<ContentHistory['peak']>({ bytes: count, atMs: fraction }),
      fullMs: fraction,
      isCopied: flag,
    }),
  }),
)

/** A step that runs, or whose result the leader has not fetched. */
interface Job {
  moveId: string
  cancel: AbortController
  /** Grows while the step runs. */
  report: StepReport
  done: Promise<void>
  endedMs?: number
}

/** This node's part in moves of volumes: runs the leader's steps, and removes old copies when their time is over. */
export class NodeMoves {
  readonly departures: Departures
  private readonly source: MoveSource
  private readonly target: MoveTarget
  private readonly directories: DirectoryCopies
  private readonly jobs = new Map<string, Job>()
  /** The steps of a move run one after another. */
  private readonly turns = new KeyedSequencer()
  private timer: Timer | undefined
  private readonly deps: MoveDeps

  constructor(given: MoveDeps) {
    const deps = { ...given, records: new LenientBucket(given.records) }
    this.deps = deps
    this.departures = new Departures(deps)
    this.source = new MoveSource(deps)
    this.target = new MoveTarget(deps)
    this.directories = new DirectoryCopies(deps)
    deps.peers.serve(copyService, (call) => this.source.serve(call))
  }

  /** Starts to remove old copies. */
  begin(): void {
    this.timer ??= this.deps.clock.setTimer(sweepEveryMs, () => {
      this.timer = undefined
      this.begin()
      this.sweep().catch((err: unknown) => this.deps.log.error('cannot remove old copies of volumes', { err }))
    })
  }

  /** Stops all copying. Holds and incoming copies stay for the next daemon. */
  async end(): Promise<void> {
    this.timer?.cancel()
    this.timer = undefined
    const revoked = this.source.revokeAll()
    const jobs = [...this.jobs.values()]
    for (const job of jobs) job.cancel.abort(unavailable('the node is stopping'))
    await Promise.allSettled([revoked, ...jobs.map((job) => job.done)])
  }

  /** Ends all moves, for a node that has left its swarm and gets no more steps. */
  async clear(): Promise<void> {
    await this.end()
    for (const { key: moveId, value: record } of this.deps.records.list()) {
      if (record.state === 'held') await this.source.release(moveId, record.volumes)
      else if (record.state === 'adopting') await this.target.adopt(moveId)
      else if (!isOver(record) || record.state === 'discarded') await this.target.discard(moveId, record.volumes)
    }
  }

  /** Starts the step unless it is running, and reports when it is done, or how far it is after a second. */
  async runStep(step: MoveStep): Promise<StepReport> {
    // The id and the names become parts of paths.
    if (!/^\w[\w-]{0,63}$/.test(step.moveId)) throw invalid(`invalid id of a move: ${JSON.stringify(step.moveId)}`)
    for (const name of step.volumes) checkVolumeName(name)
    const key = JSON.stringify([step.moveId, step.step, 'pass' in step && step.pass, step.volumes])
    const job = this.jobs.get(key) ?? this.startJob(step)
    this.jobs.set(key, job)
    const stillRunning = new Error('the step is still running')
    try {
      await withTimeout(this.deps.clock, stepAnswerWithinMs, job.done, () => stillRunning)
      return { ...job.report, isDone: true }
    } catch (thrown) {
      if (thrown === stillRunning) return job.report
      throw thrown
    } finally {
      if (job.endedMs !== undefined && this.jobs.get(key) === job) this.jobs.delete(key)
    }
  }

  private startJob(step: MoveStep): Job {
    const { moveId } = step
    if (step.step === 'release' || step.step === 'discard')
      for (const other of this.jobs.values())
        if (other.moveId === moveId) other.cancel.abort(new StatusError('cancelled', 'the move was broken off'))
    const cancel = new AbortController()
    const report: StepReport = { isDone: false }
    const perform = (): Promise<void> => this.perform(step, report, cancel.signal)
    // `measure` and `offer` store nothing about the move, so they need not wait for a step that takes long.
    const work = step.step === 'measure' || step.step === 'offer' ? perform() : this.turns.run(moveId, perform)
    const job: Job = {
      moveId,
      cancel,
      report,
      done: work.finally(() => (job.endedMs = this.deps.clock.monotonicMs())),
    }
    return job
  }

  private async perform(step: MoveStep, report: StepReport, signal: AbortSignal): Promise<void> {
    const { moveId, volumes } = step
    switch (step.step) {
      case 'measure': {
        // The target takes the volumes as they come, so a setback has to be noticed here.
        await this.deps.volumes.stamps.checkAll(volumes, step.stamps)
        const details = await this.source.measure(volumes, signal)
        Object.assign(report, { details, totalBytes: details.reduce((total, { bytes }) => total + bytes, 0) })
        return
      }
      case 'prepare':
        return this.target.prepare(moveId, readDetails(volumes, step.details))
      case 'check':
        return this.target.check(moveId, readDetails(volumes, step.details), step.takenBytes)
      case 'prepareDirectory': {
        const details = await this.directories.measure(step, signal)
        report.totalBytes = details.bytes
        return this.target.prepare(moveId, [details])
      }
      case 'copyDirectory':
        return this.target.copyWith(moveId, step.pass === 'last', (folder) =>
          this.directories.copy(step, folder, signal),
        )
      case 'offer':
        return this.source.offer(moveId, volumes, step.targetId)
      case 'copy':
        return this.target.copy(moveId, {
          sourceId: step.sourceId,
          isLast: step.pass === 'last',
          signal,
          onProgress: (copiedBytes) => (report.copiedBytes = copiedBytes),
        })
      case 'hold':
        return this.source.hold(moveId, volumes, signal)
      case 'adopt':
        await this.target.adopt(moveId)
        return this.departures.forget(volumes)
      case 'setAside':
        return this.source.setAside(moveId, volumes, step.departure)
      case 'supersede':
        report.keptAside = await this.source.supersede(step, signal)
        return
      case 'release':
        return this.source.release(moveId, volumes)
      case 'discard':
        return this.target.discard(moveId, volumes)
      default:
        throw new StatusError('unsupported', 'this node does not know that step of a move: upgrade it')
    }
  }

  private async sweep(): Promise<void> {
    const { volumes, records, clock } = this.deps
    for (const [key, { endedMs = Infinity }] of this.jobs)
      if (clock.monotonicMs() - endedMs > sweepEveryMs) this.jobs.delete(key)
    for (const { key, value } of records.list())
      if (isOver(value) && !value.departure && clock.nowMs() - value.changedMs > rememberMs) await records.delete(key)
    await volumes.removeExpired()
    await this.deps.moments.sweep()
  }
}

/** The source's details of exactly the volumes that the leader names. */
export function readDetails(names: readonly string[], given: unknown): VolumeDetails[] {
  const details = volumeDetails(given, 'details')
  return names.map((name) => {
    const found = details.find((volume) => volume.name === name)
    if (!found) throw invalid(`the source has not described volume ${name}`)
    return { labels: {}, createdMs: 0, bytes: 0, inodes: 0, ...found, name }
  })
}
