import type { Logger } from '#base/log.js'
import { ipamPluginOf } from '#model/network.js'
import { NodeState } from '#model/node.js'
import type { Service, SlotAddresses } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { TaskState } from '#model/task-state.js'
import { hasSlotAddress, isPlaced, isWanted, taskName, type NetworkAttachment, type Task } from '#model/task.js'
import { memberKeyOf } from '../orchestrator/rules/members.js'
import { othersInSlot } from '../orchestrator/rules/slot-tasks.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import type { Allocations } from './allocations.js'
import { findNetwork } from './network-lookup.js'
import { attachmentConfigs } from './vip.js'

/**
 * Lets the slots of a cluster keep their addresses, for software that stores them, such as Redis Cluster. The service
 * records them, and each new task of the slot gets them at once, so that it can be prepared while the old one runs. It
 * starts when the old one has ended. If that cannot be known, because its node is down, a task on another node gets
 * addresses of its own, and a later task gets the slot's again.
 */
export class SlotKeeper {
  constructor(private readonly state: Allocations) {}

  /** Frees the addresses that a service needs no more. Returns its tasks whose addresses their slots have yet to keep. */
  reconcileService(tx: WriteTx, id: string, nowMs: number): Task[] {
    const service = tx.get('service', id)
    if (!service) return []
    const networkIds = keptNetworks(tx, service)
    this.release(tx, service, ({ networkId }) => !networkIds.includes(networkId), nowMs)
    if (networkIds.length === 0) return []
    return tx.tasksByService(id).filter((task) => findUnkept(service, task, networkIds).length > 0)
  }

  /** Lets the slot of this task keep the addresses that one of its tasks has, where it keeps none yet. */
  reconcileSlot(tx: WriteTx, taskId: string, nowMs: number): void {
    const task = tx.get('task', taskId)
    const service = task && tx.get('service', task.serviceId)
    if (!service) return
    const networkIds = keptNetworks(tx, service)
    if (networkIds.length === 0) return
    // In the middle of an update, the newest task is the one that stays.
    const [newest] = [task, ...othersInSlot(tx, task)]
      .filter((one) => findUnkept(service, one, networkIds).length > 0)
      .sort((a, b) => b.meta.createdAtMs - a.meta.createdAtMs)
    if (newest) this.keep(tx, service, newest, findUnkept(service, newest, networkIds), nowMs)
  }

  /** The task's networks with addresses of its own in place of its slot's. Throws if there are none. */
  replaceAddresses({ id, networks }: Task, nowMs: number): NetworkAttachment[] {
    const shared = networks.filter(({ isSlotAddress }) => isSlotAddress)
    const wanted = shared.map(({ isSlotAddress: _, ...attachment }) => attachment)
    const own = this.state.attach(id, wanted, [], nowMs)
    this.state.detach(id, shared, nowMs)
    return networks.map((one) => own[shared.indexOf(one)] ?? one)
  }

  /** Frees the addresses of slots without a task, as after scaling down, on the networks that are full. */
  releaseSpare(tx: WriteTx, nowMs: number, log: Logger): void {
    for (const networkId of this.state.full) {
      for (const service of tx.servicesUsing('network', networkId).filter(({ slotAddresses }) => slotAddresses)) {
        const tasks = tx.tasksByService(service.id)
        const used = new Set(tasks.filter((task) => isWanted(task) || isPlaced(task)).map(memberKeyOf))
        const isSpare = (one: SlotAddresses): boolean => one.networkId === networkId && !used.has(one.slot)
        for (const { slot } of this.release(tx, service, isSpare, nowMs))
          log.warn('a slot without a task loses its address, because the subnet is full', {
            service: service.spec.name,
            slot,
          })
      }
    }
    this.state.full.clear()
  }

  private keep(tx: WriteTx, service: Service, task: Task, attachments: NetworkAttachment[], nowMs: number): void {
    for (const attachment of attachments) this.state.keepForSlot(task, attachment, nowMs)
    const added = attachments.map(({ network, addresses }) => ({
      slot: memberKeyOf(task),
      networkId: network.id,
      addresses,
    }))
    tx.update('service', { ...service, slotAddresses: { kept: [...(service.slotAddresses?.kept ?? []), ...added] } })
    const networks = task.networks.map((one) => (attachments.includes(one) ? { ...one, isSlotAddress: true } : one))
    tx.update('task', { ...task, networks })
  }

  /** Returns what it has released. */
  private release(
    tx: WriteTx,
    service: Service,
    isMeant: (one: SlotAddresses) => boolean,
    nowMs: number,
  ): SlotAddresses[] {
    const released = service.slotAddresses?.kept.filter(isMeant) ?? []
    if (released.length === 0) return []
    const { slotAddresses, ...rest } = service
    const kept = slotAddresses?.kept.filter((one) => !isMeant(one)) ?? []
    this.state.releaseSlots(service.id, released, nowMs)
    tx.update('service', kept.length > 0 ? { ...rest, slotAddresses: { kept } } : rest)
    return released
  }
}

/** The addresses that the task's slot keeps on a network. `fixed` are those that its spec asks for, which come first. */
export function keptAddressesOf(
  service: Service | undefined,
  task: Pick<Task, 'slot' | 'nodeId'>,
  networkId: string,
  fixed: readonly string[] = [],
): string[] | undefined {
  if (fixed.length > 0) return undefined
  return service?.slotAddresses?.kept.find((one) => one.slot === memberKeyOf(task) && one.networkId === networkId)
    ?.addresses
}

/**
 * Throws if a new task would start at once with its slot's addresses, while another task may use them. A task that is only
 * to be prepared may have them, because the orchestrator starts it after its predecessor.
 */
export function checkAddressesAreFree(tx: ReadTx, task: Task): void {
  if (task.desiredState !== TaskState.running) return
  const user = othersInSlot(tx, task).find((other) => hasSlotAddress(other) && mayUseAddress(tx, other))
  if (user) throw new Error(`waiting for task ${taskName(user)} to stop, which still has the address of its slot`)
}

function mayUseAddress(tx: ReadTx, task: Task): boolean {
  if (task.desiredState === TaskState.running) return task.status.state <= TaskState.running
  const node = isPlaced(task) && !isWanted(task) ? tx.get('node', task.nodeId) : undefined
  return node !== undefined && (node.status.state !== NodeState.down || isFenced(task))
}

/** The networks on which the service's slots keep addresses: not those with a fixed address or an IPAM plugin. */
function keptNetworks(tx: ReadTx, service: Service): string[] {
  if (!clusterOf(service.spec)) return []
  return attachmentConfigs(service.spec.task, service).flatMap(({ target, addresses }) => {
    const network = addresses.length === 0 ? findNetwork(tx, target) : undefined
    return network && ipamPluginOf(network.spec) === undefined ? [network.id] : []
  })
}

/** The attachments of a task that is to stay, on those of the networks on which its slot keeps no address yet. */
function findUnkept(service: Service, task: Task, networkIds: readonly string[]): NetworkAttachment[] {
  if (!isWanted(task) || task.status.state > TaskState.running) return []
  return task.networks.filter(
    ({ network: { id }, addresses }) =>
      addresses.length > 0 && networkIds.includes(id) && !keptAddressesOf(service, task, id),
  )
}
