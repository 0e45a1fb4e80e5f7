import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { compareOrigins, findOrigin, nameRepository, type OriginFacts } from '#cli/commands/deploy/origin.js'
import { addressOf, describeSites, explainCertificates } from '#cli/commands/deploy/sites.js'
import type { Context } from '#cli/context.js'
import { listBuildRegistries } from '#cli/stack/build-bases.js'
import { groupBuilds, type ServiceBuild } from '#cli/stack/side-by-side.js'
import type { Build } from '#compose/specification.js'
import { sealStack } from '#manager/stacks/rules/seal.js'
import type { Site } from '#model/monitoring/site.js'
import { execOk } from '#sys/exec.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { FakeDaemon } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

describe('skep deploy', () => {
  let root: string
  beforeEach(() => (root = mkdtempSync(join(tmpdir(), 'skep-deploy-'))))
  afterEach(() => rmSync(root, { recursive: true }))

  function writeProject(directory: string, file: object): string {
    mkdirSync(join(root, directory), { recursive: true })
    writeFileSync(join(root, directory, 'compose.yml'), JSON.stringify(file))
    return join(root, directory, 'compose.yml')
  }

  it("asks Docker's engine for nothing but its version", async () => {
    const version = { Platform: { Name: 'Docker Engine - Community' }, Version: '29.1.0' }
    await using daemon = await FakeDaemon.start({ 'GET /version': version })
    const file = writeProject('app', { services: { web: { build: '.' } } })
    const { code, stderr } = await runLine(['deploy', '-y', '-f', file], { host: daemon.host })
    assert.equal(code, 1)
    assert.match(stderr, /is not skep, but Docker Engine - Community 29\.1\.0/)
    assert.deepEqual(
      daemon.calls.map(({ path }) => path),
      ['/version'],
    )
  })

  describe('with a manager', () => {
    let daemon: ManagerDaemon
    beforeEach(async () => {
      daemon = await startManagerDaemon(1)
      const version = await daemon.backends.system.version()
      daemon.backends.system.version = async () => ({ ...version, Platform: { Name: 'skep' } })
      daemon.backends.images.distribution = async () => ({
        Descriptor: { mediaType: '', digest: `sha256:${'1'.repeat(64)}`, size: 1 },
        Platforms: [{ architecture: 'amd64', os: 'linux' }],
      })
    })
    afterEach(() => daemon[Symbol.asyncDispose]())

    /** No agent runs the tasks, so the wait ends with its timeout. */
    const deploy = (file: string, options: Parameters<typeof runLine>[1] = {}, ...words: string[]) =>
      runLine(['deploy', '--timeout=1s', '-f', file, ...words], { host: daemon.host, ...options })
    const containerOf = (name: string) => daemon.manager.store.view().byName('service', name)?.spec.task.container

    it("asks before a typo in a fork's name starts a stack without a seal", async () => {
      const file = writeProject('shop', { services: { web: { image: 'web:1' } } })
      await deploy(file, {}, 'try')
      const seal = { original: 'shop', isDrill: false, openings: { routes: {}, egress: [], env: [] } }
      await daemon.manager.store.update((tx) => sealStack(tx, 'try', seal))
      assert.match((await deploy(file, {}, 'tyr')).stderr, /Did you mean the fork try/)
      assert.equal(containerOf('tyr_web'), undefined)
    })

    it('names the way to the image of a service whose source is not here', async () => {
      const { code, stderr } = await deploy(
        writeProject('chat', { services: { web: { image: 'web:1', build: '..' } } }),
      )
      assert.equal(code, 1)
      assert.match(stderr, /web cannot be built, because \S+Dockerfile does not exist\. To run the image web:1 instead/)
      assert.equal(containerOf('chat_web'), undefined)
    })

    it('names the stack by the argument, the variable, the file or the directory', async () => {
      const services = { web: { image: 'web:1', hostname: '${COMPOSE_PROJECT_NAME}' } }
      const named = writeProject('a', { name: 'filed', services })
      const environment = { DOCKER_CONFIG: '/nowhere', COMPOSE_PROJECT_NAME: 'varied' }
      await deploy(named, { environment }, 'given')
      await deploy(named, { environment })
      await deploy(named)
      await deploy(writeProject('-My.Shop', { services }))
      for (const name of ['given', 'varied', 'filed', 'myshop'])
        assert.equal(containerOf(`${name}_web`)?.hostname, name)
      assert.match((await deploy(writeProject('店', { services }))).stderr, /gives no name for the stack/)
    })

    it('begins its plan with a password that a database will not read', async () => {
      const planWith = async (password: string, volume: string, ...flags: string[]): Promise<string> => {
        const environment = { POSTGRES_PASSWORD: password, MYSQL_ROOT_PASSWORD_FILE: '/run/secrets/root' }
        const services = {
          db: { image: 'postgres:17', environment, volumes: [`${volume}:/var/lib/postgresql/data`] },
          sql: { image: 'mysql:8', environment, secrets: ['root'], volumes: ['sql:/var/lib/mysql'] },
          web: { image: 'web:1', environment },
        }
        const file = writeProject('app', {
          services,
          volumes: { [volume]: {}, sql: {} },
          secrets: { root: { file: 'root' } },
        })
        writeFileSync(join(root, 'app/root'), password)
        return (await deploy(file, {}, ...flags)).stdout
      }
      assert.doesNotMatch((await planWith('a', 'one')) + (await planWith('a', 'one', '--plan')), /ATTENTION/)
      assert.match(
        await planWith('secret', 'one', '--plan'),
        /^ATTENTION: db reads POSTGRES_PASSWORD only at its first start.*\nATTENTION: sql reads MYSQL_ROOT_PASSWORD_FILE .*\n(?!ATTENTION)/,
      )
      assert.doesNotMatch(await planWith('b', 'two', '--plan'), /db reads/)
    })

    it("sends each service the login of its image's registry, and survives a broken helper", async () => {
      const auth = Buffer.from('ann:secret').toString('base64')
      const config = {
        auths: { 'one.test': { auth }, 'unused.test': { auth } },
        credHelpers: { 'two.test': 'missing' },
      }
      writeFileSync(join(root, 'config.json'), JSON.stringify(config))
      const services = {
        one: { image: 'one.test/a:1' },
        two: { image: 'two.test/a:1' },
        three: { image: 'three.test/a:1' },
      }
      const { stderr } = await deploy(writeProject('app', { services }), { environment: { DOCKER_CONFIG: root } })
      const logins = Object.keys(services).map((key) => containerOf(`app_${key}`)?.registryAuth ?? '')
      assert.match(Buffer.from(logins[0] ?? '', 'base64').toString(), /"serveraddress":"one\.test"/)
      assert.deepEqual(logins.slice(1), ['', ''])
      assert.deepEqual(stderr.match(/no login is sent for \S+/g), ['no login is sent for two.test:'])
    })

    it('asks on a terminal before it replaces the project of another directory', async () => {
      await deploy(writeProject('one/app', { services: { web: { image: 'one:1' } } }))
      const other = writeProject('two/app', { services: { web: { image: 'two:1' } } })
      const declined = await deploy(other, { terminal: true, stdin: 'n\n' })
      assert.match(declined.stdout, /last deployed from .*one\/app[^]*Deploy this\? \[y\/N\]/)
      assert.equal(declined.code, 1)
      assert.match(containerOf('app_web')?.image ?? '', /^one:1/)
      await deploy(other, { terminal: true, stdin: 'y\n' })
      assert.match(containerOf('app_web')?.image ?? '', /^two:1/)
    })
  })

  describe("a project's origin", () => {
    it('has one name for all spellings of a remote, without its credentials', async () => {
      for (const remote of [
        'git@github.com:Acme/shop.git',
        'ssh://git@github.com:22/acme/shop',
        'https://ci:to/k@n@github.com/acme/shop.git/',
        'https://github.com/acme/shop?token=1',
      ])
        assert.equal(nameRepository(remote), 'github.com/acme/shop')
      for (const remote of ['/srv/git/shop', '../shop', 'C:\\git\\shop', 'file:///srv/shop'])
        assert.equal(nameRepository(remote), '')
      mkdirSync(join(root, 'api'))
      await execOk('git', ['init', '-q', root])
      await execOk('git', ['-C', root, 'remote', 'add', 'origin', 'git@example.test:acme/shop.git'])
      assert.equal((await findOrigin(join(root, 'api'), process.env)).Repository, 'example.test/acme/shop/api')
    })

    const at = (Machine: string, Directory: string, Repository = '') => ({ Machine, Directory, Repository })
    const cases: [string, OriginFacts['source'], ReturnType<typeof at>, string][] = [
      ['the same directory', 'directory', at('laptop', '/a/app', 'moved'), 'nothing'],
      ['a clone on another machine', 'directory', at('ci', '/builds/app', 'git/a'), 'nothing'],
      ['a second clone on the machine', 'directory', at('laptop', '/b/app', 'git/a'), 'question'],
      ['another repository at the same path', 'directory', at('ci', '/a/app', 'git/b'), 'question'],
      ['a copy of a file that has a name', 'files', at('laptop', '/b/app'), 'note'],
      ['the same name in the file of another repository', 'files', at('laptop', '/b/app', 'git/b'), 'question'],
      ['a name in the command', 'argument', at('laptop', '/b/app', 'git/b'), 'note'],
    ]
    for (const [what, source, origin, expected] of cases)
      it(`gives ${expected} for ${what}`, () => {
        const present = { Services: ['app_web'], Origin: at('laptop', '/a/app', 'git/a') }
        const facts = { stack: 'app', source, origin, services: ['app_web'], present, replaced: undefined }
        const { notes, concerns } = compareOrigins({ ...facts, namesFiles: false })
        assert.equal(concerns.length > 0 ? 'question' : notes.length > 0 ? 'note' : 'nothing', expected)
      })

    it('does not let a second file in the directory remove all of the first unasked', () => {
      const origin = at('laptop', '/a/app')
      const asks = (Services: string[], services: string[], namesFiles: boolean): boolean => {
        const facts = { stack: 'app', origin, services, namesFiles, replaced: undefined }
        return compareOrigins({ ...facts, source: 'files', present: { Services, Origin: origin } }).concerns.length > 0
      }
      assert.ok(asks(['app_web'], ['app_monitor'], true))
      assert.ok(asks(['app_monitor'], ['app_web', 'app_db'], false))
      assert.ok(!asks(['app_web'], ['app_renamed'], false))
      assert.ok(!asks(['app_web', 'app_db'], ['app_renamed', 'app_db'], true))
    })
  })

  describe('builds', () => {
    const buildOf = (key: string, build: Build, image = key, bases: string[] = []): ServiceBuild => ({
      ...{ key, service: {}, image, names: [image], bases },
      build: { context: '/app', ...build },
    })
    const describeGroups = (...builds: ServiceBuild[]): string[] =>
      groupBuilds(builds).map(({ keys, after }) => `${keys.join('+')} after ${after.map(({ key }) => key).join()}`)

    it('are joined if they are equal, and wait only for their bases', () => {
      assert.deepEqual(
        describeGroups(
          buildOf('a', {}),
          buildOf('b', { target: 'b' }),
          buildOf('c', { tags: ['more'] }),
          buildOf('d', { target: 'd' }, 'd', ['c']),
          buildOf('e', { context: 'https://example.test/e.git' }),
        ),
        ['a+c after ', 'b after ', 'd after a', 'e after a,b,d'],
      )
    })

    it('keep their order if they differ and have one name', () => {
      const builds = [buildOf('a', {}, 'app'), buildOf('b', { target: 'b' }, 'app'), buildOf('c', {}, 'app')]
      assert.deepEqual(describeGroups(...builds), ['a after ', 'b after a', 'c after a,b'])
    })

    it('get the logins of the registries that they name, or all if a variable may name one', () => {
      const dockerfile_inline = 'FROM one.test/a AS base\nFROM base\nCOPY --from=two.test/b / /'
      const cache_from = ['type=registry,ref=three.test/c']
      assert.deepEqual(listBuildRegistries({ dockerfile_inline, cache_from }), ['one.test', 'two.test', 'three.test'])
      assert.equal(listBuildRegistries({ dockerfile_inline: 'ARG A B=one.test\nFROM ${B}/a' }), undefined)
    })

    it('get the login for the first line of a Dockerfile that has a byte-order mark', () => {
      const context = mkdtempSync(join(tmpdir(), 'skep-bases-'))
      using _removal = { [Symbol.dispose]: () => rmSync(context, { recursive: true }) }
      writeFileSync(join(context, 'Dockerfile'), '\ufeffFROM one.test/a\n')
      assert.deepEqual(listBuildRegistries({ context }), ['one.test'])
    })
  })

  describe('sites', () => {
    const port = (Address: string, more: Partial<Site> = {}): Site => ({
      ...{ Kind: 'port', Address, Service: 'web', State: 'answers', Detail: '' },
      ...more,
    })

    it('name why a failing route has no certificate', async () => {
      const route = (Name: string) => ({ URL: `https://${Name}`, Certificates: [{ Name, Error: 'no DNS record' }] })
      const context = { api: { http: { list: async () => [route('a.test'), route('b.test')] } } } as unknown as Context
      const sites = [
        port('https://a.test', { Kind: 'route', State: 'fails' }),
        port('https://b.test', { Kind: 'route' }),
      ]
      assert.deepEqual(await explainCertificates(context, sites), ['The certificate of a.test: no DNS record'])
    })

    it("have the host's address, unless they are bound to one", () => {
      assert.equal(addressOf(port('80/tcp', { Status: 200 }), 'fd00::1'), 'http://[fd00::1]:80')
      assert.equal(addressOf(port('53/udp'), 'host1'), 'host1:53/udp')
      assert.equal(addressOf(port('127.0.0.1:5432/tcp'), 'host1'), '127.0.0.1:5432 (only on the hosts themselves)')
    })

    it('tell a laptop that it cannot open a name under localhost', async () => {
      const describeFrom = (host: string, url: string) =>
        describeSites({ host } as Context, [port(url, { Kind: 'route' })])
      assert.match(await describeFrom('ssh://host1', 'https://shop.localhost'), /only on the hosts themselves/)
      assert.doesNotMatch(await describeFrom('ssh://host1', 'https://localhost.example.com'), /only on/)
      assert.doesNotMatch(await describeFrom('unix:///lab.sock', 'https://shop.localhost'), /only on/)
    })
  })
})
