import { anySignal } from '#base/abort.js'
import { delay, withTimeout } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import type { HttpLogEntry, HttpLogPage, HttpLogQuery } from '#model/http/http-log.js'
import type { Hosts } from '../ask-hosts.js'
import { defineStream, type OperationContext } from '../operation.js'

export interface AccessLogQuery {
  hosts: Hosts
  /** Names with their paths. Unlike the id of a service, they outlast a restore. Without them, all requests count. */
  routes?: string[] | undefined
  /** Words that a request must all have, in any case. Empty for all. */
  search: string
}

/** `key` tells requests apart that look alike. */
export type LoggedRequest = HttpLogEntry & { nodeId: string; key: number }

/** It replaces the one before. */
export interface AccessLogWindow {
  /** The newest first. */
  requests: LoggedRequest[]
  /** Whether older requests match too. */
  hasMore: boolean
  /** Whether each node's log has been read to its end, or has failed. */
  isRead: boolean
  /** Why requests of a node are missing. */
  gaps: { nodeId: string; reason: string }[]
}

const shownMax = 200
const roundMs = 250
const pollMs = 2_000
const answerMaxMs = 10_000
/** By default, sshd drops logins when more than 10 are under way. */
const askedAtOnce = 8

export const accessLogOperations = {
  /** A search reads all that the nodes keep. */
  'logs.access': defineStream('read', followAccessLog),
}

async function* followAccessLog(context: OperationContext, query: AccessLogQuery): AsyncGenerator<AccessLogWindow> {
  const reader = new AccessLogReader(context, query)
  for (;;) {
    await delay(context.clock, roundMs, context.signal)
    const window = reader.takeWindow()
    if (window) yield window
  }
}

/** Follows each node's log at its own pace, and keeps the newest requests that match. */
class AccessLogReader {
  private readonly turns = new Semaphore(askedAtOnce)
  private readonly words: string[]
  private requests: LoggedRequest[] = []
  private matches = 0
  private unread = 0
  /** By node. A failure ends with the next answer, but lines that a node has lost stay lost. */
  private readonly failures = new Map<string, string>()
  private readonly losses = new Map<string, string>()
  private hasNews = true

  constructor(
    private readonly context: OperationContext,
    private readonly query: AccessLogQuery,
  ) {
    this.words = query.search.toLowerCase().split(/\s+/).filter(Boolean)
    for (const nodeId of [query.hosts.ownId, ...query.hosts.otherIds])
      for (const route of query.routes ?? [undefined]) {
        this.unread++
        // It rejects only when the stream has ended.
        this.follow(nodeId, route).catch(() => undefined)
      }
  }

  /** Undefined if nothing has changed since the last call. */
  takeWindow(): AccessLogWindow | undefined {
    if (!this.hasNews) return undefined
    this.hasNews = false
    const gaps = [...new Map([...this.losses, ...this.failures])].map(([nodeId, reason]) => ({ nodeId, reason }))
    return { requests: this.requests, hasMore: this.matches > shownMax, isRead: this.unread === 0, gaps }
  }

  private async follow(nodeId: string, route: string | undefined): Promise<never> {
    const { clock, signal } = this.context
    const tail = this.words.length === 0 ? shownMax + 1 : undefined
    let from: number | undefined
    let isRead = false
    for (;;) {
      const page = await this.turns.run(() => this.readPage(nodeId, { name: route, from, tail }), signal)
      from = page?.Next ?? from
      if (page) this.add(nodeId, route, page)
      if (page && page.Next < page.End) continue
      if (!isRead) {
        this.unread--
        this.hasNews = isRead = true
      }
      await delay(clock, pollMs, signal)
    }
  }

  private async readPage(nodeId: string, query: HttpLogQuery): Promise<HttpLogPage | undefined> {
    const { api, clock } = this.context
    const late = new AbortController()
    using signal = anySignal(this.context.signal, late.signal)
    try {
      const answer = api.http.readLog(nodeId === this.query.hosts.ownId ? query : { ...query, node: nodeId }, signal)
      const page = await withTimeout(clock, answerMaxMs, answer, () => unavailable('timeout'))
      if (this.failures.delete(nodeId)) this.hasNews = true
      return page
    } catch (thrown) {
      late.abort()
      this.failures.set(nodeId, messageOf(thrown))
      this.hasNews = true
      return undefined
    }
  }

  private add(nodeId: string, route: string | undefined, { Entries, Warnings }: HttpLogPage): void {
    for (const warning of Warnings) this.losses.set(nodeId, warning)
    // A node also selects the routes below a name's path, which may belong to another service.
    const matching = Entries.filter((entry) => entry.Route === (route ?? entry.Route) && this.hasWords(entry))
    if (matching.length + Warnings.length === 0) return
    const added = matching.map((entry) => ({ ...entry, nodeId, key: this.matches++ }))
    const newestFirst = (a: LoggedRequest, b: LoggedRequest): number =>
      Date.parse(b.Time) - Date.parse(a.Time) || b.key - a.key
    this.requests = [...added, ...this.requests].sort(newestFirst).slice(0, shownMax)
    this.hasNews = true
  }

  private hasWords({ Client, Method, Host, Path, Status }: HttpLogEntry): boolean {
    const text = `${Client} ${Method} ${Host}${Path} ${Status}`.toLowerCase()
    return this.words.every((word) => text.includes(word))
  }
}
