/* A stack of each earlier release, deployed once more, equals a fresh one and has its data. */
import { strict as assert } from 'node:assert'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Service } from '#model/engine-api/swarm.js'
import { execOk } from '#sys/exec.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { containerIds, converged, printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { runEarlier } from '../../support/releases/run-earlier.js'
import { skipBecause } from '../../support/skip.js'
import { quickService } from '../../support/sources/lab-forge.js'

const releases = ['0.1.0', '0.2.0', '0.3.0', '0.4.0', '0.5.0', '0.6.0'] as const
type Release = (typeof releases)[number]

const written = '/store,/store/inner,/cache,'

const hasDeploy = (release: Release): boolean => release >= '0.5.0'

/** The file has each key that some release has read in another way. */
function composeFile(release: Release): object {
  const app = quickService({
    image: 'app',
    command: ['httpd', '-f'],
    container_name: 'the-app',
    // A directory that `stack deploy` has bound for writing has its data on the node, and stays there.
    volumes: ['store:/store', hasDeploy(release) ? './site:/site' : './site:/site:ro'],
    configs: ['settings'],
    tmpfs: ['/scratch:mode=1700'],
    environment: { TEXT: '{{print "filled in"}}' },
    ports: ['127.0.0.1::80'],
    use_api_socket: true,
    depends_on: { migrate: { condition: 'service_completed_successfully' } },
  })
  const side = quickService({ restart: 'always', volumes_from: ['app'] })
  const migrate = quickService({ command: ['true'] })
  return { services: { app, side, migrate }, volumes: { store: {} }, configs: { settings: { file: './settings' } } }
}

/** A clone as git checks it out on Windows. */
async function writeProject(folder: string, release: Release): Promise<void> {
  const git = (...args: string[]) => execOk('git', ['-C', folder, '-c', 'core.autocrlf=true', ...args])
  const texts = ['site/index', 'settings']
  mkdirSync(join(folder, 'site'), { recursive: true })
  writeFileSync(join(folder, 'compose.yml'), JSON.stringify(composeFile(release)))
  for (const name of texts) writeFileSync(join(folder, name), 'line\n')
  await git('init', '-q')
  await git('add', '.')
  for (const name of texts) rmSync(join(folder, name))
  await git('checkout', '--', ...texts)
}

for (const release of releases)
  describe(`a stack that ${release} has deployed`, function () {
    this.timeout(300_000)
    let lab: Lab
    let host: LabHost
    let file: string

    const deploy = (stack: string, ...flags: string[]) => host.trySkep('deploy', '-f', file, ...flags, stack)
    const inTask = (service: string, line: string): Promise<string> =>
      host.skep('exec', `${service}.1`, 'sh', '-c', line)
    const readData = (): Promise<string> => inTask('old_app', 'cat /store/rows /store/inner/rows /cache/rows')
    const listContainers = async (): Promise<string[]> => (await containerIds(host)).sort()

    /** Without the names of the stack and its data, and the ids that follow from them. */
    async function readSpec(stack: string, key: string): Promise<unknown> {
      const { Spec: spec } = await host.getJson<Service>(`/services/${stack}_${key}`)
      const text = JSON.stringify(spec, (name, value: unknown) => {
        if (['ConfigID', 'FixedImage'].includes(name)) return undefined
        // 0.1.0 has pinned no local image, and a service with data keeps the image that it has until somebody pulls.
        if (release === '0.1.0' && name === 'Skep' && Object.keys(value as object).join() === 'FixedImage')
          return undefined
        if (name === 'Networks') return (value as { Aliases: string[] }[]).map(({ Aliases }) => Aliases)
        if (name !== 'Mounts') return value
        return (value as { Type: string; Target: string }[])
          .map((mount) => (mount.Type === 'volume' ? { ...mount, Source: undefined } : mount))
          .sort((a, b) => a.Target.localeCompare(b.Target))
      })
      return JSON.parse(text.replaceAll(new RegExp(`\\b${stack}(?![a-z])`, 'g'), 'STACK'))
    }

    before(async function () {
      if (!isInHistory(release)) skipBecause(this, `a node of ${release} needs the git history: git fetch --unshallow`)
      this.timeout(600_000)
      lab = await startSwarm({ hosts: 1, managers: 1, daemon: await earlierDaemon(release) })
      host = lab.host(1)
      file = join(lab.folder, 'project', 'compose.yml')
      await writeProject(join(lab.folder, 'project'), release)
      const archive = join(lab.folder, 'app.tar')
      const image = { name: 'app:latest', command: ['sh'], volumes: ['/store/inner', '/cache'] }
      writeFileSync(archive, await busyboxArchive([image]))
      await host.docker('load', '-q', '-i', archive)
      const words = hasDeploy(release) ? ['deploy', '-f', file] : ['stack', 'deploy', '-c', file]
      await runEarlier(release, host, ...words, 'old')
      await converged(host, 'old_side', 1)
      const [task] = await converged(host, 'old_app', 1)
      const write = 'for dir in /store /store/inner /cache; do printf "$dir," >$dir/rows; done'
      await host.docker('exec', task?.Status.ContainerStatus?.ContainerID ?? '', 'sh', '-c', write)
    })
    afterEach(async function () {
      if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
    })
    after(() => lab?.close())

    it('keeps its tasks through the upgrade', async () => {
      const before = await listContainers()
      await host.upgrade()
      await eventually('the stack can be planned', async () => (await deploy('old', '--plan')).code !== 1)
      assert.deepEqual([await listContainers(), await readData()], [before, written])
    })

    it('is corrected by the next deployment, whose plan says so', async () => {
      const { stdout: plan } = await deploy('old', '--plan')
      assert.match(plan, /^network default: encrypted: true$/m)
      if (release === '0.6.0') {
        assert.doesNotMatch(plan, /^(app|side|migrate|config)/m)
        return assert.equal((await deploy('old')).code, 0)
      }
      const line = /^app: .*/m.exec(plan)?.[0] ?? plan
      for (const correction of [
        /restart policy/,
        /TEXT/,
        /options of tmpfs/,
        /docker\.sock/,
        /site/,
        /restarts 1 task/,
      ])
        assert.match(line, correction)
      assert.match(plan, /^config settings: new content/m)
      assert.doesNotMatch(plan, /starts empty/)
      const { code, stdout, stderr } = await deploy('old', '--yes')
      assert.equal(code, 0, stdout + stderr)
    })

    it('then has its data, and equals a fresh one', async () => {
      const { code, stdout, stderr } = await deploy('fresh')
      assert.equal(code, 0, stdout + stderr)
      assert.equal(await readData(), written)
      assert.equal(await inTask('old_side', 'cat /store/rows /store/inner/rows /cache/rows'), written)
      for (const key of ['app', 'side', 'migrate'])
        assert.deepEqual(await readSpec('old', key), await readSpec('fresh', key))
      for (const stack of ['old', 'fresh'])
        assert.equal(
          await inTask(`${stack}_app`, 'cat /site/index /settings; printf "$TEXT"'),
          'line\nline\n{{print "filled in"}}',
        )
    })

    it('is not changed by a further deployment', async () => {
      const before = await listContainers()
      assert.match((await deploy('old')).stdout, /Nothing has changed/)
      assert.deepEqual(await listContainers(), before)
    })
  })
