import { Duplex } from 'node:stream'
import { logVerbosity, Server, ServerCredentials, setLogVerbosity } from '@grpc/grpc-js'
import type { Clock } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { KeyValueStore } from '#base/key-value.js'
import type { Logger } from '#base/log.js'
import { withAudit, type BeginAudit, type BuildAction } from './audited-calls.js'
import type { BuildKitBackend } from './backend.js'
import { contentProcedures } from './content-service.js'
import { controlProcedures } from './control.js'
import { gatewayProcedures } from './gateway.js'
import { admitting, type BuildUser, type Procedure } from './grpc.js'
import { BuildHistory } from './history.js'
import { Jobs } from './job.js'
import { recordBuild, type ApiBuild, type Emit } from './record-build.js'
import { Solver } from './solver.js'

const messageBytesMax = 16 * 1024 * 1024
const connectionsMax = 256

const identity = (data: Buffer): Buffer => data

/** The dependencies of the BuildKit server besides the builder. */
export interface BuildKitDeps {
  backend: BuildKitBackend
  clock: Clock
  ids: IdSource
  log: Logger
  db: KeyValueStore
  /** This daemon's version, for clients. */
  version: string
  /** See `Admission`. */
  admit: (connection: Duplex, path: string) => Promise<BuildUser | undefined>
  audit?: (connection: Duplex, action: BuildAction) => ReturnType<BeginAudit>
}

/**
 * BuildKit's API on connections to the Engine API (`POST /grpc`, upgraded to HTTP/2), as far as `docker buildx` needs
 * it to build Dockerfiles.
 */
export class BuildKitServer implements Disposable {
  /** Created for the first client. */
  private procedures: Procedure[] | undefined
  private readonly connections = new Set<Duplex>()
  readonly history: BuildHistory

  constructor(private readonly deps: BuildKitDeps) {
    this.history = new BuildHistory(deps.db, deps.clock, deps.log)
  }

  /** Serves a connection. Resolves when it ends. */
  async serve(connection: Duplex): Promise<void> {
    if (this.connections.size >= connectionsMax)
      throw new StatusError('exhausted', `more than ${connectionsMax} connections are open`)
    this.connections.add(connection)
    // Only its end matters here. Current calls get the errors themselves.
    connection.on('error', () => undefined)
    const server = this.createServer(connection)
    try {
      await new Promise<void>((resolve) => {
        connection.once('close', resolve)
        // The API's sockets stay open if the client only stops sending. For HTTP/2 that is the end.
        connection.once('end', () => connection.destroy())
        server.createConnectionInjector(ServerCredentials.createInsecure()).injectConnection(withoutAlpn(connection))
      })
    } finally {
      this.connections.delete(connection)
      server.forceShutdown()
    }
  }

  /** See `recordBuild`. */
  record(request: ApiBuild, emit: Emit, build: (emit: Emit) => Promise<string>): Promise<string> {
    return recordBuild({ ...this.deps, history: this.history }, request, emit, build)
  }

  [Symbol.dispose](): void {
    for (const connection of this.connections) connection.destroy()
  }

  /** All methods that it serves. */
  listProcedures(): readonly Procedure[] {
    if (this.procedures) return this.procedures
    const { backend, clock, ids, version } = this.deps
    const jobs = new Jobs(clock)
    const solver = new Solver(backend, ids)
    this.procedures = [
      ...controlProcedures({ backend, jobs, solver, history: this.history, clock, version }),
      ...contentProcedures(this.history),
      ...gatewayProcedures({ backend, jobs, solver }),
    ]
    return this.procedures
  }

  /** The library does not tell a call its connection, and so its user. So each connection gets a server of its own. */
  private createServer(connection: Duplex): Server {
    const { log, admit, audit } = this.deps
    // Failures arrive as errors, so the library need not write to standard error.
    setLogVerbosity(logVerbosity.NONE)
    const server = new Server({
      'grpc.max_receive_message_length': messageBytesMax,
      'grpc.max_send_message_length': messageBytesMax,
      'grpc.max_concurrent_streams': 256,
      'grpc.enable_channelz': 0,
    })
    for (const procedure of this.listProcedures()) {
      const handler = admitting(procedure, (path) => admit(connection, path), log)
      const audited = audit ? withAudit(procedure.path, handler, (action) => audit(connection, action)) : handler
      server.register(procedure.path, audited, identity, identity, procedure.kind)
    }
    return server
  }
}

/** Node.js refuses HTTP/2 on a TLS socket that has not agreed on it, as after `POST /grpc`. It accepts a plain stream. */
function withoutAlpn(connection: Duplex): Duplex {
  if (!('alpnProtocol' in connection) || connection.alpnProtocol === 'h2') return connection
  const plain = new Duplex({
    read: () => void connection.resume(),
    write: (chunk: Buffer, _encoding, done) => void connection.write(chunk, done),
    final: (done) => void connection.end(done),
  })
  plain.on('error', () => undefined).once('close', () => connection.destroy())
  connection.once('close', () => plain.destroy())
  connection.on('data', (chunk: Buffer) => {
    if (!plain.push(chunk)) connection.pause()
  })
  return plain
}
