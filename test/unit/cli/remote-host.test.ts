import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { saveContext } from '#cli/commands/swarm/init-host.js'
import { Faults } from '#cli/hosts/faults.js'
import { RemoteHost } from '#cli/hosts/remote-host.js'
import { ContextStore } from '#client/config/contexts/store.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

describe('a login on a host', () => {
  let folder: string
  beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'skep-login-'))))
  afterEach(() => rmSync(folder, { recursive: true }))

  const writeScript = (name: string, text: string): void =>
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 })

  /** A host whose `ssh` runs this script. `setting` is a line of the user's configuration. */
  function createHost(script: string, setting = ''): RemoteHost {
    writeScript('ssh', `[ "$1" != -G ] || { echo "controlpath unused\n${setting}"; exit; }\n${script}`)
    return new RemoteHost({ clock: new ManualClock(), environment: { PATH: folder } }, 'ssh://host1')
  }

  it('is refused if its shell prints a greeting', async () => {
    await createHost('true').checkLogin()
    await assert.rejects(createHost('echo Welcome').checkLogin(), /prints "Welcome".*bashrc/)
  })

  it('explains a failure for which ssh gives no reason', async () => {
    await assert.rejects(createHost('echo Log in as ubuntu; exit 142').checkLogin(), /142: "Log in as ubuntu"/)
    await assert.rejects(createHost('exit 255').checkLogin(), /try "ssh -v ssh:\/\/host1"/)
    await assert.rejects(createHost(`echo "Unmatched '''." >&2; exit 1`).checkLogin(), /shell is csh/)
  })

  it("sets aside the user's RemoteCommand", async () => {
    assert.match(await createHost('echo "$@"', 'remotecommand tmux').run('true'), /-o RemoteCommand=none .* -- host1/)
  })

  it("reaches the host's own daemon, whatever root's current context and variables name", async () => {
    symlinkSync('/bin/sh', join(folder, 'sh'))
    writeScript('id', 'echo 0')
    writeScript('skep', 'echo "$* in $SKEP_CONTEXT$DOCKER_HOST$SKEP_HOST$SKEP_KEY$SKEP_SWARM!" >&2; exit 1')
    const login = 'export DOCKER_HOST=a SKEP_HOST=b SKEP_KEY=c SKEP_SWARM=d SKEP_CONTEXT=e'
    const { api } = createHost(`${login}; while [ "$1" != -- ]; do shift; done; exec sh -c "$3"`)
    await assert.rejects(api.system.info(), /system dial-stdio in default!/)
  })

  describe('whose sudo wants a password', () => {
    let screen: string

    /** The user types `keys`, one for each question. `authenticate` stands for PAM. */
    function createAskingHost(keys: string[], authenticate: string): RemoteHost {
      createHost('while [ "$1" != -- ]; do shift; done; exec sh -c "$3"')
      for (const name of ['sh', 'cat']) symlinkSync(`/bin/${name}`, join(folder, name))
      writeScript('id', 'echo 1000')
      const refuse = '[ "$1" != -n ] || { echo "sudo-rs: interactive authentication is required" >&2; exit 1; }'
      writeScript('sudo', `${refuse}\n${authenticate}\nshift 5; exec "$@"`)
      const [stdin, stderr] = [Object.assign(new PassThrough(), { isTTY: true }), new PassThrough()]
      screen = ''
      stderr.on('data', (text: Buffer) => {
        screen += text.toString()
        if (text.includes('Password for sudo')) setImmediate(() => stdin.write(keys.shift() ?? '\r'))
      })
      return new RemoteHost({ clock: new ManualClock(), environment: { PATH: folder }, stdin, stderr }, 'ssh://host1')
    }

    it('asks again after a wrong one, and keeps it from programs', async () => {
      const check = 'read -r line; [ "$line" = right ] || { echo "sudo-rs: Authentication failed" >&2; exit 1; }'
      const host = createAskingHost(['wrong\r', 'right\r'], check)
      await host.checkLogin()
      assert.match(screen, /^Password for sudo on ssh:\/\/host1: \nSorry, try again.\nPassword .*: \n$/)
      assert.equal(await host.run('cat', [], Buffer.from('input')), 'input')
    })

    it('is refused if sudo leaves the password to the program', async () => {
      await assert.rejects(createAskingHost(['secret\r'], '').checkLogin(), /sudo reads no password: log in as root/)
    })

    it('ends the command at Ctrl-C, also where a failed login is only a warning', async () => {
      const host = createAskingHost(['\x03'], '')
      await assert.rejects(
        new Faults().attempt('host1', () => host.checkLogin()),
        /interrupted/,
      )
    })
  })

  it('gets a context that cannot lead to itself if the command runs on that host', () => {
    const store = new ContextStore(folder)
    const save = (name: string): string => store.get(saveContext(store, createHost('false'), name)).host
    assert.equal(save(`not-${hostname()}`), 'ssh://host1')
    assert.match(save(hostname()), /^ssh:\/\/host1\/.*skep\.sock$/)
  })
})
