import { strict as assert } from 'node:assert'
import { cpSync, mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { loadCheckout } from '#cli/checkout/load-checkout.js'
import { FileWarnings } from '#cli/stack/file-warnings.js'
import { loadStackFile } from '#cli/stack/load.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { execOk } from '#sys/exec.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine, type LineOptions } from './support/run-line.js'

describe('the inputs that a stack remembers', function () {
  this.timeout(60_000)
  const before = process.cwd()
  const environment = { DOCKER_CONFIG: '/nowhere', PATH: process.env['PATH'] }
  const override = 'compose.override.yml'
  const web = { image: 'app', environment: { KEY: '${KEY}', PASSWORD: '${PASSWORD:-admin}' } }
  const debug = { services: { web: { environment: { DEBUG: '1' } } } }
  let root: string
  let daemon: ManagerDaemon
  let api: EngineApi

  beforeEach(async () => {
    root = realpathSync(mkdtempSync(join(tmpdir(), 'skep-inputs-')))
    daemon = await startManagerDaemon(1)
    api = new EngineApi(new Client({ host: daemon.host }))
    const version = await daemon.backends.system.version()
    daemon.backends.system.version = async () => ({ ...version, Platform: { Name: 'skep' } })
    daemon.backends.images.distribution = async () => ({
      Descriptor: { mediaType: '', digest: `sha256:${'1'.repeat(64)}`, size: 1 },
      Platforms: [],
    })
    daemon.manager.agent.behave = ({ spec }) => (spec.container?.env.includes('KEY=bad') ? 'fail' : 'run')
    enter('shop')
    write({ 'compose.yml': { services: { web } }, '.env': 'KEY=key\nPASSWORD=long\nUNUSED=unused\n' })
  })
  afterEach(async () => {
    process.chdir(before)
    await daemon[Symbol.asyncDispose]()
    rmSync(root, { recursive: true })
  })

  function enter(directory: string): void {
    mkdirSync(join(root, directory), { recursive: true })
    process.chdir(join(root, directory))
  }
  function write(files: Record<string, string | object>): void {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(name), { recursive: true })
      writeFileSync(name, typeof content === 'string' ? content : JSON.stringify(content))
    }
  }
  /** Goes on in a copy of the project that lacks these files. */
  function cloneWithout(...names: string[]): void {
    const from = process.cwd()
    enter('other/shop')
    cpSync(from, '.', { recursive: true })
    for (const name of names) rmSync(name)
  }
  async function ignoreOverride(): Promise<void> {
    write({ '.gitignore': `${override}\n` })
    await execOk('git', ['init', '-q'])
  }
  async function run(line: string, code = 0, options: LineOptions = {}): Promise<string> {
    const outcome = await runLine(line, { host: daemon.host, environment, ...options })
    const output = outcome.stdout + outcome.stderr
    assert.equal(outcome.code, code, output)
    return output
  }
  const answering = (answer: string): LineOptions => ({ terminal: true, stdin: `${answer}\n` })
  const withShell = (variables: object): LineOptions => ({ environment: { ...environment, ...variables } })
  const view = () => daemon.manager.store.view()
  const envOf = (name = 'shop_web'): string | undefined =>
    view().byName('service', name)?.spec.task.container?.env.join(' ')
  const production = 'KEY=key PASSWORD=long'
  /** Leaves a stack that remembers no inputs. */
  const forgetInputs = (): Promise<void> =>
    daemon.manager.store.update((tx) => {
      const { inputs: _, reading: _reading, ...stack } = tx.get('stack', 'shop') ?? assert.fail('no stack')
      tx.update('stack', stack)
    })

  it('include the warnings about the file, which come once for each cause, and with every plan', async () => {
    const deploy = async (more: object, flags = '-y'): Promise<string[]> => {
      write({ 'compose.yml': { services: { web: { ...web, ...more } } } })
      const output = await run(`deploy ${flags}`, flags === '--plan' ? 2 : 0)
      return output.match(/^(WARNING: KEY|Ignoring .*)/gm) ?? []
    }
    write({ '.env': 'KEY=ab$cd\n' })
    const ignored = { cpu_count: 1, develop: {} }
    const both = ['WARNING: KEY', 'Ignoring unsupported options: cpu_count']
    assert.deepEqual(await deploy(ignored), both)
    assert.deepEqual(await deploy({ ...ignored, init: true }), [])
    assert.deepEqual(await deploy(ignored, '--plan'), both)
    assert.deepEqual(await deploy({ cpu_percent: 1 }), ['Ignoring unsupported options: cpu_percent'])
    assert.deepEqual(await deploy(ignored), both.slice(1))
  })

  it('include no warning about a path that only differs by the clone', () => {
    const first = new FileWarnings('/ci/1/shop', undefined)
    assert.ok(first.isNews('KEY in /ci/1/shop/.env'))
    const next = new FileWarnings('/ci/2/shop', { Variables: [], ToleratedKeys: [], Warnings: first.listDigests() })
    assert.ok(!next.isNews('KEY in /ci/2/shop/.env'))
  })

  describe('files and profiles', () => {
    beforeEach(() => {
      const tool = { ...web, profiles: ['tools'] }
      write({ 'more.yml': { services: { tool } }, '.env.prod': 'KEY=prod\n', '.env.staging': 'KEY=staging\n' })
    })
    const deployAll = () => run('deploy -f compose.yml -f more.yml --env-file .env.prod --profile tools')

    it('are the defaults of the next deployment, also in a directory below', async () => {
      await deployAll()
      write({ '.env.prod': 'KEY=newer\n', [override]: debug })
      assert.match(await run('deploy'), /^Using compose.yml, more.yml, .env.prod and the profile tools$/m)
      assert.deepEqual([envOf(), envOf('shop_tool')], ['KEY=newer PASSWORD=admin', 'KEY=newer PASSWORD=admin'])
      enter('shop/src')
      assert.match(await run('deploy'), /Nothing has changed/)
    })

    it('are replaced kind by kind, for good', async () => {
      await deployAll()
      assert.match(await run('deploy --profile "" --env-file .env'), /deployed with .env, not .env.prod/)
      assert.deepEqual([envOf(), envOf('shop_tool')], [production, 'KEY=prod PASSWORD=admin'])
      assert.match(await run('deploy'), /^Using compose.yml and more.yml$/m)
      await run('deploy -f compose.yml')
      assert.doesNotMatch(await run('deploy'), /Using/)
      assert.deepEqual([envOf(), envOf('shop_tool')], [production, undefined])
      assert.match(await run('deploy --env-file /dev/null', 1), /the variable KEY is not set/)
      await run('deploy --env-file /dev/null', 0, withShell({ KEY: '', PASSWORD: '' }))
      await run('deploy')
      assert.equal(envOf(), 'KEY= PASSWORD=admin')
    })

    it('follow an env file that lists them, and stay without it', async () => {
      write({ '.env': 'KEY=a\nCOMPOSE_FILE=compose.yml:more.yml\nCOMPOSE_PROFILES=tools\n' })
      await run('deploy')
      rmSync('.env')
      await run('deploy', 0, withShell({ KEY: 'b' }))
      assert.equal(envOf('shop_tool'), 'KEY=b PASSWORD=admin')
      write({ '.env': 'KEY=c\n' })
      await run('deploy')
      assert.equal(envOf('shop_tool'), undefined)
    })

    it('overrule the profiles of an env file, also with none', async () => {
      write({ '.env': 'KEY=a\nCOMPOSE_FILE=compose.yml:more.yml\nCOMPOSE_PROFILES=tools\n' })
      await run('deploy --profile ""')
      assert.match(await run('deploy'), /more.yml and no profile$/m)
      assert.equal(envOf('shop_tool'), undefined)
    })

    it('must exist, if they are Compose files or the command names them', async () => {
      await deployAll()
      cloneWithout('more.yml', '.env.prod')
      assert.match(await run('deploy --yes', 1), /from more.yml, which is missing here[^]*If this is another project/)
      assert.match(await run('deploy --yes -f compose.yml --env-file .env.prod', 1), /no such file/)
      assert.ok(envOf('shop_tool'))
    })

    it('are found if Compose finds none of them, or others', async () => {
      renameSync('compose.yml', 'production.yml')
      await run('deploy -f production.yml')
      assert.match(await run('deploy'), /Nothing has changed/)
      write({ 'deploy/compose.yml': { services: { web } }, 'compose.yml': debug })
      await run('deploy -f deploy/compose.yml --env-file .env.staging staging')
      assert.match(await run('deploy staging'), /Nothing has changed[^]*Using deploy\/compose.yml and .env.staging/)
    })

    it('are kept apart for staging and production', async () => {
      await run('deploy --env-file .env.staging staging')
      assert.match(await run('deploy', 1), /deployed as the stack staging. This would start a new stack shop/)
      await run('deploy --env-file .env.prod')
      assert.match(await run('deploy --env-file .env.staging', 1), /These are the files of stack staging/)
      for (const line of ['deploy staging', 'deploy']) assert.match(await run(line), /Nothing has changed/)
      assert.deepEqual([envOf(), envOf('staging_web')], ['KEY=prod PASSWORD=admin', 'KEY=staging PASSWORD=admin'])
    })

    it('do not pass to a project that has got another name, which the plan says', async () => {
      await run('deploy')
      write({ 'compose.yml': { name: 'store', services: { web } } })
      assert.match(
        await run('deploy'),
        /deployed as the stack shop. store is another stack, which does not get that data/,
      )
    })

    it('are stored by "stack deploy", which does not use them', async () => {
      await run('deploy --env-file .env.prod')
      await run('stack deploy -d shop')
      assert.equal(envOf(), production)
      assert.deepEqual((await api.stacks.inspect('shop')).Inputs, { Files: [], EnvFiles: ['.env'], Profiles: [] })
    })

    it('come back with a rollback, also an automatic one, and with a removed stack', async () => {
      await run('deploy --env-file .env.prod')
      await run('deploy --env-file .env.staging')
      await run('stack rollback shop')
      write({ '.env.bad': 'KEY=bad\n' })
      await run('deploy --env-file .env.bad', 1)
      await run('stack rm shop')
      await run('stack rollback shop')
      rmSync('.env.prod')
      assert.match(await run('deploy'), /.env.prod is missing/)
      assert.equal(envOf(), 'KEY=prod PASSWORD=admin')
    })
  })

  describe('values', () => {
    it('stay while their env file is missing, below those of the shell', async () => {
      await run('deploy')
      cloneWithout('.env')
      assert.match(await run('deploy shop'), /note: .env is missing, so stack shop keeps the values/)
      await run('deploy shop', 0, withShell({ KEY: 'a $b\n=c' }))
      await run('deploy shop')
      assert.equal(envOf(), 'KEY=a $b\n=c PASSWORD=long')
    })

    it('keep the priority of their file, and fill in other env files', async () => {
      write({
        'first.env': 'PART=part\nPASSWORD=first\n',
        '.env': 'KEY=1-$PART\nPASSWORD=dev\n',
        'last.env': 'PASSWORD=last',
      })
      await run('deploy --env-file first.env --env-file .env --env-file last.env')
      cloneWithout('first.env', 'last.env')
      write({ '.env': 'KEY=2-$PART\nPASSWORD=dev\n' })
      await run('deploy shop')
      assert.equal(envOf(), 'KEY=2-part PASSWORD=last')
    })

    it('stay for a name without a value, an env_file, a config and an included project', async () => {
      const env_file = ['web.env', { path: 'optional.env', required: false }]
      const services = { web: { image: 'app', environment: ['KEY'], env_file, configs: ['site'] } }
      write({
        'compose.yml': { include: ['db/db.yml'], services, configs: { site: { environment: 'PASSWORD' } } },
        'db/db.yml': { services: { db: { image: 'db', environment: { OWN: '${OWN:-default}' } } } },
        ...{ 'db/.env': 'OWN=own', 'web.env': 'A=a', 'optional.env': 'B=b' },
      })
      await run('deploy')
      cloneWithout('.env', 'db/.env', 'web.env', 'optional.env')
      for (let round = 0; round < 2; round++) assert.match(await run('deploy shop'), /Nothing has changed/)
      assert.deepEqual([envOf(), envOf('shop_db')], ['A=a B=b KEY=key', 'OWN=own'])
    })

    it('are not stored unless a service shows them, and a secret keeps its content', async () => {
      const file = { services: { web: { ...web, secrets: ['token'] } }, secrets: { token: { environment: 'TOKEN' } } }
      write({ 'compose.yml': file, '.env': 'KEY=key\nUNUSED=hidden\nTOKEN=hidden\n' })
      await run('deploy')
      assert.deepEqual((await api.stacks.inputs('shop'))?.Values?.[0]?.Variables, ['KEY=key', 'UNUSED', 'TOKEN'])
      assert.doesNotMatch(JSON.stringify([await api.stacks.inspect('shop'), await api.stacks.list()]), /KEY=/)
      rmSync('.env')
      await run('deploy', 0, withShell({ KEY: 'new' }))
      assert.equal(Buffer.from(view().byName('secret', 'shop_token')?.spec.data ?? []).toString(), 'hidden')
      write({ 'compose.yml': { services: { web: { ...web, hostname: '${UNUSED:-guess}' } } } })
      assert.match(await run('deploy --yes', 1), /does not remember these variables of it: UNUSED\./)
      await run('stack rm shop')
      assert.equal(view().byName('secret', 'shop_token'), undefined)
    })

    it("are not stored for a secret's content, or a followed commit", async () => {
      write({ 'compose.yml': { services: { web }, secrets: { token: { content: 'a-${UNUSED}' } } } })
      await run('deploy')
      assert.doesNotMatch(JSON.stringify(await api.stacks.inputs('shop')), /unused/)
      const order = { stack: 'shop', commit: 'a'.repeat(40), root, programs: '', directory: 'shop', files: [] }
      const { inputs } = await loadCheckout({ ...order, variables: { KEY: 'stored' } })
      assert.deepEqual(inputs, { Files: [], EnvFiles: [], Profiles: [] })
    })

    it('are not stored for a service of an inactive profile, which needs them only once it is deployed', async () => {
      const tool = { image: 'tool', profiles: ['tools'], environment: { TOKEN: '${UNUSED}', KEY: '${KEY}' } }
      write({ 'compose.yml': { services: { web, tool } } })
      await run('deploy')
      assert.deepEqual((await api.stacks.inputs('shop'))?.Values?.[0]?.Variables, [
        'KEY=key',
        'PASSWORD=long',
        'UNUSED',
      ])
      cloneWithout('.env')
      assert.match(await run('deploy shop'), /Nothing has changed/)
      assert.match(await run('deploy --profile tools shop', 1), /does not remember these variables of it: UNUSED\./)
    })

    it("are not stored for a build's arguments, unless a service shows them too", async () => {
      const build = { context: '.', args: { TOKEN: '${UNUSED}', KEY: '${KEY}' } }
      write({ 'compose.yml': { services: { web: { ...web, build } } } })
      const settings = { cwd: process.cwd(), environment, home: undefined, interpolate: true, resolvePaths: true }
      const { inputs } = await loadStackFile([], { ...settings, onMissing: () => undefined, stdin: async () => '' })
      assert.deepEqual(inputs?.Values?.[0]?.Variables, ['KEY=key', 'PASSWORD=long', 'UNUSED'])
    })

    const losses: Record<string, () => Promise<unknown>> = {
      'that remembers no inputs': forgetInputs,
      'that a client has deployed without its inputs': async () => {
        const Services = [(await api.services.inspect('shop_web')).Spec ?? {}]
        await api.plans.apply({ Stack: 'shop', Services, File: {} })
      },
      'whose values are too large': async () => {
        write({ '.env': `KEY=key\nPASSWORD=long\n${'N'.repeat(70_000)}=1` })
        await run('deploy')
      },
    }
    for (const [stack, loseValues] of Object.entries(losses))
      it(`are not replaced unasked in a stack ${stack}`, async () => {
        await run('deploy')
        await loseValues()
        cloneWithout('.env')
        assert.match(await run('deploy --yes shop', 1), /the variable KEY is not set, but stack shop runs with a value/)
        const lacking = await run('deploy --yes shop', 1, withShell({ KEY: 'new' }))
        assert.match(lacking, /variable PASSWORD is not set, but stack shop runs|lacks an env file with PASSWORD/)
        await run('deploy shop', 0, withShell({ KEY: 'new', PASSWORD: 'long' }))
        assert.equal(envOf(), 'KEY=new PASSWORD=long')
      })

    it('have a limit in the API', async () => {
      const Inputs = { Files: ['a'.repeat(70_000)], EnvFiles: [], Profiles: [] }
      await assert.rejects(api.plans.apply({ Stack: 'shop', Inputs }), /Inputs may have up to 65536 bytes/)
    })
  })

  describe('a variable that is not set', () => {
    const withWeb = (keys: object, top = {}): void =>
      write({ 'compose.yml': { services: { web: { image: 'app', ...keys } }, ...top } })
    const lost = /the variable TOKEN is not set, but stack shop runs with a value for it/
    const uses = {
      environment: { environment: { A: 'a-${TOKEN}' } },
      command: { command: 'serve --password $TOKEN' },
      'environment as a bare name': { environment: ['TOKEN'] },
      'a label': { labels: { a: '${TOKEN}' } },
      'an env file': { environment: { A: '${URL}' } },
      'a place with a default': { environment: { A: '${TOKEN:-changeme}' } },
    }
    for (const [place, keys] of Object.entries(uses))
      it(`is refused in ${place} once it has had a value`, async () => {
        withWeb(keys)
        write({ '.env': place === 'an env file' ? 'URL=db://me:${TOKEN}@db\n' : '' })
        for (const shell of [{}, {}, { TOKEN: 'secret' }]) await run('stack deploy -d shop', 0, withShell(shell))
        for (const line of ['stack deploy -d shop', 'deploy --yes']) assert.match(await run(line, 1), lost)
        assert.match(JSON.stringify(view().byName('service', 'shop_web')?.spec), /secret"|secret@/)
        await run('stack deploy -d shop', 0, withShell({ TOKEN: '' }))
        await run('stack deploy -d shop')
      })

    it('is told from the services of a stack that has not noted its variables', async () => {
      for (const keys of [uses.environment, uses.command]) {
        withWeb(keys)
        await run('stack deploy -d shop', 0, withShell({ TOKEN: 'secret' }))
        await forgetInputs()
        assert.match(await run('stack deploy -d shop', 1), lost)
      }
      withWeb({ environment: { A: '${TOKEN:-}' } })
      await run('stack deploy -d shop')
      assert.equal(envOf(), 'A=')
    })

    it('is refused in a port or path, unless the stack has that already', async () => {
      const ports = ['${BIND}:5432:5432']
      for (const [keys, top, place] of [
        [{ ports }, {}, 'services.web.ports'],
        [{ volumes: ['${BIND}/db:/db'] }, {}, 'services.web.volumes'],
        [{ volumes: ['db:/db'] }, { volumes: { db: { name: 'db${BIND}' } } }, 'volumes.db.name'],
      ] as const) {
        withWeb(keys, top)
        assert.ok((await run('deploy --yes', 1)).includes(`port or path in ${place}. Set it, or write \${BIND:-}`))
      }
      assert.equal(envOf(), undefined)
      await run('network create --driver overlay --ingress ingress')
      withWeb({ ports: ['${BIND:-}:5432:5432'] })
      await run('deploy')
      withWeb({ ports })
      assert.match(await run('deploy'), /Nothing has changed/)
      await run('deploy', 0, withShell({ BIND: '127.0.0.1' }))
      await forgetInputs()
      assert.match(await run('deploy', 1), /part of a port or path/)
    })

    it('does not count in what is not deployed', async () => {
      const ports = ['${BIND}:80:80']
      write({
        'compose.yml': {
          services: { web: { ...web, ports }, tool: { ...web, ports, profiles: ['tools'] } },
          'x-own': { ports },
        },
        'more.yml': 'services: {web: {ports: !reset []}}',
      })
      await run('deploy -f compose.yml -f more.yml')
    })
  })

  describe('an override file that nobody has named', () => {
    const debugging = `DEBUG=1 ${production}`

    it('is asked about once, and a clone without it keeps the answer', async () => {
      write({ [override]: debug })
      assert.match(await run('deploy', 0, answering('n')), /Deploy it to stack shop/)
      rmSync(override)
      await run('deploy')
      write({ [override]: debug })
      assert.doesNotMatch(await run('deploy', 0, answering('y')), /\[y\/N]/)
      assert.equal(envOf(), production)
      await run(`deploy -f compose.yml -f ${override}`)
      assert.doesNotMatch(await run('deploy', 0, answering('n')), /\[y\/N]/)
      assert.equal(envOf(), debugging)
    })

    it('is refused without a terminal, whatever git knows of it, until the files are named', async () => {
      write({ [override]: debug })
      const refusal = /To deploy it, add "(.+?)". To leave it out, add "(.+?)"/
      assert.match(await run('deploy', 1), refusal)
      await ignoreOverride()
      assert.match(await run('deploy --plan', 1), refusal)
      await execOk('git', ['add', '--force', override])
      const [, both, one] = refusal.exec(await run('deploy --yes', 1, { terminal: true })) ?? []
      assert.equal(envOf(), undefined)
      for (const line of [`deploy ${one}`, 'deploy']) await run(line)
      assert.equal(envOf(), production)
      for (const line of [`deploy ${both}`, 'deploy']) await run(line)
      assert.equal(envOf(), debugging)
      rmSync(override)
      assert.match(await run('deploy'), /loses the settings of compose.override.yml/)
      assert.equal(envOf(), production)
    })

    it('stays out of a stack that was deployed beside it while git ignored it', async () => {
      await ignoreOverride()
      await run('deploy')
      write({ [override]: debug })
      utimesSync(override, 0, 0)
      assert.match(await run('deploy'), /Nothing has changed[^]*Leaving out compose.override.yml/)
    })

    it('is refused by "stack deploy" too, unless the stack runs with it', async () => {
      await run('stack deploy -d shop')
      write({ [override]: debug })
      await run('stack deploy -d shop', 1)
      await forgetInputs()
      const [, both] = /To deploy it, add "(.+?)"/.exec(await run('stack deploy -d shop', 1)) ?? []
      assert.equal(envOf(), production)
      for (const line of [`stack deploy -d ${both} shop`, 'stack deploy -d shop']) await run(line)
      await forgetInputs()
      await run('stack deploy -d shop')
      assert.equal(envOf(), debugging)
    })

    it("is neither dropped nor replaced by a colleague's, if it is not in git", async () => {
      await ignoreOverride()
      write({ [override]: debug })
      await run('deploy', 0, answering('y'))
      cloneWithout(override)
      assert.match(await run('deploy --yes shop', 1), /runs with a compose.override.yml that is not in git/)
      write({ [override]: { services: { web: { environment: { DEBUG: 'mine' } } } } })
      assert.match(await run('deploy shop', 1), /nobody has named it/)
      write({ [override]: debug })
      assert.match(await run('deploy shop'), /Nothing has changed/)
    })

    it('stays in a stack without remembered inputs that has had it, and is asked about if it came later', async () => {
      await ignoreOverride()
      await run('deploy')
      await forgetInputs()
      write({ [override]: debug })
      // The manager's clock is simulated, so its revision is moved to before the file was made.
      await daemon.manager.store.update((tx) => {
        const stack = tx.get('stack', 'shop') ?? assert.fail('no stack')
        tx.update('stack', { ...stack, revisions: stack.revisions.map((one) => ({ ...one, timeMs: 5_000 })) })
      })
      assert.match(await run('deploy', 1), /nobody has named it/)
      utimesSync(override, 1, 1)
      await run('deploy')
      assert.equal(envOf(), debugging)
    })
  })

  describe('a new stack', () => {
    it('is refused if x-paths names a path that no service of any profile binds', async () => {
      const tool = { ...web, profiles: ['tools'], volumes: ['./data:/data'] }
      write({ 'compose.yml': { services: { web, tool }, 'x-paths': { './dta': 'volume' } } })
      assert.match(await run('deploy', 1), /x-paths names \.\/dta, which no service binds/)
      write({ 'compose.yml': { services: { web, tool }, 'x-paths': { './data': 'volume' } } })
      await run('deploy')
    })

    it("is asked about if it has a service's name, unless that is the project's", async () => {
      for (const name of ['web', 'shop_web'])
        assert.match(await run(`deploy ${name}`, 1), /is a service of this project[^]*--if-plan/)
      assert.equal(view().count('service'), 0)
      write({ 'compose.yml': { services: { shop: web } } })
      await run('deploy shop')
    })

    it('is asked about if the directory of another one was renamed', async () => {
      await run('deploy')
      renameSync(join(root, 'shop'), join(root, 'store'))
      enter('store')
      assert.match(await run('deploy', 1), /stack shop was deployed from .*shop, which no longer exists/)
      assert.match(await run('deploy shop'), /Nothing has changed/)
      assert.equal(envOf('store_web'), undefined)
    })
  })
})
