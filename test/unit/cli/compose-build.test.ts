import { strict as assert } from 'node:assert'
import { join } from 'node:path'
import { buildFlags } from '#cli/compose/build-service.js'
import { ProjectFolder } from '../compose/support.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

describe('the builds of a Compose project', () => {
  let folder: ProjectFolder
  beforeEach(() => {
    folder = new ProjectFolder()
  })
  afterEach(() => folder.remove())

  async function dryRun(line: string, services: string): Promise<{ built: string[]; stderr: string }> {
    folder.write({ 'compose.yml': `secrets: {key: {environment: KEY}}\nservices:\n${services}` })
    await using daemon = await FakeDaemon.start({
      'GET /containers/json': [],
      'GET /networks': [],
      'GET /volumes': { Volumes: [] },
    })
    const file = join(folder.path, 'compose.yml')
    const { code, stdout, stderr } = await runLine(`compose --dry-run -f ${file} ${line}`, { host: daemon.host })
    assert.equal(code, 0, stderr)
    return {
      built: [...(stdout + stderr).matchAll(/Image shop-(\w+)\s+Building/g)].map(([, name = '']) => name),
      stderr,
    }
  }

  const chain = `
  app: {build: ., depends_on: [db]}
  db: {image: db, depends_on: [base]}
  base: {build: .}`

  it('follow depends_on, also through services that are not built', async () => {
    for (const line of ['build', 'build app base', 'build --with-dependencies app', 'up -d --build', 'create'])
      assert.deepEqual((await dryRun(line, chain)).built, ['base', 'app'], line)
  })

  it('leave out dependencies that are not named', async () => {
    assert.deepEqual((await dryRun('build app', chain)).built, ['app'])
  })

  it('start with a service that is a context, even if it depends on its user', async () => {
    const services = `
  app: {build: {context: ., additional_contexts: {base: "service:base"}}}
  base: {build: ., depends_on: [app]}`
    for (const line of ['build', 'build app', 'build base app'])
      assert.deepEqual((await dryRun(line, services)).built, ['base', 'app'], line)
  })

  it('get the keys for the cache, limits and attestations', async () => {
    const keys = 'no_cache_filter: [a, b], ulimits: {nofile: 777, nproc: {soft: 1, hard: 2}}, isolation: default'
    folder.write({ 'compose.yml': `services: {app: {build: {${keys}, provenance: mode=max, sbom: true}}}` })
    const project = await folder.load()
    assert.equal(
      buildFlags(project, project.services['app']?.build ?? {}).join(' '),
      '--isolation default --no-cache-filter a --no-cache-filter b --provenance mode=max --sbom true --ulimit nofile=777:777 --ulimit nproc=1:2',
    )
  })

  it('warn of keys that have no effect', async () => {
    const keys = 'privileged: true, entitlements: [security.insecure], secrets: [{source: key, uid: "5"}]'
    const { stderr } = await dryRun('build', `  app: {build: {${keys}}}`)
    const warned = [...stderr.matchAll(/service app: build\.(\S+) has no effect/g)].map(([, key]) => key)
    assert.deepEqual(warned, ['privileged', 'entitlements', 'secrets.uid'])
  })
})
