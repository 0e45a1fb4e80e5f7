/*
 * Gives a stack's networks the settings that a request has for them. A network gets `attachable`, encryption and a bridge in
 * place. For any other setting, it is replaced by one with the same name. A node has only one network of a name, and the two
 * cannot reach each other, so all tasks on the old one stop at once, as under Compose.
 */
import { mention } from '#model/access/mention.js'
import { conflict } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { listSome } from '#base/list-some.js'
import type { Network, NetworkSpec } from '#model/network.js'
import { attachabilityOf, opennessOf, withAttachability } from '#model/networks/attachable.js'
import { isBridged, withBridged } from '#model/networks/bridged.js'
import {
  encryptedOption,
  isEncrypted,
  leavesEncryptionOpen,
  presentOptionsOf,
  sendsEncrypted,
  withDefaultEncryption,
} from '#model/networks/encrypted-option.js'
import { listNetworkDifferences } from '#model/networks/network-differences.js'
import { deepEqual } from '#model/schema/equality.js'
import { isJobMode, type Service, type ServiceSpec, type TaskSpec } from '#model/service.js'
import { obstacleTo } from '#model/services/activity.js'
import { describeKeptSettings, narrowNetwork } from '#model/services/narrower-access.js'
import type { AppliedChange, ChangeRequest } from '#model/stacks/change-plan.js'
import { projectLabel } from '#model/stacks/takeover.js'
import { isWanted, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { createNetwork } from '../control/networks.js'
import { isMigration, isRunningMigration } from '../orchestrator/rules/migrations.js'
import { listGivenUp } from '../orchestrator/stopped.js'
import { checkNetworkAccess } from '../specs/access/objects.js'
import { shownServiceName } from '../specs/access/shown-names.js'
import { networkChecks } from '../specs/networks.js'
import { withChangeover, withOptOut } from '../specs/rules/changeover.js'
import { replaceTaskSpecs } from '../specs/rules/replace-task-specs.js'
import { withNetworkSeal } from '../specs/sealed.js'
import { withWorked } from '../specs/worked.js'
import type { Origin } from '../specs/write-spec.js'
import { stackOf } from '../stacks/rules/members.js'
import { ownerOf } from '../stacks/rules/owner.js'
import { objectsAt } from '../stacks/rules/stack-entries.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'
import { isLive } from './task-forecast.js'

export class NetworkChanges {
  /** The ids of the new networks, by the ids of those that they replace. */
  private readonly replaced = new Map<string, string>()
  /** The services on those networks, as they were. */
  private readonly moved = new Map<string, Service>()
  /** Sentences about the settings that do not go back. */
  readonly notes: string[] = []
  /** A rollback or a restore is a way out of trouble, so no network holds it up. */
  private readonly goesBack: boolean

  constructor(
    private readonly tx: WriteTx,
    private readonly request: ChangeRequest,
    private readonly ids: IdSource,
    private readonly origin: Origin,
  ) {
    this.goesBack = request.rollbackTo !== undefined || origin.isRestore === true
  }

  /** The networks of the request, and for a rollback also those that had other settings in its revision. */
  listWanted(): NetworkSpec[] {
    const { stack, rollbackTo, networks } = this.request
    if (stack === undefined || rollbackTo === undefined) return networks
    const changed = [...objectsAt(this.tx, stack, 'network', rollbackTo).values()].flatMap(({ name, network }) => {
      const present = this.tx.byName('network', name)
      return network && stackOf(present) === stack && !deepEqual(present?.spec, network) ? network : []
    })
    return [...networks, ...changed]
  }

  /** Throws if the network cannot get these settings, and then writes nothing. */
  update(old: Network, given: NetworkSpec): AppliedChange {
    const { tx, request, origin } = this
    const { name } = given
    const unchanged: AppliedChange = { kind: 'network', name, id: old.id, action: 'unchanged', warnings: [] }
    if (request.stack === undefined) return unchanged
    const asked = withNetworkSeal(tx, withInherited(given, old.spec, request.stack), origin.actor)
    const spec = this.goesBack ? narrowNetwork(asked, old.spec) : asked
    this.notes.push(...describeKeptSettings(spec, asked))
    const differences = this.listDifferences(old, spec)
    const encrypted = withEncryptionOf(spec, old)
    if (differences.length === 0) {
      if (encrypted !== old) tx.update('network', encrypted)
      return unchanged
    }
    const next = isBridged(spec) ? { ...encrypted, spec: withBridged(encrypted.spec, true) } : encrypted
    const isInPlace = this.listDifferences(next, withAttachability(spec, attachabilityOf(old.spec))).length === 0
    const obstacle =
      isInPlace && opennessOf(spec) >= opennessOf(old.spec) ? undefined : this.findObstacle(old, isInPlace)
    if (obstacle !== undefined) {
      const sentence = `cannot change (${differences.join(', ')}), because ${obstacle}`
      if (!this.goesBack) throw conflict(`its settings ${sentence}`)
      this.notes.push(`the settings of network ${name} ${sentence}`)
      return unchanged
    }
    if (!isInPlace) return { ...unchanged, id: this.replace(old, spec), action: 'update' }
    checkNetworkAccess(tx, origin.actor, spec)
    tx.update('network', { ...next, spec: withAttachability(next.spec, attachabilityOf(spec)) })
    return { ...unchanged, action: 'update' }
  }

  /** The spec with the new networks in place of the old ones, which it may name by their ids. */
  withNewNetworks(spec: ServiceSpec): ServiceSpec {
    return this.replaced.size === 0 ? spec : { ...spec, task: this.moveTask(spec.task) }
  }

  /**
   * The moved services that restart although the request does not write them. They need a version too, so that the verdict is
   * about their new tasks. One whose version is held, has failed or is a canary has to stay so.
   */
  listUnwritten(): Service[] {
    const { tx, request } = this
    const named = new Set([...request.services.map(({ name }) => name), ...(request.keptServices ?? [])])
    return [...this.moved.keys()]
      .flatMap((id) => tx.get('service', id) ?? [])
      .filter((service) => !named.has(service.spec.name) && obstacleTo('update', service) === undefined)
      .filter((service) => !isMigration(tx, service) && listToRestart(tx, service).length > 0)
  }

  /** Call it once all services are written. Returns the moved services as they were, and what is wrong with them now. */
  finish(): { moved: Service[]; errors: string[] } {
    const { tx } = this
    // With `stop`, the slot gets a new task whatever the restart policy says.
    const moved = [...this.moved.values()].filter(({ id }) => tx.get('service', id))
    const isOnOld = ({ spec, networks }: Task): boolean =>
      spec.networks.some(({ target }) => this.replaced.has(target)) ||
      networks.some(({ network }) => this.replaced.has(network.id))
    // With `stop`, the slot gets a new task whatever the restart policy says.
    for (const service of moved.flatMap(({ id }) => tx.get('service', id) ?? []))
      for (const task of listToRestart(tx, service).filter(isOnOld))
        tx.update('task', { ...task, stop: {}, desiredState: TaskState.shutdown })
    const written = new Set(this.request.services.map(({ name }) => name))
    const errors = moved.filter(({ spec }) => !written.has(spec.name)).flatMap((old) => this.listFaults(old))
    return { moved, errors }
  }

  private listDifferences(old: Network, spec: NetworkSpec): string[] {
    const fixed = this.request.services.flatMap(({ task }) => task.networks.flatMap(({ addresses }) => addresses))
    const differences = listNetworkDifferences(old, spec, fixed)
    // A file may be silent about the subnet that its network has, but a revision tells that there was none.
    const losesSubnet = this.goesBack && old.spec.ipam?.configs.length && !spec.ipam?.configs.length
    return losesSubnet ? [...differences, 'no subnet'] : differences
  }

  /** Continues "because", and ends with the remedy. */
  private findObstacle({ id }: Network, isInPlace: boolean): string | undefined {
    const { tx, request, origin } = this
    const rights = rightsOf(tx, origin.actor)
    const names = (services: Service[]): string =>
      listSome(services.map((one) => shownServiceName(tx, rights, one.spec)))
    const rename = 'or give the network another name in the file'
    if (tx.tasksUsing('network', id).some((task) => task.spec.attachment && isLive(task)))
      return `containers outside the stack are connected to it. Stop or disconnect them, ${rename}`
    if (isInPlace) return undefined
    const users = tx.servicesUsing('network', id)
    const others = users.filter((service) => ownerOf(tx, service) !== request.stack)
    if (others.length > 0)
      return `it is used outside the stack, by ${names(others)}. Take the network away from there first, ${rename}`
    const busy = users.filter(
      (service) =>
        isRunningMigration(tx, service) || (isJobMode(service.spec.mode) && tx.tasksByService(service.id).some(isLive)),
    )
    return busy.length > 0 ? `that would interrupt ${names(busy)}. Try again when the run has ended` : undefined
  }

  /** Returns the id of the new network. The allocator removes the old one when its last task has ended. */
  private replace(old: Network, spec: NetworkSpec): string {
    const { tx, origin } = this
    tx.update('network', { ...old, pendingDelete: true })
    let id: string
    try {
      id = createNetwork(tx, this.ids.objectId(), spec, origin.actor, true).id
    } catch (thrown) {
      tx.update('network', { ...(tx.get('network', old.id) ?? old), pendingDelete: false })
      throw thrown
    }
    this.replaced.set(old.id, id)
    const isOnOld = (one: ServiceSpec | undefined): boolean =>
      one?.task.networks.some(({ target }) => target === old.id) ?? false
    for (const service of tx.list('service').filter((one) => isOnOld(one.spec) || isOnOld(one.previousSpec))) {
      if (isOnOld(service.spec) && !this.moved.has(service.id)) this.moved.set(service.id, service)
      // The tasks that are about to stop are the evidence that this version works.
      replaceTaskSpecs(tx, withWorked(tx, service, origin.nowMs), (task) => this.moveTask(task))
    }
    return id
  }

  private moveTask(task: TaskSpec): TaskSpec {
    const networks = task.networks.map((one) => ({ ...one, target: this.replaced.get(one.target) ?? one.target }))
    return { ...task, networks }
  }

  /** A service that the request does not write may have a fixed address in the old subnet. */
  private listFaults({ id, spec: { name } }: Service): string[] {
    const { tx, origin } = this
    const present = tx.get('service', id)
    if (!present) return []
    const context = { tx, id, present, nowMs: origin.nowMs, isRollback: false }
    return networkChecks
      .flatMap((check) => [...check(present.spec, context)])
      .map(({ message }) => `${mention.service(name)}: ${message}`)
  }
}

/** A task may have failed because of the old network. But no job or migration runs again for a new one, nor a program that is done. */
function listToRestart(tx: ReadTx, service: Service): Task[] {
  if (isJobMode(service.spec.mode)) return []
  const tasks = tx.tasksByService(service.id)
  const givenUp = isMigration(tx, service) ? [] : listGivenUp(service, tasks)
  return [...tasks.filter((task) => isWanted(task) && task.status.state !== TaskState.complete), ...givenUp]
}

/** A plain network begins to change over, or notes that it has opted out, so that no service makes it begin. */
function withEncryptionOf(wanted: NetworkSpec, present: Network): Network {
  const { options } = withDefaultEncryption(wanted).driver
  const value = options[encryptedOption]
  if (value === undefined || sendsEncrypted(presentOptionsOf(present))) return present
  const isChanging = isEncrypted(present.spec.driver.options)
  if (isEncrypted(options)) return isChanging ? present : withChangeover(present, value)
  return isChanging || leavesEncryptionOpen(present.spec) ? withOptOut(present, value) : present
}

/** A takeover makes a project's network attachable for its other containers, without a word in the file. */
function withInherited(given: NetworkSpec, present: NetworkSpec, stack: string): NetworkSpec {
  if (present.labels[projectLabel] !== stack || !present.attachable) return given
  return { ...given, attachable: true, labels: { ...given.labels, [projectLabel]: stack } }
}

/** For a plan: what differs between the two networks of this name, and last whether it is another network. */
export function describeNetworkChange(before: ReadTx, after: ReadTx, name: string): string[] {
  const [old, next] = [before.byName('network', name), after.byName('network', name)]
  if (!old || !next) return []
  const differences = listNetworkDifferences(old, next.spec)
  return old.id === next.id ? differences : [...differences, 'replaced']
}
