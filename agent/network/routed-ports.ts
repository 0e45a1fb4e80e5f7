import { delay } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { inNetns } from '#engine/kernel/netns.js'
import { Nft } from '#engine/kernel/nft.js'
import { readTcpSockets, TcpState, type TcpSocket } from '#engine/kernel/tcp-sockets.js'
import { sharedNetworkLabel } from '#model/containers/shared-namespaces.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import { httpAddressOf, isHttpNetwork, isOnHostNetwork } from '#model/http/http-network.js'
import { httpLabel, parseHttpRoutes, type HttpRoute } from '#model/http/http-route.js'
import { sessionPorts } from '#model/networks/known-ports.js'
import { mainAddressOf } from '#model/networks/main-network.js'
import { containsAddress, parseSubnet } from '#model/networks/subnet.js'
import { isReadyByPort } from '#model/services/readiness.js'
import { mayBeAwaited } from '#model/services/sleep.js'
import { portOfTask } from '#model/http/task-routes.js'
import type { ListeningPorts, Task } from '#model/task.js'
import { openWithinMs } from './readiness/awaited-port.js'
import { explainClosedPort } from './readiness/closed-port-cause.js'
import { waitForAnswers } from './readiness/open-requests.js'
import { watchOpenedPorts } from './readiness/opened-ports.js'
import { waitForPages, watchLaterPages } from './readiness/page-readiness.js'
import { listPages, type Page } from './readiness/pages.js'
import { pauseAfter } from './readiness/pause.js'
import {
  explainAfterMs,
  hasOwnNetwork,
  listPublishedTargets,
  portUsers,
  waitUntilAnswering,
  watchLaterPorts,
  type PortReadinessDeps,
  type PortWait,
} from './readiness/port-readiness.js'
import { connects } from './readiness/port-survey.js'
import { listAwaitedSealedSites, sealedAddressOf } from './readiness/sealed-sites.js'
import { routedAddressOf, type ClusterTables } from './tables/cluster-tables.js'

interface RoutedPortsDeps extends PortReadinessDeps {
  tables: Pick<ClusterTables, 'networks' | 'http'>
}

const probePauseMinMs = 2
const drainPauseMinMs = 25
/** A signal needs a moment to reach the workers of a server. */
const wakePausesMs = [20, 50, 150]
/** A task on its host's network waits this long for its row. It gets none if its routes have been removed meanwhile. */
const rowWaitMs = 10_000
const refusalMarginMs = 60_000
/** In `finWait1` the program has closed the connection, but the end of its answer may not have arrived. */
const openStates = [TcpState.synReceived, TcpState.established, TcpState.finWait1]

/** The waits at the start and at the end of a task that has routes, or is ready by its port. Other tasks do not wait. */
export class RoutedPorts {
  constructor(private readonly deps: RoutedPortsDeps) {}

  /**
   * Follows the service's current routes, so a task goes on when a wrong port is corrected. The task of a service that may
   * sleep also waits for its published TCP ports, because connections are held for them. Returns the open ports of a task that
   * is ready by its port.
   */
  async waitUntilOpen(
    task: Task,
    inspect: () => Promise<ContainerInspectResponse>,
    onProblem: PortWait['onProblem'],
    signal: AbortSignal,
  ): Promise<ListeningPorts | undefined> {
    if (sharedNetworkLabel in task.serviceAnnotations.labels) return undefined
    const wait = { inspect, onProblem, signal }
    if (isOnHostNetwork(task) && httpLabel in task.serviceAnnotations.labels) {
      await this.waitOnHost(task, wait)
      return undefined
    }
    const routed = httpAddressOf(task)
    const sealed = listAwaitedSealedSites(task).routes.map(({ port }) => port)
    if (isReadyByPort(task)) {
      const listRouted = (): number[] | undefined =>
        routed === undefined ? sealed : this.portsOf(task)?.concat(sealed)
      const ports = await waitUntilAnswering(this.deps, task, listRouted, wait)
      const pages = ports && (await waitForPages(this.deps, task, () => this.pagesOf(task), wait))
      return ports && { ...ports, ...(pages && { pages }) }
    }
    if (routed !== undefined) await this.waitForPorts(routed, () => this.portsOf(task), wait)
    const own = sealedAddressOf(task)
    if (sealed.length > 0 && own !== undefined && task.jobIteration === undefined)
      await this.waitForPorts(own, () => sealed, wait)
    if (!mayBeAwaited(task)) return undefined
    const [ingress] = task.networks.find(({ network }) => network.spec.ingress)?.addresses[0]?.split('/') ?? []
    const published = (task.endpoint?.ports ?? []).flatMap(({ protocol, publishMode, targetPort }) =>
      protocol === 'tcp' && publishMode === 'ingress' ? [targetPort] : [],
    )
    if (ingress !== undefined && published.length > 0)
      await this.waitForPorts(ingress, () => published, wait, 'correct the target of --publish')
    return undefined
  }

  async watchLaterPorts(
    task: Task,
    container: ContainerInspectResponse,
    known: ListeningPorts | undefined,
    onChange: (listening: ListeningPorts) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock } = this.deps
    const published = listPublishedTargets(task)
    if (!known || !isReadyByPort(task)) {
      const isWatched = published.length > 0 && task.jobIteration === undefined && hasOwnNetwork(container)
      if (isWatched) await watchOpenedPorts(clock, container, { reported: known, published }, onChange, signal)
      return
    }
    const { pages, ...ports } = known
    let latest = known
    const report = (news: Partial<ListeningPorts>): void => {
      latest = { ...latest, ...news }
      onChange(latest)
    }
    const watches = [watchLaterPorts(clock, container, { reported: ports, published }, report, signal)]
    // A restarted version gets no request, because a program may crash on one while its database is down.
    const before = task.listenedBefore?.pages
    if (pages && (!before || before.areAwaited)) {
      const netns = container.NetworkSettings?.SandboxKey ?? ''
      const asked = { known: pages, listPages: (): Page[] => this.pagesOf(task) }
      watches.push(watchLaterPages(clock, netns, asked, (found) => report({ pages: found }), signal))
    }
    await Promise.all(watches)
  }

  /** The host's sockets are not all the task's own, so only the ports of its routes count. */
  private async waitOnHost(task: Task, wait: PortWait): Promise<void> {
    const { clock, tables } = this.deps
    const startMs = clock.monotonicMs()
    for (let waitedMs = 0; waitedMs < rowWaitMs; waitedMs = clock.monotonicMs() - startMs) {
      const table = tables.http
      const row = table?.endpoints.get(task.id)
      const address = table && row && routedAddressOf(table, row)
      if (address !== undefined) return this.waitForPorts(address, () => this.portsOf(task) ?? [], wait)
      await delay(clock, pauseAfter(waitedMs, probePauseMinMs), wait.signal)
    }
  }

  private async waitForPorts(
    address: string,
    listPorts: () => number[] | undefined,
    { inspect, onProblem, signal }: PortWait,
    remedy = portUsers.route.remedy,
  ): Promise<void> {
    const { clock } = this.deps
    let fromMs = clock.monotonicMs()
    const startMs = fromMs
    for (;;) {
      const container = await inspect()
      const ports = listPorts()
      if (!container.State?.Running)
        throw unavailable(`the program has ended before it listened on port ${ports?.join(', ') ?? 'of its route'}`)
      // Without the routes, nothing says that the task is at fault.
      if (!ports) fromMs = clock.monotonicMs()
      const closed = ports && (await this.findClosedPort(container, address, ports))
      if (ports && closed === undefined) return
      const waitedMs = clock.monotonicMs() - fromMs
      if (closed !== undefined && waitedMs >= explainAfterMs) {
        const listeners = await readTcpSockets(container.State.Pid ?? 0, [TcpState.listen])
        const { cause, ...advice } = explainClosedPort(closed, listeners, { ...portUsers.route, remedy })
        if (waitedMs < openWithinMs) onProblem(`waiting for port ${closed}: ${cause}`)
        else onProblem(`port ${closed} has not opened in ${openWithinMs / 60_000} minutes: ${cause}`, true, advice)
      }
      await delay(clock, pauseAfter(clock.monotonicMs() - startMs, probePauseMinMs), signal)
    }
  }

  async drain(task: Task, container: ContainerInspectResponse, limitMs: number, signal: AbortSignal): Promise<void> {
    const waits = [this.drainProxies(task, container, limitMs, signal)]
    if (isReadyByPort(task) && hasOwnNetwork(container)) {
      const netns = container.NetworkSettings?.SandboxKey ?? ''
      waits.push(waitForAnswers(this.deps.clock, netns, this.webPortsOf(task), limitMs, signal))
    }
    await Promise.all(waits)
  }

  /**
   * Some servers notice a signal only when their wait for connections ends, Gunicorn's threads after up to a second. A drained
   * task gets no connection, and visitors may be waiting for its successor. So it gets empty ones, as at its start.
   */
  async wake(task: Task, container: ContainerInspectResponse, signal: AbortSignal): Promise<void> {
    if (!isReadyByPort(task) || !hasOwnNetwork(container)) return
    const { clock } = this.deps
    const [port] = this.webPortsOf(task)
    if (port === undefined) return
    for (const pauseMs of wakePausesMs) {
      await delay(clock, pauseMs, signal)
      if (!(await connects(clock, container, '127.0.0.1', port))) return
    }
  }

  private webPortsOf(task: Task): number[] {
    return [...(this.portsOf(task) ?? []), ...listPublishedTargets(task).filter((port) => !sessionPorts.has(port))]
  }

  /** Proxies close the connections that they do not use, so one that stays has a request. */
  private async drainProxies(
    task: Task,
    container: ContainerInspectResponse,
    limitMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const own = httpAddressOf(task)
    if (own === undefined) return
    // The wait, the hooks and the stop may each take the limit.
    refuseConnections(container.NetworkSettings?.SandboxKey ?? '', own, 3 * limitMs + refusalMarginMs)
    const { clock } = this.deps
    const fromMs = clock.monotonicMs()
    const main = mainAddressOf(container)
    const subnet = parseSubnet(task.networks.find(({ network }) => isHttpNetwork(network.spec))?.addresses[0] ?? '')
    const isFromProxy = ({ address, remoteAddress }: TcpSocket): boolean =>
      remoteAddress !== own && (address === own || (address === main && containsAddress(subnet, remoteAddress)))
    while ((await readTcpSockets(container.State?.Pid ?? 0, openStates)).some(isFromProxy)) {
      const waitedMs = clock.monotonicMs() - fromMs
      if (waitedMs >= limitMs) return
      await delay(clock, Math.min(pauseAfter(waitedMs, drainPauseMinMs), limitMs - waitedMs), signal)
    }
  }

  private portsOf(task: Task): number[] | undefined {
    const routes = this.routesOf(task)
    return routes && [...new Set(routes.map(({ port }) => port))]
  }

  private pagesOf(task: Task): Page[] {
    return listPages(task, this.routesOf(task) ?? [])
  }

  /**
   * The routes with the ports on which the task listens. Undefined until the tables have the task. They arrive apart from
   * it, and its service's row is not later.
   */
  private routesOf({ id, serviceId, networks }: Task): HttpRoute[] | undefined {
    const { tables } = this.deps
    const joined = networks.find(({ network }) => isHttpNetwork(network.spec))
    const table = joined ? tables.networks.get(joined.network.id) : tables.http
    const row = table?.endpoints.get(id)
    if (!table || !row) return undefined
    const label = table.services.get(serviceId)?.http?.label
    return label === undefined
      ? []
      : parseHttpRoutes(label).map((route) => ({ ...route, port: portOfTask(row.ownPorts, route.port) }))
  }

  private async findClosedPort(
    container: ContainerInspectResponse,
    address: string,
    ports: readonly number[],
  ): Promise<number | undefined> {
    for (const port of ports) if (!(await connects(this.deps.clock, container, address, port))) return port
    return undefined
  }
}

/**
 * A proxy whose daemon is away still sends requests to the task. It takes another task if a connection is refused, but
 * cannot repeat a POST that the stop cuts off. The refusal expires, because a restarted daemon may keep the task.
 */
function refuseConnections(netns: string, address: string, forMs: number): void {
  using nft = inNetns(netns, () => Nft.open())
  nft.replaceTable(
    'ip',
    'skep-drain',
    `set closed { type ipv4_addr; flags timeout; elements = { ${address} timeout ${Math.min(Math.ceil(forMs / 1e3), 86_400)}s } }
  chain input {
    type filter hook input priority filter; policy accept;
    tcp flags & (syn | ack) == syn ct original ip daddr @closed ip saddr != ${address} reject with tcp reset
  }`,
  )
}
