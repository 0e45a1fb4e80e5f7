import { isIP } from 'node:net'
import type { ResolverSettings } from '../types.js'

/** The settings of a resolv.conf(5) that are used here. Everything else is dropped. */
export interface ResolvConf {
  nameservers: string[]
  search: string[]
  options: string[]
}

/** Used, as in Docker, if the host lists no server that a container can reach. Both are Google's public resolvers. */
export const fallbackNameservers = {
  ipv4: ['8.8.8.8', '8.8.4.4'],
  ipv6: ['2001:4860:4860::8888', '2001:4860:4860::8844'],
} as const

/** systemd-resolved's stub listener on the host's loopback. */
const stubResolver = '127.0.0.53'

export function parseResolvConf(text: string): ResolvConf {
  const conf: ResolvConf = { nameservers: [], search: [], options: [] }
  for (const line of text.split('\n')) {
    const [keyword, ...values] = line
      .replace(/[#;].*$/, '')
      .trim()
      .split(/\s+/)
    if (keyword === 'nameserver' && values[0] && isIP(values[0].split('%')[0] as string) !== 0)
      conf.nameservers.push(values[0])
    // The last of these lines counts. "domain" is the old form, with one name.
    else if (keyword === 'search' || keyword === 'domain') conf.search = values
    else if (keyword === 'options') conf.options.push(...values)
  }
  return conf
}

export function formatResolvConf(conf: ResolvConf): string {
  return [
    ...conf.nameservers.map((server) => `nameserver ${server}`),
    ...(conf.search.length > 0 ? [`search ${conf.search.join(' ')}`] : []),
    ...(conf.options.length > 0 ? [`options ${conf.options.join(' ')}`] : []),
  ]
    .map((line) => `${line}\n`)
    .join('')
}

/** The values of `--dns`, `--dns-search` and `--dns-option`, of the container or the daemon. */
export interface DnsSettings {
  servers?: readonly string[]
  search?: readonly string[]
  options?: readonly string[]
}

/** The host's own name server settings. */
export interface HostResolvConf {
  /** Text of /etc/resolv.conf. */
  text: string
  /** The text of systemd-resolved's list of servers behind its stub. Empty if there is none. */
  behindStub: string
}

/** The facts about a container's networks that matter here. */
export interface ContainerNetworking {
  /** `names` if a network provides container names, `bridge` for only the default network or none. */
  network: 'host' | 'names' | 'bridge'
  ipv6: boolean
}

/**
 * The text of a container's /etc/resolv.conf, and the servers behind its name server at `resolverAddress` if it has
 * one.
 */
export interface ResolvPlan {
  text: string
  resolver?: ResolverSettings
}

/** Determines a container's name servers. */
export function planResolvConf(
  host: HostResolvConf,
  settings: DnsSettings,
  { network, ipv6 }: ContainerNetworking,
  resolverAddress: string,
): ResolvPlan {
  const isUnset = [settings.servers, settings.search, settings.options].every((list) => !list?.length)
  if (network === 'host')
    return { text: isUnset ? host.text : formatResolvConf(applyUserSettings(host.text, settings)) }
  if (network === 'names') return throughResolver(applyUserSettings(host.text, settings), settings, resolverAddress)
  const { nameservers } = parseResolvConf(host.text)
  const isStubAlone = nameservers.length === 1 && nameservers[0] === stubResolver
  const hasList = parseResolvConf(host.behindStub).nameservers.length > 0
  if (isStubAlone && !hasList && !settings.servers?.length) {
    // Containers cannot reach the stub, but the daemon can.
    const conf = applyUserSettings(host.text, settings)
    return {
      text: formatResolvConf({ ...conf, nameservers: [resolverAddress] }),
      resolver: { upstreams: [{ address: stubResolver, fromHost: true }], ndotsSet: false },
    }
  }
  return {
    text: formatResolvConf(withoutResolver(isStubAlone && hasList ? host.behindStub : host.text, settings, ipv6)),
  }
}

/** The host's settings, replaced by the user's where given. `--dns-search .` means no search domain. */
function applyUserSettings(hostText: string, settings: DnsSettings): ResolvConf {
  const host = parseResolvConf(hostText)
  return {
    nameservers: settings.servers?.length ? [...settings.servers] : host.nameservers,
    search: settings.search?.length ? settings.search.filter((domain) => domain !== '.') : host.search,
    options: settings.options?.length ? [...settings.options] : host.options,
  }
}

/**
 * For a container that queries servers directly. Loopback servers are dropped because they belong to the host,
 * link-local IPv6 ones because they need an interface, and other IPv6 ones unless the container has IPv6.
 */
function withoutResolver(hostText: string, settings: DnsSettings, ipv6: boolean): ResolvConf {
  const conf = applyUserSettings(hostText, settings)
  if (settings.servers?.length) return conf
  const usable = conf.nameservers.filter(
    (server) => !isLoopback(server) && !server.includes('%') && (ipv6 || !server.includes(':')),
  )
  const fallback = ipv6 ? [...fallbackNameservers.ipv4, ...fallbackNameservers.ipv6] : [...fallbackNameservers.ipv4]
  return { ...conf, nameservers: usable.length > 0 ? usable : fallback }
}

/** The user's servers are queried from the container's namespace, the host's from the host. */
function throughResolver(conf: ResolvConf, settings: DnsSettings, resolverAddress: string): ResolvPlan {
  const fromHost = !settings.servers?.length
  const servers = conf.nameservers.length > 0 ? conf.nameservers : fallbackNameservers.ipv4
  const ndots = conf.options.find((option) => option.startsWith('ndots:'))
  return {
    text: formatResolvConf({
      nameservers: [resolverAddress],
      search: conf.search,
      // Look up single-label names on the networks first, not with a search domain.
      options: ndots === undefined ? [...conf.options, 'ndots:0'] : conf.options,
    }),
    resolver: {
      upstreams: servers.map((address) => ({ address, fromHost })),
      ndotsSet: Number(ndots?.slice('ndots:'.length) ?? 0) > 0,
      ...(conf.search.length > 0 && { search: conf.search }),
    },
  }
}

function isLoopback(server: string): boolean {
  return server.startsWith('127.') || server === '::1' || server === '0.0.0.0' || server === '::'
}
