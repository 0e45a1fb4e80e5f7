import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { chmodSync, cpSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { joinWords } from '#base/words.js'
import { currentRelease } from '#model/release.js'
import { execOk } from '#sys/exec.js'
import { Lab } from '../../lab/lab.js'
import { builtDaemon, environment, type LabHost } from '../../lab/lab-host.js'
import { SshHosts } from '../../lab/ssh-hosts.js'
import { backupToolOrSkip } from '../../support/data/backup-tools.js'
import { eventually } from '../../support/eventually.js'
import { debian11, skipWithoutDebian11 } from '../../support/hosts/debian-11.js'
import { skipWithout } from '../../support/skip.js'

const password = `it's $(my) "pass word"`

describe('a rented host', function () {
  this.timeout(600_000)
  let lab: Lab
  let ssh: SshHosts
  let host: LabHost
  let init: string[]

  before(async function () {
    const sshd = backupToolOrSkip(this, 'sshd')
    skipWithoutDebian11(this)
    if (!existsSync('/usr/bin/sudo')) skipWithout(this, 'sudo', 'run scripts/setup.sh --long')
    lab = await Lab.create({ hosts: 1 })
    host = lab.host(1)
    ssh = await SshHosts.create(lab, sshd)
    init = ['swarm', 'init', `--package=${await ssh.makePackage('skep.deb', currentRelease, builtDaemon)}`]
    const hash = (await execOk('openssl', ['passwd', '-6', '-stdin'], { input: password })).trim()
    await execOk('cp', ['-p', '/usr/bin/sudo', ssh.path(host, 'usr/bin')])
    ssh.write(host, {
      'etc/shadow': `root:*:::::::\nguest:${hash}:::::::`,
      'etc/sudoers': 'Defaults !fqdn\nguest ALL=(ALL) ALL',
    })
    chmodSync(ssh.path(host, 'etc/sudoers'), 0o440)
  })
  after(async () => {
    ssh?.[Symbol.dispose]()
    await lab?.close()
  })

  async function refusal(url: string): Promise<string> {
    const { code, stderr } = await lab.outside.run('skep', [...init, url], { env: ssh.env, timeoutMs: 500_000 })
    assert.equal(code, 1, stderr)
    assert.ok(!existsSync(ssh.path(host, 'var/cache/skep')))
    return stderr
  }

  it('is told which of its programs are too old, and that its disk is full, before anything changes', async () => {
    const bin = 'usr/local/bin'
    for (const path of ['bin/conmon', 'bin/crun'])
      cpSync(`${debian11}/root/usr/${path}`, ssh.path(host, `usr/local/${path}`))
    ssh.write(host, {
      // The df of uutils has no -m.
      [`${bin}/df`]: '#!/bin/sh\n[ "$1" = -Pk ] && printf "Filesystem\\n/dev/a 9000000 8979520 20480 99%% /\\n"',
    })
    try {
      const said = await refusal('ssh://host1')
      assert.match(said, /lacks crun 1.8.1 \(it has 0.17\), conmon 2.1.6 \(it has 2.0.25\): upgrade it/)
      assert.match(said, /has 20 MiB free/)
    } finally {
      for (const name of ['conmon', 'crun', 'df']) rmSync(ssh.path(host, `${bin}/${name}`))
    }
  })

  it('needs a terminal if sudo asks for a password', async () => {
    assert.match(await refusal('ssh://guest@host1'), /a password is required.*enter the password on a terminal/)
  })

  it("gets skep after a wrong and a right password, and after apt's own download", async () => {
    const env = { ...environment(lab.outside.folder), ...ssh.env }
    const hold =
      'import fcntl, sys; file = open(sys.argv[1], "w"); fcntl.lockf(file, fcntl.LOCK_EX); print(flush=True); input()'
    const download = lab.outside.spawn('python3', ['-c', hold, ssh.path(host, 'var/cache/apt/archives/lock')], {
      stdio: 'pipe',
    })
    await once(download.stdout!, 'data')
    const command = joinWords(['skep', ...init, 'ssh://guest@host1'])
    const terminal = lab.outside.spawn('script', ['-qec', command, '/dev/null'], { env, stdio: 'pipe' })
    const ended = once(terminal, 'close')
    let screen = ''
    terminal.stdout?.on('data', (text: Buffer) => (screen += text.toString()))
    const prompts = (): number => screen.split('Password for sudo on ssh://guest@host1: ').length - 1
    const waitFor = (what: string, isDone: () => boolean): Promise<unknown> =>
      eventually(what, isDone, { timeoutMs: 120_000 }).catch((cause: unknown) => {
        throw new Error(screen, { cause })
      })
    for (const [index, answer] of ['wrong', password].entries()) {
      await waitFor('it asks', () => prompts() > index)
      terminal.stdin?.write(`${answer}\r`)
    }
    const log = ssh.path(host, 'var/cache/skep/install.log')
    await waitFor('apt meets the lock', () => existsSync(log) && readFileSync(log, 'utf8').includes('archives/lock'))
    download.stdin?.end('\n')

    assert.deepEqual(await ended, [0, null], screen)
    assert.match(screen, /Sorry, try again[^]*host1: ready as a manager/)
    assert.equal(prompts(), 2)
    assert.ok(![screen, ssh.commands].some((text) => text.includes('pass word')))
  })
})
