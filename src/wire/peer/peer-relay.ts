import { unlessAborted } from '#base/abort.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { abortError, NotAppliedError } from '../grpc/error-status.js'
import { exchangeMessages, type CallbackRequest, type Member } from './peer-protocol.js'
import type { PeerStream } from './peer-stream.js'
import type { PeerRequest } from './peers.js'

/** What a node can do for others while it is a manager. */
export interface PeerManager {
  /** Reads the manager's own copy of the store. */
  findMember(nodeId: string): Member | undefined
  /** Rejects with the reason why the node does not connect to this manager. */
  askToCallBack(nodeId: string, request: CallbackRequest, signal: AbortSignal): Promise<unknown>
}

interface PeerRelayDeps {
  nodeId: string
  /** Undefined on a worker. */
  manager(): PeerManager | undefined
  clock: Clock
  ids: IdSource
}

/** Long enough for a node whose CPUs are all in use, because no other way to it is left. */
const callbackTimeoutMs = 10_000

/** Opens streams from a manager to nodes that accept no connections, by asking them to connect. */
export class PeerRelay {
  /** By ticket. */
  private readonly expected = new Map<string, { nodeId: string; resolve(stream: PeerStream): void }>()

  constructor(private readonly deps: PeerRelayDeps) {}

  /** Opens a stream for the node `from`. Throws `NotAppliedError` if another manager may succeed. */
  async open(from: string, { nodeId, service, request }: PeerRequest, signal: AbortSignal): Promise<PeerStream> {
    const stream = await this.requestCallback(nodeId, signal)
    stream.expectAnotherMessage()
    await exchangeMessages(stream, { type: 'open', nodeId, service, request, from }, signal)
    return stream
  }

  /** Takes the connection of a node. One that was not asked for is closed. */
  acceptCallback(nodeId: string, ticket: string, stream: PeerStream): void {
    const expected = this.expected.get(ticket)
    if (expected?.nodeId !== nodeId) return void stream.destroy()
    this.expected.delete(ticket)
    expected.resolve(stream)
  }

  private async requestCallback(nodeId: string, signal: AbortSignal): Promise<PeerStream> {
    const { nodeId: managerId, clock, ids } = this.deps
    const manager = this.deps.manager()
    if (!manager) throw new NotAppliedError(`node ${managerId} is not a manager`)
    const name = manager.findMember(nodeId)?.name ?? nodeId
    const ticket = ids.objectId()
    const late = (): Error => unavailable(`node ${name} did not answer in ${callbackTimeoutMs} ms`)
    using limit = new TimeLimit(clock, callbackTimeoutMs, late, signal)
    const arrived = new Promise<PeerStream>((resolve, reject) => {
      this.expected.set(ticket, { nodeId, resolve })
      manager.askToCallBack(nodeId, { managerId, ticket }, limit.signal).catch(reject)
    })
    try {
      return await unlessAborted(arrived, limit.signal)
    } catch (thrown) {
      if (limit.signal.aborted) throw abortError(limit.signal)
      throw new NotAppliedError(`node ${name} does not connect to the manager: ${messageOf(thrown)}`, { cause: thrown })
    } finally {
      this.expected.delete(ticket)
    }
  }
}
