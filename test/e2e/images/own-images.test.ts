import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser } from '../../support/hosts/lab-users.js'
import { converged, printLogs, startSwarm } from '../../lab/swarm.js'

describe('images that no registry has', function () {
  this.timeout(120_000)
  let lab: Lab
  let builder: LabHost
  let other: LabHost
  let folder: string

  before(async () => {
    lab = await startSwarm({ hosts: 3, managers: 2, flags: ['--cleanup-interval', '1s'] })
    ;[builder, other] = [lab.host(1), lab.host(2)]
    await builder.docker('swarm', 'update', '--task-history-limit', '0')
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

  it("are removed from all nodes once no revision needs them, in a swarm that Docker's client has made and updated", async () => {
    const file = join(folder, 'tidy.yml')
    writeFileSync(
      file,
      'services: {web: {build: ., deploy: {mode: global, update_config: {parallelism: 0, monitor: 100ms}}}}',
    )
    await builder.skep('swarm', 'update', '--stack-history-limit', '3')
    const ids = [await build('by a user')]
    for (const version of ['a', 'b', 'c', 'd']) {
      writeFileSync(join(folder, 'version'), version)
      await builder.skep('stack', 'deploy', '--build', '-q', '--detach=false', '-c', file, 'tidy')
      ids.push(await builder.docker('image', 'inspect', '-f', '{{.Id}}', 'tidy-web'))
    }
    const countCopies = (): Promise<number[]> => Promise.all(ids.map(async (id) => (await holdersOf(id)).length))
    await eventually('the oldest build is gone', async () => (await countCopies())[1] === 0, { timeoutMs: 30_000 })
    assert.deepEqual(await countCopies(), [1, 0, 3, 3, 3])
    // The other tests show what a user's prune removes.
    await builder.skep('swarm', 'update', '--cleanup', 'off', '--stack-history-limit', '10')
    await builder.skep('stack', 'rm', '--detach=false', 'tidy')
  })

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
    const makePlan = async (): Promise<string> =>
      (await builder.trySkep('stack', 'deploy', '--build', '-q', '--plan', '-c', file, 'Shop')).stdout
    assert.match(await makePlan(), /web: new build of image shop-web/)
    // The plan's build is not approved, so no other command finds it.
    assert.equal(await builder.docker('run', '--rm', 'shop-web', 'cat', '/version'), 'stacked')
    assert.match(await other.skep('stack', 'deploy', '-c', file, 'Shop'), /Shop_web is unchanged/)
    const [, planId = ''] = /--if-plan (\w+)/.exec(await makePlan()) ?? []
    const approved = await builder.trySkep('stack', 'deploy', '--build', '-q', '--if-plan', planId, '-c', file, 'Shop')
    assert.match(approved.stderr, /Shop_web changes its image shop-web:latest from build \w+ to \w+/)
    await waitForVersion('Shop_web', 'changed')
    assert.equal(await builder.docker('images', '--format', '{{.Tag}}', 'shop-web'), 'latest')

    const pinned = (): Promise<string> =>
      builder.skep('service', 'inspect', '-f', '{{json .Spec.TaskTemplate.ContainerSpec.Skep.FixedImage}}', 'Shop_web')
    const before = await pinned()
    writeFileSync(join(folder, 'version'), 'by hand')
    await builder.skep('build', '-q', '-t', 'shop-web', folder)
    await other.skep('service', 'restart', '-d', 'Shop_web')
    assert.equal(await pinned(), before)
    const forced = await other.tryDocker('service', 'update', '-d', '--force', 'Shop_web')
    assert.match(forced.stderr, /Shop_web changes its image/)
    await waitForVersion('Shop_web', 'by hand')
    await builder.skep('service', 'rm', 'Shop_web')
  })

  it("are found by a user's next command, whichever manager answers", async () => {
    const ci = await addLabUser(builder, 'ci', 'deployer', ['team'])
    await builder.skep('stack', 'grant', 'team', '--build', 'team-*')
    const through = (host: LabHost, ...args: string[]): Promise<string> =>
      host.runOk('docker', args, { env: { ...ci.env(host), DOCKER_BUILDKIT: '0' } })
    const buildOn = (host: LabHost, tag: string, lines: string): Promise<string> => {
      writeFileSync(join(folder, 'Team'), lines)
      return through(host, 'build', '-q', '-t', tag, '-f', join(folder, 'Team'), folder)
    }
    const oldId = await buildOn(other, 'team-base', 'FROM scratch\nLABEL base=old')
    const id = await buildOn(builder, 'team-base', 'FROM scratch\nLABEL base=new')
    assert.equal(await through(other, 'image', 'inspect', '-f', '{{.Id}}', 'team-base'), id)
    assert.equal(await through(other, 'images', '-q', '--no-trunc'), id)
    await assert.rejects(through(other, 'tag', oldId, 'team-base:old'), /No such image/)
    await through(other, 'tag', id, 'team-base:new')
    assert.equal(await through(other, 'image', 'inspect', '-f', '{{.Id}}', 'team-base:new'), id)
    await buildOn(other, 'team-web', 'FROM team-base\nLABEL web=1')
    assert.equal(await through(builder, 'image', 'inspect', '-f', '{{.Config.Labels.base}}', 'team-web'), 'new')
    await through(builder, 'tag', 'team-web', 'team-web:2')
    await through(other, 'rmi', 'team-web', 'team-web:2')
    assert.match(await through(other, 'rmi', '-f', id), /Untagged: team-base:new/)
    assert.equal(await through(builder, 'images', '-q'), '')
  })

  it('are planned with the planned build of the image that they are based on, and deployed without another build', async () => {
    const file = join(folder, 'based.yml')
    const deploy = (...flags: string[]) => builder.trySkep('stack', 'deploy', '-q', ...flags, '-c', file, 'based')
    const web = 'build: {context: ., dockerfile_inline: "FROM based-base\\nENV A=1"}, depends_on: [base]'
    writeFileSync(file, `services: {base: {build: ., deploy: {replicas: 0}}, web: {${web}, deploy: {replicas: 0}}}`)
    writeFileSync(join(folder, 'version'), 'first')
    assert.equal((await deploy('--build')).code, 0)
    assert.equal((await deploy('--build', '--plan')).code, 0)
    writeFileSync(join(folder, 'version'), 'second')
    const [, planId = ''] = /--if-plan (\w+)/.exec((await deploy('--build', '--plan')).stdout) ?? []
    const versionOfWeb = (): Promise<string> => builder.docker('run', '--rm', 'based-web', 'cat', '/version')
    assert.equal((await deploy('--build', '--if-plan', 'another')).code, 1)
    assert.equal(await versionOfWeb(), 'first')
    assert.equal((await deploy('--if-plan', planId)).code, 0)
    assert.equal(await versionOfWeb(), 'second')
    await builder.skep('stack', 'rm', 'based')
  })

  it('go to all services that name them, while another stack builds the same name and a prune runs', async () => {
    const file = join(folder, 'shared.yml')
    const idle = 'deploy: {replicas: 0}'
    writeFileSync(
      file,
      `services:
  web: {build: {context: ., tags: [shared-alias], labels: [shared=1]}, image: shared-app, ${idle}}
  worker: {image: "docker.io/library/shared-app:latest", ${idle}}
  alias: {image: shared-alias, ${idle}}
  hooked: {image: busybox, pre_start: [{image: shared-app, command: "true"}], ${idle}}`,
    )
    const deploy = (stack: string, ...flags: string[]) =>
      builder.trySkep('stack', 'deploy', '-q', ...flags, '-c', file, stack)
    const plan = async (version: string): Promise<string> => {
      writeFileSync(join(folder, 'version'), version)
      return /--if-plan (\w+)/.exec((await deploy('live', '--build', '--plan')).stdout)?.[1] ?? ''
    }
    const versionsOfLive = async (): Promise<string[]> => {
      const idOf = (name: string, part = '.Spec.TaskTemplate.ContainerSpec.Skep'): Promise<string> =>
        builder.skep('service', 'inspect', '-f', `{{(index (${part}).FixedImage.Builds 0).ID}}`, `live_${name}`)
      const ofHook = idOf('hooked', 'index .Spec.Skep.PreStart 0')
      const ids = await Promise.all([idOf('web'), idOf('worker'), idOf('alias'), ofHook])
      return Promise.all([...new Set(ids)].map((id) => builder.docker('run', '--rm', id, 'cat', '/version')))
    }
    const planId = await plan('mine')
    await plan('of a colleague')
    writeFileSync(join(folder, 'version'), 'staging')
    assert.equal((await deploy('staging', '--build')).code, 0)
    await builder.skep('image', 'prune', '-af', '--filter', 'label=shared')
    const approved = await deploy('live', '--if-plan', planId)
    assert.equal(approved.code, 0, approved.stderr)
    assert.deepEqual(await versionsOfLive(), ['mine'])

    assert.equal((await deploy('staging', '--build')).code, 0)
    assert.match((await deploy('live')).stderr, /live_worker runs its stack's build/)
    await other.skep('service', 'update', '-d', '--force', 'live_web')
    assert.deepEqual(await versionsOfLive(), ['mine'])
    await builder.skep('stack', 'rm', 'live', 'staging')
  })

  it('come back with their configs and secrets when a stack is rolled back, which runs no job and keeps the data', async () => {
    const file = join(folder, 'back.yml')
    const onBuilder = `placement: {constraints: [node.hostname==${builder.name}]}`
    writeFileSync(
      file,
      `services:
  web:
    build: .
    command: httpd -f -h /
    ports: ["8090:80"]
    configs: [site]
    secrets: [key]
    volumes: ["data:/data"]
    deploy: {${onBuilder}, update_config: {monitor: 100ms}}
  migrate:
    image: back-web
    command: sh -c "cat /version >>/data/runs"
    volumes: ["data:/data"]
    deploy: {${onBuilder}, mode: replicated-job}
configs: {site: {file: ./site}}
secrets: {key: {file: ./key}}
volumes: {data: {}}
`,
    )
    const served = async (): Promise<string[]> => {
      const paths = ['version', 'site', 'run/secrets/key', 'data/runs']
      return Promise.all(paths.map(async (path) => (await lab.outside.http(`http://${other.ipv4}:8090/${path}`)).body))
    }
    for (const version of ['1', '2', '3']) {
      for (const name of ['version', 'site', 'key']) writeFileSync(join(folder, name), `${name}${version}`)
      await builder.skep('stack', 'deploy', '--build', '-q', '--detach=false', '-c', file, 'back')
    }
    const runs = 'version1version2version3'
    assert.deepEqual(await eventually('the task listens', served), ['version3', 'site3', 'key3', runs])
    for (const host of lab.hosts) await host.docker('system', 'prune', '-f')
    const jobTasks = await other.docker('service', 'ps', '-q', 'back_migrate')

    await other.skep('stack', 'rollback', '--to', '1', '-q', '--detach=false', 'back')
    assert.deepEqual(await eventually('the task listens', served), ['version1', 'site1', 'key1', runs])
    assert.equal(await other.docker('service', 'ps', '-q', 'back_migrate'), jobTasks)
    assert.equal(
      await other.skep('stack', 'history', '--format', '{{.Cause}}', 'back'),
      'deploy\ndeploy\ndeploy\nrollback',
    )
    await builder.skep('stack', 'rm', '--detach=false', 'back')
  })

  it("have a history and a rollback in a stack of Docker's client", async () => {
    const file = join(folder, 'docker.yml')
    const history = (): Promise<string> => builder.skep('stack', 'history', '--format', '{{.Outcome}}', 'theirs')
    for (const version of [1, 2]) {
      const service = `{image: "web:${version}", stop_signal: SIGKILL, deploy: {update_config: {monitor: 100ms}}}`
      writeFileSync(file, `version: "3.8"\nservices: {a: ${service}, b: ${service}}`)
      await builder.docker('stack', 'deploy', '--detach', '--resolve-image', 'never', '-c', file, 'theirs')
      const expected = Array(version).fill('completed').join('\n')
      await eventually(`revision ${version} completes`, async () => (await history()) === expected, {
        timeoutMs: 60_000,
      })
    }
    assert.match(
      await builder.skep('stack', 'history', 'theirs', '2'),
      /a: image web:1 → web:2\n +b: image web:1 → web:2/,
    )
    await builder.skep('stack', 'rollback', 'theirs')
    assert.equal(await builder.docker('stack', 'services', '--format', '{{.Image}}', 'theirs'), 'web:1\nweb:1')
    await builder.skep('stack', 'rm', '--detach=false', 'theirs')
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
    assert.match(plan.stdout, /^app: new build of image app:1 \(restarts 3 tasks/)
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
