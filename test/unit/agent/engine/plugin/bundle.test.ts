import { strict as assert } from 'node:assert'
import { pluginBundle } from '#engine/plugin/bundle.js'
import { parsePluginConfig } from '#engine/plugin/plugin-config.js'
import { type PluginRecord } from '#engine/plugin/plugin-record.js'
import { initialSettings } from '#engine/plugin/settings.js'
import { volumePluginConfig } from '#test/support/data/volume-plugin.js'

function record(id: string, name: string, over: Record<string, unknown> = {}): PluginRecord {
  const config = parsePluginConfig(Buffer.from(JSON.stringify(volumePluginConfig(over))))
  const digest = (letter: string): string => `sha256:${letter.repeat(64)}`
  const layers = [{ mediaType: '', digest: digest('1'), size: 1, diffId: digest('2') }]
  const content = {
    manifest: { mediaType: '', digest: digest('3'), size: 1 },
    config: digest('4'),
    layers,
    chainId: digest('2'),
  }
  return {
    id,
    name,
    reference: name,
    enabled: false,
    timeoutSeconds: 0,
    config,
    settings: initialSettings(config),
    content,
    rootfs: `plugin-${id}`,
  }
}

describe('bundles of plugins', () => {
  const places = {
    rootfs: '/r',
    sockets: '/s',
    streams: '/streams',
    propagated: '/p',
    cgroupPath: '/c',
    host: {
      arch: 'x64',
      kernel: '6.1',
      cpus: 1,
      memoryBytes: 1,
      seccomp: true,
      capabilities: ['CAP_SYS_ADMIN', 'CAP_CHOWN'],
      thermalFolders: [],
    },
  }

  it('contain only what was granted', () => {
    const spec = pluginBundle(record('a'.repeat(64), 'a:1'), places)
    assert.deepEqual(
      [spec.process.args, spec.process.cwd, spec.process.env.slice(1), spec.root],
      [['/usr/bin/perl', '/folders.pl'], '/tmp', ['DEBUG=0', 'FAIL=', 'FIXED=yes'], { path: '/r', readonly: false }],
    )
    assert.deepEqual(spec.process.capabilities?.bounding, ['CAP_CHOWN', 'CAP_SYS_ADMIN'])
    assert.equal(spec.linux.seccomp, undefined)
    assert.equal(spec.linux.rootfsPropagation, 'rshared')
    assert.deepEqual(
      spec.linux.namespaces.map(({ type }) => type),
      ['mount', 'pid', 'ipc', 'uts', 'cgroup'],
    )
    assert.deepEqual(
      spec.linux.devices?.map(({ path }) => path),
      ['/dev/zero'],
    )
    assert.ok(
      !spec.linux.resources.devices?.some(({ allow, type, access }) => allow && type === undefined && access === 'rwm'),
    )
    const added = spec.mounts
      .slice(-5)
      .map(({ source, destination, options }) => [source, destination, options?.join()])
    assert.deepEqual(added, [
      ['/p', '/mnt/volumes', 'rbind,rw,rshared'],
      ['/usr/share', '/host', 'rbind,ro'],
      ['/s', '/run/docker/plugins', 'rbind,rw,rprivate'],
      ['/etc/hosts', '/etc/hosts', 'rbind,ro'],
      ['/etc/resolv.conf', '/etc/resolv.conf', 'rbind,ro'],
    ])
  })

  it('follow the rest of the configuration', () => {
    const over = {
      network: { type: '' },
      ipcHost: true,
      pidHost: true,
      propagatedMount: '',
      linux: { allowAllDevices: true },
      mounts: [{ name: 'dev', source: '/dev/shm', destination: '/dev/shm', type: 'bind', options: ['rbind'] }],
    }
    const spec = pluginBundle(record('a'.repeat(64), 'a:1', over), places)
    assert.deepEqual(
      spec.linux.namespaces.map(({ type }) => type),
      ['mount', 'network', 'uts', 'cgroup'],
    )
    assert.equal(spec.linux.rootfsPropagation, undefined)
    assert.ok(
      spec.linux.resources.devices?.some(({ allow, type, access }) => allow && type === undefined && access === 'rwm'),
    )
    // The plugin's own mount replaces the one that every container has.
    assert.deepEqual(
      spec.mounts.filter(({ destination }) => destination === '/dev/shm').map(({ source }) => source),
      ['/dev/shm'],
    )
    assert.deepEqual(spec.mounts.at(-1)?.destination, '/run/docker/plugins')
    const unset = record('a'.repeat(64), 'a:1', { mounts: [{ name: 'data', destination: '/d' }] })
    assert.throws(() => pluginBundle(unset, places), /mount data: the source of the plugin is not set/)
  })
})
