import { kindOf } from '#base/errors.js'
import { httpNetworkName, internalLabel } from '#model/http/http-network.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import type { NetworkId } from '#model/ids.js'
import type { Network } from '#model/network.js'
import { isEncrypted, presentOptionsOf } from '#model/networks/encrypted-option.js'
import { nodeName, NodeState, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { isWithdrawn } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { Ipam } from './ipam.js'
import { isReady } from './vip.js'
import { httpNetwork } from '../http/rules/http-network.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import type { LoopDeps, StoreChange } from '../store/store-loop.js'

const nodeOwner = (id: string): string => `node:${id}`

/**
 * The allocator's part for the network of the HTTP proxies: creates it for the first route, gives each node an address
 * on it, and removes it when the last route is gone and its last task has ended.
 */
export class HttpNetworkKeeper {
  /** Whether `reconcile` has work. */
  isDue = false
  /** The ids of the services with routes. */
  private readonly routed = new Set<string>()
  /** The ids of the nodes that may need an address. */
  private readonly waiting = new Set<string>()
  private networkId: string | undefined

  /** Takes over the nodes' addresses from the store. `ipam` already has the networks. */
  constructor(
    private readonly deps: Pick<LoopDeps, 'clock' | 'ids' | 'log'>,
    private readonly ipam: Ipam,
    tx: ReadTx,
  ) {
    for (const service of tx.list('service')) if (hasRoutes(service)) this.routed.add(service.id)
    this.networkId = httpNetwork(tx)?.id
    this.isDue = this.routed.size > 0 || this.networkId !== undefined
    if (this.networkId !== undefined)
      for (const node of tx.list('node')) if (!this.claim(node)) this.waiting.add(node.id)
  }

  observe(change: StoreChange): void {
    if (change.table === 'service') {
      const before = this.routed.size
      if (change.action !== 'remove' && hasRoutes(change.object)) this.routed.add(change.object.id)
      else this.routed.delete(change.object.id)
      this.isDue ||= this.routed.size !== before
    } else if (change.table === 'network') this.isDue ||= change.object.spec.name === httpNetworkName
    else if (change.table === 'task') this.isDue ||= this.networkId !== undefined && this.routed.size === 0
    else if (change.table === 'node' && this.routed.size > 0) {
      if (change.action === 'remove') this.release(change.object)
      else if (change.object.httpAddress === undefined) {
        this.waiting.add(change.object.id)
        this.isDue = true
      }
    } else if (change.table === 'node' && change.action === 'remove') this.release(change.object)
  }

  /** Takes the next step, in which at most `budget` nodes change. */
  reconcile(tx: WriteTx, budget: number): void {
    if (!this.isDue) return
    this.isDue = false
    const network = httpNetwork(tx)
    if (!network) {
      if (this.routed.size > 0 && !tx.byName('network', httpNetworkName)) this.create(tx)
    } else if (this.routed.size === 0) this.removeIfUnused(tx, network, budget)
    else if (isReady(network)) this.allocateNodes(tx, network, budget)
  }

  /** It is encrypted unless the ingress network is plain and a node cannot encrypt, which its description tells. */
  private create(tx: WriteTx): void {
    const nodes = tx.list('node').filter(({ description }) => description !== undefined)
    if (nodes.length === 0) return
    const ingress = tx.ingressNetwork()
    const isPlain =
      ingress !== undefined &&
      !isEncrypted(presentOptionsOf(ingress)) &&
      nodes.some(({ status, description }) => status.state !== NodeState.down && description?.encryptionProblem)
    this.networkId = this.deps.ids.objectId()
    tx.create('network', newHttpNetwork(this.networkId as NetworkId, !isPlain))
    for (const { id } of nodes) this.waiting.add(id)
  }

  private allocateNodes(tx: WriteTx, network: Network, budget: number): void {
    let left = budget
    for (const id of this.waiting) {
      if (left-- === 0) return void (this.isDue = true)
      const node = tx.get('node', id)
      if (node?.description && !this.claim(node)) {
        const httpAddress = this.allocate(network, node)
        if (httpAddress === undefined) return
        tx.update('node', { ...node, httpAddress })
      }
      this.waiting.delete(id)
    }
  }

  /** Undefined if the network is full. The node keeps waiting until the next change of nodes or routes. */
  private allocate({ id }: Network, node: Node): string | undefined {
    try {
      return this.ipam.allocate(id, nodeOwner(node.id), this.deps.clock.monotonicMs())[0]?.split('/', 1)[0]
    } catch (err) {
      if (kindOf(err) !== 'exhausted') throw err
      this.deps.log.warn(`a node runs no HTTP proxy: network ${httpNetworkName} is full`, { node: nodeName(node), err })
      return undefined
    }
  }

  private removeIfUnused(tx: WriteTx, { id }: Network, budget: number): void {
    if (tx.tasksUsing('network', id).some((task) => task.status.state <= TaskState.running && !isWithdrawn(task)))
      return
    const holders = tx.list('node').filter(({ httpAddress }) => httpAddress !== undefined)
    for (const holder of holders.slice(0, budget)) {
      const { httpAddress: _, ...node } = holder
      this.release(holder)
      tx.update('node', node)
      // A route may come back before the network is gone.
      this.waiting.add(node.id)
    }
    if (holders.length > budget) return void (this.isDue = true)
    tx.remove('network', id)
    this.networkId = undefined
    this.waiting.clear()
  }

  /** Reserves the node's address. False if it has none, or one that is not valid on this network. */
  private claim({ id, httpAddress }: Node): boolean {
    if (httpAddress === undefined || this.networkId === undefined) return false
    try {
      this.ipam.claim(this.networkId, httpAddress, nodeOwner(id))
      return true
    } catch {
      return false
    }
  }

  private release({ id, httpAddress }: Node): void {
    if (httpAddress !== undefined && this.networkId !== undefined)
      this.ipam.release(this.networkId, httpAddress, nodeOwner(id), this.deps.clock.monotonicMs())
  }
}

/** The network for a task of the service, if it needs it. Throws while it is not there, without a text if it will be. */
export function httpNetworkFor(tx: ReadTx, service: Service): Network | undefined {
  if (!hasRoutes(service)) return undefined
  const network = httpNetwork(tx)
  if (network && network.meta.version >= 0) return network
  const isTaken = !network && tx.byName('network', httpNetworkName)
  throw new Error(
    isTaken ? `HTTP routes need the name ${httpNetworkName} for their own network: remove that network` : '',
  )
}

function hasRoutes({ spec }: Service): boolean {
  return httpRoutesOf(spec.labels).length > 0
}

/** It is internal, so that it gives no task a default route. */
function newHttpNetwork(id: NetworkId, encrypts: boolean): Omit<Network, 'meta'> {
  return {
    id,
    spec: {
      name: httpNetworkName,
      labels: { [internalLabel]: 'true' },
      driver: { name: 'overlay', options: { encrypted: String(encrypts) } },
      ipv6Enabled: false,
      internal: true,
      attachable: false,
      ingress: false,
      scope: 'swarm',
      configFrom: '',
    },
    pendingDelete: false,
  }
}
