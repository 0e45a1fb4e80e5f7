import { assert } from '#base/assert.js'
import {
  entryBytes,
  EntryKind,
  type Append,
  type AppendReply,
  type Entry,
  type Heartbeat,
  type HeartbeatReply,
  type InstallSnapshot,
  type PeerId,
  type SnapshotMeta,
} from './message.js'
import type { Progress } from './progress.js'
import { quorumValue } from './quorum.js'
import { Role } from './ready.js'
import type { RaftState } from './state.js'

/**
 * Appends to the leader's own log. Its own acknowledgement follows when the entries are on disk. Returns the last
 * index.
 */
export function appendAsLeader(r: RaftState, contents: readonly Pick<Entry, 'kind' | 'data'>[]): number {
  let index = r.log.lastIndex
  const entries = contents.map(({ kind, data }): Entry => ({ term: r.term, index: ++index, kind, data }))
  for (const entry of entries) r.uncommittedBytes += entryBytes(entry)
  r.log.append(entries)
  r.send({ kind: 'appendReply', to: r.id, index, reject: false, hintIndex: 0, hintTerm: 0 })
  return index
}

/** Sends each member the entries that it lacks, and the commit index unless it was sent `commit` or a later one. */
export function broadcastAppend(r: RaftState, commit = r.log.committed): void {
  for (const [id, progress] of r.progress) if (id !== r.id) sendAppend(r, id, progress, progress.sentCommit < commit)
}

/** A spare follower gets its entries at once when they have this size. More would not make an append cheaper. */
const heldBytesMax = 64 * 1024

/** Sends a follower the entries that it lacks, unless it is spare and they are few. */
export function sendEntries(r: RaftState, to: PeerId, progress: Progress): void {
  if (progress.blocked) return
  if (progress.spare && r.transferee !== to && hasFewFrom(r, progress.next)) return
  while (sendAppend(r, to, progress, false));
}

function hasFewFrom({ log }: RaftState, index: number): boolean {
  if (index < log.firstIndex) return false
  let bytes = 0
  for (const entry of log.slice(index, log.lastIndex + 1, Number.MAX_SAFE_INTEGER)) bytes += entryBytes(entry)
  return bytes < heldBytesMax
}

/**
 * Sends one append, or a snapshot if the needed entries were compacted. An append without entries is sent only if
 * `evenEmpty`, to pass on the commit index. False if nothing was sent.
 */
export function sendAppend(r: RaftState, to: PeerId, progress: Progress, evenEmpty: boolean): boolean {
  if (progress.blocked) return false
  const prevIndex = progress.next - 1
  const prevTerm = r.log.termAt(prevIndex)
  if (prevTerm === undefined || progress.next < r.log.firstIndex) return sendSnapshot(r, to, progress)
  const entries = r.log.slice(progress.next, r.log.lastIndex + 1, r.config.appendBytesMax)
  if (entries.length === 0 && !evenEmpty) return false
  let bytes = 0
  for (const entry of entries) bytes += entryBytes(entry)
  r.send({ kind: 'append', to, prevIndex, prevTerm, commit: r.log.committed, entries })
  progress.sentCommit = r.log.committed
  progress.recordSent(prevIndex + entries.length, entries.length, bytes)
  return true
}

/** An empty append despite a full window: if it is refused, something in the window was lost. */
function sendProbe(r: RaftState, to: PeerId, progress: Progress): void {
  const prevIndex = progress.next - 1
  const prevTerm = r.log.termAt(prevIndex)
  if (prevTerm !== undefined) r.send({ kind: 'append', to, prevIndex, prevTerm, commit: r.log.committed, entries: [] })
}

function sendSnapshot(r: RaftState, to: PeerId, progress: Progress): boolean {
  // Do not send gigabytes to a member that does not answer.
  if (!progress.recentActive) return false
  const { snapshot } = r.log
  assert(snapshot.index > 0, 'the log is compacted only behind a snapshot')
  progress.becomeSnapshot(snapshot.index)
  r.send({ kind: 'snapshot', to, snapshot })
  return true
}

export function broadcastHeartbeat(r: RaftState): void {
  for (const [id, progress] of r.progress) {
    if (id === r.id) continue
    // Never higher than what the follower has: the commit index must not exceed its log.
    const commit = Math.min(progress.match, r.log.committed)
    r.send({ kind: 'heartbeat', to: id, commit, readSequence: r.reads.currentSequence })
  }
}

/**
 * Commits what a quorum has. Only entries of the current term are counted, and older ones are committed with them (Raft
 * thesis, 3.6.2). True if the commit index changed.
 */
export function maybeCommit(r: RaftState): boolean {
  const index = quorumValue(r.voters, (id) => r.progress.get(id)?.match ?? 0)
  if (index <= r.log.committed || !r.log.matches(index, r.term)) return false
  const wasReadable = committedInTerm(r)
  r.log.commitTo(index)
  for (const progress of r.progress.values()) progress.spare = progress.state === 'replicate' && progress.match < index
  if (!wasReadable) for (const read of r.reads.takePostponed()) startRead(r, read.from, read.context)
  return true
}

/** The leader's commit index is up to date once it has committed an entry of its own term. */
function committedInTerm(r: RaftState): boolean {
  return r.log.matches(r.log.committed, r.term)
}

/** Starts a read for this member or a follower. */
export function startRead(r: RaftState, from: PeerId, context: number): void {
  if (!committedInTerm(r)) {
    r.reads.postpone(from, context)
    return
  }
  r.reads.add(from, context, r.log.committed)
  // The follower has to apply up to this index before it answers.
  const reader = from === r.id ? undefined : r.progress.get(from)
  if (reader && reader.sentCommit < r.log.committed) sendAppend(r, from, reader, true)
  if (r.voters.size === 1 && r.voters.has(r.id)) confirmReads(r)
  else broadcastHeartbeat(r)
}

function confirmReads(r: RaftState): void {
  const own = r.reads.currentSequence
  const sequence = quorumValue(r.voters, (id) => (id === r.id ? own : (r.progress.get(id)?.readSequence ?? 0)))
  for (const { from, context, index } of r.reads.confirm(sequence)) {
    if (from === r.id) r.readStates.push({ context, index })
    else r.send({ kind: 'readIndexReply', to: from, context, index })
  }
}

/** The leader handles the answer to an append. */
export function handleAppendReply(r: RaftState, m: AppendReply): void {
  const progress = r.progress.get(m.from)
  if (!progress) return
  progress.recentActive = true
  if (m.reject) {
    // Skip whole terms that the follower cannot have: one round trip per term, not per entry.
    const hint = m.hintTerm > 0 ? r.log.conflictByTerm(m.hintIndex, m.hintTerm).index : m.hintIndex
    if (progress.handleRejection(m.index, hint)) {
      if (progress.state === 'replicate') progress.becomeProbe()
      sendAppend(r, m.from, progress, true)
    }
    return
  }
  const wasBlocked = progress.blocked
  const moved = progress.advanceTo(m.index)
  if (!moved && !(progress.state === 'probe' && progress.match === m.index)) return
  if (progress.state === 'probe') progress.becomeReplicate()
  else if (progress.state === 'snapshot' && progress.match + 1 >= r.log.firstIndex) {
    progress.becomeProbe()
    progress.becomeReplicate()
  } else if (progress.state === 'replicate') progress.inflights.freeTo(m.index)

  // Most commits travel with the next entries: see `Raft.sendHeldBack`. Elections depend on the commits of membership
  // changes.
  const isUrgent = r.pendingConfIndex > r.log.committed || !committedInTerm(r)
  if (maybeCommit(r) && isUrgent) broadcastAppend(r)
  if (m.from === r.id) return
  if (wasBlocked) sendAppend(r, m.from, progress, progress.sentCommit < r.log.committed)
  sendEntries(r, m.from, progress)
  if (r.transferee === m.from && progress.match === r.log.lastIndex) r.send({ kind: 'timeoutNow', to: m.from })
}

/** The leader handles a heartbeat's answer: the follower is alive, and may lack entries. */
export function handleHeartbeatReply(r: RaftState, m: HeartbeatReply): void {
  const progress = r.progress.get(m.from)
  if (!progress) return
  progress.recentActive = true
  progress.paused = false
  if (progress.match < r.log.lastIndex || progress.state === 'probe') {
    if (progress.state === 'replicate' && progress.inflights.full) sendProbe(r, m.from, progress)
    else sendAppend(r, m.from, progress, true)
  } else if (r.transferee === m.from) {
    // A follower ignores the request to campaign while it has a membership change to apply.
    r.send({ kind: 'timeoutNow', to: m.from })
  }
  if (m.readSequence > progress.readSequence) {
    progress.readSequence = m.readSequence
    confirmReads(r)
  }
}

/** A follower handles an append. */
export function handleAppend(r: RaftState, m: Append): void {
  const last =
    m.prevIndex < r.log.committed ? r.log.committed : r.log.maybeAppend(m.prevIndex, m.prevTerm, m.commit, m.entries)
  if (last !== undefined) {
    r.send({ kind: 'appendReply', to: m.from, index: last, reject: false, hintIndex: 0, hintTerm: 0 })
    return
  }
  const hint = r.log.conflictByTerm(m.prevIndex, m.prevTerm)
  r.send({
    kind: 'appendReply',
    to: m.from,
    index: m.prevIndex,
    reject: true,
    hintIndex: hint.index,
    hintTerm: hint.term,
  })
}

/** A follower handles a heartbeat. */
export function handleHeartbeat(r: RaftState, m: Heartbeat): void {
  r.log.commitTo(m.commit)
  r.send({ kind: 'heartbeatReply', to: m.from, readSequence: m.readSequence })
}

/** A follower or new member handles a snapshot. An outdated one is answered with the current commit index. */
export function handleSnapshot(r: RaftState, m: InstallSnapshot): void {
  const index = restoreSnapshot(r, m.snapshot) ? r.log.lastIndex : r.log.committed
  r.send({ kind: 'appendReply', to: m.from, index, reject: false, hintIndex: 0, hintTerm: 0 })
}

function restoreSnapshot(r: RaftState, snapshot: SnapshotMeta): boolean {
  if (snapshot.index <= r.log.committed) return false
  assert(r.role === Role.follower, 'only a follower restores a snapshot')
  if (r.log.matches(snapshot.index, snapshot.term)) {
    // All entries are here already. The snapshot only shows that they are committed.
    r.log.commitTo(snapshot.index)
    return false
  }
  r.log.restore(snapshot)
  r.setConf(snapshot.conf)
  return true
}

/** The transport failed to deliver, so appends that were sent without waiting are probably lost. */
export function handleUnreachable(r: RaftState, id: PeerId): void {
  const progress = r.progress.get(id)
  if (r.role === Role.leader && progress?.state === 'replicate') progress.becomeProbe()
}

/** Handles the result of sending a snapshot to a follower. */
export function handleSnapshotReport(r: RaftState, id: PeerId, delivered: boolean): void {
  const progress = r.progress.get(id)
  if (r.role !== Role.leader || progress?.state !== 'snapshot') return
  if (!delivered) progress.pendingSnapshot = 0
  progress.becomeProbe()
  // Appends start again with its answer, or with the next heartbeat's.
  progress.paused = true
}

/**
 * Whether there is room for another `bytes` of proposals. A single proposal of any size is accepted if there are no
 * others.
 */
export function hasRoomFor(r: RaftState, bytes: number): boolean {
  return r.uncommittedBytes === 0 || r.uncommittedBytes + bytes <= r.config.uncommittedBytesMax
}

/** Committed entries no longer count against the limit. */
export function releaseUncommitted(r: RaftState, entries: readonly Entry[]): void {
  if (r.role !== Role.leader) return
  let bytes = 0
  for (const entry of entries) bytes += entryBytes(entry)
  r.uncommittedBytes = Math.max(0, r.uncommittedBytes - bytes)
}

/** The first entry of a new leader. Committing it commits everything before. */
export const emptyEntry = { kind: EntryKind.normal, data: new Uint8Array(0) } as const
