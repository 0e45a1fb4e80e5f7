import { noPeer, type PeerId, type TimeoutNow, type VoteReply, type VoteRequest } from './message.js'
import { voteResult } from './quorum.js'
import { appendAsLeader, broadcastAppend, emptyEntry } from './replication.js'
import { Role } from './ready.js'
import type { RaftState } from './state.js'

type CampaignKind = 'preVote' | 'vote' | 'transfer'

/** Starts an election, unless this member cannot become the leader. */
export function campaign(r: RaftState, kind: CampaignKind): void {
  if (r.role === Role.leader || !r.promotable) return
  // A committed membership change that is not applied yet may change the majority, so apply it first.
  if (r.log.hasUnappliedConfChange()) return
  startElection(r, kind)
}

function startElection(r: RaftState, kind: CampaignKind): void {
  if (kind === 'preVote') r.becomePreCandidate()
  else r.becomeCandidate()
  const trial = kind === 'preVote'
  const term = trial ? r.term + 1 : r.term
  for (const id of r.conf.voters) {
    // The own vote counts once it is on disk: it is sent as a message to this member.
    if (id === r.id) r.send({ kind: trial ? 'preVoteReply' : 'voteReply', to: id, term, reject: false })
    else {
      const { lastIndex, lastTerm } = r.log
      r.send({ kind: trial ? 'preVote' : 'vote', to: id, term, lastIndex, lastTerm, force: kind === 'transfer' })
    }
  }
}

/** Grants or refuses a vote. The caller has checked the term and the leader's lease. */
export function handleVoteRequest(r: RaftState, m: VoteRequest): void {
  const trial = m.kind === 'preVote'
  const free = r.vote === m.from || (r.vote === noPeer && r.leader === noPeer) || (trial && m.term > r.term)
  const grant = free && r.log.isUpToDate(m.lastIndex, m.lastTerm)
  // A grant repeats the requested term, which for a pre-vote is ahead of both members'. A refusal contains our own.
  const term = grant ? m.term : r.term
  r.send({ kind: trial ? 'preVoteReply' : 'voteReply', to: m.from, term, reject: !grant })
  if (grant && !trial) {
    r.electionElapsed = 0
    r.vote = m.from
  }
}

/** A candidate counts a vote. */
export function handleVoteReply(r: RaftState, m: VoteReply): void {
  const awaited = r.role === Role.preCandidate ? 'preVoteReply' : r.role === Role.candidate ? 'voteReply' : undefined
  if (m.kind !== awaited) return
  if (!r.votes.has(m.from)) r.votes.set(m.from, !m.reject)
  const result = voteResult(r.voters, r.votes)
  if (result === 'lost') r.becomeFollower(r.term, noPeer)
  else if (result === 'won') {
    if (r.role === Role.preCandidate) startElection(r, 'vote')
    else {
      becomeLeader(r)
      broadcastAppend(r)
    }
  }
}

function becomeLeader(r: RaftState): void {
  r.reset(r.term)
  r.role = Role.leader
  r.leader = r.id
  const own = r.progress.get(r.id)
  if (own) own.recentActive = true
  // The tail may contain a membership change, so none is proposed until all of it is applied.
  r.pendingConfIndex = r.log.lastIndex
  appendAsLeader(r, [emptyEntry])
}

/** The leader transfers its leadership: this member campaigns at once, regardless of the lease. */
export function handleTimeoutNow(r: RaftState, _m: TimeoutNow): void {
  campaign(r, 'transfer')
}

/** The ticks between the campaigns of two members whose leader is gone: time for one to win, so that no vote is split. */
const campaignGapTicks = 3

/**
 * A leader whose process is gone is not waited for. Its lease ends, and the voters campaign in the order of their ids.
 * A message of the leader takes that back, and the pre-vote fails unless a majority has lost the leader. A pre-vote
 * that came before the others knew is repeated in the same way.
 */
export function handleGone(r: RaftState, id: PeerId): void {
  const isWaiting = r.role === Role.preCandidate || (r.role === Role.follower && r.leader === id)
  if (!isWaiting || r.electionElapsed >= r.config.electionTicks) return
  const earlier = r.conf.voters.filter((voter) => voter !== id && voter < r.id).length
  r.electionElapsed = r.config.electionTicks
  r.electionTimeout = r.config.electionTicks + campaignGapTicks * (earlier + 1)
}

/** A leader steps down if it has not heard from a majority for an election timeout. Returns true if it did. */
export function checkQuorum(r: RaftState): boolean {
  const active = new Map<PeerId, boolean>()
  for (const [id, progress] of r.progress) {
    active.set(id, id === r.id || progress.recentActive)
    progress.recentActive = id === r.id
  }
  if (voteResult(r.voters, active) === 'won') return false
  r.becomeFollower(r.term, noPeer)
  return true
}
