import type { CompletedSpec, ImageIntent, ServiceImagesBackend } from '#api/services/image-backend.js'
import { conflict, invalid } from '#base/errors.js'
import { shortId } from '#base/short-id.js'
import { isDigest } from '#engine/image/descriptor.js'
import { withNetworkIds } from '#manager/specs/networks.js'
import { withFileIds } from '#manager/store/resolve.js'
import type { ReadTx } from '#manager/store/store.js'
import type { MountSpec } from '#model/containers/container-spec.js'
import { deepEqual, taskSpecsEqual, withoutCredentials } from '#model/schema/equality.js'
import { splitReference } from '#model/images/image-reference.js'
import { nodeName } from '#model/node.js'
import {
  buildFor,
  isSameImageName,
  listMountedImages,
  withHookImage,
  withMountedImage,
  withPinnedImage,
  type ImageUser,
  type PinnedImage,
} from '#model/images/pinned-image.js'
import type { PreStartHook, Service, ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { isShippedMount } from '#model/images/shipped-image.js'
import { ImageFinder, type FoundImage, type ImageFinderDeps, type ImageSearch } from './image-finder.js'
import { eligibleNodes, listNodes, shortIdOf, warnOfUnservedNodes } from './image-warnings.js'
import { pinShippedMount } from './shipped-pins.js'
import { findRunningBuild, findShadowedBuild, isBuiltByStackOf, wasDeployed, withBuildInputs } from './stack-builds.js'

/** One write of a service. `current` is its pinned image, unless the name of the image changes. */
interface Write {
  spec: ServiceSpec
  image: string
  stored: Service | undefined
  current: PinnedImage | undefined
  wasLookedUp: boolean
  /** Whether the client wants what the name means now, and has no digest from a registry. */
  wantsLatest: boolean
  /** As `wantsLatest`, but `--force` alone does not count. */
  asksForLatest: boolean
  skipsLookUp: boolean
}

type ListParts = (spec: ServiceSpec) => readonly ImageUser[]
const listHooks: ListParts = ({ before }) => before?.preStart ?? []
const listMounts: ListParts = ({ task }) => listMountedImages(task)

interface Choice {
  pinned?: PinnedImage | undefined
  warnings: string[]
}

/**
 * Decides which bytes a service runs if the client has sent no digest. No registry is asked: an image counts as in none
 * if it was neither pulled nor pushed under its name. The name means the image that a manager has tagged last. Tags of
 * workers do not count, or any worker could have its own program run with the secrets of a service. A deployment that has
 * built the image sends its id, and no tag is looked up.
 */
export class ImagePinner implements ServiceImagesBackend {
  private readonly finder: ImageFinder

  constructor(private readonly deps: ImageFinderDeps) {
    this.finder = new ImageFinder(deps)
  }

  async hasOwn(name: string): Promise<boolean> {
    // An id means the same on every manager, so one that is busy need not be awaited.
    if (name.includes('@') && this.deps.findHere(name)?.isInRegistry === false) return true
    return (await this.finder.askManagers(name)).found[0]?.isInRegistry === false
  }

  async pin(sent: ServiceSpec, stored: Service | undefined, intent: ImageIntent): Promise<CompletedSpec> {
    const given = (intent.isRollback && stored?.previousSpec) || sent
    const { spec: pinned, warnings } = await this.pinTask(given, stored, intent)
    const spec = withBuildInputs(pinned, stored?.spec, given.task.container?.fixedImage?.wantedId !== undefined)
    const { container } = spec.task
    const pinPart = async (part: ImageUser, listParts: ListParts): Promise<PinnedImage | undefined> => {
      const choice = await this.pinPart(spec, part, listParts, stored, intent)
      warnings.push(...choice.warnings)
      return choice.pinned
    }
    const preStart: PreStartHook[] = []
    for (const hook of spec.before?.preStart ?? [])
      preStart.push(withHookImage(hook, hasImageName(spec, hook.image) ? undefined : await pinPart(hook, listHooks)))
    const mounts: MountSpec[] = []
    for (const mount of container?.mounts ?? []) {
      if (isShippedMount(mount)) {
        const deps = { view: this.deps.manager().view, hasOwn: (name: string) => this.hasOwn(name) }
        mounts.push(await pinShippedMount(deps, mount, { spec, stored }, intent))
        continue
      }
      const part = { image: mount.source, fixedImage: mount.image?.fixedImage }
      mounts.push(withMountedImage(mount, mount.type === 'image' ? await pinPart(part, listMounts) : undefined))
    }
    const task = { ...spec.task, ...(container && { container: { ...container, mounts } }) }
    const before = spec.before && { before: { ...spec.before, preStart } }
    return { spec: { ...spec, task, ...before }, warnings: [...new Set(warnings)] }
  }

  /** The image of a hook or mount is pinned on request, and then treated as if it were the service's. */
  private async pinPart(
    spec: ServiceSpec,
    { image, fixedImage: given }: ImageUser,
    listParts: ListParts,
    stored: Service | undefined,
    { isRollback, keepsImage = false }: ImageIntent,
  ): Promise<Choice> {
    const pinOf = (one: ServiceSpec | undefined): PinnedImage | undefined =>
      one && listParts(one).find((part) => isSameImageName(part.image, image))?.fixedImage
    if (image === '' || !(given ?? pinOf(stored?.spec))) return { warnings: [] }
    const asService = (one: ServiceSpec, pinned = pinOf(one)): ServiceSpec => {
      const container = one.task.container && { ...one.task.container, image, pullPolicy: '' as const }
      return { ...one, task: withPinnedImage({ ...one.task, ...(container && { container }) }, pinned) }
    }
    const before = stored && {
      ...stored,
      spec: asService(stored.spec),
      ...(stored.previousSpec && { previousSpec: asService(stored.previousSpec) }),
    }
    const result = await this.pinTask(asService(spec, given), before, { wasLookedUp: false, isRollback, keepsImage })
    const pinned = result.spec.task.container?.fixedImage
    // The warnings about a service's own image advise `--image`, which would make the service run this one.
    if (!pinned || result.warnings.length === 0) return { pinned, warnings: [] }
    const warning = `${spec.name} uses build ${shortIdOf(pinned)} of image ${image}, which may be outdated or missing on some nodes. To build it again, deploy the stack with --build`
    return { pinned, warnings: [warning] }
  }

  private async pinTask(spec: ServiceSpec, stored: Service | undefined, intent: ImageIntent): Promise<CompletedSpec> {
    const { wasLookedUp, skipsLookUp = false, isRollback, keepsImage = false } = intent
    const { container } = spec.task
    if (!container) return { spec, warnings: [] }
    const { image, fixedImage: given } = container
    const current = pinnedImageOf(stored?.spec, image)
    const previous = pinnedImageOf(stored?.previousSpec, image)
    const isForced = current !== undefined && spec.task.forceUpdate !== stored?.spec.task.forceUpdate
    // An update that changes nothing can only be meant for the image.
    const isForImage = skipsLookUp && stored !== undefined && isSameButForBuild(stored.spec, spec)
    const asksForLatest = wasLookedUp || given?.builds.length === 0 || isForImage
    const wantsLatest = !keepsImage && (asksForLatest || isForced)
    const write = { spec, image, stored, current, wasLookedUp, wantsLatest, asksForLatest, skipsLookUp }
    // Some clients roll back by sending the previous spec.
    const isRestored = isRollback || (previous && deepEqual(given, previous) && !deepEqual(given, current))
    const choice = isRestored ? await this.keepPin(write, previous) : await this.choosePin(write)
    const { pinned, warnings } = choice
    if (pinned) {
      const nodes = this.deps.manager().view.list('node')
      const known = stored && current ? warnOfUnservedNodes(nodes, stored.spec, current) : []
      warnings.push(...warnOfUnservedNodes(nodes, spec, pinned).filter((warning) => !known.includes(warning)))
    }
    return { spec: { ...spec, task: withPinnedImage(spec.task, pinned) }, warnings }
  }

  private async choosePin(write: Write): Promise<Choice> {
    const { spec, image, stored, current, wantsLatest } = write
    // Only a restore pins a name with a digest, whose registry may be gone.
    if (image.includes('@')) return { pinned: current, warnings: this.warnOfHiddenBuild(write) }
    if (spec.task.container?.pullPolicy === 'always') return { warnings: [] }
    const wantedId = spec.task.container?.fixedImage?.wantedId
    if (wantedId !== undefined) return this.pinById(write, wantedId)
    const { view } = this.deps.manager()
    const here = this.deps.findHere(image)
    if (hasImageName(stored?.spec, image) && !wantsLatest) {
      const choice = await this.keepPin(write, current)
      const isNews = current && here && isNewsTo(write, here, current) && !wasDeployed(view, spec, here)
      if (isNews && !findShadowedBuild(view, spec, here))
        choice.warnings.push(
          `${spec.name} keeps build ${shortIdOf(current)} of image ${image}, and this host has a newer one: roll it out with "skep service update --image ${image} ${spec.name}"`,
        )
      return choice
    }
    if (here?.isInRegistry && !current && !wantsLatest) return { warnings: [] }
    const { found, silent } = await this.search(image)
    const [newest] = found
    const own = newest && findShadowedBuild(view, spec, newest)
    if (own && !isSameBuild(current ?? own, newest)) return this.passOverOtherStack(write, current ?? own, newest)
    const choice = await (current ? this.renewPin(write, current, newest) : this.chooseFirstPin(write, newest))
    if (current && silent.length > 0)
      choice.warnings.push(
        `${listNodes(silent)} did not answer, and may have a newer build of image ${image}. If so, update ${spec.name} again`,
      )
    return choice
  }

  /** The build has to have a tag in the image's repository. Otherwise a grant for one name would cover every image. */
  private async pinById(write: Write, id: string): Promise<Choice> {
    const { spec, image, current } = write
    if (!isDigest(id)) throw invalid(`FixedImage.WantedID of ${spec.name} must be "sha256:" and 64 hex digits`)
    const name = `${splitReference(image).name}@${id}`
    const running = findRunningBuild(this.deps.manager().view, spec, id)
    const build = running ?? this.deps.findHere(name) ?? (await this.finder.askManagers(name)).found[0]
    if (!build)
      throw conflict(`no manager has build ${shortId(id)} of image ${image}, which ${spec.name} needs. Build it again`)
    const { builds, taggedAtMs } = build
    const pinned = current && isSameBuild(build, current) ? current : { builds, taggedAtMs, isOwnBuild: true }
    return this.keepPin(write, pinned, build !== running)
  }

  private async passOverOtherStack(write: Write, own: PinnedImage, { node }: FoundImage): Promise<Choice> {
    const { spec, image } = write
    const choice = await this.keepPin(write, own)
    choice.warnings.push(
      `${spec.name} runs its stack's build ${shortIdOf(own)} of image ${image}, because the name means another stack's build. To run that one, use "skep tag ${image} ${image}" on ${nodeName(node)} and try again`,
    )
    return choice
  }

  /** For a service whose image is pinned already, under the same name. */
  private async renewPin(write: Write, current: PinnedImage, newest: FoundImage | undefined): Promise<Choice> {
    if (!newest || isSameBuild(newest, current)) return this.keepPin(write, current, newest !== undefined)
    const { spec, image, stored, asksForLatest } = write
    const isWithdrawn = !asksForLatest && stored !== undefined && wasWithdrawn(this.deps.manager().view, stored, newest)
    const isNewer = newest.taggedAtMs > current.taggedAtMs
    if (isNewer && !isWithdrawn) return this.pinTo(write, newest)
    const choice = await this.keepPin(write, current)
    const name = nodeName(newest.node)
    const reason = isNewer
      ? `${shortIdOf(newest)} was rolled back. To run it again, use "skep service update --image ${image} ${spec.name}"`
      : `${shortIdOf(newest)} on ${name} is older: to run that one, use "skep tag ${image} ${image}" on ${name} and try again`
    choice.warnings.push(`${spec.name} keeps build ${shortIdOf(current)} of image ${image}, because ${reason}`)
    return choice
  }

  private async chooseFirstPin(write: Write, newest: FoundImage | undefined): Promise<Choice> {
    const { spec, stored, wantsLatest } = write
    const { view } = this.deps.manager()
    if (newest?.isInRegistry) return { warnings: [] }
    if (!newest) return { warnings: wantsLatest ? await this.warnOfMissingImage(write) : [] }
    if (stored && isRunningAlready(view, stored, spec, newest)) return { warnings: [] }
    return this.pinUnlessWorkerHasNewer(write, newest)
  }

  /** A service whose workers run their own images must not go back to an older one that a manager still has. */
  private async pinUnlessWorkerHasNewer(write: Write, build: FoundImage): Promise<Choice> {
    const { spec, image, stored } = write
    const { found } = await this.finder.askAll(eligibleNodes(this.finder.listReachable().workers, spec), image)
    const newer = found.find((own) => isNewerBuild(own, build))
    if (!newer) return this.pinTo(write, build)
    const worker = nodeName(newer.node)
    const staysUnpinned = hasImageName(stored?.spec, image)
    const outcome = staysUnpinned ? 'each node runs its own' : `${spec.name} runs the older one`
    const warning = `${worker} has a newer image ${image} than ${nodeName(build.node)}, and ${outcome}: to run it everywhere, copy it to a manager with "skep --node ${worker} save ${image} | skep load", and update the service with --image`
    return { pinned: staysUnpinned ? undefined : this.pinTo(write, build).pinned, warnings: [warning] }
  }

  private pinTo({ spec }: Write, found: FoundImage): Choice {
    const { builds, taggedAtMs } = found
    return { pinned: { builds, taggedAtMs, ...(isBuiltByStackOf(spec, found) && { isOwnBuild: true }) }, warnings: [] }
  }

  /** Warns if the image is lost. With `isFound`, a node is known to have it. */
  private async keepPin({ spec, image }: Write, pinned: PinnedImage | undefined, isFound = false): Promise<Choice> {
    const id = pinned?.builds[0]?.id
    if (!pinned || id === undefined || isFound || this.deps.findHere(id)) return { pinned, warnings: [] }
    const { managers, workers, isEveryNode } = this.finder.listReachable()
    const answers = [...managers, ...workers].map(async (node) => {
      if ((await this.finder.askAll([node], id)).found.length === 0) throw new Error('the node lacks the image')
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
    if (tag === '' || this.deps.findHere(`${name}:${tag}`)?.isInRegistry !== false || this.deps.findHere(image))
      return []
    return [
      `${spec.name} runs the registry's image ${name}:${tag}, not the one that was built or loaded on this host: push that one, or use --no-resolve-image (in a stack, --build)`,
    ]
  }

  private async warnOfMissingImage({ spec, image }: Write): Promise<string[]> {
    const { workers, isEveryNode } = this.finder.listReachable()
    const { found } = await this.finder.askAll(workers, image)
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
  private async search(name: string): Promise<ImageSearch> {
    const ofManagers = await this.finder.askManagers(name)
    if (ofManagers.found.length > 0 || !isDigest(name)) return ofManagers
    const { found } = await this.finder.askAll(this.finder.listReachable().workers, name)
    return { found: found.filter(({ builds }) => builds.length === 1 && builds[0]?.id === name), silent: [] }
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

/**
 * Whether to say that the service keeps its build although `build` is newer. The first update after that build says it.
 * So does each one of Docker's client 29 that replaces tasks, which looks the same with and without `--image`.
 */
function isNewsTo({ spec, stored, skipsLookUp }: Write, build: PinnedImage, current: PinnedImage): boolean {
  if (!stored || build.taggedAtMs <= current.taggedAtMs || isSameBuild(build, current)) return false
  if (build.taggedAtMs > (stored.specChangedAtMs ?? 0)) return true
  return skipsLookUp && !taskSpecsEqual(stored.spec.task, withPinnedImage(spec.task, current))
}

/** Whether the service has had this build and has left it, and nobody has built or tagged it since. */
function wasWithdrawn(tx: ReadTx, { id, previousSpec, specChangedAtMs = 0 }: Service, build: PinnedImage): boolean {
  return (
    build.taggedAtMs <= specChangedAtMs &&
    [previousSpec?.task, ...tx.tasksByService(id).map(({ spec }) => spec)].some((task) =>
      deepEqual(task?.container?.fixedImage?.builds, build.builds),
    )
  )
}

/** Whether a node's own image is another one than the build that it would get, and has got its name later. */
function isNewerBuild(own: FoundImage, other: PinnedImage): boolean {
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
 * Whether pinning the image would only restart tasks that run it: the service has no pinned image yet, nothing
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
