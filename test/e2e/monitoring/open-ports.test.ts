import { strict as assert } from 'node:assert'
import { readListeners } from '#engine/kernel/listening-sockets.js'
import { inNetns } from '#engine/kernel/netns.js'
import type { OpenPortsReport } from '#model/monitoring/open-ports.js'
import { withPort, type LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { allPorts, scanTcp } from '../../lab/port-scan.js'
import { joinSwarm, startLab } from '../../lab/swarm.js'
import { askAs } from '../../support/api/user-requests.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser } from '../../support/hosts/lab-users.js'

const httpd = (port: number): string[] => ['busybox', 'httpd', '-f', '-p', String(port)]

/** Waits until the table has these rows of a node, and none else but for sockets that skepd has for a moment. */
async function assertRows(asked: LabHost, node: LabHost, expected: string[]): Promise<void> {
  await eventually(`doctor lists the ports of ${node.name}`, async () => {
    const { stdout } = await asked.trySkep('doctor', '--ports')
    const rows = stdout.split('\n').flatMap((line) => {
      const [name, ...cells] = line.split(/ {3,}/)
      return name === node.name && !line.includes('its own requests') ? cells.join(' | ') : []
    })
    assert.deepEqual(rows, expected)
    return true
  })
}

describe('doctor --ports', function () {
  this.timeout(180_000)
  this.bail(true)
  let lab: Lab
  let first: LabHost
  let second: LabHost

  before(async () => {
    lab = await startLab(2, ['--metrics-addr', ':9323', '-H', 'tcp://0.0.0.0:2375'])
    ;[first, second] = [lab.host(1), lab.host(2)]
  })
  after(() => lab?.close())

  it('lists what a host without a swarm has open, as a scan finds it', async () => {
    const run = (name: string, ...args: string[]): Promise<string> => first.skep('run', '-d', '--name', name, ...args)
    await run('site', '-p', '8080:80', '-p', '127.0.0.1:8081:80', '-p', '5353:53/udp', 'busybox', ...httpd(80))
    await run('agent', '--network', 'host', 'busybox', ...httpd(9100))
    first.spawn('busybox', ['httpd', '-f', '-p', withPort(first.ipv4, 22)], { stdio: 'ignore' }).unref()
    const onlyIpv6 =
      'require("net").createServer().listen({ host: "::", port: 25, ipv6Only: true }); process.title = "mail"'
    first.spawn(process.execPath, ['-e', onlyIpv6], { stdio: 'ignore' }).unref()
    await assertRows(first, first, [
      '10.77.0.1 | 22/tcp | program busybox | everyone',
      ':: | 25/tcp | program mail | everyone',
      '0.0.0.0 | 2375/tcp | skepd: API | everyone',
      '* | 5353/udp | container site | everyone',
      '* | 8080/tcp | container site | everyone',
      '127.0.0.1 | 8081/tcp | container site | this host',
      '* | 9100/tcp | container agent (host network) | everyone',
      '127.0.0.1 | 9323/tcp | skepd: metrics | this host',
    ])
    assert.match(await first.skep('doctor', '--ports'), /^The addresses of h1 are 10\.77\.0\.1, fd77::1\.$/m)
    const { netns, ipv4: source } = lab.outside
    assert.deepEqual((await scanTcp({ netns, source, target: first.ipv4 }, allPorts)).open, [22, 2375, 8080, 9100])
  })

  it('reads the same sockets from /proc, where one of IPv6 alone counts for both families', async () => {
    const sockets = await readListeners((act) => inNetns(first.netns, act), 'tcp')
    assert.deepEqual(
      sockets.flatMap(({ address, port }) => ([22, 25, 9100].includes(port) ? withPort(address, port) : [])).sort(),
      ['0.0.0.0:25', '0.0.0.0:9100', '10.77.0.1:22', '[::]:25', '[::]:9100'],
    )
  })

  it("lists another node's ports, with their services and allowed subnets", async () => {
    await first.skep('swarm', 'init')
    await joinSwarm(second, first)
    const create = (name: string, ...args: string[]): Promise<string> =>
      first.skep(
        'service',
        'create',
        '--detach',
        '--no-resolve-image',
        '--name',
        name,
        '--constraint',
        'node.hostname==h2',
        ...args,
      )
    const ofShop = ['--label', 'com.docker.stack.namespace=shop']
    await create(
      'shop_web',
      ...ofShop,
      '-p',
      '8000:80',
      '-p',
      'published=8001,target=80,allow=10.1.0.0/16',
      'busybox',
      ...httpd(80),
    )
    await create(
      'blog_web',
      '-p',
      'published=8002,target=80,mode=host,allow=10.2.0.0/16,allow=fd00::/8',
      'busybox',
      ...httpd(80),
    )
    await create('blog_idle', '--replicas', '0', '-p', '127.0.0.1:8003:80', '-p', '10.77.0.1:8004:80', 'busybox')
    await create('blog_agent', '--network', 'host', 'busybox', ...httpd(9100))
    await assertRows(first, second, [
      '0.0.0.0 | 2375/tcp | skepd: API | everyone',
      '0.0.0.0 | 2377/tcp | skepd: swarm management | everyone with a node certificate or join token',
      '10.77.0.2 | 7946/udp | skepd: health checks | everyone',
      '* | 8000/tcp | service shop_web | everyone',
      '* | 8001/tcp | service shop_web | 10.1.0.0/16',
      '* | 8002/tcp | service blog_web (host mode) | 10.2.0.0/16, fd00::/8',
      '127.0.0.1 | 8003/tcp | service blog_idle (no task) | this host',
      '* | 9100/tcp | service blog_agent (host network) | everyone',
      '127.0.0.1 | 9323/tcp | skepd: metrics | this host',
      '* | 51820/udp | skepd: encrypted networks | everyone with a WireGuard key',
    ])
    assert.match(await second.skep('doctor', '--ports'), /Only a manager lists the other nodes/)
  })

  it('shows a user only the ports of their stacks', async () => {
    const { text } = await askAs(await addLabUser(first, 'ann', 'deployer', ['shop']), first, 'GET /skep/v1/open-ports')
    const { Hosts, Notes } = JSON.parse(text) as OpenPortsReport
    assert.deepEqual(new Set(Hosts.flatMap(({ Ports }) => Ports.map(({ Name }) => Name))), new Set(['shop_web']))
    assert.match(Notes.join(), /Only an admin sees/)
    assert.match(await first.skep('doctor', '--ports'), /2378\/tcp +skepd: API for users +everyone with a sign-in/)
  })

  it('calls the ports of a node unknown while its daemon is away, or knows no services', async () => {
    await second.stop()
    const { code, stdout } = await first.trySkep('doctor', '--ports')
    assert.equal(code, 1)
    assert.match(stdout, /^h2 +unknown +unknown/m)
    await first.stop()
    await second.restart()
    const alone = await second.trySkep('doctor', '--ports')
    assert.equal(alone.code, 1)
    assert.match(alone.stdout, /h2 may have ports open that are not listed\. It has not heard from the managers/)
    await first.restart()
  })
})
