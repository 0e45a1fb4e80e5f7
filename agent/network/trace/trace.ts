import type { Clock } from '#base/clock.js'
import { conflict, notFound } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import { presentOptionsOf, sendsEncrypted } from '#model/networks/encrypted-option.js'
import type { NetworkEndpoint, NetworkPeer, NetworkService } from '#model/networks/network-table.js'
import type {
  ServiceTrace,
  TracedBackend,
  TracedCheck,
  TracedNetwork,
  TracedPort,
  TraceRequest,
} from '#model/networks/service-trace.js'
import { inNetns } from '#engine/kernel/netns.js'
import type { NetworkController } from '#engine/network/controller.js'
import { clusterScope } from '../tables/cluster-scope.js'
import { vniOption } from '#model/network.js'
import { preferReachable, type ClusterNetwork, type RefusedPort } from '../tables/cluster-tables.js'
import { askName, checkPort, type AskedPort, type Within } from './trace-checks.js'
import { hostAddressesOf } from '#engine/network/host-addresses.js'
import { portName } from '#model/networks/port-access.js'
import { chooseAddress } from './private-address.js'

export interface TraceDeps {
  controller: NetworkController
  /** The networks to search, by id: this node's, and on a manager all others too. */
  networks: ReadonlyMap<string, ClusterNetwork>
  peers: ReadonlyMap<string, NetworkPeer>
  /** The problems of a network on this node, in sentences. */
  troublesOf: (networkId: string) => string[]
  refusedPorts?: readonly RefusedPort[]
  hostname: string
  clock: Clock
  rng: Rng
}

/** The container whose view is traced. */
interface TraceOrigin {
  containerId: string
  name: string
  /** False if the trace has picked it. */
  isRequested: boolean
  within: Within
}

/** The most connections at a time, and the most tasks of a service that are checked. */
const checksAtOnce = 20
const backendsCheckedMax = 200

/**
 * Checks each step on the way from a container to a service: names, virtual IPs, tasks and published ports. The time is
 * limited by the number of tasks: 2 s for every twenty that do not answer.
 * Throws `notFound` if none of the networks has the service, and `conflict` if the container does not run.
 */
export async function traceService(
  deps: TraceDeps,
  request: TraceRequest,
  container: { id: string; name: string } | undefined,
): Promise<ServiceTrace> {
  const { controller, hostname } = deps
  const found = servicesNamed(deps, request.service)
  // The row on the network of the HTTP proxies has no ports.
  const first = found.find(({ service }) => !service.http) ?? found[0]
  if (!first)
    throw notFound(
      `service ${request.service} not found on the networks that node ${hostname} knows of: ask a manager, or a node with containers on its networks`,
    )
  const overlays = found.filter(
    ({ table: { network }, service }) =>
      !network.spec.ingress &&
      !service.http &&
      (request.network === undefined || network.spec.name === request.network || network.id === request.network),
  )
  if (request.network !== undefined && overlays.length === 0)
    throw notFound(`service ${first.service.name} is not on network ${request.network}`)
  const problems = [...new Set(found.flatMap(({ table }) => deps.troublesOf(table.network.id)))].map(
    (text) => `on node ${hostname}: ${text}; it is tried again`,
  )
  const vantageOf = originFinder(deps, container)
  if (container && overlays.length > 0 && !overlays.some(({ table }) => vantageOf(table.network.id))) {
    const names = overlays.map(({ table }) => table.network.spec.name).join(', ')
    problems.push(
      `container ${container.name} is on none of the networks of ${first.service.name} (${names}): connect it with "skep network connect"`,
    )
  }
  const networks: TracedNetwork[] = []
  const wanted = new Set(overlays.flatMap(({ table, service }) => expectedAddresses(table, service)))
  for (const { table, service } of overlays)
    networks.push(await traceNetwork(deps, table, service, vantageOf(table.network.id), wanted, problems))
  const ports = await tracePorts(deps, first.service, problems)
  const seenFrom = container ?? networks.map(({ ID }) => vantageOf(ID)).find((one) => one !== undefined)
  const seen = seenFrom && ('containerId' in seenFrom ? { id: seenFrom.containerId, name: seenFrom.name } : seenFrom)
  const { dataPath } = controller
  return {
    Service: { ID: first.service.serviceId, Name: first.service.name, EndpointMode: first.service.mode },
    From: {
      NodeID: dataPath?.nodeId ?? '',
      Hostname: hostname,
      DataPathAddress: dataPath?.address ?? '',
      ...(seen && { ContainerID: seen.id, ContainerName: seen.name }),
    },
    Networks: networks,
    Ports: ports,
    Problems: problems,
  }
}

function servicesNamed({ networks }: TraceDeps, ref: string): { table: ClusterNetwork; service: NetworkService }[] {
  const all = [...networks.values()].flatMap((table) =>
    [...table.services.values()].map((service) => ({ table, service })),
  )
  const name = ref.toLowerCase()
  for (const fits of [
    (one: NetworkService) => one.serviceId === ref,
    (one: NetworkService) => one.name.toLowerCase() === name,
    (one: NetworkService) => one.aliases.some((alias) => alias.toLowerCase() === name),
    (one: NetworkService) => ref !== '' && one.serviceId.startsWith(ref),
  ]) {
    const id = all.find(({ service }) => fits(service))?.service.serviceId
    if (id !== undefined) return all.filter(({ service }) => service.serviceId === id)
  }
  return []
}

/** The requested container if it is on the network, else any of this node's. */
function originFinder(
  { controller }: TraceDeps,
  container: { id: string; name: string } | undefined,
): (networkId: string) => TraceOrigin | undefined {
  const origin = (id: string, name: string): TraceOrigin | undefined => {
    const path = controller.sandbox(id)?.path
    if (path === undefined) {
      if (container) throw conflict(`container ${name} is not running: start it to look from it`)
      return undefined
    }
    return { containerId: id, name, isRequested: container !== undefined, within: (act) => inNetns(path, act) }
  }
  return (networkId) => {
    if (container)
      return controller.endpointsOf(container.id).some((one) => one.networkId === networkId)
        ? origin(container.id, container.name)
        : undefined
    if (!controller.networks.get(networkId)) return undefined
    const [any] = Object.entries(controller.inspect(networkId).containers)
    return any && origin(any[0], any[1].name)
  }
}

async function traceNetwork(
  deps: TraceDeps,
  table: ClusterNetwork,
  service: NetworkService,
  origin: TraceOrigin | undefined,
  wanted: ReadonlySet<string>,
  problems: string[],
): Promise<TracedNetwork> {
  const { network } = table
  const on = `on network ${network.spec.name}`
  const encrypted = sendsEncrypted(presentOptionsOf(network))
  const virtualIps = [service.virtualIp, service.virtualIpv6].filter((one) => one !== '')
  const backends = backendsOf(deps, table, service, encrypted)
  const asked = portsOf(service)

  for (const id of new Set(
    backends.filter(({ NodeID, Serving }) => Serving && table.lost.has(NodeID)).map(({ NodeID }) => NodeID),
  )) {
    const { hostname = id, address = '' } = deps.peers.get(id) ?? {}
    problems.push(
      `node ${hostname} does not answer on the data path (${address}): new flows are led to tasks elsewhere while there are some`,
    )
  }
  const names = await resolveNames(deps, table, service, origin)
  for (const { Name, Type, Addresses, Error: error } of names) {
    const missing = Type === 'A' && backends.some(({ Serving }) => Serving) && Addresses.length === 0
    if (error !== undefined || missing)
      problems.push(`${Name} does not resolve ${on}: ${error ?? 'there is no address'}`)
    // A picked container may be of another stack, in which the short name rightly means that stack's own service.
    const isJudged = origin?.isRequested || service.stack === undefined || !service.aliases.includes(Name)
    const stranger = origin && isJudged ? Addresses.find((address) => !wanted.has(address)) : undefined
    if (stranger !== undefined)
      problems.push(`${Name} resolves to ${stranger} ${on}, which is not an address of the service`)
  }
  if (!backends.some(({ Serving }) => Serving)) problems.push(`no task of ${service.name} serves ${on}`)

  const checkAll = async (addresses: readonly string[], what: string): Promise<TracedCheck[]> => {
    const pairs = addresses.flatMap((address) => asked.map((port) => ({ address, port })))
    if (!origin)
      return pairs.map(({ address, port: { port, protocol } }) => ({
        Address: address,
        Port: port,
        Protocol: protocol,
        Result: 'skipped',
        Reason: 'no container of this node is on the network',
      }))
    const checks = await mapInBatches(pairs, ({ address, port }) => checkPort(origin.within, address, port, deps.clock))
    for (const { Result, Reason, Address, Port, Protocol } of checks) {
      if (Result === 'fails')
        problems.push(
          `${what} does not answer at ${Address}${Port === 0 ? '' : ` port ${Port}${Protocol === 'tcp' ? '' : `/${Protocol}`}`} ${on}: ${Reason ?? ''}`,
        )
    }
    return checks
  }
  const serving = backends.filter(({ Serving }) => Serving)
  // A virtual IP without a task refuses every connection, which is already reported.
  const vipChecks =
    serving.length > 0
      ? await checkAll(
          virtualIps.filter(
            (one) =>
              service.virtualIpv6 !== one ||
              serving.some(({ Addresses }) => Addresses.some((address) => address.includes(':'))),
          ),
          `the virtual IP of ${service.name}`,
        )
      : []
  const checked = serving.slice(0, backendsCheckedMax)
  await mapInBatches(checked, async (backend) => {
    backend.Checks = await checkAll(
      backend.Addresses,
      `${backend.Name} (on ${backend.Hostname}, ${backend.Path.Kind}${backend.Local ? '' : ` by ${backend.Path.DataPathAddress}`})`,
    )
  })
  return {
    ID: network.id,
    Name: network.spec.name,
    Encrypted: encrypted,
    VirtualIPs: virtualIps,
    Names: names,
    VirtualIPChecks: vipChecks,
    Backends: backends,
  }
}

function backendsOf(
  { controller, peers }: TraceDeps,
  table: ClusterNetwork,
  service: NetworkService,
  encrypted: boolean,
): TracedBackend[] {
  const own = controller.dataPath?.nodeId ?? ''
  const vni = Number(table.network.driverState?.options[vniOption] ?? 0)
  const endpoints = [...(table.byService.get(service.serviceId) ?? [])].sort((a, b) =>
    a.taskName < b.taskName ? -1 : 1,
  )
  const serving = endpoints.filter((one) => one.serving)
  const onOwnNode = service.preferLocal ? serving.filter(({ nodeId }) => nodeId === own) : []
  const chosen = new Set<NetworkEndpoint>(onOwnNode.length > 0 ? onOwnNode : preferReachable(serving, table.lost))
  return endpoints.map((endpoint) => {
    const local = endpoint.nodeId === own
    const port = encrypted ? peers.get(endpoint.nodeId)?.encryption?.keys.at(-1)?.port : controller.dataPath?.port
    return {
      TaskID: endpoint.taskId,
      Name: endpoint.taskName,
      Addresses: endpoint.addresses,
      NodeID: endpoint.nodeId,
      Hostname: peers.get(endpoint.nodeId)?.hostname ?? endpoint.nodeId,
      Local: local,
      Serving: endpoint.serving,
      Share: chosen.has(endpoint) ? Math.round(1000 / chosen.size) / 1000 : 0,
      Path: {
        Kind: local ? 'local' : encrypted ? 'vxlan over wireguard' : 'vxlan',
        DataPathAddress: endpoint.nodeAddress,
        Port: local ? 0 : (port ?? 0),
        VNI: vni,
      },
      Checks: [],
    }
  })
}

/** The ports of its tasks, or the address itself if there is none. */
function portsOf({ ports }: NetworkService): AskedPort[] {
  const asked = new Map(
    ports.map(({ protocol, targetPort }): [string, AskedPort] => [
      `${targetPort}/${protocol}`,
      { protocol, port: targetPort },
    ]),
  )
  const isCheckable = ports.some(({ protocol }) => protocol !== 'sctp')
  return [...(isCheckable ? [] : [{ protocol: 'tcp', port: 0 }]), ...asked.values()]
}

/** Uses the container's own name server. Without a container, the answer that one would get. */
async function resolveNames(
  { clock, rng }: TraceDeps,
  table: ClusterNetwork,
  service: NetworkService,
  origin: TraceOrigin | undefined,
): Promise<TracedNetwork['Names']> {
  const scope = clusterScope(table)
  const types: ('A' | 'AAAA')[] = table.network.spec.ipv6Enabled ? ['A', 'AAAA'] : ['A']
  const questions = [service.name, `tasks.${service.name}`, ...service.aliases].flatMap((name) =>
    types.map((type) => ({ name, type })),
  )
  return mapInBatches(questions, async ({ name, type }) => {
    if (!origin) {
      const addresses = (scope.lookup(name.toLowerCase())?.addresses ?? []).filter(
        (one) => one.includes(':') === (type === 'AAAA'),
      )
      return { Name: name, Type: type, Addresses: addresses }
    }
    const { addresses, error } = await askName(origin.within, name, type, rng.below(0x1_0000), clock)
    return { Name: name, Type: type, Addresses: addresses.sort(), ...(error !== undefined && { Error: error }) }
  })
}

/** All addresses that the service's names may have on a network. */
function expectedAddresses(table: ClusterNetwork, service: NetworkService): string[] {
  const tasks = [...(table.byService.get(service.serviceId) ?? [])].flatMap(({ addresses }) => addresses)
  const kept = service.names?.slots.flatMap(({ addresses }) => addresses) ?? []
  return [service.virtualIp, service.virtualIpv6, ...tasks, ...kept].filter((one) => one !== '')
}

async function tracePorts(
  { controller, clock, refusedPorts }: TraceDeps,
  service: NetworkService,
  problems: string[],
): Promise<TracedPort[]> {
  const own = controller.kernel.localAddress(controller.dataPath?.address ?? '')
  const published = service.ports.filter(({ publishedPort }) => publishedPort > 0)
  const addresses = published.some(({ access }) => access) ? hostAddressesOf(controller.kernel) : undefined
  return mapInBatches(published, async (one) => {
    const { protocol, publishedPort, targetPort, publishMode, access } = one
    const { address, obstacle } = chooseAddress(access, own, addresses)
    const skippedCheck = (reason: string): TracedCheck => ({
      Address: address,
      Port: publishedPort,
      Protocol: protocol,
      Result: 'skipped',
      Reason: reason,
    })
    const refused = refusedPorts?.find(({ port }) => port === portName(one))
    let check: TracedCheck
    if (publishMode !== 'ingress') check = skippedCheck('published by the nodes of its tasks alone')
    // An answer would come from the other program.
    else if (refused) check = { ...skippedCheck(refused.reason), Result: 'fails' }
    else if (obstacle !== undefined) check = skippedCheck(obstacle)
    else check = await checkPort((act) => controller.kernel.run(act), address, { protocol, port: publishedPort }, clock)
    if (check.Result === 'fails')
      problems.push(
        `published port ${portName(one)} does not ${refused ? 'lead to the service' : 'answer'} on this node (${address}): ${check.Reason ?? ''}`,
      )
    return {
      ...(access?.address && { Address: access.address }),
      Protocol: protocol,
      PublishedPort: publishedPort,
      TargetPort: targetPort,
      PublishMode: publishMode,
      Check: check,
    }
  })
}

/** Runs a few at a time and keeps the order. */
async function mapInBatches<T, R>(items: readonly T[], act: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = []
  for (let at = 0; at < items.length; at += checksAtOnce)
    results.push(...(await Promise.all(items.slice(at, at + checksAtOnce).map(act))))
  return results
}
