import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { allWell } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { runEarlier } from '../../support/releases/run-earlier.js'
import { skipBecause } from '../../support/skip.js'
import { ask, loadNetworkImages } from './network-support.js'

describe('private ports, while a swarm is upgraded from 0.6.0', function () {
  this.timeout(180_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost

  before(async function () {
    if (!isInHistory('0.6.0')) skipBecause(this, 'the upgrade from 0.6.0 needs the git history: git fetch --unshallow')
    this.timeout(600_000)
    lab = await startSwarm({ hosts: 2, managers: 1, daemon: await earlierDaemon('0.6.0') })
    ;[manager, worker] = [lab.host(1), lab.host(2)]
    await loadNetworkImages(lab)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const writeFile = (name: string, service: object): string => {
    const path = join(lab.folder, `${name}.yml`)
    writeFileSync(
      path,
      JSON.stringify({ services: { web: { image: 'asked:1', stop_grace_period: '0s', ...service } } }),
    )
    return path
  }
  /** The task runs on the worker. */
  const deployWords = (first: string, ...flags: string[]): string[] => {
    const file = writeFile('db', {
      deploy: { placement: { constraints: ['node.role==worker'] } },
      ports: [
        first,
        '0.0.0.0:443:80',
        '127.0.0.1:5432:80',
        { published: 5433, target: 80, host_ip: '127.0.0.1', proxy_protocol: 'v2' },
        { published: 9000, target: 80, allow: [lab.outside.ipv4] },
        { published: 9001, target: 80, mode: 'host', allow: [lab.outside.ipv4] },
      ],
    })
    return ['stack', 'deploy', '--resolve-image=never', ...flags, '-c', file, 'db']
  }
  /** Returns what the command has said. */
  const deploy = async (first: string, ...flags: string[]): Promise<string> => {
    const { code, stdout, stderr } = await manager.trySkep(...deployWords(first, ...flags))
    assert(code === 0 || flags.includes('--plan'), stdout + stderr)
    return stdout + stderr
  }
  /** Waits until exactly these ports of a host answer: on its loopback, and from outside in each family. */
  const reaches = (host: LabHost, loopback: number[], ipv4: number[], ipv6: number[]): Promise<unknown> =>
    eventually(`the ports of ${host.name}`, async () => {
      const scan = async (netns: string, address: string): Promise<number[]> => {
        const ports = [5432, 7000, 8080, 9000, 9001]
        const answers = await Promise.all(ports.map((port) => ask(netns, address, port, undefined, 500)))
        return ports.filter((_, at) => answers[at]?.includes('asked by'))
      }
      const { netns } = lab.outside
      const found = await Promise.all([scan(host.netns, '127.0.0.1'), scan(netns, host.ipv4), scan(netns, host.ipv6)])
      assert.deepEqual(found, [loopback, ipv4, ipv6])
      return true
    })
  /** The port at `0.0.0.0` is a public site, in IPv4 only. */
  const servesSite = (host: LabHost): Promise<unknown> =>
    eventually(`the site on ${host.name}`, async () => {
      const answers = (address: string): Promise<string> => ask(lab.outside.netns, address, 443, undefined, 500)
      const found = await Promise.all([host.ipv4, host.ipv6].map(answers))
      assert.deepEqual(
        found.map((text) => text.includes('asked by')),
        [true, false],
      )
      return true
    })
  const assertPortsAsDeployed = async (): Promise<void> => {
    await reaches(manager, [5432, 8080], [8080, 9000], [8080])
    await reaches(worker, [5432, 8080], [8080, 9000, 9001], [8080])
    for (const host of lab.hosts) await servesSite(host)
  }

  it('open under the older leader', async () => {
    assert.doesNotMatch(await runEarlier('0.6.0', manager, ...deployWords('8080:80', '--detach=false')), /is closed/)
    await assertPortsAsDeployed()
  })

  it('stay as they are through the upgrade of each node', async () => {
    for (const host of [manager, worker]) {
      await host.upgrade()
      await allWell(manager, 60_000)
      await assertPortsAsDeployed()
    }
    assert.match(await manager.skep('service', 'inspect', 'db_web'), /"skep.ingress.proxy-protocol.5433": "v2"/)
  })

  it('are the same to this command', async () => {
    assert.match(await deploy('8080:80', '--plan'), /^network default: encrypted: true\nPlan /)
  })

  it('can still be added by the earlier command', async () => {
    await runEarlier('0.6.0', manager, 'service', 'update', '-d', '--publish-add', '127.0.0.1:7000:80', 'db_web')
    await reaches(manager, [5432, 7000, 8080], [8080, 9000], [8080])
    await deploy('8080:80', '--detach=false')
    await assertPortsAsDeployed()
  })

  it("stay private through Docker's client", async () => {
    await manager.docker('service', 'update', '-d', '--force', '--publish-add', '7000:80', 'db_web')
    await reaches(worker, [5432, 7000, 8080], [7000, 8080, 9000, 9001], [7000, 8080])
    assert.match(await manager.skep('service', 'ps', 'db_web'), new RegExp(`9001->80/tcp allow=${lab.outside.ipv4}/32`))
    assert.match(await manager.skep('network', 'trace', 'db_web'), /127\.0\.0\.1:5432\/tcp .* yes/)
  })

  it('close a public port when its file gives it an address', async () => {
    assert.match(await deploy('127.0.0.1:8080:80', '--plan'), /The port closes, except at 127\.0\.0\.1/)
    await deploy('127.0.0.1:8080:80', '--detach=false')
    await reaches(manager, [5432, 8080], [9000], [])
    assert.doesNotMatch((await manager.trySkep('doctor')).stdout, /db_web/)
  })

  it('stay private when a stack replaces a Compose project', async () => {
    const file = writeFile('notes', { ports: ['127.0.0.1:7000:80'] })
    await manager.skep('compose', '-p', 'notes', '-f', file, 'up', '-d')
    await manager.skep('stack', 'deploy', '--resolve-image=never', '-c', file, 'notes')
    for (const host of lab.hosts) await reaches(host, [5432, 7000, 8080], host === worker ? [9000, 9001] : [9000], [])
  })
})
