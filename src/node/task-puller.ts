import { onAbort, unlessAborted } from '#base/abort.js'
import { registryAuth } from '#api/registry-auth.js'
import { kindOf, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { TaskError } from '#agent/executor/controller.js'
import type { ImagePuller } from '#agent/executor/task-engine.js'
import { familiarName, parseReference, withDefaultTag } from '#model/image-reference.js'
import { credentialsOf } from '#registry/credentials.js'
import { RegistryError } from '#registry/errors.js'
import type { Registries } from '#engine/image/registry/registries.js'

interface Shared {
  work: Promise<unknown>
  controller: AbortController
  waiting: number
}

/**
 * Pulls images for tasks. Tasks of one service that start here at the same time share one pull, which is cancelled if
 * none of them waits any more. A failed pull ends the task with Docker's message for a missing image, followed by the
 * registry's reason. The service's restart policy retries it.
 */
export class TaskPuller implements ImagePuller {
  private readonly pulls = new Map<string, Shared>()

  constructor(
    private readonly registries: Pick<Registries, 'pull'>,
    private readonly log: Logger,
  ) {}

  async pull(ref: string, auth: string | undefined, signal: AbortSignal): Promise<void> {
    const name = familiarName(withDefaultTag(parseReference(ref)))
    // Credentials that the registry refuses must not get an image that others may have.
    const key = `${name} ${auth ?? ''}`
    const shared = this.pulls.get(key) ?? this.begin(name, key, auth)
    shared.waiting++
    try {
      await unlessAborted(shared.work, signal)
    } catch (thrown) {
      signal.throwIfAborted()
      // The image exists, and the signature policy says why it may not run.
      if (kindOf(thrown) === 'forbidden' && !isFromRegistry(thrown)) throw new TaskError(messageOf(thrown))
      throw new TaskError(`No such image: ${name}: ${messageOf(thrown)}`)
    } finally {
      if (--shared.waiting === 0) shared.controller.abort(new Error('no task waits for this image any more'))
    }
  }

  private begin(name: string, key: string, auth: string | undefined): Shared {
    const controller = new AbortController()
    this.log.info('pulling the image of a task', { image: name })
    const forget = (): void => {
      if (this.pulls.get(key) === shared) this.pulls.delete(key)
    }
    const work = this.registryPull(name, auth, controller.signal).finally(forget)
    work.catch((thrown: unknown) => this.log.warn('cannot pull the image of a task', { image: name, err: thrown }))
    const shared: Shared = { work, controller, waiting: 0 }
    this.pulls.set(key, shared)
    // Nobody may join a pull that is being cancelled.
    onAbort(controller.signal, forget)
    return shared
  }

  private registryPull(name: string, auth: string | undefined, signal: AbortSignal): Promise<void> {
    const options = auth === undefined ? {} : { credentials: credentialsOf(registryAuth({ 'x-registry-auth': auth })) }
    return this.registries.pull(withDefaultTag(parseReference(name)), options, () => undefined, signal)
  }
}

const isFromRegistry = (thrown: unknown): boolean => thrown instanceof Error && thrown.cause instanceof RegistryError
