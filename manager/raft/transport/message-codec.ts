import type { WireRaftEntry, WireRaftMessage, WireSnapshotMeta } from '#wire/services/raft-service.js'
import { EntryKind, type Entry, type Message, type SnapshotMeta } from '../core/message.js'

// Each write passes here several times, so objects are written out: spreading them took a tenth of a member's time.

/** Encodes a message of the core as `RaftMessage` of proto/raft.proto. */
export function toWire(m: Message): WireRaftMessage {
  const wire: WireRaftMessage = {
    kind: m.kind,
    from: m.from,
    to: m.to,
    term: m.term,
    index: 0,
    logTerm: 0,
    commit: 0,
    reject: false,
    force: false,
    hintIndex: 0,
    hintTerm: 0,
    context: 0,
    entries: [],
  }
  switch (m.kind) {
    case 'preVote':
    case 'vote':
      wire.index = m.lastIndex
      wire.logTerm = m.lastTerm
      wire.force = m.force
      return wire
    case 'preVoteReply':
    case 'voteReply':
      wire.reject = m.reject
      return wire
    case 'append':
      wire.index = m.prevIndex
      wire.logTerm = m.prevTerm
      wire.commit = m.commit
      wire.entries = [...m.entries]
      return wire
    case 'appendReply':
      wire.index = m.index
      wire.reject = m.reject
      wire.hintIndex = m.hintIndex
      wire.hintTerm = m.hintTerm
      return wire
    case 'heartbeat':
      wire.commit = m.commit
      wire.context = m.readSequence
      return wire
    case 'heartbeatReply':
      wire.context = m.readSequence
      return wire
    case 'snapshot':
      wire.snapshot = snapshotToWire(m.snapshot)
      return wire
    case 'timeoutNow':
      return wire
    case 'readIndex':
      wire.context = m.context
      return wire
    case 'readIndexReply':
      wire.context = m.context
      wire.index = m.index
      return wire
  }
}

/** Decodes it. Undefined for a kind that only newer versions know. */
export function fromWire(wire: WireRaftMessage): Message | undefined {
  const { kind, from, to, term, index, logTerm, commit, reject } = wire
  switch (kind) {
    case 'preVote':
    case 'vote':
      return { kind, from, to, term, lastIndex: index, lastTerm: logTerm, force: wire.force }
    case 'preVoteReply':
    case 'voteReply':
      return { kind, from, to, term, reject }
    case 'append':
      return {
        kind,
        from,
        to,
        term,
        prevIndex: index,
        prevTerm: logTerm,
        commit,
        entries: wire.entries.map(entryFromWire),
      }
    case 'appendReply':
      return { kind, from, to, term, index, reject, hintIndex: wire.hintIndex, hintTerm: wire.hintTerm }
    case 'heartbeat':
      return { kind, from, to, term, commit, readSequence: wire.context }
    case 'heartbeatReply':
      return { kind, from, to, term, readSequence: wire.context }
    case 'snapshot':
      return wire.snapshot && { kind, from, to, term, snapshot: snapshotFromWire(wire.snapshot) }
    case 'timeoutNow':
      return { kind, from, to, term }
    case 'readIndex':
      return { kind, from, to, term, context: wire.context }
    case 'readIndexReply':
      return { kind, from, to, term, context: wire.context, index }
    default:
      return undefined
  }
}

function entryFromWire({ term, index, kind, data }: WireRaftEntry): Entry {
  return { term, index, kind: kind === EntryKind.confChange ? EntryKind.confChange : EntryKind.normal, data }
}

function snapshotToWire(meta: SnapshotMeta): WireSnapshotMeta {
  return { index: meta.index, term: meta.term, voters: [...meta.conf.voters], learners: [...meta.conf.learners] }
}

function snapshotFromWire(wire: WireSnapshotMeta): SnapshotMeta {
  return { index: wire.index, term: wire.term, conf: { voters: wire.voters, learners: wire.learners } }
}
