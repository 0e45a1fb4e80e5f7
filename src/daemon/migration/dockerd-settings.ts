/** Compares the settings of this host's dockerd with skepd's. Keys, flags and defaults are those of dockerd(8). */
import { stat } from 'node:fs/promises'
import { messageOf } from '#base/errors.js'
import { parseBool } from '#base/values.js'
import { isBuiltIn, validateLogConfig } from '#engine/log-drivers/options.js'
import { parseUlimit } from '#model/containers/ulimit.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import type { MigrationAnswers } from '#model/hosts/migration.js'
import { configPathOf, listDockerds, readDataRoot } from '#node/beside-docker/dockerd.js'
import { redactProxy } from '#registry/proxies.js'
import { convert, fileKeys, proxySettings, readConfigFile, type DaemonConfig } from '../config.js'
import { daemonFlags, type DaemonFlags } from '../flags.js'

/** In the form of daemon.json. */
type Settings = Record<string, unknown>
type Comparison = MigrationAnswers['compare-settings']

/** The settings that containers notice. Those of the default bridge's addresses would collide while both engines run. */
const comparedKeys = [
  ...['log-driver', 'log-opts', 'default-runtime', 'runtimes', 'labels', 'node-generic-resources', 'cdi-spec-dirs'],
  ...[
    'default-ulimits',
    'default-shm-size',
    'default-ipc-mode',
    'default-cgroupns-mode',
    'default-stop-timeout',
    'init',
  ],
  ...['no-new-privileges', 'seccomp-profile', 'userns-remap', 'authorization-plugins'],
  ...['dns', 'dns-opts', 'dns-search', 'host-gateway-ips', 'ip', 'icc', 'ip-masq', 'mtu'],
  ...['default-address-pools', 'default-network-opts', 'insecure-registries', 'registry-mirrors'],
]
const builtInRuntimes = /^(runc|io\.containerd\..*)$/
const secretOptions = /token|password|secret|key$/i

export async function compareSettings(info: SystemInfo, config: DaemonConfig): Promise<Comparison> {
  const notes: string[] = []
  const written = await readWritten(info).catch((thrown: unknown) => {
    notes.push(`compare dockerd's dns, default-ulimits and log-opts with skepd's yourself: ${messageOf(thrown)}`)
    return {}
  })
  const { Missing: missing, Notes: refusals } = findMissing(info, written, config, process.env)
  notes.push(...refusals, ...(await compareDataRoots(info.DockerRootDir ?? '', config['data-root'])))
  return { Missing: missing, ConfigFile: config['config-file'], Notes: notes }
}

/** `written` has what dockerd's file and flags say. `Notes` names what skepd would refuse. */
export function findMissing(
  info: SystemInfo,
  written: Settings,
  config: DaemonConfig,
  environment: NodeJS.ProcessEnv,
): Omit<Comparison, 'ConfigFile'> {
  const { 'host-gateway-ip': gateway } = written
  const dockers: Settings = {
    ...(gateway ? { 'host-gateway-ips': [gateway] } : {}),
    ...written,
    ...settingsOfInfo(info),
  }
  const missing: Settings = {}
  const notes: string[] = []
  for (const key of comparedKeys) {
    const value = dockers[key]
    if (value === undefined || value === null || value === '' || (key === 'mtu' && value === 0)) continue
    try {
      if (hasSetting(config, key, value)) continue
      if (key === 'log-opts') validateLogConfig(info.LoggingDriver ?? '', value as Record<string, string>)
      missing[key] = key === 'log-opts' ? withoutSecrets(value as Record<string, string>) : value
    } catch (thrown) {
      notes.push(`skepd cannot have dockerd's ${key}: ${messageOf(thrown)}`)
    }
  }
  const { 'log-driver': driver } = missing
  // A plugin's name has a tag.
  if (typeof driver === 'string' && !driver.includes(':') && !isBuiltIn(driver))
    notes.push(`skep has no built-in log driver ${driver}: install it as a plugin, or send the logs through fluentd`)
  const own = proxySettings(config, environment)
  const [http, https] = [info.HttpProxy ?? '', info.HttpsProxy ?? ''].map(redactProxy)
  if ((http && !own.httpProxy) || (https && !own.httpsProxy))
    missing['proxies'] = { 'http-proxy': http, 'https-proxy': https, 'no-proxy': info.NoProxy ?? '' }
  return { Missing: missing, Notes: notes }
}

/** Takes the compared settings from dockerd's command line, which also has flags that skepd does not know. */
export function settingsOfFlags(args: readonly string[]): Settings {
  const settings: Settings = {}
  for (const key of comparedKeys) {
    const name = flagOf(key)
    const { kind } = daemonFlags[name]
    const values = args.flatMap((word, at) => {
      if (word === `--${name}`) return kind === 'bool' ? 'true' : (args[at + 1] ?? [])
      return word.startsWith(`--${name}=`) ? word.slice(name.length + 3) : []
    })
    const last = values.at(-1)
    if (last === undefined) continue
    if (kind === 'list') settings[key] = listInFile(key, values)
    else settings[key] = kind === 'bool' ? parseBool(last) : kind === 'int' ? Number(last) : last
  }
  return settings
}

async function readWritten({ DockerRootDir: dataRoot }: SystemInfo): Promise<Settings> {
  for (const dockerd of listDockerds('/'))
    if ((await readDataRoot(dockerd)).replace(/\/+$/, '') === dataRoot)
      return { ...readConfigFile(configPathOf(dockerd), false), ...settingsOfFlags(dockerd.args) }
  throw new Error('skepd does not see its process')
}

/** Reads the settings that dockerd reports. They are in effect, whether they come from flags or from daemon.json. */
function settingsOfInfo(info: SystemInfo): Settings {
  const { IndexConfigs: indexes, InsecureRegistryCIDRs: subnets, Mirrors: mirrors } = info.RegistryConfig ?? {}
  const runtimes = Object.entries(info.Runtimes ?? {})
    .filter(([name, { path }]) => path && !builtInRuntimes.test(name))
    .map(([name, { path, runtimeArgs }]) => [name, { path, ...(runtimeArgs?.length ? { runtimeArgs } : {}) }])
  return {
    'log-driver': info.LoggingDriver,
    'default-runtime': builtInRuntimes.test(info.DefaultRuntime ?? '') ? undefined : info.DefaultRuntime,
    runtimes: Object.fromEntries(runtimes),
    labels: info.Labels,
    'default-address-pools': info.DefaultAddressPools?.map(({ Base: base, Size: size }) => ({ base, size })),
    'registry-mirrors': mirrors,
    'insecure-registries': [
      ...Object.entries(indexes ?? {}).flatMap(([name, { Secure }]) => (Secure === false ? name : [])),
      ...(subnets ?? []).filter((subnet) => subnet !== '127.0.0.0/8' && subnet !== '::1/128'),
    ],
  }
}

const flagOf = (key: string): keyof DaemonFlags => fileKeys[key] ?? (key as keyof DaemonFlags)

/** A list of skepd may have further items. Throws `invalid` for a value of the wrong type. */
function hasSetting(config: DaemonConfig, key: string, value: unknown): boolean {
  const name = flagOf(key)
  const [wanted, own] = [convert(key, value, daemonFlags[name].kind), config[name]]
  if (!Array.isArray(wanted) || !Array.isArray(own)) return wanted === own
  const normalize = (item: string): string =>
    key === 'default-ulimits' ? JSON.stringify(parseUlimit(item)) : item.replace(/\/+$/, '')
  return wanted.every((item: string) => own.map(normalize).includes(normalize(item)))
}

function listInFile(key: string, values: string[]): unknown {
  const split = (text: string): string[] => text.split(/=(.*)/s, 2)
  if (key === 'log-opts') return Object.fromEntries(values.map(split))
  if (key === 'default-ulimits') return Object.fromEntries(values.map(parseUlimit).map((limit) => [limit.Name, limit]))
  if (key !== 'default-network-opts') return values
  const byDriver = new Map<string, Settings>()
  for (const [driver = '', option = ''] of values.map(split))
    byDriver.set(driver, { ...byDriver.get(driver), ...Object.fromEntries([split(option)]) })
  return Object.fromEntries(byDriver)
}

/** A plan ends up in the logs of CI jobs. */
function withoutSecrets(options: Record<string, string>): Record<string, string> {
  const hide = (name: string, value: string): string =>
    secretOptions.test(name) && !value.startsWith('/') ? 'xxxxx' : redactProxy(value)
  return Object.fromEntries(Object.entries(options).map(([name, value]) => [name, hide(name, value)]))
}

async function compareDataRoots(dockers: string, own: string): Promise<string[]> {
  const [first, second] = await Promise.all([dockers, own].map((path) => stat(path).catch(() => undefined)))
  const isChosen = dockers !== '/var/lib/docker' && own === daemonFlags['data-root'].default
  if (!isChosen && first?.dev === second?.dev) return []
  return [
    `Docker's data-root is ${dockers}, but volumes and images move to ${own}. To keep them on Docker's disk, stop skepd, move its directory there, and set its "data-root"`,
  ]
}
