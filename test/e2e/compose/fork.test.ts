import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { environment, type LabHost } from '../../lab/lab-host.js'
import type { Lab } from '../../lab/lab.js'
import { skepProgram } from '../../lab/skep-in-process.js'
import { printLogs, startSwarm } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { writeSshStandIn } from '../../support/hosts/ssh-stand-in.js'

const composeFile = `
name: shop
x-paths: { ./db: volume, ../bound: host }
x-common: &common
  image: shop-app
  stop_signal: SIGKILL
  deploy: { update_config: { monitor: 500ms } }
  environment: { MAIL: customers, DATABASE: "\${COMPOSE_PROJECT_NAME}" }
  volumes: ["./db:/data/path", "named:/data/named", "outer:/data/outer", "../bound:/data/bound"]
services:
  web:
    <<: *common
    build: .
    command: httpd -f -h /www
    x-http: shop.localhost=80 https=off
    depends_on: { migrate: { condition: service_completed_successfully } }
  migrate: { <<: *common, command: sh /migrate, restart: "no" }
  cache:
    build: { dockerfile_inline: "FROM busybox\\nVOLUME /cache" }
    command: sh -c 'touch /cache/file; sleep 1d'
    stop_signal: SIGKILL
    deploy: { update_config: { monitor: 500ms } }
volumes: { named: { name: fixed }, outer: { external: true } }
networks: { default: { name: backend } }
`

describe('forks and rehearsals', function () {
  this.timeout(300_000)
  this.bail(true)
  let lab: Lab
  let host: LabHost
  let project: string

  /** The version's migration adds its name to each of the four kinds of data, and then runs `last`. */
  function writeVersion(version: string, last = ''): void {
    writeFileSync(join(project, 'index.html'), version)
    writeFileSync(join(project, 'migrate'), `for d in /data/*; do printf '${version},' >>$d/$DATABASE; done\n${last}\n`)
  }
  function start(words: readonly string[], { url = `unix://${host.socketPath}`, env = {} } = {}) {
    const options = { cwd: project, env: { ...environment(host.folder), ...env } }
    const child = host.spawn(process.execPath, [skepProgram, '-H', url, 'deploy', ...words], options)
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (chunk: string) => (output += chunk))
    return { child, ended: once(child, 'close').then(() => ({ output, code: child.exitCode })) }
  }
  async function deploy(expected: number, ...how: Parameters<typeof start>): Promise<string> {
    const { output, code } = await start(...how).ended
    assert.equal(code, expected, output)
    return output
  }
  const runIn = (stack: string, line: string) => host.skep('service', 'exec', `${stack}_web`, 'sh', '-c', line)
  const assertState = async (stack: string, version: string, rows: string): Promise<void> =>
    assert.equal(await runIn(stack, 'cat /data/*/shop /www/index.html'), rows.repeat(4) + version)
  const readImageId = (): Promise<string> => host.skep('image', 'inspect', '--format', '{{.Id}}', 'shop-app')
  async function assertNoRehearsal(): Promise<void> {
    for (const path of ['/services', '/networks', '/volumes', '/skep/v1/stacks'])
      await eventually(
        `${path} has no rehearsal`,
        async () => !JSON.stringify(await host.getJson(path)).includes('rehearsal-'),
      )
    await eventually(
      'the disk has no rehearsal',
      () => !readdirSync(join(host.dataRoot, 'volumes'), { recursive: true }).join().includes('rehearsal-'),
    )
  }

  before(async () => {
    lab = await startSwarm({ hosts: 1, managers: 1 })
    host = lab.host(1)
    project = join(lab.folder, 'shop')
    for (const directory of [project, join(lab.folder, 'bound')]) mkdirSync(directory)
    writeFileSync(join(project, 'compose.yml'), composeFile)
    writeFileSync(join(project, 'Dockerfile'), 'FROM busybox\nCOPY index.html /www/\nCOPY migrate /\n')
    await host.skep('volume', 'create', 'outer')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => lab?.close())

  it('rehearses neither a first deployment nor one without a change', async () => {
    writeVersion('one')
    assert.match(await deploy(0, ['--rehearse', '--yes']), /is new, so there is nothing to rehearse on/)
    assert.doesNotMatch(await deploy(0, ['--rehearse']), /rehears/)
  })

  it("tries a version on a fork's data, and leaves the original's data and image as they are", async () => {
    const image = await readImageId()
    await host.skep('stack', 'fork', 'shop', 'try', '--http', 'try.localhost=80 https=off', '-e', 'MAIL=nobody')
    await assertState('try', 'one', 'one,')
    writeVersion('two')
    const output = await deploy(0, ['try'])
    assert.match(output, /try_web answers at http:\/\/try.localhost/)
    assert.match(output, /try_web answers at sealed route shop.localhost/)
    assert.doesNotMatch(await host.skep('http', 'ls'), /shop\.localhost.*try_web/)
    assert.doesNotMatch(output, /internal|runs without|stays a bind/)
    await assertState('try', 'two', 'one,two,')
    await assertState('shop', 'one', 'one,')
    assert.equal(await runIn('try', 'ip route | grep default; echo $MAIL'), 'nobody')
    // The proxy has just visited the fork, so it is among the neighbours. It must not lead back to the original.
    const visit = "timeout 1 wget -qO- --header 'Host: shop.localhost' $ip 2>/dev/null || echo closed"
    assert.match(await runIn('try', `for ip in $(ip -4 neigh | cut -d' ' -f1); do ${visit}; done`), /^(closed\n?)+$/)
    assert.equal(await readImageId(), image)
    assert.match(await host.skep('stack', 'ls', '--format', '{{.Name}} {{.Status}}'), /^try .*fork of shop/m)
    assert.match((await host.trySkep('status', 'try')).stdout, /fork of shop: no way out/)
  })

  it('gives a fork of that fork a way out only after a question', async () => {
    const words = ['stack', 'fork', 'try', 'again', '--egress', 'web']
    assert.match((await host.trySkep(...words)).stderr, /With a way out[^]*add --yes/)
    await host.skep(...words, '--yes')
    await assertState('again', 'two', 'one,two,')
    await runIn('again', `ping -c 1 -W 30 ${lab.outside.ipv4}`)
    await host.skep('stack', 'rm', 'try', 'again')
  })

  it("shows the log of a rehearsal's failed migration, and leaves production untouched", async () => {
    const readState = () => Promise.all([readImageId(), host.skep('stack', 'ps', '-q', 'shop')])
    const before = await readState()
    writeVersion('bad', 'echo no such column; exit 3')
    assert.match(await deploy(2, ['--rehearse', '--plan']), /would be rehearsed/)
    assert.match(
      await deploy(1, ['--rehearse']),
      /The rehearsal failed: [^]*no such column\nStack \S+ is sealed.*\nStack shop was not changed/,
    )
    assert.deepEqual(await readState(), before)
    await assertState('shop', 'one', 'one,')
    await assertNoRehearsal()
  })

  it('removes a rehearsal on Ctrl-C', async () => {
    writeVersion('slow', 'sleep 1d')
    const { child, ended } = start(['--rehearse'])
    const volumes = join(host.dataRoot, 'volumes')
    const isMigrating = (name: string): boolean =>
      /^rehearsal-.*_db$/.test(name) && readFileSync(join(volumes, name, '_data/shop'), 'utf8').includes('slow')
    await eventually('the migration runs', () => readdirSync(volumes).some(isMigrating), { timeoutMs: 120_000 })
    child.kill('SIGINT')
    const { code, output } = await ended
    assert.equal(code, 130, output)
    assert.match(output, /Interrupted\. Stack shop was not changed/)
    await assertNoRehearsal()
  })

  it('times the migration, and then deploys the same build, also over ssh', async () => {
    writeVersion('three')
    const env = { PATH: writeSshStandIn(join(lab.folder, 'ssh'), host.socketPath) }
    const output = await deploy(0, ['--rehearse'], { url: 'ssh://ann@192.0.2.9', env })
    assert.match(output, /^The migration migrate took \d.*s\.\nThe rehearsal has worked/m)
    assert.match(output, /^In the fork, the new version started, and its site answers\. No data was checked\.$/m)
    await assertState('shop', 'three', 'one,three,')
    await assertNoRehearsal()
  })
})
