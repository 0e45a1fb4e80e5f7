import { onAbort } from '#base/abort.js'
import { conflict, internal, notFound, StatusError } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import { WatchQueue } from '#base/watch-queue.js'
import { TaskError, TemporaryError } from '#agent/executor/controller.js'
import type { ImagePuller, TaskEngine, TaskEvents, TaskImages } from '#agent/executor/task-engine.js'
import { exitCodeUnknown } from '#model/hosts/host-shutdown.js'
import type { ContainerInspectResponse, ContainerState } from '#model/engine-api/container.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import type { EventMessage } from '#model/engine-api/system.js'
import type { SimClock } from '../sim-clock.js'
import type { Process } from './process.js'

/** A container on a simulated host. It runs whether or not the daemon does. */
export interface SimContainer {
  readonly id: string
  readonly name: string
  readonly body: CreateRequest
  state: ContainerState
  retired: boolean
  readonly waiters: Set<() => void>
}

/** The troubles of a host's engine, as percentages. */
export interface EngineLuck {
  /** Starts that fail. */
  startFails: number
  /** Containers that end by themselves soon after their start. */
  exits: number
  /** Pulls that fail for now. */
  pullFails: number
  /** Operations that take seconds instead of milliseconds. */
  slow: number
}

export const goodLuck: EngineLuck = { startFails: 0, exits: 0, pullFails: 0, slow: 0 }

/** Hears of containers that begin and end to run. */
export interface ContainerWatcher {
  started(host: string, container: SimContainer): void
  ended(host: string, container: SimContainer): void
}

/**
 * A container engine that fails as real ones do. The first part of an image's name says how its containers behave:
 * `app` runs until it is stopped, `once` exits with 0, `crash` exits with 1, `stubborn` ignores the stop signal, `sick`
 * fails its health check, and `missing` is in no registry. `buggy` runs like `app`. A command takes the place of that part.
 */
export class SimEngine {
  luck: EngineLuck = goodLuck
  /** Whether a move keeps containers from using the volume. */
  isLocked: (volume: string) => boolean = () => false
  /** Whether a container that would exit or become healthy has to wait with that. */
  isHeld: (container: SimContainer) => boolean = () => false
  readonly containers = new Map<string, SimContainer>()
  private readonly images = new Set<string>()
  private count = 0
  private isHostStopping = false
  /** The events of the newest daemon, which watches the containers of earlier ones too. */
  private daemon: { process: Process; events: WatchQueue<EventMessage> } | undefined

  constructor(
    private readonly host: string,
    private readonly clock: SimClock,
    private readonly rng: Rng,
    private readonly watcher: ContainerWatcher,
  ) {}

  /** The host lost power. */
  powerOff(): void {
    this.isHostStopping = false
    for (const container of this.containers.values()) if (container.state.Running) this.exit(container, exitCodeUnknown)
  }

  /** The host shuts down: all containers stop, and none starts. */
  async stopWithHost(process: Process): Promise<void> {
    this.isHostStopping = true
    const running = [...this.containers.values()].filter(({ state }) => state.Running)
    await Promise.all(running.map((one) => this.stop(one, (one.body.StopTimeout ?? 10) * 1_000, process)))
  }

  /** As SIGKILL from outside the daemon does. */
  kill(ref: string): void {
    const container = [...this.containers.values()].find(({ id, name }) => id === ref || name === ref)
    if (container?.state.Running) this.exit(container, 137)
  }

  /** The programs of all containers fail. */
  crashAll(): void {
    for (const container of this.containers.values()) if (container.state.Running) this.exit(container, 1)
  }

  /** The engine as one run of the daemon uses it. */
  viewOf(process: Process): { engine: TaskEngine; events: TaskEvents; images: TaskImages; puller: ImagePuller } {
    const events = new WatchQueue<EventMessage>()
    this.daemon = { process, events }
    const work = (): Promise<void> => this.work(process)
    const engine: TaskEngine = {
      list: async ({ filters }) => {
        await work()
        return [...this.containers.values()]
          .filter((one) => filters.labels('label', one.body.Labels))
          .map((one) => ({ Id: one.id, Names: [`/${one.name}`], Labels: one.body.Labels ?? {} }))
      },
      create: async (name = '', body) => {
        await work()
        if (!this.images.has(body.Image ?? '')) throw notFound(`No such image: ${String(body.Image)}`)
        if (this.containers.has(name)) throw conflict(`the container name "/${name}" is already in use`)
        const container = this.newContainer(name, body)
        this.containers.set(name, container)
        await work()
        return { Id: container.id, Warnings: [] }
      },
      inspect: async (ref) => {
        if (this.luck.slow > 0) await work()
        return inspected(this.find(ref))
      },
      joinNamespaces: () => Promise.reject(new Error('no simulated service shares a namespace')),
      announceStart: () => ({ [Symbol.dispose]: () => undefined }),
      start: async (ref) => {
        await work()
        this.start(this.find(ref))
        await work()
      },
      retire: async (ref, _reason, { timeoutSeconds = 10 }) => {
        await work()
        const container = this.find(ref)
        container.retired = true
        if (container.state.Running) await this.stop(container, timeoutSeconds * 1000, process)
      },
      revive: async (ref) => {
        await work()
        const container = this.find(ref)
        container.retired = false
        this.start(container)
        await work()
      },
      waitForEnd: (ref, _restarted, signal) => this.waitForEnd(this.find(ref), signal, process),
      disconnectNetwork: () => work(),
      remove: async (ref) => {
        await work()
        const container = this.find(ref)
        if (container.state.Running) this.exit(container, 137)
        this.containers.delete(container.name)
        for (const wake of container.waiters) wake()
        await work()
      },
      logs: () => Promise.reject(new StatusError('unsupported', 'there are no logs')),
    }
    const pull = async (ref: string): Promise<void> => {
      await work()
      if (ref.startsWith('missing')) throw new TaskError(`No such image: ${ref}`)
      if (this.chance(this.luck.pullFails)) throw new TemporaryError(`the registry does not answer: ${ref}`)
      await this.pause(this.rng.below(800))
      this.images.add(ref)
    }
    return { engine, events, images: { has: (ref) => this.images.has(ref) }, puller: { pull } }
  }

  isUp(id: string): boolean {
    return [...this.containers.values()].some((container) => container.id === id && container.state.Running)
  }

  private newContainer(name: string, body: CreateRequest): SimContainer {
    const checked = (body.Healthcheck?.Test ?? []).length > 0
    return {
      id: `${this.host}-${String(++this.count)}`,
      name,
      body,
      retired: false,
      waiters: new Set(),
      state: {
        Status: 'created',
        Running: false,
        Pid: 0,
        ExitCode: 0,
        StartedAt: '0001-01-01T00:00:00Z',
        ...(checked && { Health: { Status: 'starting' } }),
      },
    }
  }

  private find(ref: string): SimContainer {
    const found = this.containers.get(ref) ?? [...this.containers.values()].find((one) => one.id === ref)
    if (!found) throw notFound(`No such container: ${ref}`)
    return found
  }

  private start(container: SimContainer): void {
    if (container.state.Running) throw new StatusError('notModified', 'it is running already')
    if (container.retired || this.isHostStopping) throw conflict(`container ${container.name} cannot be started`)
    if (container.body.HostConfig?.Mounts?.some(({ Source = '' }) => this.isLocked(Source)))
      throw conflict('a volume of the container is being moved')
    if (this.chance(this.luck.startFails)) {
      container.state = { ...container.state, ExitCode: 127, Error: 'the runtime failed' }
      throw internal('the runtime failed')
    }
    const startedAt = new Date(Date.UTC(2026, 0, 1) + this.clock.nowMs()).toISOString()
    container.state = { ...container.state, Status: 'running', Running: true, Pid: ++this.count, StartedAt: startedAt }
    if (container.state.Health) container.state.Health = { Status: 'starting' }
    this.watcher.started(this.host, container)
    this.live(container)
  }

  /** Lets a started container exit or become healthy, as its image says. */
  private live(container: SimContainer): void {
    const { state, body } = container
    const kind = body.Cmd?.[0] ?? (body.Image ?? '').split(':', 1)[0]
    const exitLater = (code: number, afterMs: number, when: () => boolean = () => true): void => {
      this.afterHold(container, afterMs, () => {
        if (container.state.Pid === state.Pid && container.state.Running && when()) this.exit(container, code)
      })
    }
    if (kind === 'once') exitLater(0, 500 + this.rng.below(4_000))
    else if (kind === 'crash') exitLater(1, 100 + this.rng.below(3_000))
    else if (this.chance(this.luck.exits)) {
      // Luck may have changed until then.
      exitLater(this.rng.below(3) === 0 ? 0 : 1, 200 + this.rng.below(20_000), () => this.luck.exits > 0)
    }
    if (!state.Health) return
    this.afterHold(container, 300 + this.rng.below(1_500), () => {
      if (!container.state.Running) return
      const status = kind === 'sick' ? 'unhealthy' : 'healthy'
      container.state = { ...container.state, Health: { Status: status } }
      this.publish(container, `health_status: ${status}`)
    })
  }

  private afterHold(container: SimContainer, delayMs: number, act: () => void): void {
    this.clock.setTimer(delayMs, () =>
      container.state.Running && this.isHeld(container) ? this.afterHold(container, 1_000, act) : act(),
    )
  }

  private publish({ id }: SimContainer, action: string): void {
    const { daemon } = this
    if (daemon && !daemon.process.dead) daemon.events.publish({ Type: 'container', Action: action, Actor: { ID: id } })
  }

  private exit(container: SimContainer, exitCode: number): void {
    container.state = { ...container.state, Status: 'exited', Running: false, Pid: 0, ExitCode: exitCode }
    this.watcher.ended(this.host, container)
    this.publish(container, 'die')
    for (const wake of container.waiters) wake()
  }

  /** The stop signal reaches the container even if the daemon dies. Killing it after the grace period needs the daemon. */
  private async stop(container: SimContainer, graceMs: number, process: Process): Promise<void> {
    const { Pid } = container.state
    const isSame = (): boolean => container.state.Running === true && container.state.Pid === Pid
    if (container.body.Image?.startsWith('stubborn')) {
      await this.pause(graceMs)
      if (process.dead) return this.never()
      if (isSame()) this.exit(container, 137)
    } else {
      // A database takes its time to close its files.
      const hasVolume = container.body.HostConfig?.Mounts?.some(({ Type }) => Type === 'volume')
      this.clock.setTimer(2 + this.rng.below(hasVolume ? graceMs : 400), () => isSame() && this.exit(container, 143))
      await this.waitForEnd(container, undefined, process)
    }
  }

  private waitForEnd(
    container: SimContainer,
    signal: AbortSignal | undefined,
    process: Process,
  ): Promise<{ exitCode: number; error?: string }> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (container.state.Running && this.containers.has(container.name)) return
        container.waiters.delete(check)
        aborted[Symbol.dispose]()
        if (!process.dead) resolve({ exitCode: container.state.ExitCode ?? 0 })
      }
      const aborted = onAbort(signal, () => {
        container.waiters.delete(check)
        reject(signal?.reason as Error)
      })
      if (signal?.aborted) return
      container.waiters.add(check)
      check()
    })
  }

  /** One operation's time. It never ends for a dead process. */
  private async work(process: Process): Promise<void> {
    const slow = this.chance(this.luck.slow)
    const ms = slow ? 1_000 + this.rng.below(9_000) : this.rng.below(12)
    if (ms > 0) await this.pause(ms)
    if (process.dead) await this.never()
  }

  private chance(percent: number): boolean {
    return percent > 0 && this.rng.below(100) < percent
  }

  private pause(ms: number): Promise<void> {
    return new Promise((resolve) => void this.clock.setTimer(ms, resolve))
  }

  private never(): Promise<never> {
    return new Promise(() => undefined)
  }
}

function inspected({ id, name, body, state }: SimContainer): ContainerInspectResponse {
  const { HostConfig: hostConfig, NetworkingConfig: _networking, ...config } = body
  const ports = Object.entries(hostConfig?.PortBindings ?? {}).map(([port, list]) => [
    port,
    (list ?? []).map(({ HostPort }) => ({ HostIp: '0.0.0.0', HostPort: HostPort || '32768' })),
  ])
  return {
    Id: id,
    Name: `/${name}`,
    State: { ...state },
    Config: config,
    NetworkSettings: { Ports: Object.fromEntries(ports) as Record<string, { HostIp: string; HostPort: string }[]> },
  }
}
