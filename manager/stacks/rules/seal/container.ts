import { defaultCapabilities } from '#model/containers/capabilities.js'
import type { ContainerHook } from '#model/containers/container-extensions.js'
import type { ContainerSpec, Privileges } from '#model/containers/container-spec.js'
import { drop, dropItems, each, fields, ifSet, inDrill, inTrial, keep, type SealContext } from './field-rules.js'
import { sealLabels } from './labels.js'
import { sealMounts } from './mounts.js'

/** Other containers have 1024. */
const drillCpuShares = 64

/** Databases lock their memory with IPC_LOCK. NET_ADMIN is missing because it can create devices in other namespaces. */
const harmlessCapabilities = [...defaultCapabilities, 'CAP_IPC_LOCK']

export const hookRules = {
  command: keep,
  user: keep,
  dir: keep,
  env: keep,
  privileged: (isSet: boolean, context: SealContext): boolean => drop('privileges')(isSet, context) ?? false,
}
const sealHooks = each(fields<ContainerHook>(hookRules))

const onlyDefaultMode = <T extends { mode: string }>(options: T | undefined, context: SealContext): T | undefined =>
  options?.mode === 'default' ? options : drop('security options')(options, context)

const sealPrivileges = fields<Privileges>({
  credentialSpec: drop('security options'),
  seLinux: drop('security options'),
  seccomp: onlyDefaultMode,
  appArmor: onlyDefaultMode,
  noNewPrivileges: keep,
})

export const sealContainer = fields<ContainerSpec>({
  image: keep,
  fixedImage: keep,
  registryAuth: keep,
  pullPolicy: keep,
  labels: sealLabels,
  command: keep,
  args: keep,
  hostname: keep,
  domainname: keep,
  env: keep,
  dir: keep,
  user: keep,
  groups: keep,
  init: keep,
  stopSignal: keep,
  // Its data is thrown away, and another task may be waiting for its room.
  stopGracePeriodNs: inDrill(1e9),
  tty: keep,
  openStdin: keep,
  readOnly: keep,
  isolation: keep,
  // No route leads to the addresses in these two. Such name servers are asked from inside the container's namespace.
  hosts: keep,
  dns: keep,
  healthCheck: keep,
  postStart: sealHooks,
  preStop: sealHooks,
  mounts: sealMounts,
  secrets: keep,
  configs: keep,

  privileged: drop('privileges'),
  privileges: ifSet(sealPrivileges),
  securityOptions: dropItems(
    () => 'security options',
    (option) => option.startsWith('no-new-privileges'),
  ),
  capabilityAdd: dropItems(
    (name) => `the capability ${name}`,
    (name) => harmlessCapabilities.includes(name.toUpperCase().replace(/^(CAP_)?/, 'CAP_')),
  ),
  capabilityDrop: keep,
  // The runtime accepts only those of the container's own namespaces.
  sysctls: keep,

  pidMode: drop('shared namespaces'),
  ipcMode: drop('shared namespaces', ['none', 'private', 'shareable']),
  utsMode: drop('shared namespaces'),
  cgroupnsMode: drop('shared namespaces', ['private']),
  // These are services of the copy itself.
  sharedNamespaces: keep,
  // It decides who owns the restored files, and opens no way out.
  usernsMode: keep,

  // It may be a sandbox, without which the copy would be less confined than the original.
  runtime: keep,
  // They can ask the runtime for devices and hooks.
  annotations(annotations, context) {
    if (Object.keys(annotations).length > 0) context.lose('annotations')
    return {}
  },
  // The copy would use up the limits of the original's cgroup.
  cgroupParent: drop('its parent cgroup'),
  devices: dropItems(() => 'devices'),
  deviceCgroupRules: dropItems(() => 'devices'),
  deviceRequests: dropItems(() => 'devices'),
  oomScoreAdj: inTrial(1000),
  oomKillDisable: inTrial(undefined),
  cpuShares: inDrill(drillCpuShares),
  ulimits: keep,
  shmBytes: keep,
  cpusetCpus: keep,
  cpuPeriod: keep,
  cpuQuota: keep,
  blockLimits: keep,
})
