import { humanSize } from '#base/byte-size.js'
import { isUp, type Container } from './containers/containers.js'
import { listHealthChecks } from './containers/health.js'
import { imageNameOf } from './containers/images.js'
import { readHealthChecks } from './health.js'
import type { Swarms } from './hosts.js'
import type { Plan } from './plan.js'
import { hasEnded, placesOf, type Service } from './services.js'
import { firstCheckMs, healthTimeoutMs, type HealthTiming } from './time-limits.js'
import { isPlain } from './volumes.js'

/** Docker keeps a task on an overlay network for 2 s after taking it out of service, and skep needs about as long to start one. */
const switchSeconds = 4
const comparedBytesPerSecond = 200e6
const usualGraceNs = 10e9
/** A first health check that comes later than this is worth a note. */
const rareCheckMs = 60_000

export async function describePlan(swarms: Swarms, plan: Plan): Promise<string> {
  const { names, shared, objects, services, containers, entry } = plan
  const describeService = (service: Service): string => {
    const places = placesOf(entry.Places, service)
    if (places.length > 0 && places.every(({ State }) => State === 'complete'))
      return `${service.Spec.Name} (completed, does not run again)`
    const hosts = swarms.hosts.filter(({ id }) => places.some(({ Host }) => Host === id)).map(({ name }) => name)
    return `${service.Spec.Name}${hosts.length > 0 ? ` on ${hosts.join(', ')}` : ''}`
  }
  const running = services.filter((service) => !hasEnded(service, entry.Places))
  const checks = await readHealthChecks(swarms, 'docker', running)
  const live = containers.filter(isUp)
  const allChecks = [...checks.values(), ...listHealthChecks(live)]
  const ports = plan.translated.flatMap(({ Spec }) => Spec.EndpointSpec?.Ports ?? [])
  const rows: Record<string, (string | undefined)[]> = {
    services: services.map(describeService),
    container: containers.map(
      (one) => `${one.name}${swarms.isLocal ? '' : ` on ${one.host.name}`}${isUp(one) ? '' : ' (stopped)'}`,
    ),
    ports: [
      ...ports.flatMap(({ PublishedPort, Protocol }) => (PublishedPort ? `${PublishedPort}/${Protocol}` : [])),
      ...new Set(live.flatMap(listPublished)),
    ],
    volumes: plan.volumes
      .toSorted((a, b) => a.name.localeCompare(b.name))
      .filter(({ isCurrent }) => isCurrent)
      .map(({ name, host, volume, bytes = 0 }) => {
        const { Path: path, Service: service, Slot: slot } = entry.Anonymous?.find(({ Name }) => Name === name) ?? {}
        const title =
          path === undefined
            ? describeVolume(containers, name)
            : `anonymous at ${path} of ${service}${slot ? `.${slot}` : ''}`
        return `${title} on ${host.name} (${isPlain(volume) ? humanSize(bytes) : 'mounted, needs no copy'})`
      }),
    networks: [...objects.networks, ...(entry.Networks ?? []).map(({ Network }) => Network)]
      .map(({ Name = '' }) => Name)
      .sort(),
    secrets: objects.secrets.map(({ Spec }) => Spec?.Name ?? '').sort(),
    configs: objects.configs.map(({ Spec }) => Spec?.Name ?? '').sort(),
    images: [
      ...new Set(
        [...plan.images.map(({ name }) => name), ...containers.map(imageNameOf)].map((name) => name.replace(/@.*/, '')),
      ),
    ].sort(),
    pause: [describePause(swarms, plan, running, allChecks)],
    timeout: [`${Math.ceil(healthTimeoutMs(allChecks, undefined) / 1000)} s to become healthy`],
    note: [...plan.notes, ...[...checks].flatMap(([name, check]) => describeRareCheck(name, check)).sort()],
    cannot: plan.faults,
  }
  return describeRows(
    `${names.join(', ')}${shared.length > 0 ? ` (move together: they share ${shared.join(', ')})` : ''}`,
    rows,
  )
}

/** Empty if there are no values. */
export function describeRows(title: string, rows: Record<string, (string | undefined)[]>): string {
  const lines = Object.entries(rows).flatMap(([label, values]) =>
    values.map((value, at) => `  ${(at === 0 ? label : '').padEnd(10)}${value}\n`),
  )
  return lines.length === 0 ? '' : `${title}\n${lines.join('')}\n`
}

function listPublished({ details }: Container): string[] {
  return Object.entries(details.NetworkSettings?.Ports ?? {}).flatMap(([port, bindings]) =>
    (bindings ?? []).map(({ HostPort }) => `${HostPort}/${port.split('/')[1]}`),
  )
}

/** The name of an anonymous volume says nothing. */
function describeVolume(containers: readonly Container[], name: string): string {
  for (const { name: user, details } of /^[0-9a-f]{64}$/.test(name) ? containers : []) {
    const mount = details.Mounts?.find(({ Name }) => Name === name)
    if (mount) return `anonymous at ${mount.Destination} of ${user}`
  }
  return name
}

function describeRareCheck(name: string, check: HealthTiming): string[] {
  if (firstCheckMs(check) <= rareCheckMs) return []
  return [
    `${name} gets no traffic before its first health check, after ${Math.ceil(firstCheckMs(check) / 1000)} s. A start_period makes that check come within 5 s`,
  ]
}

function describePause(
  { hosts }: Swarms,
  { volumes, containers }: Plan,
  running: Service[],
  checks: HealthTiming[],
): string {
  const periods = running.map(({ Spec }) => Spec.TaskTemplate?.ContainerSpec?.StopGracePeriod ?? usualGraceNs)
  const graceNs = Math.max(
    0,
    ...periods,
    ...containers.filter(isUp).map(({ details }) => (details.Config?.StopTimeout ?? usualGraceNs / 1e9) * 1e9),
  )
  const sums = hosts.map((host) => volumes.reduce((sum, one) => sum + (one.host === host ? (one.bytes ?? 0) : 0), 0))
  const likely = switchSeconds + Math.max(0, ...checks.map(firstCheckMs)) / 1000
  const longest = likely + graceNs / 1e9 + Math.max(...sums) / comparedBytesPerSecond
  return `about ${Math.ceil(likely)} s plus the startup time of the services; ${Math.ceil(longest)} s if they stop slowly and all files change`
}
