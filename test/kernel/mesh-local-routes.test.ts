import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { listMeshPorts } from '#daemon/doctor/served-ports.js'
import { Links } from '#engine/kernel/link.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import { localRouteMark } from '#agent/network/ingress/ingress-ruleset.js'
import { ingressDevice } from '#engine/network/firewall/ingress-marks.js'
import { ask } from '../e2e/networks/network-support.js'
import { Mesh } from '../support/networks/mesh.js'

/** This many requests with several packets each are more than devices send by themselves. */
const asked = 12

describe('published ports on the node of the task', function () {
  this.timeout(60_000)
  let mesh: Mesh

  beforeEach(async () => {
    mesh = new Mesh()
    await mesh.start()
  })
  afterEach(() => mesh.close())

  const run = (netns: string, ...command: string[]): string =>
    execFileSync('nsenter', [`--net=${netns}`, ...command], { encoding: 'utf8' })
  /** The packets that the ingress network on the second node received and sent. */
  const byIngress = (): number => {
    const line = inNetns(mesh.nodes[1].hostNetns, () => readFileSync('/proc/thread-self/net/dev', 'utf8'))
      .split('\n')
      .find((one) => one.trim().startsWith(ingressDevice))
    const fields = line?.trim().split(/[\s:]+/) ?? []
    return Number(fields[2]) + Number(fields[10])
  }
  const listLocalRoutes = (): string[] => {
    using links = inNetns(mesh.nodes[1].hostNetns, () => Links.open())
    return links
      .routes()
      .filter(({ table }) => table === localRouteMark)
      .map(({ destination }) => destination)
  }
  const askFrom = (source: string, address: string, port: number): Promise<string> =>
    new Promise((resolve) => {
      const socket = new Socket({
        fd: inNetns(mesh.outside, () => openSocket({ protocol: 'tcp', family: 4, bind: { address: source, port: 0 } })),
      })
      mesh.closers.push({ close: () => socket.destroy() })
      socket.setTimeout(60_000, () => resolve('no answer in time'))
      socket.on('error', (thrown) => resolve(thrown.message)).on('data', (chunk) => resolve(chunk.toString()))
      socket.connect(port, address, () => socket.write('?'))
    })

  it('lead to it by its own bridge as long as it has one', async () => {
    const [, two] = mesh.nodes
    await mesh.task()
    assert.deepEqual(listLocalRoutes(), ['10.0.0.10/32'])
    const before = byIngress()
    for (let n = 0; n < asked; n++) assert.equal(await ask(mesh.outside, '10.77.0.2', 8080), 'web asked by 10.77.0.200')
    assert(byIngress() < before + asked)
    for (let n = 0; n < asked; n++)
      assert.equal(
        await ask(two.hostNetns, '10.77.0.2', 8080),
        'web asked by 10.77.0.2',
        'the host itself goes the usual way',
      )
    assert(byIngress() > before + 4 * asked)
    await two.controller?.disconnect('web', 'skep_gwbridge')
    assert.deepEqual(listLocalRoutes(), [])
  })

  it('are closed by a rule in DOCKER-USER, as those of other nodes are', async () => {
    await mesh.task()
    const rule = 'DOCKER-USER -p tcp -m conntrack --ctorigdstport 8080 --ctdir ORIGINAL -j REJECT'.split(' ')
    for (const [at, { hostNetns, controller, tables }] of mesh.nodes.entries()) {
      const address = `10.77.0.${at + 1}`
      assert.equal(await ask(mesh.outside, address, 8080), 'web asked by 10.77.0.200')
      run(hostNetns, 'iptables', '-I', ...rule)
      assert.match(await askFrom('10.77.0.200', address, 8080), /ECONNREFUSED/)
      controller?.firewall.others.changed()
      await controller?.firewall.others.catchUp()
      const { gaps = [] } = controller?.examineFirewall(() => listMeshPorts(tables)) ?? {}
      assert.deepEqual(
        gaps.map(({ open, cause }) => `${open.hostIp} ${open.port} ${cause}`),
        [':: 8080 other-family'],
      )
      // The first connection may not have ended yet.
      run(hostNetns, 'iptables', '-D', ...rule)
    }
  })

  it('answer clients whose address is one of the networks of the task', async () => {
    const [, two] = mesh.nodes
    await mesh.task()
    // 10.0.1.0/24 is one of the task's networks.
    run(mesh.outside, 'ip', 'addr', 'add', '10.0.1.50/32', 'dev', 'eth0')
    run(two.hostNetns, 'ip', 'route', 'add', '10.0.1.50/32', 'dev', 'eth0')
    const before = byIngress()
    for (let n = 0; n < asked; n++)
      assert.equal(await askFrom('10.0.1.50', '10.77.0.2', 8080), 'web asked by 10.0.1.50')
    assert(byIngress() < before + asked)
  })

  it('lose the routes of removed tasks, including those of an earlier daemon', async () => {
    const [, two] = mesh.nodes
    await mesh.task()
    await two.controller?.removeSandbox('web')
    assert.deepEqual(listLocalRoutes(), [])
    await mesh.task()
    assert.deepEqual(listLocalRoutes(), ['10.0.0.10/32'])
    two.stop()
    await two.start([])
    assert.deepEqual(listLocalRoutes(), ['10.0.0.10/32'], 'nothing changes before the managers have sent their tables')
    await two.apply('complete', mesh.rows())
    assert.deepEqual(listLocalRoutes(), [])
    await two.cluster?.end()
    assert.doesNotMatch(run(two.hostNetns, 'ip', 'rule'), /^89:/m)
  })
})
