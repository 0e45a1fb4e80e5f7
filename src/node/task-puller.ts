import { onAbort, unlessAborted } from '#base/abort.js'
import { serviceLogin } from '#api/registry-auth.js'
import type { Clock } from '#base/clock.js'
import { kindOf, messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { TaskError, TemporaryError } from '#agent/executor/controller.js'
import type { ImagePuller, PullListener } from '#agent/executor/task-engine.js'
import { familiarName, parseReference, withDefaultTag } from '#model/images/image-reference.js'
import { credentialsOf, type Credentials } from '#registry/credentials.js'
import { RegistryError } from '#registry/errors.js'
import type { Progress } from '#engine/image/progress.js'
import { summarizeProgress } from './images/pull-progress.js'
import type { SwarmImages } from './images/swarm-images.js'

interface TaskPullerDeps {
  images: Pick<SwarmImages, 'pull' | 'fetch'>
  clock: Pick<Clock, 'monotonicMs'>
  log: Logger
}

interface Pull {
  /** Pulls with the same key are shared. */
  key: string
  name: string
  run(progress: Progress, signal: AbortSignal): Promise<void>
}

interface Shared {
  work: Promise<unknown>
  controller: AbortController
  waiting: Set<{ onProgress: PullListener | undefined }>
}

/**
 * Pulls images for tasks. Tasks of one service that start here at the same time share one pull, which is cancelled if
 * none of them waits any more. A failed pull ends the task with Docker's message for a missing image, followed by the
 * reason. The service's restart policy retries it.
 */
export class TaskPuller implements ImagePuller {
  private readonly pulls = new Map<string, Shared>()

  constructor(private readonly deps: TaskPullerDeps) {}

  async pull(ref: string, auth: string | undefined, signal: AbortSignal, onProgress?: PullListener): Promise<void> {
    const reference = withDefaultTag(parseReference(ref))
    const name = familiarName(reference)
    const run: Pull['run'] = async (progress, until) => {
      await this.deps.images.pull(
        reference,
        auth === undefined ? {} : { credentials: taskCredentials(auth, ref) },
        progress,
        until,
      )
    }
    // Credentials that the registry refuses must not fail the tasks that have better ones.
    await this.join({ key: `${name} ${auth ?? ''}`, name, run }, signal, onProgress)
  }

  async fetch(id: string, ref: string, signal: AbortSignal, onProgress?: PullListener): Promise<void> {
    const reference = withDefaultTag(parseReference(ref))
    const name = familiarName(reference)
    const run: Pull['run'] = (progress, until) => this.deps.images.fetch(id, reference, progress, until)
    await this.join({ key: `${id} ${name}`, name, run }, signal, onProgress)
  }

  private async join(pull: Pull, signal: AbortSignal, onProgress: PullListener | undefined): Promise<void> {
    const shared = this.pulls.get(pull.key) ?? this.begin(pull)
    const waiter = { onProgress }
    shared.waiting.add(waiter)
    try {
      await unlessAborted(shared.work, signal)
    } catch (thrown) {
      signal.throwIfAborted()
      if (thrown instanceof TemporaryError) throw thrown
      // The image exists, and the signature policy says why it may not run.
      if (kindOf(thrown) === 'forbidden' && !isFromRegistry(thrown)) throw new TaskError(messageOf(thrown))
      throw new TaskError({ kind: 'no-image', name: pull.name, detail: messageOf(thrown) })
    } finally {
      shared.waiting.delete(waiter)
      if (shared.waiting.size === 0) shared.controller.abort(new Error('no task waits for this image any more'))
    }
  }

  private begin({ key, name, run }: Pull): Shared {
    const { clock, log } = this.deps
    const controller = new AbortController()
    log.info('pulling the image of a task', { image: name })
    const forget = (): void => {
      if (this.pulls.get(key) === shared) this.pulls.delete(key)
    }
    const waiting: Shared['waiting'] = new Set()
    const progress = summarizeProgress(clock, (text) => waiting.forEach(({ onProgress }) => onProgress?.(text)))
    const work = run(progress, controller.signal).finally(forget)
    work.catch((thrown: unknown) => log.warn('cannot pull the image of a task', { image: name, err: thrown }))
    const shared: Shared = { work, controller, waiting }
    this.pulls.set(key, shared)
    // Nobody may join a pull that is being cancelled.
    onAbort(controller.signal, forget)
    return shared
  }
}

/** Decodes a service's `X-Registry-Auth`, for the registry of an image. */
export function taskCredentials(auth: string | undefined, image: string): Credentials {
  return credentialsOf(serviceLogin(auth, image))
}

const isFromRegistry = (thrown: unknown): boolean => thrown instanceof Error && thrown.cause instanceof RegistryError
