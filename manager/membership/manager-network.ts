import type { Clock } from '#base/clock.js'
import { ConnectionPool } from '#wire/grpc/grpc-client.js'
import { GrpcServer, type GrpcServerOptions } from '#wire/grpc/grpc-server.js'
import type { IdentitySource } from '#wire/grpc/tls-identity.js'
import type { ServedMethod, Transport } from '#wire/transport.js'

/** Connections to other managers by address (host:port). */
export interface Connections extends Disposable {
  to(address: string): Transport
  /** The manager there is gone. Its current calls finish. */
  forget(address: string): void
}

/** The port at which other nodes reach a manager. */
export interface Listener extends AsyncDisposable {
  readonly port: number
  readonly loopbackPort?: number | undefined
}

/** How a manager reaches other nodes, and how they reach it. */
export interface ManagerNetwork {
  connections(identity: IdentitySource, clock: Clock): Connections
  /** Starts to listen. Throws `unavailable` if it cannot. */
  listen(options: GrpcServerOptions, methods: readonly ServedMethod[]): Promise<Listener>
}

/** gRPC with mutual TLS. */
export const grpcNetwork: ManagerNetwork = {
  connections: (identity, clock) => new ConnectionPool(identity, clock),
  listen: (options, methods) => GrpcServer.listen(options, methods),
}
