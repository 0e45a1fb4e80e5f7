import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { inNetns } from '#engine/kernel/netns.js'
import { clientsHeldForMs } from '#model/services/readiness.js'
import { systemClock } from '#sys/system-clock.js'
import { ask } from '../e2e/networks/network-support.js'
import { eventually } from '../support/eventually.js'
import { Mesh } from '../support/networks/mesh.js'

/** How many first packets of connections a namespace has tried to send again (proc_net_tcp: SYN_SENT, and its retransmits). */
function countRetrying(netns: string): number {
  const text = inNetns(netns, () =>
    ['tcp', 'tcp6'].map((one) => readFileSync(`/proc/thread-self/net/${one}`, 'latin1')),
  )
  return text.join('').match(/ 02 \w+:\w+ \w+:\w+ 0*[1-9A-F]/g)?.length ?? 0
}

describe('clients of a service between its last task and the next', function () {
  this.timeout(120_000)
  let mesh: Mesh
  let shell: string
  /** The timers that end holds. They run only when the test says so. */
  let holds: (() => void)[]

  beforeEach(async () => {
    mesh = new Mesh({ holdsClients: true })
    holds = []
    mesh.nodes[0].clock = {
      nowMs: () => systemClock.nowMs(),
      monotonicMs: () => systemClock.monotonicMs(),
      setTimer(delayMs, callback) {
        if (delayMs !== clientsHeldForMs) return systemClock.setTimer(delayMs, callback)
        holds.push(callback)
        return { cancel: () => void (holds = holds.filter((one) => one !== callback)) }
      },
    }
    await mesh.start()
    await mesh.task()
    shell = await mesh.shell()
  })
  afterEach(() => mesh.close())

  const askAll = (): Promise<string[]> =>
    Promise.all([
      ask(mesh.outside, '10.77.0.1', 8080, '/', 60_000),
      ask(mesh.outside, 'fd77::1', 8080, '/', 60_000),
      ask(shell, '10.0.1.2', 80, '/', 60_000),
      ask(shell, 'fd00:2::2', 80, '/', 60_000),
    ])
  const stopTask = (): Promise<void> => mesh.both('incremental', mesh.placesOf('web', 2, 10, { serving: false }))

  it('wait at its published port and its virtual IP, and keep their addresses', async () => {
    await stopTask()
    const answers = askAll()
    await eventually('all clients try again', () => countRetrying(mesh.outside) + countRetrying(shell) === 4)
    await mesh.both('incremental', mesh.placesOf('next', 2, 11, { serving: false }))
    await mesh.task('next', 1, 11)
    await mesh.both('incremental', mesh.placesOf('next', 2, 11))
    const clients = ['10.77.0.200', 'fd77::c8', '10.0.1.20', 'fd00:2::20']
    assert.deepEqual(
      await answers,
      clients.map((address) => `next asked by ${address}`),
    )
    assert.equal(holds.length, 0)
  })

  it('are refused once the time is over', async () => {
    await stopTask()
    assert.equal(holds.length, 2)
    for (const end of holds) end()
    for (const answer of await askAll()) assert.match(answer, /ECONNREFUSED/)
  })

  it('reach a task that listens only on IPv4 over IPv6, and the next one directly if it has IPv6', async () => {
    const askByIpv6 = (): Promise<string> => ask(mesh.outside, 'fd77::1', 8080, '/', 60_000)
    await mesh.both('incremental', mesh.placesOf('web', 2, 10, { listening: { ports: [80], ipv4Only: [80] } }))
    assert.match(await askByIpv6(), /^web asked by 10\./)
    assert.equal(await ask(mesh.outside, '10.77.0.1', 8080), 'web asked by 10.77.0.200')
    await stopTask()
    const answer = askByIpv6()
    await eventually('the client tries again', () => countRetrying(mesh.outside) === 1)
    await mesh.both('incremental', mesh.placesOf('web', 2, 10))
    assert.equal(await answer, 'web asked by fd77::c8')
    assert.deepEqual(mesh.nodes[0].tables.refusedPorts(), [])
  })
})
