import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { quorumValue } from '#manager/raft/core/quorum.js'
import { Raft } from '#manager/raft/core/raft.js'
import { RaftLog } from '#manager/raft/core/raft-log.js'
import { PendingReads } from '#manager/raft/core/read-index.js'
import { RaftState } from '#manager/raft/core/state.js'
import type { Entry, Message } from '#manager/raft/core/message.js'
import type { Ready } from '#manager/raft/core/ready.js'
import { replay } from '#test/unit/manager/raft/core/transcript.js'
import { CoreGroup, coreGroups } from '../core-group.js'
import { replaceMethod, type PlantedFault } from './fault.js'

/**
 * Begins with the group that finds the fault soonest. The others follow, because the events of a seed change with the
 * program. `core.test.ts` runs the same groups without a fault.
 */
const group =
  (seed: number, size = 3) =>
  (): void => {
    for (const one of [{ seed, size }, ...coreGroups]) new CoreGroup(one.seed, one.size).run(10_000)
  }

const transcript = (name: string) => (): void => {
  const source = readFileSync(join(import.meta.dirname, `../../data/raft/${name}.txt`), 'utf8')
  if (replay(source) !== source) throw new Error(`the transcript ${name} differs`)
}

const inReady = (change: (ready: Ready) => Ready) => () =>
  replaceMethod(
    Raft.prototype,
    'ready',
    (original) =>
      function (this: Raft) {
        return change(original.call(this) as Ready)
      },
  )

/** Defects of the consensus core. */
export const raftFaults: readonly PlantedFault[] = [
  {
    name: 'a vote is not synced',
    plant: inReady((ready) => ({ ...ready, mustSync: ready.entries.length > 0 || ready.snapshot !== undefined })),
    check: group(5),
  },
  {
    name: 'entries are acknowledged before they are synced',
    plant: inReady((ready) => ({ ...ready, mustSync: ready.mustSync && ready.entries.length === 0 })),
    check: group(2, 5),
  },
  {
    name: 'the term is not written down',
    plant: inReady(({ hardState: _, ...ready }) => ready),
    check: group(12),
  },
  {
    name: 'answers leave before the disk has what they promise',
    plant: () =>
      replaceMethod(
        RaftState.prototype,
        'send',
        (original) =>
          function (this: RaftState, message: Message) {
            original.call(this, message)
            this.messages.push(...this.messagesAfterPersist.filter(({ to }) => to !== this.id))
            this.messagesAfterPersist = this.messagesAfterPersist.filter(({ to }) => to === this.id)
          },
      ),
    check: group(3, 5),
  },
  {
    name: 'a commit of an old term, by counting',
    plant: () =>
      replaceMethod(
        Raft.prototype,
        'step',
        (original) =>
          function (this: { r: RaftState }, message: Message) {
            original.call(this, message)
            const { r } = this
            if (r.role !== 'leader') return
            const index = quorumValue(r.voters, (id) => r.progress.get(id)?.match ?? 0)
            if (index > r.log.committed) r.log.commitTo(index)
          },
      ),
    // It does harm only after several elections in a certain order, which this transcript has.
    check: transcript('older-terms-commit-with-newer'),
  },
  {
    name: 'a lease read without a quorum',
    plant: () =>
      replaceMethod(
        Raft.prototype,
        'readIndex',
        (original) =>
          function (this: { r: RaftState }, context: number) {
            const { r } = this
            if (r.role === 'leader') r.readStates.push({ context, index: r.log.committed })
            else original.call(this, context)
          },
      ),
    check: group(12),
  },
  {
    name: 'a new leader answers reads before it knows what is committed',
    plant: () =>
      replaceMethod(
        PendingReads.prototype,
        'postpone',
        () =>
          function (this: PendingReads, from: number, context: number) {
            this.add(from, context, 0)
          },
      ),
    check: group(12),
  },
  {
    name: 'a vote for a member with a shorter log',
    plant: () => replaceMethod(RaftLog.prototype, 'isUpToDate', () => () => true),
    check: group(2, 5),
  },
  {
    name: 'two votes in one term',
    plant: () =>
      replaceMethod(
        Raft.prototype,
        'step',
        (original) =>
          function (this: { r: RaftState }, message: Message) {
            if (message.kind === 'vote' && message.term === this.r.term) Object.assign(this.r, { vote: 0, leader: 0 })
            original.call(this, message)
          },
      ),
    check: group(3, 5),
  },
  {
    name: 'entries are appended behind others than the leader’s',
    plant: () =>
      replaceMethod(
        RaftLog.prototype,
        'maybeAppend',
        (original) =>
          function (this: RaftLog, at: number, term: number, commit: number, entries: readonly Entry[]) {
            return original.call(this, at, this.termAt(at) ?? term, commit, entries)
          },
      ),
    check: group(4),
  },
  {
    name: 'a follower keeps entries that the leader replaced',
    plant: () =>
      replaceMethod(
        RaftLog.prototype,
        'maybeAppend',
        (original) =>
          function (this: RaftLog, at: number, term: number, commit: number, entries: readonly Entry[]) {
            const kept = entries.map((entry) => ({ ...entry, term: this.termAt(entry.index) ?? entry.term }))
            return original.call(this, at, term, commit, kept)
          },
      ),
    check: group(26),
  },
  {
    name: 'a heartbeat commits entries that the follower may not have',
    plant: () =>
      replaceMethod(
        RaftState.prototype,
        'send',
        (original) =>
          function (this: RaftState, message: Message) {
            original.call(this, message.kind === 'heartbeat' ? { ...message, commit: this.log.committed } : message)
          },
      ),
    check: group(8),
  },
  {
    name: 'silent members do not count for the quorum',
    plant: () =>
      replaceMethod(
        Raft.prototype,
        'step',
        (original) =>
          function (this: { r: RaftState }, message: Message) {
            const { r } = this
            if (r.role === 'leader') r.voters = new Set(r.conf.voters.filter((id) => r.progress.get(id)?.recentActive))
            original.call(this, message)
          },
      ),
    check: group(22, 5),
  },
  {
    name: 'an entry is applied twice',
    plant: () =>
      replaceMethod(
        RaftLog.prototype,
        'appliedTo',
        (original) =>
          function (this: RaftLog, index: number) {
            original.call(this, Math.max(this.applied, index - 1))
          },
      ),
    check: group(7),
  },
  {
    name: 'the log is cut behind its snapshot',
    plant: () =>
      replaceMethod(
        RaftLog.prototype,
        'compact',
        (original) =>
          function (this: RaftLog, index: number) {
            original.call(this, Math.min(index + 2, this.applied))
            this.snapshot = { ...this.snapshot, index: Math.max(0, this.snapshot.index - 2) }
          },
      ),
    check: group(18),
  },
]
