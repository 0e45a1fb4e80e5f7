import { closeSync } from 'node:fs'
import { errnoOf, messageOf } from '#base/errors.js'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { anyAddress, familyOf } from '#base/ip-family.js'
import { openSocket } from '#engine/kernel/socket.js'
import { hostAddressesOf, routedAmong } from '#engine/network/host-addresses.js'
import type { HostKernel } from '#engine/network/host-kernel.js'
import type { HeldPort } from '#engine/network/ports/port-allocator.js'
import { ingressMark } from '#engine/network/firewall/ingress-marks.js'
import type { PortHolders } from '#model/hosts/port-holder.js'
import type { OpenPort } from '#model/monitoring/open-ports.js'
import { needsGuard, type PortGuard } from '#engine/network/firewall/port-guards.js'
import { allowNeedsRoot } from '#engine/network/ports/publisher.js'
import { addressPrefix, admitsClient, boundAddressOf, familiesOf, isLoopback } from '#model/networks/port-access.js'
import type { SleepState } from '#model/networks/network-table.js'
import type { RefusedPort } from '../tables/cluster-tables.js'
import { HeldRequests, type WakeService } from '../tables/held-requests.js'
import type { IngressPort } from './ingress-ruleset.js'
import type { IsShutOut } from './private-flows.js'
import { TcpProxy } from '#engine/network/ports/tcp-proxy.js'

/** A published port of the ingress network, and how to serve it. */
export interface MeshPort extends IngressPort {
  serviceId: string
  serviceName: string
  /** Whether connections go through the daemon, which adds a PROXY protocol header. */
  proxied: boolean
  /** Set if the tasks listen only on IPv4. The daemon accepts the IPv6 clients, and connects over IPv4. */
  relaysIpv6?: boolean
  /** Set for a TCP port of a service that may sleep. The daemon accepts the connections that no rule redirects. */
  sleeper?: { serviceId: string; state: SleepState }
}

export interface IngressPortsDeps {
  kernel: HostKernel
  wake: WakeService
  /** Without it, any port that is free is taken. */
  holders?: PortHolders | undefined
  clock: Clock
  rng: Rng
  log: Logger
}

/** Whether the kernel or this host has no IPv6. */
const noFamily = new Set(['EAFNOSUPPORT', 'EADDRNOTAVAIL', 'EPROTONOSUPPORT', 'ESOCKTNOSUPPORT'])
const backlog = 511

interface Taken {
  proxied: boolean
  /** The families in which the port was free. */
  families: Set<4 | 6>
  sockets: HeldPort[]
  proxy?: TcpProxy
  port: MeshPort
}

/**
 * Reserves published ports on the host with sockets, so that other programs cannot take them. Ports that other programs
 * already have stay theirs.
 */
export class IngressPorts {
  private readonly taken = new Map<string, Taken>()
  private refused = new Map<string, RefusedPort>()
  /** The addresses of refused ports that have one, by the ports' keys. */
  private refusedAt = new Map<string, string | undefined>()
  /** Ports that were released while connections went through the daemon. */
  private retired: Taken[] = []
  private readonly waiting: HeldRequests
  /** The services without a serving task that may sleep, or whose clients wait. */
  private readonly sleepers = new Map<string, SleepState>()

  constructor(private readonly deps: IngressPortsDeps) {
    this.waiting = new HeldRequests({ ...deps, stateOf: (id) => this.sleepers.get(id) })
  }

  /** The ports that could not be reserved, except those at addresses that this host lacks. Each `hold` tries all again. */
  get refusals(): RefusedPort[] {
    const isAnyBound = [...this.refusedAt.values()].some((address) => address !== undefined)
    const own = isAnyBound ? hostAddressesOf(this.deps.kernel) : undefined
    const isHere = (address: string | undefined): boolean =>
      !own || address === undefined || isLoopback(address) || own.includes(address)
    return [...this.refused].flatMap(([key, refusal]) => (isHere(this.refusedAt.get(key)) ? [refusal] : []))
  }

  /** The addresses of reserved ports that answer on every interface. */
  get routed(): string[] {
    const bound = [...this.taken.values()].flatMap(({ port }) => boundAddressOf(this.asItArrives(port).access) ?? [])
    return routedAmong(this.deps.kernel, new Set(bound))
  }

  /** What the rules must keep away from the reserved ports. */
  get guards(): PortGuard[] {
    const { routed } = this
    return [...this.taken.values()]
      .flatMap(({ port: taken, families }) => {
        const { protocol, port, access } = this.asItArrives(taken)
        if (!access) return []
        const { allowedSubnets } = access
        return [...families].map((family) => ({
          protocol,
          port,
          address: addressIn(family, access),
          allowedSubnets,
          isRouted: routed.includes(access.address),
        }))
      })
      .filter(needsGuard)
  }

  /** Without root, another program listens at the port's address, and forwards to an address of this namespace. */
  asItArrives(port: IngressPort): IngressPort {
    if (!port.access?.address || !this.deps.kernel.publishesElsewhere) return port
    return { ...port, access: { ...port.access, address: anyAddress[familyOf(port.access.address)] } }
  }

  /** Resets the connections through the daemon whose clients are shut out. */
  resetRelayed(isShutOut: IsShutOut): void {
    for (const {
      proxy,
      port: { protocol, port },
    } of [...this.taken.values(), ...this.retired])
      proxy?.reset((address, client) => isShutOut({ protocol, address, port }, client))
  }

  /**
   * Reserves these ports and releases all others. Returns the ports that rules should redirect, where they were free.
   */
  hold(wanted: ReadonlyMap<string, MeshPort>): Map<string, IngressPort> {
    for (const [key, one] of this.taken) {
      const port = wanted.get(key)
      if (port?.proxied === one.proxied && hasRightSockets(one, port) && this.canApply(port)) one.port = port
      else this.release(key, one)
    }
    const refused = new Map<string, RefusedPort>()
    const ours = new Map<string, IngressPort>()
    for (const [key, port] of wanted) {
      if (!this.canApply(port)) {
        refused.set(key, { port: nameOf(port), serviceName: port.serviceName, reason: allowNeedsRoot })
        continue
      }
      const present = this.taken.get(key)
      // Another program may have released a family's port.
      if (present && !this.refused.has(key)) {
        if (!port.proxied) ours.set(key, ofFamilies(this.asItArrives(port), present.families))
        continue
      }
      const taken = this.take(key, port, present, refused)
      if (taken.families.size > 0) this.taken.set(key, taken)
      if (taken.families.size > 0 && !port.proxied) ours.set(key, ofFamilies(this.asItArrives(port), taken.families))
    }
    this.refused = refused
    this.refusedAt = new Map([...refused.keys()].map((key) => [key, boundAddressOf(wanted.get(key)?.access)]))
    this.retired = this.retired.filter(({ proxy }) => proxy?.hasClients)
    this.setSleepers(wanted.values())
    return ours
  }

  /** The reserved ports, also those at addresses that this host lacks. */
  get open(): OpenPort[] {
    return [...this.taken.values()].flatMap(({ port, families, proxy }) =>
      [...families].map((family) => ({
        Address: addressIn(family, port.access),
        Port: port.port,
        Protocol: port.protocol,
        Kind: 'ingress' as const,
        Name: port.serviceName,
        ServiceID: port.serviceId,
        ...(port.access?.allowedSubnets.length && { Allow: port.access.allowedSubnets }),
        ...(!proxy && !port.backends.some(({ address }) => familyOf(address) === family) && { HasNoTask: true }),
      })),
    )
  }

  /** Releases all ports. Connections through the daemon end only with `now`. */
  end(now = false): void {
    for (const [key, one] of this.taken) {
      this.release(key, one)
      if (now) one.proxy?.[Symbol.dispose]()
    }
    this.refused.clear()
    this.setSleepers([])
  }

  private canApply({ access }: MeshPort): boolean {
    return !access?.allowedSubnets.length || !this.deps.kernel.publishesElsewhere
  }

  private setSleepers(ports: Iterable<MeshPort>): void {
    this.sleepers.clear()
    for (const { serviceId, sleeper, backends, heldFamilies } of ports)
      if ((sleeper ?? heldFamilies) && backends.length === 0) this.sleepers.set(serviceId, sleeper?.state ?? 'awake')
    this.waiting.review()
  }

  private release(key: string, taken: Taken): void {
    const { sockets, proxy } = taken
    if (proxy?.hasClients) this.retired.push(taken)
    for (const socket of sockets) socket.close()
    proxy?.stop()
    this.taken.delete(key)
  }

  private take(key: string, port: MeshPort, present: Taken | undefined, refused: Map<string, RefusedPort>): Taken {
    const taken: Taken = present ?? { proxied: port.proxied, families: new Set(), sockets: [], port }
    const { families } = taken
    if (needsListener(port)) taken.proxy ??= this.proxyOf(taken)
    for (const family of familiesOf(port.access)) {
      if (families.has(family)) continue
      const claim = { protocol: port.protocol, address: addressIn(family, port.access), port: port.port }
      const holder = this.deps.holders?.waitFor(claim, { succeedsDocker: true })
      if (holder) {
        const cause = `address ${holder.state === 'present' ? 'already in use by' : 'kept for'} another program or container`
        const reason = family === 6 && !port.access?.address ? `${cause} (only IPv6)` : cause
        if (!refused.has(key)) refused.set(key, { port: nameOf(port), serviceName: port.serviceName, reason, holder })
        continue
      }
      try {
        if (taken.proxy) taken.proxy.listen(this.openListener(taken, family))
        else
          taken.sockets.push(this.deps.kernel.holdPort(port.protocol, addressIn(family, port.access), port.port, true))
        families.add(family)
      } catch (thrown) {
        const absent = noFamily.has(errnoOf(thrown) ?? '')
        // SCTP sockets need a kernel module that some hosts lack. The rules do not.
        if (absent && port.protocol === 'sctp') families.add(family)
        else if ((!absent || family === 4 || port.access?.address) && !refused.has(key)) {
          const cause =
            errnoOf(thrown) === 'EADDRINUSE'
              ? 'address already in use by another program or container'
              : messageOf(thrown)
          const reason = family === 6 && !port.access?.address ? `${cause} (only IPv6)` : cause
          refused.set(key, { port: nameOf(port), serviceName: port.serviceName, reason })
        }
      }
    }
    return taken
  }

  /** Returns the socket's descriptor. A failure leaves the port free for the next try. */
  private openListener({ port: wanted, sockets }: Taken, family: 4 | 6): number {
    const { kernel } = this.deps
    const { port, access } = this.asItArrives(wanted)
    const bind = { address: addressIn(family, access), port, reuseAddress: true, isAwaited: true }
    const fd = kernel.run(() => openSocket({ protocol: 'tcp', family, bind, backlog }))
    try {
      const exposed = family === 4 && kernel.expose('tcp', addressIn(family, wanted.access), port)
      if (exposed) sockets.push(exposed)
      return fd
    } catch (thrown) {
      closeSync(fd)
      throw thrown
    }
  }

  private proxyOf(taken: Taken): TcpProxy {
    const { kernel, clock, rng, log } = this.deps
    return new TcpProxy({
      // The mark routes it into the ingress network, even if the host has another route to the subnet.
      open: ({ address }) =>
        kernel.run(() => openSocket({ protocol: 'tcp', family: familyOf(address), mark: ingressMark })),
      // Every task has an IPv4 address there. The header contains the client's family.
      targets: () => taken.port.backends.filter(({ address }) => !address.includes(':')),
      accepts: (client) => admitsClient(taken.port.access, client),
      admit: async (left) => (await this.waiting.hold(taken.port.serviceId, left)) === 'passed',
      header: taken.proxied,
      clock,
      rng,
      log,
    })
  }
}

const needsListener = ({ proxied, sleeper, relaysIpv6 = false }: MeshPort): boolean =>
  proxied || sleeper !== undefined || relaysIpv6

/** A listener stays while clients wait for the next task, which probably needs it too. */
const hasRightSockets = ({ proxy }: Taken, port: MeshPort): boolean =>
  proxy ? needsListener(port) || port.heldFamilies !== undefined : !needsListener(port)

const addressIn = (family: 4 | 6, access: IngressPort['access']): string => boundAddressOf(access) ?? anyAddress[family]

const nameOf = ({ access, port, protocol }: IngressPort): string =>
  `${addressPrefix(access?.address)}${port}/${protocol}`

function ofFamilies(
  { protocol, port, access, backends, heldFamilies }: IngressPort,
  families: ReadonlySet<4 | 6>,
): IngressPort {
  return {
    protocol,
    port,
    access,
    backends: backends.filter(({ address }) => families.has(familyOf(address))),
    ...(heldFamilies && { heldFamilies: heldFamilies.filter((family) => families.has(family)) }),
  }
}
