import type { Digest } from '../../image/descriptor.js'
import type { ImageRecord } from '../../image/image-record.js'
import type { ImageStore } from '../../image/image-store.js'

/** The images that a build uses. Their content stays until it is disposed, even if they are pruned. */
export class HeldImages implements Disposable {
  /** The ids of the images of all steps. */
  readonly steps = new Set<Digest>()
  private readonly images = new Map<Digest, ImageRecord>()
  private readonly pins: Disposable[] = []

  constructor(readonly store: ImageStore) {}

  hold(image: ImageRecord): void {
    this.keep(this.store.pinImage(image))
    this.images.set(image.id, image)
  }

  holdStep(image: ImageRecord): void {
    this.hold(image)
    this.steps.add(image.id)
  }

  /** Disposes of a pin with the others. */
  keep(pin: Disposable): void {
    this.pins.push(pin)
  }

  /** An image of the build or of the store. */
  byId(id: Digest): ImageRecord | undefined {
    return this.images.get(id) ?? this.store.byId(id)
  }

  [Symbol.dispose](): void {
    for (const pin of this.pins.splice(0)) pin[Symbol.dispose]()
  }
}
