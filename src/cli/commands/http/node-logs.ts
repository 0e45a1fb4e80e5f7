import { once } from 'node:events'
import { anySignal } from '#base/abort.js'
import { delay, withTimeout } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { Heap } from '#base/heap.js'
import type { Semaphore } from '#base/semaphore.js'
import type { HttpLogEntry, HttpLogPage, HttpLogQuery } from '#model/http/http-log.js'
import { limitRequests, listMembers, nodeErrorText, type SwarmMember } from '../../all-nodes.js'
import type { Context } from '../../context.js'
import { escapeControls } from '../../terminal-text.js'

export type NodeLogEntry = HttpLogEntry & { Node: string }
type Member = Pick<SwarmMember, 'id' | 'name' | 'api' | 'isOwn'>

const pollMs = 500
const listNodesEveryMs = 5_000
const answerTimeoutMs = 10_000

/** Prints the entries of all nodes, or of the one of `--node`, by time. Returns 1 if a node is missing at the end. */
export async function mergeNodeLogs(
  context: Context,
  query: HttpLogQuery,
  follow: boolean,
  print: (entry: NodeLogEntry) => void,
): Promise<number> {
  const { api, clock, globals, signal, stdout } = context
  const limit = limitRequests(context)
  const listNodes = async (): Promise<Member[]> =>
    globals.node === undefined ? await listMembers(context) : [{ id: '', name: globals.node, api, isOwn: true }]
  // Only admins may connect to other nodes.
  const isAdmin = await api.users.whoami().then(
    ({ Role }) => Role === 'admin',
    () => true,
  )
  const createReader = (member: Member): NodeLogReader => new NodeLogReader({ context, limit, member, query, isAdmin })
  const printAll = async (entries: AsyncIterable<NodeLogEntry> | NodeLogEntry[]): Promise<void> => {
    for await (const entry of entries) {
      print(entry)
      if (stdout.writableNeedDrain) await once(stdout, 'drain', { signal })
    }
  }
  let readers = (await listNodes()).map(createReader)
  await printAll(query.tail === undefined ? merge(readers) : await keepLast(merge(readers), query.tail))
  let listedMs = clock.monotonicMs()
  for (let isDone = !follow; !isDone;) {
    await delay(clock, pollMs, signal)
    isDone = clock.nowMs() > (query.untilMs ?? Infinity)
    if (clock.monotonicMs() - listedMs >= listNodesEveryMs) {
      const known = new Map(readers.map((reader) => [reader.nodeId, reader]))
      // A swarm without a leader lists no nodes.
      const members = await listNodes().catch(() => undefined)
      readers = members?.map((member) => known.get(member.id) ?? createReader(member)) ?? readers
      listedMs = clock.monotonicMs()
      for (const reader of readers) void reader.checkIfBack()
    }
    await printAll(merge(readers))
  }
  return readers.some(({ isMissing }) => isMissing) ? 1 : 0
}

/** The entries that the nodes have now. It holds one page of each node. */
async function* merge(readers: readonly NodeLogReader[]): AsyncGenerator<NodeLogEntry> {
  type Source = AsyncGenerator<NodeLogEntry, void>
  const heap = new Heap<{ timeMs: number; entry: NodeLogEntry; source: Source }>((a, b) => a.timeMs < b.timeMs)
  const advance = async (source: Source): Promise<void> => {
    const { value: entry } = await source.next()
    if (entry) heap.add({ timeMs: Date.parse(entry.Time), entry, source })
  }
  await Promise.all(readers.map((reader) => advance(reader.readNew())))
  for (let first = heap.first; first; first = heap.first) {
    heap.removeFirst()
    yield first.entry
    await advance(first.source)
  }
}

async function keepLast<T>(items: AsyncIterable<T>, count: number): Promise<T[]> {
  const kept: T[] = []
  for await (const item of items) if (kept.push(item) > 2 * count) kept.splice(0, kept.length - count)
  return kept.slice(Math.max(0, kept.length - count))
}

/** Reads one node's log page by page. After a failure it goes on where it was, once the node is back. */
class NodeLogReader {
  isMissing = false
  private position: number | undefined

  constructor(
    private readonly deps: {
      context: Context
      limit: Semaphore
      member: Member
      query: HttpLogQuery
      isAdmin: boolean
    },
  ) {}

  get nodeId(): string {
    return this.deps.member.id
  }

  async *readNew(): AsyncGenerator<NodeLogEntry, void> {
    const { context, member, query } = this.deps
    if (this.isMissing) return
    try {
      // The end stays where it was at first, because a busy proxy may write faster than this reads.
      for (let end = Infinity; (this.position ?? 0) < end;) {
        const page = await this.fetch({ ...query, from: this.position })
        this.position = page.Next
        end = Math.min(end, page.End)
        for (const warning of page.Warnings) this.printNotice(`WARNING: node ${member.name}: ${warning}`)
        for (const entry of page.Entries) yield { ...entry, Node: member.name }
      }
    } catch (thrown) {
      context.signal.throwIfAborted()
      this.isMissing = true
      this.printNotice(`WARNING: requests are missing: ${nodeErrorText(member.name, thrown)}`)
    }
  }

  /** It runs beside the other nodes' reads, which a silent node would delay. */
  async checkIfBack(): Promise<void> {
    const page = this.isMissing && (await this.fetch({ tail: 0 }).catch(() => undefined))
    if (page) this.isMissing = false
  }

  private async fetch(query: HttpLogQuery): Promise<HttpLogPage> {
    const { context, limit, member, isAdmin } = this.deps
    const ended = new AbortController()
    using signal = anySignal(context.signal, ended.signal)
    const read = (): Promise<HttpLogPage> =>
      isAdmin || member.isOwn
        ? member.api.http.readLog(query, signal)
        : context.api.http.readLog({ ...query, node: member.id }, signal)
    const timeout = (): Error => unavailable(`no answer within ${answerTimeoutMs / 1000} s`)
    try {
      return await limit.run(() => withTimeout(context.clock, answerTimeoutMs, read(), timeout), signal)
    } catch (thrown) {
      ended.abort()
      throw thrown
    }
  }

  private printNotice(text: string): void {
    this.deps.context.stderr.write(`${escapeControls(text)}\n`)
  }
}
