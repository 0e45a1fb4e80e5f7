import { clientOf, type Transport } from '#wire/transport.js'
import { raftService, type RaftBatch, type RaftSnapshotPart } from '#wire/services/raft-service.js'
import type { InstallSnapshot, Message } from '../core/message.js'
import type { Member, Roster } from '../membership.js'
import { toWire } from './message-codec.js'
import type { PeerDialer } from './peer.js'

/**
 * Connects to peers at the cluster's port. `connect` returns the connection to an address
 * (`ConnectionPool.to`). It is called for each stream, so that a renewed certificate is used. `forget` is called when
 * no peer uses an address any more, because another member may use it later.
 */
export function grpcDialer(
  self: Member,
  connect: (address: string) => Transport,
  forget: (address: string) => void = () => undefined,
): PeerDialer {
  const sender = { raftId: self.raftId, nodeId: self.nodeId, address: self.address }
  /** Open channels by address. */
  const open = new Map<string, number>()
  return {
    dial: ({ address }) => {
      open.set(address, (open.get(address) ?? 0) + 1)
      return {
        send: (batches, signal) =>
          clientOf(raftService, connect(address)).send(wireBatches(batches, sender), { signal, direct: true }),
        sendSnapshot: async (message, roster, chunks, signal) => {
          await clientOf(raftService, connect(address)).sendSnapshot(wireParts(message, roster, chunks, sender), {
            signal,
            direct: true,
          })
        },
        close: () => {
          const left = (open.get(address) ?? 1) - 1
          open.set(address, left)
          if (left > 0) return
          open.delete(address)
          forget(address)
        },
      }
    },
  }
}

async function* wireBatches(batches: AsyncIterable<readonly Message[]>, sender: Member): AsyncGenerator<RaftBatch> {
  let first = true
  for await (const messages of batches) {
    // The sender's address is sent once per stream.
    yield { messages: messages.map(toWire), sender: first ? sender : undefined }
    first = false
  }
}

async function* wireParts(
  message: InstallSnapshot,
  roster: Roster,
  chunks: AsyncIterable<Uint8Array>,
  sender: Member,
): AsyncGenerator<RaftSnapshotPart> {
  const part = { members: [], removed: [], dropped: [], data: new Uint8Array(0), end: false }
  const { members, removed, dropped = [] } = roster
  yield {
    ...part,
    message: toWire(message),
    members: [...members],
    removed: [...removed],
    dropped: [...dropped],
    sender,
  }
  for await (const data of chunks) yield { ...part, data }
  yield { ...part, end: true }
}
