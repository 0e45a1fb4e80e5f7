import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { findProgram } from '#engine/runtime/programs.js'
import { hostPrograms } from '#model/hosts/host-programs.js'
import { Lab } from '../../lab/lab.js'
import { builtDaemon, type LabHost } from '../../lab/lab-host.js'
import { repositoryRoot } from '../../lab/lab-paths.js'
import { printLogs } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { TwoSwarms } from '../../support/hosts/docker-swarm.js'
import { matchesPage, readBlocks } from '../../support/manual/console-page.js'
import { skipWithout } from '../../support/skip.js'
import { followAdvice } from '../../support/advice.js'
import { hideScheduledJobs } from './own-docker.js'

const command = '$ skep migrate check\n'
const [guideBefore = '', guideAfter = ''] = readBlocks(
  readFileSync(join(repositoryRoot, 'docs/guides/from-docker.md'), 'utf8'),
).flatMap(({ text }) => (text.startsWith(command) ? text.slice(command.length) : []))

describe('leaving Docker on hosts whose only runtime is its runc', function () {
  this.timeout(600_000)
  this.bail(true)
  let swarms: TwoSwarms
  let host: LabHost
  let docker: LabHost
  let task: string

  const pathOf = async (name: string): Promise<string> => must(await findProgram(name, process.env), `${name} exists`)
  /** Changes only what the daemon sees, in its mount namespace. */
  const forDaemon = (...words: string[]): Promise<string> =>
    host.runOk('nsenter', ['-t', String(host.daemon?.pid), '-m', ...words])
  const uninstall = (path: string): Promise<string> => forDaemon('mount', '--bind', '/dev/null', path)
  const install = (path: string): Promise<string> => forDaemon('umount', path)

  async function check(wantedCode: number, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await host.trySkep('migrate', 'check', '--from', docker.socketPath, ...args)
    assert.equal(code, wantedCode, stdout + stderr)
    return stdout.replace(/^h1$/m, 'host1')
  }
  const assertLists = (printed: string, ...lines: RegExp[]): void =>
    lines.forEach((line) => assert.match(printed, line))
  const folderOf = (volume: string): string => join(docker.dataRoot, 'volumes', volume, '_data')

  before(async function () {
    if (!(await findProgram('dockerd', process.env))) skipWithout(this, 'dockerd', 'run scripts/setup.sh --long')
    const withoutCrun = `${hideScheduledJobs} && mount --bind /dev/null ${await pathOf('crun')} && exec "$@"`
    const lab = await Lab.create({ hosts: 2, daemon: ['unshare', '-m', 'sh', '-c', withoutCrun, 'sh', ...builtDaemon] })
    swarms = new TwoSwarms(lab)
    host = lab.host(1)
    docker = swarms.engine(1).host
    await swarms.start()
    await swarms.loadIntoDocker([{ name: 'tools:1', command: ['sleep', '10000'] }], [1])
    await swarms.docker(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'db', '--stop-signal', 'KILL'],
      ...['--health-cmd', 'true', '--health-interval', '2s', '--health-retries', '1', '--mount', 'src=data,dst=/data'],
      ...['--constraint', 'node.role==manager'],
      ...['tools:1', 'sh', '-c', 'echo row >>/data/rows; exec sleep 10000'],
    )
    await eventually('it runs', async () => /1\/1/.test(await swarms.docker('service', 'ls')), { timeoutMs: 60_000 })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(swarms.lab, 10)
  })
  after(() => swarms?.close())

  it('lists what only Docker runs and has', async () => {
    writeFileSync(join(swarms.lab.folder, 'key'), 'key')
    await swarms.docker('secret', 'create', 'spare', join(swarms.lab.folder, 'key'))
    await swarms.docker('create', '--name', 'old', 'tools:1')
    assertLists(
      await swarms.migrate(1, 'check'),
      /^h2\n +breaks +skep starts containers with runc/m,
      /Docker runs the service db here/,
      /Docker has the stopped container old\. Move it with "skep migrate compose old"/,
      /Docker's volume data \(.*B\) has not moved to skep/,
      /(The image|lacks the images) tools:1/,
      /^Swarm\n +lost +Docker's service db has not moved.*\n +Only Docker has the secret spare/m,
    )
    await swarms.docker('rm', 'old')
  })

  it('names the nodes that it could not examine, in either swarm', async () => {
    const [worker, inDocker] = [swarms.lab.host(2), swarms.engine(2).host]
    await followAdvice(swarms, await swarms.migrate(1, 'check'), 'removal/swarms.ts: migrate stack --all')
    assert.match(await host.skep('secret', 'ls'), /spare/)
    const { code, stdout } = await worker.trySkep('migrate', 'check', '--from', inDocker.socketPath)
    assert.equal(code, 1)
    assert.match(stdout, /^h2\n.*unknown +The services and other nodes of skep's swarm were not examined/s)
    await worker.skep('swarm', 'leave')
    await eventually('it is down', async () => /h2 +Down/.test(await host.skep('node', 'ls')), { timeoutMs: 60_000 })
    assertLists(
      await check(1),
      /unknown +A node was not examined\. h2: it is down/,
      /Docker was not examined on its node/,
    )
    await host.skep('node', 'rm', 'h2')
    await swarms.docker('node', 'rm', '--force', await inDocker.docker('info', '-f', '{{.Swarm.NodeID}}'))
  })

  it('prints what the guide shows after the move', async () => {
    task = await host.skep('ps', '-q')
    await swarms.docker('volume', 'create', 'uploads')
    writeFileSync(join(folderOf('uploads'), 'photo'), 'photo')
    const printed = await check(1)
    assert.ok(matchesPage(printed, guideBefore), printed)
    assert.doesNotMatch(printed, /service db|volume data|tools:1/)
  })

  it("lists what runs in skep on Docker's files, socket, programs and addresses", async () => {
    const gateway = /inet (\S+)\//.exec(await host.runOk('ip', ['-4', 'address', 'show', 'docker0']))?.[1]
    const link = join(swarms.lab.folder, 'link')
    symlinkSync(folderOf('uploads'), link)
    await host.skep('volume', 'create', '-o', 'type=none', '-o', 'o=bind', '-o', `device=${link}`, 'linked')
    await host.skep(
      ...['create', '--name', 'agent', '-e', `DB=${gateway}:5432`, '-v', `${docker.socketPath}:/docker.sock`],
      ...['-v', `${docker.dataRoot}/containers:/logs`, '-v', '/usr/bin/docker:/bin/docker', 'tools:1'],
    )
    await host.skep(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'idle', '--replicas', '0'],
      ...['--mount', `type=bind,src=${docker.dataRoot}/volumes,dst=/volumes`, 'tools:1'],
    )
    assertLists(
      await check(1),
      /agent uses Docker's socket/,
      /agent binds \S+\/containers, .* To collect skep's logs/,
      /agent uses \/usr\/bin\/docker, which is removed with Docker/,
      new RegExp(`agent names ${gateway}, `),
      /The volume linked uses \S+\/uploads\/_data, which is in Docker's directory/,
      /^Swarm\n +breaks +idle binds \S+\/volumes, /m,
    )
    await host.skep('rm', 'agent')
    await host.skep('volume', 'rm', 'linked')
    await host.skep('service', 'rm', 'idle')
  })

  it('lists the init program and the certificates that skepd takes from Docker, and a cron job that calls it', async () => {
    await host.skep('run', '-d', '--name', 'worker', '--init', '--network', 'none', 'tools:1')
    const inits = new Set(
      hostPrograms.init.files
        .flat()
        .filter(existsSync)
        .map((path) => realpathSync(path)),
    )
    for (const path of inits) await uninstall(path)
    // An overlay gives the daemon a directory of Docker, whether this machine has one or not.
    const changes = join(swarms.lab.folder, 'etc')
    mkdirSync(join(changes, 'docker/certs.d/registry.example'), { recursive: true })
    writeFileSync(join(changes, 'crontab'), '0 3 * * * root docker exec db mysqldump -psecret\n')
    await forDaemon('mount', '-t', 'overlay', '-o', `lowerdir=${changes}:/etc`, 'overlay', '/etc')
    assertLists(
      await check(1),
      /The cron job at \/etc\/crontab:1 calls docker\. Change it to use skep, or remove it\.$/m,
      /^Check yourself\n +unknown +Other callers of Docker were not examined/m,
      /no init program for worker\. Install catatonit/,
      /skepd reads the certificates of registry\.example from \/etc\/docker\/certs\.d/,
    )
    assert.match((await host.trySkep('doctor')).stdout, /PROBLEM +programs +.*Cannot find docker-init/)
    await forDaemon('umount', '--lazy', '/etc')
    for (const path of inits) await install(path)
    await host.skep('rm', '-f', 'worker')
  })

  it('finds nothing once all is fixed, as the guide shows', async () => {
    await swarms.docker('volume', 'rm', 'uploads')
    await install(await pathOf('crun'))
    const printed = await check(0)
    assert.ok(matchesPage(printed, guideAfter), printed)
    assert.doesNotMatch(printed, /runc has started/)
  })

  it('does not take a Docker that it cannot reach for an empty one', async () => {
    assert.match(
      await check(1, '--from', join(host.folder, 'other.sock')),
      /unknown +dockerd runs, but not at \S+other\.sock/,
    )
  })

  it('examines the directory of a Docker that is stopped, and says if it finds none', async () => {
    await swarms.docker('swarm', 'leave', '--force')
    await swarms.loadIntoDocker([{ name: 'built:1', command: ['true'] }], [1])
    await swarms.engine(1).end()
    const hasContainerdStore = existsSync(join(docker.dataRoot, 'rootfs'))
    assert.match(
      await check(1, '--docker-root', docker.dataRoot),
      hasContainerdStore ? /unknown +Only a running Docker can list/ : /lost +The image built:1 is in no registry/,
    )
    await host.skep('load', '-i', join(swarms.lab.folder, 'images.tar'))
    assert.match(
      await check(1, '--docker-root', join(host.folder, 'none')),
      /unknown +Docker is stopped, and has no dir/,
    )
    assert.match(
      await check(hasContainerdStore ? 1 : 0, '--docker-root', docker.dataRoot),
      /Docker is stopped\. Its volumes and containers in/,
    )
    writeFileSync(join(folderOf('data'), 'rows'), 'a late row')
    assert.match(
      await check(1, '--docker-root', docker.dataRoot),
      /lost +Docker's volume data .* was written after its/,
    )
  })

  it('keeps the task healthy without Docker and its runc, and gives the next one crun', async () => {
    for (const name of ['runc', 'dockerd']) await uninstall(await pathOf(name))
    const sinceMs = Date.now()
    const { stdout } = await host.trySkep('doctor')
    assertLists(stdout, /ok +runtime +crun /, /WARNING +runtime +.*runc is no longer installed, and has started db/)
    await eventually('a later health check has passed', async () => {
      const log = await host.skep('inspect', '-f', '{{json .State.Health.Log}}', task)
      const results = JSON.parse(log) as { Start: string; ExitCode: number }[]
      return results.some(({ Start, ExitCode }) => Date.parse(Start) > sinceMs && ExitCode === 0)
    })
    assert.equal(await host.skep('exec', task, 'cat', '/data/rows'), 'row\nrow')
    await host.skep('service', 'restart', 'db')
    assert.doesNotMatch((await host.trySkep('doctor')).stdout, /runc/)
  })

  it('reports that conmon is gone', async () => {
    await uninstall(await pathOf('conmon'))
    const { code, stdout } = await host.trySkep('doctor')
    assert.equal(code, 1)
    assert.match(stdout, /PROBLEM +conmon +.*is not installed\. Containers may not start/)
    assert.doesNotMatch(stdout, /ok +runtime/)
    await install(await pathOf('conmon'))
  })

  it('works without a swarm, and when Docker is gone', async () => {
    await host.skep('swarm', 'leave', '--force')
    assert.match(await check(1, '--docker-root', docker.dataRoot), /Docker is not installed\. Its volumes/)
    assert.match(
      await check(0, '--docker-root', join(host.folder, 'none')),
      /^host1\n +ok .*\n +note +Docker is not inst/,
    )
  })
})
