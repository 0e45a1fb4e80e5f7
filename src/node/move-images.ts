import { TemporaryError } from '#agent/executor/controller.js'
import type { ImagePuller, TaskImages } from '#agent/executor/task-engine.js'
import { kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import type { MoveImage } from '#model/data/volume-move-steps.js'
import type { Platform } from '#model/node.js'
import { buildFor } from '#model/images/pinned-image.js'

interface MoveImagesDeps {
  images: TaskImages
  puller: ImagePuller
  platform: Platform
}

/** Gets the image of a task that will move here, so that its pause includes no pull. */
export class MoveImages {
  /** A large image takes longer than a question stays open, so the next question joins the pull. */
  private readonly running = new Map<string, Promise<void>>()
  private aborter = new AbortController()

  constructor(private readonly deps: MoveImagesDeps) {}

  async fetch(image: MoveImage): Promise<void> {
    const key = JSON.stringify(image)
    const work = this.running.get(key) ?? this.ensureImage(image).finally(() => this.running.delete(key))
    this.running.set(key, work)
    try {
      await work
    } catch (thrown) {
      throw new StatusError(thrown instanceof TemporaryError ? 'unavailable' : kindOf(thrown), messageOf(thrown))
    }
  }

  /** Ends the pulls that are running. */
  end(): void {
    this.aborter.abort(unavailable('the node stops or leaves its swarm'))
    this.aborter = new AbortController()
  }

  private async ensureImage({ image, fixedImage, registryAuth, pullPolicy }: MoveImage): Promise<void> {
    const { images, puller } = this.deps
    const { signal } = this.aborter
    const id = buildFor(fixedImage, this.deps.platform)?.id
    if (images.has(id ?? image)) return
    if (id !== undefined) return puller.fetch?.(id, image, signal)
    if (pullPolicy !== 'never') return puller.pull(image, registryAuth, signal)
    throw new StatusError('notFound', `No such image: ${image}: the service's pull policy is "never". Load it there`)
  }
}
