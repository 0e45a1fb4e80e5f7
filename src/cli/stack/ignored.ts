import { parsePathKind } from '#compose/path-kinds.js'
import { listSome } from '#base/list-some.js'
import type { PreStart, Service } from '#compose/specification.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { withoutRefusals } from './compose-rule/refusals.js'
import { isShared } from './extension.js'
import { unusedMountOptions, unusedObjectOptions } from './ignored-details.js'
import { bridgeOptions } from './networks-and-data.js'
import type { StackFile } from './load.js'
import { nodeNetworks } from './names.js'
import type { ImpliedNames } from './implied-names.js'

type Key = keyof Service

/** The keys of a service that mean nothing on a cluster, with the reason and the remedy if something is missing then. */
const meaningless: Partial<Record<Key, string>> = {
  attach: '',
  cpu_count: 'it is for Windows: use cpus',
  cpu_percent: 'it is for Windows: use cpus',
  cpu_rt_period: 'nodes keep no real-time share for tasks: use cpus of the reservations, or cpu_shares',
  cpu_rt_runtime: 'nodes keep no real-time share for tasks: use cpus of the reservations, or cpu_shares',
  credential_spec: 'it is for Windows, which no node runs',
  develop: '',
  expose: '',
  external_links:
    'containers outside of the stack are on none of its networks: put both on a network that is declared as external',
  models: 'no node runs models: run one as a service of its own',
  provider: 'a swarm has no providers: name the service outside of the stack in the environment',
  pull_refresh_after: 'use pull_policy, such as daily or every_12h',
  storage_opt: "nodes do not limit a container's own files: put them on a tmpfs mount with a size",
  use_api_socket: 'mount /var/run/skep.sock at /var/run/docker.sock',
  volume_driver: 'name the driver in the top-level volumes',
}
/** Docker's clients name these on a line of their own. */
const deprecated: ReadonlySet<string> = new Set<Key>(['expose', 'volume_driver'])
/** A service works the same without these. */
const harmless: ReadonlySet<string> = new Set(['attach', 'develop', 'expose', 'ports.app_protocol'])
/** Keys of a service's networks. */
const attachmentKeys: Readonly<Record<string, string>> = {
  link_local_ips: 'the managers choose the addresses: use ipv4_address or ipv6_address for a fixed one',
  priority: 'a task joins all of its networks before it starts: use gw_priority for the default gateway',
}
const onDifferentNodes = 'tasks of two services may be on different nodes'

/** The keys of `pre_start` that a cluster knows. The job has the service's settings otherwise. */
const hookKeys: ReadonlySet<string> = new Set<keyof PreStart>([
  'command',
  'environment',
  'image',
  'per_replica',
  'privileged',
  'user',
  'working_dir',
])

/** An option of the file that a deployment ignores, with what to do instead if that matters. */
type Ignored = readonly [option: string, reason: string]

/**
 * The options of a file that a deployment ignores, as lines for the user. Users' own keys (`x-…`) are not settings.
 * `deployed` has the services that the stack has already, by their keys. Of those, only options with consequences are named.
 * `isNews` decides what to repeat. Without the defaults, the lines that Docker prints too come each time, as there.
 */
export function ignoredOptions(
  file: StackFile,
  { conflicts }: Pick<ImpliedNames, 'conflicts'>,
  isBuilt = false,
  deployed: ReadonlyMap<string, SwarmService> = new Map(),
  hasDefaults = false,
  isNews: (warning: string) => boolean = () => true,
): string {
  const reasons = new Map<string, string>([
    ...Object.entries(file.services).flatMap(([key, service]) =>
      unusedSettings(service).filter(([option]) => !harmless.has(option) || !(hasDefaults || deployed.has(key))),
    ),
    ...Object.entries(file.networks ?? {}).flatMap(([name, network]) => bridgeOptions(name, network)),
    ...unusedMountOptions(file, hasDefaults),
    ...unusedObjectOptions(file),
    ...conflicts,
    ...(file.jobs
      ? [['jobs', 'a swarm starts only those with a schedule: use a service with deploy.mode: replicated-job'] as const]
      : []),
  ])
  if (isBuilt) reasons.delete('pull_policy: build')
  if (hasDefaults) adjustToDefaults(reasons, file)
  else if (Object.values(file['x-paths'] ?? {}).some(parsePathKind))
    reasons.set('x-paths', "the project's paths stay binds, because the stack lacks the defaults of the deploy command")
  // A service that runs a registry's image is built elsewhere.
  const isFromRegistry = (key: string): boolean =>
    deployed.get(key)?.Spec?.TaskTemplate?.ContainerSpec?.Image?.includes('@') === true &&
    file.services[key]?.image !== undefined
  const unbuilt = isBuilt
    ? []
    : Object.keys(file.services).filter((key) => file.services[key]?.build && !isFromRegistry(key))
  const all = [...reasons.keys()].sort()
  const news = all.filter((key) => isNews(`${key}: ${reasons.get(key)}`))
  const given = hasDefaults ? news : all
  const formatIgnored = (what: string, keys: readonly string[]): string =>
    keys.length > 0 ? `Ignoring ${what} options: ${keys.join(', ')}\n\n` : ''
  const explained = news.flatMap((key) => (reasons.get(key) ? `${key}: ${reasons.get(key) ?? ''}\n` : []))
  return [
    formatIgnored(
      'unsupported',
      given.filter((key) => !deprecated.has(key)),
    ),
    formatIgnored(
      'deprecated',
      given.filter((key) => deprecated.has(key)),
    ),
    ...explained,
    explained.length > 0 ? '\n' : '',
    unbuilt.length > 0 ? `Not building ${listSome(unbuilt)}: add --build for that\n` : '',
  ].join('')
}

/** A stack with the defaults has a file that was written for Compose, so only what makes a difference is named. */
function adjustToDefaults(reasons: Map<string, string>, file: StackFile): void {
  const all = Object.values(file.services)
  for (const [option, reason] of withoutRefusals(file).ignored) reasons.set(option, reason)
  reasons.delete('use_api_socket')
  // It is Compose's default, and the network is the same without it.
  reasons.delete('networks.driver: bridge')
  if (all.some(({ entrypoint, command }) => entrypoint?.length === 0 && !command?.length))
    reasons.set('entrypoint: []', "the image's entrypoint still runs, unless the service has a command")
}

function unusedSettings(service: Service): Ignored[] {
  const { networks = {}, volumes_from: others = [], ports = [], network_mode: mode } = service
  const keys = Object.keys(service) as Key[]
  // The network with the highest priority gets the service's MAC address.
  const isApplied = (key: string): boolean => key === 'priority' && service.mac_address !== undefined
  return [
    ...keys.flatMap((key): Ignored[] => (meaningless[key] === undefined ? [] : [[key, meaningless[key]]])),
    ...(['ipc', 'pid', 'uts'] as const).flatMap((key): Ignored[] =>
      isShared(service[key])
        ? [[`${key}: ${service[key] ?? ''}`, `${onDifferentNodes}: run both programs in one service`]]
        : [],
    ),
    ...(mode === undefined || nodeNetworks.includes(mode) ? [] : [ignoredMode(mode)]),
    ...others.flatMap((from): Ignored[] =>
      from.startsWith('container:')
        ? [
            [
              `volumes_from: ${from}`,
              'a container outside of the stack may be on another node: name its volumes as external',
            ],
          ]
        : [],
    ),
    ...(service.pull_policy === 'build' ? [['pull_policy: build', ''] as const] : []),
    ...Object.values(networks).flatMap((attachment) =>
      Object.keys(attachment ?? {}).flatMap((key): Ignored[] =>
        attachmentKeys[key] === undefined || isApplied(key) ? [] : [[`networks.${key}`, attachmentKeys[key]]],
      ),
    ),
    ...(service.pre_start ?? []).flatMap((hook) =>
      Object.keys(hook).flatMap((key): Ignored[] =>
        hookKeys.has(key) || key.startsWith('x-')
          ? []
          : [[`pre_start.${key}`, 'the job has the settings of its service']],
      ),
    ),
    ...ports.flatMap(({ app_protocol: protocol }) =>
      protocol === undefined ? [] : [['ports.app_protocol', ''] as const],
    ),
  ]
}

function ignoredMode(mode: string): Ignored {
  const [, other] = /^(?:service|container):(.*)/.exec(mode) ?? []
  if (other === undefined) return [`network_mode: ${mode}`, 'name a network in networks']
  return [
    `network_mode: ${mode}`,
    `${onDifferentNodes}, so the connections of this one do not go through ${other}: let them talk over a network, or run both programs in one service`,
  ]
}
