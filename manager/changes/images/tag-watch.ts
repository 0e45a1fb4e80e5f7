import { conflict, messageOf, unavailable } from '#base/errors.js'
import {
  digestOfSpec,
  followedTagOf,
  followLabel,
  parseFollow,
  type ImageQuery,
  type TagReading,
} from '#model/images/followed-image.js'
import { canonicalName, parseReference } from '#model/images/image-reference.js'
import { architecturesOf } from '#model/images/platform.js'
import { parseSchedule, type Schedule } from '#model/jobs/cron.js'
import { ask, canAnswer, type AskDeps, type Question } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { holdOf } from '../../stacks/rules/hold.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { LoopDeps } from '../../store/store-loop.js'
import type { ReadTx } from '../../store/store.js'

/** How long after a time of its schedule a service may still get a new digest, as for a job's run. */
const windowMs = 3_600_000
const pauseMinMs = 30_000
const pauseMaxMs = 15 * 60_000
/** A wall clock that was set is noticed within this time. */
const clockCheckPeriodMs = 15 * 60_000

/** The state of one service's followed tag. It is kept in memory, so a check that finds no new digest writes nothing. */
export interface Watched {
  /** A change of this makes all the rest outdated. */
  readonly basis: string
  readonly serviceId: string
  readonly tag: string
  readonly query: ImageQuery
  /** Equal for the services that share a question. A login must not answer for a service that lacks it. */
  readonly key: string
  /** A registry counts requests by account, and without one by address. */
  readonly account: string
  readonly schedule: Schedule
  /** When the last question with an answer began, by the wall clock. */
  readAtMs?: number
  /** The next time of the schedule after that. */
  dueAtMs: number
  /** The tag's digest, or the one that the service has or has given up, if that leads to the same images. */
  digest?: string
  /** The question that has led to `digest`, so that an index is read once, and not at each time of the schedule. */
  comparison?: string
  error?: string | undefined
}

/** Asks registries for the digests behind the tags that services follow: at first sight, and then by their schedules. */
export class TagWatch {
  private watched = new Map<string, Watched>()
  /** Until when each account's registry wants no requests, on the monotonic clock. */
  private readonly limitedUntilMs = new Map<string, number>()
  private readonly jobs: Jobs<Watched>

  constructor(
    private readonly deps: LoopDeps & AskDeps,
    private readonly loop: Loop,
    private readonly onNews: () => void,
  ) {
    this.jobs = loop.jobs<Watched>({
      atOnce: 8,
      run: (one, signal) => this.read(one, signal),
      onFailure: ({ key }, thrown) => {
        for (const one of this.listDue(key)) one.error = messageOf(thrown)
      },
      pauseMs: (failures, { account }) => Math.max(backoffMs(failures), this.limitedForMs(account)),
      onEnd: onNews,
    })
  }

  get(serviceId: string): Watched | undefined {
    return this.watched.get(serviceId)
  }

  /** Whether the digest is the answer for a recent time of the service's schedule. */
  isTimeToDeploy({ schedule, dueAtMs }: Watched): boolean {
    const nowMs = this.deps.clock.nowMs()
    return dueAtMs > nowMs && schedule.nextAfter(nowMs - windowMs) <= nowMs
  }

  /** Takes all services with the label, and asks what is due. */
  update(tx: ReadTx, services: readonly Service[]): void {
    const nowMs = this.deps.clock.nowMs()
    const before = this.watched
    this.watched = new Map()
    this.loop.cancelTimer('tags')
    for (const service of services) {
      const one = watch(tx, service, before.get(service.id))
      if (!one) continue
      this.watched.set(service.id, one)
      // The wall clock was set back.
      if ((one.readAtMs ?? 0) > nowMs) Object.assign(one, { readAtMs: nowMs, dueAtMs: one.schedule.nextAfter(nowMs) })
      if (one.dueAtMs <= nowMs) this.jobs.start(one.key, one)
      else this.loop.wakeWithin('tags', Math.min(clockCheckPeriodMs, Math.ceil(one.dueAtMs - nowMs)), this.onNews)
    }
    const keys = new Set([...this.watched.values()].map(({ key }) => key))
    this.jobs.cancelWhere((_, key) => !keys.has(key))
    for (const account of this.limitedUntilMs.keys())
      if (this.limitedForMs(account) <= 0) this.limitedUntilMs.delete(account)
  }

  private listDue(key: string): Watched[] {
    const nowMs = this.deps.clock.nowMs()
    return [...this.watched.values()].filter((one) => one.key === key && one.dueAtMs <= nowMs)
  }

  private limitedForMs(account: string): number {
    return (this.limitedUntilMs.get(account) ?? -Infinity) - this.deps.clock.monotonicMs()
  }

  private async read(first: Watched, signal: AbortSignal): Promise<void> {
    const { store, clock } = this.deps
    // A service that is deployed meanwhile may get a newer digest than this answer has.
    const [askers, readAtMs] = [this.listDue(first.key), clock.nowMs()]
    const latest = await this.askManager(first, questions.tagDigest, first.query, signal)
    const view = store.view()
    const architectures = architecturesOf(view.list('node'))
    const answers = new Map(askers.map(({ comparison, digest }) => [comparison, digest]))
    const readings = new Map<Watched, Pick<Watched, 'digest' | 'comparison'>>()
    for (const one of askers) {
      const known = knownDigestsOf(view.get('service', one.serviceId))
      const comparison = JSON.stringify([latest, known, architectures])
      const query = { ...one.query, image: `${one.tag}@${latest}`, known, architectures }
      const digest =
        known.length === 0 || known.includes(latest)
          ? latest
          : (answers.get(comparison) ?? (await this.askManager(one, questions.knownDigest, query, signal)))
      answers.set(comparison, digest)
      readings.set(one, { digest, comparison })
    }
    // Services that share a digest get the next one together, in one revision.
    for (const [one, reading] of readings)
      Object.assign(one, reading, { error: undefined, readAtMs, dueAtMs: one.schedule.nextAfter(readAtMs) })
  }

  /** Only managers are asked: a worker could name any digest, and have its own program run with the service's secrets. */
  private async askManager<Body>(
    { key, account }: Watched,
    question: Question<Body, TagReading>,
    body: Body,
    signal: AbortSignal,
  ): Promise<string> {
    const { store, clock } = this.deps
    if (this.limitedForMs(account) > 0) throw unavailable('the registry has asked for a pause in requests')
    const managers = store
      .view()
      .managers()
      .filter((node) => canAnswer(node))
    const node = managers[this.jobs.failuresOf(key) % managers.length]
    if (!node) throw unavailable('no manager is ready to ask the registry')
    const { digest, error, retryAfterMs } = await ask(this.deps, node.id, question, body, signal)
    if (retryAfterMs !== undefined)
      this.limitedUntilMs.set(account, clock.monotonicMs() + Math.max(pauseMinMs, retryAfterMs))
    if (error !== '') throw conflict(error)
    return digest
  }
}

/** An image that has failed must not come back under the digest of another index. */
function knownDigestsOf(service: Service | undefined): string[] {
  return [digestOfSpec(service?.spec), service?.failedDigests?.digests.at(-1) ?? ''].filter((digest) => digest !== '')
}

const backoffMs = (failures: number): number => Math.min(pauseMaxMs, pauseMinMs * 2 ** (failures - 1))

/** Undefined if the service has no tag to follow, or a wrong label, which is a fault of its own. */
function watch(tx: ReadTx, { id, spec }: Service, known: Watched | undefined): Watched | undefined {
  const { image, registryAuth } = spec.task.container ?? {}
  const text = spec.labels[followLabel] ?? ''
  // The tag may have moved on by the time that a hold ends.
  const isHeld = holdOf(tx, spec.labels[stackLabel] ?? '') !== undefined
  const tag = followedTagOf(spec)
  const basis = JSON.stringify([image, tag, registryAuth, text, isHeld])
  if (known?.basis === basis) return known
  if (tag === undefined) return undefined
  try {
    const reference = parseReference(tag)
    return {
      basis,
      serviceId: id,
      tag,
      query: { image: tag, registryAuth },
      key: `${canonicalName(reference)} ${registryAuth ?? ''}`,
      account: `${reference.domain} ${registryAuth ?? ''}`,
      schedule: parseSchedule(parseFollow(text).schedule),
      dueAtMs: -Infinity,
    }
  } catch {
    return undefined
  }
}
