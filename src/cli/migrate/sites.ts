/** Healthy tasks do not prove that a site works: its proxy may have lost it. So the hosts ask their own published ports. */
import { kindOf, messageOf } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import { nameOfContainer } from '#model/hosts/docker-contents.js'
import { serviceNameLabel, type Side } from '#model/hosts/migration.js'
import { acceptsConnections, noAnswer, probesMax, type Site, type SiteProbe } from '#model/hosts/migration-sites.js'
import { unitOfContainer } from '#model/hosts/moved-containers.js'
import { waitUntil } from '../wait-until.js'
import { onEach, type Host, type Member, type Swarms } from './hosts.js'
import { unitOf, type Service } from './services.js'
import { listServices } from './survey.js'
import { healthTimeoutMs } from './time-limits.js'
import { printObstacles } from './wait.js'

/** By the container's port. Other programs only get a connection, because some take a request for an attack. */
const webPorts: Readonly<Record<number, SiteProbe['Protocol']>> = {
  80: 'http',
  443: 'https',
  3000: 'http',
  8000: 'http',
  8080: 'http',
  8443: 'https',
}
/** Linux's ephemeral ports, of which Docker chooses another for each container. */
const isChosenPort = (port: number): boolean => port >= 32_768 && port <= 60_999
/** All sites have to fit into the journal. */
const sitesMax = 1_000
/** A proxy may need this long to notice a new task, however short `--timeout` is. */
const waitMinMs = 30_000

/**
 * The sites that answer before a pause in which `units` leave `side`, and `moving` are their services in skep. The sites
 * include all of Docker's, because one that stays there may depend on what moves.
 */
export async function findSites(
  swarms: Swarms,
  side: Side,
  moving: readonly Service[],
  units: readonly string[],
): Promise<Site[]> {
  const ofDocker = await listServices(swarms, 'docker')
  const services = [...ofDocker, ...moving]
  const inDocker = await onEach(swarms.hosts, ({ docker }) => docker.containers.list())
  const inSkep = await onEach(side === 'skep' ? swarms.hosts : [], ({ skep }) => skep.containers.list())
  const containers = inDocker.map((own, at) => [...own, ...(inSkep[at] ?? [])])
  const staying = ofDocker.filter((service) => !units.includes(unitOf(service)))
  const labels = [...services.map(({ Spec }) => Spec.Labels), ...containers.flat().map(({ Labels }) => Labels)]
  const names = findHostNames(labels)
  const found = await onEach(swarms.hosts, async (host) => {
    const index = swarms.hosts.indexOf(host)
    const own = containers[index] ?? []
    const sources = listSources(staying, inDocker[index] ?? [], units)
    const probes = listProbes(host.node.Status?.Addr ?? '', services, own, names).slice(0, probesMax)
    const answers = await probe(host, probes)
    return probes.map((one, at) => ({
      ...one,
      Host: host.id,
      Answer: answers[at] ?? noAnswer,
      Sources: sources
        .filter((source) => source.ports.includes(one.Port) || source.names.includes(one.Name))
        .map(({ id }) => id),
    }))
  })
  return found
    .flat()
    .filter(({ Answer }) => Answer !== noAnswer && Answer < 500)
    .slice(0, sitesMax)
}

/** Says which sites do not answer as before, if they still do not after the timeout. */
export async function waitForSites(
  swarms: Swarms,
  sites: readonly Site[] = [],
  givenMs: number | undefined,
): Promise<string | undefined> {
  let waiting = sites.filter(({ Host }) => swarms.hosts.some(({ id }) => id === Host))
  const listObstacles = async (): Promise<string[]> => {
    const found = await onEach(swarms.hosts, async (host) => {
      const own = waiting.filter(({ Host }) => Host === host.id)
      const answers = await probe(host, own)
      const failing = own
        .map((site, at) => ({ site, host, answer: answers[at] ?? noAnswer }))
        .filter(({ site, answer }) => !isAsGood(answer, site.Answer))
      const wanted = failing.some(({ site }) => site.Sources?.length) ? await listWanted(swarms, host) : []
      const isOwed = ({ Sources = [] }: Site): boolean => Sources.every((id) => wanted.includes(id))
      // Somebody has stopped or removed the others in Docker.
      return failing.filter(({ site }) => isOwed(site))
    })
    const down = found.flat()
    waiting = down.map(({ site }) => site)
    return down.length === 0 ? [] : [listSome(down.map(({ site, host, answer }) => describe(site, host, answer)))]
  }
  const options = { pollMs: 1_000, onWait: (text: string) => printObstacles(swarms, text) }
  try {
    await waitUntil(swarms.context, Math.max(waitMinMs, healthTimeoutMs([], givenMs)), listObstacles, options)
    return undefined
  } catch (thrown) {
    if (kindOf(thrown) !== 'deadline') throw thrown
    return `${messageOf(thrown)}. If a program only starts slowly, give it a longer --timeout`
  }
}

/** Lists the workloads that stay in Docker, with their published ports and host names. A task counts as its service. */
function listSources(
  staying: readonly Service[],
  containers: readonly ContainerSummary[],
  units: readonly string[],
): { id: string; ports: (number | undefined)[]; names: string[] }[] {
  const plain = containers.filter(
    (one) => !one.Labels?.[serviceNameLabel] && !units.includes(unitOfContainer(nameOfContainer(one), one.Labels)),
  )
  return [
    ...staying.map(({ ID: id, Spec, Endpoint }) => ({
      id,
      ports: (Endpoint?.Ports ?? []).map(({ PublishedPort }) => PublishedPort),
      names: findHostNames([Spec.Labels]),
    })),
    ...plain.map(({ Id: id = '', Ports, Labels }) => ({
      id,
      ports: (Ports ?? []).map(({ PublicPort }) => PublicPort),
      names: findHostNames([Labels]),
    })),
  ]
}

/** The ids of Docker's services and containers that are meant to run. One that has crashed is among them. */
async function listWanted(swarms: Swarms, { docker }: Host): Promise<(string | undefined)[]> {
  const [services, containers] = await Promise.all([
    listServices(swarms, 'docker'),
    docker.containers.list({ all: true }),
  ])
  // `docker stop` ends a container with 0, or by SIGTERM or SIGKILL.
  const isStopped = ({ Status = '' }: ContainerSummary): boolean => /^Exited \((?:0|137|143)\)/.test(Status)
  return [
    ...services.filter(({ Spec }) => Spec.Mode?.Replicated?.Replicas !== 0).map(({ ID }) => ID),
    ...containers.filter((one) => !isStopped(one)).map(({ Id }) => Id),
  ]
}

/** The names in the labels of Traefik and caddy-docker-proxy. A proxy answers 404 for a site that it has lost. */
function findHostNames(all: readonly (Record<string, string> | undefined)[]): string[] {
  const names = all
    .flatMap((labels) => Object.entries(labels ?? {}))
    .flatMap(([key, value]) => {
      if (/^caddy(_\d+)?$/.test(key)) return value.replaceAll(/https?:\/\//g, '').split(/[\s,]+/)
      const isRule = /^traefik\.http\.routers\..*\.rule$/.test(key)
      return isRule ? Array.from(value.matchAll(/\bHost\([`"]([^`"]+)/g), ([, name = '']) => name) : []
    })
  return [...new Set(names.filter((name) => /^[a-z][\w.-]*$/i.test(name)))].sort()
}

/** Each port comes once without a name first, so that no limit leaves it out. */
function listProbes(
  address: string,
  services: readonly Service[],
  containers: readonly ContainerSummary[],
  names: readonly string[],
): SiteProbe[] {
  const ports = new Map<number, SiteProbe>()
  const add = (Port: number, target: number, ip = ''): void => {
    const Address = ['', '0.0.0.0', '::'].includes(ip) ? address : ip
    ports.set(Port, { Address, Port, Protocol: webPorts[target] ?? 'tcp', Name: '' })
  }
  for (const { PublishedPort, TargetPort = 0, Protocol = 'tcp', PublishMode } of services.flatMap(
    ({ Endpoint }) => Endpoint?.Ports ?? [],
  ))
    if (PublishedPort && Protocol === 'tcp' && PublishMode !== 'host') add(PublishedPort, TargetPort)
  for (const { PublicPort, PrivatePort = 0, Type, IP } of containers.flatMap(({ Ports }) => Ports ?? []))
    if (PublicPort && Type === 'tcp' && !isChosenPort(PublicPort)) add(PublicPort, PrivatePort, IP)
  const proxies = [...ports.values()].filter(
    ({ Port, Protocol }) => Protocol !== 'tcp' && (Port === 80 || Port === 443),
  )
  return [...ports.values(), ...names.flatMap((Name) => proxies.map((one) => ({ ...one, Name })))]
}

async function probe(host: Member, sites: readonly SiteProbe[]): Promise<number[]> {
  return sites.length === 0 ? [] : (await host.run({ Kind: 'probe', Sites: [...sites] })).Answers
}

function isAsGood(answer: number, before: number): boolean {
  return answer !== noAnswer && answer < 500 && (answer !== 404 || before === 404)
}

function describe({ Port, Protocol, Name, Answer: before }: Site, { name }: Member, answer: number): string {
  const subject = `${Name === '' ? '' : `${Protocol}://${Name} at `}port ${Port} of ${name}`
  if (answer === noAnswer || before === acceptsConnections) return `${subject} no longer answers`
  return `${subject} answers with ${answer} instead of ${before}`
}
