import { Agent, type ClientRequest, type ClientRequestArgs } from 'node:http'
import type { Duplex } from 'node:stream'

/** A command that polls has this many requests under way. Each idle connection takes one of a login's few sessions. */
const idleSessionsMax = 2

/**
 * Keeps SSH connections for later requests. A new one starts `ssh` here and `skep system dial-stdio` on the host, which
 * takes a hundred times longer than a request. The idle ones keep the process alive.
 */
export class ReusedSessions extends Agent {
  constructor(private readonly dial: () => Promise<Duplex>) {
    super({ keepAlive: true, maxFreeSockets: idleSessionsMax })
  }

  override createConnection(
    _options: ClientRequestArgs,
    done?: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    this.dial().then(
      // Unlike a socket, such a stream stays half open when the daemon has gone.
      (connection) =>
        done?.(
          null,
          connection.once('end', () => setImmediate(() => connection.destroy())),
        ),
      (thrown: Error) => (done as (failure: Error) => void)(thrown),
    )
  }

  // The inherited two methods set options that only sockets have.
  override keepSocketAlive(connection: Duplex): boolean {
    return !connection.readableEnded
  }

  override reuseSocket(connection: Duplex, request: ClientRequest): void {
    connection.removeAllListeners('error')
    request.reusedSocket = true
  }
}
