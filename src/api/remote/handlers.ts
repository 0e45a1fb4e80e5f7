import type { Duplex } from 'node:stream'
import { invalid } from '#base/errors.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import { multiplexedStream } from '../hijack.js'
import type { Handler, Route } from '../route.js'
import { joinStreams, type Framing } from './join-streams.js'

/** Not in Docker's API: connections that lead on to the Engine API of a node, or to a port of a container. */
export function connectionRoutes({ remote }: Pick<ApiDeps, 'remote'>): Route[] {
  const connectNode: Handler = async (exchange) => {
    if (exchange.isFromManager) throw invalid('a request that came through a manager cannot go on to another node')
    // This daemon does not see the requests on the connection, so the node has to record them.
    const { isAudited: _, ...user } = exchange.user
    await serveConnection(exchange, await remote.connectNode(exchange.param('id'), user), 'raw')
  }

  const connectPort: Handler = async (exchange) => {
    const port = exchange.query.wholeNumber('port') ?? 0
    if (port < 1 || port > 65_535) throw invalid('the query parameter port must be a TCP port from 1 to 65535')
    const framing = exchange.query.flag('framed') ? 'added' : 'raw'
    await serveConnection(exchange, await remote.connectPort(exchange.param('id'), port), framing)
  }

  return [
    { method: 'POST', path: '/skep/v1/nodes/:id/connect', handle: connectNode, takesConnection: true },
    { method: 'POST', path: '/skep/v1/containers/:id/connect', handle: connectPort, takesConnection: true },
  ]
}

export async function serveConnection(exchange: Exchange, remote: Duplex, framing: Framing): Promise<void> {
  const type = framing === 'raw' ? 'application/octet-stream' : multiplexedStream
  try {
    await joinStreams(exchange, await exchange.hijack(type), remote, framing)
  } catch (thrown) {
    remote.destroy()
    throw thrown
  }
}
