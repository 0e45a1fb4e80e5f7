import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { delay } from '#base/clock.js'
import { parseHost } from '#client/host.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import { httpLabel } from '#model/http/http-route.js'
import { describeSiteState, type Site } from '#model/monitoring/site.js'
import { addressPrefix } from '#model/networks/port-access.js'
import type { Context } from '../../context.js'
import { warnOfProxies } from '../../route-urls.js'

/** A program that has just started may answer with errors until its database is ready, and a certificate takes a moment. */
const startMaxMs = 30_000
/** The proxies and the routing mesh learn of a change a little after its verdict. */
const lagMaxMs = 2_000
const pollMs = 250
const localRemark = ' (only on the hosts themselves)'

/** Many files publish a spare port, such as a debugger's. Its service works if it answers elsewhere. */
export function isBroken(site: Site, all: readonly Site[]): boolean {
  if (site.State !== 'fails') return false
  if (site.Kind === 'route' || site.Status !== undefined) return true
  return !all.some(({ Service, State }) => Service === site.Service && ['answers', 'maintenance'].includes(State))
}

/** Asks the stack's sites, after a change until they answer or their time is up. It warns of proxies that fail. */
export async function awaitSites(
  context: Context,
  services: readonly SwarmService[],
  options: { stack: string; isChanged: boolean; quiet: boolean; timeout: number | undefined },
): Promise<Site[]> {
  const { api, clock, signal, stdout } = context
  const { stack, isChanged, quiet, timeout } = options
  const hasRoutes = services.some(({ Spec }) => Spec?.Labels?.[httpLabel] !== undefined)
  const startMs = clock.monotonicMs()
  const limitMs = isChanged ? Math.min(startMaxMs, (timeout || Infinity) / 1e6) : 0
  let isAnnounced = quiet
  for (; ; await delay(clock, pollMs, signal)) {
    // Containers that a project of this name has left are not the stack's.
    const sites = (await api.system.sites({ stack }, signal)).filter(({ ServiceID }) => ServiceID !== undefined)
    const awaited = sites.find((site) => site.State === 'pending' || isBroken(site, sites))
    const proxies = hasRoutes ? await api.http.listProxyProblems(awaited ? { ports: true } : {}) : []
    const waitedMs = clock.monotonicMs() - startMs
    const isLagging = waitedMs < lagMaxMs && sites.some(({ State }) => State === 'fails')
    if (waitedMs >= limitMs || !(isLagging || (awaited && proxies.length === 0))) {
      warnOfProxies(context, proxies)
      return sites
    }
    if (!awaited || isAnnounced || waitedMs < lagMaxMs) continue
    isAnnounced = true
    stdout.write(`Waiting up to ${Math.ceil(limitMs / 1000)} s for ${awaited.Service} to answer\n`)
  }
}

/** A line for each site: `Service shop_web answers at https://shop.example.com`. */
export async function describeSites(context: Context, sites: readonly Site[]): Promise<string> {
  const host = sites.some(({ Kind }) => Kind === 'port') ? await findHostAddress(context) : ''
  const lines = sites.map((site) => {
    const { Service: service, State: state, Detail: detail } = site
    const address = addressOf(site, host)
    if (state !== 'answers') return `Service ${service} at ${address}: ${describeSiteState(site)}\n`
    const remark = leadsToLaptop(context, site) ? localRemark : ''
    return `Service ${service} answers at ${address}${remark}${detail && ` (${detail})`}\n`
  })
  return lines.join('')
}

/** A browser sends `*.localhost` to its own machine, which is not the host when the command comes over ssh. */
function leadsToLaptop({ host }: Context, { Address: address }: Site): boolean {
  return /^\w+:\/\/([^/]+\.)?localhost([:/]|$)/.test(address) && parseHost(host, false).kind === 'ssh'
}

/** Explains why failing routes have no certificate, such as a name without a DNS record. */
export async function explainCertificates({ api }: Context, sites: readonly Site[]): Promise<string[]> {
  const failing = sites.filter(({ Kind, State }) => Kind === 'route' && State === 'fails').map(({ Address }) => Address)
  // The sites' lines say enough without it.
  const routes = failing.length === 0 ? [] : await api.http.list().catch(() => [])
  const certificates = routes.filter(({ URL }) => failing.includes(URL)).flatMap(({ Certificates }) => Certificates)
  return [...new Set(certificates.flatMap(({ Name, Error }) => (Error ? `The certificate of ${Name}: ${Error}` : [])))]
}

/** A port that has answered a request is a URL. One that is bound to an address has that address already. */
export function addressOf({ Kind: kind, Address: address, Status: status }: Site, host: string): string {
  if (kind === 'route') return address
  const place = `${address.includes(':') ? '' : addressPrefix(host)}${address.replace(/\/tcp$/, '')}`
  const remark = /^(127\.|\[::1\])/.test(address) ? localRemark : ''
  return `${status === undefined ? '' : 'http://'}${place}${remark}`
}

/** The name by which this command reaches the host, unless only ssh knows that name. Otherwise the node's own address. */
async function findHostAddress({ api, host: url }: Context): Promise<string> {
  const host = parseHost(url, false)
  if (host.kind === 'tcp') return host.hostname
  const resolves = (name: string): Promise<boolean> =>
    lookup(name).then(
      () => true,
      () => false,
    )
  if (host.kind === 'ssh' && (isIP(host.hostname) !== 0 || (await resolves(host.hostname)))) return host.hostname
  return (await api.system.info()).Swarm?.NodeAddr || 'localhost'
}
