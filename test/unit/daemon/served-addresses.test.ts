import { strict as assert } from 'node:assert'
import { closeSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseFlags } from '#base/flags.js'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { remoteApiWarnings, openServedAddresses } from '#daemon/api-sockets/served-addresses.js'
import { formatMirrors } from '#daemon/backends/system.js'
import { loadConfig, type DaemonConfig } from '#daemon/config.js'
import { daemonFlags } from '#daemon/flags.js'
import { listenOnUnixSocket } from '#engine/kernel/unix-listener.js'
import { systemClock } from '#sys/system-clock.js'

describe('the addresses of the API', () => {
  let folder: string
  before(() => (folder = mkdtempSync(join(tmpdir(), 'skep-served-'))))
  after(() => rmSync(folder, { recursive: true, force: true }))

  const load = (...words: string[]): DaemonConfig => {
    const { values, given } = parseFlags(daemonFlags, ['--exec-root', folder, ...words], true)
    return loadConfig(values, given)
  }

  it('are served once if they are given twice', async () => {
    await using scope = new Scope()
    const hosts = ['-H', 'tcp://127.0.0.1:2375', '-H', '127.0.0.1:2375', '-H', 'tcp://127.0.0.1:2376']
    assert.deepEqual(await openServedAddresses(scope, load(...hosts), systemClock, nullLogger), [
      { kind: 'tcp', host: '127.0.0.1', port: 2375 },
      { kind: 'tcp', host: '127.0.0.1', port: 2376 },
    ])
  })

  it('are sockets that systemd listens on for the daemon, if they have the same path', async () => {
    const path = join(folder, 'activated.sock')
    symlinkSync(folder, join(folder, 'link'))
    const socket = listenOnUnixSocket(path, { mode: 0o600 })
    // systemd passes descriptors from 3 on. This one is the last of them.
    Object.assign(process.env, { LISTEN_PID: String(process.pid), LISTEN_FDS: String(socket - 2) })
    try {
      await using scope = new Scope()
      const hosts = ['-H', `unix://${join(folder, 'link/activated.sock')}`, '-H', 'tcp://127.0.0.1:2375']
      assert.deepEqual(await openServedAddresses(scope, load(...hosts), systemClock, nullLogger), [
        { kind: 'fd', fd: socket },
        { kind: 'tcp', host: '127.0.0.1', port: 2375 },
      ])
    } finally {
      delete process.env['LISTEN_PID']
      delete process.env['LISTEN_FDS']
      closeSync(socket)
    }
  })

  it('cause a warning if anybody can control the daemon there', () => {
    const warned = (...words: string[]): string[] =>
      remoteApiWarnings(load('-H', 'unix:///s', '-H', 'fd://', ...words)).map((text) => text.split('\n')[0] ?? '')
    assert.deepEqual(warned(), [])
    assert.deepEqual(warned('-H', '0.0.0.0:2375'), [
      'WARNING: API is accessible on http://0.0.0.0:2375 without encryption.',
    ])
    assert.deepEqual(warned('-H', 'tcp://', '--tls'), [
      'WARNING: API is accessible on https://127.0.0.1:2376 without TLS client verification.',
    ])
    assert.deepEqual(warned('-H', 'tcp://0.0.0.0', '--tlsverify'), [])
  })
})

describe('registry mirrors', () => {
  it('are shown as by dockerd', () => {
    assert.deepEqual(formatMirrors(['https://a.test', 'http://b.test:5000/']), [
      'https://a.test/',
      'http://b.test:5000/',
    ])
  })
})
