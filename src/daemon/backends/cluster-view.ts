import { hostname } from 'node:os'
import type { Clock } from '#base/clock.js'
import { must } from '#base/assert.js'
import { kindOf } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import type { Control } from '#model/control.js'
import type { NetworkPeer, NetworkRows } from '#model/networks/network-table.js'
import { ask } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service } from '#model/service.js'
import type { ServiceTrace, TraceRequest } from '#model/networks/service-trace.js'
import type { Engine } from '#engine/containers/engine.js'
import { ClusterTables, type ClusterNetwork } from '#agent/network/tables/cluster-tables.js'
import { traceService } from '#agent/network/trace/trace.js'
import { isOpenProblem, type Problem } from '#model/monitoring/problem.js'
import type { NetworkController } from '#engine/network/controller.js'
import { endpointsOf, peerOf, servicesOf } from '#manager/dispatcher/network-rows.js'
import { addressPrefix } from '#model/networks/port-access.js'

export interface ClusterViewDeps {
  controller: NetworkController
  tables: ClusterTables
  engine: Engine
  /** Undefined on workers. */
  control: () => Control | undefined
  /** Throws Docker's error on workers. */
  needControl: () => Control
  /** The swarm's problems. Empty on workers. */
  listProblems: () => readonly Problem[]
  clock: Clock
  rng: Rng
}

/**
 * The members of cluster networks. This node knows the members of its own networks, and a manager can be asked about
 * others.
 */
export class ClusterView {
  constructor(private readonly deps: ClusterViewDeps) {}

  /** Undefined if neither this node nor, if asked, a manager knows. */
  async rows(networkId: string, asksManager: boolean): Promise<NetworkRows | undefined> {
    const { networks, peers } = this.deps.tables
    const table = networks.get(networkId)
    if (table) return rowsOf(table, peers)
    const control = asksManager ? this.deps.control() : undefined
    if (!control) return undefined
    const fetched = await fetchTables(control, [networkId])
    return rowsOf(must(fetched.networks.get(networkId), 'a network that was fetched has a table'), fetched.peers)
  }

  /** The problems of a network on this node, in sentences. */
  troublesOf(networkId: string): string[] {
    return this.deps.tables.troublesOf(networkId)
  }

  /** Throws like `traceService`, and `notFound` for an unknown container. */
  async trace(request: TraceRequest): Promise<ServiceTrace> {
    const { controller, tables, engine, clock, rng } = this.deps
    const container = request.container === undefined ? undefined : engine.find(request.container)
    const networks = new Map<string, ClusterNetwork>(tables.networks)
    const peers = new Map<string, NetworkPeer>(tables.peers)
    const service = await this.addForeign(request.service, networks, peers)
    const from = container && { id: container.id, name: container.name }
    if (service && ![...networks.values()].some(({ services }) => services.has(service.id)))
      return this.offNetworks(service, from)
    const troublesOf = (networkId: string): string[] => this.troublesOf(networkId)
    const refusedPorts = tables.refusedPorts()
    const deps = { controller, networks, peers, troublesOf, refusedPorts, hostname: hostname(), clock, rng }
    const trace = await traceService(deps, request, from)
    return { ...trace, Problems: [...trace.Problems, ...this.listPortsTakenElsewhere(trace)] }
  }

  /** Traces from another node, which needs a manager. Throws `unavailable` if that node is not connected. */
  async traceFrom(node: string, request: TraceRequest): Promise<ServiceTrace> {
    const control = this.deps.needControl()
    return ask({ askNode: control.askNode, clock: this.deps.clock }, node, questions.trace, request)
  }

  /** The id of such a problem ends with the port. */
  private listPortsTakenElsewhere({ From, Ports }: ServiceTrace): string[] {
    return this.deps
      .listProblems()
      .filter((problem) => problem.code === 'port-taken' && isOpenProblem(problem) && problem.nodeId !== From.NodeID)
      .filter(({ id }) =>
        Ports.some(({ Address, PublishedPort, Protocol }) =>
          id.endsWith(`/${addressPrefix(Address)}${PublishedPort}/${Protocol}`),
        ),
      )
      .map(({ message }) => message)
  }

  /** On a manager: the service's networks that this node is not on. */
  private async addForeign(
    ref: string,
    networks: Map<string, ClusterNetwork>,
    peers: Map<string, NetworkPeer>,
  ): Promise<Service | undefined> {
    const control = this.deps.control()
    if (!control) return undefined
    try {
      const service = await control.getService(ref)
      const { spec, endpoint } = service
      const ids = new Set([
        ...spec.task.networks.map(({ target }) => target),
        ...(endpoint?.virtualIps ?? []).map(({ networkId }) => networkId),
      ])
      const fetched = await fetchTables(
        control,
        [...ids].filter((id) => !networks.has(id)),
      )
      for (const [id, table] of fetched.networks) {
        if (!table.network.driverState) continue
        networks.set(id, table)
        for (const peer of rowsOf(table, fetched.peers).peers) peers.set(peer.nodeId, peer)
      }
      return service
    } catch (thrown) {
      // Use this node's own knowledge, for an alias or without a leader.
      if (kindOf(thrown) !== 'notFound' && kindOf(thrown) !== 'unavailable') throw thrown
      return undefined
    }
  }

  /** A service whose tasks only use the networks of their hosts, which the swarm does not manage. */
  private offNetworks({ id, spec }: Service, from: { id: string; name: string } | undefined): ServiceTrace {
    const { dataPath } = this.deps.controller
    return {
      Service: { ID: id, Name: spec.name, EndpointMode: spec.endpoint?.mode ?? 'vip' },
      From: {
        NodeID: dataPath?.nodeId ?? '',
        Hostname: hostname(),
        DataPathAddress: dataPath?.address ?? '',
        ...(from && { ContainerID: from.id, ContainerName: from.name }),
      },
      Networks: [],
      Ports: [],
      Problems: [],
    }
  }
}

function rowsOf(
  { services, endpoints, network }: ClusterNetwork,
  peers: ReadonlyMap<string, NetworkPeer>,
): NetworkRows {
  const on = new Set([...endpoints.values()].map(({ nodeId }) => nodeId as string))
  return {
    services: [...services.values()],
    endpoints: [...endpoints.values()],
    // Every node is on the ingress network.
    peers: [...peers.values()].filter(({ nodeId }) => network.spec.ingress || on.has(nodeId)),
  }
}

/**
 * The tables that nodes on these networks (by id) would get. Rejects like the control API, with `notFound` for an
 * unknown network.
 */
async function fetchTables(control: Control, networkIds: readonly string[]): Promise<ClusterTables> {
  const tables = new ClusterTables()
  if (networkIds.length === 0) return tables
  const [nodes, services, networks, tasks] = await Promise.all([
    control.listNodes(),
    control.listServices(),
    Promise.all(networkIds.map((id) => control.getNetwork(id))),
    Promise.all(networkIds.map((networkId) => control.listTasks({ networkId }))),
  ])
  const peers = new Map(nodes.map((node) => [node.id as string, peerOf(node)]))
  // A task on several of the networks is in the list of each.
  const endpoints = [...new Map(tasks.flat().map((task) => [task.id, task])).values()].flatMap((task) =>
    endpointsOf(task, peers.get(task.nodeId)?.address ?? ''),
  )
  tables.apply('complete', [
    ...[...peers.values()].map((peer) => ({ action: 'update' as const, peer })),
    ...networks.map((network) => ({ action: 'update' as const, network })),
    ...services.flatMap(servicesOf).map((service) => ({ action: 'update' as const, service })),
    ...endpoints.map((endpoint) => ({ action: 'update' as const, endpoint })),
  ])
  return tables
}
