import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import type { EngineApi } from '#client/engine.js'
import {
  accessLogOperations,
  type AccessLogQuery,
  type AccessLogWindow,
} from '#dashboard/server/operations/access-log.js'
import { Queue } from '#base/queue.js'
import type { HttpLogEntry, HttpLogPage, HttpLogQuery } from '#model/http/http-log.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

const entryOf = (second: number, Path: string, Route = 'shop.test'): HttpLogEntry => ({
  ...{ Time: new Date(second * 1_000).toISOString(), Client: '192.0.2.1', Method: 'GET', Host: 'shop.test', Path },
  ...{ Status: 200, LatencyMs: 1, DurationMs: 1, ReceivedBytes: 0, SentBytes: 0 },
  ...{ Route, ServiceID: 's1', TaskID: 't1', Termination: '--' },
})

describe("the dashboard's access log", () => {
  const clock = new ManualClock()
  let controller: AbortController
  let logs: Record<string, HttpLogEntry[]>
  let latest: AccessLogWindow | undefined

  /** A page has 100 entries, and a position is an index. */
  async function readLog({ node = 'n1', from, tail }: HttpLogQuery & { node?: string }): Promise<HttpLogPage> {
    const log = logs[node]
    if (!log) throw unavailable('it has no session')
    const start = from ?? Math.max(0, log.length - (tail ?? Infinity))
    const Entries = log.slice(start, start + 100)
    return { Entries, Warnings: [], Next: start + Entries.length, End: log.length }
  }

  async function follow(query: Omit<AccessLogQuery, 'hosts'>): Promise<void> {
    const api = { http: { readLog } } as unknown as EngineApi
    const context = {
      api,
      clock,
      environment: {},
      connectionFlags: [],
      removeStack: () => Promise.resolve(),
      signal: controller.signal,
    }
    const hosts = { ownId: 'n1', otherIds: ['n2'] }
    const windows = accessLogOperations['logs.access'].run(context, { hosts, ...query }, new Queue<never>(0))
    Array.fromAsync(windows, (window) => (latest = window)).catch(() => undefined)
    await clock.advance(500)
  }
  const listPaths = (): string[] | undefined => latest?.requests.map(({ Path }) => Path)

  beforeEach(() => (controller = new AbortController()))
  afterEach(() => controller.abort())

  it('searches all that the nodes keep, merges it by time, and adds new requests once', async () => {
    const noise = Array.from({ length: 1_000 }, (_, at) => entryOf(10 + at, '/'))
    logs = { n1: [entryOf(1, '/Cart/1'), ...noise, entryOf(2_000, '/cart/3')], n2: [entryOf(5, '/cart/2')] }
    await follow({ search: 'get /CART' })
    assert.deepEqual([listPaths(), latest?.isRead, latest?.hasMore], [['/cart/3', '/cart/2', '/Cart/1'], true, false])
    logs['n2']?.push(entryOf(2_001, '/cart/4'))
    await clock.advance(5_000)
    assert.deepEqual(listPaths(), ['/cart/4', '/cart/3', '/cart/2', '/Cart/1'])
  })

  it('keeps the newest 200 requests of the chosen routes', async () => {
    const many = Array.from({ length: 300 }, (_, at) => entryOf(at, `/${at}`))
    logs = { n1: many, n2: [entryOf(400, '/api', 'shop.test/api')] }
    await follow({ search: '', routes: ['shop.test'] })
    assert.deepEqual([listPaths()?.length, listPaths()?.[0], latest?.hasMore], [200, '/299', true])
  })

  it('names a node that does not answer, until it does', async () => {
    logs = { n1: [entryOf(1, '/a')] }
    await follow({ search: '' })
    assert.deepEqual([listPaths(), latest?.gaps], [['/a'], [{ nodeId: 'n2', reason: 'it has no session' }]])
    logs['n2'] = [entryOf(2, '/b')]
    await clock.advance(2_500)
    assert.deepEqual([listPaths(), latest?.gaps], [['/b', '/a'], []])
  })
})
