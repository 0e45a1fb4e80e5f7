import type { Duplex } from 'node:stream'
import { assert } from '#base/assert.js'
import { unavailable } from '#base/errors.js'

export interface PeerRequest {
  nodeId: string
  service: string
  /** JSON of at most 64 KiB. */
  request: unknown
  /** The node has no manager. It is called although it counts as down, and nobody can relay. */
  isCutOff?: boolean
  /** Where the node listens, for a caller that has no manager to ask. Nobody can relay. */
  address?: { host: string; port: number }
}

/** A stream that another node wants to open. */
export interface PeerCall {
  /** The caller, a current member of this swarm unless `checksCaller` is set. The service decides what it may have. */
  readonly nodeId: string
  /** As the caller sent it, so the service has to check its shape. */
  readonly request: unknown
  /** Aborted when the caller goes away before the service has ended its direction. */
  readonly signal: AbortSignal
  /** Lets the caller's `open` resolve. The service then has to end or destroy the stream. */
  accept(): Duplex
}

/** An error before `accept` refuses the call, and the caller gets its kind and text. A later one cuts the stream. */
export interface PeerHandler {
  (call: PeerCall): Promise<void> | void
  /** Set for a service that works without a manager. Its caller has a certificate of this swarm, but may have been removed. */
  checksCaller?: boolean
}

/** Byte streams between the nodes of a swarm. */
export interface Peers {
  /**
   * Opens a stream on a connection of its own, directly or through a manager. Each direction ends on its own, and a
   * slow reader slows the writer down. A stream that is cut or silent fails with `unavailable`. The signal also cuts
   * the open stream. Throws the service's refusal and `unavailable`.
   */
  open(request: PeerRequest, signal: AbortSignal): Promise<Duplex>
  /** Offers a service to other nodes, in every swarm that this host joins. */
  serve(service: string, handler: PeerHandler): Disposable
}

/** The `Peers` of a host. It outlives the host's memberships in swarms. */
export class HostPeers implements Peers {
  private readonly handlers = new Map<string, PeerHandler>()
  private client: Pick<Peers, 'open'> | undefined

  async open(request: PeerRequest, signal: AbortSignal): Promise<Duplex> {
    if (!this.client) throw unavailable('this node takes no part in a swarm')
    return this.client.open(request, signal)
  }

  serve(service: string, handler: PeerHandler): Disposable {
    assert(!this.handlers.has(service), 'a service has one handler')
    this.handlers.set(service, handler)
    return { [Symbol.dispose]: () => void this.handlers.delete(service) }
  }

  findHandler(service: string): PeerHandler | undefined {
    return this.handlers.get(service)
  }

  /** Opens streams with the client of a membership, until the result is disposed of. */
  useClient(client: Pick<Peers, 'open'>): Disposable {
    this.client = client
    return { [Symbol.dispose]: () => void (this.client = undefined) }
  }
}
