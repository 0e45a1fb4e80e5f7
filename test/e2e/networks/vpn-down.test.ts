import { strict as assert } from 'node:assert'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { DoctorReport, Finding } from '#model/monitoring/doctor-report.js'
import { powerCut } from '../../lab/faults.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { joinSwarm, nodes, printLogs, startLab } from '../../lab/swarm.js'
import { vpnInterface } from '../../lab/vpn.js'
import { eventually } from '../../support/eventually.js'

const stack = `
x-web: &web
  image: site:1
  networks: [plain, secret]
  stop_grace_period: 100ms
services:
  web:
    <<: *web
    build: .
    ports: ["8080:80"]
    x-http: site.localhost=80
    deploy: {placement: {constraints: [node.role==manager]}}
  back:
    <<: *web
    image: web:1
    networks: {plain: {aliases: [in-plain]}, secret: {aliases: [in-secret]}}
    deploy: {placement: {constraints: ["node.role==\${BACK}"]}}
networks:
  plain:
  secret: {driver_opts: {encrypted: "true"}}
`
/** Only a full-size packet shows a wrong MTU. */
const largeBytes = 200_000
const waitLong = { timeoutMs: 90_000, everyMs: 500 }

async function listProblems(host: LabHost): Promise<Finding[]> {
  const { Hosts, Between } = JSON.parse((await host.trySkep('doctor', '--format', 'json')).stdout) as DoctorReport
  return [...Hosts.flatMap(({ Findings }) => Findings), ...Between].filter(({ Level }) => Level === 'problem')
}

describe('a swarm whose only manager listens on its VPN', function () {
  this.timeout(400_000)
  let lab: Lab
  let manager: LabHost
  let worker: LabHost

  before(async () => {
    lab = await startLab(2, [], { network: 'vpn' })
    manager = lab.host(1)
    worker = lab.host(2)
    await manager.skep('swarm', 'init', '--listen-addr', vpnInterface, '--dispatcher-heartbeat', '1s')
    await joinSwarm(worker, manager)
    await deploy('1', 'manager')
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 25)
  })
  after(() => lab?.close())

  async function deploy(version: string, back: 'manager' | 'worker'): Promise<void> {
    const folder = join(lab.folder, 'site')
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'compose.yml'), stack)
    const large = `mkdir -p /www && head -c ${largeBytes} /dev/zero >/www/large`
    writeFileSync(join(folder, 'Dockerfile'), `FROM web:1\nRUN ${large}\nENV VERSION=${version}\n`)
    const flags = ['--build', '--detach=false', '--resolve-image', 'never', '-c', join(folder, 'compose.yml')]
    const host = ['-H', `unix://${manager.socketPath}`]
    await manager.runSkepOk([...host, 'stack', 'deploy', ...flags, 'site'], { env: { BACK: back }, timeoutMs: 120_000 })
  }

  async function siteServes(version: string): Promise<void> {
    const { publicAddress } = manager
    for (const target of [
      [`http://${publicAddress}:8080`],
      ['-k', '--connect-to', `::${publicAddress}`, 'https://site.localhost'],
    ]) {
      const fetch = (): Promise<string> => lab.outside.runOk('curl', ['-s', '-m', '2', ...target])
      await eventually(
        `${target.at(-1)} answers`,
        async () => (await fetch()).startsWith(`version ${version} `),
        waitLong,
      )
    }
    for (const name of ['in-plain', 'in-secret']) {
      const fetch = (): Promise<string> =>
        manager.skep('service', 'exec', 'site_web', 'timeout', '2', 'wget', '-qO-', name)
      await eventually(`${name} answers`, async () => (await fetch()).startsWith('version'), waitLong)
    }
  }

  async function blamesAddress(host: LabHost, effect: string): Promise<void> {
    const problems = await eventually(
      `${host.name} reports ${effect}`,
      async () => {
        const found = await listProblems(host)
        return found.some(({ Code }) => Code === effect) && found
      },
      waitLong,
    )
    const missing = problems.find(({ Code }) => Code === 'address-missing')
    assert.equal(
      missing?.Message,
      `This host has lost its address ${host.address} on tailscale0, or that interface is down. It is cut off from the other nodes.`,
    )
    for (const { Remedy = '', Message } of problems) assert.match(Remedy, /^Bring the (missing )?address/, Message)
  }

  async function isWholeAgain(): Promise<void> {
    await eventually(
      'both nodes are ready',
      async () => (await nodes(manager)).every(({ status }) => status === 'Ready'),
      waitLong,
    )
    await eventually(
      'no problem is left',
      async () => {
        assert.deepEqual(await listProblems(manager), [])
        return true
      },
      waitLong,
    )
    assert.equal(
      await manager.skep('node', 'inspect', '-f', '{{.ManagerStatus.Addr}}', 'self'),
      `${manager.address}:2377`,
    )
  }

  it('serves and deploys while the VPN is down, and both hosts name their missing addresses', async () => {
    await siteServes('1')
    for (const host of lab.hosts) lab.vpn.down(host)
    await blamesAddress(manager, 'node-down')
    await blamesAddress(worker, 'membership-broken')
    await deploy('2', 'manager')
    await siteServes('2')
    lab.vpn.up(worker)
  })

  it("serves after a boot without the VPN's interface", async () => {
    await manager.runOk('ip', ['link', 'set', vpnInterface, 'name', 'absent0'])
    await powerCut(lab, manager)
    await manager.startDaemon()
    await siteServes('2')
    await blamesAddress(manager, 'node-down')
  })

  it("heals when the VPN returns, with the VPN's MTU in the tasks that it has started without", async () => {
    await manager.runOk('ip', ['link', 'set', 'absent0', 'name', vpnInterface])
    lab.vpn.up(manager)
    await isWholeAgain()
    await deploy('2', 'worker')
    await siteServes('2')
    for (const network of ['site_plain', 'site_secret']) {
      const fetch = `timeout 5 wget -qO- site_web.${network}/large | wc -c`
      const arrives = async (): Promise<boolean> =>
        Number(await manager.skep('service', 'exec', 'site_back', 'sh', '-c', fetch)) === largeBytes
      await eventually(`a large file crosses ${network}`, arrives, waitLong)
    }
    const mtus = await manager.skep('service', 'exec', 'site_web', 'sh', '-c', 'cat /sys/class/net/eth*/mtu')
    // The one of 1500 is the way out, which does not use the VPN.
    assert.deepEqual(
      mtus.split('\n').filter((mtu) => Number(mtu) > 1280),
      ['1500'],
    )
  })

  it('names the missing address on a manager without a quorum', async () => {
    await manager.skep('node', 'promote', worker.name)
    await eventually('there are two managers', async () => (await nodes(manager))[1]?.manager === 'Reachable', waitLong)
    lab.vpn.down(manager)
    await blamesAddress(manager, 'no-leader')
  })
})
