import { alignedDelayMs, delay, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { familyOf } from '#base/ip-family.js'
import { readTcpSockets, TcpState, type TcpSocket } from '#engine/kernel/tcp-sockets.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import { httpAddressOf } from '#model/http/http-network.js'
import { httpLabel } from '#model/http/http-route.js'
import type { Failure } from '#model/monitoring/failure.js'
import { deepEqual } from '#model/schema/equality.js'
import { mayEnd } from '#model/services/restart-policy.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import type { ListeningPorts, Task } from '#model/task.js'
import { findAwaitedPort, openWithinMs, withoutDebuggers, type AwaitedPort } from './awaited-port.js'
import { explainClosedPort, isOnLoopback, portsOfSockets } from './closed-port-cause.js'
import { pauseAfter } from './pause.js'
import { PortSurvey } from './port-survey.js'
import { listAwaitedSealedSites } from './sealed-sites.js'

export interface PortReadinessDeps {
  clock: Clock
}

export interface PortWait {
  /** Returns the task's container, and throws if the wait has to end. */
  inspect: () => Promise<ContainerInspectResponse>
  /** `isLate` says that the wait has lasted too long. It goes on unless this throws. The `name` of a page rules out a slow start. */
  onProblem: (text: string, isLate?: boolean, more?: Pick<Failure, 'name' | 'remedy'>) => void
  signal: AbortSignal
}

/** Shorter waits are part of an ordinary start. */
export const explainAfterMs = 2_000
const pauseMinMs = 10
/** Requests may be waiting for this task, so it is looked at more often than others. */
const pauseShare = 0.03
/** The pauses between the looks for ports that open after the task is ready. They add up to a minute. */
export const laterLooksMs = [1_000, 3_000, 11_000, 45_000]
/** The pause between further looks, as long as a published port has never been open. */
export const unusedLookMs = 60_000
export const reportedPortsMax = 64

const withMoreTime = 'If it needs longer, give it a health check with a start_period'
const withoutWait = `If it can do without the port at first, set the label ${serviceSettings.ready.label}=started`

/** The words for the message about a closed port: the client that is refused, and the remedy for a wrong number. */
export const portUsers = {
  route: { client: 'the proxy', remedy: `correct the port in x-http, --http or the label ${httpLabel}` },
  publication: { client: 'clients', remedy: 'correct the target of the published port' },
  callers: { client: 'other services', remedy: 'correct its port' },
}

/**
 * Waits until a task that is ready by its port answers. `listRouted` returns the ports of its routes, or undefined
 * while they are not known. Returns the open ports.
 */
export async function waitUntilAnswering(
  { clock }: PortReadinessDeps,
  task: Task,
  listRouted: () => number[] | undefined,
  { inspect, onProblem, signal }: PortWait,
): Promise<ListeningPorts | undefined> {
  let container = await inspect()
  if (!hasOwnNetwork(container)) return undefined
  const known = {
    published: listPublishedTargets(task),
    exposed: listExposed(container),
    before: task.listenedBefore?.ports,
  }
  const named = withoutDebuggers([...known.published, ...known.exposed, ...(known.before ?? [])])
  const survey = new PortSurvey(clock)
  const startMs = clock.monotonicMs()
  let fromMs = startMs
  for (; ; container = await inspect()) {
    const routed = listRouted()
    const wanted = new Map<number, string | undefined>(named.map((port) => [port, undefined]))
    for (const [port, address] of listMeshAddresses(task)) if (wanted.has(port)) wanted.set(port, address)
    for (const port of routed ?? []) wanted.set(port, httpAddressOf(task))
    const { listeners, open, hidden } = await survey.take(container, wanted)
    const isHealthy = container.State?.Health?.Status === 'healthy'
    const awaited = findAwaitedPort({ ...known, routed: routed ?? [], open, hidden, isHealthy })
    if (!container.State?.Running) return concludeEnded(task, awaited)
    const nowMs = clock.monotonicMs()
    // Without the routes, nothing says that the task is at fault.
    if (!routed) fromMs = nowMs
    else if (!awaited) return describeListeners(listeners)
    else {
      const { port, neededBy, waitMs } = awaited
      const waitedMs = nowMs - fromMs
      if (port !== undefined && neededBy) {
        const { cause, remedy: ofCause } = explainClosedPort(port, listeners, portUsers[neededBy])
        const waysOut = hidden.includes(port) ? [] : neededBy === 'route' ? [withMoreTime] : [withMoreTime, withoutWait]
        const remedy = [ofCause ?? [], waysOut].flat().join('. ')
        const limitMs = lateAfterMs(task, waitMs)
        if (waitedMs >= limitMs)
          onProblem(`port ${port} has not opened in ${limitMs / 1e3} s: ${cause}`, true, remedy ? { remedy } : {})
        else if (waitedMs >= explainAfterMs) onProblem(`waiting for port ${port}: ${cause}`)
      } else if (waitedMs >= waitMs) return describeListeners(listeners)
    }
    await delay(clock, pauseAfter(nowMs - startMs, pauseMinMs, pauseShare), signal)
  }
}

/** A task without the defaults is stopped when it is late, so it gets the longest time. */
export const lateAfterMs = ({ hasDefaults }: Task, usualMs: number): number => (hasDefaults ? usualMs : openWithinMs)

/**
 * Calls `onChange` whenever the program has opened another port: during a minute, and after that until it has opened all
 * that are `published`. Rejects if aborted.
 */
export async function watchLaterPorts(
  clock: Clock,
  container: ContainerInspectResponse,
  { reported, published }: { reported: ListeningPorts; published: readonly number[] },
  onChange: (listening: ListeningPorts) => void,
  signal: AbortSignal,
): Promise<void> {
  let known = reported
  for (let look = 0; look < laterLooksMs.length || published.some((port) => !known.ports.includes(port)); look++) {
    await delay(clock, laterLooksMs[look] ?? alignedDelayMs(clock, unusedLookMs), signal)
    const found = describeListeners(await readTcpSockets(container.State?.Pid ?? 0, [TcpState.listen]))
    // A program that is ending or reloading has closed its ports, and its successor still has to open them.
    if (deepEqual(found, known) || !known.ports.every((port) => found.ports.includes(port))) continue
    known = found
    onChange(found)
  }
}

function describeListeners(listeners: readonly TcpSocket[]): ListeningPorts {
  const reachable = listeners.filter((one) => !isOnLoopback(one))
  const ports = portsOfSockets(reachable).slice(0, reportedPortsMax)
  const withIpv6 = portsOfSockets(reachable.filter(({ address }) => familyOf(address) === 6))
  return { ports, ipv4Only: ports.filter((port) => !withIpv6.includes(port)) }
}

/** The address at which the routing mesh reaches each of its published ports. */
function listMeshAddresses({ endpoint, networks }: Task): [port: number, address: string | undefined][] {
  const [address] = networks.find(({ network }) => network.spec.ingress)?.addresses[0]?.split('/') ?? []
  return (endpoint?.ports ?? [])
    .filter(({ protocol, publishMode }) => protocol === 'tcp' && publishMode === 'ingress')
    .map(({ targetPort }) => [targetPort, address])
}

/** The sockets of a container in the host's or another container's namespace are not its own. */
export function hasOwnNetwork({ HostConfig: config }: ContainerInspectResponse): boolean {
  return !/^(host$|none$|container:)/.test(config?.NetworkMode ?? '')
}

export function listPublishedTargets(task: Task): number[] {
  const published = (task.endpoint?.ports ?? []).filter(({ protocol }) => protocol === 'tcp')
  return [...published, ...listAwaitedSealedSites(task).ports].map(({ targetPort }) => targetPort)
}

function listExposed({ Config: config }: ContainerInspectResponse): number[] {
  return Object.keys(config?.ExposedPorts ?? {}).flatMap((key) =>
    /^\d+(\/tcp)?$/i.test(key) ? [parseInt(key, 10)] : [],
  )
}

/** The program has ended with code 0. That is a failure only if clients need its port. */
function concludeEnded(task: Task, awaited: AwaitedPort | undefined): undefined {
  // The earlier task of a server must not give way to it.
  const wasServer =
    task.hasDefaults && task.spec.restart?.condition === 'on-failure' && task.listenedBefore?.ports.length
  if (!awaited?.neededBy || (awaited.neededBy !== 'route' && mayEnd(task.spec) && !wasServer)) return undefined
  throw unavailable(`the program has ended before it listened on port ${awaited.port}`)
}
