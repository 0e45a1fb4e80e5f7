import { defaults } from '#model/defaults.js'
import { NodeRole } from '#model/node.js'
import { joinAddress, splitAddress } from '../addresses.js'
import type { SwarmState } from '../state-file.js'
import type { DockerSwarm, HostPorts } from './docker-swarm.js'

const portOf = (address: string): number => splitAddress(address, 0).port
const withPort = (address: string, port: number): string => joinAddress(splitAddress(address, 0).host, port)

/**
 * Chooses a node's ports so that Docker's swarm keeps its own. The default ports count as Docker's even while they are
 * free: it opens 2377 when the node is promoted, and 4789 with the first overlay network. The choice is saved with the
 * node's state, so it does not matter which daemon starts first at a boot. A port that the user names is kept.
 */
export class PortChoice {
  constructor(
    private readonly docker: DockerSwarm | undefined,
    private readonly bound: ReadonlySet<string>,
  ) {}

  static async read(host: HostPorts | undefined): Promise<PortChoice> {
    return new PortChoice(await host?.findDockerSwarm(), (await host?.listBound()) ?? new Set())
  }

  get isBesideDocker(): boolean {
    return this.docker !== undefined
  }

  /** This VXLAN port, or a free one if Docker's swarm may need it. */
  replaceDataPathPort(port: number): number {
    return this.docker ? this.findFree(port, 'udp') : port
  }

  /**
   * The state of a new node, with other ports than Docker's. Clients send 2377 if the user names no port to listen on,
   * so that port is replaced. `advertiseAddr` is the user's text.
   */
  avoidDocker(state: SwarmState, advertiseAddr: string, dataPathPort?: number): SwarmState {
    const [listened, advertised] = [portOf(state.listenAddress), portOf(advertiseAddr)]
    const port = listened === defaults.remoteApiPort ? advertised || this.findFree(listened, 'tcp') : listened
    return withPorts(state, advertiseAddr, port, this.findFree(defaults.probePort, 'udp', dataPathPort))
  }

  /** The state of a member that has chosen its ports without knowing of Docker. The same object if they can stay. */
  giveWay(state: SwarmState, role: NodeRole): SwarmState {
    if (!this.docker || state.probePort !== undefined) return state
    const port = portOf(state.listenAddress)
    const isDefault = port === defaults.remoteApiPort
    // The files may be left from a Docker that skep has replaced, and then firewalls admit only the default ports.
    if (isDefault && !this.docker.isRunning) return state
    const probePort = this.findFree(defaults.probePort, 'udp')
    // Other nodes find a manager by its port, and a router may forward to this one.
    const canMove = isDefault && role === NodeRole.worker && portOf(state.advertiseAddress) === port
    return canMove ? withPorts(state, '', this.findFree(port, 'tcp'), probePort) : { ...state, probePort }
  }

  private isTaken(port: number, protocol: 'tcp' | 'udp'): boolean {
    const ofDocker = protocol === 'tcp' ? [defaults.remoteApiPort, this.docker?.listenPort] : [defaults.dataPathPort]
    return [...ofDocker, defaults.probePort].includes(port) || this.bound.has(`${port}/${protocol}`)
  }

  private findFree(first: number, protocol: 'tcp' | 'udp', except?: number): number {
    let port = first
    while (port === except || this.isTaken(port, protocol)) port++
    return port
  }
}

/** New addresses of a member, with the ports that it has chosen beside Docker, unless the user names others. */
export function keepPorts(chosen: SwarmState, advertiseAddr: string, known: SwarmState): SwarmState {
  if (known.probePort === undefined) return chosen
  const { listenAddress } = portOf(chosen.listenAddress) === defaults.remoteApiPort ? known : chosen
  return withPorts(chosen, advertiseAddr, portOf(listenAddress), known.probePort)
}

function withPorts(state: SwarmState, advertiseAddr: string, port: number, probePort: number): SwarmState {
  return {
    ...state,
    listenAddress: withPort(state.listenAddress, port),
    advertiseAddress: withPort(state.advertiseAddress, portOf(advertiseAddr) || port),
    probePort,
  }
}
