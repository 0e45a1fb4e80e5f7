import { zeroTime } from '#base/clock.js'
import type { LogsOptions, OutputChunk } from '#model/engine-api/attach.js'
import type {
  ContainerCreateResponse,
  ContainerInspectResponse,
  ContainerSummary,
} from '#model/engine-api/container.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import type { EventMessage } from '#model/engine-api/system.js'
import type { Failure } from '#model/monitoring/failure.js'
import type { ListeningPorts, Task } from '#model/task.js'
import type { Subscription } from '#base/watch-queue.js'
import type { ExitNotice } from '#engine/containers/container.js'
import type { NamespaceOwners } from '#engine/containers/life/join-namespaces.js'
import type { ListFilters } from '#engine/containers/types.js'

/** The engine's methods for tasks. */
export interface TaskEngine {
  list(options: { all: boolean; size: boolean; filters: ListFilters }): Promise<ContainerSummary[]>
  /** Throws `notFound` ("No such image: ...") and `conflict` for a name in use. */
  create(
    name: string | undefined,
    body: CreateRequest,
    platform?: string,
    options?: { imageId?: string; mountedImageIds?: ReadonlyMap<string, string> },
  ): Promise<ContainerCreateResponse>
  inspect(ref: string, options: { size: boolean }): Promise<ContainerInspectResponse>
  /** Until the result is disposed, requests that need the container to run wait for its start. */
  announceStart(ref: string): Disposable
  /** Sets whose namespaces a stopped container joins at its next start. */
  joinNamespaces(ref: string, owners: NamespaceOwners): Promise<void>
  /** Throws `notModified` if it runs. With `filesFrom`, it first takes over the files of that container, if it can. */
  start(ref: string, options?: { filesFrom?: string | undefined }): Promise<void>
  /** Ends a container for good: stops it if it runs, and refuses further starts with `reason`. */
  retire(ref: string, reason: string, options: { timeoutSeconds?: number }): Promise<void>
  /** Undoes `retire`, and starts the container. */
  revive(ref: string): Promise<void>
  /**
   * Resolves when the container has ended and nothing starts it again, or it was removed. `changed` is called when it
   * runs again after a user's restart, and when its health check begins or ceases to keep failing.
   */
  waitForEnd(ref: string, changed: () => void, signal: AbortSignal): Promise<ExitNotice>
  disconnectNetwork(ref: string, network: string): Promise<void>
  /** The container's own files are kept for a while, but for the `cachePaths`. See `LayerKeeper` for `runOf`. */
  remove(
    ref: string,
    options: { force: boolean; volumes: boolean; link: boolean; cachePaths?: string[]; runOf?: string },
  ): Promise<void>
  logs(
    ref: string,
    options: LogsOptions,
    signal: AbortSignal,
  ): Promise<{
    tty: boolean
    /** The attributes that the log options select: `name=value` pairs, URL-encoded and separated by commas. */
    details: string
    chunks: AsyncIterable<OutputChunk>
  }>
}

/** The engine's events about containers, such as their end and health. */
export interface TaskEvents {
  subscribe(accept?: (event: EventMessage) => boolean): Subscription<EventMessage>
}

/** The ports at which tasks get requests. A task that has no routes, and is not ready by its port, waits for nothing. */
export interface TaskPorts {
  /**
   * Resolves when the ports accept connections. `inspect` returns the task's container, and throws if the wait has to
   * end. `onProblem` gets the reason of a long wait, whether it has lasted too long, and then the remedy and the
   * `name` of the page that has had wrong answers for a minute. Throws if the container ends.
   * Returns the open ports of a task that is ready by its port. Such a task may also have to answer its pages.
   */
  waitUntilOpen(
    task: Task,
    inspect: () => Promise<ContainerInspectResponse>,
    onProblem: (text: string, isLate?: boolean, more?: Pick<Failure, 'name' | 'remedy'>) => void,
    signal: AbortSignal,
  ): Promise<ListeningPorts | undefined>
  /** Calls `onChange` whenever the program has opened another port or answered another page. */
  watchLaterPorts(
    task: Task,
    container: ContainerInspectResponse,
    known: ListeningPorts | undefined,
    onChange: (listening: ListeningPorts) => void,
    signal: AbortSignal,
  ): Promise<void>
  /** Refuses new connections of proxies. Resolves when the open requests are answered, or after `limitMs`. */
  drain(task: Task, container: ContainerInspectResponse, limitMs: number, signal: AbortSignal): Promise<void>
  /** Wakes a program that has got its stop signal, and may sleep until its next connection. Rejects if aborted. */
  wake(task: Task, container: ContainerInspectResponse, signal: AbortSignal): Promise<void>
}

/** The image store's methods for tasks. */
export interface TaskImages {
  /** Whether the image is on this node. Throws `invalid` for a malformed name. */
  has(ref: string): boolean
}

/** The part of the node's signature policies that tasks need. */
export interface TaskGate {
  /** Whether the image is on this node, and is refused only until a pull has verified its signature. */
  lacksProof(ref: string, id?: string): boolean
}

/** Called now and then during a long pull, with a sentence for the task's status. */
export type PullListener = (text: string) => void

/** Gets images from elsewhere. */
export interface ImagePuller {
  /**
   * Resolves when the image is on this node. `registryAuth` is a service's `X-Registry-Auth`. Rejects with
   * `TemporaryError` for temporary failures.
   */
  pull(ref: string, registryAuth: string | undefined, signal: AbortSignal, onProgress?: PullListener): Promise<void>
  /** Resolves when the image with this id, which no registry has, is on this node. `name` is for messages. */
  fetch?(id: string, name: string, signal: AbortSignal, onProgress?: PullListener): Promise<void>
}

/** Whether the container was ever started. */
export function hasRun({ State: state }: ContainerInspectResponse): boolean {
  return state?.Running === true || (state?.StartedAt ?? zeroTime) > zeroTime
}

/** All containers with a label. */
export function withLabel(label: string): ListFilters {
  const values = (key: string): readonly string[] => (key === 'label' ? [label] : [])
  return {
    has: (key) => values(key).length > 0,
    get: values,
    exact: (key, candidate) => values(key).length === 0 || values(key).includes(candidate),
    prefix: (key, candidate) => values(key).length === 0 || values(key).some((value) => candidate.startsWith(value)),
    match: (key, candidate) => values(key).length === 0 || values(key).some((value) => candidate.includes(value)),
    labels: (key, labels) => values(key).every((value) => labels !== undefined && value in labels),
    flag: () => undefined,
  }
}
