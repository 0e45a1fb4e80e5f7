import { pipeline } from 'node:stream/promises'
import type { TLSSocket } from 'node:tls'
import { onAbort } from '#base/abort.js'
import { withTimeout, type Clock } from '#base/clock.js'
import { invalid, StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { NotAppliedError, toFailure } from '../grpc/error-status.js'
import type { PeerConnections } from './peer-connections.js'
import type { CallbackRequest, Member, OpenMessage, PeerAddress, PeerMessage, PeerReply } from './peer-protocol.js'
import type { PeerManager, PeerRelay } from './peer-relay.js'
import type { PeerStream } from './peer-stream.js'
import type { PeerHandler } from './peers.js'

interface PeerServerDeps {
  nodeId: string
  connections: PeerConnections
  relay: PeerRelay
  /** Undefined on a worker. */
  manager(): PeerManager | undefined
  /** The managers that the leader has named. */
  listManagers(): PeerAddress[]
  findMember(nodeId: string): Promise<Member | undefined>
  findHandler(service: string): PeerHandler | undefined
  clock: Clock
  log: Logger
}

/** The most streams that one node has open here, with those that this node relays for it. */
export const streamsOfPeerMax = 64
const streamsMax = 1_024
/** A node's connections that have no stream yet, such as its callbacks for many callers at once. */
const connectionsOfPeerMax = 2 * streamsMax
const messageTimeoutMs = 10_000
/** Shorter than the manager waits, so that it can report the reason. */
const callbackTimeoutMs = 8_000

/** Serves the streams that other nodes open. A manager also relays them, and answers who is a member. */
export class PeerServer {
  private readonly connectionCounts = new Counts()
  private readonly streamCounts = new Counts()

  constructor(private readonly deps: PeerServerDeps) {}

  /** Takes over the connection of a node whose certificate is of this swarm. */
  accept(nodeId: string, socket: TLSSocket): void {
    if (this.connectionCounts.of(nodeId) >= connectionsOfPeerMax) return void socket.destroy()
    socket.once('close', this.connectionCounts.add(nodeId))
    this.serve(this.deps.connections.adopt(socket, nodeId), () => nodeId)
  }

  /** Connects to a manager that relays a stream to this node. Throws `forbidden` for any other node. */
  async callBack({ managerId, ticket }: CallbackRequest): Promise<void> {
    const manager = this.deps.listManagers().find(({ nodeId }) => nodeId === managerId)
    if (!manager) throw new StatusError('forbidden', `node ${managerId} is not one of the reachable managers`)
    const stream = await this.deps.connections.connect(manager, callbackTimeoutMs)
    stream.sendMessage({ type: 'callback', ticket } satisfies PeerMessage)
    this.serve(stream, (message) => String((message as OpenMessage).from))
  }

  private serve(stream: PeerStream, callerOf: (message: PeerMessage) => string): void {
    let hasReplied = false
    const reply = (message: PeerReply): PeerStream => {
      if (!hasReplied) stream.sendMessage(message)
      hasReplied = true
      return stream
    }
    const late = (): Error => new StatusError('deadline', 'the request did not arrive in time')
    withTimeout(this.deps.clock, messageTimeoutMs, stream.receiveMessage() as Promise<PeerMessage>, late)
      .then((message) => this.handle(stream, callerOf(message), message, reply))
      .catch((thrown: unknown) => {
        const isExpected = thrown instanceof StatusError || stream.destroyed
        this.deps.log[isExpected ? 'debug' : 'error']('cannot serve a stream', { peer: stream.peer, err: thrown })
        if (!hasReplied) reply({ failure: toFailure(thrown) }).end()
        // A refusal still has to reach the caller.
        if (stream.writableEnded && !stream.writableFinished) stream.once('finish', () => stream.destroy())
        else stream.destroy()
      })
  }

  private async handle(stream: PeerStream, callerId: string, message: PeerMessage, reply: Reply): Promise<void> {
    const { nodeId, relay } = this.deps
    if (message?.type === 'callback') return relay.acceptCallback(callerId, message.ticket, stream)
    if (message?.type !== 'find' && message?.type !== 'open') throw invalid('the request is of an unknown type')
    if (message.type === 'open') this.countStream(stream, callerId)
    if (message.type === 'open' && message.nodeId === nodeId && this.deps.findHandler(message.service)?.checksCaller)
      return this.runHandler(stream, callerId, message, reply)
    const caller = await this.deps.findMember(callerId)
    if (!caller) throw new StatusError('unauthorized', `node ${callerId} is not a member of the swarm`)
    stream.peer = `node ${caller.name}`
    stream.signal.throwIfAborted()
    if (message.type === 'find') {
      const manager = this.deps.manager()
      if (!manager) throw new NotAppliedError(`node ${nodeId} is not a manager`)
      reply({ member: manager.findMember(message.nodeId) }).end()
    } else if (message.nodeId === nodeId) await this.runHandler(stream, callerId, message, reply)
    else await joinStreams(await relay.open(callerId, message, stream.signal), reply({}))
  }

  private countStream(stream: PeerStream, callerId: string): void {
    const { streamCounts } = this
    if (stream.destroyed) throw new StatusError('cancelled', 'the caller went away')
    if (streamCounts.of(callerId) >= streamsOfPeerMax || streamCounts.total >= streamsMax)
      throw new StatusError('exhausted', `node ${this.deps.nodeId} has too many streams open: try again later`)
    const release = streamCounts.add(callerId)
    // A service may leave a stream unread that it has ended.
    stream.once('close', release).once('disconnect', release)
  }

  private async runHandler(stream: PeerStream, nodeId: string, open: OpenMessage, reply: Reply): Promise<void> {
    const handler = this.deps.findHandler(open.service)
    if (!handler)
      throw new StatusError(
        'unsupported',
        `node ${this.deps.nodeId} has no service "${open.service}", and may need a newer version`,
      )
    let isAccepted = false
    const accept = (): PeerStream => {
      isAccepted = true
      return reply({})
    }
    await handler({ nodeId, request: open.request, signal: stream.signal, accept })
    if (!isAccepted) throw new StatusError('forbidden', `the service "${open.service}" did not accept the stream`)
  }
}

type Reply = (message: PeerReply) => PeerStream

/** Copies both ways. A failure of one stream cuts both. */
async function joinStreams(a: PeerStream, b: PeerStream): Promise<void> {
  const copy = async (from: PeerStream, to: PeerStream): Promise<void> => {
    await pipeline(from, to)
    // A node may leave after it has sent everything.
    onAbort(from.signal, () => to.destroy())
  }
  await Promise.all([copy(a, b), copy(b, a)])
}

/** How many things each node has open. */
class Counts {
  total = 0
  private readonly byNode = new Map<string, number>()

  of(nodeId: string): number {
    return this.byNode.get(nodeId) ?? 0
  }

  /** Returns a function that takes it back, once. */
  add(nodeId: string): () => void {
    let isCounted = true
    this.change(nodeId, 1)
    return () => {
      if (isCounted) this.change(nodeId, -1)
      isCounted = false
    }
  }

  private change(nodeId: string, by: number): void {
    const count = this.of(nodeId) + by
    this.total += by
    if (count > 0) this.byNode.set(nodeId, count)
    else this.byNode.delete(nodeId)
  }
}
