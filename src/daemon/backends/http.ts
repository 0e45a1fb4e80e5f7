import type { HttpBackend } from '#api/http/backend.js'
import { must } from '#base/assert.js'
import { delay, type Clock } from '#base/clock.js'
import { notFound } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { proxyProblems, routeStatuses } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import { httpAuthorityId } from '#model/http/http-certificate.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import type { HttpRouteStatus } from '#model/http/http-status.js'
import type { SwarmNode } from '#node/swarm-node.js'
import { extraDomainsIn } from '#pki/http-authority.js'
import { latestPemOf } from '#pki/root-renewal.js'
import { resolveHostName } from '#sys/host-lookup.js'
import { foreseeProxyProblems } from '../http/foreseen-problems.js'
import { traceRoute } from '../http/route-trace.js'
import { usualPorts } from '../http/visit.js'

/** The leader creates the root a moment after the first route. */
const rootWaitMs = 10_000
const rootPollMs = 50

/** Answers from this manager's copy of the store. */
export function httpBackend(
  swarm: Pick<SwarmNode, 'membership' | 'control'>,
  proxy: Pick<HttpBackend, 'readLog'>,
  { clock, ids }: { clock: Clock; ids: IdSource },
): HttpBackend {
  const view = (): ReadTx => {
    // This throws the reason if the node is no manager.
    swarm.control()
    return must(swarm.membership?.manager, 'a node with the control API has a manager').store.view()
  }
  const listRoutes = async (): Promise<HttpRouteStatus[]> => {
    const serviceIds = view()
      .servicesWithRoute('any', '')
      .map(({ id }) => id)
    const counts = await swarm.control().serviceStatuses(serviceIds)
    return routeStatuses(view(), clock.nowMs()).map((route) => {
      const { running = 0, desired = 0, withoutTraffic = 0 } = counts[route.ServiceID] ?? {}
      return { ...route, HealthyTasks: running - withoutTraffic, DesiredTasks: desired }
    })
  }
  const findRoot = (): string | undefined => view().get('httpAuthority', httpAuthorityId)?.certPem
  return {
    listRoutes,
    listRoutesWithoutTasks: () => routeStatuses(view(), clock.nowMs()),
    readLog: (query) => proxy.readLog(query),
    listProxyProblems: () => proxyProblems(view()),
    foreseeProxyProblems: () => foreseeProxyProblems({ askNode: swarm.control().askNode, clock }, view()),
    async readRoot(signal) {
      const services = findRoot() === undefined ? await swarm.control().listServices() : []
      if (services.some(({ spec }) => httpRoutesOf(spec.labels).length > 0))
        for (let waitedMs = 0; findRoot() === undefined && waitedMs < rootWaitMs; waitedMs += rootPollMs)
          await delay(clock, rootPollMs, signal)
      const root = findRoot()
      if (root !== undefined) return { Certificate: latestPemOf(root), ExtraDomains: extraDomainsIn(root) }
      throw notFound(
        'the swarm creates its authority with the first HTTP route: add one with "skep service create --http"',
      )
    },
    async trace(url, signal) {
      const statuses = await listRoutes()
      return traceRoute({ view: view(), statuses, lookUp: resolveHostName, usualPorts, clock, ids, signal }, url)
    },
  }
}
