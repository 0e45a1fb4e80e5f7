import { connect } from 'node:net'
import { hostname } from 'node:os'
import { askPort } from '#agent/network/ask-port.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import { requestFor } from '#model/monitoring/site-requests.js'
import { sessionPorts } from '#model/networks/known-ports.js'
import { proxyProtocolLabelPrefix } from '#model/networks/network-table.js'
import { admitsClient, isOpenAt, portName } from '#model/networks/port-access.js'
import type { PortConfig, Service } from '#model/service.js'
import { maySleep } from '#model/services/sleep.js'
import { findPortHistory } from './unused-ports.js'
import { failsAtHost, judgeReply, type Verdict } from './verdicts.js'
import { groupPorts } from './port-kinds.js'
import {
  askTasks,
  describeService,
  findBadReplica,
  hasExpectedErrors,
  judgeWithoutTasks,
  type ServiceCheckDeps,
  type SiteCheck,
} from './site-check.js'

export interface PortCheckDeps extends ServiceCheckDeps {
  /** The ports that this node cannot open, by `portName`. */
  refusedPorts: readonly string[]
}

const loopback = '127.0.0.1'

export function listPortChecks(deps: PortCheckDeps, service: Service): SiteCheck[] {
  return groupPorts(listPorts(deps, service)).map(({ port, Address, verdict }) => ({
    site: { Kind: 'port', Address, ...describeService(service) },
    history: findPortHistory(deps.view, service, port.targetPort, Address),
    run: () => judgeWithoutTasks(deps.view, service) ?? verdict ?? checkPort(deps, service, port),
  }))
}

/** A port in host mode without a number has one only in the status of a task. */
function listPorts({ view }: PortCheckDeps, { id, endpoint }: Service): PortConfig[] {
  return (endpoint?.ports ?? []).map((port) => {
    if (port.publishedPort !== 0) return port
    const chosen = view.tasksByService(id).flatMap(({ status }) => status.ports)
    return chosen.findLast((one) => one.targetPort === port.targetPort && one.protocol === port.protocol) ?? port
  })
}

/** Takes the routing mesh where this host is a client like any other, and otherwise asks the tasks. */
async function checkPort(deps: PortCheckDeps, service: Service, port: PortConfig): Promise<Verdict> {
  const { publishMode, publishedPort, targetPort, access } = port
  const { labels } = service.spec
  // The connection would reach the program that has taken the port.
  if (deps.refusedPorts.includes(portName(port))) return failsAtHost(`${hostname()} cannot open the port`)
  if (`${proxyProtocolLabelPrefix}${publishedPort}` in labels) return askTasks(deps, service, { port: targetPort })
  const isRouted = httpRoutesOf(labels).some((route) => route.port === targetPort && !route.usesHttp2 && !route.usesTls)
  const request = requestFor(port, isRouted)
  const isInMesh = publishMode === 'ingress' && isOpenAt(access, loopback) && admitsClient(access, loopback)
  const query = { port: targetPort, request }
  if (!isInMesh || maySleep(service.spec) || sessionPorts.has(targetPort)) return askTasks(deps, service, query)
  const [reply, ofReplica] = await Promise.all([
    askPort(
      deps,
      () => connect(publishedPort, loopback),
      request,
      () => true,
    ),
    findBadReplica(deps, service, query),
  ])
  return ofReplica ?? judgeReply(reply, hasExpectedErrors(labels))
}
