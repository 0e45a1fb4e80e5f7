import { delay, type Clock } from '#base/clock.js'
import { errnoOf, unavailable } from '#base/errors.js'
import { inNetns } from '#engine/kernel/netns.js'
import { Nft } from '#engine/kernel/nft.js'
import { acceptsConnection, readTcpSockets, TcpState, type TcpSocket } from '#engine/kernel/tcp-sockets.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import { httpAddressOf, isHttpNetwork } from '#model/http/http-network.js'
import { httpLabel, parseHttpRoutes } from '#model/http/http-route.js'
import { mayBeAwaited } from '#model/services/sleep.js'
import { portOfTask } from '#model/http/task-routes.js'
import type { Task } from '#model/task.js'
import type { ClusterTables } from './tables/cluster-tables.js'

interface RoutedPortsDeps {
  tables: Pick<ClusterTables, 'networks'>
  clock: Clock
}

interface Wait {
  inspect: () => Promise<ContainerInspectResponse>
  onProblem: (text: string) => void
  signal: AbortSignal
}

/** A task whose port stays closed fails, so that its update does. Kubernetes' progress deadline is as long. */
const openWithinMinutes = 10
/** Shorter waits are part of an ordinary start. */
const explainAfterMs = 2_000
/** Each pause is this share of the time so far, so a program is found at most that much later than it listens. */
const pauseShare = 0.1
const pauseMaxMs = 500
const probePauseMinMs = 2
const drainPauseMinMs = 25
const refusalMarginMs = 60_000
const listenersShownMax = 5
/** In `finWait1` the program has closed the connection, but the end of its answer may not have arrived. */
const openStates = [TcpState.synReceived, TcpState.established, TcpState.finWait1]

/** The waits at the start and at the end of a task to which HTTP proxies send requests. Other tasks do not wait. */
export class RoutedPorts {
  constructor(private readonly deps: RoutedPortsDeps) {}

  /**
   * Follows the service's current routes, so a task goes on when a wrong port is corrected. The task of a service that may
   * sleep also waits for its published TCP ports, because connections are held for them.
   */
  async waitUntilOpen(
    task: Task,
    inspect: () => Promise<ContainerInspectResponse>,
    onProblem: (text: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const wait = { inspect, onProblem, signal }
    const routed = httpAddressOf(task)
    if (routed !== undefined) await this.waitForPorts(routed, () => this.portsOf(task), wait)
    if (!mayBeAwaited(task)) return
    const [ingress] = task.networks.find(({ network }) => network.spec.ingress)?.addresses[0]?.split('/') ?? []
    const published = (task.endpoint?.ports ?? []).flatMap(({ protocol, publishMode, targetPort }) =>
      protocol === 'tcp' && publishMode === 'ingress' ? [targetPort] : [],
    )
    if (ingress !== undefined && published.length > 0)
      await this.waitForPorts(ingress, () => published, wait, 'correct the target of --publish')
  }

  private async waitForPorts(
    address: string,
    listPorts: () => number[] | undefined,
    { inspect, onProblem, signal }: Wait,
    remedy = `correct the port in --http or the label ${httpLabel}`,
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
        const cause = explainClosedPort(closed, listeners, remedy)
        if (waitedMs >= openWithinMinutes * 60_000)
          throw unavailable(`port ${closed} has not opened in ${openWithinMinutes} minutes: ${cause}`)
        onProblem(`waiting for port ${closed}: ${cause}`)
      }
      await delay(clock, pauseAfter(clock.monotonicMs() - startMs, probePauseMinMs), signal)
    }
  }

  /** Proxies close the connections that they do not use, so one that stays has a request. */
  async drain(task: Task, container: ContainerInspectResponse, limitMs: number, signal: AbortSignal): Promise<void> {
    const own = httpAddressOf(task)
    if (own === undefined) return
    // The wait, the hooks and the stop may each take the limit.
    refuseConnections(container.NetworkSettings?.SandboxKey ?? '', own, 3 * limitMs + refusalMarginMs)
    const { clock } = this.deps
    const fromMs = clock.monotonicMs()
    const isFromProxy = ({ address, remoteAddress }: TcpSocket): boolean => address === own && remoteAddress !== own
    while ((await readTcpSockets(container.State?.Pid ?? 0, openStates)).some(isFromProxy)) {
      const waitedMs = clock.monotonicMs() - fromMs
      if (waitedMs >= limitMs) return
      await delay(clock, Math.min(pauseAfter(waitedMs, drainPauseMinMs), limitMs - waitedMs), signal)
    }
  }

  /** Undefined until the tables have the task. They arrive apart from it, and its service's row is not later. */
  private portsOf({ id, serviceId, networks }: Task): number[] | undefined {
    const table = this.deps.tables.networks.get(
      networks.find(({ network }) => isHttpNetwork(network.spec))?.network.id ?? '',
    )
    const row = table?.endpoints.get(id)
    if (!table || !row) return undefined
    const label = table.services.get(serviceId)?.http?.label
    return label === undefined
      ? []
      : [...new Set(parseHttpRoutes(label).map(({ port }) => portOfTask(row.ownPorts, port)))]
  }

  private async findClosedPort(
    container: ContainerInspectResponse,
    address: string,
    ports: readonly number[],
  ): Promise<number | undefined> {
    const netns = container.NetworkSettings?.SandboxKey ?? ''
    for (const port of ports) {
      try {
        if (!(await acceptsConnection(this.deps.clock, netns, address, port))) return port
      } catch (thrown) {
        // The container has just ended, and its namespace with it.
        if (['ENOENT', 'EINVAL'].includes(errnoOf(thrown) ?? '')) return port
        throw thrown
      }
    }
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
    ip daddr @closed ip saddr != ${address} tcp flags & (syn | ack) == syn reject with tcp reset
  }`,
  )
}

function pauseAfter(waitedMs: number, minMs: number): number {
  return Math.min(Math.max(waitedMs * pauseShare, minMs), pauseMaxMs)
}

function explainClosedPort(port: number, listeners: readonly TcpSocket[], remedy: string): string {
  const addresses = [...new Set(listeners.filter((one) => one.port === port).map(({ address }) => address))]
  if (addresses.includes('0.0.0.0')) return 'the program listens on it, but accepts no connection'
  if (addresses.length > 0)
    return `the program listens only on ${addresses.join(' and ')}, where the proxy cannot reach it: make it listen on 0.0.0.0`
  // The container's name server is among those on loopback.
  const reachable = listeners.filter(({ address }) => !address.startsWith('127.') && address !== '::1')
  const others = [...new Set(reachable.map((one) => one.port))].sort((a, b) => a - b).slice(0, listenersShownMax)
  if (others.length === 0) return 'the program does not listen on it'
  return `the program listens on ${others.join(', ')}: ${remedy} if it is wrong`
}
