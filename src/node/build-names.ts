import type { Images } from '#engine/image/images.js'
import { untag } from '#engine/image/image-remove.js'
import { markForServices, newServiceMark } from '#engine/image/service-images.js'
import { listNamedBuilds } from '#manager/stacks/rules/build-names.js'
import type { ReadTx } from '#manager/store/store.js'
import {
  canonicalName,
  familiarName,
  parseReference,
  referenceOf,
  withDefaultTag,
} from '#model/images/image-reference.js'
import type { NamedImage, NameImageOrder } from '#model/images/pinned-image.js'
import { builderOfName } from '#model/images/planned-build.js'
import { findNamedImage } from './named-image.js'

interface BuildNamesDeps {
  images: Pick<Images, 'store' | 'tag'>
  /** Resolves when the image with this id is on this host. */
  fetch(id: string, name: string): Promise<void>
  /** Undefined if this host is no manager. */
  view(): ReadTx | undefined
}

/** Keeps the names of stacks' builds on this node with the images that the stacks run. See `listNamedBuilds`. */
export class BuildNames {
  /** The last order for each name that is being carried out. An earlier one may still be fetching its image. */
  private readonly latest = new Map<string, NameImageOrder>()

  constructor(private readonly deps: BuildNamesDeps) {}

  /** A deployment names its build from the temporary name. That does nothing if a stack runs another build under the name. */
  async tag(ref: string, repo: string, tag: string): Promise<void> {
    const { images } = this.deps
    const view = builderOfName(ref) === undefined ? undefined : this.deps.view()
    const wanted = view && listNamedBuilds(view).get(canonicalName(withDefaultTag(referenceOf(repo, tag))))?.pinned
    const given = wanted?.isOwnBuild ? findNamedImage(images.store, ref) : undefined
    if (given && !given.builds.some(({ id }) => id === wanted?.builds[0]?.id)) return
    await images.tag(ref, repo, tag)
  }

  /** A node that lacks the image, and need not fetch it, takes the name from an outdated build. */
  async follow(order: NameImageOrder): Promise<void> {
    const { name, id, mustFetch } = order
    this.latest.set(name, order)
    try {
      if (mustFetch) await this.deps.fetch(id, name)
    } finally {
      // Even after a failure, the name must not stay with a build that was withdrawn.
      if (this.latest.get(name) === order) {
        this.latest.delete(name)
        await this.moveName(order)
      }
    }
  }

  private async moveName(order: NameImageOrder): Promise<void> {
    const { store } = this.deps.images
    const { name, id, builder, taggedAtMs } = order
    const [reference, present] = [parseReference(name), findNamedImage(store, name)]
    if (present?.builds.some((build) => build.id === id) || !mayMove(present, order)) return
    if (!store.byId(id)) {
      if (present?.builder !== undefined) await untag(store, store.find(name).id, reference, [])
      return
    }
    const target = store.target(id)
    markForServices(store, [id], newServiceMark(store, [reference], true))
    // Managers use the newest tag. A node with only one platform dates its tag earlier, so that the full index wins.
    await store.setName(reference, target, Math.max(1, target === id ? taggedAtMs - 1 : taggedAtMs), builder)
    store.emit('tag', id, { name: familiarName(reference) })
  }
}

/** The name stays with an image that a user has built, pulled or tagged after the stack's build, for the next deployment. */
function mayMove(present: NamedImage | undefined, { builder, isOwnBuild, taggedAtMs }: NameImageOrder): boolean {
  if (!isOwnBuild) return present?.builder === builder
  return !present || present.builder !== undefined || present.taggedAtMs < taggedAtMs
}
