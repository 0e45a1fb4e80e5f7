import { TemporaryError } from '#agent/executor/controller.js'
import type { ImagePuller, TaskImages } from '#agent/executor/task-engine.js'
import { kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import type { MoveImage } from '#model/data/volume-move-steps.js'
import type { Platform } from '#model/node.js'
import { buildFor } from '#model/pinned-image.js'

interface MoveImagesDeps {
  images: TaskImages
  puller: ImagePuller
  platform: Platform
}

/** Answers `moveImageQuestion`: gets the image of a task that will move here, so that its pause includes no pull. */
export class MoveImages {
  /** A large image takes longer than a question stays open, so the next question joins the pull. */
  private readonly running = new Map<string, Promise<void>>()
  private aborter = new AbortController()

  constructor(private readonly deps: MoveImagesDeps) {}

  async answer(body: Uint8Array): Promise<Uint8Array> {
    const text = Buffer.from(body).toString('utf8')
    const work =
      this.running.get(text) ?? this.ensureImage(JSON.parse(text) as MoveImage).finally(() => this.running.delete(text))
    this.running.set(text, work)
    try {
      await work
    } catch (thrown) {
      throw new StatusError(thrown instanceof TemporaryError ? 'unavailable' : kindOf(thrown), messageOf(thrown))
    }
    return Buffer.from('{}')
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
