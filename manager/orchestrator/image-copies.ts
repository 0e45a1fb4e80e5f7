import { alignedDelayMs } from '#base/clock.js'
import { kindOf } from '#base/errors.js'
import { diskObstacleOf, Availability, NodeRole, nodeName, type Node } from '#model/node.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import { listPinnedBuilds, type KeepImageRequest } from '#model/images/pinned-image.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service } from '#model/service.js'
import { isPlaced } from '#model/task.js'
import { keptServices } from '../stacks/rules/stack-entries.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import type { ReadTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

/** Which nodes have which images, as the nodes have reported to this leader. */
export interface ReportedImages {
  /** False until every node has reported. */
  readonly isComplete: boolean
  holdersOf(id: string): string[]
  /** Lets a node fetch an image for which it has no task. */
  allow(nodeId: string, id: string): Disposable
}

interface ImageCopiesDeps extends LoopDeps, AskDeps {
  images: ReportedImages
}

export const copiesMin = 2
/** How often the copies are counted. */
const checkPeriodMs = 2_000
/** How long an image has a single copy before another is made. It is the next check, even if the last one was late. */
const spareAfterMs = 1_800
/** A node that has failed to keep an image is not asked for it again during this time. */
const retryAfterMs = 20_000
/** The most images that one node is asked to keep at once, so that it has room for the managers' other questions. */
const openPerNodeMax = 4
/** An image that only one node has for this long, although another node could keep it, is a problem. */
const overdueAfterMs = 10 * 60_000

/** An image that a service runs, or would run after a rollback. */
interface Needed {
  request: KeepImageRequest
  serviceId: string
  /** Nodes that have promised to keep it. */
  keepers: Set<string>
  /** Nodes that have not answered yet. */
  asked: Set<string>
  failedAtMs: Map<string, number>
  /** Since when fewer than `copiesMin` nodes have the image. */
  shortSinceMs?: number
  /** Set while only one node has the image, although another node is ready to keep a copy. */
  lone?: { holderName: string; sinceMs: number }
}

interface Question {
  nodeId: string
  image: Needed
}

/**
 * An image that is in no registry would be lost with its node. This loop asks two nodes to keep each such image, and also
 * every manager that has it already. It never tells a node to release one: before a prune, the node asks which images
 * services still need. So the store has no record of who keeps what, and a new leader simply asks again.
 */
class ImageCopies implements LoopHandler {
  readonly name = 'image copies'
  readonly ignoresTasks = true
  private needed = new Map<string, Needed>()
  /** The requests to keep an image. They run in the background, because a node may have to fetch the image first. */
  private readonly questions: Jobs<Question>
  private haveServicesChanged = false
  private isCheckDue = false

  constructor(
    private readonly deps: ImageCopiesDeps,
    private readonly loop: Loop,
  ) {
    this.questions = loop.jobs({
      run: (question, signal) => this.askUntilKept(question, signal),
      onFailure: ({ nodeId, image: { request, failedAtMs } }, err) => {
        failedAtMs.set(nodeId, deps.clock.monotonicMs())
        deps.log.warn('a node cannot keep a copy of an image', {
          node: nodeId,
          image: request.name,
          id: request.id,
          err,
        })
      },
      onEnd: ({ nodeId, image }) => image.asked.delete(nodeId),
    })
  }

  reset(): void {
    this.haveServicesChanged = true
  }

  observe(change: StoreChange): void {
    if (change.table !== 'service') return
    const service = change.object
    // The periodic check finds images that are no longer needed.
    if (requestsOf(service).some(({ id }) => !this.needed.has(id))) this.haveServicesChanged = true
  }

  async run(): Promise<void> {
    if (!this.haveServicesChanged && !this.isCheckDue) return
    const view = this.deps.store.view()
    const before = this.needed
    this.needed = listNeeded(view, before)
    for (const [id, image] of this.needed) if (this.isCheckDue || !before.has(id)) this.reconcile(view, image)
    this.haveServicesChanged = this.isCheckDue = false
    if (this.needed.size > 0)
      this.loop.wakeWithin('check', alignedDelayMs(this.deps.clock, checkPeriodMs), () => (this.isCheckDue = true))
  }

  /** The faults for images that lack a second copy, at most one for each service. */
  listFaults(): Fault[] {
    const { store, clock } = this.deps
    const faults = new Map<string, Fault>()
    for (const { lone, serviceId, request } of this.needed.values()) {
      const isOverdue = lone && clock.monotonicMs() - lone.sinceMs >= overdueAfterMs
      const service = isOverdue ? store.view().get('service', serviceId) : undefined
      if (!lone || !service || faults.has(serviceId)) continue
      const message = `The image ${request.name} of ${service.spec.name} would be lost with ${lone.holderName}. No other node has a copy.`
      faults.set(serviceId, { code: 'image-copy-missing', level: 'problem', subject: serviceSubject(service), message })
    }
    return [...faults.values()]
  }

  private reconcile(view: ReadTx, image: Needed): void {
    const { images, clock } = this.deps
    const nowMs = clock.monotonicMs()
    const hasFailedLately = ({ id }: Node): boolean => nowMs - (image.failedAtMs.get(id) ?? -Infinity) < retryAfterMs
    const reporters = images.holdersOf(image.request.id).flatMap((id) => view.get('node', id) ?? [])
    const ready = reporters.filter(canKeep)
    const [only] = ready.length === 1 ? ready : []
    if (only && view.count('node') > 1 && view.list('node').some((node) => node.id !== only.id && canKeep(node)))
      image.lone = { holderName: nodeName(only), sinceMs: image.lone?.sinceMs ?? nowMs }
    else delete image.lone
    const holders = ready.filter((node) => !hasFailedLately(node))
    image.keepers = new Set(holders.map(({ id }) => id).filter((id) => image.keepers.has(id)))
    const isChosen = (node: Node): boolean => isManager(node) || image.keepers.has(node.id) || image.asked.has(node.id)
    const chosen = holders.filter(isChosen)
    chosen.push(...holders.filter((node) => !isChosen(node)).slice(0, Math.max(0, copiesMin - chosen.length)))
    for (const node of chosen) this.ask(node.id, image)

    if (holders.length === 0 || holders.length >= copiesMin || !images.isComplete) {
      delete image.shortSinceMs
      return
    }
    image.shortSinceMs ??= nowMs
    // The service's new tasks may bring the image to another node anyway.
    if (nowMs - image.shortSinceMs < spareAfterMs || image.asked.size > 0) return
    const others = view
      .list('node')
      .filter((node) => canKeep(node) && !hasFailedLately(node) && node.id !== holders[0]?.id)
    const spare = chooseSpare(view, others, image.serviceId)
    if (spare) this.ask(spare.id, image)
  }

  private ask(nodeId: string, image: Needed): void {
    const key = `${nodeId} ${image.request.id}`
    if (image.keepers.has(nodeId) || this.questions.has(key)) return
    if (this.questions.running().filter((open) => open.nodeId === nodeId).length >= openPerNodeMax) return
    image.asked.add(nodeId)
    this.questions.start(key, { nodeId, image })
  }

  private async askUntilKept({ nodeId, image }: Question, signal: AbortSignal): Promise<void> {
    const { id } = image.request
    using _allowed = this.deps.images.allow(nodeId, id)
    while (!(await this.askOnce(nodeId, image.request, signal))) if (this.needed.get(id) !== image) return
    image.keepers.add(nodeId)
  }

  /** False if the node is still fetching: a large image takes longer than a question stays open. */
  private async askOnce(nodeId: string, request: KeepImageRequest, signal: AbortSignal): Promise<boolean> {
    try {
      await ask(this.deps, nodeId, questions.keepImage, request, signal)
      return true
    } catch (thrown) {
      if (kindOf(thrown) === 'deadline') return false
      throw thrown
    }
  }
}

/** The images that services and the kept revisions of stacks need, by id. Entries of `known` keep their state. */
function listNeeded(tx: ReadTx, known: ReadonlyMap<string, Needed>): Map<string, Needed> {
  const needed = new Map<string, Needed>()
  const add = (request: KeepImageRequest, serviceId: string): void => {
    if (needed.has(request.id)) return
    const old = known.get(request.id)
    // A node tells users for which service it keeps an image. If that service changes, the nodes are asked again.
    const isKnown = old?.serviceId === serviceId && old.request.service === request.service
    needed.set(
      request.id,
      isKnown ? old : { request, serviceId, keepers: new Set(), asked: new Set(), failedAtMs: new Map() },
    )
  }
  for (const service of tx.list('service')) for (const request of requestsOf(service)) add(request, service.id)
  for (const { id, spec } of keptServices(tx))
    for (const request of requestsOf({ spec })) add({ ...request, service: '' }, id)
  return needed
}

function requestsOf({ spec, previousSpec }: Pick<Service, 'spec' | 'previousSpec'>): KeepImageRequest[] {
  return [spec, ...(previousSpec ? [previousSpec] : [])].flatMap((one) =>
    listPinnedBuilds(one).map((build) => ({ ...build, service: spec.name })),
  )
}

/**
 * Chooses the node for a further copy, among those with a sound disk. The order of preference is: a node with a task of
 * the service, an active manager, an active worker, any other node.
 */
export function chooseSpare(tx: ReadTx, nodes: readonly Node[], serviceId: string): Node | undefined {
  const withTask = new Set<string>(
    tx
      .tasksByService(serviceId)
      .filter(isPlaced)
      .map(({ nodeId }) => nodeId),
  )
  const roomy = nodes.filter((node) => diskObstacleOf(node) === undefined)
  const active = roomy.filter(({ spec }) => spec.availability === Availability.active)
  return roomy.find(({ id }) => withTask.has(id)) ?? active.find(isManager) ?? active[0] ?? roomy[0]
}

function canKeep(node: Node): boolean {
  return canAnswer(node)
}

function isManager({ spec }: Node): boolean {
  return spec.role === NodeRole.manager
}

/** The loop that keeps copies of the images that no registry has. Start it while leading. */
export function imageCopiesLoop(deps: ImageCopiesDeps): StoreLoop {
  return new StoreLoop(deps, ImageCopies)
}
