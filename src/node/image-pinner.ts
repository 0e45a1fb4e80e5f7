import type { ImageIntent, ServiceImagesBackend } from '#api/services/image-backend.js'
import type { Clock } from '#base/clock.js'
import { isDigest } from '#engine/image/descriptor.js'
import { withNetworkIds } from '#manager/specs/networks.js'
import { withFileIds } from '#manager/store/resolve.js'
import type { ReadTx } from '#manager/store/store.js'
import { deepEqual, taskSpecsEqual, withoutCredentials } from '#model/schema/equality.js'
import { splitReference } from '#model/images/image-reference.js'
import { nodeName, NodeRole, type Node } from '#model/node.js'
import {
  buildFor,
  isSameImageName,
  withPinnedImage,
  type PinnedImage,
  type NamedImage,
} from '#model/images/pinned-image.js'
import { ask, canAnswer, type AskNode } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { eligibleNodes, listNodes, shortIdOf, warnOfUnservedNodes } from './image-warnings.js'

export interface ImagePinnerDeps {
  /** This manager: its id, its copy of the store, and its way to other nodes. Throws if the host is no manager. */
  manager(): { nodeId: string; view: ReadTx; askNode: AskNode }
  /** The image that a name or id means on this host. */
  findHere(name: string): NamedImage | undefined
  clock: Clock
}

/** The most workers that are asked for an image. */
const workersMax = 100

/** An image on the node that has it. */
interface Found extends NamedImage {
  node: Node
}

/** One write of a service. `current` is its pinned image, unless the name of the image changes. */
interface Write {
  spec: ServiceSpec
  image: string
  stored: Service | undefined
  current: PinnedImage | undefined
  wasLookedUp: boolean
  /** Whether the client wants what the name means now, and has no digest from a registry. */
  wantsLatest: boolean
}

interface Choice {
  pinned?: PinnedImage | undefined
  warnings: string[]
}

/**
 * Decides which bytes a service runs if the client has sent no digest. No registry is asked: an image counts as in none
 * if it was neither pulled nor pushed under its name. The name means the image that a manager has tagged last. Tags of
 * workers do not count, or any worker could have its own program run with the secrets of a service.
 */
export class ImagePinner implements ServiceImagesBackend {
  constructor(private readonly deps: ImagePinnerDeps) {}

  hasOwn(name: string): boolean {
    return this.deps.findHere(name)?.isInRegistry === false
  }

  async pin(
    sent: ServiceSpec,
    stored: Service | undefined,
    { wasLookedUp, skipsLookUp = false, isRollback }: ImageIntent,
  ): Promise<{ spec: ServiceSpec; warnings: string[] }> {
    const spec = (isRollback && stored?.previousSpec) || sent
    const { container } = spec.task
    if (!container) return { spec, warnings: [] }
    const { image, fixedImage: given } = container
    const current = pinnedImageOf(stored?.spec, image)
    const previous = pinnedImageOf(stored?.previousSpec, image)
    const isForced = current !== undefined && spec.task.forceUpdate !== stored?.spec.task.forceUpdate
    // An update that changes nothing can only be meant for the image.
    const isForImage = skipsLookUp && stored !== undefined && isSameButForBuild(stored.spec, spec)
    const wantsLatest = wasLookedUp || given?.builds.length === 0 || isForced || isForImage
    const write = { spec, image, stored, current, wasLookedUp, wantsLatest }
    // Some clients roll back by sending the previous spec.
    const isRestored = isRollback || (previous && deepEqual(given, previous) && !deepEqual(given, current))
    const { pinned, warnings } = isRestored ? await this.keepPin(write, previous) : await this.choosePin(write)
    if (pinned) warnings.push(...warnOfUnservedNodes(this.deps.manager().view.list('node'), spec, pinned))
    return { spec: { ...spec, task: withPinnedImage(spec.task, pinned) }, warnings }
  }

  private async choosePin(write: Write): Promise<Choice> {
    const { spec, image, stored, current, wantsLatest } = write
    if (image.includes('@')) return { warnings: this.warnOfHiddenBuild(write) }
    if (spec.task.container?.pullPolicy === 'always') {
      const warning = `${spec.name} no longer runs the pinned build of image ${image}: its pull policy is "always"`
      return { warnings: current ? [warning] : [] }
    }
    const here = this.deps.findHere(image)
    if (hasImageName(stored?.spec, image) && !wantsLatest) {
      const choice = await this.keepPin(write, current)
      if (current && here && here.taggedAtMs > current.taggedAtMs && !isSameBuild(here, current))
        choice.warnings.push(
          `${spec.name} keeps build ${shortIdOf(current)} of image ${image}, and this host has a newer one: roll it out with "skep service update --image ${image} ${spec.name}"`,
        )
      return choice
    }
    if (here?.isInRegistry && !current && !wantsLatest) return { warnings: [] }
    const newest = await this.findNewest(image)
    return current ? this.renewPin(write, current, newest) : this.chooseFirstPin(write, newest)
  }

  /** For a service whose image is pinned already, under the same name. */
  private async renewPin(write: Write, current: PinnedImage, newest: Found | undefined): Promise<Choice> {
    if (!newest || isSameBuild(newest, current)) return this.keepPin(write, current, newest)
    if (newest.taggedAtMs > current.taggedAtMs) return this.pinTo(write, newest)
    const { spec, image } = write
    const choice = await this.keepPin(write, current)
    const name = nodeName(newest.node)
    choice.warnings.push(
      `${spec.name} keeps build ${shortIdOf(current)} of image ${image}, because ${shortIdOf(newest)} on ${name} is older: to run that one, use "skep tag ${image} ${image}" on ${name} and try again`,
    )
    return choice
  }

  private async chooseFirstPin(write: Write, newest: Found | undefined): Promise<Choice> {
    const { spec, stored, wantsLatest } = write
    const { view } = this.deps.manager()
    if (newest?.isInRegistry) return { warnings: [] }
    if (!newest) return { warnings: wantsLatest ? await this.warnOfMissingImage(write) : [] }
    if (stored && isRunningAlready(view, stored, spec, newest)) return { warnings: [] }
    return this.pinUnlessWorkerHasNewer(write, newest)
  }

  /** A service whose workers run their own images must not go back to an older one that a manager still has. */
  private async pinUnlessWorkerHasNewer(write: Write, build: Found): Promise<Choice> {
    const { spec, image, stored } = write
    const found = await this.askAll(eligibleNodes(this.listReachable().workers, spec), image)
    const [newer] = found.filter((own) => isNewerBuild(own, build)).sort((a, b) => b.taggedAtMs - a.taggedAtMs)
    if (!newer) return this.pinTo(write, build)
    const worker = nodeName(newer.node)
    const staysUnpinned = hasImageName(stored?.spec, image)
    const outcome = staysUnpinned ? 'each node runs its own' : `${spec.name} runs the older one`
    const warning = `${worker} has a newer image ${image} than ${nodeName(build.node)}, and ${outcome}: to run it everywhere, copy it to a manager with "skep --node ${worker} save ${image} | skep load", and update the service with --image`
    return { pinned: staysUnpinned ? undefined : this.pinTo(write, build).pinned, warnings: [warning] }
  }

  private pinTo({ image, wasLookedUp }: Write, { builds, taggedAtMs, node }: Found): Choice {
    const pinned = { builds, taggedAtMs }
    const here = this.deps.findHere(image)
    // Docker's client has just said that each node will run its own image.
    const isWorthSaying = wasLookedUp || !here || !isSameBuild(here, pinned)
    const notice = `image ${image} is pinned to build ${shortIdOf(pinned)} of ${nodeName(node)}: nodes get it from each other, and all run the same`
    return { pinned, warnings: isWorthSaying ? [notice] : [] }
  }

  /** Warns if the image is lost. `known` is a copy that was found already. */
  private async keepPin({ spec, image }: Write, pinned: PinnedImage | undefined, known?: Found): Promise<Choice> {
    const id = pinned?.builds[0]?.id
    if (!pinned || id === undefined || known || this.deps.findHere(id)) return { pinned, warnings: [] }
    const { managers, workers, isEveryNode } = this.listReachable()
    const answers = [...managers, ...workers].map(async (node) => {
      if (!(await this.ask(node, id))) throw new Error('the node lacks the image')
    })
    const isHeld = await Promise.any(answers).then(
      () => true,
      () => false,
    )
    const warning = `no node that answers has build ${shortIdOf(pinned)} of image ${image}, so new tasks of ${spec.name} cannot start: bring its node back, or build the image again and update the service with --image`
    return { pinned, warnings: isHeld || !isEveryNode ? [] : [warning] }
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
    const nodes = view.list('node').filter((node) => node.id === nodeId || canAnswer(node, questions.namedImage))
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
    try {
      const found = await ask({ askNode, clock: this.deps.clock }, node.id, questions.namedImage, name)
      return found && { ...found, node }
    } catch {
      return undefined
    }
  }
}

function hasImageName(spec: ServiceSpec | undefined, image: string): boolean {
  return spec?.task.container !== undefined && isSameImageName(spec.task.container.image, image)
}

function pinnedImageOf(spec: ServiceSpec | undefined, image: string): PinnedImage | undefined {
  return hasImageName(spec, image) ? spec?.task.container?.fixedImage : undefined
}

function isSameBuild(a: PinnedImage, b: PinnedImage): boolean {
  return deepEqual(a.builds, b.builds)
}

/** Whether a node's own image is another one than the build that it would get, and has got its name later. */
function isNewerBuild(own: Found, other: PinnedImage): boolean {
  const platform = own.node.description?.platform
  const replacement = buildFor(other, platform)
  return (
    replacement !== undefined && replacement.id !== buildFor(own, platform)?.id && own.taggedAtMs > other.taggedAtMs
  )
}

function isSameButForBuild(a: ServiceSpec, b: ServiceSpec): boolean {
  const toComparable = (spec: ServiceSpec): ServiceSpec => ({
    ...spec,
    task: withoutCredentials(withPinnedImage(spec.task, undefined)),
  })
  return deepEqual(toComparable(a), toComparable(b))
}

/**
 * Whether pinning the image would only restart tasks that run it: the service is from before images were pinned, nothing
 * else replaces its tasks, and they all were created after the image got its name.
 */
function isRunningAlready(tx: ReadTx, stored: Service, next: ServiceSpec, image: PinnedImage): boolean {
  if (!taskSpecsEqual(stored.spec.task, withPinnedImage(withNetworkIds(tx, withFileIds(tx, next)).task, undefined)))
    return false
  const wanted = tx.tasksByService(stored.id).filter(({ desiredState }) => desiredState <= TaskState.running)
  return (
    wanted.length > 0 &&
    wanted.every(({ status, meta }) => status.state === TaskState.running && meta.createdAtMs > image.taggedAtMs)
  )
}
