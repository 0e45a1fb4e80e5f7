import { strict as assert } from 'node:assert'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { groupBy } from '#base/group.js'
import { findProgram } from '#engine/runtime/programs.js'
import { keptAsideLabel } from '#model/data/kept-volume.js'
import { dockerCompose } from '../../compose-check/check.js'
import { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs } from '../../lab/swarm.js'
import { eventually, stretchByLoad } from '../../support/eventually.js'
import { TwoSwarms } from '../../support/hosts/docker-swarm.js'
import { cutPowerAndCaches } from '../../support/hosts/power-cut.js'
import { rebootingDaemon } from '../../support/hosts/rebooting-hosts.js'
import { fromCondaForge, skipWithout } from '../../support/skip.js'
import { assertPurged, purgeDocker, withOwnDocker } from './own-docker.js'
import { powerOn } from './power.js'
import { projects as all, type Project } from './public-projects/projects.js'
import { folderOf, startInDocker } from './public-projects/set-up.js'
import { Site } from './public-projects/site.js'

/** `all`, or a pattern of names. */
const wanted = process.env['PROJECTS'] ?? 'nextcloud|backend'
const projects = all.filter(({ name }) => wanted === 'all' || new RegExp(wanted).test(name))
/** Projects behind the same proxy move together with it. */
const groups = [...groupBy(projects, ({ name, proxy }) => proxy?.name ?? name)].map(([key, members]) => ({
  names: [...new Set([...members.map(({ name }) => name), key])],
  members,
}))

describe('public Compose projects that leave Docker for good, under a writer', function () {
  this.timeout(900_000)
  this.bail(true)
  let swarms: TwoSwarms
  let host: LabHost, docker: LabHost
  let sites: Site[]

  /** Returns both streams. */
  async function skep(...args: string[]): Promise<string> {
    const options = { timeoutMs: stretchByLoad(300_000) }
    const { code, stdout, stderr } = await host.runSkep(['-H', `unix://${host.socketPath}`, ...args], options)
    assert.equal(code, 0, `skep ${args.join(' ')}\n${stdout}${stderr}`)
    return stdout + stderr
  }

  async function underWriter(some: readonly Project[], work: Promise<unknown>): Promise<void> {
    await Promise.all(sites.filter(({ project }) => some.includes(project)).map((site) => site.writeDuring(work)))
  }

  const listRunning = async (side: LabHost): Promise<string[]> =>
    (await side.getJson<{ Names: string[] }[]>('/containers/json')).map(({ Names }) => Names.join()).sort()

  /** Both commands get a project's files in the order in which Compose has found them. */
  function filesOf({ name }: Project, flag: string): string[] {
    const files = readdirSync(folderOf(swarms, name)).filter((file) => /compose.*\.ya?ml$/.test(file))
    return files.sort((a, b) => a.length - b.length).flatMap((file) => [flag, join(folderOf(swarms, name), file)])
  }

  function itMoves(title: string, command: 'compose' | 'back'): void {
    for (const { names, members } of groups)
      it(`moves ${names.join(', ')} ${title}`, async () => {
        const listAll = async (): Promise<string[]> => [...(await listRunning(host)), ...(await listRunning(docker))]
        const [before, left] = [await listAll(), command === 'back' ? host : docker]
        await underWriter(members, skep('migrate', command, ...names))
        assert.deepEqual((await listAll()).sort(), before.sort())
        for (const name of names)
          assert.equal(await left.docker('ps', '-q', '--filter', `label=com.docker.compose.project=${name}`), '')
      })
  }

  before(async function () {
    for (const program of ['dockerd', 'docker-compose', 'mariadbd'])
      if (!(await findProgram(program, process.env))) skipWithout(this, program, 'run scripts/setup.sh --long')
    if (!existsSync(dockerCompose)) skipWithout(this, 'docker compose 5', fromCondaForge)
    const lab = await Lab.create({ hosts: 1, daemon: withOwnDocker(rebootingDaemon), disks: [{ fileSystem: 'ext4' }] })
    swarms = new TwoSwarms(lab, ['--insecure-registry', `${lab.outside.ipv4}:5000`])
    ;[host, docker] = [lab.host(1), swarms.engine(1).host]
    await host.startDaemon(swarms.flags)
    await swarms.engine(1).start()
    await startInDocker(swarms, projects)
    sites = projects.map((project) => new Site(lab, project))
    for (const site of sites) await site.checkRows()
    const areHealthy = async (): Promise<boolean> => !/starting|unhealthy/.test(await docker.docker('ps'))
    await eventually('all are healthy', areHealthy, { timeoutMs: 60_000, everyMs: 1_000 })
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(swarms.lab, 10)
  })
  after(() => swarms?.close())

  itMoves('to skep', 'compose')
  itMoves('back to Docker', 'back')
  itMoves('to skep again', 'compose')

  it('leaves every container to "compose up"', async () => {
    const before = await skep('ps', '-aq')
    for (const project of projects) await skep('compose', ...filesOf(project, '-f'), 'up', '-d')
    assert.equal(await skep('ps', '-aq'), before)
  })

  it('starts a swarm beside them', () => underWriter(projects, skep('swarm', 'init', '--advertise-addr', host.ipv4)))

  for (const project of projects)
    it(`replaces ${project.name} by a stack of the same files`, async () => {
      const deploy = ['stack', 'deploy', ...filesOf(project, '-c'), project.name]
      const neighbours = groups.find(({ members }) => members.includes(project))?.members ?? []
      const deployment = skep(...deploy, ...(project.deployFlags ?? []))
      await underWriter(neighbours, deployment)
      assert.match(await deployment, /starts with this host's image, and the next deployment takes the registry's/)
      assert.equal(await skep('ps', '-aq', '--filter', `label=com.docker.compose.project=${project.name}`), '')
      const again = await skep(...deploy, '--plan', '--resolve-image', 'changed')
      assert.match(again, /^Nothing to do/)
      assert.doesNotMatch(again, /is not updated/)
    })

  it('finds nothing in Docker but the old copies from the way back, and nothing at all without them', async () => {
    const oldCopies = (await docker.docker('volume', 'ls', '-q', '--filter', `label=${keptAsideLabel}`)).split('\n')
    const { code, stdout } = await host.trySkep('migrate', 'check')
    const listed = [...stdout.matchAll(/Docker's volume (\S+) .* is an old copy/g)].map(([, name]) => name)
    assert.deepEqual([code, listed.sort()], [1, oldCopies.sort()], stdout)
    await docker.docker('volume', 'rm', ...oldCopies)
    assert.match(await skep('migrate', 'check'), /Docker can be removed/)
  })

  it('keeps every container running while Docker is purged', async () => {
    const before = await skep('ps', '-q')
    await underWriter(projects, purgeDocker(swarms))
    assert.equal(await skep('ps', '-q'), before)
  })

  it('has every site and every row after a power cut', async () => {
    const reboot = async (): Promise<void> => {
      host.cutOff()
      await cutPowerAndCaches(swarms.lab, [host])
      await powerOn(swarms, [1], 'only-skep')
    }
    await underWriter(projects, reboot())
    assertPurged(swarms)
    assert.match(await skep('migrate', 'check', '--docker-root', docker.dataRoot), /Docker is not installed/)
    assert.doesNotMatch(readFileSync(host.logPath, 'utf8'), /^\(node:\d+\) \w+Warning/m)
    await eventually('the doctor finds no problem', () => skep('doctor'), { timeoutMs: 60_000, everyMs: 2_000 })
  })
})
