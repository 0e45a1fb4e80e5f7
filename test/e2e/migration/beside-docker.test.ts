import { strict as assert } from 'node:assert'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram } from '#engine/runtime/programs.js'
import { DockerEngine } from '../../bench/docker-engine.js'
import { converged, printLogs, startLab } from '../../lab/swarm.js'
import type { Lab } from '../../lab/lab.js'
import type { LabHost } from '../../lab/lab-host.js'
import { skepScript, SshHosts } from '../../lab/ssh-hosts.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { dockerSideOf } from '../../support/hosts/docker-swarm.js'
import { eventually } from '../../support/eventually.js'
import { skipWithout } from '../../support/skip.js'

const waiting = { timeoutMs: 90_000, everyMs: 500 }
const notice = /Open these between the hosts: 2378\/tcp, 4790\/udp, 7947\/udp/
const words = (line: string): string[] => line.split(' ')

describe("a swarm beside Docker's, which has two of three hosts", function () {
  this.timeout(300_000)
  let lab: Lab
  let engines: DockerEngine[] = []
  let h1: LabHost, h2: LabHost, h3: LabHost
  let joinCommand: string[]
  const docker = (host: LabHost, line: string): Promise<string> => dockerSideOf(host).docker(...words(line))
  const joinIn = (printed: string): string[] => words(/swarm join --token .*/.exec(printed)?.[0] ?? '')

  /** The ports of swarms on which the host's skepd listens. */
  async function portsOf(host: LabHost): Promise<string> {
    const own = (await host.runOk('ss', ['-Hltunp']))
      .split('\n')
      .filter((line) => line.includes(`pid=${host.daemon?.pid},`))
    return own
      .flatMap((line) => /:(237\d|794\d) /.exec(line)?.[1] ?? [])
      .sort()
      .join(' ')
  }

  /** In each swarm, a request crosses an overlay network between two hosts. Docker's names need its gossip. */
  async function waitForBothOverlays(): Promise<void> {
    await eventually(
      "Docker's overlay works",
      async () => {
        const answer = await docker(h2, `exec ${await docker(h2, 'ps -qlf name=worker')} timeout 3 wget -qO- manager`)
        return answer.startsWith('version 1')
      },
      waiting,
    )
    for (const { ipv4 } of [h2, h3])
      await eventually(
        "skep's overlay works",
        async () => (await lab.outside.http(`http://${ipv4}:31384/`)).body.startsWith('version 2'),
        waiting,
      )
  }

  before(async function () {
    if (!(await findProgram('dockerd', process.env))) skipWithout(this, 'dockerd', 'run scripts/setup.sh --long')
    lab = await startLab(3)
    ;[h1, h2, h3] = [lab.host(1), lab.host(2), lab.host(3)]
    engines = [h1, h2].map((host) => new DockerEngine(dockerSideOf(host)))
    for (const engine of engines) await engine.start()
    for (const host of [h1, h2]) await docker(host, `load -i ${lab.folder}/images.tar`)
    await dockerSideOf(h2).docker(...joinIn(await docker(h1, `swarm init --advertise-addr ${h1.ipv4}`)))
    await docker(h1, 'network create -d overlay shop')
    // Without virtual addresses, Docker needs no IPVS in the kernel.
    const common =
      '-d --no-resolve-image --network shop --endpoint-mode dnsrr --stop-grace-period 0s --restart-delay 1s'
    for (const role of ['manager', 'worker'])
      await docker(h1, `service create ${common} --name ${role} --constraint node.role==${role} web:1`)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 10)
  })
  after(async () => {
    try {
      for (const { host } of engines) await host.tryDocker('swarm', 'leave', '--force')
      for (const engine of engines) await engine.stop()
    } finally {
      await lab?.close()
    }
  })

  it("warns when it joins a swarm that has Docker's VXLAN port, and restores it with another", async () => {
    const joined = await h2.trySkep(...joinIn(await h3.skep('swarm', 'init')))
    assert.match(joined.stderr, /WARNING: skep uses 4789\/udp.*--data-path-port 4790/)
    assert.equal(joined.code, 0)
    await h2.skep('swarm', 'leave')
    assert.equal(await portsOf(h3), '2377 7946')

    const [backup, passphrase] = [join(lab.folder, 'backup'), join(lab.folder, 'passphrase')]
    writeFileSync(passphrase, 'a long enough passphrase')
    await h3.skep('swarm', 'backup', '--passphrase-file', passphrase, backup)
    assert.match(await h2.skep('swarm', 'init', '--from', backup, '--passphrase-file', passphrase), notice)
    for (const host of [h2, h3]) await host.skep('swarm', 'leave', '--force')
  })

  it('is created and joined over ssh', async function () {
    using ssh = await SshHosts.create(lab, backupToolOrSkip(this, 'sshd'))
    for (const host of lab.hosts) ssh.write(host, { 'usr/bin/skep': skepScript })
    const laptop = (line: string): Promise<string> =>
      lab.outside.runOk('skep', words(line), { env: ssh.env, timeoutMs: 200_000 })
    assert.match(await laptop('swarm init ssh://host1'), notice)
    assert.match(await laptop('node add ssh://host2 ssh://host3'), notice)
    for (const host of lab.hosts) assert.equal(await portsOf(host), '2378 7947')
    for (const host of lab.hosts.toReversed()) await host.skep('swarm', 'leave', '--force')
  })

  it('picks and names the same free ports on all hosts', async () => {
    const printed = await h1.skep('swarm', 'init')
    assert.match(printed, notice)
    joinCommand = joinIn(printed)
    const withoutPort = await h2.trySkep(...joinCommand.slice(0, -1), h1.ipv4)
    assert.match(withoutPort.stderr, /:2377 is no manager of skep, but perhaps of Docker/)
    for (const host of [h2, h3]) assert.match(await host.skep(...joinCommand), notice)
    for (const host of lab.hosts) assert.equal(await portsOf(host), '2378 7947')
    assert.match(await h2.skep('info'), /Ports: 2378\/tcp, 4790\/udp, 7947\/udp/)
    await h1.skep(...words('service create -d --name web -p 80 --constraint node.hostname==h1 web:2'))
    await converged(h1, 'web', 1)
    await waitForBothOverlays()
  })

  it('leaves Docker its ports when skepd starts first', async () => {
    for (const engine of engines.toReversed()) await engine.stop()
    for (const host of [h1, h2]) {
      await host.restart()
      await eventually('skepd has its own ports', async () => (await portsOf(host)) === '2378 7947')
    }
    for (const engine of engines) {
      await engine.start()
      // A worker of Docker that finds no gossip at its manager waits a minute before it tries again.
      const isGossiping = async (): Promise<boolean> => (await h1.runOk('ss', ['-Hltn'])).includes(':7946 ')
      await eventually("Docker's manager has its gossip port", isGossiping, waiting)
    }
    await waitForBothOverlays()
  })
})
