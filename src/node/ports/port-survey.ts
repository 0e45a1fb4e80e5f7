import { basename } from 'node:path'
import { must } from '#base/assert.js'
import type { Listener } from '#engine/kernel/listeners.js'
import { clash } from '#engine/network/ports/port-allocator.js'
import type { PortClaim, PortHolder } from '#model/hosts/port-holder.js'
import { containsAddress, parseSubnet } from '#model/networks/subnet.js'
import type { HostContainer } from './host-containers.js'
import { isUnitEnabled, isUnitRunning, type HostProgram } from './host-programs.js'

export interface PortSurveyDeps {
  /** Those of skep and of Docker. */
  listContainers(): HostContainer[]
  listListeners(protocol: 'tcp' | 'udp'): Listener[]
  findProgram(inode: number): HostProgram | undefined
  /** Whether it is the daemon or its proxy, whose ports the managers hand out. */
  isOwn(program: HostProgram): boolean
  /** An address at which containers reach the host. */
  findHostAddress(): string
  /** Where the host's file system begins. */
  root: string
}

/** A holder, with what tells later whether it may come back. */
export interface KnownHolder extends PortHolder {
  containerId?: string
  group?: string
  pid?: number
  unitPath?: string
}

/** The first of the pools from which Docker and skep take the subnets of bridges. */
const bridgePool = '172.16.0.0/12'
const loopbackHop = { from: ['127.0.0.1'], to: '127.0.0.1' }

/** Who has the ports of this host at one moment. It reads each list once, and only if it is needed. */
export class PortSurvey {
  private knownContainers: HostContainer[] | undefined
  private readonly listeners = new Map<string, Listener[]>()

  constructor(private readonly deps: PortSurveyDeps) {}

  get containers(): HostContainer[] {
    return (this.knownContainers ??= this.deps.listContainers())
  }

  /** Who has the port now. It is `swarm` for the proxy, the mesh and the published port of a task. */
  findPresent(claim: PortClaim): KnownHolder | 'swarm' | undefined {
    const publisher = this.containers.find((one) => one.state === 'up' && needsPort(one, claim))
    if (publisher) return publisher.kind === 'service' ? 'swarm' : this.holderOf(publisher)
    const { protocol, address, port } = claim
    if (protocol === 'sctp') return undefined
    if (!this.listeners.has(protocol)) this.listeners.set(protocol, this.deps.listListeners(protocol))
    const listeners = must(this.listeners.get(protocol), 'they have just been listed')
    const listener = listeners.find((one) => one.port === port && clash(one.address, address))
    const program = listener && this.deps.findProgram(listener.inode)
    if (!program) return undefined
    return this.deps.isOwn(program) ? 'swarm' : this.holderOfProgram(program)
  }

  /** Whether a service of the host is stopped, and will run again after the next boot at the latest. */
  isUnitAway(unitPath: string): boolean {
    return isUnitEnabled(this.deps.root, unitPath) && !isUnitRunning(this.deps.root, unitPath)
  }

  holderOf({ id, kind, name, state, group, addresses }: HostContainer): KnownHolder {
    // A takeover can move the container to another bridge, so the whole pool counts.
    const others = addresses?.filter((address) => !containsAddress(parseSubnet(bridgePool), address))
    return {
      kind,
      name,
      state: state === 'up' ? 'present' : 'away',
      hop: others ? { from: [bridgePool, ...others], to: this.deps.findHostAddress() } : loopbackHop,
      containerId: id,
      ...(group !== undefined && { group }),
    }
  }

  private holderOfProgram({ pid, name, cgroups, unitPath }: HostProgram): KnownHolder {
    const container = this.containers.find(({ id }) => cgroups.includes(id))
    if (container) return { ...this.holderOf(container), state: 'present' }
    const common = { state: 'present', hop: loopbackHop, pid } as const
    // It holds the ports of Docker's routing mesh itself.
    if (name === 'dockerd') return { ...common, kind: 'docker-service', name }
    return unitPath !== undefined && isUnitEnabled(this.deps.root, unitPath)
      ? { ...common, kind: 'unit', name: basename(unitPath), unitPath }
      : { ...common, kind: 'program', name }
  }
}

export function needsPort({ ports }: HostContainer, { protocol, address, port }: PortClaim): boolean {
  return ports.some((one) => one.port === port && one.protocol === protocol && clash(one.address, address))
}
