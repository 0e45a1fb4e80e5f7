import { strict as assert } from 'node:assert'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseFlags } from '#base/flags.js'
import { loadConfig, type DaemonConfig } from '#daemon/config.js'
import { daemonFlags } from '#daemon/flags.js'
import { findMissing, settingsOfFlags } from '#daemon/migration/dockerd-settings.js'
import type { SystemInfo } from '#model/engine-api/system.js'

describe("comparing dockerd's settings with skepd's", () => {
  let folder: string
  const untouched: SystemInfo = {
    LoggingDriver: 'json-file',
    DefaultRuntime: 'runc',
    Runtimes: { runc: { path: 'runc' }, 'io.containerd.runc.v2': { path: 'runc' } },
    RegistryConfig: { InsecureRegistryCIDRs: ['127.0.0.0/8'], IndexConfigs: { 'docker.io': { Secure: true } } },
  }

  function configOf(settings: object): DaemonConfig {
    writeFileSync(join(folder, 'daemon.json'), JSON.stringify(settings))
    const { values, given } = parseFlags(daemonFlags, ['--config-file', join(folder, 'daemon.json')], true)
    return loadConfig(values, given)
  }

  before(() => (folder = mkdtempSync(join(tmpdir(), 'skep-settings-'))))
  after(() => rmSync(folder, { recursive: true }))

  it('finds nothing if both have their defaults', () => {
    const written = { mtu: 0, dns: [], 'live-restore': true, bip: '10.9.0.1/24' }
    assert.deepEqual(findMissing(untouched, written, configOf({}), {}), { Missing: {}, Notes: [] })
  })

  it('prints a file that skepd accepts, and with which nothing is missing', () => {
    const info: SystemInfo = {
      LoggingDriver: 'gelf',
      DefaultRuntime: 'nvidia',
      Runtimes: { ...untouched.Runtimes, nvidia: { path: 'nvidia-container-runtime' } },
      RegistryConfig: { IndexConfigs: { 'lan:5000': { Secure: false } }, Mirrors: ['https://mirror.test/'] },
      Labels: ['zone=a'],
      HttpProxy: 'http://proxy.test:3128',
    }
    const flags = ['--containerd=/x', '--log-opt', 'gelf-address=udp://logs:1', '--default-ulimit=nofile=1:2', '--init']
    const written = { dns: ['10.0.0.53'], ...settingsOfFlags([...flags, '--mtu', '1400']) }
    const { Missing: missing } = findMissing(info, written, configOf({}), {})
    assert.deepEqual(Object.keys(missing).sort(), [
      ...['default-runtime', 'default-ulimits', 'dns', 'init', 'insecure-registries', 'labels', 'log-driver'],
      ...['log-opts', 'mtu', 'proxies', 'registry-mirrors', 'runtimes'],
    ])
    assert.deepEqual(findMissing(info, written, configOf(missing), {}), { Missing: {}, Notes: [] })
  })

  it('hides secrets, and names what skepd cannot have', () => {
    const written = { 'log-opts': { 'splunk-token': 'hush', 'splunk-url': 'https://ann:hush@logs' }, dns: 5 }
    const found = findMissing({ ...untouched, LoggingDriver: 'splunk' }, written, configOf({}), {})
    assert.doesNotMatch(JSON.stringify(found), /hush/)
    assert.match(found.Notes.join('\n'), /cannot have dockerd's dns.*\n.*no built-in log driver splunk/)
  })
})
