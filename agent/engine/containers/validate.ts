import { invalid } from '#base/errors.js'
import type { ContainerConfig, HostConfig, NetworkingConfig, RestartPolicy } from '#model/engine-api/container.js'
import { requireSingleLines } from '#model/containers/file-lines.js'
import { parseExtraHost } from '../network/dns/hosts-file.js'
import { interfaceSysctls } from '../network/endpoint-options.js'
import { deviceRules } from '../runtime/bundle/devices.js'
import { effectiveCapabilities } from '../runtime/bundle/capabilities.js'
import { rlimits, securityFlag, securityOption, writableCgroups } from '../runtime/bundle/process.js'
import { parseLink } from './net/links.js'
import { parsePort, portBindings } from './net/network-plan.js'
import { signalNumber } from './signals.js'

/** Bytes, as the kernel has it. */
const hostnameMax = 64

/** Refuses unknown policies and invalid retry counts. Throws `invalid`. */
export function validateRestartPolicy(policy: RestartPolicy): void {
  const name = policy.Name ?? ''
  if (!['', 'no', 'always', 'on-failure', 'unless-stopped'].includes(name)) {
    throw invalid(
      `invalid restart policy: unknown policy '${name}'; use one of 'no', 'always', 'on-failure', or 'unless-stopped'`,
    )
  }
  const retries = policy.MaximumRetryCount ?? 0
  if (retries < 0) throw invalid('invalid restart policy: maximum retry count cannot be negative')
  if (retries > 0 && name !== 'on-failure') {
    throw invalid("invalid restart policy: maximum retry count can only be used with 'on-failure'")
  }
}

/** Checks all settings that need neither the image nor the host's files. Throws `invalid`. */
export function validateConfig(config: ContainerConfig, hostConfig: HostConfig): void {
  const { Hostname = '', Domainname = '' } = config
  if (Buffer.byteLength(Hostname) > hostnameMax) {
    throw invalid(`hostname ${JSON.stringify(Hostname.slice(0, 100))} is too long (maximum ${hostnameMax} bytes)`)
  }
  // Both names are written to /etc/hosts.
  if (/[\s#\p{Cc}]/u.test(Hostname + Domainname)) {
    throw invalid(`invalid hostname format: ${JSON.stringify([Hostname, Domainname].filter(Boolean).join('.'))}`)
  }
  if (config.WorkingDir && !config.WorkingDir.startsWith('/')) {
    throw invalid(`the working directory '${config.WorkingDir}' is invalid, it needs to be an absolute path`)
  }
  for (const entry of config.Env ?? [])
    if (entry === '' || entry.startsWith('=')) throw invalid(`invalid environment variable: ${entry}`)
  if (config.StopSignal) signalNumber(config.StopSignal)
  validateHealth(config)
  validateRestartPolicy(hostConfig.RestartPolicy ?? {})
  const policy = hostConfig.RestartPolicy?.Name ?? ''
  if (hostConfig.AutoRemove && policy !== '' && policy !== 'no')
    throw invalid("can't create 'AutoRemove' container with restart policy")
  if ((hostConfig.ShmSize ?? 0) < 0) throw invalid('SHM size can not be less than 0')
  const oom = hostConfig.OomScoreAdj ?? 0
  if (oom < -1000 || oom > 1000) throw invalid(`Invalid value ${oom}, range for oom score adj is [-1000, 1000]`)
  hostConfig.ExtraHosts?.forEach(parseExtraHost)
  requireSingleLines('extra host', hostConfig.ExtraHosts)
  requireSingleLines('link', hostConfig.Links)
  requireSingleLines('DNS server', hostConfig.Dns)
  requireSingleLines('DNS search domain', hostConfig.DnsSearch)
  requireSingleLines('DNS option', hostConfig.DnsOptions)
  if ('' in (hostConfig.Annotations ?? {})) {
    throw invalid('invalid Annotations: the empty string is not permitted as an annotation key')
  }
  validateModes(hostConfig)
  validateSecurity(hostConfig)
  for (const { PathOnHost = '', CgroupPermissions = '' } of hostConfig.Devices ?? []) {
    if (!/^[rwm]{0,3}$/.test(CgroupPermissions))
      throw invalid(`invalid device mode: ${CgroupPermissions} for ${PathOnHost}`)
  }
  // These throw their own errors.
  effectiveCapabilities({ add: hostConfig.CapAdd ?? [], drop: hostConfig.CapDrop ?? [] })
  rlimits(hostConfig.Ulimits ?? [])
  deviceRules([], hostConfig.DeviceCgroupRules ?? [], false)
}

/**
 * Refuses meaningless or contradictory settings for networks, ports and links: a record with such values could neither
 * be started nor shown. `config` is the client's, without the image's settings. Throws `invalid`.
 */
export function validateNetworking(
  config: ContainerConfig,
  hostConfig: HostConfig,
  networking: NetworkingConfig,
): void {
  Object.keys(config.ExposedPorts ?? {}).forEach(parsePort)
  for (const { containerPort, protocol, hostPort } of portBindings(config, hostConfig)) {
    if (containerPort === 0) throw invalid(`invalid port specification: "0/${protocol}"`)
    checkHostPort(hostPort)
  }
  for (const endpoint of Object.values(networking.EndpointsConfig ?? {})) {
    endpoint?.Links?.forEach(parseLink)
    requireSingleLines('link', endpoint?.Links)
    if (endpoint?.DriverOpts) interfaceSysctls({ driverOptions: endpoint.DriverOpts }, '')
  }
  if (/^container:?$/.test(hostConfig.NetworkMode ?? ''))
    throw invalid('invalid network mode: invalid container format container:<name|id>')
  const refuse = (what: string, where = 'network mode'): Error =>
    invalid(`conflicting options: ${what} and the ${where}`)
  if (hostConfig.UTSMode === 'host' && config.Hostname) throw refuse('hostname', 'UTS mode')
  if (!hostConfig.NetworkMode?.startsWith('container:')) return
  if (config.Hostname) throw refuse('hostname')
  if (config.MacAddress) throw refuse('mac-address')
  if ((hostConfig.Dns ?? []).length > 0) throw refuse('dns')
  if ((hostConfig.ExtraHosts ?? []).length > 0) throw refuse('custom host-to-IP mapping')
  if (Object.keys(hostConfig.PortBindings ?? {}).length > 0 || hostConfig.PublishAllPorts)
    throw refuse('port publishing', 'container type network mode')
  if (Object.keys(config.ExposedPorts ?? {}).length > 0) throw refuse('port exposing', 'container type network mode')
}

/** A port or a range of ports. Empty for an automatic one. */
function checkHostPort(text = ''): void {
  if (text === '') return
  const [first = NaN, last = first, ...rest] = text
    .split('-')
    .map((part) => (/^\d{1,5}$/.test(part) ? Number(part) : NaN))
  if (rest.length > 0 || !(first <= last && last <= 65_535)) throw invalid(`invalid port specification: "${text}"`)
}

/** Refuses unknown modes, and those that this engine does not support. */
function validateModes(hostConfig: HostConfig): void {
  const { PidMode = '', IpcMode = '', UTSMode = '', UsernsMode = '', CgroupnsMode, Isolation = '' } = hostConfig
  if (!/^(default)?$/i.test(Isolation)) throw invalid(`invalid isolation (${Isolation}): linux only supports 'default'`)
  if (!/^(host|container:.+)?$/.test(PidMode)) throw invalid(`invalid PID mode: ${PidMode}`)
  if (!/^(none|private|shareable|host|container:.+)?$/.test(IpcMode)) throw invalid(`invalid IPC mode: ${IpcMode}`)
  if (!/^(host)?$/.test(UTSMode)) throw invalid(`invalid UTS mode: ${UTSMode}`)
  if (!/^(host|auto)?$/.test(UsernsMode)) throw invalid(`invalid user namespace mode: ${UsernsMode}; use host or auto`)
  if (CgroupnsMode !== undefined && !/^(private|host)?$/.test(CgroupnsMode))
    throw invalid(`invalid cgroup namespace mode: ${CgroupnsMode}`)
  if (Object.keys(hostConfig.StorageOpt ?? {}).length > 0) {
    throw invalid(
      '--storage-opt is not supported by the storage driver overlay2 of this engine; limit a volume or a tmpfs mount instead',
    )
  }
}

const securityKeys = [
  'seccomp',
  'apparmor',
  'label',
  'no-new-privileges',
  'systempaths',
  'writable-cgroups',
  'credentialspec',
]

/** Options that need no value. */
const securityWords = ['no-new-privileges', 'writable-cgroups', 'disable']

function validateSecurity(hostConfig: HostConfig): void {
  for (const option of hostConfig.SecurityOpt ?? []) {
    const [key = '', value] = option.split(/[=:]/)
    const isKnown = value === undefined ? securityWords.includes(option) : securityKeys.includes(key)
    if (!isKnown) throw invalid(`invalid --security-opt ${value === undefined ? 1 : 2}: "${option}"`)
  }
  securityFlag(hostConfig, 'no-new-privileges')
  if (writableCgroups(hostConfig) && hostConfig.CgroupnsMode === 'host' && !hostConfig.Privileged) {
    throw invalid(
      "writable-cgroups: a container in the host's cgroup namespace would have the cgroups of others too: use --cgroupns private, or --privileged",
    )
  }
  const seccomp = securityOption(hostConfig, 'seccomp')
  if (seccomp !== undefined && seccomp !== 'unconfined' && seccomp !== 'builtin' && !seccomp.trim().startsWith('{')) {
    throw invalid('invalid seccomp option: unconfined, builtin or the JSON of a profile expected')
  }
}

function validateHealth(config: ContainerConfig): void {
  const health = config.Healthcheck
  if (!health) return
  const kind = health.Test?.[0]
  if (kind !== undefined && !['', 'NONE', 'CMD', 'CMD-SHELL'].includes(kind)) {
    throw invalid(`Unknown healthcheck type '${kind}' (expected 'CMD') in container config`)
  }
  const shortest = 1_000_000
  for (const field of ['Interval', 'Timeout', 'StartPeriod', 'StartInterval'] as const) {
    const value = health[field] ?? 0
    if (value < 0 || (value > 0 && value < shortest)) throw invalid(`${field} in Healthcheck cannot be less than 1ms`)
  }
  if ((health.Retries ?? 0) < 0) throw invalid('Retries in Healthcheck cannot be negative')
}
