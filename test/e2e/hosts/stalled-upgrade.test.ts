import { strict as assert } from 'node:assert'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { currentRelease } from '#model/release.js'
import { HostFirewall } from '../../lab/host-firewall.js'
import { Lab } from '../../lab/lab.js'
import { builtDaemon } from '../../lab/lab-host.js'
import { SshHosts } from '../../lab/ssh-hosts.js'
import { printLogs } from '../../lab/swarm.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { earlierDaemon, isInHistory } from '../../support/releases/earlier-release.js'
import { previousRelease } from '../../support/releases/run-earlier.js'
import { skipBecause, skipWithout } from '../../support/skip.js'

describe('an upgrade that stops at the only manager', function () {
  this.timeout(600_000)
  this.bail(true)
  let lab: Lab
  let ssh: SshHosts
  let said: string
  let refusal: string

  async function runOnLaptop(line: string, expectedCode = 0): Promise<string> {
    const options = { env: ssh.env, input: 'a long passphrase', timeoutMs: 500_000 }
    const { code, stdout, stderr } = await lab.outside.run('sh', ['-c', line], options)
    assert.equal(code, expectedCode, `${line}\n${stdout}${stderr}`)
    return stdout + stderr
  }
  const follow = (purpose: string): Promise<string> =>
    runOnLaptop(new RegExp(`^To ${purpose}, run: (.*)`, 'm').exec(said)?.[1] ?? assert.fail(said))
  const listReleases = (): Promise<string> => lab.host(1).skep('node', 'ls', '--format={{.EngineVersion}} {{.Status}}')

  before(async function () {
    const sshd = backupToolOrSkip(this, 'sshd')
    if (!existsSync('/usr/bin/apt-get')) skipWithout(this, 'apt-get', 'use Debian or Ubuntu')
    if (!isInHistory(previousRelease))
      skipBecause(this, 'the previous release needs the git history: git fetch --unshallow')
    lab = await Lab.create({ hosts: 2 })
    ssh = await SshHosts.create(lab, sshd)
    const older = await ssh.makePackage('old.deb', previousRelease, await earlierDaemon(previousRelease))
    const newer = await ssh.makePackage('new.deb', currentRelease, builtDaemon)
    await runOnLaptop(`skep swarm init --package ${older} ssh://host1 && skep node add --package ${older} ssh://host2`)
    writeFileSync(join(lab.folder, 'restic.env'), 'RESTIC_PASSWORD=correct horse\n')
    const labels = ['schedule=@daily', 'to=/backups', `credentials-file=${join(lab.folder, 'restic.env')}`]
    await lab.host(2).skep('volume', 'create', ...labels.map((one) => `--label=skep.backup.${one}`), 'files')
    await lab
      .host(1)
      .skep('service', 'create', '-d', '--no-resolve-image', '--name=db', '--replicas=0', '-p=5432:80', 'db')
    const firewalls = await Promise.all(lab.hosts.map((host) => HostFirewall.close(host)))
    for (const firewall of firewalls) await firewall.open(['2377/tcp', '4789/udp', '7946/udp'])
    refusal = await runOnLaptop(`skep swarm upgrade --package ${newer}`, 1)
    await firewalls[0]?.open(['51820:51839/udp'])
    await lab.host(1).runOk('sh', ['-c', /h1: port 5432.* run "(.*)" on h1/.exec(refusal)?.[1] ?? assert.fail(refusal)])
    await lab.host(2).skep('volume', 'rm', 'files')
    ssh.beforeRestart = async (host) => {
      if (host.n !== 1) return
      ssh.beforeRestart = () => undefined
      await host.stop()
      throw new Error('the service cannot start')
    }
    said = await runOnLaptop(`skep swarm upgrade --package ${newer} --allow-degraded db`, 1)
    assert.match(said, /h2: ready\n[^]*Stopped at h1/)
  })
  afterEach(async function () {
    if (this.currentTest?.state === 'failed') await printLogs(lab, 15)
  })
  after(async () => {
    ssh?.[Symbol.dispose]()
    await lab?.close()
  })

  it("has not begun while a worker's volume would have lost its backups", () =>
    assert.match(refusal, /Nothing was changed[^]*backups of files on h2 .* would end.*"skep backup setup /))

  it('has not begun while a firewall would have closed a port unsaid, or stopped the tunnels', () => {
    assert.match(refusal, /h2: port 5432\/tcp of db will close, because it then obeys iptables.*--allow-degraded db/)
    assert.match(refusal, /h1: networks will be encrypted, so open 51820\/udp/)
    assert.match(said, /^WARNING: h2: port 5432\/tcp of db will close/m)
    assert.doesNotMatch(said, /h1: port 5432/)
  })

  it('is taken back by the printed command, although the swarm has no leader', async () => {
    await follow('go back')
    assert.equal(await listReleases(), `${previousRelease} Ready\n${previousRelease} Ready`)
  })

  it('is finished by the other printed command', async () => {
    await follow('finish')
    assert.equal(await listReleases(), `${currentRelease} Ready\n${currentRelease} Ready`)
  })
})
