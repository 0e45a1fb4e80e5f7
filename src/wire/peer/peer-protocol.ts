import { onAbort } from '#base/abort.js'
import type { CallFailure } from '../batch/batch-messages.js'
import { abortError, fromFailure } from '../grpc/error-status.js'
import type { PeerStream } from './peer-stream.js'
import type { PeerRequest } from './peers.js'

// A node connects to the cluster port of another with mutual TLS, no ALPN, and `peerServerName`. It sends a
// `PeerMessage` and gets a `PeerReply`, in the frames of `PeerStream`. After an accepted `open`, the bytes follow.
//
// If the node cannot be reached, the caller sends its `open` to a manager instead:
// 1. The manager asks the node the question `peer` through the leader, with a `CallbackRequest` as JSON.
// 2. The node connects to that manager and sends `callback`.
// 3. The manager sends the `open` on that connection, with the caller in `from`, and then copies the bytes.

export const peerServerName = 'swarm-peer'

export interface OpenMessage extends PeerRequest {
  type: 'open'
  /** It counts only on a callback, where a manager has sent it. */
  from?: string
}

export type PeerMessage = OpenMessage | { type: 'find'; nodeId: string } | { type: 'callback'; ticket: string }

export interface PeerReply {
  failure?: CallFailure
  /** The result of `find`. Absent if the swarm has no such node. */
  member?: Member
}

export interface CallbackRequest {
  managerId: string
  ticket: string
}

/** Where a node listens. */
export interface PeerAddress {
  nodeId: string
  host: string
  port: number
}

/** A node of the swarm, as a manager knows it. */
export interface Member extends PeerAddress {
  name: string
  isDown: boolean
}

/** Sends the message and waits for the reply. Throws the other end's refusal, and closes the stream then. */
export async function exchangeMessages(
  stream: PeerStream,
  message: PeerMessage,
  signal: AbortSignal,
): Promise<PeerReply> {
  using _listener = onAbort(signal, () => stream.cut(abortError(signal)))
  try {
    stream.sendMessage(message)
    const reply = (await stream.receiveMessage()) as PeerReply
    if (reply.failure) throw fromFailure(reply.failure)
    return reply
  } catch (thrown) {
    stream.destroy()
    throw thrown
  }
}
