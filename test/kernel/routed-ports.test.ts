import { strict as assert } from 'node:assert'
import { execFileSync, spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer as createWebServer, type IncomingMessage } from 'node:http'
import { createServer, Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ContainerController } from '#agent/executor/container-controller.js'
import { answerWithinMs } from '#agent/network/ask-port.js'
import { RoutedPorts } from '#agent/network/routed-ports.js'
import { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import type { Clock } from '#base/clock.js'
import { nullLogger } from '#base/log.js'
import { Semaphore } from '#base/semaphore.js'
import { createNetns, deleteNetns, inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { readListeners } from '#engine/kernel/tcp-sockets.js'
import type { ContainerSpec } from '#model/containers/container-spec.js'
import { httpNetworkName, internalLabel } from '#model/http/http-network.js'
import type { NetworkEndpoint } from '#model/networks/network-table.js'
import { answersWrongly } from '#model/services/slow-start.js'
import type { AnsweredPages, Task } from '#model/task.js'
import { taskOf } from '#test/support/cluster/agent-task.js'
import { eventually } from '#test/support/eventually.js'
import { FakeEngine } from '#test/support/cluster/fake-engine.js'
import { clusterNetwork, endpointRow, serviceRow } from '#test/support/networks/network-rows.js'

const network = clusterNetwork(httpNetworkName, { labels: { [internalLabel]: 'true' } })
const [taskAddress, proxyAddress, otherAddress] = ['10.0.1.5', '10.0.1.200', '10.0.2.5']
const name = 'web.1.t'
const never = new AbortController().signal

describe('a task with routes', () => {
  let folder: string
  let netns: string
  let program: ChildProcess
  let engine: FakeEngine
  let tables: ClusterTables
  let closers: (() => void)[]
  let nowMs: number
  let inspections: number
  let timers: number
  /** Time passes only as the test says, and each pause is short. */
  const clock: Clock = {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    setTimer: (delayMs, callback) => {
      timers++
      // A request's time limit must not end it on a slow machine.
      const timer = setTimeout(callback, delayMs === answerWithinMs ? 60_000 : Math.min(delayMs, 20))
      return { cancel: () => clearTimeout(timer) }
    },
  }

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'skep-routed-ports-'))
    netns = join(folder, 'net')
    createNetns(netns)
    const input = [taskAddress, proxyAddress, otherAddress].map((one) => `address add ${one}/32 dev lo\n`).join('')
    inNetns(netns, () => execFileSync('ip', ['-batch', '-'], { input }))
    program = inNetns(netns, () => spawn('sleep', ['600']))
    engine = new FakeEngine()
    const inspect = engine.inspect.bind(engine)
    engine.inspect = async (ref) => {
      inspections++
      const found = await inspect(ref)
      return { ...found, State: { ...found.State, Pid: program.pid ?? 0 }, NetworkSettings: { SandboxKey: netns } }
    }
    tables = new ClusterTables()
    closers = []
    nowMs = inspections = timers = 0
  })

  afterEach(() => {
    for (const close of closers) close()
    program.kill()
    deleteNetns(netns)
    rmSync(folder, { recursive: true })
  })

  const route = (label: string, own: Partial<NetworkEndpoint> = {}): void =>
    void tables.apply('complete', [
      { action: 'update', network },
      { action: 'update', service: serviceRow(network.id, 'web-id', '', { http: { label, createdAtMs: 0 } }) },
      { action: 'update', endpoint: endpointRow(network.id, 't', taskAddress, { serving: false, ...own }) },
    ])

  const listen = async (address: string, port: number): Promise<void> => {
    const family = address.includes(':') ? 6 : 4
    const fd = inNetns(netns, () => openSocket({ protocol: 'tcp', family, bind: { address, port } }))
    const server = createServer((socket) => socket.on('error', () => undefined).resume())
    await once(server.listen({ fd }), 'listening')
    closers.push(() => server.close())
  }

  const connect = async (from: string, to: string): Promise<Socket> => {
    const fd = inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4, bind: { address: from, port: 0 } }))
    const socket = new Socket({ fd }).connect(80, to)
    closers.push(() => socket.destroy())
    await once(socket, 'connect')
    return socket
  }

  const controllerOf = (container: Partial<ContainerSpec> = {}, over: Partial<Task> = {}): ContainerController => {
    const networks = [{ network, addresses: [`${taskAddress}/24`], aliases: [], driverOptions: {} }]
    return new ContainerController(taskOf('t', { networks, ...over }, container), {
      engine,
      execs: engine.execs,
      log: nullLogger,
      events: engine.events,
      images: { has: () => true },
      networks: { ensure: ({ spec }) => Promise.resolve(spec.name), release: () => Promise.resolve() },
      files: { write: () => Promise.resolve([]), remove: () => Promise.resolve(), keepOnly: () => Promise.resolve() },
      fileSource: { secret: () => undefined, config: () => undefined },
      drain: () => Promise.resolve(),
      owners: { volumeLabels: () => undefined, isLocalImage: () => false, checkMayPull: () => Promise.resolve() },
      routedPorts: new RoutedPorts({ tables, clock }),
      limit: new Semaphore(1),
      node: () => ({ id: 'node-id', hostname: 'h', platform: { os: 'linux', architecture: 'x86_64' } }),
    })
  }

  /** Resolves after two more rounds of the task's wait, so that one has begun after the call. */
  const passRounds = async (count: () => number): Promise<void> => {
    const until = count() + 3
    await eventually('the task goes on waiting', () => count() >= until, { everyMs: 2 })
  }

  const start = async (controller = controllerOf()) => {
    await controller.prepare(never)
    const started = controller.start(never, () => undefined)
    started.catch(() => undefined)
    await eventually('the container runs', () => engine.find(name).state.Running)
    /** Lets time pass, and returns why the task still waits. */
    const reasonAfter = async (ms: number): Promise<string | undefined> => {
      await passRounds(() => inspections)
      nowMs += ms
      await passRounds(() => inspections)
      return (await controller.observe()).err
    }
    return { controller, started, reasonAfter }
  }

  it('has the same listeners by its namespace and, if that cannot be opened, by its process', async () => {
    const addresses = [taskAddress, '::1', '0.0.0.0', '::']
    for (const [at, address] of addresses.entries()) await listen(address, 81 + at)
    const read = async (path: string, pid = 0) => (await readListeners(path, pid)).sort((a, b) => a.port - b.port)
    const listeners = await read(netns)
    assert.deepEqual(
      listeners.map(({ address, port }) => `${address} ${port}`),
      [`${taskAddress} 81`, '::1 82', '0.0.0.0 83', ':: 84'],
    )
    assert.deepEqual(await read(join(folder, 'gone'), program.pid), listeners)
  })

  it('starts once all its ports accept, and names the port that a long wait is for', async () => {
    route('a.test=80, a.test/api=81')
    const { controller, started, reasonAfter } = await start()
    assert.equal(await reasonAfter(100), undefined)
    assert.equal(await reasonAfter(5_000), 'waiting for port 80: the program does not listen on it')
    await listen('0.0.0.0', 80)
    assert.match((await reasonAfter(0)) ?? '', /^waiting for port 81: /)
    await listen('0.0.0.0', 81)
    await started
    assert.equal((await controller.observe()).err, '')
  })

  it('says that its program listens on loopback only, and fails in the end', async () => {
    route('a.test=80')
    await listen('127.0.0.1', 80)
    await listen('::1', 80)
    const { started, reasonAfter } = await start()
    assert.match((await reasonAfter(599_000)) ?? '', /listens only on 127\.0\.0\.1 and ::1, .* cannot reach it$/)
    nowMs += 1_000
    await assert.rejects(
      started,
      /port 80 has not opened in 10 minutes: the program listens only on .* listen on 0\.0\.0\.0/,
    )
    assert.equal(engine.find(name).state.Running, false)
  })

  it('names the ports that are open, and goes on when the route is corrected', async () => {
    route('a.test=80')
    await listen('0.0.0.0', 3000)
    await listen('127.0.0.11', 53)
    const { started, reasonAfter } = await start()
    assert.equal(await reasonAfter(5_000), 'waiting for port 80: the program listens on 3000')
    route('a.test=3000')
    await started
  })

  it('waits for its own port if the route has got another one since its version', async () => {
    route('a.test=8080', { ownPorts: { byRoutePort: { 8080: 80 }, tlsByRoutePort: {} } })
    await listen('0.0.0.0', 80)
    await (await start()).started
  })

  it('waits without a limit for the routes, which a restarted daemon lacks', async () => {
    await listen('0.0.0.0', 80)
    const { started, reasonAfter } = await start()
    assert.equal(await reasonAfter(3_600_000), undefined)
    route('a.test=80')
    await started
  })

  it('fails if its program ends first, also with code 0', async () => {
    route('a.test=80')
    const { controller, started } = await start()
    engine.exit(name, 0)
    await assert.rejects(started, /the program has ended before it listened on port 80/)
    assert(await controller.restart(never))
    const again = controller.start(never, () => undefined)
    engine.exit(name, 3)
    await assert.rejects(again, /non-zero exit \(3\)/)
  })

  it('fails if it becomes unhealthy while it waits for its port', async () => {
    route('a.test=80')
    const times = { intervalNs: 0, timeoutNs: 0, startPeriodNs: 0, startIntervalNs: 0 }
    const healthCheck = { test: ['CMD', 'true'], retries: 0, ...times }
    const { started, reasonAfter } = await start(controllerOf({ healthCheck }))
    engine.health(name, 'healthy')
    assert.match((await reasonAfter(5_000)) ?? '', /^waiting for port 80/)
    engine.health(name, 'unhealthy')
    await assert.rejects(started, /unhealthy/)
  })

  /** Starts the task with a server for both address families, as those of Node.js and Go are. */
  const serve = async (): Promise<ContainerController> => {
    route('a.test=80')
    const server = createServer((socket) => socket.on('error', () => undefined).resume())
    // Without a host to look up, Node.js opens the socket at once.
    await once(
      inNetns(netns, () => server.listen(80)),
      'listening',
    )
    closers.push(() => server.close())
    const { controller, started } = await start()
    await started
    return controller
  }

  it('gets its stop signal when the proxies have closed their connections, whatever others do', async () => {
    const controller = await serve()
    const request = await connect(proxyAddress, taskAddress)
    await connect(proxyAddress, otherAddress)
    await connect(taskAddress, taskAddress)
    const stopped = controller.shutdown(never)
    await passRounds(() => timers)
    assert(engine.find(name).state.Running)
    request.end()
    await stopped
    assert.equal(engine.calls.at(-1), `stop ${name} 10`)
  })

  it('refuses new connections of a proxy that has not heard of its end', async () => {
    const controller = await serve()
    const request = await connect(proxyAddress, taskAddress)
    const stopped = controller.shutdown(never)
    await passRounds(() => timers)
    await assert.rejects(connect(proxyAddress, taskAddress), { code: 'ECONNREFUSED' })
    await connect(proxyAddress, otherAddress)
    request.end()
    await stopped
  })

  it('waits for a request as long as its grace period, and then has the whole period to stop', async () => {
    const controller = await serve()
    await connect(proxyAddress, taskAddress)
    const stopped = controller.shutdown(never)
    await passRounds(() => timers)
    nowMs += 9_999
    await passRounds(() => timers)
    assert(engine.find(name).state.Running)
    nowMs += 1
    await stopped
    assert.equal(engine.calls.at(-1), `stop ${name} 10`)
  })

  describe('that is ready by its port', () => {
    const byPort = (before?: number[], pages?: AnsweredPages): ContainerController =>
      controllerOf(
        {},
        {
          serviceAnnotations: { name: 'web', labels: { 'skep.ready': 'port' } },
          hasDefaults: true,
          ...(before && { listenedBefore: { ports: before, ipv4Only: [], ...(pages && { pages }) } }),
        },
      )

    it('is late soon if its program listens only on loopback, and starts whenever the port opens', async () => {
      route('a.test=80')
      await listen('127.0.0.1', 80)
      const { controller, started, reasonAfter } = await start(byPort())
      assert.match((await reasonAfter(19_000)) ?? '', /^waiting for port 80: the program listens only on 127\.0\.0\.1/)
      assert.match((await reasonAfter(3_600_000)) ?? '', /^port 80 has not opened in 20 s: .* listen on 0\.0\.0\.0$/)
      const { kind, detail = '' } = (await controller.observe()).failure ?? {}
      assert.deepEqual([kind, detail.endsWith('cannot reach it')], ['not-ready', true])
      await listen(taskAddress, 80)
      await started
      assert.equal((await controller.observe()).err, '')
    })

    it('fails after ten minutes if it lacks the defaults', async () => {
      route('a.test=80')
      const serviceAnnotations = { name: 'web', labels: { 'skep.ready': 'port' } }
      const { started, reasonAfter } = await start(controllerOf({}, { serviceAnnotations }))
      assert.match((await reasonAfter(599_000)) ?? '', /^waiting for port 80/)
      nowMs += 1_000
      await assert.rejects(started, /port 80 has not opened in 600 s/)
    })

    it('starts only when its program takes connections from the queue, and reports its ports', async () => {
      route('a.test=80')
      const bind = { address: '0.0.0.0', port: 80 }
      const fd = inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4, bind, backlog: 8 }))
      const { controller, started, reasonAfter } = await start(byPort())
      const reason = await reasonAfter(5_000)
      const server = createServer((socket) => socket.destroy()).listen({ fd })
      closers.push(() => server.close())
      assert.equal(reason, 'waiting for port 80: the program listens on it, but accepts no connection')
      await started
      assert.deepEqual((await controller.observe()).container?.listening, {
        ports: [80],
        ipv4Only: [80],
        pages: { names: [], served: [] },
      })
    })

    it('wakes a program that notices its stop signal only with the next connection', async () => {
      route('a.test=80')
      const server = createServer((socket) => socket.destroy())
      closers.push(() => server.close())
      inNetns(netns, () => server.listen(80))
      const { controller, started } = await start(byPort())
      await started
      const retire = engine.retire.bind(engine)
      engine.retire = (...args) => once(server, 'connection').then(() => retire(...args))
      await controller.shutdown(never)
      assert.equal(engine.calls.at(-1), `stop ${name} 10`)
    })

    /** Returns the requests that have arrived. */
    const serve = async (statusOf: (request: IncomingMessage) => number): Promise<IncomingMessage[]> => {
      const requests: IncomingMessage[] = []
      const server = createWebServer((request, response) => {
        requests.push(request)
        response.writeHead(statusOf(request), { location: '/login' }).end()
      })
      closers.push(() => server.close())
      inNetns(netns, () => server.listen(80))
      await once(server, 'listening')
      return requests
    }
    const pagesOf = async (controller: ContainerController) => (await controller.observe()).container?.listening?.pages

    const awaited = { names: ['a.test'], served: ['a.test'], areAwaited: true }

    it('asks once, as the proxy would, for each page that the version before has answered', async () => {
      route('a.test/api=80 strip-prefix, broken.test=80')
      const requests = await serve(({ headers }) => (headers.host === 'a.test' ? 404 : 500))
      const { controller, started } = await start(byPort([80], { names: ['a.test/api'], served: [], areAwaited: true }))
      await started
      assert.deepEqual(
        requests.map(({ url, headers }) => [url, headers['x-forwarded-prefix'], headers['x-forwarded-proto']]),
        [['/', '/api', 'https']],
      )
      assert.deepEqual(await pagesOf(controller), { names: ['a.test/api'], served: [] })
    })

    it("waits in a sealed copy for the port of the original's route", async () => {
      route('')
      const labels = { 'skep.ready': 'port', 'skep.sealed.http': 'a.test=80' }
      const confinement = { stack: 'try', exemptVolumes: [], exemptImages: [], isSealed: true }
      const sealed = { serviceAnnotations: { name: 'web', labels }, hasDefaults: true, confinement }
      const { started, reasonAfter } = await start(controllerOf({}, sealed))
      assert.match((await reasonAfter(40_000)) ?? '', /^waiting for port 80/)
      await serve(() => 200)
      await started
    })

    it('is late if such a page leads to status 500 for too long', async () => {
      route('a.test=80')
      const requests = await serve(({ url }) => (url === '/' ? 302 : 500))
      const { controller, started, reasonAfter } = await start(byPort([80], awaited))
      await eventually('the task is asked', () => requests.length > 0)
      assert.equal(await reasonAfter(19_000), 'waiting for the route a.test: it answers with status 500')
      assert.match((await reasonAfter(1_000)) ?? '', /still answers/)
      controller.update(taskOf('t'))
      await assert.rejects(started, /the route a\.test still answers with status 500 after 20 s/)
    })

    for (const [title, status, isSlowStart] of [
      ['500', 500, false],
      ['404, where it had a page', 404, false],
      ['503', 503, true],
    ] as const)
      it(`${isSlowStart ? 'may still be starting' : 'is no slow start'} after a minute of status ${title}`, async () => {
        route('a.test=80')
        let present: number = status
        const requests = await serve(() => present)
        const { controller, started, reasonAfter } = await start(byPort([80], awaited))
        const isWrong = async (): Promise<boolean> => answersWrongly((await controller.observe()).failure)
        await eventually('the task is asked', () => requests.length > 0)
        await reasonAfter(59_000)
        assert.equal(await isWrong(), false)
        assert.match((await reasonAfter(1_000)) ?? '', new RegExp(`still answers with status ${status} after 60 s`))
        assert.equal(await isWrong(), !isSlowStart)
        present = 200
        await started
        assert.deepEqual(await pagesOf(controller), { names: ['a.test'], served: ['a.test'] })
      })

    it("is not late while somebody's command runs in it, and is ready once that has mended the page", async () => {
      route('a.test=80')
      let [status, execIds] = [500, ['migration']]
      const inspect = engine.inspect.bind(engine)
      engine.inspect = async (ref) => ({ ...(await inspect(ref)), ExecIDs: execIds })
      const requests = await serve(() => status)
      const { controller, started, reasonAfter } = await start(byPort([80], awaited))
      await eventually('the task is asked', () => requests.length > 0)
      assert.match((await reasonAfter(700_000)) ?? '', /^waiting for a command/)
      execIds = []
      assert.match((await reasonAfter(1_000)) ?? '', /still answers/)
      execIds = ['migration']
      assert.match((await reasonAfter(1_000)) ?? '', /^waiting for a command/)
      controller.update(taskOf('t'))
      status = 200
      await started
    })

    it('is not ready while such a page redirects in a loop', async () => {
      route('a.test=80')
      let status = 302
      const requests = await serve(() => status)
      const { started, reasonAfter } = await start(byPort([80], awaited))
      await eventually('the task is asked', () => requests.length > 1)
      assert.equal(await reasonAfter(19_000), 'waiting for the route a.test: it redirects in a loop')
      status = 200
      await started
    })

    it('may answer with status 503 for as long as its port may be closed', async () => {
      route('a.test=80')
      let status = 503
      const requests = await serve(() => status)
      const { started, reasonAfter } = await start(byPort([80], awaited))
      await eventually('the task is asked', () => requests.length > 0)
      assert.match((await reasonAfter(59_000)) ?? '', /status 503$/)
      status = 200
      await started
    })

    it('is not asked for a page when its version is only restarted', async () => {
      route('a.test=80')
      const requests = await serve(() => 500)
      const { controller, started } = await start(byPort([80], { names: ['a.test'], served: ['a.test'] }))
      await started
      assert.deepEqual([requests.length, await pagesOf(controller)], [0, { names: ['a.test'], served: ['a.test'] }])
    })

    it('waits for the port of its predecessor without a connection to a database', async () => {
      route('')
      const { started, reasonAfter } = await start(byPort([3306]))
      assert.match((await reasonAfter(5_000)) ?? '', /^waiting for port 3306: /)
      let connections = 0
      const server = createServer((socket) => {
        connections++
        socket.end()
      })
      closers.push(() => server.close())
      await once(
        inNetns(netns, () => server.listen(3306)),
        'listening',
      )
      await started
      // The server accepts in order, so this connection comes after any other.
      const own = new Socket({ fd: inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4 })) })
      await once(own.connect(3306, taskAddress).resume(), 'close')
      assert.equal(connections, 1)
    })

    it('starts without a port if it is only called by name, and none was open before', async () => {
      route('')
      const { controller, started } = await start(byPort())
      await passRounds(() => inspections)
      nowMs += 2_000
      await started
      assert.deepEqual((await controller.observe()).container?.listening?.ports, [])
    })
  })
})
