import { seededRng, type Rng } from '#base/rng.js'
import { Raft } from '#manager/raft/core/raft.js'
import type { Entry, HardState, Message, PeerId, SnapshotMeta } from '#manager/raft/core/message.js'
import type { Ready } from '#manager/raft/core/ready.js'
import { raftDefaults, type StoredState } from '#manager/raft/core/state.js'

/** The part of a member's log that is on disk. */
interface CoreDisk {
  hardState: HardState | undefined
  entries: Entry[]
  snapshot: SnapshotMeta
}

interface CoreMember {
  readonly id: PeerId
  /** Undefined while it is down. */
  raft: Raft | undefined
  /** The data that a crash leaves. */
  synced: CoreDisk
  /** The data that the member has written. */
  written: CoreDisk
  /** The turn whose work is not done yet. */
  turn: Ready | undefined
  applied: number
}

interface Read {
  readonly member: PeerId
  /** The newest entry that was acknowledged before the read. */
  readonly expected: number
}

/** The groups of the ordinary tests. */
export const coreGroups = [3, 5].flatMap((size) => Array.from({ length: 26 }, (_, i) => ({ seed: i + 1, size })))

/**
 * A group of Raft cores alone: no promises, files or time. Each step delivers a message, lets time pass or finishes a
 * part of a member's turn, in random order, so a second has as many elections as a day of the larger simulations.
 */
export class CoreGroup {
  readonly members: CoreMember[]
  private readonly rng: Rng
  private messages: Message[] = []
  private readonly cutOff = new Set<PeerId>()
  private readonly leaders = new Map<number, PeerId>()
  /** The committed entry at each index, as its term and data. */
  private readonly chosen = new Map<number, string>()
  private readonly proposed = new Map<string, PeerId>()
  private acknowledged = 0
  private readonly reads = new Map<number, Read>()
  private count = 0
  /** Half of the groups send one entry at a time, so that more can happen between two of them. */
  private readonly appendBytesMax: number

  constructor(
    readonly seed: number,
    size = 3,
  ) {
    this.rng = seededRng(seed)
    this.appendBytesMax = seed % 2 === 0 ? 1 : raftDefaults.appendBytesMax
    const ids = Array.from({ length: size }, (_, i) => i + 1)
    const snapshot = { index: 0, term: 0, conf: { voters: ids, learners: [] } }
    this.members = ids.map((id) => {
      const disk = (): CoreDisk => ({ hardState: undefined, entries: [], snapshot })
      return { id, raft: undefined, synced: disk(), written: disk(), turn: undefined, applied: 0 }
    })
    for (const member of this.members) this.start(member)
  }

  /** Does this many random things. Throws at the first that breaks a promise of Raft. */
  run(steps: number): void {
    for (let i = 0; i < steps; i++) this.step()
  }

  private step(): void {
    const { rng } = this
    const member = this.members[rng.below(this.members.length)] as CoreMember
    // In some groups leaders die young, which leaves many logs with different ends.
    if (this.seed % 5 === 0 && member.raft?.role === 'leader' && rng.below(12) === 0) this.crash(member)
    const dice = rng.below(1000)
    if (dice < 420) this.deliver()
    else if (dice < 620) this.advance(member)
    else if (dice < 660) member.raft?.sendHeldBack(member.raft.committed)
    else if (dice < 895) member.raft?.tick()
    // Most of these reports are wrong.
    else if (dice < 900) member.raft?.reportGone(1 + rng.below(this.members.length))
    else if (dice < 950) this.propose(member)
    else if (dice < 975) this.read(member)
    else if (dice < 981) this.crash(member)
    else if (dice < 990) this.start(member)
    else if (dice < 993) this.cutOff.add(member.id)
    else if (dice < 998) this.cutOff.clear()
    else if (dice < 999) member.raft?.transferLeadership(1 + rng.below(this.members.length))
    else this.compact(member)
    this.check(member)
  }

  private fail(what: string): never {
    throw new Error(`seed ${this.seed}: ${what}`)
  }

  private start(member: CoreMember): void {
    if (member.raft) return
    const { hardState, entries, snapshot } = member.synced
    const stored: StoredState = {
      snapshot,
      compacted: { index: snapshot.index, term: snapshot.term },
      entries: entries.filter(({ index }) => index > snapshot.index),
      conf: snapshot.conf,
      ...(hardState && { hardState }),
    }
    member.written = { ...member.synced, entries: [...entries] }
    member.applied = snapshot.index
    member.raft = new Raft(
      {
        ...raftDefaults,
        appendBytesMax: this.appendBytesMax,
        id: member.id,
        rng: this.rng,
        electionTicks: 10,
        heartbeatTicks: 2,
      },
      stored,
    )
  }

  /** Data that was written and not synced is lost. */
  private crash(member: CoreMember): void {
    member.raft = undefined
    member.turn = undefined
    for (const [context, { member: id }] of this.reads) if (id === member.id) this.reads.delete(context)
  }

  private send(messages: readonly Message[]): void {
    this.messages.push(...messages)
    if (this.messages.length > 200) this.messages.splice(0, 100)
  }

  /** Messages overtake one another, get lost and arrive twice. */
  private deliver(): void {
    if (this.messages.length === 0) return
    const at = this.rng.below(Math.min(this.messages.length, 8))
    const message = this.messages[at] as Message
    if (this.rng.below(20) !== 0) this.messages.splice(at, 1)
    if (this.rng.below(20) === 0 || this.cutOff.has(message.from) || this.cutOff.has(message.to)) return
    const member = this.members[message.to - 1]
    // Snapshots are of no size here, so the member has it at once.
    member?.raft?.step(message)
    if (message.kind === 'snapshot') this.members[message.from - 1]?.raft?.reportSnapshot(message.to, true)
  }

  /** A turn has two parts, and a crash may come between them. */
  private advance(member: CoreMember): void {
    const { raft, turn } = member
    if (!raft) return
    this.send(raft.takeMessages())
    if (!turn) {
      if (!raft.hasReady) return
      const ready = raft.ready()
      member.turn = ready
      this.send(ready.messages)
      this.write(member, ready)
      return
    }
    member.turn = undefined
    this.send(turn.messagesAfterPersist)
    if (turn.snapshot) member.applied = turn.snapshot.index
    for (const entry of turn.committedEntries) this.apply(member, entry)
    for (const { context, index } of [...turn.readStates, ...raft.takeReadStates()]) this.answered(context, index)
    raft.advance()
  }

  private write(member: CoreMember, { hardState, entries, snapshot, mustSync }: Ready): void {
    const disk = member.written
    if (snapshot) {
      disk.snapshot = snapshot
      disk.entries = []
    }
    const [first] = entries
    if (first) disk.entries = [...disk.entries.filter(({ index }) => index < first.index), ...entries]
    if (hardState) disk.hardState = hardState
    if (mustSync) member.synced = { ...disk, entries: [...disk.entries] }
  }

  private apply(member: CoreMember, entry: Entry): void {
    if (entry.index !== member.applied + 1)
      this.fail(`member ${member.id} applied ${entry.index} after ${member.applied}`)
    member.applied = entry.index
    const data = `${entry.term}:${Buffer.from(entry.data).toString()}`
    const chosen = this.chosen.get(entry.index)
    if (chosen !== undefined && chosen !== data)
      this.fail(`member ${member.id} applied ${data} at ${entry.index}, and another one ${chosen}`)
    this.chosen.set(entry.index, data)
    // The member that proposed it tells its caller.
    if (this.proposed.get(data) === member.id) this.acknowledged = Math.max(this.acknowledged, entry.index)
  }

  private propose(member: CoreMember): void {
    const data = `p${++this.count}`
    const result = member.raft?.propose(Buffer.from(data))
    if (result?.ok) this.proposed.set(`${result.term}:${data}`, member.id)
  }

  private read(member: CoreMember): void {
    const context = ++this.count
    this.reads.set(context, { member: member.id, expected: this.acknowledged })
    member.raft?.readIndex(context)
  }

  private answered(context: number, index: number): void {
    const read = this.reads.get(context)
    this.reads.delete(context)
    if (read && index < read.expected)
      this.fail(`a read at member ${read.member} sees ${index}, but ${read.expected} was acknowledged before`)
  }

  /** Saves the state machine, and removes the log before it. */
  private compact(member: CoreMember): void {
    const { raft, applied } = member
    const term = raft?.termAt(applied)
    if (!raft || member.turn || term === undefined || applied <= member.written.snapshot.index) return
    const snapshot = { index: applied, term, conf: raft.conf }
    member.written.snapshot = snapshot
    member.written.entries = member.written.entries.filter(({ index }) => index > applied)
    member.synced = {
      ...member.synced,
      snapshot,
      entries: member.synced.entries.filter(({ index }) => index > applied),
    }
    raft.snapshotSaved(snapshot)
    raft.compact(applied)
  }

  private check({ id, raft }: CoreMember): void {
    if (raft?.role !== 'leader') return
    const leader = this.leaders.get(raft.term)
    if (leader !== undefined && leader !== id) this.fail(`members ${leader} and ${id} lead in term ${raft.term}`)
    this.leaders.set(raft.term, id)
  }
}
