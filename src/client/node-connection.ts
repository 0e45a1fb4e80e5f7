import type { Duplex } from 'node:stream'
import { invalid, kindOf, messageOf } from '#base/errors.js'
import { DaemonError, type HttpClient } from './http.js'
import { explainMissingRoute } from './missing-route.js'

/** A connection to the Engine API of a node, through a manager. */
export async function connectNode(manager: HttpClient, node: string): Promise<Duplex> {
  if (node === '') throw invalid('invalid node name or ID: value is empty')
  const path = `/skep/v1/nodes/${encodeURIComponent(node)}/connect`
  try {
    const { socket, head } = await manager.hijack('POST', path)
    if (head.length > 0) socket.unshift(head)
    return socket
  } catch (thrown) {
    if (kindOf(thrown) !== 'notFound') throw thrown
    // Not `notFound`, which callers would take for the answer of the node about their object.
    throw new DaemonError('unavailable', messageOf(explainMissingRoute(thrown, 'POST', path)), { cause: thrown })
  }
}
