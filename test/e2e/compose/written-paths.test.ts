import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { converged, printLogs, spread, startSwarm } from '../../lab/swarm.js'
import { createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser } from '../../support/hosts/lab-users.js'
import { quickService } from '../../support/sources/lab-forge.js'

describe('a shipped directory that a program writes to', function () {
  this.bail(true)
  this.timeout(240_000)
  let lab: Lab
  let host: LabHost
  let folder: string

  const git = (...words: string[]): void =>
    void execFileSync('git', ['-C', folder, '-c', 'user.name=A', '-c', 'user.email=a@example.com', ...words])
  function write(files: Record<string, string | object>): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content))
    }
    git('add', '.')
  }
  const services = {
    app: quickService({ user: '7:7', volumes: ['./app:/app', './dags:/dags', './dist:/dist'] }),
    proxy: quickService({ volumes: ['./app/public:/www:ro'], tmpfs: ['/www/cache'] }),
  }
  async function deploy(...flags: string[]): Promise<string> {
    const words = ['--context', 'owner', 'deploy', '-f', join(folder, 'compose.yml'), 'shop', ...flags]
    const { code, stdout, stderr } = await host.runSkep(words)
    return `${code} ${stdout}${stderr}`
  }
  const agree = (refusal: string): Promise<string> => deploy('--if-plan', /--if-plan (\w+)/.exec(refusal)?.[1] ?? '')
  const inTask = async (service: string, line: string): Promise<string> =>
    (await host.skep('exec', `${service}.1`, 'sh', '-c', line)).trim()
  const inApp = (line: string): Promise<string> => inTask('shop_app', line)
  const taskOf = async (name: string): Promise<unknown> => (await converged(host, `shop_${name}`, 1))[0]?.ID
  const state = 'cd /app; cat code settings public/photo; ls'

  before(async () => {
    lab = await startSwarm({ hosts: 2, managers: 1 })
    host = lab.host(1)
    await host.skep('stack', 'grant', '*', '--image=busybox')
    await addLabUser(host, 'owner', 'deployer', ['shop'])
    mkdirSync((folder = join(lab.folder, 'project')))
    git('init', '-q')
    write({ 'compose.yml': { services }, '.gitignore': 'dist', 'dags/.gitkeep': '', 'dist/page': 'one' })
    write({ 'app/code': '1 ', 'app/settings': '1 ', 'app/old': '', 'app/public/default': 'default ' })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => lab?.close())

  it('takes the writes, shows them to other services, and keeps them through a crash', async () => {
    assert.match(await deploy('--yes'), /^0 [^]*\.\/app is shipped into the volume shop_app/)
    await inApp('echo -n "mine " >/app/settings; echo -n "photo " >/app/public/photo')
    assert.equal(
      await inTask('shop_proxy', 'cat /www/default /www/photo; ls -d /.skep 2>/dev/null; true'),
      'default photo',
    )
    const task = await taskOf('app')
    await host.skep('kill', 'shop_app.1')
    await eventually('another task runs', async () => (await taskOf('app')) !== task)
    assert.equal(await inApp(state), '1 mine photo code\nold\npublic\nsettings')
    assert.match(await deploy(), /^0 Nothing has changed/)
  })

  it('gets what has changed in the project, also the first file of an empty one, and restarts nothing else', async () => {
    const proxy = await taskOf('proxy')
    rmSync(join(folder, 'app/old'))
    write({ 'app/code': '2 ', 'dags/first': 'first' })
    assert.match(await deploy(), /^0 [^]*\.\/app has changed/)
    assert.equal(await inApp(`${state}; cat /dags/first`), '2 mine photo code\npublic\nsettings\nfirst')
    assert.equal(await taskOf('proxy'), proxy)
  })

  it('asks what an ignored directory is once it has changed', async () => {
    write({ 'dist/page': 'two' })
    assert.match(
      await deploy('--yes'),
      /^1 [^]*\.\/dist is: it has other files here than the volume shop_dist has got[^]*Nothing was changed/,
    )
    write({ 'compose.yml': { services, 'x-paths': { './dist': 'ship' } } })
    assert.match(await deploy(), /^0 /)
    assert.equal(await inApp('cat /dist/page'), 'two')
  })

  it('asks before it replaces a file that the program has changed, and a rollback brings that back', async () => {
    write({ 'app/settings': '2 ' })
    const refusal = await deploy('--yes')
    assert.match(refusal, /^1 ATTENTION: changed both here and in the volume shop_app: \.\/app\/settings/)
    assert.match(await agree(refusal), /^0 /)
    assert.equal(await inApp('cat /app/settings /app/.settings.kept-*'), '2 mine')
    await host.skep('stack', 'rollback', '-q', '--yes', '--detach=false', 'shop')
    assert.equal(await inApp(state), '2 mine photo code\npublic\nsettings')
    write({ 'app/settings': '1 ' })
  })

  it('goes back with a failed deployment, also under a service that has run on', async () => {
    const policy = { restart_policy: { delay: '1m' }, update_config: { monitor: '2s' } }
    const command = ['sh', '-c', '! grep -q broken /lib-code/code && exec sleep 1000']
    const worker = quickService({ volumes: ['./lib:/lib-code'] })
    const checker = { ...worker, command, deploy: policy }
    write({ 'compose.yml': { services: { ...services, worker, checker } }, 'lib/code': '2' })
    assert.match(await deploy('--yes'), /^0 /)
    write({ 'lib/code': 'broken' })
    assert.match(await deploy(), /^1 [^]*Stack shop was rolled back/)
    assert.equal(await inTask('shop_checker', 'cat /lib-code/code'), '2')

    const migrate = quickService({ command: ['false'], volumes: ['./app:/app'], restart: 'no', deploy: {} })
    const app = { ...services.app, depends_on: { migrate: { condition: 'service_completed_successfully' } } }
    write({ 'compose.yml': { services: { ...services, app, migrate, worker, checker } }, 'lib/code': '2' })
    write({ 'app/code': 'broken' })
    const task = await taskOf('app')
    assert.match(await deploy('--yes'), /^1 /)
    await eventually('the old code is back', async () => (await inApp('cat /app/code')) === '2')
    assert.equal(await taskOf('app'), task)
    write({ 'compose.yml': { services }, 'app/code': '3 ' })
    assert.match(await agree(await deploy()), /^0 /)
  })

  it('does not go back under a program that keeps its data there, and may convert it when it stops', async () => {
    const versionOf = (version: number) => ({
      ...services,
      cache: quickService({
        command: ['sh', '-c', `trap "echo ${version} >/data/dump; exit" TERM; sleep 1d & wait`],
        stop_signal: 'TERM',
        volumes: ['./cache:/data'],
      }),
      client: quickService({
        command: version === 1 ? ['sleep', '1d'] : ['false'],
        depends_on: ['cache'],
        deploy: { update_config: { monitor: '2s' } },
      }),
    })
    write({ 'compose.yml': { services: versionOf(1) }, 'cache/settings': '1' })
    assert.match(await deploy('--yes'), /^0 /)
    write({ 'compose.yml': { services: versionOf(2) } })
    assert.match(await deploy(), /^1 [^]*shop_cache has volumes that the new version is using/)
    assert.equal(await inTask('shop_cache', 'cat /data/dump'), '1')
    write({ 'compose.yml': { services } })
    assert.match(await agree(await deploy()), /^0 /)
  })

  it('gives a one-off command the shipped files, and survives a deployment by Docker', async () => {
    assert.match(await host.skep('service', 'run', 'shop_app', 'cat', '/app/code'), /3/)
    write({ 'docker.yml': { version: '3.8', services } })
    await host.tryDocker('stack', 'deploy', '--resolve-image=never', '-c', join(folder, 'docker.yml'), 'shop')
    assert.match(await host.skep('service', 'inspect', '--pretty', 'shop_app'), /Shipped:\s+\.\/app\n/)
    assert.match(await deploy('--yes'), /^0 /)
  })

  it('is read-only as a single file, and takes writes with the setting that the plan names', async () => {
    const notes = quickService({ volumes: ['./notes.json:/notes.json'] })
    write({ 'compose.yml': { services: { ...services, notes } }, 'notes.json': 'first ' })
    assert.match(await deploy('--yes'), /^0 [^]*If a program writes to it, set "x-paths: \{\.\/notes\.json: volume\}"/)
    await assert.rejects(inTask('shop_notes', 'echo second >>/notes.json'), /Read-only file system/)
    write({ 'compose.yml': { services: { ...services, notes }, 'x-paths': { './notes.json': 'volume' } } })
    assert.match(await deploy('--yes'), /^0 /)
    assert.equal(await inTask('shop_notes', 'echo second >>/notes.json; cat /notes.json'), 'first second')
    write({ 'compose.yml': { services } })
    assert.match(await agree(await deploy()), /^0 /)
  })

  it('knows its files after a move and after the restore of a backup', async () => {
    const pathOf = (name: string): string => join(lab.folder, name)
    await createCheapRepository(pathOf('repository'))
    writeFileSync(pathOf('credentials'), 'RESTIC_PASSWORD=correct horse\n')
    const files = ['--recovery-file', pathOf('recovery'), '--credentials-file', pathOf('credentials')]
    await host.skep('backup', 'setup', pathOf('repository'), ...files)
    await inApp('echo -n "later " >/app/settings; rm /app/public/photo')
    await host.skep('backup', 'restore', '--yes', 'shop')
    assert.equal(await inApp(state), '3 mine photo code\npublic\nsettings')
    const isOnFirst = 'h1' in (await spread(host, await converged(host, 'shop_app', 1)))
    await host.skep('volume', 'move', 'shop_app', isOnFirst ? 'h2' : 'h1')
    rmSync(join(folder, 'app/code'))
    write({ 'app/new': '' })
    assert.match(await deploy(), /^0 /)
    assert.equal(await inApp('cd /app; cat settings public/photo; ls'), 'mine photo new\npublic\nsettings')
  })
})
