import { must } from '#base/assert.js'
import { conflict, invalid, StatusError } from '#base/errors.js'
import { unknownActor, type Actor } from '#model/access/actor.js'
import { isHttpNetwork } from '#model/http/http-network.js'
import type { NetworkId } from '#model/ids.js'
import { isPredefinedNetwork, nodeLocalDrivers, type Network, type NetworkSpec } from '#model/network.js'
import { withDefaultEncryption } from '#model/networks/encrypted-option.js'
import { PublishMode } from '#model/service.js'
import { taskName, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { mention } from '#model/access/mention.js'
import { checkNetworkAccess, withDeployersStack } from '../specs/access/objects.js'
import { resolveOwn } from '../specs/access/refusal.js'
import { updateAndRecord } from '../stacks/record.js'
import { originOf } from '../stacks/rules/file-objects.js'
import { checkFileStep } from '../stacks/steering.js'
import { resolveNetwork } from '../store/resolve.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import type { ControlDeps } from './deps.js'
import {
  checkDriver,
  checkHostNetworks,
  checkIpamDriver,
  checkNodeAddresses,
  checkSubnets,
  checkVni,
  validateNetwork,
} from './network-validate.js'
import { withNetworkSeal } from '../specs/sealed.js'

/** The control API's methods for networks. */
export class NetworkControl {
  constructor(private readonly deps: ControlDeps) {}

  list(): Network[] {
    return this.deps.store
      .view()
      .list('network')
      .filter((network) => !network.pendingDelete)
  }

  get(ref: string): Network {
    return resolveNetwork(this.deps.store.view(), ref)
  }

  create(spec: NetworkSpec, actor: Actor = unknownActor, isFromFile?: boolean): Promise<Network> {
    const id = this.deps.ids.objectId()
    return this.deps.store.update((tx) => {
      const network = createNetwork(tx, id, withDeployersStack(tx, actor, spec), actor, isFromFile)
      if (isFromFile) checkFileStep(tx, network.spec, actor)
      return network
    })
  }

  remove(ref: string, actor: Actor = unknownActor): Promise<void> {
    return updateAndRecord(this.deps, actor, (tx) => removeNetwork(tx, resolveOwn(tx, actor, 'network', ref).id))
  }
}

/** A refusal throws before anything is written. */
export function createNetwork(
  tx: WriteTx,
  id: string,
  given: NetworkSpec,
  actor: Actor,
  isFromFile?: boolean,
): Network {
  const spec = withDefaultEncryption(withNetworkSeal(tx, given, actor))
  checkNetworkAccess(tx, actor, spec)
  validateNetwork(spec)
  if (tx.byName('network', spec.name)) throw conflict(`network with name ${spec.name} already exists`)
  const ingress = spec.ingress && tx.ingressNetwork()
  if (ingress) throw conflict(`ingress network (${ingress.spec.name}) is already present`)
  checkSubnets(spec, tx)
  checkVni(spec, tx)
  checkDriver(spec, tx)
  checkIpamDriver(spec, tx)
  // The subnet of a macvlan network, for example, is meant to be the one that the hosts are on.
  if (!nodeLocalDrivers.includes(spec.driver.name)) {
    checkNodeAddresses(spec, tx)
    checkHostNetworks(spec, tx)
  }
  tx.actor = actor
  tx.create('network', { id: id as NetworkId, spec, pendingDelete: false, ...originOf(spec, isFromFile) })
  return must(tx.get('network', id), 'a created network is there')
}

/** A refusal throws before anything is written. */
export function removeNetwork(tx: WriteTx, ref: string): void {
  const network = resolveNetwork(tx, ref)
  checkUnused(tx, network)
  // The allocator releases its addresses after the last task on it is gone, and gives back what is a plugin's.
  const last = tx.tasksUsing('network', network.id).some((task) => task.status.state <= TaskState.running)
  if (last || network.leases) tx.update('network', { ...network, pendingDelete: true })
  else tx.remove('network', network.id)
}

/** Throws `invalid` with the service or task that uses the network, unless it is about to end. */
function checkUnused(tx: ReadTx, { id, spec }: Network): void {
  if (isPredefinedNetwork({ spec })) {
    throw new StatusError('forbidden', `${spec.name} is a pre-defined network and cannot be removed`)
  }
  if (isHttpNetwork(spec)) {
    throw new StatusError(
      'forbidden',
      `${spec.name} is a pre-defined network and cannot be removed: it goes away by itself after the last HTTP route and its tasks`,
    )
  }
  if (spec.ingress) {
    const service = tx
      .list('service')
      .find((one) => one.spec.endpoint?.ports.some((port) => port.publishMode === PublishMode.ingress))
    if (service)
      throw invalid(
        `ingress network cannot be removed because service ${service.id} (${service.spec.name}) depends on it`,
      )
  }
  const [service] = tx.servicesUsing('network', id)
  if (service) throw invalid(`network ${spec.name} is in use by ${mention.service(service.spec.name)}`)
  const task = tx.tasksUsing('network', id).find((one) => one.status.state <= TaskState.running && !isEnding(tx, one))
  if (task) throw invalid(`network ${spec.name} is in use by task ${taskName(task)}: wait until it has stopped`)
}

/** Whether the task is being stopped, or will be because its service is gone. */
function isEnding(tx: ReadTx, task: Task): boolean {
  return task.desiredState > TaskState.running || (task.serviceId !== '' && !tx.get('service', task.serviceId))
}
