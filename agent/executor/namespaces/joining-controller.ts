import { anySignal, unlessAborted } from '#base/abort.js'
import { kindOf, messageOf } from '#base/errors.js'
import { Sequencer } from '#base/sequencer.js'
import { neededContainers } from '#engine/containers/life/dependencies.js'
import { sharedNamespacesOf } from '#model/containers/shared-namespaces.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import type { EventMessage } from '#model/engine-api/system.js'
import { errorFields } from '#model/monitoring/failure-message.js'
import type { Task } from '#model/task.js'
import { containerName, TaskLabel } from '../container-spec.js'
import { TaskError, TemporaryError, type Controller, type Observed } from '../controller.js'
import { ForwardingController } from '../forwarding-controller.js'
import { hasRun, type TaskEngine, type TaskEvents } from '../task-engine.js'
import type { Joiner, NodeOwners } from './node-owners.js'

interface JoiningDeps {
  engine: TaskEngine
  events: TaskEvents
  owners: NodeOwners
}

/**
 * Runs a task in the namespaces of other services' containers. It starts once those run on this node, and ends with the
 * first of them, so that the managers replace it.
 */
export class JoiningController extends ForwardingController implements Joiner {
  ownerIds: readonly string[] = []
  /** What the start waits for. Empty once that is over, to clear the task's status. */
  private obstacle: string | undefined
  /** Aborted when an owner ends or is about to. */
  private lost = new AbortController()
  /** Then the owners have ended too, and only the managers start them again. */
  private hasEndedWithHost = false
  private readonly stops = new Sequencer()

  constructor(
    private readonly task: Task,
    inner: Controller,
    private readonly deps: JoiningDeps,
  ) {
    super(inner)
  }

  override async start(signal: AbortSignal, changed: () => void): Promise<void> {
    if (!hasRun(await this.inspect())) await this.joinWhenPossible(signal, changed)
    await this.whileOwnersRun((either) => this.inner.start(either, changed), signal)
  }

  override wait(signal: AbortSignal, changed: () => void): Promise<void> {
    return this.whileOwnersRun((either) => this.inner.wait(either, changed), signal)
  }

  override async restart(signal: AbortSignal): Promise<boolean> {
    if (this.hasEndedWithHost || (await this.inspect()).State?.Running) return false
    const obstacle = await this.join()
    if (obstacle !== undefined) throw new TaskError(obstacle)
    return this.inner.restart(signal)
  }

  override shutdown(signal: AbortSignal): Promise<void> {
    return this.stops.run(() => this.inner.shutdown(signal))
  }

  override async remove(): Promise<void> {
    this.deps.owners.joiners.delete(this)
    await this.inner.remove()
  }

  override async observe(): Promise<Partial<Observed>> {
    const observed = await this.inner.observe()
    if (this.obstacle === undefined || (this.obstacle === '' && observed.err)) return observed
    return { ...observed, ...errorFields({ kind: 'obstacle', detail: this.obstacle }) }
  }

  leave(signal: AbortSignal): Promise<void> {
    this.lost.abort(new TaskError({ kind: 'namespace-ended' }))
    return this.shutdown(signal)
  }

  private async joinWhenPossible(signal: AbortSignal, changed: () => void): Promise<void> {
    const services = sharedNamespacesOf({ labels: this.task.serviceAnnotations.labels, task: this.task.spec })
    using events = this.deps.events.subscribe(
      ({ Action: action = '', Actor: actor }) =>
        (action === 'start' || action.startsWith('health_status')) &&
        services.includes(actor?.Attributes?.[TaskLabel.serviceName] ?? ''),
    )
    const iterator = events[Symbol.asyncIterator]()
    const report = (obstacle: string): void => {
      this.obstacle = obstacle
      changed()
    }
    try {
      for (let obstacle = await this.join(); obstacle !== undefined; obstacle = await this.join()) {
        report(obstacle)
        if ((await unlessAborted(iterator.next(), signal)).done) throw new TemporaryError(obstacle)
      }
    } finally {
      if (this.obstacle) report('')
    }
  }

  /** Points the stopped container at the owners that run now. Returns what is missing for that. */
  private async join(): Promise<string | undefined> {
    const found = await this.deps.owners.find(this.task)
    if (typeof found === 'string') return found
    await this.deps.engine.joinNamespaces(this.ref, found)
    this.lost = new AbortController()
    return undefined
  }

  private async whileOwnersRun(step: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
    const { lost } = this
    const container = await this.inspect()
    this.ownerIds = neededContainers({ hostConfig: container.HostConfig ?? {} })
    this.deps.owners.joiners.add(this)
    const isEnd = ({ Action: action, Actor: actor }: EventMessage): boolean =>
      action === 'die' && this.ownerIds.includes(actor?.ID ?? '')
    using ends = this.deps.events.subscribe(isEnd)
    const lose = (): void => lost.abort(new TaskError({ kind: 'namespace-ended' }))
    ends[Symbol.asyncIterator]()
      .next()
      .then(
        ({ done }) => done || lose(),
        () => undefined,
      )
    // A container that has ended by itself, perhaps with its host, has a result of its own.
    const isOver = hasRun(container) && !container.State?.Running
    if (!isOver && (await this.hasLostOwner(container))) lose()
    try {
      using either = anySignal(signal, lost.signal)
      either.throwIfAborted()
      await step(either)
    } catch (thrown) {
      signal.throwIfAborted()
      this.hasEndedWithHost = thrown instanceof TaskError && thrown.failure.kind === 'host-shut-down'
      if (!lost.signal.aborted && (isOver || !(await this.hasLostOwner(container)))) throw thrown
      await this.leave(signal).catch((cause: unknown) => {
        throw new TemporaryError(`cannot stop the task, whose shared namespace has ended: ${messageOf(cause)}`)
      })
      throw lost.signal.reason
    }
  }

  /** An owner that was started again has new namespaces. */
  private async hasLostOwner(container: ContainerInspectResponse): Promise<boolean> {
    const startedMs = hasRun(container) ? Date.parse(container.State?.StartedAt ?? '') : Infinity
    for (const id of this.ownerIds) {
      const { State: state } = (await this.find(id)) ?? {}
      if (!state?.Running || this.deps.owners.isLeaving(id) || Date.parse(state.StartedAt ?? '') > startedMs)
        return true
    }
    return false
  }

  private get ref(): string {
    return this.containerId ?? containerName(this.task)
  }

  private async inspect(): Promise<ContainerInspectResponse> {
    const container = await this.find(this.ref)
    if (!container) throw new TaskError(`the container of the task is gone: ${containerName(this.task)}`)
    return container
  }

  private async find(ref: string): Promise<ContainerInspectResponse | undefined> {
    try {
      return await this.deps.engine.inspect(ref, { size: false })
    } catch (thrown) {
      if (kindOf(thrown) === 'notFound') return undefined
      throw thrown
    }
  }
}
