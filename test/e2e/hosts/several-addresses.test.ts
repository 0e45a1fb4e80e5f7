import { strict as assert } from 'node:assert'
import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SystemInfo } from '#model/engine-api/system.js'
import { currentRelease } from '#model/release.js'
import { powerCut } from '../../lab/faults.js'
import { builtDaemon, type LabHost, type Outcome } from '../../lab/lab-host.js'
import { Lab } from '../../lab/lab.js'
import { SshHosts } from '../../lab/ssh-hosts.js'
import { containerIds, converged, nodes } from '../../lab/swarm.js'
import { followAdvice } from '../../support/advice.js'
import { backupToolOrSkip, createCheapRepository } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { busyboxArchive } from '../../support/images/busybox-image.js'

describe('cloud servers with a public, an anchor and a private address', function () {
  this.timeout(600_000)
  this.bail(true)
  let lab: Lab
  let ssh: SshHosts
  let packageFlag: string

  const laptop = (words: string[]): Promise<Outcome> =>
    lab.outside.run('skep', words, { env: ssh.env, timeoutMs: 500_000 })
  async function succeed(...words: string[]): Promise<string> {
    const { code, stdout, stderr } = await laptop(words)
    assert.equal(code, 0, stdout + stderr)
    return stdout
  }
  const addressOf = async (host: LabHost): Promise<string | undefined> =>
    (await host.getJson<SystemInfo>('/info')).Swarm?.NodeAddr

  before(async function () {
    const sshd = backupToolOrSkip(this, 'sshd')
    lab = await Lab.create({ hosts: 3 })
    ssh = await SshHosts.create(lab, sshd)
    packageFlag = `--package=${await ssh.makePackage('skep.deb', currentRelease, builtDaemon)}`
    for (const host of lab.hosts) {
      const steps = [
        // The provider gives each server the same anchor address.
        'ip address add 10.19.0.5/32 dev eth0',
        'ip link add eth1 link eth0 type macvlan mode bridge',
        `ip address add 10.114.0.${host.n}/24 dev eth1`,
        'ip link set eth1 up',
        'sysctl -qw net.ipv4.conf.all.arp_ignore=1',
      ]
      await host.runOk('sh', ['-ec', steps.join('\n')])
    }
  })
  after(async () => {
    ssh?.[Symbol.dispose]()
    await lab?.close()
  })

  it('get a swarm without a question, and are told its address', async () => {
    const said = await succeed('swarm', 'init', packageFlag, 'ssh://root@host1')
    assert.match(said, /^host1: has several addresses, and takes 10\.77\.0\.1 on eth0 for other nodes$/m)
    assert.equal(await addressOf(lab.host(1)), '10.77.0.1')
  })

  it('are told by "node add" how to switch to the private address if the public one is closed', async () => {
    const [first, second] = [lab.host(1), lab.host(2)]
    const archive = join(lab.folder, 'image.tar')
    writeFileSync(archive, await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
    await first.skep('load', '-q', '-i', archive)
    await first.skep(
      'service',
      'create',
      '-d',
      '--name=web',
      '--stop-signal=KILL',
      '-p',
      '8080:80',
      'busybox',
      'httpd',
      '-f',
    )
    await converged(first, 'web', 1)
    const running = await containerIds(first)
    const firewall = 'table inet provider { chain in { type filter hook input priority 0; iifname "eth0" drop; }; }'
    await first.runOk('nft', [firewall])

    const add = ['node', 'add', packageFlag, 'ssh://root@host2']
    const { code, stderr } = await laptop(add)
    assert.equal(code, 1, stderr)
    assert.match(stderr, /uses its address 10\.77\.0\.1, but all ports are open at its address 10\.114\.0\.1/)
    await followAdvice(laptop, stderr, 'manager-address.ts: swarm join --advertise-addr --listen-addr')
    await succeed(...add)

    assert.deepEqual([await addressOf(first), await addressOf(second)], ['10.114.0.1', '10.114.0.2'])
    assert.deepEqual(
      (await nodes(first)).map(({ status }) => status),
      ['Ready', 'Ready'],
    )
    assert.deepEqual(await containerIds(first), running)
    await eventually(
      'the new node leads to the task',
      async () => (await lab.outside.http(`http://${second.ipv4}:8080/`)).status === 404,
    )
  })

  it('take the address at which ssh has arrived, also in a recovery', async () => {
    const [repository, file] = [join(lab.folder, 'repository'), join(lab.folder, 'recovery')]
    await createCheapRepository(repository)
    writeFileSync(join(lab.folder, 'credentials'), 'RESTIC_PASSWORD=correct horse\n')
    const files = ['--credentials-file', join(lab.folder, 'credentials'), '--recovery-file', file]
    await lab.host(1).skep('backup', 'setup', repository, ...files)
    for (const n of [1, 2]) await powerCut(lab, lab.host(n))
    // The lab's sshd reads from a pipe, and so knows no addresses.
    appendFileSync(
      ssh.path(lab.host(3), 'etc/sshd_config'),
      `ForceCommand SSH_CONNECTION='10.114.0.9 50000 10.114.0.3 22' exec sh -c "$SSH_ORIGINAL_COMMAND"\n`,
    )
    const said = await succeed('swarm', 'init', '--from', file, packageFlag, 'ssh://root@host3')
    assert.match(said, /takes 10\.114\.0\.3 on eth1[^]*The swarm is back/)
    assert.equal(await addressOf(lab.host(3)), '10.114.0.3')
  })
})
