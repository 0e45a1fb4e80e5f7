import { defaultCapabilities } from '#model/containers/capabilities.js'
import type { PinnedImage } from '#model/images/pinned-image.js'
import type { ContainerHook } from '#model/containers/container-extensions.js'
import type { ContainerSpec, FileReference, MountSpec } from '#model/containers/container-spec.js'
import { labelsOn } from './labels.js'
import { fileById, imageNeeds, mountSource } from './references.js'
import { allow, checkedAbove, closed, each, fields, only, onlyKeys, open, quoted, type Rule } from './rules.js'
import { safeTmpfsOption } from '../../stacks/rules/seal/mounts.js'

/** The safe set of Kubernetes' baseline Pod Security Standard. Each holds only for the container's own namespaces. */
const safeSysctls = [
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ping_group_range',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_syncookies',
]

/** The limits of getrlimit(2), except those that put a process ahead of the host's own. */
export const safeUlimits = 'as core cpu data fsize locks memlock msgqueue nofile nproc rss sigpending stack'.split(' ')

/** The manager that takes a request replaces the client's value with a build of the image's repository. */
export const pinnedImageRule = fields<PinnedImage>({
  builds: each(fields({ platform: open, id: open })),
  taggedAtMs: open,
  wantedId: open,
  isOwnBuild: open,
})

const mount = fields<MountSpec>(
  {
    type: checkedAbove,
    source: checkedAbove,
    target: open,
    readOnly: checkedAbove,
    consistency: open,
    bind: fields({
      propagation: only('BindPropagation', ['private', 'rprivate']),
      nonRecursive: open,
      createMountpoint: open,
      readOnlyNonRecursive: closed('only admins may leave the mounts below a read-only path writable'),
      readOnlyForceRecursive: open,
    }),
    volume: fields({
      noCopy: open,
      labels: labelsOn('volume'),
      subpath: open,
      driver: fields({
        name: only('VolumeDriver', ['local']),
        // The options may have a password, which a refusal must not repeat.
        options: closed(allow('VolumeOptions')),
      }),
    }),
    tmpfs: fields({
      sizeBytes: open,
      mode: open,
      options: each((option) =>
        safeTmpfsOption.test(option) ? [] : [`only admins may use the tmpfs option ${quoted(option)}`],
      ),
    }),
    image: fields({ subpath: open, fixedImage: pinnedImageRule, projectPath: open, wasWritable: open }),
  },
  mountSource,
)

const file = (kind: 'secret' | 'config'): Rule<FileReference> =>
  fields({ id: fileById(kind), name: open, file: fields({ name: open, uid: open, gid: open, mode: open }) })

export const hookRules = { command: open, user: open, privileged: closed(allow('Privileged')), dir: open, env: open }
const hooks = each(fields<ContainerHook>(hookRules))

const rates = each(fields<{ path: string; rate: number }>({ path: open, rate: open }))

function securityMode(option: string): Rule<string> {
  return (mode) => (mode === 'default' ? [] : [allow('SecurityOpt', option)])
}

/** What a deployer needs for each field of a service's container. */
export const containerRule = fields<ContainerSpec>(
  {
    image: checkedAbove,
    fixedImage: pinnedImageRule,
    registryAuth: open,
    pullPolicy: open,
    labels: labelsOn('container'),
    command: open,
    args: open,
    hostname: checkedAbove,
    domainname: open,
    env: open,
    dir: open,
    user: open,
    groups: open,
    init: open,
    stopSignal: open,
    stopGracePeriodNs: open,
    tty: open,
    openStdin: open,
    readOnly: open,
    isolation: open,
    hosts: open,
    dns: fields({ nameservers: open, search: open, options: open }),
    healthCheck: fields({
      test: open,
      intervalNs: open,
      timeoutNs: open,
      startPeriodNs: open,
      startIntervalNs: open,
      retries: open,
    }),
    postStart: hooks,
    preStop: hooks,
    mounts: each(mount),
    secrets: each(file('secret')),
    configs: each(file('config')),

    privileged: closed(allow('Privileged')),
    privileges: fields({
      credentialSpec: closed('only admins may set a credential spec'),
      seLinux: closed(allow('SecurityOpt', 'label')),
      seccomp: fields({ mode: securityMode('seccomp'), profile: closed(allow('SecurityOpt', 'seccomp')) }),
      appArmor: fields({ mode: securityMode('apparmor') }),
      noNewPrivileges: open,
    }),
    securityOptions: each((option) =>
      /^no-new-privileges([=:]true)?$/.test(option) ? [] : [allow('SecurityOpt', option.split(/[=:]/, 1)[0])],
    ),
    capabilityAdd: each((given) => {
      const name = given.toUpperCase().replace(/^CAP_/, '')
      return defaultCapabilities.includes(`CAP_${name}`) ? [] : [allow('CapabilityAdd', name)]
    }),
    capabilityDrop: open,
    sysctls: onlyKeys('Sysctls', safeSysctls),

    pidMode: only('PidMode'),
    ipcMode: only('IpcMode', ['none', 'private', 'shareable']),
    sharedNamespaces: fields({ network: checkedAbove, pid: checkedAbove, ipc: checkedAbove, awaitsHealth: open }),
    utsMode: only('UTSMode'),
    usernsMode: only('UsernsMode', ['auto']),
    cgroupnsMode: only('CgroupnsMode', ['private']),

    runtime: only('Runtime'),
    annotations: onlyKeys('Annotations'),
    cgroupParent: only('CgroupParent'),
    devices: each(
      fields({ pathOnHost: checkedAbove, pathInContainer: open, permissions: open }, ({ pathOnHost }) => [
        pathOnHost.includes('..') ? 'only admins may use ".." in the path of a device' : allow('Devices', pathOnHost),
      ]),
    ),
    deviceCgroupRules: closed(allow('DeviceCgroupRules')),
    deviceRequests: closed(allow('DeviceRequests')),
    oomScoreAdj: (score) => (score < 0 ? [allow('OomScoreAdj')] : []),
    oomKillDisable: closed(allow('OomKillDisable')),
    ulimits: each(fields({ name: only('Ulimits', safeUlimits), soft: open, hard: open })),
    shmBytes: open,
    cpusetCpus: open,
    cpuShares: open,
    cpuPeriod: open,
    cpuQuota: open,
    blockLimits: fields({
      weight: open,
      weightDevice: each(fields({ path: open, weight: open })),
      readBps: rates,
      readIops: rates,
      writeBps: rates,
      writeIops: rates,
    }),
  },
  ({ image, fixedImage }, context) => imageNeeds(image, context, fixedImage !== undefined),
)
