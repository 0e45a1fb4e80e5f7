import { strict as assert } from 'node:assert'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildBundle } from '#engine/runtime/bundle/build.js'
import { allCapabilities } from '#engine/runtime/bundle/capabilities.js'
import { mounts } from '#engine/runtime/bundle/mounts.js'
import { resolveUser } from '#engine/runtime/bundle/user.js'
import type { IdRange } from '#model/containers/id-mapping.js'
import type { ContainerConfig, HostConfig } from '#model/engine-api/container.js'

const folder = join(import.meta.dirname, '../../../../data/bundle')
const separator = '\n---\n'

const ranges = (outside: number): IdRange[] => [
  { inside: 0, outside, count: 1000 },
  { inside: 1000, outside: outside + 50_000, count: 2000 },
]

/** Renders a bundle. A transcript has the request as JSON, a line of dashes, and the bundle. `UPDATE=1` rewrites it. */
function render(asked: {
  config?: ContainerConfig
  hostConfig?: HostConfig
  network?: 'own' | 'host'
  pid?: string
  /** Whether its users are others on the host. */
  remapped?: boolean
}): string {
  const passwd = 'root:x:0:0:root:/root:/bin/sh\nwww:x:33:44::/var/www:\n'
  const group = 'root:x:0:\nwww:x:44:\nextra:x:55:www\n'
  const config = { Cmd: ['sh'], ...asked.config }
  const spec = buildBundle({
    config,
    hostConfig: asked.hostConfig ?? {},
    user: resolveUser(config.User ?? '', passwd, group, asked.hostConfig?.GroupAdd ?? []),
    rootfs: '/layers/merged',
    hostname: 'web',
    cgroupPath: '/skep-12345678/c0ffee',
    namespaces: {
      network: asked.network === 'host' ? 'host' : { path: '/run/netns/c0ffee' },
      pid: asked.pid === undefined ? 'own' : { path: asked.pid },
      ipc: 'own',
      uts: 'own',
      cgroup: 'own',
      ...(asked.remapped && {
        user: { path: '/proc/1/fd/9', mapping: { uids: ranges(100_000), gids: ranges(200_000) } },
      }),
    },
    shm: 'own',
    mounts: [
      {
        kind: 'bind',
        source: '/srv',
        target: '/data/deep',
        readOnly: true,
        propagation: 'rslave',
        recursive: true,
        recursiveReadOnly: false,
      },
      { kind: 'tmpfs', target: '/data', options: ['size=1m'] },
    ],
    devices: (asked.hostConfig?.Devices ?? []).map((device) => ({
      path: device.PathInContainer ?? '',
      source: device.PathOnHost ?? '',
      type: 'c',
      major: 10,
      minor: 200,
      mode: 0o20666,
      uid: 0,
      gid: 0,
      permissions: device.CgroupPermissions ?? 'rwm',
    })),
    initProgram: asked.hostConfig?.Init ? '/usr/bin/tini' : undefined,
    host: {
      arch: 'x64',
      kernel: '6.1.0',
      seccomp: true,
      capabilities: allCapabilities,
      thermalFolders: ['/sys/devices/system/cpu/cpu0/thermal_throttle'],
    },
    deviceNumbers: () => ({ major: 8, minor: 0 }),
  })
  const short = spec.linux.seccomp && {
    ...spec.linux.seccomp,
    syscalls: spec.linux.seccomp.syscalls.map((rule) =>
      rule.names.length > 20 ? { ...rule, names: `${rule.names.length} names` } : rule,
    ),
  }
  const shown = { ...spec, linux: { ...spec.linux, ...(short && { seccomp: short }) } }
  // Each innermost list or object is on one line, which makes differences easier to review.
  return JSON.stringify(shown, null, 2).replace(
    /[[{]\n\s+([^[\]{}]*?)\n\s+([\]}])/g,
    (whole: string, inner: string, end: string) => `${whole[0] ?? ''} ${inner.replace(/\n\s+/g, ' ')} ${end}`,
  )
}

describe('the runtime bundle matches the transcript', () => {
  it('sets the domain name by the sysctl, which runc heeds too, unless the container has its own users', () => {
    const settingsOf = (remapped: boolean) =>
      render({ config: { Domainname: 'example.test' }, remapped }).match(/"[\w.]*domainname": "example.test"/g)
    assert.deepEqual(settingsOf(false), ['"kernel.domainname": "example.test"'])
    assert.deepEqual(settingsOf(true), ['"domainname": "example.test"'])
  })

  for (const file of readdirSync(folder).sort()) {
    it(file, () => {
      const path = join(folder, file)
      const [asked = '', expected] = readFileSync(path, 'utf8').split(separator)
      const got = render(JSON.parse(asked) as Parameters<typeof render>[0])
      if (process.env['UPDATE']) writeFileSync(path, `${asked}${separator}${got}\n`)
      else assert.equal(`${got}\n`, expected)
    })
  }
})

describe('a recursively read-only mount', () => {
  it('is read-only also for a runtime that ignores "rro"', () => {
    const bind = { source: '/srv', target: '/data', propagation: 'rprivate', recursive: true }
    const wanted = [{ kind: 'bind', ...bind, readOnly: true, recursiveReadOnly: true } as const]
    const options = mounts({ hostConfig: {}, mounts: wanted, shm: 'own' }).at(-1)?.options
    assert.deepEqual(options, ['rbind', 'rprivate', 'ro', 'rro'])
  })
})

describe('shared memory', () => {
  it("keeps the flags of the host's directory, and is not executable otherwise", () => {
    const optionsOf = (path: string): readonly string[] | undefined =>
      mounts({ hostConfig: {}, mounts: [], shm: { path } }).find(({ destination }) => destination === '/dev/shm')
        ?.options
    assert.deepEqual(optionsOf('/dev/shm'), ['rbind', 'rprivate'])
    assert.ok(optionsOf('/run/skep/shm')?.includes('noexec'))
  })
})
