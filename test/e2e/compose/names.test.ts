import { strict as assert } from 'node:assert'
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs, startSwarm, tasks } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { quickService } from '../../support/sources/lab-forge.js'

/** A web server on the given address, which answers with its client's address. */
const serveOn = (address: string): string[] => [
  'sh',
  '-c',
  `mkdir -p /www/cgi-bin; printf '#!/bin/sh\\necho; echo $$REMOTE_ADDR' >/www/cgi-bin/who; chmod +x /www/cgi-bin/who
   exec httpd -f -h /www -p ${address}:80`,
]
const onFirstHost = (more: object = {}) => ({
  deploy: { update_config: { monitor: '1ms' }, placement: { constraints: ['node.role==manager'] }, ...more },
})

describe('the names and addresses of a deployed stack', function () {
  this.timeout(180_000)
  let lab: Lab
  let host: LabHost

  const services = (version: string) => ({
    web: quickService({
      command: serveOn('$$(hostname -i)'),
      ports: ['8080:80', { target: 80, published: 8081, mode: 'host' }, '5000:5000/udp', '5001:5001/udp'],
      'x-http': 'web.test=80 https=off',
      healthcheck: { test: 'wget -qO- http://web/cgi-bin/who', interval: '1s' },
      ...onFirstHost(),
    }),
    vpn: quickService({
      environment: { VERSION: version },
      ipc: 'shareable',
      ports: ['8082:80'],
      healthcheck: { test: 'true', interval: '1s' },
      ...onFirstHost({ restart_policy: { delay: '1ms' } }),
    }),
    app: quickService({
      command: serveOn('0.0.0.0'),
      network_mode: 'service:vpn',
      pid: 'service:vpn',
      ipc: 'service:vpn',
      restart: 'no',
      depends_on: { vpn: { condition: 'service_healthy' } },
      ...onFirstHost(),
    }),
  })
  async function deploy(version: string): Promise<string> {
    const file = join(lab.folder, 'compose.yml')
    writeFileSync(file, JSON.stringify({ services: services(version) }))
    const { code, stdout, stderr } = await host.trySkep('deploy', '-f', file, 'shop')
    assert.equal(code, 0, stdout + stderr)
    return stdout + stderr
  }
  const inside = (name: string, line: string): Promise<string> =>
    host.skep('service', 'exec', `shop_${name}`, 'sh', '-c', line)
  async function inspect(name: string): Promise<ContainerInspectResponse> {
    const [task] = await converged(host, `shop_${name}`, 1)
    return host.getJson(`/containers/${task?.Status.ContainerStatus?.ContainerID}/json`)
  }
  /** The address under which a program sees the second host. */
  const askFromOutside = (port: number, ...flags: string[]): Promise<string> =>
    eventually(`port ${port} answers`, async () => {
      const url = `http://${host.ipv4}:${port}/cgi-bin/who`
      const { code, stdout } = await lab.host(2).run('curl', ['-fsm', '2', '--noproxy', '*', ...flags, url])
      return code === 0 && stdout.trim()
    })
  async function assertJoined(): Promise<void> {
    const line = 'for kind in net pid ipc; do readlink /proc/self/ns/$kind; done; hostname'
    assert.equal(await inside('app', line), await inside('vpn', line))
    assert.equal(await askFromOutside(8082), lab.host(2).ipv4)
  }
  async function replaceOwner(act: () => Promise<unknown>): Promise<void> {
    const [old] = await converged(host, 'shop_app', 1)
    await act()
    await eventually('app is replaced', async () => (await converged(host, 'shop_app', 1))[0]?.ID !== old?.ID)
    await converged(host, 'shop_vpn', 1)
    await assertJoined()
  }

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    host = lab.host(1)
    assert.doesNotMatch(await deploy('1'), /Ignoring/)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => lab?.close())

  it("leads ports and routes to a program that listens on its host name, with the client's address", async () => {
    for (const port of [8080, 8081]) assert.equal(await askFromOutside(port), lab.host(2).ipv4)
    await askFromOutside(80, '-H', 'Host: web.test')
    const throughOther = ['-fsm', '5', '--noproxy', '*', `http://${lab.host(2).ipv4}:8080/cgi-bin/who`]
    assert.equal((await host.runOk('curl', throughOther)).trim(), host.ipv4)
  })

  it('lists only the network on which other containers reach a task, and resolves its name there', async () => {
    assert.deepEqual(Object.keys((await inspect('web')).NetworkSettings?.Networks ?? {}), ['shop_default'])
    await inside('app', 'wget -qO- http://shop-web-1/cgi-bin/who')
    await inside('web', 'wget -qO- http://vpn/cgi-bin/who')
  })

  it('leads datagrams to a program on its own address, and to one on all addresses that starts late', async () => {
    const { State: state, NetworkSettings: settings } = await inspect('web')
    const own = settings?.Networks?.['shop_default']?.IPAddress ?? ''
    const sockets: Socket[] = []
    try {
      for (const [address, port] of [
        [own, 5000],
        ['0.0.0.0', 5001],
      ] as const) {
        const [client, server] = [createSocket('udp4'), createSocket('udp4')]
        sockets.push(client, server)
        const answers: string[] = []
        const bind = { address: lab.host(2).ipv4, port: 0 }
        client.bind({ fd: inNetns(lab.host(2).netns, () => openSocket({ protocol: 'udp', family: 4, bind })) })
        client.on('message', (data) => answers.push(String(data))).connect(port, host.ipv4)
        await once(client, 'connect')
        const refused = once(client, 'error')
        client.send('too early')
        await refused
        client.on('error', () => undefined)
        const open = () => openSocket({ protocol: 'udp', family: 4, bind: { address, port } })
        server.on('message', (_data, from) => server.send(from.address, from.port, from.address))
        server.bind({ fd: inNetns(`/proc/${state?.Pid}/ns/net`, open) })
        const seen = await eventually(`${address} answers`, () => {
          client.send('again')
          return answers[0]
        })
        assert.equal(seen, lab.host(2).ipv4)
      }
    } finally {
      for (const socket of sockets) socket.close()
    }
  })

  it("runs a service in another one's namespaces, through an update and a crash of that one", async () => {
    await assertJoined()
    await replaceOwner(() => deploy('2'))
    await replaceOwner(async () => host.docker('kill', (await inspect('vpn')).Id ?? ''))
    assert.equal((await tasks(host, 'shop_app')).length, 3)
  })
})
