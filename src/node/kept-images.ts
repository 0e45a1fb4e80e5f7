import type { Bucket, KeyValueStore } from '#base/key-value.js'
import type { KeepImageRequest } from '#model/images/pinned-image.js'
import type { PruneLimits } from '#model/services/service-needs.js'
import type { ListNeedsRequest } from '#wire/services/dispatcher-service.js'

interface KeptImagesDeps {
  db: KeyValueStore
  /** Asks the managers what services need. */
  askNeeds(request: ListNeedsRequest): Promise<PruneLimits>
}

/**
 * The images of which this node holds one of the swarm's copies. They are on disk, so that they are safe while no
 * manager answers. No message releases an image: the node asks when somebody wants to remove images.
 */
export class KeptImages {
  /** The names of services by the ids of their images. */
  private readonly services: Bucket<string>
  /** For each open question to the managers, the images that its answer is too old to release. */
  private readonly keptSinceAsked = new Set<Set<string>>()

  constructor(private readonly deps: KeptImagesDeps) {
    this.services = deps.db.bucket('kept-images')
  }

  /** `fetchImage` resolves when the image is on this node. */
  async keep(
    { id, name, service }: KeepImageRequest,
    fetchImage: (id: string, name: string) => Promise<void>,
  ): Promise<void> {
    for (const ids of this.keptSinceAsked) ids.add(id)
    await this.services.put(id, service)
    await fetchImage(id, name)
  }

  /** What a prune or the automatic cleanup has to leave. Releases the images that no service needs any more. */
  async listNeeds(volumes: string[], { forCleanup = false } = {}): Promise<PruneLimits> {
    const keptSince = new Set<string>()
    this.keptSinceAsked.add(keptSince)
    const needs = await this.deps.askNeeds({ volumes, forCleanup }).finally(() => this.keptSinceAsked.delete(keptSince))
    const needed = new Set([...needs.images, ...keptSince])
    const released = needs.unanswered ? [] : this.services.list().filter(({ key }) => !needed.has(key))
    await Promise.all(released.map(({ key }) => this.services.delete(key)))
    return { ...needs, images: [...new Set([...needs.images, ...this.services.list().map(({ key }) => key)])] }
  }

  /** The images that may not be removed, each with a service that needs it. */
  async listKept(): Promise<Map<string, string>> {
    if (this.services.list().length > 0) await this.listNeeds([])
    return new Map(this.services.list().flatMap(({ key, value }) => (value === '' ? [] : [[key, value]])))
  }
}
