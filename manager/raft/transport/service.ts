import { invalid, StatusError } from '#base/errors.js'
import type { CallContext, Handlers } from '#wire/service-table.js'
import type { RaftMethods, RaftSnapshotPart } from '#wire/services/raft-service.js'
import type { InstallSnapshot, Message, PeerId } from '../core/message.js'
import type { Member, Roster } from '../membership.js'
import type { Rivals } from '../rivals.js'
import { fromWire } from './message-codec.js'

/** The data with which a joining manager starts. */
export interface JoinResult extends Roster {
  readonly raftId: PeerId
}

/** The methods of a node that others call. */
export interface RaftReceiver {
  readonly raftId: PeerId
  readonly rivals: Pick<Rivals, 'findRemoval' | 'holdouts'>
  /** False if the sender is no longer a member. */
  receive(messages: readonly Message[], sender: Member | undefined): boolean
  receiveSnapshot(
    message: InstallSnapshot,
    roster: Roster,
    chunks: AsyncIterable<Uint8Array>,
    sender: Member | undefined,
  ): Promise<void>
  join(nodeId: string, address: string): Promise<JoinResult>
  leave(nodeId: string): Promise<void>
  nodeIdOf(raftId: PeerId): string | undefined
  addressOf(raftId: PeerId): string | undefined
}

/**
 * The handlers of `raftService`. `receiver` is absent while the manager starts, and after it stopped. `admit` throws if
 * a node may not take part, whatever its certificate says. `started` resolves when the member has started, or after a
 * time. `checkNonMember` throws if the messages of a node that is not a member here must be refused.
 */
export function raftHandlers(
  receiver: () => RaftReceiver | undefined,
  admit: (nodeId: string) => void = () => undefined,
  started: () => Promise<void> = () => Promise.resolve(),
  checkNonMember: (nodeId: string) => void = () => undefined,
): Handlers<RaftMethods> {
  const requireReceiver = (): RaftReceiver => {
    const node = receiver()
    if (!node)
      throw new StatusError(
        'unavailable',
        'this manager does not take part in the Raft group: it is starting or stopping',
      )
    return node
  }
  /** Throws `forbidden` unless the messages are from the node in the certificate. Nobody forwards Raft messages. */
  const checkSender = (sender: Member | undefined, messages: readonly Message[], call: CallContext): void => {
    const nodeId = call.forwardedBy ?? call.caller?.nodeId
    const memberId = sender && requireReceiver().nodeIdOf(sender.raftId)
    const isOwnName = sender !== undefined && sender.nodeId === nodeId && (memberId ?? nodeId) === nodeId
    if (!isOwnName || messages.some(({ from }) => from !== sender.raftId))
      throw new StatusError('forbidden', `node ${nodeId} can send Raft messages only in its own name`)
    if (memberId === undefined) checkNonMember(sender.nodeId)
  }
  return {
    async send(batches, call) {
      let sender: Member | undefined
      for await (const batch of batches) {
        sender = batch.sender ?? sender
        const messages = batch.messages.map(fromWire).filter((m) => m !== undefined)
        // The leader sends to a new member as soon as it is in the group, which is before its log is open.
        if (!receiver()) await started()
        const { rivals } = requireReceiver()
        const removal = sender && rivals.findRemoval(sender.raftId, messages)
        if (sender && removal) {
          if (!removal.byMajority && sender.nodeId === call.caller?.nodeId) rivals.holdouts.recordDispute(sender)
          return { removed: true, ...removal }
        }
        checkSender(sender, messages, call)
        if (!requireReceiver().receive(messages, sender)) return { removed: true }
      }
      return { removed: false }
    },
    async sendSnapshot(parts, call) {
      const node = requireReceiver()
      const iterator = parts[Symbol.asyncIterator]()
      const first = await iterator.next()
      const head = first.done ? undefined : first.value
      const message = head?.message && fromWire(head.message)
      if (!head || message?.kind !== 'snapshot') throw invalid('a snapshot starts with the message that announces it')
      checkSender(head.sender, [message], call)
      const roster = { members: head.members, removed: head.removed, dropped: head.dropped }
      await node.receiveSnapshot(message, roster, dataOf(iterator), head.sender)
      return {}
    },
    async join({ nodeId, address }, call) {
      if (nodeId === '' || address === '') throw invalid('a joining manager must give its node id and address')
      if (call.caller && call.caller.nodeId !== nodeId)
        throw new StatusError('forbidden', `node ${call.caller.nodeId} cannot join in the name of ${nodeId}`)
      admit(nodeId)
      const { raftId, members, removed, dropped = [] } = await requireReceiver().join(nodeId, address)
      return { raftId, members: [...members], removed: [...removed], dropped: [...dropped] }
    },
    async leave({ nodeId }, call) {
      if (call.caller && call.caller.nodeId !== nodeId)
        throw new StatusError('forbidden', `node ${call.caller.nodeId} cannot leave in the name of ${nodeId}`)
      await requireReceiver().leave(nodeId)
      return {}
    },
    async resolveAddress({ raftId }) {
      const address = requireReceiver().addressOf(raftId)
      if (address === undefined) throw new StatusError('notFound', `no manager with Raft id ${raftId}`)
      return { address }
    },
  }
}

async function* dataOf(parts: AsyncIterator<RaftSnapshotPart>): AsyncGenerator<Uint8Array> {
  for (;;) {
    const next = await parts.next()
    // A snapshot without its end is incomplete, even if all its chunks are intact.
    if (next.done) throw invalid('the snapshot was cut off')
    if (next.value.end) return
    yield next.value.data
  }
}
