import type { Project } from './project.js'
import { keyOrder } from './shapes.js'
import { composeFile, type ComposeFile } from './specification.js'

export interface WriteOptions {
  format: 'yaml' | 'json'
  /** With false, dollar signs are not doubled: the text keeps its variables. */
  interpolated: boolean
}

/** The keys of services, jobs and hooks in the order in which docker compose prints them. */
const serviceKeys = `
  profiles triggers deploy develop restart scale attach container_name provider extends external_links links
  pre_start post_start pre_stop annotations blkio_config cap_add cap_drop cgroup_parent cgroup cpu_count
  cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpus cpuset cpu_shares command configs
  credential_spec device_cgroup_rules devices dns dns_opt dns_search domainname entrypoint environment
  env_file extra_hosts group_add gpus hostname image init ipc isolation labels label_file logging mem_limit
  mem_reservation memswap_limit mem_swappiness mac_address models network_mode networks oom_kill_disable
  oom_score_adj pid pids_limit platform privileged pull_policy pull_refresh_after read_only runtime secrets
  security_opt shm_size stop_grace_period stop_signal storage_opt sysctls tmpfs ulimits use_api_socket user
  userns_mode uts volume_driver volumes volumes_from working_dir build depends_on expose healthcheck ports
  stdin_open tty per_replica
`
  .trim()
  .split(/\s+/)

type Written = Record<string, unknown>

/** A project as a Compose file in its long form, as `docker compose config` prints it. */
export async function projectText(project: Partial<Project>, { format, interpolated }: WriteOptions): Promise<string> {
  const { name, services = {}, jobs, networks, volumes, secrets, configs, models, extensions } = project
  const given = {
    name,
    services,
    jobs,
    networks,
    volumes,
    secrets,
    configs,
    models,
    ...(sortedKeys(extensions ?? {}) as object),
  }
  const file = composeFile.write(given as ComposeFile)
  if (format === 'json') return `${JSON.stringify(interpolated ? jsonForm(file) : sortedKeys(file), undefined, 2)}\n`
  return yamlText(interpolated ? doubleDollars(withServicesInOrder(file)) : sortedKeys(file))
}

/** Go writes some keys to JSON also if they have no value, and the keys of the file by name. */
function jsonForm(file: unknown): unknown {
  const { services = {}, jobs, networks, ...others } = file as Record<string, Record<string, Written>>
  const withCommands = (one: Written): Written => ({
    command: null,
    entrypoint: null,
    ...one,
    ...(one['pre_start'] !== undefined && { pre_start: (one['pre_start'] as Written[]).map(withCommands) }),
  })
  const each = (all: Record<string, Written>, change: (one: Written) => Written): Record<string, Written> =>
    Object.fromEntries(Object.entries(all).map(([key, one]) => [key, change(one)]))
  const whole = {
    ...others,
    services: each(services, withCommands),
    ...(jobs && { jobs: each(jobs, withCommands) }),
    ...(networks && { networks: each(networks, ({ name, ...one }) => ({ name, ipam: {}, ...one })) }),
  }
  const ordered = Object.entries(doubleDollars(withServicesInOrder(whole)) as Written)
  return Object.fromEntries(ordered.sort(([a], [b]) => (a < b ? -1 : 1)))
}

const rankByKey = new Map(serviceKeys.map((key, index) => [key, index]))

function withServicesInOrder(file: unknown): unknown {
  const {
    name,
    services = {},
    jobs,
    ...others
  } = file as { services?: Record<string, Written>; jobs: Record<string, Written> } & Written
  const orderServices = (all: Record<string, Written>): Written =>
    Object.fromEntries(Object.entries(all).map(([key, service]) => [key, keysInOrder(service)]))
  return {
    ...(name !== undefined && { name }),
    services: orderServices(services),
    ...(jobs && { jobs: orderServices(jobs) }),
    ...others,
  }
}

function keysInOrder(service: Written): Written {
  const entries = Object.entries(service).map(([key, value]): [string, unknown] => [
    key,
    key === 'pre_start' ? (value as Written[]).map(keysInOrder) : value,
  ])
  const rankOf = (key: string): number => rankByKey.get(key) ?? serviceKeys.length
  return Object.fromEntries(entries.sort(([a], [b]) => rankOf(a) - rankOf(b)))
}

/** Without interpolation, docker compose prints all keys by name. */
function sortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortedKeys)
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).map(([key, one]): [string, unknown] => [key, sortedKeys(one)])
  return Object.fromEntries(entries.sort(([a], [b]) => keyOrder(a, b)))
}

export async function yamlText(value: unknown, indent = 2): Promise<string> {
  const yaml = await import('yaml')
  return yaml.stringify(value, {
    aliasDuplicateObjects: false,
    indent,
    lineWidth: 0,
    blockQuote: 'literal',
    compat: 'yaml-1.1',
  })
}

/** Two dollar signs for each, so that the file means the same when it is read again. */
export function doubleDollars(value: unknown): unknown {
  if (typeof value === 'string') return value.replaceAll('$', '$$$$')
  if (Array.isArray(value)) return value.map(doubleDollars)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, doubleDollars(one)]))
}
