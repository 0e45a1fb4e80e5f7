import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { startLabRegistry, type LabRegistry } from '../../support/registries/lab-registry.js'
import { converged, printLogs, startSwarm, tasks } from '../../lab/swarm.js'

const fileBytes = 8e6

describe('images that nodes get from each other', function () {
  let lab: Lab
  let registry: LabRegistry
  let manager: LabHost
  let first: LabHost
  let second: LabHost

  /** Builds an image with a file of random bytes. Returns its id. */
  async function build(host: LabHost, name: string): Promise<string> {
    const folder = join(lab.folder, randomBytes(4).toString('hex'))
    mkdirSync(folder)
    writeFileSync(join(folder, 'data'), randomBytes(fileBytes))
    writeFileSync(join(folder, 'Dockerfile'), 'FROM busybox\nCOPY data /data\n')
    await host.skep('build', '-q', '-t', name, folder)
    return host.docker('image', 'inspect', '-f', '{{.Id}}', name)
  }

  /** Without a restart, so that a task that fails to get its image fails the test. */
  async function createService(Name: string, ContainerSpec: object, Constraints: string[]): Promise<void> {
    const { status, body } = await manager.api('POST', '/v1.48/services/create', {
      Name,
      Mode: { Global: {} },
      TaskTemplate: {
        ContainerSpec: { Command: ['sleep', '1000'], StopGracePeriod: 0, ...ContainerSpec },
        Placement: { Constraints },
        RestartPolicy: { Condition: 'none' },
      },
    })
    assert.equal(status, 201, body)
  }
  const on = (host: LabHost): string[] => [`node.hostname==${host.name}`]

  before(async () => {
    const flags = ['--insecure-registry', '10.77.0.0/24']
    lab = await startSwarm({ hosts: 3, managers: 1, flags })
    ;[manager, first, second] = [lab.host(1), lab.host(2), lab.host(3)]
    registry = await startLabRegistry(lab.outside, join(lab.folder, 'registry'))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 20)
  })
  after(async () => {
    registry?.stop()
    await lab?.close()
  })

  it('leave a registry once, and still arrive when it is down and the leader has restarted', async () => {
    const name = `${registry.address}/app:1`
    await build(manager, name)
    const digest = /digest: (sha256:\w+)/.exec(await manager.docker('push', name))?.[1]
    await manager.docker('rmi', name)
    const Image = `${name}@${digest}`
    await createService('pulled', { Image }, ['node.role==worker'])
    await converged(manager, 'pulled', 2)
    await eventually('the registry has logged its answers', () => registry.sentBytes() > fileBytes)
    assert.ok(registry.sentBytes() < 2 * fileBytes, `the registry sent ${registry.sentBytes()} bytes`)
    registry.stop()
    await manager.restart()
    await eventually('the manager leads', async () => (await manager.api('GET', '/nodes')).status === 200)
    await createService('moved', { Image }, on(manager))
    await converged(manager, 'moved', 1)
  })

  it('come from the next node when the source is killed in the middle, and show their progress', async () => {
    const name = `${registry.address}/never-pushed:1`
    const id = await build(first, name)
    const archive = join(lab.folder, 'built.tar')
    await first.docker('save', '-o', archive, name)
    await second.docker('load', '-q', '-i', archive)
    const tc = (host: LabHost, line: string): Promise<string> => host.runOk('tc', line.split(' '))
    const sentBytes = async (host: LabHost): Promise<number> =>
      Number(/Sent (\d+)/.exec(await tc(host, '-s qdisc show dev eth0'))?.[1])
    const holders = [first, second]
    for (const host of holders) await tc(host, 'qdisc add dev eth0 root tbf rate 4mbit burst 32k latency 100ms')
    await createService('built', { Image: id }, on(manager))
    const showsProgress = async (): Promise<boolean> => {
      const [task] = await tasks(manager, 'built')
      return /^pulling the image: 1 of 2 layers, [\d.]+.B received$/.test(task?.Status.Message ?? '')
    }
    await eventually('the task shows its progress', showsProgress, { timeoutMs: 30_000 })
    const source = (await sentBytes(first)) > (await sentBytes(second)) ? first : second
    await source.kill9()
    assert.ok((await sentBytes(source)) < fileBytes, 'the layer was on its way')
    for (const host of holders) await tc(host, 'qdisc del dev eth0 root')
    await converged(manager, 'built', 1)
    assert.match(readFileSync(manager.logPath, 'utf8'), new RegExp(`"node":"${source.name}".*cannot get a blob`))
    await source.restart()
  })
})
