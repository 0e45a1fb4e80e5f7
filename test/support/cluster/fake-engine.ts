import type { ExitNotice } from '#engine/containers/container.js'
import type { NamespaceOwners } from '#engine/containers/life/join-namespaces.js'
import type { ListFilters } from '#engine/containers/types.js'
import type { TaskExecs } from '#agent/executor/hooks.js'
import type { TaskEngine } from '#agent/executor/task-engine.js'
import { conflict, notFound, StatusError } from '#base/errors.js'
import { WatchQueue } from '#base/watch-queue.js'
import type { LogsOptions, OutputChunk } from '#model/engine-api/attach.js'
import type { ContainerInspectResponse, ContainerState } from '#model/engine-api/container.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import type { EventMessage } from '#model/engine-api/system.js'

export interface FakeContainer {
  id: string
  name: string
  body: CreateRequest
  state: ContainerState
  waiters: (() => void)[]
  log: OutputChunk[]
  restarted: (() => void)[]
  stoppedWithHost?: boolean
  /** Whether it can no longer be started. */
  retired: boolean
  /** The attributes of its lines. */
  details: string
}

/** An engine without containers. It records requests, and tests determine the fate of containers. */
export class FakeEngine implements TaskEngine {
  readonly containers = new Map<string, FakeContainer>()
  readonly events = new WatchQueue<EventMessage>()
  readonly images = new Set(['app:1'])
  readonly calls: string[] = []
  /** The exit codes and output of hooks, by their program. Others succeed. */
  readonly hookResults = new Map<string, { code: number; output: string }>()
  readonly execs: TaskExecs = {
    create: async (ref, { Cmd: command = [] }) => {
      await Promise.resolve()
      this.calls.push(`exec ${this.find(ref).name} ${command.join(' ')}`)
      return command[0] ?? ''
    },
    start: async (id) => {
      async function* output(text: string): AsyncGenerator<OutputChunk> {
        yield await Promise.resolve({ stream: 'stderr', data: Buffer.from(text) })
      }
      return Promise.resolve({
        tty: false,
        output: output(this.hookResults.get(id)?.output ?? ''),
        close: () => undefined,
      })
    },
    inspect: (id) => Promise.resolve({ ExitCode: this.hookResults.get(id)?.code ?? 0 }),
  }
  /** The next start fails with this error. */
  startFailure: Error | undefined
  private count = 0

  find(ref: string): FakeContainer {
    const found = this.containers.get(ref) ?? [...this.containers.values()].find((one) => one.id === ref)
    if (!found) throw notFound(`No such container: ${ref}`)
    return found
  }

  /** Ends the container's process. */
  exit(ref: string, exitCode: number, error = ''): void {
    const container = this.find(ref)
    container.state = { ...container.state, Status: 'exited', Running: false, Pid: 0, ExitCode: exitCode, Error: error }
    for (const wake of container.waiters.splice(0)) wake()
    this.publish(container, 'die')
  }

  health(ref: string, status: 'healthy' | 'unhealthy', outputs: readonly string[] = []): void {
    const container = this.find(ref)
    container.state = {
      ...container.state,
      Health: { Status: status, Log: outputs.map((Output) => ({ ExitCode: 1, Output })) },
    }
    this.publish(container, `health_status: ${status}`)
  }

  announceStart(): Disposable {
    return { [Symbol.dispose]: () => undefined }
  }

  async list(options: { all: boolean; filters: ListFilters }) {
    await Promise.resolve()
    return [...this.containers.values()]
      .filter((one) => (options.all || one.state.Running === true) && options.filters.labels('label', one.body.Labels))
      .map((one) => ({ Id: one.id, Names: [`/${one.name}`], Labels: one.body.Labels ?? {} }))
  }

  async create(
    name: string | undefined,
    body: CreateRequest,
    _platform?: string,
    { imageId }: { imageId?: string } = {},
  ) {
    await Promise.resolve()
    this.calls.push(`create ${name}`)
    if (!this.images.has(imageId ?? body.Image ?? '')) throw notFound(`No such image: ${body.Image}`)
    const key = name ?? ''
    if (this.containers.has(key)) throw conflict(`the container name "/${key}" is already in use`)
    const id = String(++this.count).padStart(64, '0')
    const checked = (body.Healthcheck?.Test ?? []).length > 0
    const state: ContainerState = {
      Status: 'created',
      Running: false,
      Pid: 0,
      ExitCode: 0,
      StartedAt: '0001-01-01T00:00:00Z',
      ...(checked && { Health: { Status: 'starting' } }),
    }
    const container: FakeContainer = {
      id,
      name: key,
      body,
      state,
      waiters: [],
      log: [],
      restarted: [],
      retired: false,
      details: '',
    }
    this.containers.set(key, container)
    this.publish(container, 'create')
    return { Id: id, Warnings: [] }
  }

  async inspect(ref: string): Promise<ContainerInspectResponse> {
    await Promise.resolve()
    const { id, name, body, state } = this.find(ref)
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
      ...(hostConfig && { HostConfig: hostConfig }),
      NetworkSettings: { Ports: Object.fromEntries(ports) as Record<string, { HostIp: string; HostPort: string }[]> },
    }
  }

  async start(ref: string): Promise<void> {
    await Promise.resolve()
    const container = this.find(ref)
    this.calls.push(`start ${container.name}`)
    if (this.startFailure) throw this.startFailure
    if (container.state.Running) throw new StatusError('notModified', 'is already running')
    container.state = {
      ...container.state,
      Status: 'running',
      Running: true,
      Pid: 4711,
      StartedAt: '2024-01-01T00:00:00Z',
    }
    this.publish(container, 'start')
  }

  async retire(ref: string, _reason: string, options: { timeoutSeconds?: number }): Promise<void> {
    await Promise.resolve()
    const container = this.find(ref)
    container.retired = true
    if (!container.state.Running) return
    this.calls.push(`stop ${container.name} ${options.timeoutSeconds}`)
    this.exit(ref, 143)
  }

  async joinNamespaces(ref: string, { network, pid, ipc }: NamespaceOwners): Promise<void> {
    await Promise.resolve()
    const { body } = this.find(ref)
    body.HostConfig = {
      ...body.HostConfig,
      ...(network && { NetworkMode: `container:${network}` }),
      ...(pid && { PidMode: `container:${pid}` }),
      ...(ipc && { IpcMode: `container:${ipc}` }),
    }
  }

  async revive(ref: string): Promise<void> {
    this.find(ref).retired = false
    await this.start(ref)
  }

  /** A user restarts the container. */
  restart(ref: string): void {
    const container = this.find(ref)
    container.state = { ...container.state, Pid: (container.state.Pid ?? 0) + 1 }
    for (const restarted of container.restarted) restarted()
  }

  waitForEnd(ref: string, restarted: () => void, signal: AbortSignal): Promise<ExitNotice> {
    const container = this.find(ref)
    container.restarted.push(restarted)
    return new Promise((resolve, reject) => {
      const end = (): void =>
        resolve({
          exitCode: container.state.ExitCode ?? 0,
          ...(container.state.Error && { error: container.state.Error }),
          ...(container.stoppedWithHost && { stoppedWithHost: true }),
        })
      signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true })
      if (container.state.Running) container.waiters.push(end)
      else end()
    })
  }

  async disconnectNetwork(ref: string, network: string): Promise<void> {
    await Promise.resolve()
    this.calls.push(`disconnect ${this.find(ref).name} ${network}`)
  }

  async remove(ref: string): Promise<void> {
    await Promise.resolve()
    const container = this.find(ref)
    this.calls.push(`remove ${container.name}`)
    this.containers.delete(container.name)
  }

  async logs(ref: string, options: LogsOptions, _signal: AbortSignal) {
    await Promise.resolve()
    const { log, details } = this.find(ref)
    async function* chunks(): AsyncGenerator<OutputChunk> {
      for (const chunk of options.tail === undefined ? log : log.slice(-options.tail))
        yield await Promise.resolve(chunk)
    }
    return { tty: false, details, chunks: chunks() }
  }

  private publish(container: FakeContainer, action: string): void {
    this.events.publish({
      Type: 'container',
      Action: action,
      Actor: { ID: container.id, Attributes: { ...container.body.Labels, name: container.name } },
    })
  }
}
