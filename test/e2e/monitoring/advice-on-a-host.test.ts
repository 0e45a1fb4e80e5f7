import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { joinWords, splitWords } from '#base/words.js'
import { inNetns } from '#engine/kernel/netns.js'
import { findProgram } from '#engine/runtime/programs.js'
import { limitContainers } from '../../lab/container-limits.js'
import type { Lab } from '../../lab/lab.js'
import { builtDaemon, type LabHost, type Outcome } from '../../lab/lab-host.js'
import { skepProgram } from '../../lab/skep-in-process.js'
import { converged, printLogs, startLab } from '../../lab/swarm.js'
import { skipWithoutWallClock } from '../../lab/wall-clock.js'
import { removeClockFilesAfterSuite } from '../../support/clocks/clock-files.js'
import { followAdvice, type Terminal } from '../../support/advice.js'
import { eventually } from '../../support/eventually.js'
import { waitForFinding, waitForNoFinding } from '../../support/hosts/doctor-findings.js'
import { waitForRoute } from '../../support/http/http-lab.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'
import { skipWithout } from '../../support/skip.js'
import { readingNotRun } from '../../support/source/advice-not-run.js'
import { isPlaceholder, parseCommand } from '../../support/source/command-grammar.js'
import { listPrintedCommands } from '../../support/source/printed-commands.js'
import { LabForge } from '../../support/sources/lab-forge.js'

const quickly = { stop_signal: 'KILL', deploy: { update_config: { monitor: '1ms' } } }
const sleeper = { image: 'busybox', command: ['sleep', '1d'], ...quickly }

describe('the advice on a swarm of one host', function () {
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost

  const skep = (line: string): Promise<string> => host.skep(...splitWords(line))
  /** All output of a command that has to exit with this code. */
  async function said(wantedCode: number, line: string): Promise<string> {
    const { code, stdout, stderr } = await host.trySkep(...splitWords(line))
    assert.equal(code, wantedCode, stdout + stderr)
    return stdout + stderr
  }
  const typing =
    (input: string): Terminal =>
    (words) =>
      host.runSkep(['-H', `unix://${host.socketPath}`, ...words], { input })
  function write(name: string, content: string | object): string {
    writeFileSync(join(lab.folder, name), typeof content === 'string' ? content : JSON.stringify(content))
    return join(lab.folder, name)
  }
  /** Deploys the protected stack `shop`, with these services alone. */
  const deploy = (services: object, top: object = {}): Promise<string> =>
    said(
      0,
      `stack deploy -q --detach=false --yes --prune -c ${write('shop.yml', { services, ...top })} --resolve-image never shop`,
    )
  /** Changes only what the daemon sees, in its mount namespace. */
  const forDaemon = (...words: string[]): Promise<string> =>
    host.runOk('nsenter', ['-t', String(host.daemon?.pid), '-m', ...words])
  const pathOf = async (name: string): Promise<string> => must(await findProgram(name, process.env), `${name} exists`)

  before(async function () {
    skipWithoutWallClock(this)
    if (!(await findProgram('runc', process.env))) skipWithout(this, 'runc', 'run scripts/setup.sh --long')
    const withoutCrun = `mount --bind /dev/null ${await pathOf('crun')} && exec "$@"`
    const daemon = ['unshare', '-m', 'sh', '-c', withoutCrun, 'sh', ...builtDaemon]
    lab = await startLab(1, [], { daemon, disks: [{ fileSystem: 'ext4', bytes: 2 ** 30 }] })
    host = lab.host(1)
    await skep('swarm init')
    await deploy({ web: sleeper })
    await skep('stack protect shop')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 5)
  })
  after(() => lab?.close())
  removeClockFilesAfterSuite()

  it('restarts what a removed runtime has started', async () => {
    await skep('run -d --name lone --stop-signal KILL busybox sleep 1d')
    await forDaemon('umount', await pathOf('crun'))
    await forDaemon('mount', '--bind', '/dev/null', await pathOf('runc'))
    const finding = await waitForFinding(host, /runc is no longer installed, and has started lone, shop_web/)
    await followAdvice(host, finding, 'runtime-findings.ts: service restart', { fill: { SERVICE: 'shop_web' } })
    await followAdvice(host, finding, 'runtime-findings.ts: restart', { fill: { CONTAINER: 'lone' } })
    await waitForNoFinding(host, /runc/)
    await skep('rm -f lone')
  })

  it('starts a container whose start has failed', async () => {
    await skep('run -d --name first -p 8000:80 --stop-signal KILL busybox sleep 1d')
    await host.trySkep(
      ...splitWords('run -d --name second --restart always -p 8000:80 --stop-signal KILL busybox sleep 1d'),
    )
    const finding = await waitForFinding(host, /second/)
    await skep('rm -f first')
    await followAdvice(host, finding, 'container-findings.ts: start')
    await waitForNoFinding(host, /second/)
    await skep('rm -f second')
  })

  it('raises a memory limit, and names the key that keeps it over a deployment', async () => {
    const limited = (memory: string): object => ({
      web: { ...sleeper, deploy: { ...quickly.deploy, resources: { limits: { memory } } } },
    })
    const allocate = 'service exec shop_web dd if=/dev/zero of=/dev/null bs=60M count=1'
    await deploy(limited('32m'))
    await said(137, allocate)
    const finding = await waitForFinding(host, /lack of memory/)
    await followAdvice(host, finding, 'memory-findings.ts: service update --limit-memory', { fill: { SIZE: '128m' } })
    await said(0, allocate)
    await waitForNoFinding(host, /lack of memory/)
    assert.match(finding, /Also set deploy\.resources\.limits\.memory in its Compose file/)
    assert.match(await deploy(limited('128m')), /shop_web is unchanged/)
  })

  it('limits the task or the container that takes all process ids', async () => {
    // A subshell ends when it cannot fork, and the container goes on.
    const script = '(for n in $(seq 58); do sleep 1d & done); exec sleep 1d'
    await deploy({ web: { ...sleeper, command: ['sh', '-c', script] } })
    const lift = limitContainers(host, 'pids', 64)
    try {
      const ofTask = await waitForFinding(host, /process ids.*Task shop_web/)
      await followAdvice(host, ofTask, 'pressure-findings.ts: service update --limit-pids', { fill: { COUNT: '5' } })
      await waitForNoFinding(host, /process ids/)
      assert.match(ofTask, /Also set deploy\.resources\.limits\.pids in its Compose file/)
      await skep(`run -d --name hog --stop-signal KILL busybox sh -c '${script}'`)
      const ofContainer = await waitForFinding(host, /process ids.*Container hog[^]*Stop it, .* and start it again/)
      await skep('stop hog')
      await followAdvice(host, ofContainer, 'pressure-findings.ts: update --pids-limit', { fill: { COUNT: '5' } })
      await skep('start hog')
      await waitForNoFinding(host, /process ids/)
    } finally {
      lift()
      await host.trySkep('rm', '-f', 'hog')
    }
  })

  it('frees the disk of what is unused', async () => {
    await skep('run --name big busybox fallocate -l 830M /big')
    const finding = await waitForFinding(host, /(WARNING|PROBLEM) +disk /)
    await followAdvice(typing('y\n'), finding, 'problem-codes.ts: system prune')
    await waitForNoFinding(host, /(WARNING|PROBLEM) +disk /)
  })

  it('unpacks an archive into a volume that is a mount', async () => {
    mkdirSync(join(lab.folder, 'share'))
    await skep(`volume create -o type=none -o o=bind -o device=${lab.folder}/share share`)
    await skep('create --name reader -v share:/data busybox cat /data/row')
    write('row', 'stored')
    await host.runOk('tar', ['-C', lab.folder, '-cf', join(lab.folder, 'rows.tar'), 'row'])
    const refusal = await said(1, `volume import share ${lab.folder}/rows.tar`)
    const archive = await host.runOk('cat', [join(lab.folder, 'rows.tar')])
    await followAdvice(typing(archive), refusal, 'volume-archives.ts: cp', {
      fill: { CONTAINER: 'reader', PATH: '/data' },
    })
    assert.equal(await skep('start -a reader'), 'stored')
    await skep('rm reader')
  })

  it('takes a project over once it runs the file, after which the stack is the way to change it', async () => {
    const project = (volume: string): string =>
      write('blog.yml', {
        name: 'blog',
        services: { db: { ...sleeper, volumes: [`${volume}:/data`] } },
        volumes: { [volume]: {} },
      })
    await skep(`compose -f ${project('old')} up -d`)
    const file = project('new')
    const withFile: Terminal = (words) =>
      host.runSkep(['-H', `unix://${host.socketPath}`, ...words], { env: { COMPOSE_FILE: file } })
    const takeOver = `stack deploy --yes --detach=false --resolve-image never -c ${file} blog`
    await followAdvice(withFile, await said(1, takeOver), 'takeover/plan.ts: compose up -d')
    const report = await said(0, takeOver)
    await followAdvice(host, report, 'take-over.ts: stack deploy', { add: ['--resolve-image=never', '-c', file] })
    await converged(host, 'blog_db', 1)
    await skep('stack rm blog')
  })

  const routed = { web: { image: 'web:1', 'x-http': 'shop.internal=80', ...quickly } }

  it('moves the routes behind a container that has their port, or gives them the port', async () => {
    await skep('run -d --name front -p 80:80 --stop-signal KILL web:1')
    await deploy(routed)
    const finding = await waitForFinding(host, /port 80 is in use by the container front/i)
    await followAdvice(host, finding, 'own-proxy.ts: swarm update --http-port --https-port --http-trusted-proxy')
    await waitForNoFinding(host, /container front/)
    await skep('run -d --name other -p 8081:80 --stop-signal KILL web:1')
    await said(0, 'swarm update --http-port 8081')
    const other = await waitForFinding(host, /container other/)
    await followAdvice(host, other, 'own-proxy.ts: swarm update --http-port', { fill: { PORT: '8082' } })
    await waitForNoFinding(host, /container other/)
    await skep('rm -f other')
    await said(0, 'swarm update --http-port 80 --https-port 443')
    await followAdvice(host, await waitForFinding(host, /container front/), 'port-holder.ts: rm -f')
    await waitForNoFinding(host, /container front/)
    await waitForRoute(lab, host, 'https://shop.internal/')
  })

  it('begins and ends the maintenance of a stack', async () => {
    const refusal = await said(1, 'stack maintenance start shop')
    await followAdvice(host, refusal, 'stack/maintenance.ts: stack maintenance', { fill: { STACK: 'shop' } })
    await followAdvice(host, await waitForFinding(host, /maintenance page/), 'stack-maintenance.ts: stack maintenance')
    await waitForRoute(lab, host, 'https://shop.internal/')
  })

  it('scales up the service of a route', async () => {
    await skep('service scale shop_web=0')
    const trace = await said(1, 'network trace https://shop.internal/')
    assert.match(trace, /Also set deploy\.replicas in its Compose file/)
    await followAdvice(host, trace, 'route-trace.ts: service scale')
    await waitForRoute(lab, host, 'https://shop.internal/')
  })

  it("replaces a route's certificate that expires", async () => {
    const authority = await issueCertificate('authority', undefined, 365 * 86_400_000)
    const issue = async (validMs: number): Promise<string> => {
      const { pem, keyPem } = await issueCertificate('shop.internal', authority, validMs)
      return write('site.pem', `${pem}\n${keyPem}`)
    }
    await skep(`secret create cert ${await issue(10_000)}`)
    await deploy(
      { web: { ...routed.web, 'x-http': 'shop.internal=80 cert=cert' } },
      { secrets: { cert: { external: true } } },
    )
    const finding = await waitForFinding(host, /certificate of shop\.internal .* expire[sd] on/)
    await followAdvice(host, finding, 'http-status.ts: secret update', {
      fill: { SECRET: 'cert', FILE: await issue(90 * 86_400_000) },
    })
    await waitForNoFinding(host, /certificate of shop\.internal .* expire[sd] on/)
    await deploy({ web: sleeper })
  })

  it('adds a channel, tests it again after a failure, and removes it', async () => {
    let status = 500
    const receiver = createServer((_, response) => response.writeHead(status).end())
    await once(
      inNetns(host.netns, () => receiver.listen(9000)),
      'listening',
    )
    try {
      const fill = { NAME: 'team', URL: 'http://127.0.0.1:9000/' }
      await followAdvice(host, await said(1, 'alert test'), 'alert/noun.ts: alert add', { fill })
      await said(1, 'alert test team')
      const finding = await waitForFinding(host, /Alerts cannot be sent/)
      status = 200
      await followAdvice(host, finding, 'channel-faults.ts: alert test')
      await waitForNoFinding(host, /Alerts cannot be sent/)
      await followAdvice(host, await said(1, `alert add team ${fill.URL}`), 'alerts.ts: alert rm')
      await skep(`alert add team ${fill.URL}`)
      await skep('alert rm team')
    } finally {
      receiver.close()
    }
  })

  /** The command line of a user, which has the host's date and no socket. */
  const asUser = (words: string[]): Promise<Outcome> =>
    host.run(process.execPath, [skepProgram, ...words], { env: host.wallClock.environment })
  const whoAmI = (): Promise<string> =>
    eventually('the key works', async () => {
      const { code, stdout, stderr } = await asUser(['whoami'])
      return code === 0 ? stdout : assert.fail(stderr)
    })
  async function redeem(printed: string, context: string): Promise<void> {
    const fill = { CONTEXT: context, INVITATION: printed.split('\n')[0] ?? '' }
    const joined = await eventually('the port is open', () =>
      followAdvice(asUser, printed, 'user/noun.ts: context join', { fill }),
    )
    await followAdvice(asUser, joined, 'context/join.ts: context use')
    assert.match(await whoAmI(), /^User: +ci\n/)
  }

  it('gives a deployer a key, and leads it to another port', async () => {
    await deploy({ web: { ...sleeper, deploy: { replicas: 0 } } })
    host.wallClock.setDay(0)
    await host.restart()
    const created = await eventually('the swarm answers', () => said(0, 'user create ci --role deployer --stack shop'))
    await followAdvice(host, created, 'user/noun.ts: swarm update --api-port')
    const add = ['--expires', '240h', '--renewable']
    await redeem(await followAdvice(host, created, 'user/noun.ts: user invite', { add }), 'first')
    const warning = await said(0, 'swarm update --api-port 2379')
    await followAdvice(asUser, warning, 'tokens.ts: context update --docker', {
      fill: { CONTEXT: 'first', HOST: host.ipv4 },
    })
    assert.match(await whoAmI(), /^User: +ci\n/)
  })

  it('renews a key before it expires, and replaces one that has expired or cannot be renewed', async () => {
    const expires = /key \w+.* of user ci/
    host.wallClock.setDay(8)
    await whoAmI()
    await followAdvice(asUser, await waitForFinding(host, expires), 'key-faults.ts: user renew')
    await waitForNoFinding(host, expires)
    host.wallClock.setDay(19)
    const expired = await waitForFinding(host, /of user ci expired/)
    await redeem(await followAdvice(host, expired, 'key-faults.ts: user invite', { add: ['--expires=2h'] }), 'short')
    await waitForNoFinding(host, /of user ci expired/)
    const valid = await waitForFinding(host, /of user ci is in use[^]*Afterwards/)
    await redeem(await followAdvice(host, valid, 'key-faults.ts: user invite'), 'second')
    await followAdvice(host, valid, 'key-faults.ts: user update --key-rm')
    await waitForNoFinding(host, expires)
    await whoAmI()
  })

  it("backs up the swarm's only manager", async () => {
    const finding = await waitForFinding(host, /only manager has no record of a backup/)
    const completion = {
      fill: { FILE: join(lab.folder, 'swarm.age') },
      add: ['--passphrase-file', write('passphrase', 'a long passphrase')],
    }
    await followAdvice(host, finding, 'problem-codes.ts: swarm backup', completion)
    await waitForNoFinding(host, /only manager/)
  })

  it('runs each printed command that only reads', async () => {
    using forge = await LabForge.start(host)
    await skep('stack grant app --image=busybox --build=app-*')
    const build = { context: '.', dockerfile_inline: 'FROM busybox' }
    const commit = await forge.push('app', {
      'compose.yaml': { services: { web: { ...sleeper, image: undefined, build } } },
    })
    assert.equal((await forge.follow(host, 'app', 'app', '--branch=main')).code, 0)
    const jobs = { report: { image: 'busybox', triggers: { schedule: ['@yearly'] } } }
    await deploy({ web: { ...routed.web, volumes: ['data:/data'] } }, { jobs, volumes: { data: {} } })
    await skep('service run shop_report')
    await skep('run --name ended busybox true')
    /** The values of the placeholders in their order, by the command or its noun. */
    const values: Record<string, string[]> = {
      'context export': ['second'],
      'image save': ['h1', 'busybox'],
      'network inspect': ['bridge'],
      'network trace': ['https://shop.internal/'],
      'service runs': ['shop_report', '1'],
      'stack build-log': ['app', commit.slice(0, 7)],
      'stack source': ['app'],
      'volume export': ['h1', join(lab.folder, 'saved.tar'), 'shop_data'],
      'volume ls': ['h1', 'name=shop'],
      container: ['ended'],
      http: ['shop_web'],
      inspect: ['ended'],
      service: ['shop_web'],
      stack: ['shop'],
      status: ['shop'],
      user: ['ci'],
      volume: ['shop_data'],
    }
    const lines = listPrintedCommands().flatMap(({ words }) => {
      const { name, onlyReads, form } = parseCommand(words)
      if (!onlyReads || form === 'name' || Object.hasOwn(readingNotRun, name)) return []
      const left = [...(values[name] ?? values[name.split(' ')[0] ?? ''] ?? [])]
      return joinWords(words.map((word) => (isPlaceholder(word) ? (left.shift() ?? word) : word)))
    })
    const failures: string[] = []
    for (const line of new Set(lines)) {
      // A command that streams would never end.
      const words = splitWords(line === 'service stats' ? `${line} --no-stream` : line.replace(' --follow', ''))
      const { code, stdout, stderr } = await (words[0] === 'context' ? asUser(words) : host.trySkep(...words))
      // A plan with changes exits with 2, and a report with 1 if it has found a problem.
      const hasReport = code === 1 && stderr === '' && /^ +PROBLEM /m.test(stdout)
      if (code !== (words.includes('--plan') ? 2 : 0) && !hasReport)
        failures.push(`skep ${line}: ${code} ${stdout}${stderr}`)
    }
    assert.deepEqual(failures, [])
  })
})
