/** The answer of `skep doctor --ports` and `GET /skep/v1/open-ports`. */
export interface OpenPortsReport {
  /** The host that was asked first. On a manager, every other node follows. */
  Hosts: HostOpenPorts[]
  /** What the list leaves out. */
  Notes: string[]
}

export interface HostOpenPorts {
  Hostname: string
  /** Empty outside of a swarm. */
  NodeID: string
  /** Without those of the loopback and of containers' bridges. */
  Addresses: string[]
  Ports: OpenPort[]
  /** Why more ports than the listed ones may be open. */
  Unknown?: string
}

export interface OpenPort {
  /** `0.0.0.0` and `::` stand for all of the host's addresses in one IP family. */
  Address: string
  Port: number
  Protocol: string
  /**
   * - `skepd`: the daemon's own.
   * - `proxy`: the proxy of HTTP routes.
   * - `ingress`: a service's, in the routing mesh.
   * - `published`: a container's, or a task's in host mode.
   * - `host-network`: a container or task on the host's network listens there.
   * - `program`: another program of the host listens there.
   */
  Kind: 'skepd' | 'proxy' | 'ingress' | 'published' | 'host-network' | 'program'
  /** The service, container or program, or what skepd uses the port for. Empty for a program that skepd cannot see. */
  Name: string
  ServiceID?: string
  /** The subnets of the clients that it admits. Absent if it admits all. */
  Allow?: string[]
  /** What skep demands of a client, such as `a WireGuard key`. Absent if it demands nothing, whatever the program does. */
  Credential?: string
  /** It refuses connections until its service has a task again. */
  HasNoTask?: boolean
}
