import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import { programsFolder } from '../../lab/lab-paths.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { AddressPlugin } from '../../support/networks/address-plugin.js'
import { eventually } from '../../support/eventually.js'
import { PluginServer } from '../../support/engine/plugin-server.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'

/** Runs a daemon whose directory for plugins is `$0`, which the machine's other daemons do not see. */
const withPlugins = 'mount -t tmpfs run /run && mkdir /run/docker && ln -s "$0" /run/docker/plugins && exec "$@"'

describe('an IPAM plugin in a swarm of three hosts', function () {
  this.timeout(120_000)
  const plugin = new AddressPlugin()
  let crashes = false
  let server: PluginServer
  let lab: Lab

  before(async () => {
    server = new PluginServer(
      ['IpamDriver'],
      (method, body, response) => (crashes ? void response.destroy() : plugin.answer(method, body)),
      'numbers',
    )
    await server.listen()
    const skepd = [process.execPath, join(programsFolder, 'skepd')]
    const daemon = ['unshare', '--mount', 'sh', '-c', withPlugins, join(server.folder, 'sockets'), ...skepd]
    lab = await startSwarm({ hosts: 3, managers: 3, heartbeat: '1s', daemon })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    await lab?.close()
    server[Symbol.dispose]()
  })

  /** The virtual IP of a service, then the addresses of its running tasks. */
  async function addressesOf(host: LabHost, service: string): Promise<string[]> {
    const tasks = await host.docker('service', 'ps', '-q', '-f', 'desired-state=running', service)
    const ofTask = '{{if eq .Status.State "running"}}{{range .NetworksAttachments}}{{.Addresses}}{{end}}{{end}}'
    const text = [
      await host.docker('service', 'inspect', '-f', '{{.Endpoint.VirtualIPs}}', service),
      await host.docker('inspect', '--type', 'task', '-f', ofTask, ...tasks.split('\n')),
    ].join()
    return text.match(/10\.88\.0\.\d+/g) ?? []
  }

  it('gives the addresses of tasks, virtual IPs and containers under two leaders, and gets all back', async () => {
    const [first, second, third] = [lab.host(1), lab.host(2), lab.host(3)]
    const unknown = await second.tryDocker('network', 'create', '-d', 'overlay', '--ipam-driver', 'none', 'lan')
    assert.match(unknown.stderr, /error during lookup of plugin none: no manager has an IPAM driver of that name/)
    await first.docker('node', 'update', '--availability', 'drain', first.name)
    const ipam = ['--ipam-driver', 'numbers', '--ipam-opt', 'site=north']
    await second.docker('network', 'create', '-d', 'overlay', '--attachable', ...ipam, 'lan')
    const service = ['--no-resolve-image', '--network', 'lan', '--stop-grace-period', '0s', '--replicas', '2']
    await second.docker('service', 'create', '-d', '--name', 'web', ...service, 'web:1')
    await eventually('both tasks run', async () => (await addressesOf(second, 'web')).length === 3)
    assert.deepEqual((await addressesOf(second, 'web')).sort(), ['10.88.0.5', '10.88.0.6', '10.88.0.7'])
    assert.deepEqual(JSON.parse(await third.docker('network', 'inspect', '-f', '{{json .IPAM}}', 'lan')), {
      Driver: 'numbers',
      Options: { site: 'north' },
      Config: [{ Subnet: '10.88.0.0/24', Gateway: '10.88.0.4' }],
    })
    assert.deepEqual(server.calls.find(({ method }) => method === 'IpamDriver.RequestPool')?.body, {
      AddressSpace: 'far',
      Pool: '',
      SubPool: '',
      Options: { site: 'north' },
      V6: false,
    })
    const reach =
      'for to in web 10.88.0.6 10.88.0.7; do until timeout 2 wget -q -O /dev/null $to; do :; done; done; hostname -i'
    const fixed = ['--network', 'lan', '--ip', '10.88.0.99']
    assert.equal(await third.docker('run', '--rm', ...fixed, 'busybox', 'sh', '-c', reach), '10.88.0.99')
    assert.ok(plugin.given().includes('10.88.0.99'))

    crashes = true
    await second.docker('service', 'scale', '-d', 'web=3')
    await eventually('the task says why it waits', async () =>
      /IPAM plugin numbers on the leading manager: .*did it crash/.test(
        await second.docker('service', 'ps', '--no-trunc', 'web'),
      ),
    )
    await first.kill9()
    crashes = false
    await eventually(
      'the next leader has an address for it',
      async () => (await addressesOf(second, 'web').catch((): string[] => [])).includes('10.88.0.8'),
      { timeoutMs: 60_000 },
    )

    await second.docker('service', 'rm', 'web')
    await second.docker('network', 'rm', 'lan')
    await eventually('the plugin has all back', () => plugin.given().length === 0, { timeoutMs: 60_000 })
    const released = server.calls.filter(({ method }) => method === 'IpamDriver.ReleaseAddress')
    assert.deepEqual(
      released.map(({ body }) => body['Address']).sort(),
      [4, 5, 6, 7, 8, 99].map((last) => `10.88.0.${last}`),
    )
  })
})
