import type { Clock } from '#base/clock.js'
import { errnoOf } from '#base/errors.js'
import { httpAddressOf } from '#model/http/http-network.js'
import { routeAddress, type HttpRoute } from '#model/http/http-route.js'
import type { PortReply, WebRequest } from '#model/monitoring/site.js'
import { requestFor, taskRequestOf } from '#model/monitoring/site-requests.js'
import { mainAttachmentOf } from '#model/networks/main-network.js'
import { proxyProtocolLabelPrefix } from '#model/networks/network-table.js'
import type { PortConfig } from '#model/service.js'
import type { Task } from '#model/task.js'
import { askPort, connectIn } from '../ask-port.js'
import { listAwaitedSealedSites, sealedAddressOf } from './sealed-sites.js'

/** The first page of a route or of a published web port, and the way to ask a task for it. */
export interface Page {
  /** As in `AnsweredPages`. */
  name: string
  /** For messages. */
  title: string
  address: string
  /** Where connections are led if no program listens at `address`. */
  mainAddress?: string
  port: number
  request: WebRequest
  /** The paths to which redirects are followed begin with this. Absent if the task's paths are not the visitors'. */
  within?: string
}

type Published = Pick<PortConfig, 'publishedPort' | 'targetPort'>

/** A service may have a thousand routes, and a version that is broken as a whole shows on any of them. */
const pagesMax = 8

/** `routes` have the ports on which this task listens. A port with a route is asked only in the route's name. */
export function listPages(task: Task, routes: readonly HttpRoute[]): Page[] {
  const [sealed, own] = [listAwaitedSealedSites(task), sealedAddressOf(task)]
  const [ingress] = task.networks.find(({ network }) => network.spec.ingress)?.addresses[0]?.split('/') ?? []
  const isUnrouted = ({ targetPort }: Published): boolean =>
    ![...routes, ...sealed.routes].some(({ port }) => port === targetPort)
  const inMesh = (task.endpoint?.ports ?? []).filter(
    ({ protocol, publishMode, publishedPort }) =>
      protocol === 'tcp' &&
      publishMode === 'ingress' &&
      !(`${proxyProtocolLabelPrefix}${publishedPort}` in task.serviceAnnotations.labels),
  )
  const all = [
    ...routes.flatMap((route) => pageOfRoute(route, httpAddressOf(task))),
    ...sealed.routes.flatMap((route) => pageOfRoute(route, own)),
    ...inMesh.filter(isUnrouted).flatMap((port) => pageOfPort(port, ingress)),
    ...sealed.ports
      .filter((port) => isUnrouted(port) && !port.usesProxyProtocol)
      .flatMap((port) => pageOfPort(port, own)),
  ]
  const pages = [...new Map(all.map((page) => [page.name, page])).values()].slice(0, pagesMax)
  const [mainAddress] = mainAttachmentOf(task)?.addresses[0]?.split('/') ?? []
  return mainAddress === undefined ? pages : pages.map((page) => ({ ...page, mainAddress }))
}

function pageOfRoute(route: HttpRoute, address: string | undefined): Page[] {
  const request = route.redirectsTo === undefined ? taskRequestOf(route) : undefined
  if (!request || address === undefined) return []
  const name = routeAddress(route)
  const within = route.stripsPrefix ? {} : { within: `${route.path}/` }
  return [{ name, title: `the route ${name}`, address, port: route.port, request, ...within }]
}

function pageOfPort(published: Published, address: string | undefined): Page[] {
  const [request, port] = [requestFor(published), published.targetPort]
  if (!request || address === undefined) return []
  return [{ name: `:${port}`, title: `port ${port}`, address, port, request, within: '/' }]
}

/** The task's answer. Undefined if it does not listen, is too slow, or speaks no HTTP. Rejects if aborted. */
export async function askPage(
  clock: Clock,
  netns: string,
  { address, mainAddress, port, request, within }: Page,
  signal: AbortSignal,
): Promise<PortReply | undefined> {
  const mayFollow = (path: string): boolean => within !== undefined && path.startsWith(within)
  const askAt = (one: string) => askPort({ clock, signal }, () => connectIn(netns, one, port), request, mayFollow)
  try {
    const first = await askAt(address)
    const reply = first.result === 'refused' && mainAddress !== undefined ? await askAt(mainAddress) : first
    return reply.status !== undefined || reply.flaw ? reply : undefined
  } catch (thrown) {
    // The container has just ended, and its namespace with it.
    if (['ENOENT', 'EINVAL'].includes(errnoOf(thrown) ?? '')) return undefined
    throw thrown
  }
}
