import type { HolderSearch, ManagerImagesBackend } from '#api/images/manager-images.js'
import { delay } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { ImageStore } from '#engine/image/image-store.js'
import { isImageReference, parseReference } from '#model/images/image-reference.js'
import { buildFor } from '#model/images/pinned-image.js'
import { builderOfName } from '#model/images/planned-build.js'
import { NodeRole, NodeState, type Node } from '#model/node.js'
import { ImageFinder, type FoundImage, type ImageFinderDeps } from './image-finder.js'
import { listNodes } from './image-warnings.js'

interface ManagerImagesDeps extends ImageFinderDeps {
  isManager(): boolean
  store: Pick<ImageStore, 'setName'>
  /** Resolves when the image with this id is on this host. */
  fetch(id: string, name: string, signal: AbortSignal): Promise<void>
}

/** How long a silent manager is asked again, if a request must not overlook its build. */
const silentWaitMs = 20_000
const retryMs = 500

const isId = (name: string): boolean => /^(sha256:)?[0-9a-f]{4,64}$/.test(name)

/** Finds the manager that has the image which a user means. */
export class ManagerImages implements ManagerImagesBackend {
  private readonly finder: ImageFinder

  constructor(private readonly deps: ManagerImagesDeps) {
    this.finder = new ImageFinder(deps)
  }

  async findHolders(
    name: string,
    search: HolderSearch,
    signal?: AbortSignal,
  ): Promise<{ nodeId: string; isHere: boolean }[]> {
    return (await this.find(name, search, signal)).map(({ node }) => ({ nodeId: node.id, isHere: this.isHere(node) }))
  }

  listOtherManagers(): string[] {
    if (!this.deps.isManager()) return []
    return this.finder.listReachable().managers.flatMap((node) => (this.isHere(node) ? [] : node.id))
  }

  async fetchNewest(name: string, search: HolderSearch, signal: AbortSignal): Promise<void> {
    if (isId(name) || name.includes('@') || !isImageReference(name)) return
    const [newest] = await this.find(name, search, signal)
    if (!newest || this.isHere(newest.node)) return
    const { view, nodeId } = this.deps.manager()
    const platform = view.get('node', nodeId)?.description?.platform
    const id = buildFor(newest, platform)?.id
    if (id === undefined || id === buildFor(this.deps.findHere(name), platform)?.id) return
    await this.deps.fetch(id, name, signal)
    // The original stays the newest, because only it has the other platforms and the attestations.
    await this.deps.store.setName(parseReference(name), id, newest.taggedAtMs - 1, newest.builder)
  }

  private async find(name: string, search: HolderSearch, signal?: AbortSignal): Promise<FoundImage[]> {
    const { clock } = this.deps
    // An id means the same image everywhere, and so does the temporary name of a deployment's build.
    const isUnique = isId(name) || builderOfName(name) !== undefined
    if (!this.deps.isManager() || (isUnique && this.deps.findHere(name))) return []
    const deadlineMs = clock.monotonicMs() + silentWaitMs
    for (;;) {
      const { found, silent } = await this.finder.askManagers(name)
      const [newest] = found
      const isOfRegistry = newest?.isInRegistry && this.deps.findHere(name)?.isInRegistry !== false
      if (isOfRegistry && !search.withRegistryImages) return []
      if (!search.mustBeSure || (newest && (isUnique || name.includes('@')))) return found
      const doubtful = [...silent, ...this.listDownSince(newest?.taggedAtMs ?? 0)]
      if (doubtful.length === 0) return found
      // After an election, the state of a manager that is up is unknown for a moment.
      if (doubtful.every(({ status }) => status.state === NodeState.down) || clock.monotonicMs() >= deadlineMs)
        throw unavailable(
          `${listNodes(doubtful)} does not answer, and may have the newest build of ${name}. Try again when it is back, or build the image again`,
        )
      await delay(clock, retryMs, signal)
    }
  }

  /** The managers that are away, and were still there at this time. A node's record changes when it is found down. */
  private listDownSince(timeMs: number): Node[] {
    return this.deps
      .manager()
      .view.list('node')
      .filter(
        (node) => node.spec.role === NodeRole.manager && node.status.state !== NodeState.ready && !this.isHere(node),
      )
      .filter(({ meta }) => meta.updatedAtMs > timeMs)
  }

  private isHere({ id }: Node): boolean {
    return id === this.deps.manager().nodeId
  }
}
