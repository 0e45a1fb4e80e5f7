/** The daemon asks the sites from inside, past all firewalls. A command on another computer can see more. */
import { isIP } from 'node:net'
import { messageOf, unavailable } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { parseHost } from '#client/host.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { httpRoutesOf, isWildcardName, type HttpRoute } from '#model/http/http-route.js'
import { isPublicRoute } from '#model/http/public-routes.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import type { Site } from '#model/monitoring/site.js'
import { accessOfJson, isLoopback, isPublicPort } from '#model/networks/port-access.js'
import { maySleep } from '#model/services/sleep.js'
import type { ClientNetwork, Context } from './context.js'
import { loadRouteUrls } from './route-urls.js'
import { ofStack } from './stack/names.js'
import { escapeInLines } from './terminal-text.js'

type Visitor = Pick<Context, 'api' | 'host' | 'network' | 'signal'>

/** A site that is meant for everybody. */
interface PublicSite {
  title: string
  /** Empty for a published port, and for a wildcard. */
  name: string
  port: number
}

/** Sites share their hosts and ports, so a few of them show a firewall. */
const triedMax = 16
const addressesMax = 4

const failureWords = { refused: 'refuses the connection', silent: 'does not answer', unreachable: 'is unreachable' }

/** Warns of the stack's public sites that this computer cannot reach. It never throws, so the exit code stays. */
export async function warnOfUnreachableSites(
  context: Visitor & Pick<Context, 'stderr'>,
  stack?: string,
): Promise<void> {
  for (const { Message, Remedy = '' } of await findUnreachableSites(context, stack))
    context.stderr.write(escapeInLines(`WARNING: ${Message} ${Remedy}\n`))
}

/** Connects to the public sites of one stack or of all, and sends nothing. So the proxy wakes no service, and logs nothing. */
export async function findUnreachableSites(context: Visitor, stack?: string): Promise<Finding[]> {
  const { network } = context
  const hostName = findRemoteHost(context.host)
  if (hostName === undefined) return []
  // A worker and Docker's engine list no sites.
  const sites = await listPublicSites(context, stack).catch(() => [])
  if (sites.length === 0) return []
  const ofHost = resolve(network, hostName)
  const trySites = async (same: readonly PublicSite[]): Promise<{ title: string; cause: string }[]> => {
    const { name = '', port = 0 } = same[0] ?? {}
    // A name may have no record yet, or only in another network. The host's own address still shows its firewalls.
    const ofName = await resolve(network, name)
    const cause = await explainFailure(network, ofName.length > 0 ? ofName : await ofHost, port)
    return cause === undefined ? [] : same.map(({ title }) => ({ title, cause }))
  }
  const places = [...groupBy(sites, ({ name, port }) => `${name} ${port}`).values()].slice(0, triedMax)
  const failures = (await Promise.all(places.map(trySites))).flat()
  return [...groupBy(failures, ({ cause }) => cause)].map(([cause, same]) => ({
    Check: 'visitors',
    Level: 'warning',
    Message: `This computer cannot reach ${listSome(same.map(({ title }) => title))}. ${cause}`,
    Remedy: 'If the site is public, check the firewalls of the host and of its provider.',
  }))
}

/** Leaves out the sites that fail inside too, because no firewall explains that. */
async function listPublicSites({ api, signal }: Visitor, stack: string | undefined): Promise<PublicSite[]> {
  const all = await api.services.list(stack === undefined ? {} : { filters: ofStack(stack) })
  const services = all.filter((one) => listPublicRoutes(one).length + listPublicPorts(one).length > 0)
  if (services.length === 0) return []
  const specs = services.map(({ Spec }) => Spec)
  const [sites, urlsOf] = await Promise.all([
    api.system.sites(stack === undefined ? {} : { stack }, signal),
    loadRouteUrls(api, specs),
  ])
  const byService = groupBy(sites, ({ ServiceID }) => ServiceID)
  return services.flatMap((service) => {
    const find = (address: string): Site | undefined =>
      byService.get(service.ID)?.find(({ Address, State }) => Address === address && State !== 'fails')
    const routes = urlsOf(service.Spec)
      .filter(({ url, route }) => isPublicRoute(route) && find(url))
      .map(({ url, route: { name, https } }) => ({
        title: url,
        name: isWildcardName(name) ? '' : name,
        port: Number(new URL(url).port) || (https === 'off' ? 80 : 443),
      }))
    // A port that speaks no HTTP is often a database's, which a firewall closes on purpose.
    const ports = listPublicPorts(service).filter((port) => find(`${port}/tcp`)?.Status !== undefined)
    return [...routes, ...ports.map((port) => ({ title: service.Spec?.Name ?? '', name: '', port }))]
  })
}

function listPublicRoutes({ Spec }: SwarmService): HttpRoute[] {
  return httpRoutesOf(Spec?.Labels ?? {}).filter(isPublicRoute)
}

/** A port in host mode is open only on some hosts, and a connection to any port would wake a service that sleeps. */
function listPublicPorts({ Spec, Endpoint }: SwarmService): number[] {
  if (maySleep({ labels: Spec?.Labels ?? {}, mode: { kind: 'replicated', replicas: 1 } })) return []
  return (Endpoint?.Ports ?? [])
    .filter((port) => port.Protocol === 'tcp' && port.PublishMode !== 'host' && isPublicPort(accessOfJson(port)))
    .flatMap(({ PublishedPort }) => PublishedPort ?? [])
}

/** Undefined for the local socket and for loopback, which is the host itself or a tunnel that carries only the API. */
function findRemoteHost(url: string): string | undefined {
  const host = parseHost(url, false)
  return host.kind === 'unix' || host.hostname === 'localhost' || isLoopback(host.hostname) ? undefined : host.hostname
}

async function resolve(network: ClientNetwork, name: string): Promise<string[]> {
  if (name === '') return []
  const addresses = isIP(name) === 0 ? await network.lookUp(name) : [name]
  return addresses.filter((address) => !isLoopback(address)).slice(0, addressesMax)
}

/** Undefined if any address accepts, because a browser tries them all, and if there is none to try. */
async function explainFailure(
  network: ClientNetwork,
  addresses: readonly string[],
  port: number,
): Promise<string | undefined> {
  if (addresses.length === 0) return undefined
  const attempts = addresses.map(async (address) => {
    const result = await network.tryPort(address, port)
    if (result !== 'open') throw unavailable(`Port ${port}/tcp of ${address} ${failureWords[result]}.`)
  })
  // The first success ends the wait, so an address that this computer has no route to costs no time.
  return Promise.any(attempts).then(
    () => undefined,
    ({ errors }: AggregateError) => messageOf(errors[0]),
  )
}
