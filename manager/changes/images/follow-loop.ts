import { messageOf } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import { asSentence } from '#base/sentence.js'
import { shortId } from '#base/short-id.js'
import { deploysNewImages, digestOfSpec, followLabel } from '#model/images/followed-image.js'
import { problemCodes } from '#model/monitoring/problem-codes.js'
import { isOpenProblem, problemId, serviceSubject, type Fault } from '#model/monitoring/problem.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import { openRolloutOf } from '#model/services/rollout-record.js'
import { describeHold, resumeRemedy } from '#model/stacks/stack-hold.js'
import { stackLabel } from '#model/stacks/stack.js'
import { holdsSchedules, scheduleHoldRemedy } from '../../activities/rules/schedule-hold.js'
import { Refusal } from '../../specs/access/refusal.js'
import { holdOf } from '../../stacks/rules/hold.js'
import { nameActivity } from '../../stacks/rules/operations/activity-text.js'
import { findBlocker } from '../../stacks/rules/operations/turns.js'
import { sourceOf } from '../../stacks/rules/source.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import type { ReadTx } from '../../store/store.js'
import { deployDigest, type DeployDeps, type ImageUpdate } from './deploy-digest.js'
import { TagWatch, type Watched } from './tag-watch.js'
import { explainOlderNodes } from '../../store/releases.js'

export interface FollowDeps extends LoopDeps, DeployDeps {}

/** An attempt may pull, which registries count. A signature often comes some minutes after its image. */
const pauseMinMs = 60_000
const pauseMaxMs = 3_600_000
/** A wait for another deployment is ordinary for this long. */
const turnWaitMaxMs = 15 * 60_000

const stackTables = ['stack', 'stackGrants', 'stackSource', 'stackRestore', 'cluster', 'node']
const codes = ['image-unreadable', 'image-available', 'image-waiting'] as const

/** Why a new digest is not deployed. */
interface Wait extends Pick<Fault, 'level' | 'isPassing'> {
  cause: string
  remedy: string
}

const keyOf = ({ stack, image }: Pick<ImageUpdate, 'stack' | 'image'>): string => `${stack} ${image}`

/** Turns new digests behind the tags of services with the label `skep.follow` into revisions, or into problems. */
class ImageFollower implements LoopHandler {
  readonly name = 'followed images'
  readonly ignoresTasks = true
  private readonly followers = new Set<string>()
  private readonly tags: TagWatch
  private readonly jobs: Jobs<ImageUpdate>
  /** Why the last attempt has failed, by the keys of jobs. */
  private readonly errors = new Map<string, Wait>()
  private faults: Fault[] = []
  private isDue = false

  constructor(
    private readonly deps: FollowDeps,
    private readonly loop: Loop,
  ) {
    const onNews = (): void => void (this.isDue = true)
    this.tags = new TagWatch(deps, loop, onNews)
    this.jobs = loop.jobs<ImageUpdate>({
      atOnce: 8,
      run: (update, signal) =>
        deployDigest(deps, update, {
          attempt: this.jobs.failuresOf(keyOf(update)),
          isCurrent: () => this.isCurrent(update),
          signal,
        }),
      onFailure: (update, thrown) => void this.errors.set(keyOf(update), waitOfRefusal(thrown)),
      pauseMs: (failures) => Math.min(pauseMaxMs, pauseMinMs * 2 ** (failures - 1)),
      onEnd: onNews,
    })
  }

  reset(tx: ReadTx): void {
    this.followers.clear()
    for (const { id, spec } of tx.list('service')) if (followLabel in spec.labels) this.followers.add(id)
    this.isDue = true
  }

  observe(change: StoreChange): void {
    if (change.table === 'service') {
      const { id, spec } = change.object
      if (this.followers.delete(id)) this.isDue = true
      if (change.action !== 'remove' && followLabel in spec.labels) this.followers.add(id)
      this.isDue ||= this.followers.has(id)
    } else if (this.followers.size > 0 && stackTables.includes(change.table)) {
      this.isDue = true
      // An admin may have just added the grant that was missing.
      if (change.table === 'stackGrants' && !deepEqual(change.old?.grants ?? [], change.object.grants))
        this.jobs.cancelWhere((_, key) => this.errors.has(key))
    }
  }

  listFaults(): Fault[] {
    return this.faults
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    const view = this.deps.store.view()
    const services = [...this.followers].flatMap((id) => view.get('service', id) ?? [])
    this.tags.update(view, services)
    const updates = new Map<string, ImageUpdate>()
    const found = new Set<string>()
    for (const service of services) {
      const image = this.newImageOf(service)
      if (image === undefined) continue
      const stack = stackOf(service)
      found.add(keyOf({ stack, image }))
      if (this.isReady(view, service))
        getOrCreate(updates, keyOf({ stack, image }), () => ({ stack, image, services: [] })).services.push(service)
    }
    this.jobs.cancelWhere((_, key) => !found.has(key))
    for (const key of this.errors.keys()) if (!found.has(key)) this.errors.delete(key)
    // One at a time for each stack, so that each revision gets a verdict of its own.
    for (const [key, update] of updates)
      if (!this.jobs.running().some(({ stack }) => stack === update.stack)) this.jobs.start(key, update)
    this.faults = services.flatMap((service) => this.judge(view, service))
  }

  /** The image that the registry has last given, unless the service has it. */
  private newImageOf({ id, spec }: Service): string | undefined {
    const { tag, digest } = this.tags.get(id) ?? {}
    return digest === undefined || digest === digestOfSpec(spec) ? undefined : `${tag}@${digest}`
  }

  private isReady(tx: ReadTx, service: Service): boolean {
    const watched = this.tags.get(service.id)
    if (!watched || !deploysNewImages(service.spec)) return false
    return !this.findWait(tx, service, watched) && this.tags.isTimeToDeploy(watched)
  }

  /** A pull takes long, and meanwhile somebody may have deployed the stack, or changed the setting. */
  private isCurrent({ image, services }: ImageUpdate): boolean {
    const view = this.deps.store.view()
    return services.every(({ id, spec }) => {
      const [service, watched] = [view.get('service', id), this.tags.get(id)]
      if (!service || !watched || this.newImageOf(service) !== image) return false
      const isSame = service.spec.task.container?.image === spec.task.container?.image
      return isSame && deploysNewImages(service.spec) && !this.findWait(view, service, watched)
    })
  }

  private findWait(tx: ReadTx, service: Service, { tag, digest = '' }: Watched): Wait | undefined {
    const stack = stackOf(service)
    const hold = holdOf(tx, stack)
    if (service.failedDigests?.digests.includes(digest))
      return {
        // A hold means that a person is already dealing with the stack, so no alert is needed.
        level: hold ? 'warning' : 'problem',
        cause: 'it has failed before, or was rolled back',
        remedy: `Push a fixed image. To try this one again, run "${updateCommand(service, tag)}".`,
      }
    if (hold) return { level: 'warning', cause: describeHold(stack, hold), remedy: resumeRemedy(stack, hold) }
    if (holdsSchedules(tx))
      return {
        level: 'warning',
        cause: 'this swarm was restored from a backup',
        remedy: asSentence(scheduleHoldRemedy),
      }
    if (explainOlderNodes(tx) !== undefined)
      return { level: 'warning', cause: 'not all nodes are upgraded', remedy: 'Finish with "skep swarm upgrade".' }
    const activity = findBlocker(tx, 'followed-image', { stack })?.activity
    // A download may rightly take hours, and a restore that is stuck has a problem of its own.
    if (activity && 'restore' in activity)
      return {
        level: 'warning',
        cause: `it waits for ${nameActivity(activity)}`,
        remedy: `See "skep status ${stack}".`,
      }
    if (!activity && !openRolloutOf(service)) return undefined
    const revision = tx.get('stack', stack)?.revisions.at(-1)
    const commitSinceMs = activity?.kind === 'build' ? sourceOf(tx, stack)?.meta.updatedAtMs : undefined
    const changedAtMs = service.specChangedAtMs ?? service.meta.createdAtMs
    const sinceMs = Math.max(revision?.timeMs ?? 0, changedAtMs, commitSinceMs ?? 0)
    const leftMs = sinceMs + turnWaitMaxMs - this.deps.clock.nowMs()
    if (leftMs > 0) this.loop.wakeWithin('turn', Math.min(leftMs, turnWaitMaxMs), () => (this.isDue = true))
    return {
      level: 'problem',
      isPassing: leftMs > 0,
      cause: `another deployment of ${stack} has not ended`,
      remedy: `See "skep stack history ${stack}".`,
    }
  }

  private judge(tx: ReadTx, service: Service): Fault[] {
    const watched = this.tags.get(service.id)
    if (!watched) return []
    const { tag, digest, error } = watched
    const [subject, { name }] = [serviceSubject(service), service.spec]
    if (error !== undefined) {
      const message = `The registry cannot be asked for new images of ${name}. ${asSentence(error)}`
      return [{ code: 'image-unreadable', subject, level: 'problem', message }]
    }
    if (digest === undefined) return listStoredFaults(tx, service)
    const image = this.newImageOf(service)
    if (image === undefined) return []
    if (!deploysNewImages(service.spec)) {
      const message =
        digestOfSpec(service.spec) === ''
          ? `${name} has no digest, so it may not run the newest image ${tag} (${shortId(digest)}).`
          : `${name} has a new image ${tag} (${shortId(digest)}) in its registry.`
      const remedy = `Deploy it with "${updateCommand(service, tag)}".`
      return [{ code: 'image-available', subject, level: 'warning', message, remedy }]
    }
    const refusal = this.errors.get(keyOf({ stack: stackOf(service), image }))
    const wait = this.findWait(tx, service, watched) ?? refusal
    if (!wait) return []
    const { cause, ...rest } = wait
    const message = `The new image ${tag} (${shortId(digest)}) of ${name} is not deployed. ${asSentence(cause)}`
    return [{ code: 'image-waiting', subject, message, ...rest }]
  }
}

const stackOf = ({ spec }: Service): string => spec.labels[stackLabel] ?? ''

const updateCommand = ({ spec }: Service, tag: string): string => `skep service update --image ${tag} ${spec.name}`

function waitOfRefusal(thrown: unknown): Wait {
  const [cause = ''] = messageOf(thrown).split('\n')
  const remedy = thrown instanceof Refusal ? thrown.remedy.replaceAll('\n', ' ') : ''
  return { level: 'problem', cause, remedy: remedy || problemCodes['image-waiting'].remedy }
}

/** Until a new leader has its first answer, what the last one has found still holds. */
function listStoredFaults(tx: ReadTx, service: Service): Fault[] {
  const subject = serviceSubject(service)
  return codes.flatMap((code) => {
    const stored = tx.get('problem', problemId({ code, subject }))
    if (!stored || !isOpenProblem(stored)) return []
    return { code, subject, level: stored.level, message: stored.message, remedy: stored.remedy }
  })
}

/** The loop that follows images. Start it while leading. */
export function imageFollowLoop(deps: FollowDeps): StoreLoop<FollowDeps> {
  return new StoreLoop(deps, ImageFollower)
}
