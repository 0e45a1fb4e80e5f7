/** Advice for a host on which the user's own proxy has the ports of the routes. */
import { describeRelease, type PortHolder } from '../hosts/port-holder.js'
import type { HttpSettings } from './http-settings.js'

type Settings = Pick<HttpSettings, 'httpPort' | 'httpsPort' | 'trustedProxies'>

export const ownProxyGuide = 'docs/guides/own-proxy.md'

/** Applications often publish 8080 and 8443. */
const inner = { httpPort: 18_080, httpsPort: 18_443 }

/** Whether the holder of this port is likely a proxy that serves other sites. */
export const isWebPort = (port: number | undefined): boolean => port === 80 || port === 443

export const proxyPortFlag = (port: number, { httpPort }: Pick<Settings, 'httpPort'>): string =>
  port === httpPort ? '--http-port' : '--https-port'

export const otherPortRemedy = (port: number, settings: Pick<Settings, 'httpPort'>): string =>
  `choose another port with "skep swarm update ${proxyPortFlag(port, settings)} PORT"`

/** The flag replaces the list, so the command repeats the proxies that are trusted already. */
function moveCommand({ hop }: PortHolder, { trustedProxies }: Settings): string {
  const trusted = [...new Set([...trustedProxies, ...hop.from])].join()
  return `skep swarm update --http-port ${inner.httpPort} --https-port ${inner.httpsPort} --http-trusted-proxy ${trusted}`
}

/** The remedy for a port of the proxy that has a holder. */
export function proxyPortRemedy(port: number, holder: PortHolder, settings: Settings): string {
  if (holder.state === 'gone') return 'wait until skep takes it'
  const keep = isWebPort(port)
    ? `run "${moveCommand(holder, settings)}", and follow ${ownProxyGuide}`
    : otherPortRemedy(port, settings)
  return `to give skep the port, ${describeRelease(holder)}. To keep it there, ${keep}`
}

/** The lines with which a plan leads to routes behind the holder. */
export function listStepsBehind(holder: PortHolder, settings: Settings): string[] {
  return [
    `To give skep the port, ${describeRelease(holder)}. To keep its other sites, put the routes behind it (${ownProxyGuide}):`,
    `  1. Run "${moveCommand(holder, settings)}".`,
    `  2. Deploy with the route option trusted-proxy-only. Without it, anybody can use the ports ${inner.httpPort} and ${inner.httpsPort}.`,
    `  3. Have ${holder.name} forward the site to http://${holder.hop.to}:${inner.httpPort}, with the headers Host, X-Forwarded-For and X-Forwarded-Proto.`,
  ]
}
