import { invalid } from '#base/errors.js'
import { flag, type FlagTable, type FlagValues } from '#base/flags.js'
import { parseDuration } from '#base/values.js'
import type { ContainerSpec } from '#model/engine-api/swarm.js'
import { checkRoutes } from '../../options/http-routes.js'
import { parseMount } from '../../options/mount.js'
import { parseServicePort } from '../../options/port.js'
import { settingFlags } from '../../options/setting-flags.js'
import { genericResource, parseCpus } from '../../options/formats.js'
import { parseUlimit } from '#model/containers/ulimit.js'
import { extensionCreateFlags, extensionFlags, extensionUpdateFlags } from './extension-flags.js'
import { waitFlags } from '../../progress/wait-flags.js'

/** Throws `invalid` for a negative duration. */
function positiveDuration(text: string): void {
  if ((parseDuration(text) ?? 0) < 0) throw invalid('duration cannot be negative')
}

/** Flags that `service create` and `service update` share. */
const commonFlags = {
  ...extensionFlags,
  ...settingFlags('service', 'container'),
  'cap-add': flag.list('Grant a kernel capability, such as NET_ADMIN'),
  'cap-drop': flag.list('Take away a kernel capability, or ALL'),
  detach: flag.bool('Return at once, while the tasks change in the background', { short: 'd' }),
  'endpoint-mode': flag.string(`Resolve the service's name to one virtual IP ("vip") or to its tasks ("dnsrr")`),
  entrypoint: flag.string("Program to start in place of the image's ENTRYPOINT", { valueName: 'command' }),
  'health-cmd': flag.string('Shell command that exits with 0 while the container is healthy'),
  'health-interval': flag.duration('How often the health check runs, such as 30s', { check: positiveDuration }),
  'health-retries': flag.int('How many checks in a row must fail before the container is unhealthy'),
  'health-start-interval': flag.duration('How often the health check runs within --health-start-period', {
    check: positiveDuration,
  }),
  'health-start-period': flag.duration('How long after the start failed checks do not count, such as 1m', {
    check: positiveDuration,
  }),
  'health-timeout': flag.duration('A health check fails if it takes longer than this, such as 5s', {
    check: positiveDuration,
  }),
  hostname: flag.string('Name that the container sees as its hostname'),
  init: flag.bool('Start a small init as PID 1, which passes signals on and collects zombies'),
  isolation: flag.string('Linux has only "default"; accepted for compatibility'),
  'limit-cpu': flag.string('Most CPUs that a task may use, such as 0.5', { valueName: 'decimal', check: parseCpus }),
  'limit-memory': flag.bytes('Most memory that a task may use, such as 512M'),
  'limit-pids': flag.int('Most processes and threads that a task may have (default 0, no limit)'),
  'log-driver': flag.string("Where the tasks' output goes, such as json-file or syslog"),
  'log-opt': flag.list('Setting of the log driver, as KEY=VALUE'),
  'max-concurrent': flag.int("How many of a job's tasks may run at once (default: all replicas)", {
    valueName: 'uint',
  }),
  'no-healthcheck': flag.bool('Run no health check, even if the image has one'),
  'no-resolve-image': flag.bool('Use the tag as it is, without asking the registry for its digest and platforms'),
  'oom-score-adj': flag.int('How likely the kernel is to kill it when memory runs out, from -1000 (never) to 1000'),
  quiet: flag.bool('Show no progress', { short: 'q' }),
  ...waitFlags,
  'read-only': flag.bool('Let the container write only to its mounts'),
  replicas: flag.int('How many replicas to run', { valueName: 'uint' }),
  'replicas-max-per-node': flag.int('Put at most this many replicas on one node (default 0, no limit)', {
    valueName: 'uint',
  }),
  'reserve-cpu': flag.string('CPUs that a node sets aside for each task', { valueName: 'decimal', check: parseCpus }),
  'reserve-memory': flag.bytes('Memory that a node sets aside for each task'),
  'restart-condition': flag.string('Which exits of a task lead to a new one ("none", "on-failure", "any")', {
    shownDefault: '"any"',
  }),
  'restart-delay': flag.duration('How long to wait before replacing a task that has ended, such as 5s', {
    shownDefault: '5s',
  }),
  'restart-max-attempts': flag.int('Stop replacing a task after this many tries', { valueName: 'uint' }),
  'restart-window': flag.duration('Count only the tries of this last period for --restart-max-attempts, such as 10m'),
  'rollback-delay': flag.duration('How long a rollback waits after each batch of tasks, such as 10s', {
    shownDefault: '0s',
  }),
  'rollback-failure-action': flag.string('What a rollback does when it fails ("pause", "continue")', {
    shownDefault: '"pause"',
  }),
  'rollback-max-failure-ratio': flag.float('Share of tasks, from 0 to 1, that may fail before the rollback does', {
    valueName: 'float',
    shownDefault: '0',
  }),
  'rollback-monitor': flag.duration('How long a rollback watches each new task, such as 30s', {
    shownDefault: '5s',
  }),
  'rollback-order': flag.string(
    'Whether a rollback starts the new task or stops the old one first ("start-first", "stop-first")',
    { shownDefault: '"stop-first"' },
  ),
  'rollback-parallelism': flag.int('How many tasks a rollback replaces at a time (0 for all)', {
    valueName: 'uint',
    shownDefault: '1',
  }),
  'stop-grace-period': flag.duration('How long a task has to exit after the stop signal, such as 30s', {
    shownDefault: '10s',
  }),
  'stop-signal': flag.string('Signal that asks the main process to exit'),
  tty: flag.bool('Give the process a terminal', { short: 't' }),
  'update-delay': flag.duration('How long an update waits after each batch of tasks, such as 10s', {
    shownDefault: '0s',
  }),
  'update-failure-action': flag.string('What an update does when it fails ("pause", "continue", "rollback")', {
    shownDefault: '"pause"',
  }),
  'update-max-failure-ratio': flag.float('Share of tasks, from 0 to 1, that may fail before the update does', {
    valueName: 'float',
    shownDefault: '0',
  }),
  'update-monitor': flag.duration('How long an update watches each new task, such as 30s', {
    shownDefault: '5s',
  }),
  'update-order': flag.string(
    'Whether an update starts the new task or stops the old one first ("start-first", "stop-first")',
    { shownDefault: '"stop-first"' },
  ),
  'update-parallelism': flag.int('How many tasks an update replaces at a time (0 for all)', {
    valueName: 'uint',
    shownDefault: '1',
  }),
  user: flag.string('Run as USER or USER:GROUP, by name or number', { short: 'u' }),
  'with-registry-auth': flag.bool('Give the nodes your registry login, so that they can pull private images'),
  workdir: flag.string('Directory in which the command starts', { short: 'w' }),
} as const

/** The flags that set a field of the container to their value. */
export const containerFields = {
  hostname: 'Hostname',
  init: 'Init',
  isolation: 'Isolation',
  'oom-score-adj': 'OomScoreAdj',
  'read-only': 'ReadOnly',
  'stop-grace-period': 'StopGracePeriod',
  'stop-signal': 'StopSignal',
  tty: 'TTY',
  user: 'User',
  workdir: 'Dir',
} as const satisfies { [Name in keyof typeof commonFlags]?: keyof ContainerSpec }

/** A flag that can be given several times, and fills a list of the container. */
interface ListFlag<Name, Item> {
  name: Name
  field: keyof ContainerSpec
  parse(text: string): Item
  /** The text with which `update` removes an item. */
  key(item: Item): string
}
const listFlag = <const Name, Item>(list: ListFlag<Name, Item>): ListFlag<Name, unknown> => list

/** `group` is `--group` of `create`, and `--group-add` and `--group-rm` of `update`. */
export const containerLists = [
  listFlag({ name: 'group', field: 'Groups', parse: String, key: String }),
  listFlag({ name: 'mount', field: 'Mounts', parse: parseMount, key: (mount) => mount.Target ?? '' }),
  listFlag({ name: 'ulimit', field: 'Ulimits', parse: parseUlimit, key: (limit) => limit.Name ?? '' }),
]

/** Adapts flags for `update`, where the current values stay. A default that applies to both commands is part of `help`. */
function withoutDefaults<T extends FlagTable>(flags: T): T {
  const bare = Object.entries(flags).map(([name, one]) => [name, { ...one, shownDefault: undefined }])
  return Object.fromEntries(bare) as T
}

export const createFlags = {
  ...commonFlags,
  ...extensionCreateFlags,
  'endpoint-mode': flag.string(
    `Resolve the service's name to one virtual IP ("vip") or to its tasks ("dnsrr") (default "vip")`,
  ),
  config: flag.list('Mount this config as a file in each task', { valueName: 'config' }),
  constraint: flag.list('Run only on nodes that match, such as node.role==worker'),
  'container-label': flag.list('Put the label KEY=VALUE on each container'),
  dns: flag.list("Name server to ask in place of the host's"),
  'dns-option': flag.list('Option for resolv.conf, such as ndots:2'),
  'dns-search': flag.list('Domain to try for short names'),
  env: flag.list('Pass the variable NAME=VALUE to the process', { short: 'e' }),
  'env-file': flag.list('Take variables from this file, one NAME=VALUE a line'),
  'generic-resource': flag.list('Reserve a resource that nodes offer, such as gpu=1', { check: genericResource }),
  group: flag.list('Make the process a member of this group too'),
  host: flag.list('Put NAME:IP into /etc/hosts'),
  http: flag.list('Serve a domain over HTTPS through the reverse proxy on every node (NAME[/PATH]=PORT [OPTION...])', {
    valueName: 'route',
    check: checkRoutes,
  }),
  label: flag.list('Put the label KEY=VALUE on the service', { short: 'l' }),
  mode: flag.string(
    'Run a number of tasks or one on each node, permanently or as a job ("replicated", "global", "replicated-job", "global-job")',
    { default: 'replicated' },
  ),
  mount: flag.list('Volume, host path or tmpfs for each task, such as source=data,target=/data', {
    valueName: 'mount',
    check: parseMount,
  }),
  name: flag.string('What to call the service'),
  network: flag.list('Connect the tasks to this network', { valueName: 'network' }),
  'placement-pref': flag.list('Spread the tasks over the values of a label, such as spread=node.labels.zone', {
    valueName: 'pref',
  }),
  publish: flag.list("Open a port on the nodes, such as 8080:80 for the tasks' port 80", {
    short: 'p',
    valueName: 'port',
    check: parseServicePort,
  }),
  secret: flag.list('Mount this secret in each task, by default under /run/secrets', { valueName: 'secret' }),
  sysctl: flag.list('Kernel parameter for the container, as NAME=VALUE'),
  ulimit: flag.list('Limit for each process, as NAME=SOFT[:HARD], such as nofile=4096', {
    valueName: 'ulimit',
    check: parseUlimit,
  }),
} as const

/** Flags of `update` that add to and remove from each list of a service. */
export const updateFlags = {
  ...withoutDefaults(commonFlags),
  ...extensionUpdateFlags,
  args: flag.string('New command line, which follows the entrypoint', { valueName: 'command' }),
  'config-add': flag.list('Mount this config as a file in each task', { valueName: 'config' }),
  'config-rm': flag.list('Stop mounting this config'),
  'constraint-add': flag.list('Run only on nodes that match, such as node.role==worker'),
  'constraint-rm': flag.list('Lift this constraint'),
  'container-label-add': flag.list('Put the label KEY=VALUE on each container'),
  'container-label-rm': flag.list('Take the label with this key off the containers'),
  'dns-add': flag.list('Ask this name server too'),
  'dns-option-add': flag.list('Put this option into resolv.conf'),
  'dns-option-rm': flag.list('Take this option out of resolv.conf'),
  'dns-rm': flag.list('Stop asking this name server'),
  'dns-search-add': flag.list('Try this domain too for short names'),
  'dns-search-rm': flag.list('Stop trying this domain for short names'),
  'env-add': flag.list('Pass the variable NAME=VALUE, in place of any earlier value'),
  'env-rm': flag.list('Unset the variable with this name'),
  force: flag.bool('Replace the tasks although nothing has changed'),
  'generic-resource-add': flag.list('Reserve a resource that nodes offer, such as gpu=1', { check: genericResource }),
  'generic-resource-rm': flag.list('Stop reserving this kind of resource'),
  'group-add': flag.list('Make the process a member of this group too'),
  'group-rm': flag.list('Take the process out of this group'),
  'host-add': flag.list('Put NAME:IP into /etc/hosts'),
  'host-rm': flag.list('Take NAME or NAME:IP out of /etc/hosts'),
  http: flag.list('Replace all HTTP routes (NAME[/PATH]=PORT [OPTION...])', {
    valueName: 'route',
    check: checkRoutes,
  }),
  'http-add': flag.list('Add or update an HTTP route', { valueName: 'route', check: checkRoutes }),
  'http-rm': flag.list('Remove an HTTP route by its name and path'),
  image: flag.string('Image to run from now on'),
  'label-add': flag.list('Put the label KEY=VALUE on the service'),
  'label-rm': flag.list('Take the label with this key off the service'),
  'mount-add': flag.list('Mount a volume, host path or tmpfs, in place of any mount with that target', {
    valueName: 'mount',
    check: parseMount,
  }),
  'mount-rm': flag.list('Stop mounting anything at this path in the container'),
  'network-add': flag.list('Connect the tasks to this network too', { valueName: 'network' }),
  'network-rm': flag.list('Take the tasks off this network'),
  'placement-pref-add': flag.list('Spread the tasks over the values of a label, such as spread=node.labels.zone', {
    valueName: 'pref',
  }),
  'placement-pref-rm': flag.list('Stop spreading the tasks by this label', { valueName: 'pref' }),
  'publish-add': flag.list("Open a port on the nodes, such as 8080:80 for the tasks' port 80", {
    valueName: 'port',
    check: parseServicePort,
  }),
  'publish-rm': flag.list('Stop publishing this port of the tasks', { valueName: 'port' }),
  rollback: flag.bool('Return to the version before the last update'),
  'secret-add': flag.list('Mount this secret in each task, by default under /run/secrets', { valueName: 'secret' }),
  'secret-rm': flag.list('Stop mounting this secret'),
  'sysctl-add': flag.list('Set the kernel parameter NAME=VALUE'),
  'sysctl-rm': flag.list('Stop setting this kernel parameter'),
  'ulimit-add': flag.list('Set a limit for each process, as NAME=SOFT[:HARD]', {
    valueName: 'ulimit',
    check: parseUlimit,
  }),
  'ulimit-rm': flag.list('Return the ulimit with this name to its default'),
} as const

export type CommonFlagValues = FlagValues<typeof commonFlags>
export type CreateFlagValues = FlagValues<typeof createFlags>
export type UpdateFlagValues = FlagValues<typeof updateFlags>
