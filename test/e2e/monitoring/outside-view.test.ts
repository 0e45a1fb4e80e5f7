import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findingsOf, type DoctorReport } from '#model/monitoring/doctor-report.js'
import { HostFirewall } from '../../lab/host-firewall.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost, Outcome } from '../../lab/lab-host.js'
import { initSwarm, printLogs, running, startLab } from '../../lab/swarm.js'
import { eventually } from '../../support/eventually.js'
import { addLabUser, labApiPort, type LabUser } from '../../support/hosts/lab-users.js'
import { askProxy } from '../../support/http/http-lab.js'

describe('a site that answers inside, behind a closed firewall', function () {
  this.bail(true)
  this.timeout(300_000)
  let lab: Lab
  let host: LabHost
  let admin: LabUser

  const onLaptop = (...args: string[]): Promise<Outcome> =>
    lab.outside.runSkep(args, { env: admin.env(host), timeoutMs: 200_000 })
  const warningsOf = ({ code, stdout, stderr }: Outcome): string[] => {
    assert.equal(code, 0, stdout + stderr)
    return stderr.match(/This computer cannot reach.*?\. .*?\.(?= )/g) ?? []
  }
  const aboutVisitors = ({ stdout }: Outcome): string[] =>
    findingsOf(JSON.parse(stdout) as DoctorReport)
      .filter(({ Check }) => Check === 'visitors')
      .map(({ Level, Message }) => `${Level}: ${Message}`)

  function writeProject(version: number): string {
    const service = (more: object): object => ({ image: 'web:1', stop_signal: 'KILL', ...more })
    const services = {
      web: service({ image: `web:${version}`, 'x-http': `${host.ipv4}=80`, ports: ['8080:80'] }),
      office: service({
        'x-http': 'office.internal=80 allow=10.1.0.0/16, office.localhost=80',
        ports: ['127.0.0.1:8081:80'],
      }),
      sleeper: service({ 'x-autoscale': 'min=0,idle=5s', ports: ['8082:80'] }),
    }
    const file = join(lab.folder, 'compose.yaml')
    writeFileSync(file, JSON.stringify({ name: 'shop', services }))
    return file
  }

  before(async () => {
    lab = await startLab(1)
    host = lab.host(1)
    await initSwarm(host)
    admin = await addLabUser(host, 'ada', 'admin')
    await (await HostFirewall.close(host)).open([`${labApiPort}/tcp`, '80/tcp', '8080/tcp'])
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(() => lab?.close())

  const closedRoute = 'This computer cannot reach https://10.77.0.1. Port 443/tcp of 10.77.0.1 is unreachable.'

  it('is deployed and rolled back from a laptop with a warning, which names no private site', async () => {
    assert.deepEqual(warningsOf(await onLaptop('deploy', '-f', writeProject(1))), [closedRoute])
    const second = ['stack', 'deploy', '--detach=false', '--resolve-image=never', '-c', writeProject(2)]
    assert.deepEqual(warningsOf(await onLaptop(...second)), [closedRoute])
    assert.deepEqual(warningsOf(await onLaptop('stack', 'rollback', '--detach=false', 'shop')), [closedRoute])
  })

  it("is a problem for doctor and status, until their commands have opened the host's firewall", async () => {
    await assert.rejects(askProxy(lab, host, `https://${host.ipv4}`))
    const doctor = await host.trySkep('doctor', '--format=json')
    assert.deepEqual(aboutVisitors(doctor), [
      'problem: Visitors cannot reach https://10.77.0.1. The firewall of h1 (iptables-nft) closes port 443/tcp.',
      'warning: Visitors cannot reach shop_sleeper. The firewall of h1 (iptables-nft) closes port 8082/tcp.',
    ])
    assert.doesNotMatch(doctor.stdout, /ClosedPorts|certificates work|containers pass/)
    const status = await host.trySkep('status', 'shop')
    assert.match(`${status.code} ${status.stdout}`, /^1 [^]*closes port 443[^]*--dport 443 -j ACCEPT/)
    for (const [command] of doctor.stdout.matchAll(/iptables-nft -I INPUT.*?ACCEPT/g))
      await host.runOk('sh', ['-c', command])
    assert.equal((await askProxy(lab, host, `https://${host.ipv4}`)).status, 200)
    assert.deepEqual(aboutVisitors(await onLaptop('doctor', '--format=json')), [])
  })

  it("is a warning on the laptop alone if the provider's firewall closes it, and wakes no service", async () => {
    await eventually('the service sleeps', async () => (await running(host, 'shop_sleeper')).length === 0)
    const provider =
      'table inet provider { chain out { type filter hook output priority 0; tcp dport 8080 reject with tcp reset; }; }'
    await lab.outside.runOk('nft', [provider])
    assert.deepEqual(aboutVisitors(await host.trySkep('doctor', '--format=json')), [])
    assert.deepEqual(aboutVisitors(await onLaptop('doctor', '--format=json')), [
      'warning: This computer cannot reach shop_web. Port 8080/tcp of 10.77.0.1 refuses the connection.',
    ])
    assert.match(await host.skep('status', 'shop').catch(String), /8082.*asleep/)
  })
})
