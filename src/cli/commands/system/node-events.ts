import { anySignal } from '#base/abort.js'
import { delay } from '#base/clock.js'
import { invalid } from '#base/errors.js'
import type { Semaphore } from '#base/semaphore.js'
import type { SystemClient } from '#client/system.js'
import type { EventMessage } from '#model/engine-api/system.js'
import { limitRequests, listMembers, nodeErrorText, type SwarmMember } from '../../all-nodes.js'
import type { Context } from '../../context.js'

/** `Node` is empty for an event of the swarm. */
export type NodeEvent = EventMessage & { Node: string }
type EventsQuery = NonNullable<Parameters<SystemClient['events']>[0]>

/** Each node takes one connection to the manager. */
const nodesMax = 500
/** How long an event waits for earlier events of other nodes. */
const holdMs = 200
/** With this many waiting events, they are printed at once. */
const heldEventsMax = 100_000
/** How often new nodes and missing nodes are tried. */
const retryPeriodMs = 2_000

interface Follower {
  /** Set while the node's stream is being opened or read. */
  reading?: Promise<void> | undefined
  isMissing: boolean
  /** The time of the node's latest event, and the number of its events with that time. */
  last?: { timeNano: number; count: number }
}

/**
 * Prints the events of all nodes, merged by time, until the stream of the client's own manager ends. Only that manager
 * contributes the events of the swarm, which every manager has. Returns 1 if a node is missing at the end.
 */
export function followAllNodes(
  context: Context,
  query: EventsQuery,
  print: (event: NodeEvent) => void,
): Promise<number> {
  return new NodeEvents(context, query, print).run()
}

class NodeEvents {
  private readonly followers = new Map<string, Follower>()
  private readonly held: { event: NodeEvent; dueMs: number }[] = []
  private readonly ended = new AbortController()
  private readonly limit: Semaphore

  constructor(
    private readonly context: Context,
    private readonly query: EventsQuery,
    private readonly print: (event: NodeEvent) => void,
  ) {
    this.limit = limitRequests(context)
  }

  async run(): Promise<number> {
    const { context, query } = this
    const { Swarm: swarm, SystemTime: managerTime = '' } = await context.api.system.info()
    const startMs = Date.parse(managerTime) || context.clock.nowMs()
    const members = await listMembers(context, swarm?.NodeID)
    checkSize(members)
    // A node that answers late or comes back adds what happened since the start. `until` alone includes all the past.
    const since = query.since ?? (query.until === undefined ? secondsText(startMs) : undefined)
    try {
      const ownEvents = await context.api.system.events({ ...query, ...(since && { since }) }, this.newSignal())
      const opened = this.followOthers(members, since)
      const isPast = query.until !== undefined && Number(query.until) * 1000 <= startMs
      const own = this.readOwn(ownEvents, members.find(({ isOwn }) => isOwn)?.name ?? '')
      // Past events are printed at the end, so that their order does not depend on the speed of a node.
      await (isPast
        ? own
        : Promise.race([own, opened.then(() => this.keepPrinting()), this.keepFollowing(members, since)]))
      if (query.until !== undefined) for (const { reading } of this.followers.values()) await reading
    } finally {
      this.ended.abort()
      this.printDue(Infinity)
    }
    return [...this.followers.values()].some(({ isMissing }) => isMissing) ? 1 : 0
  }

  private async readOwn(events: AsyncIterable<EventMessage>, name: string): Promise<void> {
    for await (const event of events) this.hold({ ...event, Node: event.scope === 'swarm' ? '' : name })
  }

  private async keepPrinting(): Promise<never> {
    const { clock } = this.context
    for (;;) {
      await delay(clock, holdMs / 2, this.ended.signal)
      this.printDue(clock.monotonicMs())
    }
  }

  private async keepFollowing(first: readonly SwarmMember[], since: string | undefined): Promise<never> {
    const ownId = first.find(({ isOwn }) => isOwn)?.id
    for (let members = first; ;) {
      await delay(this.context.clock, retryPeriodMs, this.ended.signal)
      // A swarm without a leader lists no nodes. Open streams continue meanwhile.
      members = await listMembers(this.context, ownId).catch(() => members)
      checkSize(members)
      // A new node is followed once it has its name. Its earlier events are read then.
      void this.followOthers(
        members.filter(({ hasReported }) => hasReported),
        since,
      )
    }
  }

  /** Opens the streams that are not open, and resolves when each of those nodes has answered or failed. */
  private async followOthers(members: readonly SwarmMember[], since: string | undefined): Promise<void> {
    const ids = new Set(members.map(({ id }) => id))
    for (const [id, { reading }] of this.followers) if (!ids.has(id) && !reading) this.followers.delete(id)
    const openings: Promise<unknown>[] = []
    for (const member of members) {
      const follower = this.followers.get(member.id) ?? { isMissing: false }
      if (member.isOwn || follower.reading) continue
      // The daemon compares times as fractions, so it is asked for a little more.
      const from = follower.last ? secondsText(follower.last.timeNano / 1e6 - 1) : since
      const signal = this.newSignal()
      const open = (): Promise<AsyncIterable<EventMessage>> =>
        member.api.system.events({ ...this.query, ...(from && { since: from }) }, signal)
      const opening = this.limit.run(open, signal)
      follower.reading = this.read(member.name, follower, opening).finally(() => {
        signal[Symbol.dispose]()
        follower.reading = undefined
      })
      this.followers.set(member.id, follower)
      openings.push(opening)
    }
    await Promise.allSettled(openings)
  }

  private async read(name: string, follower: Follower, opening: Promise<AsyncIterable<EventMessage>>): Promise<void> {
    const { stderr } = this.context
    try {
      const events = await opening
      follower.isMissing = false
      const printed = { timeNano: 0, count: 0, ...follower.last }
      for await (const event of events) {
        const { timeNano = 0, scope } = event
        if (scope === 'swarm' || timeNano < printed.timeNano) continue
        if (timeNano === printed.timeNano && printed.count-- > 0) continue
        follower.last = { timeNano, count: timeNano === follower.last?.timeNano ? follower.last.count + 1 : 1 }
        this.hold({ ...event, Node: name })
      }
    } catch (thrown) {
      if (this.ended.signal.aborted || this.context.signal.aborted || follower.isMissing) return
      follower.isMissing = true
      stderr.write(`WARNING: events are missing: ${nodeErrorText(name, thrown)}\n`)
    }
  }

  private hold(event: NodeEvent): void {
    this.held.push({ event, dueMs: this.context.clock.monotonicMs() + holdMs })
    if (this.held.length >= heldEventsMax) this.printDue(Infinity)
  }

  /** Prints the events that have waited long enough, and all that happened before them. */
  private printDue(nowMs: number): void {
    this.held.sort((a, b) => (a.event.timeNano ?? 0) - (b.event.timeNano ?? 0))
    const count = this.held.findLastIndex(({ dueMs }) => dueMs <= nowMs) + 1
    for (const { event } of this.held.splice(0, count)) this.print(event)
  }

  private newSignal(): AbortSignal & Disposable {
    return anySignal(this.context.signal, this.ended.signal)
  }
}

function checkSize({ length }: readonly SwarmMember[]): void {
  if (length > nodesMax)
    throw invalid(`events --all-nodes follows at most ${nodesMax} nodes, and the swarm has ${length}: use --node`)
}

function secondsText(ms: number): string {
  return (ms / 1000).toFixed(3)
}
