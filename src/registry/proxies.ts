import { BlockList, isIP } from 'node:net'
import { invalid } from '#base/errors.js'

/** The variables `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`. Empty means none. */
export interface ProxySettings {
  httpProxy: string
  httpsProxy: string
  noProxy: string
}

/** An entry of `NO_PROXY`. A port limits it to that port. */
interface Exception {
  /** `.example.org` matches subdomains, and `example.org` also itself. */
  domain: string
  port: string
}

/**
 * Selects the proxy for an address, by the rules of Go's `httpproxy`, which dockerd uses: this host is never reached
 * through one, and `NO_PROXY` contains domains, addresses, networks in CIDR notation, or `*`.
 */
export class Proxies {
  private readonly http: URL | undefined
  private readonly https: URL | undefined
  private readonly networks = new BlockList()
  private readonly domains: Exception[] = []
  private readonly none: boolean

  /** Throws `invalid` if a proxy is not a URL. */
  constructor(private readonly settings: ProxySettings) {
    this.http = proxyUrl(settings.httpProxy)
    this.https = proxyUrl(settings.httpsProxy)
    const entries = settings.noProxy
      .split(',')
      .map((entry) => entry.trim().toLowerCase())
      .filter((entry) => entry !== '')
    this.none = entries.includes('*')
    for (const entry of entries) this.except(entry)
  }

  /** Undefined for a direct connection. */
  of(url: URL): URL | undefined {
    const proxy = url.protocol === 'https:' ? this.https : this.http
    return proxy && !this.none && !this.isExcluded(url) ? proxy : undefined
  }

  /** The variables with these proxies for programs. curl, and so git, reads only the lower-case names. */
  environment(): Record<string, string> {
    const { httpProxy, httpsProxy, noProxy } = this.settings
    const given = Object.entries({ http_proxy: httpProxy, https_proxy: httpsProxy, no_proxy: noProxy })
    return Object.fromEntries(given.filter(([, value]) => value !== ''))
  }

  private except(entry: string): void {
    const [address = '', bits] = entry.split('/')
    const version = isIP(address)
    if (bits !== undefined && version !== 0 && /^\d+$/.test(bits) && Number(bits) <= (version === 4 ? 32 : 128)) {
      this.networks.addSubnet(address, Number(bits), version === 4 ? 'ipv4' : 'ipv6')
      return
    }
    if (version !== 0 && bits === undefined) {
      this.networks.addAddress(address, version === 4 ? 'ipv4' : 'ipv6')
      return
    }
    const match = /^(\[[^\]]+\]|[^:]+)(?::(\d+))?$/.exec(entry)
    if (match)
      this.domains.push({
        domain: (match[1] ?? '').replace(/^\*(?=\.)/, '').replace(/^\[|\]$/g, ''),
        port: match[2] ?? '',
      })
  }

  private isExcluded(url: URL): boolean {
    const host = url.hostname.replace(/^\[|\]$/g, '').toLowerCase()
    const version = isIP(host)
    if (host === 'localhost' || (version !== 0 && loopback.check(host, version === 4 ? 'ipv4' : 'ipv6'))) return true
    if (version !== 0 && this.networks.check(host, version === 4 ? 'ipv4' : 'ipv6')) return true
    const port = url.port || (url.protocol === 'https:' ? '443' : '80')
    return this.domains.some(({ domain, port: only }) => {
      if (only !== '' && only !== port) return false
      return domain.startsWith('.') ? host.endsWith(domain) : host === domain || host.endsWith(`.${domain}`)
    })
  }
}

const loopback = new BlockList()
loopback.addSubnet('127.0.0.0', 8, 'ipv4')
loopback.addAddress('::1', 'ipv6')

/** Without its password, for users. */
export function redactProxy(text: string): string {
  return text.replace(/^([a-z]+:\/\/)?[^/@]*@/i, '$1xxxxx:xxxxx@')
}

function proxyUrl(text: string): URL | undefined {
  if (text === '') return undefined
  try {
    const url = new URL(/^[a-z][a-z0-9+.-]*:\/\//i.test(text) ? text : `http://${text}`)
    if (url.protocol === 'http:' || url.protocol === 'https:') return url
  } catch {
    // The error below covers it.
  }
  throw invalid(`invalid proxy ${JSON.stringify(redactProxy(text))}: an http:// or https:// URL is expected`)
}
