import { httpDevice } from '#model/http/http-network.js'
import { parseSubnet, type Prefix } from '#model/networks/subnet.js'
import type { StoredNetwork } from './endpoint.js'
import { ingressDevice } from './firewall/ingress-marks.js'
import type { HostKernel } from './host-kernel.js'
import { findCollision, hostRoutes, summarizeRoutes, type HostRoute } from './host-routes.js'
import { hostSubnets, type HostLinks } from './host-subnets.js'
import type { NamespaceSnapshot } from './namespace-state.js'

/** A network whose containers cannot reach what a route of the host leads to. */
export interface Collision {
  network: string
  subnet: string
  route: HostRoute
}

export interface SurroundingsDeps {
  kernel: Pick<HostKernel, 'state'>
  networks: () => readonly StoredNetwork[]
  /** The device of a bridge network. Undefined for other drivers. */
  bridgeOf: (network: StoredNetwork) => string | undefined
}

/** A host's interfaces have fewer subnets than this. */
const subnetsMax = 1_000

/** The networks around this host, which the subnets of its containers should stay out of. */
export class Surroundings {
  /** doctor asks every few seconds, and at rest the kernel's state stays the same object. */
  private known: { snapshot: NamespaceSnapshot; devices: string; routes: HostRoute[] } | undefined

  constructor(private readonly deps: SurroundingsDeps) {}

  /** The subnets that this host is connected to, without its own networks: at most `max` of them. */
  listSubnets(max: number): string[] {
    const made = this.deps.networks().filter(({ adoptedDevice }) => !adoptedDevice)
    return hostSubnets(linksOf(this.deps.kernel.state.read()), this.devicesOf(made), max)
  }

  /** The further subnets that this host has routes to: at most `max` of them. */
  listRouted(max: number): string[] {
    return summarizeRoutes(this.readRoutes(), this.listSubnets(max), max)
  }

  /** What the subnet of a new network of this host avoids. The addresses of the device `replaced` make way for it. */
  listAvoided(replaced?: string): { onHost: Prefix[]; routed: Prefix[] } {
    const links = linksOf(this.deps.kernel.state.read())
    const own = new Set(replaced === undefined ? [] : [replaced])
    return {
      onHost: hostSubnets(links, own, subnetsMax).map(parseSubnet),
      routed: hostRoutes(links, own).map(({ prefix }) => prefix),
    }
  }

  /** Networks of other drivers, such as macvlan, are meant to share a subnet with the outside. */
  listCollisions(): Collision[] {
    const routes = this.readRoutes()
    return this.deps
      .networks()
      .filter(({ driver, configOnly }) => (driver === 'bridge' || driver === 'overlay') && !configOnly)
      .flatMap(({ name, ipam }) =>
        ipam.config.flatMap(({ subnet }) => {
          const route = subnet === '' ? undefined : findCollision(routes, subnet)
          return route ? [{ network: name, subnet, route }] : []
        }),
      )
  }

  private readRoutes(): HostRoute[] {
    const snapshot = this.deps.kernel.state.read()
    const own = this.devicesOf(this.deps.networks())
    const devices = [...own].join()
    if (this.known?.snapshot !== snapshot || this.known.devices !== devices)
      this.known = { snapshot, devices, routes: hostRoutes(linksOf(snapshot), own) }
    return this.known.routes
  }

  /** All routes of skep's own tables lead through these. */
  private devicesOf(networks: readonly StoredNetwork[]): Set<string> {
    return new Set([ingressDevice, httpDevice, ...networks.flatMap((network) => this.deps.bridgeOf(network) ?? [])])
  }
}

function linksOf({ devices, addresses, routes }: NamespaceSnapshot): HostLinks {
  return { links: [...devices.values()], addresses, routes }
}
