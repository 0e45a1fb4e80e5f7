import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { eventually } from '../support/eventually.js'
import { converged, printLogs, startSwarm } from './support.js'

describe('images that no registry has', function () {
  this.timeout(120_000)
  let lab: Lab
  let builder: LabHost
  let other: LabHost
  let folder: string

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 2 })
    ;[builder, other] = [lab.host(1), lab.host(2)]
    await builder.docker('swarm', 'update', '--dispatcher-heartbeat', '10s', '--task-history-limit', '0')
    folder = join(lab.folder, 'app')
    mkdirSync(folder)
    const dockerfile = 'FROM busybox\nCOPY version /\nSTOPSIGNAL SIGKILL\nCMD ["sleep", "1000"]\n'
    writeFileSync(join(folder, 'Dockerfile'), dockerfile)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(() => lab?.close())

  const build = (version: string): Promise<string> => {
    writeFileSync(join(folder, 'version'), version)
    return builder.skep('build', '-q', '-t', 'app:1', folder)
  }
  const taskIds = async (service: string, count: number): Promise<string[]> =>
    (await converged(builder, service, count)).map(({ ID }) => ID).sort()
  const holdersOf = async (id: string): Promise<LabHost[]> => {
    const outcomes = await Promise.all(lab.hosts.map((host) => host.api('GET', `/images/${id}/json`)))
    return lab.hosts.filter((_, at) => outcomes[at]?.status === 200)
  }
  async function waitForVersion(service: string, version: string): Promise<void> {
    for (const host of lab.hosts) {
      const isRunning = async (): Promise<boolean> => {
        const id = await host.docker('ps', '-q', '-f', `name=${service}.`)
        return (await host.docker('exec', id, 'cat', '/version')) === version
      }
      await eventually(`${host.name} runs version ${version} of ${service}`, isRunning, { timeoutMs: 30_000 })
    }
  }

  it('are built by a deployment, which replaces tasks only after a change', async () => {
    const file = join(folder, 'compose.yml')
    writeFileSync(
      file,
      'services:\n  web:\n    build: .\n    deploy: {mode: global, update_config: {parallelism: 0}}\n',
    )
    writeFileSync(join(folder, 'version'), 'stacked')
    assert.match((await builder.trySkep('stack', 'deploy', '-c', file, 'Shop')).stderr, /build it with --build/)
    await builder.skep('stack', 'deploy', '--build', '-q', '-c', file, 'Shop')
    await waitForVersion('Shop_web', 'stacked')
    assert.match(await builder.skep('stack', 'deploy', '--build', '-q', '-c', file, 'Shop'), /Shop_web is unchanged/)
    assert.match(await other.skep('stack', 'deploy', '-c', file, 'Shop'), /Shop_web is unchanged/)

    writeFileSync(join(folder, 'version'), 'changed')
    const plan = await builder.trySkep('stack', 'deploy', '--build', '-q', '--plan', '-c', file, 'Shop')
    const [, planId = ''] = /--if-plan (\w+)/.exec(plan.stdout) ?? []
    await builder.skep('stack', 'deploy', '--build', '-q', '--if-plan', planId, '-c', file, 'Shop')
    await waitForVersion('Shop_web', 'changed')
    await builder.skep('service', 'rm', 'Shop_web')
  })

  it('get a second copy, which stays until no service needs it', async () => {
    const id = await build('spare')
    await builder.skep('service', 'create', '-d', '--name', 'idle', '--replicas', '0', 'app:1')
    await eventually('a second node has it', async () => (await holdersOf(id)).length === 2, { timeoutMs: 30_000 })
    await other.docker('image', 'prune', '-af')
    for (const host of [builder, other])
      assert.match((await host.tryDocker('rmi', '-f', id)).stderr, /keeps a copy for service idle/)
    assert.deepEqual(await holdersOf(id), [builder, other])

    await builder.skep('service', 'rm', 'idle')
    await other.docker('image', 'prune', '-f')
    await builder.docker('rmi', 'app:1')
    assert.deepEqual(await holdersOf(id), [])
  })

  it('run on all nodes, roll out after a rebuild with either client, and roll back after a prune', async () => {
    await build('one')
    const settings = [
      '--mode',
      'global',
      '--update-monitor',
      '10ms',
      '--update-parallelism',
      '0',
      '--rollback-parallelism',
      '0',
    ]
    const created = await builder.trySkep('service', 'create', '-d', '--name', 'app', ...settings, 'app:1')
    assert.deepEqual([created.code, created.stderr], [0, ''])
    await waitForVersion('app', 'one')
    assert.equal(await lab.host(3).docker('ps', '--format', '{{.Image}}'), 'app:1')

    const first = await taskIds('app', 3)
    await build('two')
    for (const host of [builder, other])
      await host.docker('service', 'update', '-d', '--label-add', `by=${host.name}`, 'app')
    const plan = await builder.trySkep('service', 'update', '--plan', '--image', 'app:1', 'app')
    assert.match(plan.stdout, /^app: new build of image app:1: replaces 3 tasks/)
    assert.deepEqual(await taskIds('app', 3), first)

    await other.docker('service', 'update', '-d', '--image', 'app:1', 'app')
    await waitForVersion('app', 'two')
    await build('three')
    await builder.skep('service', 'update', '-d', '--image', 'app:1', 'app')
    await waitForVersion('app', 'three')
    const image = await other.docker('service', 'inspect', '-f', '{{.Spec.TaskTemplate.ContainerSpec.Image}}', 'app')
    assert.equal(image, 'app:1')

    for (const host of lab.hosts) {
      const isClean = async (): Promise<boolean> => !(await host.docker('ps', '-aq')).includes('\n')
      await eventually('the old containers are removed', isClean)
      await host.docker('system', 'prune', '-af')
    }
    await builder.docker('service', 'rollback', '-d', 'app')
    await waitForVersion('app', 'two')
    await builder.docker('service', 'rm', 'app')
  })
})
