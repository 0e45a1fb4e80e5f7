import { takenAttachments } from '#manager/allocator/stranded-addresses.js'
import { movesConcerning } from '#manager/data/rules/moving-volumes.js'
import { othersInSlot } from '#manager/orchestrator/rules/slot-tasks.js'
import { faultsOf } from '#manager/specs/admit.js'
import type { ReadTx, Store, StoreEvent } from '#manager/store/store.js'
import { decisionsSince } from '#model/services/decision.js'
import { deepEqual } from '#model/schema/equality.js'
import { vniOption } from '#model/network.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'
import { isEarlierVersion } from '#model/services/file-version.js'
import type { Config, Secret } from '#model/secret.js'
import { PublishMode, type Service } from '#model/service.js'
import { isPlaced, type Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'

/** A released address rests at least this long, less the time that its release took. */
const restMinMs = 5_000

/**
 * Checks each change of the cluster's state at the moment when the first manager applies it. Addresses and ports have
 * one owner, tasks only move forward on one node, a task gets a node that may run it, and every spec would be admitted.
 */
export class CommittedState {
  private index = 0
  /** The store whose changes at `index` count. A manager that restarts applies them again, to a new store. */
  private source: Store | undefined
  /** Tasks whose addresses were given to others while their nodes were down. */
  readonly stranded = new Set<string>()
  private readonly owners = new Map<string, string>()
  private readonly freedMs = new Map<string, number>()
  /** Commits that changed something that users see. */
  changes = 0
  /** Steps that the leader's loops have taken for a service by themselves. */
  steps = 0

  constructor(
    private readonly deps: {
      nowMs: () => number
      log: (line: string) => void
      note: (line: string) => void
      violation: (what: string) => void
      /** Whether the task's node knows that it has to stop. */
      hasHeardOfStop?: (task: Task) => boolean
      /** Hears of each change once. */
      observe?: (event: StoreEvent, view: ReadTx) => void
    },
  ) {}

  /** Follows a manager's store from now on. `isAlive` is false once the manager has crashed. */
  follow(store: Store, isAlive: () => boolean): void {
    const view = store.view()
    if (view.index > this.index) this.catchUp(view)
    // The function is called as each change is applied. No event is kept.
    store.watch((event) => {
      if (isAlive()) this.observe(store, event)
      return false
    })
  }

  private catchUp(view: ReadTx): void {
    this.index = view.index
    this.source = undefined
    this.owners.clear()
    for (const task of view.list('task')) if (task.status.state <= TaskState.running) this.claimFor(task)
    for (const service of view.list('service')) this.claimForService(view, service)
  }

  private observe(store: Store, event: StoreEvent): void {
    if (event.index < this.index || (event.index === this.index && this.source !== store)) return
    if (event.table === 'restore') return this.catchUp(store.view())
    if (event.index > this.index) {
      this.index = event.index
      this.source = store
    }
    this.deps.observe?.(event, store.view())
    // The leader keeps what it has written, and its followers convert that.
    if (event.action !== 'remove' && event.object && upgradeRow(event.table, event.object) !== event.object)
      this.deps.violation(`the ${event.table} ${event.object.id} was written in a form that counts as old`)
    if (event.table === 'task') {
      this.changes++
      if (event.action === 'remove') this.release(event.object.id)
      else this.taskChanged(store.view(), event.object, event.old)
    } else if (event.table === 'service') {
      this.changes++
      if (event.action === 'remove') this.release(event.object.id)
      else this.serviceChanged(store.view(), event.object, event.old)
    } else if (event.table === 'network' && event.action !== 'remove')
      this.networkChanged(store.view(), event.object.id)
    else if ((event.table === 'secret' || event.table === 'config') && event.action === 'remove')
      this.fileRemoved(store.view(), event.table, event.object)
    if (['network', 'secret', 'config'].includes(event.table)) this.checkSpecs(store.view())
  }

  private serviceChanged(view: ReadTx, service: Service, old: Service | undefined): void {
    if (!old || describeService(old) !== describeService(service)) this.deps.note(describeService(service))
    const decisions = decisionsSince(old?.decisions, service.decisions)
    for (const { kind, reason } of decisions) this.deps.note(`service ${service.spec.name}: ${kind}: ${reason}`)
    if (decisions.length > 0 || old?.sleep?.kind !== service.sleep?.kind) this.steps++
    this.claimForService(view, service)
    if (!deepEqual(old?.spec, service.spec)) this.checkSpecs(view)
  }

  /** All of them, because one service's spec may break another's, and so may the removal of what a spec needs. */
  private checkSpecs(view: ReadTx): void {
    for (const service of view.list('service'))
      for (const fault of faultsOf(view, service, this.deps.nowMs()))
        this.deps.violation(`the stored spec of ${service.spec.name} would not be admitted: ${fault}`)
  }

  /** Users do not see earlier versions, so they cannot know that one is needed. */
  private fileRemoved(view: ReadTx, table: 'secret' | 'config', { id, spec }: Secret | Config): void {
    const user = view
      .tasksUsing(table, id)
      .find(({ status, desiredState }) => status.state <= TaskState.running && desiredState <= TaskState.running)
    if (isEarlierVersion(spec.name) && user)
      this.deps.violation(`${table} ${spec.name} was removed, but ${nameOf(user)} needs it`)
  }

  private taskChanged(view: ReadTx, task: Task, old: Task | undefined): void {
    const name = nameOf(task)
    if (old?.status.state !== task.status.state || old.desiredState !== task.desiredState)
      this.deps.log(`${name}: ${taskStateName(task.status.state)}, wanted ${taskStateName(task.desiredState)}`)
    if (old) {
      const { state } = old.status
      if (task.status.state < state)
        this.deps.violation(`${name} went from ${taskStateName(state)} back to ${taskStateName(task.status.state)}`)
      if (task.desiredState < old.desiredState && !this.isUnheardStop(view, task, old))
        this.deps.violation(
          `${name} is wanted ${taskStateName(task.desiredState)} after ${taskStateName(old.desiredState)}`,
        )
      if (old.nodeId !== '' && old.nodeId !== task.nodeId)
        this.deps.violation(`${name} moved from ${old.nodeId} to ${task.nodeId}`)
    }
    if ((old?.status.state ?? 0) < TaskState.assigned && task.status.state === TaskState.assigned)
      this.checkPlace(view, task)
    for (const { network, addresses, isSlotAddress } of old ? takenAttachments(old, task) : []) {
      if (task.desiredState <= TaskState.complete) this.deps.violation(`${nameOf(task)} is wanted, and lost an address`)
      this.stranded.add(task.id)
      if (!isSlotAddress) for (const address of addresses) this.free(`${network.id} ${address}`)
    }
    if (task.status.state === TaskState.orphaned) this.stranded.add(task.id)
    if (task.status.state > TaskState.running) this.release(task.id)
    else this.claimFor(task)
  }

  /** A stop may be taken back only in the commit in which its node returns, unaware, to a slot that nobody else has. */
  private isUnheardStop(view: ReadTx, task: Task, old: Task): boolean {
    const node = view.get('node', task.nodeId)
    const isReturning = node?.status.state === 'ready' && node.meta.version === task.meta.version
    const isAlone = othersInSlot(view, task).every(
      (other) =>
        other.jobIteration !== task.jobIteration || (!isPlaced(other) && other.desiredState >= TaskState.shutdown),
    )
    const hasHeard = this.deps.hasHeardOfStop?.(task) ?? true
    return old.desiredState === TaskState.shutdown && isReturning && isAlone && !hasHeard
  }

  /** The scheduler has just chosen this node, or confirmed it. */
  private checkPlace(view: ReadTx, task: Task): void {
    const node = view.get('node', task.nodeId)
    const name = nameOf(task)
    if (!node) return this.deps.violation(`${name} got the node ${task.nodeId}, which does not exist`)
    // A drain leaves a task with its volume until that has moved.
    const awaitsMove = movesConcerning(view, task).some((move) => move.sourceId === node.id && move.targetId !== '')
    const mayTake = node.spec.availability === 'active' || (node.spec.availability === 'drain' && awaitsMove)
    if (node.status.state !== 'ready' || !mayTake)
      this.deps.violation(
        `${name} got the node ${node.id}, which is ${node.status.state} and ${node.spec.availability}`,
      )
    const placed = view.tasksByNode(node.id).filter(isPlaced)
    // A task in the room of its predecessor takes none of its own before it starts.
    const here = placed.filter(
      ({ inPlace, desiredState, status }) =>
        !inPlace || (desiredState > TaskState.ready && status.state > TaskState.ready),
    )
    const { nanoCpus = 0 } = node.description?.resources ?? {}
    const reserved = here.reduce((sum, { spec }) => sum + (spec.resources?.reservations?.nanoCpus ?? 0), 0)
    if (reserved > nanoCpus) this.deps.violation(`${name} got the node ${node.id}, which has no free CPU`)
    const limit = task.spec.placement?.maxReplicas ?? 0
    // One commit may place this task, and after it one of a version that allows more replicas.
    const mayHaveFollowed = ({ meta, status, spec }: Task): boolean =>
      meta.version === task.meta.version &&
      status.state === TaskState.assigned &&
      (spec.placement?.maxReplicas || Infinity) > limit
    const replicas = here.filter(
      (other) =>
        other.serviceId === task.serviceId && other.desiredState <= TaskState.complete && !mayHaveFollowed(other),
    )
    if (limit > 0 && replicas.length > limit)
      this.deps.violation(
        `${name} got the node ${node.id}, which has ${replicas.length - 1} of at most ${limit} replicas`,
      )
    for (const constraint of task.spec.placement?.constraints ?? []) {
      const [, label = '', value] = /^node\.labels\.(\w+)==(\w+)$/.exec(constraint) ?? []
      if (value !== undefined && node.spec.labels[label] !== value)
        this.deps.violation(`${name} got the node ${node.id}, which does not meet ${constraint}`)
    }
  }

  private claimFor(task: Task): void {
    for (const { network, addresses, isSlotAddress } of task.networks)
      if (!isSlotAddress) for (const address of addresses) this.claim(`${network.id} ${address}`, task.id)
  }

  private claimForService(view: ReadTx, service: Service): void {
    const ofSlots = (service.slotAddresses?.kept ?? []).flatMap(({ networkId, addresses }) =>
      addresses.map((address) => `${networkId} ${address}`),
    )
    // A service that becomes a cluster takes over the addresses of its tasks.
    for (const claim of ofSlots)
      if (view.get('task', this.owners.get(claim) ?? '')?.serviceId === service.id) this.owners.delete(claim)
    const { virtualIps = [], ports = [] } = service.endpoint ?? {}
    const wanted = new Set([
      ...ofSlots,
      ...virtualIps.map(({ networkId, address }) => `${networkId} ${address}`),
      ...ports
        .filter(({ publishMode, publishedPort }) => publishMode === PublishMode.ingress && publishedPort !== 0)
        .map(({ publishedPort, protocol }) => `port ${publishedPort}/${protocol}`),
    ])
    for (const [claim, owner] of this.owners) if (owner === service.id && !wanted.has(claim)) this.free(claim)
    for (const claim of wanted) this.claim(claim, service.id)
  }

  private claim(claim: string, owner: string): void {
    const holder = this.owners.get(claim)
    if (holder === owner) return
    if (holder !== undefined) this.deps.violation(`${claim} belongs to ${holder} and ${owner}`)
    const restedMs = this.deps.nowMs() - (this.freedMs.get(claim) ?? -Infinity)
    if (restedMs < restMinMs) this.deps.violation(`${claim} was given away again after ${restedMs} ms`)
    this.owners.set(claim, owner)
  }

  private release(owner: string): void {
    for (const [claim, holder] of this.owners) if (holder === owner) this.free(claim)
  }

  private free(claim: string): void {
    this.owners.delete(claim)
    // Ports need no rest.
    if (!claim.startsWith('port')) this.freedMs.set(claim, this.deps.nowMs())
  }

  private networkChanged(view: ReadTx, id: string): void {
    const network = view.get('network', id)
    const subnets = network?.ipam?.configs.map(({ subnet }) => subnet) ?? []
    for (const other of view.list('network')) {
      if (other.id === id || !network?.driverState) continue
      const vni = network.driverState.options[vniOption]
      if (vni !== undefined && other.driverState?.options[vniOption] === vni)
        this.deps.violation(`networks ${network.spec.name} and ${other.spec.name} have the identifier ${vni}`)
      for (const { subnet } of other.ipam?.configs ?? [])
        if (subnets.includes(subnet))
          this.deps.violation(`networks ${network.spec.name} and ${other.spec.name} have the subnet ${subnet}`)
    }
  }
}

/** Summarises a service in one line: `service web: spec 7, 3 replicas, app:1, restart any, stop-first, updating`. */
export function describeService({
  spec,
  specVersion,
  updateStatus,
  canary,
  sleep,
  startOrder,
  worked,
}: Service): string {
  const { mode, task } = spec
  return [
    `service ${spec.name}: spec ${specVersion}`,
    mode.kind === 'replicated' ? `${mode.replicas} replicas` : mode.kind,
    task.container?.image,
    `restart ${String(task.restart?.condition)}`,
    spec.update?.order,
    updateStatus?.state ?? 'no update',
    ...Object.entries(spec.labels).flatMap(([label, text]) => (label.startsWith('skep.') ? `${label}=${text}` : [])),
    worked?.current && 'has worked',
    canary && 'canary',
    sleep?.kind,
    startOrder?.waitsFor,
  ]
    .filter(Boolean)
    .join(', ')
}

/** `web.2.x7f3k` */
export function nameOf(task: Task): string {
  return `${task.serviceAnnotations.name}.${task.slot > 0 ? task.slot : task.nodeId}.${task.id.slice(0, 5)}`
}
