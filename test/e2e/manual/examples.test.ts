import { strict as assert } from 'node:assert'
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exec } from '#sys/exec.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { eventually } from '../../support/eventually.js'
import { installPackage } from '../../support/releases/npm-package.js'
import { converged, startSwarm } from '../../lab/swarm.js'

const talk = ['sh', '-c', 'echo hello; echo still here; exec sleep 1000']

describe('the examples, with skep from its npm package', function () {
  this.timeout(240_000)
  const project = mkdtempSync(join(tmpdir(), 'skep-project-'))
  let installed: string
  let lab: Lab
  let first: LabHost
  let second: LabHost

  before(async () => {
    installed = await installPackage(project)
    lab = await startSwarm({ hosts: 2, managers: 1, daemon: [process.execPath, join(installed, 'dist/skepd')] })
    ;[first, second] = [lab.host(1), lab.host(2)]
  })
  after(async () => {
    await lab?.close()
    rmSync(project, { recursive: true, force: true })
  })

  it('run a program that imports the client', async () => {
    cpSync(join(repositoryRoot, 'examples/client/overview.mjs'), join(project, 'overview.mjs'))
    const compiler = join(repositoryRoot, 'node_modules/typescript-native/bin/tsc')
    const checks = '--noEmit --allowJs --checkJs --strict --module nodenext --target es2022 --types node'.split(' ')
    const types = join(repositoryRoot, 'node_modules/@types')
    const checked = await exec(process.execPath, [compiler, ...checks, '--typeRoots', types, 'overview.mjs'], {
      cwd: project,
    })
    assert.equal(checked.stdout, '')

    await first.skep(
      'service',
      'create',
      '-d',
      '--no-resolve-image',
      '--name',
      'talker',
      '--mode',
      'global',
      'busybox',
      ...talk,
    )
    await converged(first, 'talker', 2)
    const env = { ...process.env, DOCKER_HOST: `unix://${first.socketPath}` }
    const { stdout, stderr } = await exec(process.execPath, ['overview.mjs'], { cwd: project, env })
    assert.match(
      stdout,
      /^talker: 2 of 2 tasks run\n(  running on h[12]\n){2}  (\w{12}) load: [\d. /]+ \(exit code 0\)\n  \2 log: still here\n$/,
      stderr,
    )
    await first.skep('service', 'rm', 'talker')
    await eventually('its containers are removed', async () => (await first.docker('ps', '-aq')) === '')
  })

  it("deploy a Compose file as the same stack as Docker's client does", async () => {
    const file = join(project, 'compose.yml')
    const deploy = { replicas: 2, update_config: { order: 'start-first', failure_action: 'rollback' } }
    const services = {
      back: { image: 'web:2', networks: ['shop'] },
      front: { image: 'web:1', networks: ['shop'], ports: ['8090:80'], deploy },
    }
    writeFileSync(file, JSON.stringify({ version: '3.8', services, networks: { shop: { driver: 'overlay' } } }))
    const args = ['stack', 'deploy', '--resolve-image=never', '-c', file, 'shop']
    const bySkep = (): Promise<string> =>
      first.runOk(process.execPath, [join(installed, 'dist/skep'), '-H', `unix://${first.socketPath}`, ...args])
    const waitForStack = async (): Promise<void> => {
      await Promise.all([converged(first, 'shop_back', 1), converged(first, 'shop_front', 2)])
      const { body } = await eventually('the stack answers', () => lab.outside.http(`http://${second.ipv4}:8090/`))
      assert.match(body, /^version 1 /)
    }

    await bySkep()
    await waitForStack()
    const tasks = await first.skep('stack', 'ps', '-q', 'shop')
    for (const deployAgain of [bySkep, () => first.docker(...args)]) {
      await deployAgain()
      assert.equal(await first.skep('stack', 'ps', '-q', 'shop'), tasks, 'a file that did not change replaces no task')
    }

    for (const deployAgain of [() => first.docker(...args), bySkep]) {
      await first.docker('stack', 'rm', 'shop')
      await deployAgain()
      await waitForStack()
    }

    await first.skep('stack', 'rm', '--detach=false', 'shop')
    assert.equal(await first.skep('stack', 'ls', '--format', '{{.Name}}'), '')
    for (const host of lab.hosts)
      await eventually('no container is left', async () => (await host.docker('ps', '-aq')) === '')
  })
})
