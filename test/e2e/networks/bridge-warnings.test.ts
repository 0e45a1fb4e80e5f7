import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { startSwarm } from '../../lab/swarm.js'

const option = 'com.docker.network.bridge.gateway_mode_ipv4'
const routed = ['-o', `${option}=routed`]

/** The networks of which a successful command warns. */
async function warnedOf(command: Promise<Outcome>): Promise<string[]> {
  const { code, stderr } = await command
  assert.equal(code, 0, stderr)
  return [...stderr.matchAll(/network (\S+): gateway_mode_ipv4=routed .* opens a port of the host/g)].map(
    ([, name = '']) => name,
  )
}

describe('a bridge with the gateway mode routed', function () {
  this.timeout(120_000)
  let lab: Lab
  let host: LabHost

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    await host.docker('network', 'create', ...routed, 'direct')
  })
  after(async () => {
    await lab?.close()
  })

  it('gets a warning at its creation, also if the option is from a configuration network', async () => {
    await host.docker('network', 'create', '--config-only', ...routed, 'template')
    assert.deepEqual(await warnedOf(host.trySkep('network', 'create', '--config-from', 'template', 'copy')), ['copy'])
  })

  it('gets a warning in docker info', async () => {
    assert.ok((await warnedOf(host.tryDocker('info'))).includes('direct'))
  })

  it('gets a warning in both clients for a container that publishes a port, and for no other', async () => {
    const create = (...flags: string[]): string[] => ['create', '--network', 'direct', ...flags, 'busybox', 'true']
    assert.deepEqual(await warnedOf(host.tryDocker(...create('-p', '8080:80'))), ['direct'])
    assert.deepEqual(await warnedOf(host.trySkep(...create('-P', '--expose', '80'))), ['direct'])
    assert.deepEqual(await warnedOf(host.tryDocker(...create())), [])
  })

  it('gets a warning when a container with a published port is connected', async () => {
    const id = await host.docker('create', '-p', '8080:80', 'busybox', 'true')
    assert.deepEqual(await warnedOf(host.trySkep('network', 'connect', 'direct', id)), ['direct'])
  })

  it('gets warnings in Compose, for the network and for each container', async () => {
    const file = join(lab.folder, 'compose.yml')
    const services = { web: { image: 'busybox', command: ['true'], ports: ['8081:80'] } }
    writeFileSync(
      file,
      JSON.stringify({ services, networks: { default: { name: 'shop', driver_opts: { [option]: 'routed' } } } }),
    )
    const compose = (...args: string[]): Promise<Outcome> => host.trySkep('compose', '-p', 'shop', '-f', file, ...args)
    assert.deepEqual(await warnedOf(compose('create')), ['shop', 'shop'])
    assert.deepEqual(await warnedOf(compose('run', '--rm', '-T', '--service-ports', 'web')), ['shop'])
  })

  it('gets warnings in a swarm, for the network and for a service with a port in host mode', async () => {
    assert.deepEqual(
      await warnedOf(host.trySkep('network', 'create', '-d', 'bridge', '--scope', 'swarm', ...routed, 'wide')),
      ['wide'],
    )
    const flags = ['-d', '--no-resolve-image', '--replicas', '0', '--network', 'wide', '-p', 'target=80,mode=host']
    assert.deepEqual(await warnedOf(host.tryDocker('service', 'create', ...flags, 'busybox')), ['wide'])
  })
})
