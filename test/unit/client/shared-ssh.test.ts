import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findLoginError } from '#client/config/contexts/login-error.js'
import { createSharedSshDialer, type SshOptions } from '#client/config/contexts/shared-ssh.js'
import { parseHost } from '#client/host.js'
import { HttpClient } from '#client/http.js'
import { eventually } from '../../support/eventually.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'

/** As OpenSSH does: a session logs in unless the login of its ControlPath is complete. */
const standIn = `#!/bin/sh
[ "$1" = -G ] && { echo "$SETTINGS"; exit; }
echo "$*" >>"$DIRECTORY/sessions"
login="$DIRECTORY/login-$(echo "$*" | grep -o 'skep-ssh-[^/]*')"
[ -e "$login" ] || { echo login >>"$DIRECTORY/logins"; sleep 0.1; }
[ -z "$FAILURE" ] || { echo "$FAILURE" >&2; exit \${CODE:-255}; }
: >"$login"
read -r method path rest
[ "$path" = /stream ] && length=1 || length=0
printf 'HTTP/1.1 200 OK\\r\\nContent-Length: %s\\r\\n\\r\\n' $length
exec cat >/dev/null
`

describe('a shared SSH login', () => {
  let directory: string
  const clock = new ManualClock()
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'skep-shared-ssh-'))
    writeFileSync(join(directory, 'ssh'), standIn, { mode: 0o755 })
  })
  afterEach(() => rmSync(directory, { recursive: true }))

  const linesOf = (file: string): string[] => readFileSync(join(directory, file), 'utf8').trim().split('\n')

  function clientWith(variables: Record<string, string>, options: Partial<SshOptions> = {}): HttpClient {
    const environment = { PATH: `${directory}:${process.env['PATH']}`, DIRECTORY: directory, ...variables }
    const dialer = createSharedSshDialer({ clock, environment, ...options })
    return new HttpClient(parseHost('ssh://me@host1.test', false), undefined, dialer)
  }

  /** Returns the error of the last call. */
  async function callThreeTimes(http: HttpClient): Promise<string> {
    let error = ''
    for (let call = 0; call < 3; call++) error = await http.send('GET', '/_ping').then(String, String)
    return error
  }

  it('carries requests that begin together, also more than sshd allows at a time', async () => {
    const http = clientWith({})
    await Promise.all(Array.from({ length: 20 }, () => http.json('GET', '/_ping')))
    await http.json('GET', '/_ping')
    assert.deepEqual([linesOf('logins').length, linesOf('sessions').length], [1, 21])
  })

  it('is joined by another only while streams take all of its sessions', async () => {
    const http = clientWith({})
    const streams = await Promise.all(Array.from({ length: 8 }, () => http.send('GET', '/stream')))
    try {
      let isAnswered = false
      void http.json('GET', '/_ping').then(() => (isAnswered = true))
      await eventually('the ninth request is answered', async () => {
        await clock.advance(3_000)
        return isAnswered
      })
      assert.equal(linesOf('logins').length, 2)
    } finally {
      for (const stream of streams) stream.destroy()
    }
  })

  it("is the user's own, if their settings share one between commands", async () => {
    await clientWith({ SETTINGS: 'controlpath /home/me/.ssh/socket\ncontrolpersist 600' }).json('GET', '/_ping')
    assert.doesNotMatch(linesOf('sessions').join(), /ControlPath|ControlPersist/)
  })

  it('tells a refused login and a failed one from a failed command', async () => {
    const isRefused = async (variables: Record<string, string>): Promise<boolean | undefined> =>
      (
        await clientWith(variables)
          .send('GET', '/_ping')
          .then(() => assert.fail('it has answered'), findLoginError)
      )?.isRefused
    assert.equal(await isRefused({ FAILURE: 'Permission denied (publickey).' }), true)
    assert.equal(await isRefused({ FAILURE: 'No route to host' }), false)
    assert.equal(await isRefused({ FAILURE: 'skep: not found', CODE: '127' }), undefined)
  })

  it('says what to install if ssh is missing here, or skep there', async () => {
    await assert.rejects(
      clientWith({ PATH: join(directory, 'none') }).send('GET', '/_ping'),
      /install OpenSSH's client/,
    )
    await assert.rejects(
      clientWith({ FAILURE: 'sh: 1: skep: not found', CODE: '127' }).send('GET', '/_ping'),
      /install skep there/,
    )
  })

  it('is not tried again once the host has refused it', async () => {
    const error = await callThreeTimes(clientWith({ FAILURE: 'me@host1.test: Permission denied (publickey).' }))
    assert.equal(linesOf('logins').length, 1)
    assert.match(error, /Permission denied \(publickey\).*start this command again/)
  })

  it('is tried again after a refusal for a program that runs for long', async () => {
    await callThreeTimes(clientWith({ FAILURE: 'Permission denied (publickey).' }, { retriesRefusal: true }))
    assert.equal(linesOf('logins').length, 3)
  })

  it('is tried again while the host is out of reach, but once for all requests that wait', async () => {
    const http = clientWith({ FAILURE: 'ssh: connect to host host1.test port 22: No route to host' })
    assert.match(await callThreeTimes(http), /No route to host/)
    await Promise.all([1, 2, 3].map(() => assert.rejects(http.send('GET', '/_ping'), /No route to host/)))
    assert.equal(linesOf('logins').length, 4)
  })
})
