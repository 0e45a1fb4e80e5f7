import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { Socket } from 'node:net'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { converged, printLogs, running, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { askProxy } from '../../support/http/http-lab.js'
import { CheckedService } from '../../support/networks/checked-service.js'
import { addressOn, ask, netnsOf, virtualIp } from './network-support.js'

function becomes<T>(what: string, read: () => T | Promise<T>, expected: T): Promise<boolean> {
  const check = async (): Promise<boolean> => {
    assert.deepEqual(await read(), expected)
    return true
  }
  return eventually(what, check, { timeoutMs: 30_000 })
}

describe('traffic checks', function () {
  this.bail(true)
  this.timeout(300_000)
  let lab: Lab
  let first: LabHost
  let second: LabHost
  let third: LabHost
  let db: CheckedService
  let vip: string
  /** The namespaces of the tasks of db, which serve as clients too. */
  let clients: Map<LabHost, string>
  const sockets: Socket[] = []

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 1, heartbeat: '5s' })
    ;[first, second, third] = [lab.host(1), lab.host(2), lab.host(3)]
    await first.skep('network', 'create', '-d', 'overlay', 'back')
    db = new CheckedService(lab, 'db')
    await db.create(
      ...['--network', 'back', '--traffic-check', 'http=80/ready,primary=true,timeout=20s'],
      ...['-p', '8080:80', '-p', '8081:81', '-p', '8082:81', '--label', 'skep.ingress.proxy-protocol.8082=v2'],
      ...['--http', 'db.internal=80 https=off'],
    )
    await converged(first, 'db', 3)
    vip = await virtualIp(first, 'db', 'back')
    clients = new Map()
    for (const host of lab.hosts) clients.set(host, (await netnsOf(host, 'db.')) ?? '')
  })
  after(async () => {
    for (const socket of sockets) socket.destroy()
    await lab?.close()
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })

  const askVip = (host: LabHost, address = vip): Promise<string> =>
    ask(clients.get(host) ?? '', address, 80, '/', 1_000)
  /** The answers by the virtual IP, the published port and the route of these hosts. */
  const answersOn = async (hosts: readonly LabHost[]): Promise<string[]> => {
    const answers = hosts.flatMap((host) => [askVip(host), ask(lab.outside.netns, host.ipv4, 8080, '/', 1_000)])
    const routed = askProxy(lab, first, 'http://db.internal/').then(({ body }) => body.trim())
    return [...new Set(await Promise.all([...answers, routed]))]
  }
  const leadsTo = (primary: LabHost, hosts: readonly LabHost[] = lab.hosts): Promise<unknown> =>
    becomes('db leads to its primary', () => answersOn(hosts), [primary.name])
  const statesOf = async (service: string): Promise<string> => {
    const table = await first.skep(
      'service',
      'ps',
      '-f',
      'desired-state=running',
      '--format',
      '{{.Node}} {{.CurrentState}} {{.Error}}',
      service,
    )
    const lines = table.split('\n').map((line) => line.replace(/Running .* ago ?/, '').trim())
    return lines.sort().join(', ')
  }
  const shows = (service: string, states: string): Promise<unknown> =>
    becomes(`the tasks of ${service} are shown`, () => statesOf(service), states)
  const replicasOf = (service: string): Promise<string> =>
    first.skep('service', 'ls', '-f', `name=${service}`, '--format', '{{.Replicas}}')

  /** Resolves when the server has answered. The client then only waits. */
  const connect = async (netns: string, address: string, port: number, text = 'hello\n'): Promise<Socket> => {
    const socket = new Socket({ fd: inNetns(netns, () => openSocket({ protocol: 'tcp', family: 4 })) })
    sockets.push(socket)
    socket.connect(port, address, () => socket.write(text))
    await once(socket, 'data')
    return socket.on('error', () => undefined).resume()
  }
  const connectByAllWays = async (): Promise<Record<string, Socket>> => ({
    'virtual IP': await connect(clients.get(first) ?? '', vip, 81),
    'published port': await connect(lab.outside.netns, first.ipv4, 8081),
    'published port on the host': await connect(first.netns, '127.0.0.1', 8081),
    'PROXY protocol': await connect(lab.outside.netns, first.ipv4, 8082),
    route: await connect(lab.outside.netns, first.ipv4, 80, 'GET /cgi-bin/hang HTTP/1.1\r\nHost: db.internal\r\n\r\n'),
  })
  const listOpen = (ways: Record<string, Socket>): string[] => Object.keys(ways).filter((way) => !ways[way]?.destroyed)
  const areClosed = (ways: Record<string, Socket>): Promise<unknown> =>
    becomes('no connection is open', () => listOpen(ways), [])

  it('refuses clients while no task is the primary, and says so', async () => {
    await shows('db', 'h1 (replica), h2 (replica), h3 (replica)')
    assert.match(await askVip(first), /ECONNREFUSED/)
    assert.equal(await replicasOf('db'), '3/3 (3 without traffic)')
    const [id = ''] = (await first.skep('ps', '-q')).split('\n')
    const listed = await first.skep('exec', id, 'nslookup', '-type=a', 'tasks.db')
    assert.equal(listed.match(/^Address.*: 10\./gm)?.length, 3)
  })

  it('leads to the primary alone, and closes the connections to a former one except those to its own address', async () => {
    const before = await running(first, 'db')
    db.setPassing(second, true)
    await leadsTo(second)
    assert.equal(await replicasOf('db'), '3/3')
    const ways = await connectByAllWays()
    const direct = await connect(clients.get(first) ?? '', (await addressOn(second, 'db.', 'back')).ipv4, 81)
    db.setPassing(second, false)
    db.setPassing(third, true)
    await areClosed(ways)
    await leadsTo(third)
    await once(direct.end('still there\n'), 'data')
    await shows('db', 'h1 (replica), h2 (replica), h3 (primary)')
    assert.deepEqual((await running(first, 'db')).map(({ ID }) => ID).sort(), before.map(({ ID }) => ID).sort())
  })

  it('keeps the primary and its connections through a restart of its daemon', async () => {
    const ways = {
      remote: await connect(clients.get(first) ?? '', vip, 81),
      local: await connect(clients.get(third) ?? '', vip, 81),
    }
    const restart = { isOver: false }
    const restarted = third.restart().finally(() => (restart.isOver = true))
    const answers = new Set<string>()
    const askOnce = async (): Promise<boolean> => {
      answers.add(await ask(clients.get(first) ?? '', vip, 80, '/', 30_000))
      return restart.isOver
    }
    await eventually('the daemon is back', askOnce, { timeoutMs: 120_000, everyMs: 100 })
    await restarted
    await leadsTo(third)
    assert.deepEqual([[...answers], listOpen(ways)], [['h3'], ['remote', 'local']])
  })

  it('balances over the tasks whose command passes, and kills none of the others', async () => {
    const web = new CheckedService(lab, 'web')
    web.setPassing(first, true)
    await web.create(
      ...['--network', 'back', '--constraint', 'node.hostname!=h3'],
      '--traffic-check',
      'interval=1s,timeout=20s,test=test -e /www/ready',
    )
    await shows('web', 'h1, h2 (no traffic) "the command exits with code 1"')
    const address = await virtualIp(first, 'web', 'back')
    const answering = async (): Promise<string> => {
      const answers = new Set<string>()
      for (let count = 0; count < 12; count++) answers.add(await askVip(first, address))
      return [...answers].sort().join()
    }
    await eventually('h1 answers alone', async () => (await answering()) === 'h1')
    web.setPassing(second, true)
    await eventually('both answer', async () => (await answering()) === 'h1,h2')

    // The new tasks of a rolling update get traffic only once they pass, and the old ones serve until then.
    const old = await running(first, 'web')
    const check = 'interval=1s,timeout=20s,test=test -e /www/ready -a -e /flags/h3'
    await first.skep(
      ...['service', 'update', '-d', '--update-order', 'start-first', '--update-monitor', '1s'],
      ...['--traffic-check', check, 'web'],
    )
    const isWithheld = async (): Promise<boolean> => (await statesOf('web')).includes('exits with code 1')
    await eventually('a new task fails its check', isWithheld, { timeoutMs: 60_000 })
    assert.equal(await answering(), 'h1,h2')
    const ids = (await running(first, 'web')).map(({ ID }) => ID)
    assert.deepEqual([ids.length, old.filter(({ ID }) => !ids.includes(ID))], [3, []])
    web.setPassing(third, true)
    const answers = new Set<string>()
    const isComplete = async (): Promise<boolean> => {
      answers.add(await ask(clients.get(first) ?? '', address, 80, '/', 30_000))
      const { UpdateStatus: update } = await first.getJson<SwarmService>('/v1.45/services/web')
      return update?.State === 'completed'
    }
    await eventually('the update is complete', isComplete, { timeoutMs: 120_000, everyMs: 100 })
    assert.deepEqual(
      [...answers].filter((answer) => !/^h[12]$/.test(answer)),
      [],
    )
    await shows('web', 'h1, h2')
    await first.skep('service', 'rm', 'web')
  })

  it('follows the newer primary when a host is cut off, whose own clients then get no primary', async () => {
    const ways = { ...(await connectByAllWays()), local: await connect(clients.get(third) ?? '', vip, 81) }
    third.cutOff()
    db.setPassing(second, true)
    await areClosed(ways)
    await leadsTo(second, [first, second])
    assert.match(await askVip(third), /ECONNREFUSED/)
  })
})
