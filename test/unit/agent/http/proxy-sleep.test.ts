import { strict as assert } from 'node:assert'
import type { ProxyState, ProxyTask } from '#agent/http/proxy-state.js'
import { WakeSocket } from '#agent/http/wake-socket.js'
import { nullLogger } from '#base/log.js'
import type { SleepState } from '#model/networks/network-table.js'
import { heldForMs } from '#model/services/sleep.js'
import { eventually } from '#test/support/eventually.js'
import { LoopbackProxy } from '#test/support/http/loopback-proxy.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { withPrograms } from '#test/support/skip.js'

withPrograms(describe, 'haproxy')('requests for a sleeping service', () => {
  const label = [
    'a.test/api=PORT https=optional strip-prefix',
    'plain.test=PORT https=optional',
    'redirect.test=PORT',
    'closed.test=PORT https=off allow=192.0.2.0/24',
    'staff.test=PORT https=off basic-auth=staff',
  ].join()
  let proxy: LoopbackProxy
  let task: ProxyTask
  let socket: WakeSocket
  let clock: ManualClock
  let woken: string[]

  function startDaemon(): void {
    clock = new ManualClock()
    woken = []
    const wake = async (id: string): Promise<void> => void woken.push(id)
    socket = new WakeSocket({ directory: proxy.directory, wake, clock, log: nullLogger })
  }

  /** Without a state, the task serves. */
  function apply(sleep: SleepState | undefined, change: Partial<ProxyState> = {}): Promise<void> {
    const state: ProxyState = {
      ...proxy.state,
      routes: proxy.routes('web', label).map((route) => ({ ...route, maySleep: true })),
      tasks: new Map([['web', sleep ? [] : [task]]]),
      sleepers: new Map(sleep ? [['web', sleep]] : []),
      ...change,
    }
    return socket.follow(state, () => proxy.apply(state))
  }

  /** Each held request has a timer, and so has the call to the leader. */
  const awaitHeld = (count = 1) => eventually('the requests are held', () => clock.pendingTimers === count + 1)

  beforeEach(async () => {
    proxy = await LoopbackProxy.create()
    task = await proxy.startTask('one')
    startDaemon()
    await apply('asleep')
  })
  afterEach(async () => {
    socket.close()
    await proxy.close()
  })

  it('wake it once, and are answered by its task, also a large POST', async () => {
    const upload = proxy.echo('a.test/api/files', { method: 'POST', body: Buffer.alloc(20_000_000) })
    const others = Array.from({ length: 99 }, (_, n) => proxy.status('plain.test', { tls: n % 10 === 0 }))
    await awaitHeld(100)
    await apply('awake')
    await apply(undefined)
    assert.deepEqual([(await upload).url, (await upload).bytes], ['/files', 20_000_000])
    assert.deepEqual(new Set(await Promise.all(others)), new Set([200]))
    assert.deepEqual([woken, proxy.loads, clock.pendingTimers], [['web'], 1, 0])
  })

  it('do not wake it if the proxy answers them itself', async () => {
    await apply('asleep', { orderedNames: ['plain.test'] })
    const addresses = ['redirect.test', 'closed.test', 'staff.test', 'plain.test/.well-known/acme-challenge/token']
    assert.deepEqual(await Promise.all(addresses.map((address) => proxy.status(address))), [308, 403, 401, 200])
    assert.deepEqual(woken, [])
  })

  it('outlast a reload, and reach the task unchanged', async () => {
    const held = proxy.echo('a.test/api/api', { method: 'POST', body: 'abc', tls: true })
    await awaitHeld()
    await apply('awake', { acmeThumbprint: 'another' })
    await apply(undefined)
    const { url, bytes, headers } = await held
    assert.deepEqual([url, bytes, proxy.loads], ['/api', 3, 2])
    assert.deepEqual([headers['x-forwarded-for'], headers['x-forwarded-proto']], ['127.0.0.1', 'https'])
  })

  it('outlast a restart of the daemon, and the next one wakes it', async () => {
    const held = proxy.status('plain.test')
    await awaitHeld()
    socket.close()
    startDaemon()
    proxy.configurator = proxy.newConfigurator()
    await apply('asleep')
    await awaitHeld()
    await apply(undefined)
    assert.deepEqual([await held, woken], [200, ['web']])
  })

  it('get the reason when it cannot wake, or not in time', async () => {
    const late = proxy.request('plain.test')
    await awaitHeld()
    await clock.advance(heldForMs)
    assert.match((await late).body, /^503: The service has not started within 60 seconds/)
    const held = proxy.request('plain.test')
    await awaitHeld()
    await apply('failed')
    for (const { status, body } of [await held, await proxy.request('plain.test')])
      assert.match(`${status} ${body}`, /^503 503: The service was asleep, and could not be started/)
  })
})
