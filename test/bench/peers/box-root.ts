import { readFileSync } from 'node:fs'
import type { Box } from './box.js'
import type { BoxCgroup } from './box-cgroup.js'

/** A source, its target in the box, and the options of mount(8). */
type Mount = readonly [source: string, target: string, options: string]

const devices = ['null', 'zero', 'full', 'random', 'urandom', 'tty', 'kmsg', 'net/tun'].map((name) => `/dev/${name}`)
/** kubelet does not start unless it can set these, which belong to the whole machine. A box has plain files instead. */
const machineSysctls = [
  ...['vm/overcommit_memory', 'vm/panic_on_oom', 'kernel/panic', 'kernel/panic_on_oops'],
  ...['kernel/keys/root_maxkeys', 'kernel/keys/root_maxbytes'],
].map((name) => `/proc/sys/${name}`)

const mounts: readonly Mount[] = [
  ['/usr', '/usr', '--bind --read-only'],
  ['none', '/run', '--types tmpfs'],
  ['none', '/dev/shm', '--types tmpfs'],
  ...devices.map((path): Mount => [path, path, '--bind']),
  ['none', '/sys', '--types sysfs --read-only'],
  ['none', '/proc', '--types proc'],
  ['/proc/sys', '/proc/sys', '--bind --read-only'],
  // These belong to the network namespace of whoever opens them.
  ['/proc/sys/net', '/proc/sys/net', '--bind'],
  ...machineSysctls.map((path): Mount => [`copies${path}`, path, '--bind']),
]

/**
 * Writes the files that the mounts need, and returns the commands with which the box's shell makes its directory the
 * root. They create the file `/open` at their end.
 */
export function scriptToEnter(box: Box, cgroup: BoxCgroup): string {
  for (const path of devices) box.write(path, '')
  for (const path of machineSysctls) box.write(`/copies${path}`, readFileSync(path))
  return [
    'set -e',
    `echo ${box.host.name} >/proc/sys/kernel/hostname`,
    `mount --bind '${box.folder}' '${box.folder}' && cd '${box.folder}'`,
    'ln -s /proc/self/fd dev/fd',
    ...mounts.map(([source, target, options]) => `mount -o X-mount.mkdir ${options} ${source} .${target}`),
    cgroup.mountScript,
    // The way of pivot_root(2) that needs no directory for the old root.
    'pivot_root . . && umount --lazy . && cd / && hash -r',
    'mount --make-rshared /',
    'touch /open',
    'set +e',
  ].join('\n')
}
