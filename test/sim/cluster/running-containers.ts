import { TaskLabel } from '#agent/executor/container-spec.js'
import type { SimClock } from '../sim-clock.js'
import type { ContainerWatcher, SimContainer } from './engine.js'

/** Two tasks of one slot may run side by side for this long: while one starts first, or an old one stops. */
const besideMs = 150_000

export interface Running {
  readonly host: string
  readonly container: SimContainer
}

/**
 * The containers that really run, whatever the managers believe. At no moment may two containers have the same address,
 * port of their host or device, nor reserve more memory than their host has, and no slot runs twice for good.
 */
export class RunningContainers implements ContainerWatcher {
  private readonly running = new Map<string, Running>()

  constructor(
    private readonly clock: SimClock,
    private readonly memoryBytes: number,
    private readonly deps: {
      log: (line: string) => void
      violation: (what: string) => void
      /** Whether the managers could tell the host to stop something. */
      isReachable: (host: string) => boolean
      /** Whether the managers have taken a task's addresses, because its node was down. */
      isStranded: (taskId: string) => boolean
      /** A container starts beside these others. */
      started: (young: Running, others: readonly Running[]) => void
    },
  ) {}

  get all(): readonly Running[] {
    return [...this.running.values()]
  }

  started(host: string, container: SimContainer): void {
    this.deps.log(`${host}: ${shortName(container)} runs`)
    const others = [...this.running.values()]
    this.deps.started({ host, container }, others)
    const isStranded = ({ body }: SimContainer): boolean => this.deps.isStranded(body.Labels?.[TaskLabel.taskId] ?? '')
    const held = new Set(claimsOf(host, container))
    for (const other of others)
      for (const claim of claimsOf(other.host, other.container))
        if (held.has(claim) && !(claim.startsWith('address') && [container, other.container].some(isStranded)))
          this.deps.violation(
            `${claim} has ${shortName(other.container)} on ${other.host}, and ${shortName(container)}`,
          )
    this.running.set(container.id, { host, container })
    const reserved = this.all
      .filter((one) => one.host === host)
      .reduce((sum, one) => sum + (one.container.body.HostConfig?.MemoryReservation ?? 0), 0)
    if (reserved > this.memoryBytes)
      this.deps.violation(`the containers of ${host} reserve ${reserved} bytes of memory`)
    const twin = others.find((other) => slotOf(other.container) === slotOf(container))
    if (twin) this.expectOne(twin, { host, container })
  }

  ended(host: string, container: SimContainer): void {
    this.deps.log(`${host}: ${shortName(container)} ends with ${String(container.state.ExitCode)}`)
    this.running.delete(container.id)
  }

  /** One of the two has to end. A host that the managers cannot reach has more time. */
  private expectOne(old: Running, young: Running): void {
    this.clock.setTimer(besideMs, () => {
      if (!this.running.has(old.container.id) || !this.running.has(young.container.id)) return
      if (!this.deps.isReachable(old.host) || !this.deps.isReachable(young.host)) return this.expectOne(old, young)
      this.deps.violation(`${shortName(old.container)} and ${shortName(young.container)} run in one slot for good`)
    })
  }
}

/** The things that only one container can have. */
function claimsOf(host: string, { body }: SimContainer): string[] {
  const networks = Object.entries(body.NetworkingConfig?.EndpointsConfig ?? {})
  const addresses = networks.flatMap(([network, endpoint]) => {
    const { IPv4Address, IPv6Address } = endpoint?.IPAMConfig ?? {}
    return [IPv4Address, IPv6Address].flatMap((address) => (address ? `address ${address} of network ${network}` : []))
  })
  const bindings = Object.entries(body.HostConfig?.PortBindings ?? {})
  const ports = bindings.flatMap(([target, list]) =>
    (list ?? []).flatMap(({ HostPort }) =>
      HostPort ? `port ${HostPort}/${target.split('/')[1] ?? 'tcp'} of ${host}` : [],
    ),
  )
  const devices = (body.Env ?? []).flatMap((line) => {
    const [, kind, list = ''] = /^DOCKER_RESOURCE_(\w+)=(.*)$/.exec(line) ?? []
    return kind === undefined ? [] : list.split(',').map((value) => `device ${kind} ${value} of ${host}`)
  })
  return [...addresses, ...ports, ...devices]
}

/** `web.2`, or `agent.n3` for a global service, with the service's id: another service may have had the name. */
export function slotOf({ body }: SimContainer): string {
  const name = body.Labels?.[TaskLabel.taskName] ?? ''
  return `${body.Labels?.[TaskLabel.serviceId] ?? ''}/${name.slice(0, name.lastIndexOf('.'))}`
}

/** The slot with the start of the task's id. */
export function shortName({ name }: SimContainer): string {
  const at = name.lastIndexOf('.')
  return `${name.slice(0, at)}.${name.slice(at + 1, at + 6)}`
}
