/** The result of tracing a service from a node or container: `skep network trace` and `GET /skep/v1/trace`. */
export interface ServiceTrace {
  Service: { ID: string; Name: string; EndpointMode: string }
  /** The node that traced, and the container whose view was used, if one is on a network of the service. */
  From: { NodeID: string; Hostname: string; DataPathAddress: string; ContainerID?: string; ContainerName?: string }
  Networks: TracedNetwork[]
  /** Ports published on every node, tested on the node that traced. */
  Ports: TracedPort[]
  /** A message for each fault. Empty if everything answers. */
  Problems: string[]
}

export interface TracedNetwork {
  ID: string
  Name: string
  Encrypted: boolean
  /** Empty for services that resolve to their tasks' addresses. */
  VirtualIPs: string[]
  /** The addresses that the service's names resolve to. */
  Names: { Name: string; Type: 'A' | 'AAAA'; Addresses: string[]; Error?: string }[]
  /** Connections to each virtual IP. */
  VirtualIPChecks: TracedCheck[]
  Backends: TracedBackend[]
}

export interface TracedBackend {
  TaskID: string
  Name: string
  Addresses: string[]
  NodeID: string
  Hostname: string
  /** Whether the task is on the node that traced. */
  Local: boolean
  /** Whether it gets new connections. */
  Serving: boolean
  /** Its share of the new connections from this node, from 0 to 1. */
  Share: number
  /** The path of packets to it. */
  Path: { Kind: 'local' | 'vxlan' | 'vxlan over wireguard'; DataPathAddress: string; Port: number; VNI: number }
  Checks: TracedCheck[]
}

/** One attempt to connect. */
export interface TracedCheck {
  Address: string
  /** 0 if the service has no port. Then only the address was tested. */
  Port: number
  Protocol: string
  /**
   * `silent`: no answer to a datagram, and no refusal. The port is open, or the datagram was lost. `skipped`: it could
   * not be tested.
   */
  Result: 'answers' | 'fails' | 'silent' | 'skipped'
  /** Why it failed or was skipped. */
  Reason?: string
  Milliseconds?: number
}

export interface TracedPort {
  /** Set if the port is open only at this address. */
  Address?: string
  Protocol: string
  PublishedPort: number
  TargetPort: number
  PublishMode: string
  Check: TracedCheck
}

/** The service to trace, and from where. */
export interface TraceRequest {
  /** A name, id, prefix of an id, or alias on one of its networks. */
  service: string
  /** The name or id of the only network to trace. */
  network?: string
  /** A container on this node whose view to use. */
  container?: string
}
