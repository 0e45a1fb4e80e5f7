import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createServer } from 'node:net'
import type { HealthWitness } from '#agent/http/proxy-state.js'
import { healthPath } from '#model/http/http-route.js'
import { eventually } from '#test/support/eventually.js'
import { LoopbackProxy } from '#test/support/http/loopback-proxy.js'
import { asRoot, withPrograms } from '#test/support/skip.js'

withPrograms(asRoot(describe), 'haproxy')("the health path's probes of other nodes", function () {
  this.timeout(120_000)
  let proxy: LoopbackProxy
  let connections = 0

  async function listen({ address, port }: HealthWitness): Promise<() => void> {
    const server = createServer((socket) => socket.on('error', () => undefined).resume())
    server.on('connection', () => connections++)
    await once(server.listen(port, address), 'listening')
    proxy.scope.defer(() => server.close())
    return () => server.close()
  }
  /** To a probe, a discard port that never answers is the same as a lost packet. */
  const silence = ({ address }: HealthWitness): Promise<() => void> => listen({ address, port: 9 })
  const health = async (): Promise<string> => {
    const { status, body } = await proxy.request(`any.test${healthPath}`)
    return `${status} ${body.trim()}`
  }
  const becomes = (wanted: string) =>
    eventually(`the health path says ${wanted}`, async () => (await health()) === wanted)

  /** Other runs of this test have other ports, and so other addresses. */
  function witnessAt(n: number): HealthWitness {
    const { httpPort } = proxy.state.settings
    return { address: `127.${httpPort >> 8}.${httpPort & 255}.${n}`, port: proxy.taskPort }
  }

  beforeEach(async () => {
    proxy = await LoopbackProxy.create()
  })
  afterEach(() => proxy.close())

  it('fail only while no witness answers, and recover without the daemon', async () => {
    const task = await proxy.startTask('one')
    const [first, second, behindFirewall] = [witnessAt(1), witnessAt(2), witnessAt(3)]
    await proxy.serve('a.test=PORT https=off', [task], { witnesses: [first] })
    // Its program is dead, and its kernel refuses.
    await becomes('200 ok')
    const heal = await silence(first)
    await becomes('503 cut off')
    assert.equal(await proxy.status('a.test'), 200)
    heal()
    await becomes('200 ok')

    await silence(first)
    await proxy.apply({ witnesses: [first, second] })
    await becomes('200 ok')
    await silence(second)
    await becomes('503 cut off')

    await listen(behindFirewall)
    await silence(behindFirewall)
    await proxy.apply({ witnesses: [behindFirewall] })
    await becomes('200 ok')

    await proxy.apply({ witnesses: [], isUnplugged: true })
    assert.equal(await health(), '503 cut off')
    await proxy.apply({ isUnplugged: false })
    assert.equal(await health(), '200 ok')
    assert.equal(proxy.loads, 1)
  })

  it('are shared by the requests that arrive meanwhile, which all get the result', async () => {
    await silence(witnessAt(1))
    await proxy.serve('a.test=PORT https=off', [await proxy.startTask('one')], { witnesses: [witnessAt(1)] })
    connections = 0
    const answers = await Promise.all(Array.from({ length: 40 }, health))
    assert.deepEqual(new Set(answers), new Set(['503 cut off']))
    assert.ok(connections < answers.length, `${connections} probes`)
  })
})
