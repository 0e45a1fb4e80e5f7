import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inNetns } from '#engine/kernel/netns.js'
import type { Lab } from '../../lab/lab.js'
import { allWell } from '../../lab/faults.js'
import { converged, initSwarm, printLogs, startLab } from '../../lab/swarm.js'
import { ipv6Of } from '../../lab/underlay.js'
import { eventually } from '../../support/eventually.js'
import { NameServer } from '../../support/networks/name-server.js'

const outside = ipv6Of(200)
const callOut = 'wget -qO- http://api.test:8000'

describe('hosts with IPv6 alone', function () {
  this.timeout(180_000)
  let lab: Lab
  let folder: string
  const names = new NameServer((name) => (name === 'api.test' ? [outside] : []))

  before(async () => {
    lab = await startLab(2, ['--dns', outside], { network: 'ipv6' })
    await inNetns(lab.outside.netns, () => ({ bound: names.bindUdp(outside, 53) })).bound
    folder = join(lab.folder, 'site')
    mkdirSync(folder)
    writeFileSync(join(folder, 'index.html'), 'outside')
    lab.outside.spawn('busybox', ['httpd', '-f', '-p', '[::]:8000', '-h', folder], { stdio: 'ignore' }).unref()
    await eventually('the outside answers', () => lab.host(1).http(`http://[${outside}]:8000`))
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(async () => {
    names[Symbol.dispose]()
    await lab?.close()
  })

  it('let builds, plain containers and Compose projects resolve names and call out', async () => {
    const host = lab.host(1)
    writeFileSync(join(folder, 'Dockerfile'), `FROM busybox\nRUN ${callOut} >/fetched\n`)
    await host.skep('build', '-q', '-t', 'fetched:1', folder)
    assert.equal(await host.skep('run', '--rm', 'fetched:1', 'sh', '-c', `cat /fetched; ${callOut}`), 'outsideoutside')
    const file = join(folder, 'compose.yml')
    writeFileSync(file, 'services: {app: {image: busybox}}')
    assert.equal(await host.skep('compose', '-f', file, 'run', '--rm', '-T', 'app', ...callOut.split(' ')), 'outside')
  })

  it('form a swarm by the printed command, whose tasks call out and serve clients', async () => {
    const [first, second] = [lab.host(1), lab.host(2)]
    assert.match(await initSwarm(first), / \[fd77::1\]:2377\n/)
    const [printed = ''] = /swarm join --token .*/.exec(await first.skep('swarm', 'join-token', 'manager')) ?? []
    await second.skep(...printed.split(' '))
    await allWell(first)
    const where = ['--constraint', 'node.hostname==h2', '-p', '8080:80', '--http', 'site.localhost=80']
    await first.skep('service', 'create', '-d', '--no-resolve-image', '--name', 'web', ...where, 'web:1')
    await converged(first, 'web', 1)
    assert.equal(await first.skep('service', 'exec', 'web', ...callOut.split(' ')), 'outside')
    const route = ['-k', '--connect-to', `::[${first.ipv6}]`, 'https://site.localhost']
    for (const target of [route, ...lab.hosts.map(({ ipv6 }) => [`http://[${ipv6}]:8080`])]) {
      const fetch = (): Promise<string> => lab.outside.runOk('curl', ['-s', '-m', '2', ...target])
      await eventually(`${target.at(-1)} answers`, async () => (await fetch()).startsWith('version 1'))
    }
  })

  it('warn of a published port whose program listens only on IPv4', async () => {
    const first = lab.host(1)
    const listens = ['-e', 'PORT=0.0.0.0:80', '-p', '8081:80']
    await first.skep('service', 'create', '-d', '--no-resolve-image', '--name', 'old', ...listens, 'web:1')
    const warnings = await eventually(
      'doctor warns',
      async () => (await first.trySkep('doctor')).stdout.match(/published port of \w+ refuses IPv6 clients/g) ?? false,
    )
    assert.deepEqual(warnings, ['published port of old refuses IPv6 clients'])
  })
})
