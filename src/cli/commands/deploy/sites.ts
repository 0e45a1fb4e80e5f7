import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { parseHost } from '#client/host.js'
import { describeSiteState, siteName, type Site } from '#model/monitoring/site.js'
import { addressPrefix } from '#model/networks/port-access.js'
import type { Context } from '../../context.js'

const localRemark = ' (only on the hosts themselves)'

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
export function addressOf(site: Site, host: string): string {
  const { Kind: kind, Address: address, Status: status } = site
  if (site.IsSealed) return siteName(site)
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
