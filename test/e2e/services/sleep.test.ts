import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as wait } from 'node:timers/promises'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { eventually } from '../../support/eventually.js'
import { postgresImage, postgresPrograms } from '../../support/images/postgres-image.js'
import { connectFrom, decisionsOf, sendRequest, waitUntilAsleep } from '../../support/http/sleep-lab.js'

describe('sleeping services on a manager and a worker', function () {
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost

  const create = (name: string, replicas: number, idle: string, ...rest: string[]): Promise<string> =>
    manager.skep(
      ...['service', 'create', '-q', '--name', name, '--replicas', String(replicas), '--stop-grace-period', '1s'],
      ...['--label', `skep.autoscale=min=0,idle=${idle}`, ...rest],
    )
  const routed = (name: string): string[] => ['--http', `${name}.internal=80 https=off`, '--no-resolve-image']
  const ask = (host: LabHost, name: string): Promise<string> => sendRequest(lab, host, 80, `${name}.internal`)
  /** Resolves when the proxy has the route: the path is refused without a wake. */
  const awaitRoute = (host: LabHost, name: string): Promise<unknown> =>
    eventually(`${host.name} has the route`, async () => {
      const socket = connectFrom(lab.outside, host.ipv4, 80)
      socket.write(`GET /.. HTTP/1.0\r\nHost: ${name}.internal\r\n\r\n`)
      return (await text(socket)).includes(' 400 ')
    })
  /** Speaks first, and then repeats what it gets. It listens only after a while. */
  const greeter = [
    '--no-resolve-image',
    'busybox',
    'sh',
    '-c',
    `sleep 0.5; exec nc -ll -p 25 -e sh -c 'echo hello; cat'`,
  ]

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    ;[manager, worker] = [lab.host(1), lab.host(2)]
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  it('holds a connection until the server listens and speaks first, and stays awake while it is open', async () => {
    await create('mail', 1, '1s', '--publish', '2525:25', ...greeter)
    await waitUntilAsleep(manager, 'mail')
    const connection = connectFrom(lab.outside, worker.ipv4, 2525)
    assert.equal(String(await once(connection, 'data')), 'hello\n')
    // Another service with a longer idle time is the clock.
    await create('clock', 1, '4s', '--publish', '2526:25', ...greeter)
    await waitUntilAsleep(manager, 'clock')
    connection.write('still there')
    assert.equal(String(await once(connection, 'data')), 'still there')
    connection.end()
    await waitUntilAsleep(manager, 'mail')
    assert.deepEqual(await decisionsOf(manager, 'mail'), ['sleep', 'wake', 'sleep'])
  })

  it('stays awake for short requests, and answers all that come around the moment of sleep', async () => {
    await create('busy', 1, '3s', ...routed('busy'), 'web:1')
    await awaitRoute(worker, 'busy')
    // If a busy machine leaves a gap of the idle time, the service may sleep, and the attempt shows nothing.
    const keepAsking = async (): Promise<string[][] | false> => {
      let previousMs = performance.now()
      await ask(worker, 'busy')
      const first = await decisionsOf(manager, 'busy')
      for (const endMs = performance.now() + 8_000; ; await wait(700)) {
        const sentMs = performance.now()
        await ask(worker, 'busy')
        const last = await decisionsOf(manager, 'busy')
        if (performance.now() - previousMs >= 3_000) return false
        if (sentMs >= endMs) return [first, last]
        previousMs = sentMs
      }
    }
    const [before, after] = await eventually('eight seconds pass without a gap', keepAsking, { timeoutMs: 60_000 })
    assert.deepEqual(after, before)
    for (let round = 0; round < 3; round++) {
      await eventually('it goes to sleep', async () => (await decisionsOf(manager, 'busy')).at(-1) === 'sleep', {
        everyMs: 20,
        timeoutMs: 30_000,
      })
      assert.match(await ask(worker, 'busy'), /^HTTP\/1.1 200 /)
    }
  })

  it('says that a service sleeps, and wakes it in the version of an update', async () => {
    await waitUntilAsleep(manager, 'busy')
    await manager.skep('service', 'update', '-q', '--no-resolve-image', '--image', 'web:2', 'busy')
    assert.match(await manager.skep('service', 'ls', '--filter', 'name=busy'), /0\/0 \(asleep\)/)
    assert.match(await manager.skep('http', 'ls'), /busy +80 +asleep/)
    const { stdout } = await manager.trySkep('doctor')
    assert.match(stdout, /asleep.*busy|busy.*asleep/)
    assert.match(await ask(manager, 'busy'), /version 2 /)
  })

  it('wakes PostgreSQL on the node that has its image, without waiting for the interval of its health check', async () => {
    const archive = join(lab.folder, 'postgres.tar')
    writeFileSync(archive, await busyboxArchive([postgresImage('postgres')]))
    await manager.docker('load', '-q', '-i', archive)
    await create('db', 0, '2s', '--publish', '5432:5432', '--health-interval', '1h', '--stop-signal', 'INT', 'postgres')
    await manager.skep('image', 'prune', '-af')
    await eventually('the port is open', async () => (await worker.runOk('ss', ['-Hltn', 'sport = 5432'])) !== '')
    const query = ['-h', worker.ipv4, '-U', 'postgres', '-Atc', 'select 6 * 7']
    assert.equal((await lab.outside.runOk(`${postgresPrograms()}/psql`, query)).trim(), '42')
    await waitUntilAsleep(manager, 'db')
  })

  it('gives the reason and an event when a service cannot wake, and leaves it at zero', async () => {
    await create(
      'broken',
      0,
      '1m',
      ...routed('broken'),
      '--restart-delay',
      '100ms',
      '--constraint',
      'node.role==worker',
      'web:broken',
    )
    await awaitRoute(worker, 'broken')
    for (const host of [worker, worker])
      assert.match(await ask(host, 'broken'), /503: The service was asleep, and could not/)
    await waitUntilAsleep(manager, 'broken')
    assert.deepEqual(await decisionsOf(manager, 'broken'), ['wake', 'wake-failed'])
    const events = await manager.skep('events', '--since', '5m', '--until', '0s', '--filter', 'service=broken')
    assert.match(events, /cannot wake: 3 tasks have ended: .*exit \(3\)/)
  })

  it('answers a request that comes while the daemons of the leader and of its node are dead', async () => {
    await create('late', 0, '1m', ...routed('late'), '--constraint', 'node.role==worker', 'web:1')
    await awaitRoute(worker, 'late')
    await Promise.all([manager.kill9(), worker.kill9()])
    const answer = ask(worker, 'late')
    await Promise.all([manager.restart(), worker.restart()])
    assert.match(await answer, /^HTTP\/1.1 200 /)
    assert.deepEqual(await decisionsOf(manager, 'late'), ['wake'])
  })
})
