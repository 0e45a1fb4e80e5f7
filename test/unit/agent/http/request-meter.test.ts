import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { appendFileSync, statSync } from 'node:fs'
import type { ServerResponse } from 'node:http'
import { createConnection } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { AccessLog, accessLogFile } from '#agent/http/access-log.js'
import type { ProxyTask } from '#agent/http/proxy-state.js'
import { RequestMeter } from '#agent/http/request-meter.js'
import type { Clock } from '#base/clock.js'
import type { HttpLogEntry, HttpLogQuery } from '#model/http/http-log.js'
import { attemptCounts } from '#model/monitoring/request-figures.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '../../../support/eventually.js'
import { LoopbackProxy } from '../../../support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

withPrograms(describe, 'haproxy')('the access log and the request figures of a proxy', function () {
  this.timeout(30_000)
  let proxy: LoopbackProxy
  let log: AccessLog
  let one: ProxyTask
  /** The answers to `/wait` and `/stream`, which the tests end. */
  let open: ServerResponse[]
  let batches = 0

  const newMeter = (clock: Clock = proxy.clock): RequestMeter =>
    new RequestMeter({
      directory: proxy.directory,
      accessLog: log,
      isProxyRunning: () => true,
      findService: (slot, taskId) => proxy.configurator.findService(slot, taskId),
      newId: () => String(++batches),
      clock,
    })
  const entries = async (query: HttpLogQuery = {}): Promise<HttpLogEntry[]> => (await log.readPage(query)).Entries
  const waitForEntries = (count: number): Promise<HttpLogEntry[]> =>
    eventually(`the log has ${count} entries`, async () => {
      const all = await entries()
      return all.length === count && all
    })
  /**
   * A thread of HAProxy writes its line after the client has the answer. Without a wait, the next request's line may come
   * first, or be dropped while the other is written.
   */
  async function logInOrder(requests: readonly (() => Promise<unknown>)[]): Promise<HttpLogEntry[]> {
    let all = await entries()
    for (const request of requests) {
      await request()
      all = await waitForEntries(all.length + 1)
    }
    return all
  }
  const openRequests = async (meter: RequestMeter): Promise<string> =>
    (await meter.measure()).loads
      .flatMap((load) => (load.open > 0 ? `${load.serviceId}/${load.taskId} ${load.open}` : []))
      .join()
  /** Each task with its classes for the route, and for itself. */
  const readCounts = async (meter: RequestMeter): Promise<string[]> =>
    (await meter.measure()).counts.map((row) =>
      [row.taskId, row.byStatusClass, attemptCounts(row).byStatusClass].join(' '),
    )
  const appendLines = (count: number): void => {
    const line = (at: number): string => `${1_000 + at} a.test,web one 200 1 0 -- ::1 9 9 GET a.test /${at}\n`
    appendFileSync(join(proxy.directory, accessLogFile), Array.from({ length: count }, (_, at) => line(at)).join(''))
  }

  beforeEach(async () => {
    proxy = await LoopbackProxy.create()
    log = new AccessLog(proxy.directory)
    open = []
    one = await proxy.startTask('one', ({ url }, response) => {
      if (url === '/stream') response.write('event')
      if (url === '/wait' || url === '/stream') open.push(response)
      else response.writeHead(url === '/fail' ? 500 : 200).end('ok')
    })
    await proxy.serve('a.test=PORT https=off, a.test/api=PORT https=off strip-prefix', [one])
  })
  afterEach(() => proxy.close())

  it('logs each request without its query, and selects by service, name, route, time and number', async () => {
    const all = await logInOrder([
      () => proxy.request('a.test/api/x?token=1', { method: 'POST', body: 'abc' }),
      () => proxy.request('a.test/fail'),
      () => proxy.request('b.test/'),
    ])
    assert.deepEqual(
      all.map((e) => [e.Client, e.Method, e.Host, e.Path, e.Status, e.Route, e.ServiceID, e.TaskID]),
      [
        ['127.0.0.1', 'POST', 'a.test', '/api/x', 200, 'a.test/api', 'web', 'one'],
        ['127.0.0.1', 'GET', 'a.test', '/fail', 500, 'a.test', 'web', 'one'],
        ['127.0.0.1', 'GET', 'b.test', '/', 404, '', '', ''],
      ],
    )
    const statuses = async (query: HttpLogQuery): Promise<number[]> => (await entries(query)).map((e) => e.Status)
    assert.deepEqual(await statuses({ serviceId: 'web' }), [200, 500])
    assert.deepEqual(await statuses({ name: 'b.test' }), [404])
    assert.deepEqual(await statuses({ name: 'a.test/api' }), [200])
    assert.deepEqual(await statuses({ name: 'a.test', tail: 1 }), [500])
    assert.deepEqual(await statuses({ tail: 0 }), [])
    assert.deepEqual(await statuses({ sinceMs: Date.parse(all[2]?.Time ?? '') + 1 }), [])
    assert.deepEqual(await statuses({ untilMs: Date.parse(all[0]?.Time ?? '') - 1 }), [])
  })

  it("escapes a client's control characters, and keeps a request whose line is cut", async () => {
    const send = (path: string, host: string): Promise<string> => {
      const socket = createConnection(proxy.state.settings.httpPort, '127.0.0.1')
      socket.write(`GET ${path} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`, 'latin1')
      return text(socket)
    }
    const [host, path, long] = await logInOrder([
      () => send('/', 'x\x1b[2J y\x9b'),
      () => send('/\x1b[2J', 'a.test'),
      () => send(`/${'x'.repeat(5_000)}`, 'a.test'),
    ])
    // HAProxy 3.0 refuses such a name, and logs none.
    assert.equal(host?.Host, host?.Status === 400 ? '' : 'x\\u001b[2j y\\u009b')
    assert.match(Object.values(path ?? {}).join(), /^[ -~]+$/)
    assert.deepEqual([long?.Host, long?.Status, long?.Path.slice(0, 3)], ['a.test', 200, '/xx'])
  })

  it("counts by route and task, with the proxy's own errors, and reports nothing for idle routes", async () => {
    const meter = newMeter()
    await logInOrder(['/', '/fail', '/api'].map((path) => () => proxy.request(`a.test${path}`)))
    await proxy.apply({ tasks: new Map() })
    await logInOrder(['a.test/', 'unknown.test/'].map((url) => () => proxy.request(url)))
    await proxy.clock.advance(4_000)
    const { counts, loads } = await meter.measure()
    assert.deepEqual(
      counts.map(({ route, taskId, byStatusClass }) => `${route} ${taskId} ${byStatusClass.join()}`),
      ['a.test one 0,1,0,0,1', 'a.test  0,0,0,0,1', 'a.test/api one 0,1,0,0,0'],
    )
    assert.deepEqual(
      loads.map(({ taskId, perSecond, failedPerSecond }) => [taskId, perSecond, failedPerSecond]),
      [
        ['one', 0.75, 0.25],
        ['', 0.25, 0.25],
      ],
    )
    meter.acknowledge()
    const idle = await meter.measure()
    assert.deepEqual([idle.counts, idle.loads], [[], []])
  })

  it('keeps a steady rate when a late report is followed by a punctual one', async () => {
    const meter = newMeter()
    for (const afterMs of [2_750, 1_250]) {
      appendLines(afterMs / 250)
      await proxy.clock.advance(afterMs)
      assert.equal((await meter.measure()).loads[0]?.perSecond, 4)
    }
  })

  it('repeats a batch until it is taken, and counts the time without a daemon once and in no rate', async () => {
    const meter = newMeter()
    appendLines(2)
    const first = await meter.measure()
    appendLines(3)
    const again = await meter.measure()
    assert.deepEqual([again.batchId, again.counts[0]?.byStatusClass[1]], [first.batchId, 2])
    meter.acknowledge()
    appendLines(4)
    const restarted = await newMeter().measure()
    assert.deepEqual([restarted.counts[0]?.byStatusClass[1], restarted.loads], [7, []])
  })

  it('counts the streams of an old worker as open, and logs them when they end', async () => {
    // The old worker may exit while it is asked. If no answer comes then, only the meter's timeout ends the wait.
    const meter = newMeter(systemClock)
    const streams = [proxy.request('a.test/stream')]
    await eventually('the task has the request', () => open.length === 1)
    await proxy.load()
    streams.push(proxy.request('a.test/stream'))
    await eventually('the task has both requests', () => open.length === 2)
    await eventually('both are open', async () => (await openRequests(meter)) === 'web/one 2')
    await logInOrder(open.map((response) => async () => response.end()))
    await Promise.all(streams)
    await eventually('none is open', async () => (await openRequests(meter)) === '')
  })

  it('counts a held request as open', async () => {
    const meter = newMeter()
    await proxy.clock.advance(Date.now() - proxy.clock.nowMs())
    await proxy.apply({ tasks: new Map([['web', [{ ...one, isServing: false }]]]) })
    const held = proxy.status('a.test/')
    await eventually('it is open', async () => (await openRequests(meter)) === 'web/ 1')
    await proxy.apply({ tasks: new Map([['web', [one]]]) })
    assert.equal(await held, 200)
  })

  it('counts an attempt without an answer against its task, and the request once for its route', async () => {
    const meter = newMeter()
    const dropping = await proxy.startTask('dropping', ({ socket }) => socket.destroy())
    await proxy.apply({ tasks: new Map([['web', [dropping, one]]]) })
    assert.equal(await proxy.status('a.test/'), 200)
    await waitForEntries(1)
    assert.deepEqual(await readCounts(meter), ['dropping 0,0,0,0,0 0,0,0,0,1', 'one 0,1,0,0,0 0,1,0,0,0'])
  })

  it('counts a client that left apart from the failures', async () => {
    const meter = newMeter()
    const request = proxy.open('a.test/wait', { method: 'POST' })
    request.write('the start of a body')
    await eventually('the task has the request', () => open.length === 1)
    request.socket?.resetAndDestroy()
    await once(request, 'error')
    assert.equal((await waitForEntries(1))[0]?.Status, 499)
    assert.deepEqual(await readCounts(meter), ['one 0,0,0,1,0 0,0,0,1,0'])
    assert.equal((await meter.measure()).counts[0]?.abandoned, 1)
  })

  it('frees old lines, reads the others page by page, and says that lines are gone', async () => {
    const keptBytes = 256 * 1024
    log = new AccessLog(proxy.directory, keptBytes)
    const meter = newMeter()
    appendLines(20_000)
    assert.equal((await meter.measure()).counts[0]?.byStatusClass[1], 20_000)
    assert.ok(statSync(join(proxy.directory, accessLogFile)).blocks * 512 < 2 * keptBytes)
    let page = await log.readPage({ from: 0 })
    assert.match(page.Warnings.join(), /overwritten/)
    const all = [...page.Entries]
    while (page.Next < page.End) {
      page = await log.readPage({ from: page.Next })
      all.push(...page.Entries)
    }
    assert.ok(all.length > 4_000 && all.every(({ Path }, at) => Path === `/${20_000 - all.length + at}`))
    assert.equal((await entries({ tail: 3_000 }))[0]?.Path, '/17000')
    assert.match((await log.readPage({ sinceMs: 1 })).Warnings.join(), /no longer kept/)
  })
})
