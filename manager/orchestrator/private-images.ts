import { kindOf } from '#base/errors.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import { splitReference } from '#model/images/image-reference.js'
import { Availability, type Node } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service } from '#model/service.js'
import { chooseSpare, copiesMin, type ReportedImages } from './image-copies.js'
import { matchesPlacement } from './rules/placement.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import type { ReadTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

interface PrivateImagesDeps extends LoopDeps, AskDeps {
  images: ReportedImages
  loginUses: LoginUses
}

/**
 * Knows whether the nodes still need a service's registry login. A change does not count as complete until they are done
 * with it, because the login of a CI job expires when the job ends.
 */
export class LoginUses {
  /** By service id, the image for which the login is no longer used: a node has pulled it, or all attempts have failed. */
  ended = new Map<string, string>()

  isPending({ id, spec }: Service): boolean {
    const image = privateImageOf(spec.task.container)?.image
    return image !== undefined && this.ended.get(id) !== image
  }
}

/** The wait after a change of a service, in which the scheduler places its tasks. Their nodes are then asked first. */
const settleMs = 200
/** The wait after a job, in which a node reports the image that it has pulled. It is also the pause after a failure. */
const recheckMs = 2_000
/** A login that has expired does not come back, so a check or pull is given up after this many attempts. */
const attemptsMax = 5
const jobsAtOnce = 8

/** What was tried for one image of a service, with one login. */
interface Attempts {
  image: string
  registryAuth: string
  checks: number
  /** The nodes that were asked to pull the image. It is cleared when enough nodes have it. */
  pullers: Set<string>
}

interface Job {
  serviceId: string
  nodeId: string
  run(signal: AbortSignal): Promise<void>
}

/**
 * A service's registry login may expire long before a scheduled run or a node's failure needs the image. So this loop uses
 * the login at once: it has two nodes that may run the service pull the image, and other nodes later fetch it from them.
 * For a deployer's service, it first has a node check that the login grants access to the image, and records that.
 */
class PrivateImages implements LoopHandler {
  readonly name = 'private images'
  readonly ignoresTasks = true
  private attempts = new Map<string, Attempts>()
  private readonly jobs: Jobs<Job>
  private isDue = false

  constructor(
    private readonly deps: PrivateImagesDeps,
    private readonly loop: Loop,
  ) {
    this.jobs = loop.jobs<Job>({
      atOnce: jobsAtOnce,
      run: (job, signal) => job.run(signal),
      onFailure: ({ serviceId: service, nodeId: node }, err) =>
        deps.log.info('a node cannot use the registry login of a service', { service, node, err }),
      onEnd: () => this.checkWithin(recheckMs),
    })
  }

  reset(): void {
    this.isDue = true
  }

  observe(change: StoreChange): void {
    if (change.table === 'node' && this.attempts.size > 0) this.checkWithin(recheckMs)
    if (change.table === 'service' && privateImageOf(change.object.spec.task.container)) this.checkWithin(settleMs)
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    const view = this.deps.store.view()
    const before = this.attempts
    this.attempts = new Map()
    const ended = new Map<string, string>()
    for (const service of view.list('service')) {
      const wanted = privateImageOf(service.spec.task.container)
      if (!wanted) continue
      const known = before.get(service.id)
      const isKnown = known?.image === wanted.image && known.registryAuth === wanted.registryAuth
      const attempts = isKnown ? known : { ...wanted, checks: 0, pullers: new Set<string>() }
      this.attempts.set(service.id, attempts)
      this.checkLogin(view, service, attempts)
      this.addCopy(view, service, attempts)
      if (!this.isLoginInUse(service.id, wanted.image)) ended.set(service.id, wanted.image)
    }
    this.deps.loginUses.ended = ended
  }

  /** Only the first copy needs the login, because the second node can fetch the image from the first. */
  private isLoginInUse(serviceId: string, image: string): boolean {
    const { images } = this.deps
    if (this.jobs.has(`check ${serviceId}`)) return true
    return (
      images.holdersOf(splitReference(image).digest).length === 0 &&
      (!images.isComplete || this.jobs.has(`pull ${image}`))
    )
  }

  private checkWithin(delayMs: number): void {
    this.loop.wakeWithin('check', delayMs, () => (this.isDue = true))
  }

  private checkLogin(view: ReadTx, service: Service, attempts: Attempts): void {
    const { id: serviceId, confinement } = service
    const { image, registryAuth } = attempts
    const key = `check ${serviceId}`
    if (!confinement || confinement.exemptImages.includes(image)) return
    if (attempts.checks >= attemptsMax || this.jobs.has(key)) return
    const nodes = eligibleNodes(view, service).filter((node) => canAnswer(node))
    const nodeId = nodes[attempts.checks % nodes.length]?.id
    if (nodeId === undefined) return
    attempts.checks++
    const { stack } = confinement
    const run: Job['run'] = async (signal) => {
      await ask(this.deps, nodeId, questions.checkLogin, { stack, image, registryAuth }, signal)
      await this.deps.store.update((tx) => {
        const present = tx.get('service', serviceId)
        if (present?.confinement?.stack !== stack || present.confinement.exemptImages.includes(image)) return
        const exemptImages = [image, ...present.confinement.exemptImages]
        tx.update('service', { ...present, confinement: { ...present.confinement, exemptImages } })
      })
    }
    this.jobs.start(key, { serviceId, nodeId, run })
  }

  private addCopy(view: ReadTx, service: Service, { image, registryAuth, pullers }: Attempts): void {
    const { images } = this.deps
    if (!images.isComplete) return this.checkWithin(recheckMs)
    const holders = images.holdersOf(splitReference(image).digest)
    if (holders.length >= copiesMin) return pullers.clear()
    // A deployer's login has to pass the check first, or the stack could get an image that another stack has pulled.
    const isAllowed = service.confinement?.exemptImages.includes(image) ?? true
    const key = `pull ${image}`
    if (!isAllowed || pullers.size >= attemptsMax || this.jobs.has(key)) return
    const others = eligibleNodes(view, service).filter(({ id }) => !holders.includes(id) && !pullers.has(id))
    const nodeId = chooseSpare(view, others, service.id)?.id
    if (nodeId === undefined) return
    pullers.add(nodeId)
    const run: Job['run'] = async (signal) => {
      using _allowed = images.allow(nodeId, image)
      for (;;)
        try {
          return await ask(this.deps, nodeId, questions.moveImage, { image, registryAuth, pullPolicy: '' }, signal)
        } catch (thrown) {
          // A large image takes longer than a question stays open.
          if (kindOf(thrown) !== 'deadline' || this.attempts.get(service.id)?.image !== image) throw thrown
        }
    }
    this.jobs.start(key, { serviceId: service.id, nodeId, run })
  }
}

/** Undefined unless the image has a login and a digest. Nodes can only pass an image on to each other by its digest. */
function privateImageOf(container: ContainerSpec | undefined): Pick<Attempts, 'image' | 'registryAuth'> | undefined {
  const { image = '', registryAuth, pullPolicy } = container ?? {}
  return registryAuth !== undefined && image.includes('@') && pullPolicy !== 'never'
    ? { image, registryAuth }
    : undefined
}

function eligibleNodes(view: ReadTx, { spec }: Service): Node[] {
  return view
    .list('node')
    .filter((node) => canAnswer(node) && node.spec.availability === Availability.active)
    .filter((node) => matchesPlacement(spec.task.placement, node))
}

/** The loop that keeps private images usable after their logins have expired. Start it while leading. */
export function privateImagesLoop(deps: PrivateImagesDeps): StoreLoop {
  return new StoreLoop(deps, PrivateImages)
}
