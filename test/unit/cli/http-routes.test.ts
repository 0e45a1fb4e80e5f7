import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { startManagerDaemon, type ManagerDaemon } from '#test/support/api/manager-daemon.js'
import { runLine } from './support/run-line.js'

describe('HTTP routes on the command line', () => {
  let daemon: ManagerDaemon
  let directory: string
  beforeEach(async () => {
    daemon = await startManagerDaemon(2)
    directory = mkdtempSync(join(tmpdir(), 'skep-routes-'))
  })
  afterEach(async () => {
    rmSync(directory, { recursive: true })
    await daemon[Symbol.asyncDispose]()
  })

  const run = (line: string, stdin = '') => runLine(line, { host: daemon.host, stdin })
  const succeed = async (line: string, stdin = ''): Promise<string> => {
    const { code, stdout, stderr } = await run(line, stdin)
    assert.equal(code, 0, stderr)
    await daemon.manager.pass(2_000, 500)
    return stdout
  }
  const fail = async (line: string, message: RegExp, stdin = ''): Promise<void> => {
    const { code, stderr } = await run(line, stdin)
    assert.notEqual(code, 0)
    assert.match(stderr, message)
  }
  const labelOf = async (name: string) => (await daemon.control.getService(name)).spec.labels['skep.http']
  const fileWith = (name: string, text: string): string => {
    writeFileSync(join(directory, name), text)
    return join(directory, name)
  }
  const create = 'service create -d --no-resolve-image --name web'
  const deploy = 'stack deploy --resolve-image never -c - shop'

  it('are added, replaced and removed by their name and path', async () => {
    await fail(`${create} --http a.test x:1`, /invalid argument "a.test" for "--http" flag: .*NAME\[\/PATH\]=PORT/)
    await fail(`${create} --http a.test=1 --http A.test=2 x:1`, /a.test is given twice/)
    const { stdout, stderr } = await run(`${create} --http 'a.test=80 sticky' -l skep.http=b.test/api=81 x:1`)
    assert.match(stdout, /^\w+\n$/, 'scripts read only the id')
    assert.match(
      stderr,
      /Service web will answer at https:\/\/b.test\/api\nService web will answer at https:\/\/a.test\n$/,
    )
    await succeed('service update -d --http-add A.test.=90 --http-add c.test=80 --http-rm B.test/api/ web')
    assert.equal(await labelOf('web'), 'A.test.=90, c.test=80')
    await fail('service update -d --http-rm d.test web', /no HTTP route d.test: it has a.test, c.test/)
    await succeed('service update -d --http d.test=80 web')
    assert.equal(await labelOf('web'), 'd.test=80')
    await succeed('service update -d --http-rm d.test web')
    assert.equal(await labelOf('web'), undefined)
  })

  it('are not promised to answer while a port of the proxy is held, also without a wait', async () => {
    const problem = { NodeID: 'n1', NodeName: 'h1', Error: 'port 80 is in use' }
    Object.assign(daemon.backends.http, { foreseeProxyProblems: async () => [problem] })
    const { stderr } = await run(`${create} --http a.test=80 x:1`)
    assert.match(
      stderr,
      /web has the route https:\/\/a.test, but the proxy on h1 has a problem\.\nPort 80 is in use\.\n$/,
    )
    assert.equal((await run('swarm update --http-port 81')).stderr, 'WARNING: the proxy on h1: port 80 is in use\n')
  })

  it('are listed with the ports of the swarm', async () => {
    await succeed('swarm update --https-port 8443')
    await succeed(`${create} --http 'a.test=80, b.test=81 https=off, c.test=82, d.test=83' x:1`)
    assert.equal(
      await succeed('service ls --format {{.Ports}}'),
      'https://a.test:8443->80, http://b.test->81, https://c.test:8443->82, 1 more\n',
    )
    assert.match(await succeed('service inspect --pretty web'), /HTTP Routes:\n https:\/\/a.test:8443 -> 80\n/)
  })

  it('have settings that survive other clients, and a key that no client reads', async () => {
    const key = fileWith('key', 'c2VjcmV0\n')
    await fail('swarm update --acme-eab-kid id', /needs --acme-eab-key-file/)
    await fail(`swarm update --acme-ca-cert ${key}`, /must be certificates in PEM/)
    await succeed(
      `swarm update --acme-eab-kid id --acme-eab-key-file ${key} --acme-staging --http-trusted-proxy 10.0.0.0/8,fd00::1`,
    )
    await succeed('swarm update --acme-email ops@example.test')
    const api = new EngineApi(new Client({ host: daemon.host }))
    const swarm = await api.swarm.inspect()
    assert.doesNotMatch(JSON.stringify([swarm, await api.system.info()]), /c2VjcmV0/)
    const { Skep: _, ...dockersFields } = swarm.Spec ?? {}
    await api.swarm.update(swarm.Version?.Index ?? 0, dockersFields)
    const settings = async () => {
      const { http } = (await daemon.control.getCluster()).spec
      return [http?.acmeEabKey, http?.acmeStaging, http?.trustedProxies, http?.acmeEmail]
    }
    assert.deepEqual(await settings(), ['c2VjcmV0', true, ['10.0.0.0/8', 'fd00::1'], 'ops@example.test'])
    await succeed(`swarm update --acme-eab-kid '' --acme-staging=false --http-trusted-proxy '' --acme-email ''`)
    assert.deepEqual(await settings(), ['', false, [], ''])
  })

  it('come from x-http, with the secrets of the stack', async () => {
    const file = (route: string) => `
services: {web: {image: x, x-http: [a.test=80, "${route}"]}}
secrets: {users: {content: "ann:$$6$$salt$$${'h'.repeat(86)}"}}`
    await fail(deploy, /services.web.x-http: invalid HTTP route "b.test"/, file('b.test'))
    await fail(deploy, /services.web.x-http: undefined secret "staff"/, file('b.test=80 basic-auth=staff'))
    const stdout = await succeed(deploy, file('b.test=80 basic-auth=users'))
    assert.match(stdout, /Service shop_web will answer at https:\/\/b.test\n$/)
    assert.equal(await labelOf('shop_web'), 'a.test=80, b.test=80 basic-auth=shop_users')
    // A rollback still needs the secret.
    await succeed(deploy.replace('-c', '--prune -c'), 'services: {web: {image: x, x-http: a.test=80}}')
    await succeed('service rollback -d shop_web')
    await succeed('stack rm shop')
    assert.equal(await succeed('secret ls -q'), '')
  })

  it('keep a quoted header as it is, in flags, labels and x-http', async () => {
    const route = 'a.test=80 header="A: b, c hsts=1d cert=d" compress'
    for (const given of [`--http '${route}'`, `-l 'skep.http=${route}'`]) {
      await succeed(`${create} ${given} x:1`)
      await succeed(`service update -d --http-add 'b.test=80 hsts=1d' web`)
      assert.equal(await labelOf('web'), `${route}, b.test=80 hsts=24h`)
      await succeed('service rm web')
    }
    await succeed(deploy, `services: {web: {image: x, x-http: '${route}'}}`)
    assert.equal(await labelOf('shop_web'), route)
  })

  it('cannot redirect in a loop through two services', async () => {
    await succeed(`${create} --http 'a.test=80 redirect-from=b.test' x:1`)
    await fail(`${create}2 --http 'b.test=80 redirect-from=a.test' x:1`, /b.test is already in use by service 'web'/)
    await succeed(`${create}2 --http 'c.test=80 redirect-to=b.test, d.test=80 redirect-to=x.e.test' x:1`)
    for (const route of [
      'f.test=80 redirect-to=F.test.',
      '*.e.test=80 redirect-to=www.e.test',
      'a.test/x=80 redirect-to=c.test',
      'd.test/x=80 redirect-from=*.e.test',
    ])
      await fail(`${create}3 --http '${route}' x:1`, /can lead into a loop/)
    await succeed(`${create}3 --http 'x.e.test=80 redirect-from=*.e.test' x:1`)
  })

  it('have settings for load balancers and large headers', async () => {
    await fail('swarm update --http-max-header-size 64', /from 16k to 256k/)
    await fail('swarm update --http-proxy-protocol-from all', /"all" is not an IP address/)
    await succeed('swarm update --http-max-header-size 64k --http-proxy-protocol-from 10.0.0.1,10.1.0.0/16')
    await succeed('swarm update --https-port 8443')
    const { http } = (await daemon.control.getCluster()).spec
    assert.deepEqual([http?.headerBytesMax, http?.proxyProtocolSources], [65_536, ['10.0.0.1', '10.1.0.0/16']])
  })

  it('move from one service of a stack to another in one deployment', async () => {
    await succeed(deploy, 'services: {blue: {image: x}, green: {image: x, x-http: a.test=80}}')
    await succeed(deploy, 'services: {blue: {image: x, x-http: a.test=80}, green: {image: x}}')
    assert.deepEqual([await labelOf('shop_blue'), await labelOf('shop_green')], ['a.test=80', undefined])
  })

  it('are shown in plans, where only the first one replaces the tasks', async () => {
    const file = (routes: string) => `services: {web: {image: x, x-http: [${routes}]}}`
    const plan = async (routes: string) =>
      /^web: .*/m.exec((await run(deploy.replace('-c', '--plan -c'), file(routes))).stdout)?.[0]
    assert.equal(await plan('a.test=80'), 'web: new, adds route a.test (starts 1 task)')
    await succeed(deploy, file(''))
    assert.equal(await plan('a.test=80, b.test=80'), 'web: adds routes a.test and b.test (restarts 1 task)')
    await succeed(deploy, file('a.test=80, b.test=80'))
    assert.equal(
      await plan('a.test=80 hsts, c.test/api=80'),
      'web: adds route c.test/api, changes route a.test, removes route b.test (no restart)',
    )
  })
})
