import type { Duplex } from 'node:stream'
import { errorCodeOf, invalid, kindOf, messageOf } from '#base/errors.js'
import { DaemonError, type HttpClient } from './http.js'

/** A connection to the Engine API of a node, through a manager. */
export async function connectNode(manager: HttpClient, node: string): Promise<Duplex> {
  if (node === '') throw invalid('invalid node name or ID: value is empty')
  try {
    const { socket, head } = await manager.hijack('POST', `/skep/v1/nodes/${encodeURIComponent(node)}/connect`)
    if (head.length > 0) socket.unshift(head)
    return socket
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound') throw thrown
    // Not `notFound`, which callers would take for the answer of the node about their object.
    const isOld = errorCodeOf(thrown) === 'no-route'
    const message = isOld ? 'this daemon cannot reach other nodes: that needs skep 0.2.0 or later' : messageOf(thrown)
    throw new DaemonError('unavailable', message, { cause: thrown })
  }
}
