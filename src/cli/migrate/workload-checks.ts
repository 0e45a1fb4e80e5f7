/** Checks what a task or a plain container takes from its host. */
import { posix } from 'node:path'
import type { SystemInfo } from '#model/engine-api/system.js'
import { isSameSocket } from '#model/hosts/migration.js'
import type { Remarks } from './volumes.js'

/** A service or a container. */
export interface Workload {
  name: string
  image: string
  /** The sources of its bind mounts. */
  binds: readonly string[]
  logDriver?: string | undefined
}

export interface DataRoots {
  dockerRoot: string
  skepRoot: string
}

/** Image names of add-ons, each with the feature of skep that replaces it. */
const builtIn: [RegExp, string][] = [
  [/traefik|caddy|nginx-proxy/, 'HTTPS routes'],
  [/swarm-cronjob/, 'scheduled jobs'],
  [/sablier/, 'scale to zero'],
  [/autoscal/, 'autoscaling'],
  [/portainer|swarmpit|visualizer/, 'dashboard'],
]
/** These proxies find their sites through the socket. */
const discoveringProxies = /traefik|caddy-docker-proxy|nginx-proxy/

export function checkWorkload(
  workload: Workload,
  host: { name: string; socket: string; dockerInfo: SystemInfo },
  skep: SystemInfo,
  { faults, notes }: Remarks,
): void {
  const { name, image, binds, logDriver: driver } = workload
  if (driver && driver !== 'none' && !hasPlugin(skep.Plugins?.Log, driver))
    faults.push(`${host.name}: skep lacks the log driver ${driver} of ${name}: install it with "skep plugin install"`)
  const roots = { dockerRoot: host.dockerInfo.DockerRootDir ?? '', skepRoot: skep.DockerRootDir ?? '' }
  notes.push(...binds.flatMap((source) => describeDockerBind(workload, source, roots) ?? []))
  const folder = binds.find((source) => isSameSocket(posix.join(source, posix.basename(host.socket)), host.socket))
  if (binds.some((source) => isSameSocket(source, host.socket))) {
    const [, feature] = builtIn.find(([pattern]) => pattern.test(image)) ?? []
    const later = feature === undefined ? '' : `. Later, skep's ${feature} can replace it`
    notes.push(`${name} mounts Docker's socket. It gets skep's there, and sees only skep's services${later}`)
  } else if (folder !== undefined) {
    const text = `${name} mounts Docker's socket through ${folder}, and keeps talking to Docker`
    if (discoveringProxies.test(image)) faults.push(`${text}, so it would lose its sites. Bind the socket itself`)
    else notes.push(`${text}. Bind the socket itself`)
  }
}

/** Says what to do about a bind mount of Docker's directory. Undefined for any other source. */
export function describeDockerBind(
  { name, image }: Pick<Workload, 'name' | 'image'>,
  source: string,
  { dockerRoot, skepRoot }: DataRoots,
): string | undefined {
  if (dockerRoot === '' || !`${posix.normalize(source)}/`.startsWith(`${dockerRoot}/`)) return undefined
  const below = posix.relative(dockerRoot, source)
  const [part] = below.split('/')
  const subject = `${name} binds ${source}, and so keeps seeing Docker's files instead of skep's.`
  const own = posix.join(skepRoot, below)
  if (part === 'containers' || (part === '' && /promtail|alloy|fluent|beat|vector|logstash/.test(image)))
    return `${subject} To collect skep's logs, let it read them through the socket, or bind ${own} instead and parse containers/*/*.log as CRI logs`
  if (part === 'volumes')
    return `${subject} Bind ${own} instead${/portainer/.test(image) ? ', so that Portainer browses the current volumes' : ''}`
  return `${subject} Remove the mount, or bind ${own} instead if the program only measures it`
}

export function hasPlugin(plugins: readonly string[] | undefined, name: string): boolean {
  return plugins?.some((one) => one.replace(/:latest$/, '') === name.replace(/:latest$/, '')) ?? false
}
