/* The requests with which skep asks a site whether it answers. */
import type { HttpRoute } from '../http/http-route.js'
import type { PortConfig } from '../service.js'
import type { WebRequest } from './site.js'

/** This label replaces the star of a wildcard route. */
const wildcardLabel = 'skep-status'
/** Programs on these ports nearly always speak HTTP. All others get only a connection, because a request may confuse them. */
const webPorts = [80, 3000, 8000, 8080]

export const askedNameOf = ({ name }: HttpRoute): string => name.replace(/^\*/, wildcardLabel)

export const firstPathOf = ({ path, addsSlash }: HttpRoute): string => (path === '' || addsSlash ? `${path}/` : path)

/** The request for a route's first page, as a visitor sends it to the proxy. */
export function visitorRequestOf(route: HttpRoute): WebRequest {
  const name = askedNameOf(route)
  return { host: name.includes(':') ? `[${name}]` : name, path: firstPathOf(route), isHttps: route.https !== 'off' }
}

/** The request for a route's first page, as the proxy passes it on. Undefined if the tasks do not speak plain HTTP/1.1. */
export function taskRequestOf(route: HttpRoute): WebRequest | undefined {
  if (route.usesHttp2 || route.usesTls) return undefined
  return { ...visitorRequestOf(route), ...(route.stripsPrefix && { path: '/', prefix: route.path }) }
}

export function requestFor(
  { publishedPort, targetPort }: Pick<PortConfig, 'publishedPort' | 'targetPort'>,
  isKnownWeb = false,
): WebRequest | undefined {
  return isKnownWeb || webPorts.includes(targetPort) ? { host: `localhost:${publishedPort}`, path: '/' } : undefined
}
