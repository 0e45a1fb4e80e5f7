import { invalid } from '#base/errors.js'
import type { BundleMount } from './mounts.js'
import type { OciDevice, OciDeviceRule } from './spec.js'

/** A device of the host from `stat`, and its path in the container. */
export interface ResolvedDevice {
  path: string
  /** Its path on the host. */
  source: string
  type: 'c' | 'b'
  major: number
  minor: number
  /** Permission bits. */
  mode: number
  uid: number
  gid: number
  /** Any of `rwm`. */
  permissions: string
}

/** The devices that every container may use: mknod of any, and the harmless ones. */
const defaultRules: readonly OciDeviceRule[] = [
  { allow: false, access: 'rwm' },
  { allow: true, type: 'c', access: 'm' },
  { allow: true, type: 'b', access: 'm' },
  ...(
    [
      [1, 3], // null
      [1, 5], // zero
      [1, 7], // full
      [1, 8], // random
      [1, 9], // urandom
      [5, 0], // tty
      [5, 1], // console
      [5, 2], // ptmx
    ] as const
  ).map(([major, minor]) => ({ allow: true, type: 'c', major, minor, access: 'rwm' })),
  { allow: true, type: 'c', major: 136, access: 'rwm' }, // pts
]

/** The rules of the device cgroup. Privileged containers may use everything. */
export function deviceRules(
  devices: readonly ResolvedDevice[],
  rules: readonly string[],
  privileged: boolean,
): OciDeviceRule[] {
  if (privileged) return [{ allow: true, access: 'rwm' }]
  return [
    ...defaultRules,
    ...devices.map(({ type, major, minor, permissions }) => ({ allow: true, type, major, minor, access: permissions })),
    ...rules.map(parseDeviceRule),
  ]
}

/** Parses `c 42:* rwm`. Throws `invalid`. */
export function parseDeviceRule(rule: string): OciDeviceRule {
  const match = /^([acb]) (\d+|\*):(\d+|\*) ([rwm]{1,3})$/.exec(rule)
  if (!match) throw invalid(`invalid device cgroup rule format: '${rule}'`)
  const [, type = 'a', major = '*', minor = '*', access = 'rwm'] = match
  return {
    allow: true,
    ...(type !== 'a' && { type }),
    ...(major !== '*' && { major: Number(major) }),
    ...(minor !== '*' && { minor: Number(minor) }),
    access,
  }
}

/** The host's device files in the container, for a runtime that may not create others. */
export function deviceMounts(devices: readonly ResolvedDevice[]): BundleMount[] {
  return devices.map(({ path, source }) => ({
    kind: 'bind',
    source,
    target: path,
    readOnly: false,
    propagation: 'rprivate',
    recursive: false,
    recursiveReadOnly: false,
  }))
}

/** The device files to create in the container. */
export function deviceNodes(devices: readonly ResolvedDevice[]): OciDevice[] {
  return devices.map(({ path, type, major, minor, mode, uid, gid }) => ({
    path,
    type,
    major,
    minor,
    fileMode: mode & 0o777,
    uid,
    gid,
  }))
}
