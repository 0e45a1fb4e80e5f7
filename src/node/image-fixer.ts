import { TimeLimit, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Control } from '#model/control.js'
import { deepEqual, taskSpecsEqual, withoutCredentials } from '#model/equality.js'
import { buildFor, fixedImagesSince, isSameImageName, withFixedImage, type FixedImage } from '#model/fixed-image.js'
import { splitReference } from '#model/image-reference.js'
import { nodeName, NodeRole, NodeState, type Node } from '#model/node.js'
import { runsAtLeast } from '#model/release.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { ImageIntent, ServiceImagesBackend } from '#api/services/image-backend.js'
import { isDigest } from '#engine/image/descriptor.js'
import { withNetworkIds } from '#manager/specs/networks.js'
import { listWithReleases, managersBefore } from '#manager/store/releases.js'
import { withFileIds } from '#manager/store/resolve.js'
import type { ReadTx } from '#manager/store/store.js'
import { eligibleNodes, listNodes, shortIdOf, warnOfUnservedNodes } from './image-warnings.js'
import { namedImageQuestion, readNamedImage, type NamedImage } from './named-image.js'

export interface ImageFixerDeps {
  /** This manager: its id, its copy of the store, and its way to other nodes. Throws if the host is no manager. */
  manager(): { nodeId: string; view: ReadTx; askNode: Control['askNode'] }
  /** The image that a name or id means on this host. */
  findHere(name: string): NamedImage | undefined
  clock: Clock
}

/** A node that is cut off must not hold up a deployment. */
const answerWaitMs = 1_000
/** The most workers that are asked for an image. */
const workersMax = 100

/** An image on the node that has it. */
interface Found extends NamedImage {
  node: Node
}

/** One write of a service. `current` is its fixed image, unless the name of the image changes. */
interface Write {
  spec: ServiceSpec
  image: string
  stored: Service | undefined
  current: FixedImage | undefined
  wasLookedUp: boolean
  /** Whether the client wants what the name means now, and has no digest from a registry. */
  isAsked: boolean
}

interface Choice {
  fixed?: FixedImage | undefined
  warnings: string[]
}

/**
 * Decides which bytes a service runs if the client has sent no digest. No registry is asked: an image counts as in none
 * if it was neither pulled nor pushed under its name. The name means the image that a manager has tagged last. Tags of
 * workers do not count, or any worker could have its own program run with the secrets of a service.
 */
export class ImageFixer implements ServiceImagesBackend {
  constructor(private readonly deps: ImageFixerDeps) {}

  hasOwn(name: string): boolean {
    return this.deps.findHere(name)?.isInRegistry === false
  }

  async fix(
    sent: ServiceSpec,
    stored: Service | undefined,
    { wasLookedUp, skipsLookUp = false, isRollback }: ImageIntent,
  ): Promise<{ spec: ServiceSpec; warnings: string[] }> {
    const spec = (isRollback && stored?.previousSpec) || sent
    const { container } = spec.task
    if (!container) return { spec, warnings: [] }
    const { image, fixedImage: given } = container
    const current = fixedImageOf(stored?.spec, image)
    const previous = fixedImageOf(stored?.previousSpec, image)
    const isForced = current !== undefined && spec.task.forceUpdate !== stored?.spec.task.forceUpdate
    // An update that changes nothing can only be meant for the image.
    const isForImage = skipsLookUp && stored !== undefined && isSameButForBuild(stored.spec, spec)
    const isAsked = wasLookedUp || given?.builds.length === 0 || isForced || isForImage
    const write = { spec, image, stored, current, wasLookedUp, isAsked }
    // Some clients roll back by sending the previous spec.
    const isRestored = isRollback || (previous && deepEqual(given, previous) && !deepEqual(given, current))
    const { fixed, warnings } = isRestored ? await this.keep(write, previous) : await this.choose(write)
    if (fixed) warnings.push(...warnOfUnservedNodes(this.deps.manager().view.list('node'), spec, fixed))
    return { spec: { ...spec, task: withFixedImage(spec.task, fixed) }, warnings }
  }

  private async choose(write: Write): Promise<Choice> {
    const { spec, image, stored, current, isAsked } = write
    if (image.includes('@')) return { warnings: this.warnOfHiddenBuild(write) }
    if (spec.task.container?.pullPolicy === 'always') {
      const warning = `${spec.name} no longer runs the fixed build of image ${image}: its pull policy is "always"`
      return { warnings: current ? [warning] : [] }
    }
    const here = this.deps.findHere(image)
    if (hasImageName(stored?.spec, image) && !isAsked) {
      const choice = await this.keep(write, current)
      if (current && here && here.taggedAtMs > current.taggedAtMs && !isSameBuild(here, current))
        choice.warnings.push(
          `${spec.name} keeps build ${shortIdOf(current)} of image ${image}, and this host has a newer one: roll it out with "skep service update --image ${image} ${spec.name}"`,
        )
      return choice
    }
    if (here?.isInRegistry && !current && !isAsked) return { warnings: [] }
    const newest = await this.findNewest(image)
    return current ? this.renew(write, current, newest) : this.fixFirst(write, newest)
  }

  /** For a service whose image is fixed already, under the same name. */
  private async renew(write: Write, current: FixedImage, newest: Found | undefined): Promise<Choice> {
    if (!newest || isSameBuild(newest, current)) return this.keep(write, current, newest)
    if (newest.taggedAtMs > current.taggedAtMs) return this.take(write, newest)
    const { spec, image } = write
    const choice = await this.keep(write, current)
    const name = nodeName(newest.node)
    choice.warnings.push(
      `${spec.name} keeps build ${shortIdOf(current)} of image ${image}, because ${shortIdOf(newest)} on ${name} is older: to run that one, use "skep tag ${image} ${image}" on ${name} and try again`,
    )
    return choice
  }

  private async fixFirst(write: Write, newest: Found | undefined): Promise<Choice> {
    const { spec, image, stored, isAsked } = write
    const { view } = this.deps.manager()
    if (newest?.isInRegistry) return { warnings: [] }
    if (!newest) return { warnings: isAsked ? await this.warnOfMissingImage(write) : [] }
    const older = managersBefore(view, fixedImagesSince)
    if (older.length > 0) {
      const isNeededElsewhere = eligibleNodes(view.list('node'), spec).some(({ id }) => id !== newest.node.id)
      const warning = `nodes cannot get image ${image} from each other until all managers run skep ${fixedImagesSince}: upgrade ${listWithReleases(older)}, or load the image on each node`
      return { warnings: isNeededElsewhere ? [warning] : [] }
    }
    if (stored && isRunningAlready(view, stored, spec, newest)) return { warnings: [] }
    return this.takeFirst(write, newest)
  }

  /** A service whose workers run their own images must not go back to an older one that a manager still has. */
  private async takeFirst(write: Write, build: Found): Promise<Choice> {
    const { spec, image, stored } = write
    const found = await this.askAll(eligibleNodes(this.listReachable().workers, spec), image)
    const [newer] = found.filter((own) => isNewerBuild(own, build)).sort((a, b) => b.taggedAtMs - a.taggedAtMs)
    if (!newer) return this.take(write, build)
    const worker = nodeName(newer.node)
    const isLeft = hasImageName(stored?.spec, image)
    const outcome = isLeft ? 'each node runs its own' : `${spec.name} runs the older one`
    const warning = `${worker} has a newer image ${image} than ${nodeName(build.node)}, and ${outcome}: to run it everywhere, copy it to a manager with "skep --node ${worker} save ${image} | skep load", and update the service with --image`
    return { fixed: isLeft ? undefined : this.take(write, build).fixed, warnings: [warning] }
  }

  private take({ image, wasLookedUp }: Write, { builds, taggedAtMs, node }: Found): Choice {
    const fixed = { builds, taggedAtMs }
    const here = this.deps.findHere(image)
    // Docker's client has just said that each node will run its own image.
    const isWorthSaying = wasLookedUp || !here || !isSameBuild(here, fixed)
    const notice = `image ${image} is fixed to build ${shortIdOf(fixed)} of ${nodeName(node)}: nodes get it from each other, and all run the same`
    return { fixed, warnings: isWorthSaying ? [notice] : [] }
  }

  /** Warns if the image is lost. `known` is a copy that was found already. */
  private async keep({ spec, image }: Write, fixed: FixedImage | undefined, known?: Found): Promise<Choice> {
    const id = fixed?.builds[0]?.id
    if (!fixed || id === undefined || known || this.deps.findHere(id)) return { fixed, warnings: [] }
    const { managers, workers, isEveryNode } = this.listReachable()
    const answers = [...managers, ...workers].map(async (node) => {
      if (!(await this.ask(node, id))) throw new Error('the node lacks the image')
    })
    const isHeld = await Promise.any(answers).then(
      () => true,
      () => false,
    )
    const warning = `no node that answers has build ${shortIdOf(fixed)} of image ${image}, so new tasks of ${spec.name} cannot start: bring its node back, or build the image again and update the service with --image`
    return { fixed, warnings: isHeld || !isEveryNode ? [] : [warning] }
  }

  /** The registry's image wins over a local build of the same tag, as in Docker. */
  private warnOfHiddenBuild({ spec, image, stored, wasLookedUp }: Write): string[] {
    if (stored?.spec.task.container?.image === image && !wasLookedUp) return []
    const { name, tag } = splitReference(image)
    if (tag === '' || !this.hasOwn(`${name}:${tag}`) || this.deps.findHere(image)) return []
    return [
      `${spec.name} runs the registry's image ${name}:${tag}, not the one that was built or loaded on this host: push that one, or use --no-resolve-image (in a stack, --build)`,
    ]
  }

  private async warnOfMissingImage({ spec, image }: Write): Promise<string[]> {
    const { workers, isEveryNode } = this.listReachable()
    const found = await this.askAll(workers, image)
    const [first] = found
    if (!first) {
      return [
        `no ${isEveryNode ? 'node' : 'manager'} has image ${image}, so tasks of ${spec.name} start only if a registry gives it: check the name and the login, or build or load it on a manager`,
      ]
    }
    if (found.some(({ isInRegistry }) => isInRegistry)) return []
    const holders = found.map(({ node }) => node)
    const lacking = eligibleNodes(this.deps.manager().view.list('node'), spec).filter(
      ({ id }) => !holders.some((one) => one.id === id),
    )
    if (lacking.length === 0) return []
    return [
      `${listNodes(lacking)} cannot get image ${image}, because only workers have it (${listNodes(holders)}): copy it to a manager with "skep --node ${nodeName(first.node)} save ${image} | skep load", and update the service with --image`,
    ]
  }

  /** An id names the bytes themselves, so a worker's image counts too. */
  private async findNewest(image: string): Promise<Found | undefined> {
    const { managers, workers } = this.listReachable()
    const found = await this.askAll(managers, image)
    if (found.length > 0 || !isDigest(image)) return found.sort((a, b) => b.taggedAtMs - a.taggedAtMs)[0]
    return (await this.askAll(workers, image)).find(({ builds }) => builds.length === 1 && builds[0]?.id === image)
  }

  /** The nodes to ask. `isEveryNode` is false if there are more workers than are asked. */
  private listReachable(): { managers: Node[]; workers: Node[]; isEveryNode: boolean } {
    const { view, nodeId } = this.deps.manager()
    const nodes = view
      .list('node')
      .filter(
        (node) => node.id === nodeId || (node.status.state === NodeState.ready && runsAtLeast(node, fixedImagesSince)),
      )
    const isManager = ({ id, spec }: Node): boolean => id === nodeId || spec.role === NodeRole.manager
    const workers = nodes.filter((node) => !isManager(node))
    return {
      managers: nodes.filter(isManager),
      workers: workers.slice(0, workersMax),
      isEveryNode: workers.length <= workersMax,
    }
  }

  private async askAll(nodes: readonly Node[], name: string): Promise<Found[]> {
    return (await Promise.all(nodes.map((node) => this.ask(node, name)))).filter((found) => found !== undefined)
  }

  /** Undefined if the node lacks the image, or does not answer. */
  private async ask(node: Node, name: string): Promise<Found | undefined> {
    const { nodeId, askNode } = this.deps.manager()
    if (node.id === nodeId) {
      const here = this.deps.findHere(name)
      return here && { ...here, node }
    }
    using limit = new TimeLimit(this.deps.clock, answerWaitMs, () => unavailable('the node did not answer'))
    try {
      const answer = await askNode(node.id, namedImageQuestion, Buffer.from(name), limit.signal)
      const found = readNamedImage(answer)
      return found && { ...found, node }
    } catch {
      return undefined
    }
  }
}

function hasImageName(spec: ServiceSpec | undefined, image: string): boolean {
  return spec?.task.container !== undefined && isSameImageName(spec.task.container.image, image)
}

function fixedImageOf(spec: ServiceSpec | undefined, image: string): FixedImage | undefined {
  return hasImageName(spec, image) ? spec?.task.container?.fixedImage : undefined
}

function isSameBuild(a: FixedImage, b: FixedImage): boolean {
  return deepEqual(a.builds, b.builds)
}

/** Whether a node's own image is another one than the build that it would get, and has got its name later. */
function isNewerBuild(own: Found, other: FixedImage): boolean {
  const platform = own.node.description?.platform
  const replacement = buildFor(other, platform)
  return (
    replacement !== undefined && replacement.id !== buildFor(own, platform)?.id && own.taggedAtMs > other.taggedAtMs
  )
}

function isSameButForBuild(a: ServiceSpec, b: ServiceSpec): boolean {
  const toComparable = (spec: ServiceSpec): ServiceSpec => ({
    ...spec,
    task: withoutCredentials(withFixedImage(spec.task, undefined)),
  })
  return deepEqual(toComparable(a), toComparable(b))
}

/**
 * Whether fixing the image would only restart tasks that run it: the service is from before images were fixed, nothing
 * else replaces its tasks, and they all were created after the image got its name.
 */
function isRunningAlready(tx: ReadTx, stored: Service, next: ServiceSpec, image: FixedImage): boolean {
  if (!taskSpecsEqual(stored.spec.task, withFixedImage(withNetworkIds(tx, withFileIds(tx, next)).task, undefined)))
    return false
  const wanted = tx.tasksByService(stored.id).filter(({ desiredState }) => desiredState <= TaskState.running)
  return (
    wanted.length > 0 &&
    wanted.every(({ status, meta }) => status.state === TaskState.running && meta.createdAtMs > image.taggedAtMs)
  )
}
