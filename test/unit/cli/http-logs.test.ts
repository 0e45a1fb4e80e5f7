import { strict as assert } from 'node:assert'
import { PassThrough } from 'node:stream'
import { unavailable } from '#base/errors.js'
import { mergeNodeLogs } from '#cli/commands/http/node-logs.js'
import type { Context } from '#cli/context.js'
import type { HttpLogEntry, HttpLogPage, HttpLogQuery } from '#model/http/http-log.js'
import { bufferedText } from '../../support/buffered-text.js'
import { eventually } from '../../support/eventually.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

const entry = (seconds: number): HttpLogEntry => ({
  Time: new Date(seconds * 1000).toISOString(),
  Client: '192.0.2.1',
  Method: 'GET',
  Host: 'a.test',
  Path: `/${seconds}`,
  Status: 200,
  LatencyMs: 3,
  DurationMs: 4,
  ReceivedBytes: 5,
  SentBytes: 6,
  Route: 'a.test',
  ServiceID: 's1',
  TaskID: 't1',
  Termination: '--',
})

/** Nodes whose logs have entries at these seconds, with one entry on a page. */
function merge(logs: Record<string, number[]>, away: Set<string>, query: HttpLogQuery, follow = false) {
  const apiOf = (id: string): object => ({
    onNode: apiOf,
    nodes: { list: async () => Object.keys(logs).map((ID) => ({ ID, Description: { Hostname: ID } })) },
    system: { info: async () => ({}) },
    users: { whoami: async () => ({ Role: 'admin' }) },
    http: {
      async readLog({ from, tail = Infinity }: HttpLogQuery): Promise<HttpLogPage> {
        if (away.has(id)) throw unavailable(`node ${id} is down`)
        const log = logs[id] ?? []
        const start = from ?? Math.max(0, log.length - tail)
        const Entries = log.slice(start, start + 1).map(entry)
        return { Entries, Warnings: [], Next: start + Entries.length, End: log.length }
      },
    },
  })
  const [stdout, stderr, clock] = [new PassThrough(), new PassThrough(), new ManualClock(0)]
  const { signal } = new AbortController()
  const context = { api: apiOf(''), host: '', globals: {}, stdout, stderr, clock, signal } as unknown as Context
  const lines: string[] = []
  const code = mergeNodeLogs(context, query, follow, ({ Node, Path }) => lines.push(Node + Path))
  return { code, lines, stderr, clock }
}

describe('http logs', () => {
  it('prints the last entries of all nodes by time, and fails for a node that is away', async () => {
    const { code, lines, stderr } = merge({ a: [1, 3, 6], b: [2, 4, 5], c: [7] }, new Set('c'), { tail: 4 })
    assert.equal(await code, 1)
    assert.deepEqual(lines, ['a/3', 'b/4', 'b/5', 'a/6'])
    assert.match(bufferedText(stderr), /^WARNING: requests are missing: .*node c is down\n$/)
  })

  it('follows a node that comes back from where it was, and ends at --until', async () => {
    const [logs, away] = [{ a: [1], b: [2] }, new Set<string>()]
    const { code, lines, stderr, clock } = merge(logs, away, { untilMs: 60_000 }, true)
    const waitForLines = (count: number): Promise<boolean> =>
      eventually(`${count} lines are printed`, () => clock.advance(500).then(() => lines.length >= count), {
        everyMs: 1,
      })
    await waitForLines(2)
    away.add('b')
    logs.a.push(4)
    logs.b.push(3)
    await waitForLines(3)
    away.clear()
    await waitForLines(4)
    await clock.advance(61_000)
    assert.equal(await code, 0)
    assert.deepEqual(lines, ['a/1', 'b/2', 'a/4', 'b/3'])
    assert.match(bufferedText(stderr), /node b is down\n$/)
  })

  it('names the limit of headers for a request or response that the proxy could not read', async () => {
    const Entries = [
      { ...entry(1), Method: '<BADREQ>', Status: 400, Termination: 'PR' },
      { ...entry(2), Status: 502, Termination: 'PH' },
    ]
    await using daemon = await FakeDaemon.start({
      'GET /info': { Swarm: { NodeID: 'n1' } },
      'GET /nodes': [{ ID: 'n1', Description: { Hostname: 'h1' } }],
      'GET /skep/v1/http/routes': [],
      'GET /skep/v1/http/logs': { Entries, Warnings: [], Next: 9, End: 9 },
    })
    const { stdout } = await runLine('http logs', { host: daemon.host, clock: new ManualClock() })
    assert.match(stdout, /the request .*--http-max-header-size\)\n.*the response .*--http-max-header-size\)\n$/)
  })

  it('counts the attempts that a task has not answered', async () => {
    await using daemon = await FakeDaemon.start({
      'GET /info': { Swarm: { NodeID: 'n1' } },
      'GET /nodes': [{ ID: 'n1', Description: { Hostname: 'h1' } }],
      'GET /skep/v1/http/routes': [],
      'GET /skep/v1/http/logs': {
        Entries: [{ ...entry(1), FailedTaskIDs: ['a', 'b', 'a'] }],
        Warnings: [],
        Next: 9,
        End: 9,
      },
    })
    const { stdout } = await runLine('http logs', { host: daemon.host, clock: new ManualClock() })
    assert.match(stdout, / \(no answer from s1.a, 2 times\) \(no answer from s1.b\)\n$/)
  })

  it('prints a line with the service and the gaps, and refuses what it cannot select', async () => {
    await using daemon = await FakeDaemon.start({
      'GET /info': { Swarm: { NodeID: 'n1' } },
      'GET /nodes': [{ ID: 'n1', Description: { Hostname: 'h1' } }],
      'GET /skep/v1/http/routes': [
        { Name: 'a.test', Path: '', URL: 'https://a.test:8443', ServiceID: 's1', ServiceName: 'web' },
      ],
      'GET /skep/v1/http/logs': { Entries: [entry(1)], Warnings: ['lines were dropped'], Next: 9, End: 9 },
    })
    const run = (line: string) => runLine(`http logs ${line}`, { host: daemon.host, clock: new ManualClock() })
    const { stdout, stderr } = await run('web')
    assert.equal(stdout, '1970-01-01T00:00:01.000Z h1 192.0.2.1 GET a.test/1 200 6B 3ms web.t1\n')
    assert.equal(stderr, 'WARNING: node h1: lines were dropped\n')
    assert.deepEqual(JSON.parse((await run('--format json')).stdout), { ...entry(1), Node: 'h1', ServiceName: 'web' })
    for (const url of ['https://a.test:8443', 'http://a.test/']) assert.equal((await run(url)).stdout, stdout)
    assert.match((await run('db')).stderr, /"db" is neither a service with a route nor/)
    assert.match((await run('--since soon')).stderr, /invalid value for --since/)
  })
})
