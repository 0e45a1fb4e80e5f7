import { strict as assert } from 'node:assert'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { buildFolder } from '../../support/builds/build-folder.js'
import {
  assertSameImage,
  BuildTrials,
  stagedProject,
  writeEntry,
  type BuilderKind,
  type Project,
} from '../../support/builds/build-trials.js'
import { fileParts, imageParts, type ContextEntry } from '../../support/builds/build-variants.js'
import { startLabRegistry, type LabRegistry } from '../../support/registries/lab-registry.js'
import { fromCondaForge, skipWithout } from '../../support/skip.js'
import { eventually } from '../../support/eventually.js'

const buildx = join(import.meta.dirname, '../../../.cache/buildx/bin/docker-buildx')
/** Only a transfer with it is shown in megabytes. */
const dump = 'x'.repeat(3_000_000)
const beginsAgain = /the build begins again/

function assertDumpStayed(log: string): void {
  const sizes = [...log.matchAll(/(?:transferring context:|Sending build context to skep daemon) +(\S+)/g)]
  assert.ok(sizes.length > 0 && !sizes.some(([, size]) => size?.endsWith('MB')), log)
}

describe('a build beside files that its Dockerfile does not name', function () {
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost
  let registry: LabRegistry | undefined

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1, flags: ['--insecure-registry', '0.0.0.0/0'] })
    host = lab.host(1)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab)
  })
  after(async () => {
    registry?.stop()
    await lab?.close()
  })

  describe('gives the image of the whole context', () => {
    let trials: BuildTrials
    before(async () => {
      trials = new BuildTrials(host, (await host.docker('images', '-q', '--no-trunc')).split('\n'))
    })

    async function compare(parts: Project, builder: BuilderKind): Promise<void> {
      const project = { ...parts, unnamed: { files: { dump } } }
      const narrowed = await trials.buildFromNothing(project, builder, 'local')
      assertDumpStayed(narrowed.log)
      assert.doesNotMatch(narrowed.log, beginsAgain)
      assertSameImage(narrowed, await trials.buildFromWholeContext(project, builder), builder)
    }

    const withFiles = Object.entries(fileParts).filter(([, variants]) => variants.some(({ files }) => files))
    const variantsMax = Math.max(...withFiles.map(([, variants]) => variants.length), imageParts.base.length)
    for (let index = 0; index < variantsMax; index++)
      it(`with variant ${index + 1} of each part that has files`, () => {
        const base = imageParts.base[index]
        const parts = { ...(base && { base }), ...stagedProject(Object.fromEntries(withFiles), index) }
        return compare(parts, index % 3 === 2 ? 'classic' : 'buildkit')
      })
  })

  function folderWith(files: Record<string, ContextEntry>): string {
    const folder = buildFolder(lab.folder, { 'dump.sql': dump })
    for (const [name, entry] of Object.entries(files)) writeEntry(folder, name, entry)
    return folder
  }
  const run = (image: string, command: string): Promise<string> =>
    host.docker('run', '--rm', '--network', 'none', image, 'sh', '-c', command)

  for (const client of ['skep', 'buildx'] as const)
    describe(`by ${client}`, () => {
      before(function () {
        if (client === 'buildx' && !existsSync(buildx)) skipWithout(this, 'docker buildx', fromCondaForge)
      })

      async function tryBuild(...args: string[]): Promise<{ code: number | null; log: string }> {
        const config = join(lab.folder, 'buildx-config')
        mkdirSync(config, { recursive: true })
        writeFileSync(join(config, 'config.json'), JSON.stringify({ cliPluginsExtraDirs: [dirname(buildx)] }))
        const words = ['build', '--progress', 'plain', '--network', 'none', '-t', 'made', ...args]
        const { code, stderr } = await (client === 'skep'
          ? host.trySkep(...words)
          : host.tryDocker('--config', config, 'buildx', ...words))
        return { code, log: stderr }
      }
      async function build(...args: string[]): Promise<string> {
        const { code, log } = await tryBuild(...args)
        assert.equal(code, 0, log)
        assertDumpStayed(log)
        return log
      }

      it('gets files behind links, wildcards and exceptions, and those of named contexts', async () => {
        const lines = [
          'FROM busybox AS unused',
          'COPY . /',
          'FROM busybox',
          'COPY current/one pack*.json no*match /out/',
        ]
        lines.push(
          'COPY twin twin2 logs/ /out/',
          'COPY --from=lib --exclude=*.sql . /out/',
          'COPY --from=empty no* /out/',
        )
        const folder = folderWith({
          Dockerfile: lines.join('\n'),
          '.dockerignore': 'logs\n!logs/kept',
          'data/one': '1',
          'data/large': dump,
          current: { symlink: 'data' },
          'package.json': '2',
          'data/first': '3',
          twin: { hardLink: 'data/first' },
          twin2: { hardLink: 'data/first' },
          'logs/kept': '4',
          'logs/other': dump,
        })
        const contexts = { lib: folderWith({ library: '5' }), empty: folderWith({}), never: folderWith({}) }
        const flags = Object.entries(contexts).flatMap((pair) => ['--build-context', pair.join('=')])
        assert.doesNotMatch(await build(...flags, folder), beginsAgain)
        assert.equal(
          await run('made', 'cd /out; grep . *'),
          'kept:4\nlibrary:5\none:1\npackage.json:2\ntwin:3\ntwin2:3',
        )
      })

      it('reports a missing source', async () => {
        const { code, log } = await tryBuild(folderWith({ Dockerfile: 'FROM busybox\nCOPY gone /' }))
        assert.equal(code, 1)
        assert.match(
          log,
          /file not found in build context or excluded by .dockerignore: stat gone: file does not exist/,
        )
        assert.doesNotMatch(log, beginsAgain)
      })

      it('begins again if a base image that it pulls has triggers and variables that name files', async () => {
        registry ??= await startLabRegistry(host, join(lab.folder, 'registry'))
        const base = `${registry.address}/base-${client}`
        const Dockerfile = 'FROM busybox\nENV APP=shop\nONBUILD COPY settings* /out/'
        await host.skep('build', '--push', '-t', base, buildFolder(lab.folder, { Dockerfile }))
        await host.docker('rmi', base)
        const folder = folderWith({
          Dockerfile: `FROM ${base}\nCOPY apps/$APP* /out/`,
          settings: '1',
          'apps/shop': '2',
        })
        const log = await build(folder)
        assert.match(log, beginsAgain)
        assert.doesNotMatch(log, /ERROR/)
        assert.equal(await run('made', 'cd /out; grep . *'), 'settings:1\nshop:2')
        assert.doesNotMatch(await build('--no-cache', folder), beginsAgain)
      })
    })

  it('sends nothing after a change of such a file', async () => {
    const folder = folderWith({ Dockerfile: 'FROM busybox\nCOPY app /', app: 'the application' })
    const build = async (): Promise<string> => (await host.trySkep('build', '--progress', 'plain', folder)).stderr
    // A file that has just changed is sent each time.
    await eventually(
      'the daemon knows the context',
      async () => !/transferring context: [\d.]+\w?B/.test(await build()),
    )
    writeFileSync(join(folder, 'dump.sql'), 'changed')
    const log = await build()
    assert.match(log, /COPY app \/\n#\d+ CACHED/)
    assert.doesNotMatch(log, /transferring context: [\d.]+\w?B/)
  })

  it('leaves them out for Compose and for the plan of a deployment', async () => {
    const services = {
      web: { build: '.' },
      inline: { build: { context: '.', dockerfile_inline: 'FROM busybox\nCOPY app /inline' } },
    }
    const folder = folderWith({ Dockerfile: 'FROM busybox\nCOPY app /', 'compose.json': JSON.stringify({ services }) })
    const file = join(folder, 'compose.json')
    writeFileSync(join(folder, 'app'), 'one')
    assertDumpStayed(await host.skep('compose', '-p', 'shop', '-f', file, 'build'))
    writeFileSync(join(folder, 'app'), 'two')
    const { code, stdout, stderr } = await host.runSkep(
      ['-H', `unix://${host.socketPath}`, 'stack', 'deploy', '-c', file, '--plan', '--build', 'shop'],
      { env: { BUILDKIT_PROGRESS: 'plain' } },
    )
    assert.notEqual(code, 1, stderr)
    assertDumpStayed(stdout + stderr)
  })
})
