/*
 * A seal takes away a service's routes and published ports, and notes them in two labels. No proxy, firewall or authority
 * reads those. They only say at which ports and under which names the copy's own tasks are asked for their pages.
 *
 *     skep.sealed.http=shop.example.com=8000, shop.example.com/api=3001 strip-prefix
 *     skep.sealed.ports=8080:80, 2525:25/proxy-protocol
 */
import { httpLabel, httpRoutesOf, routeAddress, type HttpRoute } from '../http/http-route.js'
import { proxyProtocolLabelPrefix } from '../networks/network-table.js'
import type { ServiceSpec } from '../service.js'

export const sealedRoutesLabel = 'skep.sealed.http'
export const sealedPortsLabel = 'skep.sealed.ports'

/** A TCP port that the original publishes. */
export interface SealedPort {
  /** 0 if the swarm chooses it. */
  publishedPort: number
  targetPort: number
  usesProxyProtocol: boolean
}

export interface SealedSites {
  routes: readonly HttpRoute[]
  ports: readonly SealedPort[]
}

type Labels = Readonly<Record<string, string>>

/** A version that is broken as a whole shows on any of its sites. */
const keptMax = 64

/** Anybody can set the labels, so they count only in a sealed stack, and what is malformed is left out. */
export function sealedSitesOf(labels: Labels): SealedSites {
  const routes = labels[sealedRoutesLabel]
  const ports = (labels[sealedPortsLabel] ?? '').split(', ', keptMax).flatMap((entry): SealedPort[] => {
    const [, published, target, suffix] = /^(\d{1,5}):(\d{1,5})(\/proxy-protocol)?$/.exec(entry) ?? []
    const port = { publishedPort: Number(published), targetPort: Number(target), usesProxyProtocol: Boolean(suffix) }
    return port.targetPort > 0 && port.targetPort <= 65_535 ? [port] : []
  })
  return { routes: routes === undefined ? [] : httpRoutesOf({ [httpLabel]: routes }).slice(0, keptMax), ports }
}

/** The two labels for a spec that is about to be sealed. They keep what an earlier seal has noted in the spec. */
export function noteSealedSites({ labels, endpoint }: ServiceSpec): Record<string, string> {
  const known = sealedSitesOf(labels)
  // The proxy answers a redirect by itself.
  const served = httpRoutesOf(labels).filter(({ redirectsTo }) => redirectsTo === undefined)
  const published = (endpoint?.ports ?? [])
    .filter(({ protocol }) => protocol === 'tcp')
    .map(({ publishedPort, targetPort }) => ({
      publishedPort,
      targetPort,
      usesProxyProtocol: `${proxyProtocolLabelPrefix}${publishedPort}` in labels,
    }))
  const routes = new Map([...known.routes, ...served].map((route) => [routeAddress(route), formatRoute(route)]))
  const ports = new Map(
    [...known.ports, ...published]
      .sort((a, b) => a.targetPort - b.targetPort || a.publishedPort - b.publishedPort)
      .map((port) => [`${port.publishedPort}:${port.targetPort}`, formatPort(port)]),
  )
  const join = (texts: Map<string, string>): string => [...texts.values()].slice(0, keptMax).join(', ')
  return {
    ...(routes.size > 0 && { [sealedRoutesLabel]: join(routes) }),
    ...(ports.size > 0 && { [sealedPortsLabel]: join(ports) }),
  }
}

/** Has only the options that change the request which a task gets. */
function formatRoute(route: HttpRoute): string {
  return [
    `${routeAddress(route)}=${route.port}`,
    route.stripsPrefix && 'strip-prefix',
    route.addsSlash && 'add-slash',
    route.https === 'off' && 'https=off',
    route.usesTls && 'task-https',
    route.usesHttp2 && 'http2',
  ]
    .filter(Boolean)
    .join(' ')
}

function formatPort({ publishedPort, targetPort, usesProxyProtocol }: SealedPort): string {
  return `${publishedPort}:${targetPort}${usesProxyProtocol ? '/proxy-protocol' : ''}`
}
