import { strict as assert } from 'node:assert'
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exec } from '#sys/exec.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { dockerIsAtLeast } from '../../support/hosts/docker-client.js'
import { eventually } from '../../support/eventually.js'
import { installPackage } from '../../support/releases/npm-package.js'
import { converged, startSwarm } from '../../lab/swarm.js'

const folder = join(repositoryRoot, 'examples/two-services')

/** The commands in the example's text, block by block, so that the documented commands are tested. */
const blocks = [...readFileSync(join(folder, 'README.md'), 'utf8').matchAll(/^```sh\n(.*?)^```/gms)].map(
  (match) => match[1] as string,
)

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

  /** Runs a block on a host in the example's directory, as a user would. */
  const run = async (host: LabHost, block: string | undefined): Promise<string> => {
    assert(block !== undefined)
    const script = `set -e; cd '${folder}'; skep() { '${process.execPath}' '${join(installed, 'dist/skep')}' -H 'unix://${host.socketPath}' "$@"; }\n${block}`
    return host.runOk('sh', ['-c', script])
  }
  const visit = async (host: LabHost): Promise<number> =>
    Number(/^visit (\d+), served by \w+/.exec(await run(host, blocks[2]))?.[1])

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

  it('run two services as their text says', async () => {
    const [build, create, , change, takeDown, deploy, remove] = blocks
    assert.equal(blocks.length, 7)
    await run(first, build)
    await run(first, create)
    await Promise.all([converged(first, 'counter', 1), converged(first, 'front', 2)])
    const visits: number[] = []
    // Hosts learn of running tasks with a delay. A request that reaches no task is not counted.
    const answered = (host: LabHost): Promise<number> =>
      eventually(`${host.name} answers`, async () => (await visit(host)) || undefined)
    for (let i = 0; i < 3; i++) for (const host of lab.hosts) visits.push(await answered(host))
    assert.deepEqual(visits, [1, 2, 3, 4, 5, 6])

    const before = (await converged(first, 'counter', 1))[0]?.ID
    await run(first, change)
    await converged(first, 'front', 4)
    await eventually('the counter was replaced', async () => (await converged(first, 'counter', 1))[0]?.ID !== before)
    assert.equal(await eventually('it is found under its name', async () => (await visit(second)) || undefined), 1)

    await run(first, takeDown)
    const noneLeft = async (): Promise<void> => {
      for (const host of lab.hosts)
        await eventually('no container is left', async () => (await host.docker('ps', '-aq')) === '')
    }
    await noneLeft()

    await run(first, deploy)
    await Promise.all([converged(first, 'shop_counter', 1), converged(first, 'shop_front', 2)])
    assert.equal(await eventually('the stack answers', async () => (await visit(second)) || undefined), 1)
    const tasks = await first.skep('stack', 'ps', '-q', 'shop')
    await run(first, deploy)
    assert.equal(await first.skep('stack', 'ps', '-q', 'shop'), tasks, 'a file that did not change replaces no task')

    // Docker's client deploys the same file as the same stack, and can remove and create it again.
    const compose = join(folder, 'compose.yml')
    // Older clients refuse a file without a version.
    const other = (await dockerIsAtLeast(23)) ? 'docker' : 'skep'
    await first[other]('stack', 'deploy', '--resolve-image=never', '-c', compose, 'shop')
    assert.equal(await first.skep('stack', 'ps', '-q', 'shop'), tasks, 'nor does the other client')
    for (const again of [() => first[other]('stack', 'deploy', '-c', compose, 'shop'), () => run(first, deploy)]) {
      await first.docker('stack', 'rm', 'shop')
      await again()
      await Promise.all([converged(first, 'shop_counter', 1), converged(first, 'shop_front', 2)])
      await eventually('the stack answers again', async () => (await visit(second)) || undefined)
    }

    await run(first, remove)
    assert.equal(await first.skep('stack', 'ls', '--format', '{{.Name}}'), '')
    await noneLeft()
  })
})
