import { type Clock, TimeLimit } from '#base/clock.js'
import { kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { unlessAborted } from '#base/abort.js'
import type { Network } from '#model/network.js'
import type { Task } from '#model/task.js'
import type { AttachNetworkRequest, AttachNetworkResponse } from '#wire/services/dispatcher-service.js'
import type { NetworkProvider } from '#engine/containers/net/ports.js'
import type { WantedConnection } from '#engine/network/container-connections.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { EndpointInfo, EndpointSettings, SandboxInfo, SandboxMode } from '#engine/network/types.js'
import { TaskError } from './controller.js'

/** The managers' operations for attachments. All reject with `unavailable` without a session. */
export interface AttachmentManagers {
  /** Resolves when there is a session with a manager. */
  waitUntilConnected(signal: AbortSignal): Promise<void>
  attach(request: AttachNetworkRequest, signal: AbortSignal): Promise<AttachNetworkResponse>
  detach(attachmentId: string, signal: AbortSignal): Promise<void>
  rename(attachmentId: string, containerName: string, signal: AbortSignal): Promise<void>
  find(ref: string, signal: AbortSignal): Promise<Network>
}

/** The container operations that this needs. */
export interface AttachedContainers {
  /** Whether the container belongs to a service's task, whose networks are the task's. */
  isOfTask(containerId: string): boolean
  /** Disconnects a container from a network, like a user's request. */
  disconnect(containerId: string, networkId: string): Promise<void>
  /** Starts a container again if its restart policy requires it. */
  restart(containerId: string): Promise<void>
}

export interface AttachedNetworksDeps {
  controller: NetworkController
  clock: Clock
  log: Logger
}

/** Docker's own timeout. */
const attachTimeoutMs = 20_000
const detachTimeoutMs = 2_000
const renameTimeoutMs = 2_000
const findTimeoutMs = 5_000
/** So many characters are not the start of an id by chance. */
const shortIdLength = 12

/** An assigned attachment whose container has not taken it yet. */
interface Offer {
  task: Task
  done(): void
  failed(thrown: unknown): void
}

/** An attachment that a container uses. */
interface Held {
  taskId: string
  containerId: string
  networkId: string
  left: Promise<void>
  leave(): void
}

/**
 * Connects containers that users start to networks of this host and of the swarm. For a cluster network, the managers
 * first assign an attachment, which is returned when the container leaves. The attachment's id matches the managers'
 * assignment with the container's request.
 */
export class AttachedNetworks implements NetworkProvider {
  private managers: AttachmentManagers | 'none' | undefined
  private containers: AttachedContainers | undefined
  private readonly decided = new Set<() => void>()
  private readonly offers = new Map<string, Offer>()
  private readonly waiters = new Map<string, (offer: Offer) => void>()
  /** By container and network. */
  private readonly held = new Map<string, Held>()
  /** Containers that could not start because no manager answered. */
  private readonly stranded = new Set<string>()
  /** New names that the managers do not know yet, by attachment. */
  private readonly unsentNames = new Map<string, string>()
  /** Attachments whose name is being sent. */
  private readonly sending = new Map<string, Promise<void>>()
  /** The number of requests to send names. */
  private sendRounds = 0

  constructor(private readonly deps: AttachedNetworksDeps) {}

  /** The containers of these networks. Until they are set, every container counts as a user's. */
  serve(containers: AttachedContainers): void {
    this.containers = containers
  }

  /** The managers of this node's swarm, or `none` outside a swarm. Until the first call, requests wait. */
  follow(managers: AttachmentManagers | 'none'): void {
    this.managers = managers
    for (const wake of [...this.decided]) wake()
  }

  /** A session with a manager began: starts the containers that waited for it. */
  reachable(): void {
    void this.sendNames()
    const containers = [...this.stranded]
    this.stranded.clear()
    for (const id of containers) {
      this.containers
        ?.restart(id)
        .catch((err: unknown) =>
          this.deps.log.warn('cannot restart a container of a swarm network', { container: id, err }),
        )
    }
  }

  get hasDefault(): boolean {
    return this.deps.controller.hasDefault
  }

  async nameOf(ref: string): Promise<string> {
    const local = await this.meantLocally(ref)
    if (local) return local.name
    const network = await this.callManagers(ref, (managers, signal) => managers.find(ref, signal), findTimeoutMs)
    return network?.spec.name ?? this.deps.controller.find(ref).name
  }

  async connect(containerId: string, ref: string, settings: EndpointSettings): Promise<EndpointInfo> {
    const { controller } = this.deps
    const local = await this.meantLocally(ref)
    if ((local && local.scope !== 'swarm') || this.containers?.isOfTask(containerId))
      return controller.connect(containerId, ref, settings)
    const { containerName, aliases = [], ipv4Address, ipv6Address } = settings
    const addresses = [ipv4Address, ipv6Address].flatMap((one) => (one ? [one] : []))
    const request = { network: ref, containerId, containerName, aliases, addresses }
    try {
      const attached = await this.callManagers(
        ref,
        (managers, signal) => this.attach(managers, request, settings, signal),
        attachTimeoutMs,
      )
      // This host is in no swarm.
      return attached ?? (await controller.connect(containerId, ref, settings))
    } catch (thrown) {
      if (kindOf(thrown) === 'unavailable') this.stranded.add(containerId)
      throw thrown
    }
  }

  /** A user's container joins one network after another, because each may need an attachment. */
  async connectAll(containerId: string, wanted: readonly WantedConnection[]): Promise<EndpointInfo[]> {
    if (this.containers?.isOfTask(containerId)) return this.deps.controller.connectAll(containerId, wanted)
    const endpoints: EndpointInfo[] = []
    for (const { network, settings } of wanted) endpoints.push(await this.connect(containerId, network, settings))
    return endpoints
  }

  async disconnect(containerId: string, ref: string): Promise<void> {
    const { controller } = this.deps
    const { id } = controller.find(ref)
    await controller.disconnect(containerId, ref)
    await this.giveBack(this.held.get(keyOf(containerId, id)))
  }

  async removeSandbox(containerId: string): Promise<void> {
    this.stranded.delete(containerId)
    // Disconnect first: the address may be assigned again as soon as it is returned.
    const removed = this.deps.controller.removeSandbox(containerId)
    await Promise.all([removed, ...this.heldBy(containerId).map((held) => this.giveBack(held))])
  }

  createSandbox(containerId: string, mode?: SandboxMode, made?: string): Promise<SandboxInfo> {
    // The state of the container's earlier run would be taken for the state of this one.
    for (const held of this.heldBy(containerId)) void this.giveBack(held)
    return this.deps.controller.createSandbox(containerId, mode, made)
  }

  /**
   * Changes the name on this host at once, and tells the managers now or with the next session, so that other nodes
   * learn it too.
   */
  async rename(containerId: string, containerName: string): Promise<void> {
    await this.deps.controller.rename(containerId, containerName)
    for (const { taskId } of this.heldBy(containerId)) this.unsentNames.set(taskId, containerName)
    await this.sendNames()
  }

  sandbox: NetworkProvider['sandbox'] = (containerId) => this.deps.controller.sandbox(containerId)
  publish: NetworkProvider['publish'] = (containerId, bindings) => this.deps.controller.publish(containerId, bindings)
  published: NetworkProvider['published'] = (containerId) => this.deps.controller.published(containerId)
  endpointsOf: NetworkProvider['endpointsOf'] = (containerId) => this.deps.controller.endpointsOf(containerId)
  recover: NetworkProvider['recover'] = (live) => this.deps.controller.recover(live)
  find: NetworkProvider['find'] = (ref) => this.deps.controller.find(ref)
  setLinks: NetworkProvider['setLinks'] = (containerId, network, linkedTo) =>
    this.deps.controller.setLinks(containerId, network, linkedTo)
  serveNames: NetworkProvider['serveNames'] = (containerId, resolver) =>
    this.deps.controller.serveNames(containerId, resolver)

  /**
   * Hands an assigned attachment to its container. Resolves when the container is connected. Rejects if it no longer
   * wants the network.
   */
  async offer(task: Task, signal: AbortSignal): Promise<void> {
    if (this.isHeld(task)) return
    const taken = new Promise<void>((resolve, reject) => {
      const offer: Offer = { task, done: resolve, failed: reject }
      this.offers.set(task.id, offer)
      this.waiters.get(task.id)?.(offer)
    })
    using limit = new TimeLimit(
      this.deps.clock,
      attachTimeoutMs,
      () => new TaskError('no container waits for this attachment any more'),
      signal,
    )
    try {
      await unlessAborted(taken, limit.signal)
    } finally {
      this.offers.delete(task.id)
    }
  }

  /** Resolves when the attachment's container is disconnected from the network. */
  async waitForDisconnect(task: Task, signal: AbortSignal): Promise<void> {
    if (!this.isHeld(task)) return
    const held = this.held.get(keyOfTask(task))
    if (held) await unlessAborted(held.left, signal)
  }

  /** The managers withdraw the attachment: disconnects its container. */
  async expel(task: Task): Promise<void> {
    this.offers.get(task.id)?.failed(new TaskError('the attachment was taken away'))
    if (!this.isHeld(task)) return
    const held = this.held.get(keyOfTask(task))
    if (!held) return
    try {
      await this.containers?.disconnect(held.containerId, held.networkId)
    } catch (thrown) {
      if (kindOf(thrown) !== 'notFound') throw thrown
    }
    this.forget(held)
  }

  private async attach(
    managers: AttachmentManagers,
    request: AttachNetworkRequest,
    settings: EndpointSettings,
    signal: AbortSignal,
  ): Promise<EndpointInfo> {
    const { controller } = this.deps
    const { attachmentId, networkId } = await managers.attach(request, signal)
    try {
      const offer = await this.waitForOffer(attachmentId, signal)
      const addresses =
        offer.task.networks.find(({ network }) => network.id === networkId)?.addresses.map(stripPrefixLength) ?? []
      const ipv4Address = addresses.find((one) => !one.includes(':'))
      const ipv6Address = addresses.find((one) => one.includes(':'))
      // Every node calculates the MAC address from the IP address, so it cannot be another one.
      const { macAddress: _, ...rest } = settings
      try {
        const endpoint = await controller.connect(request.containerId, networkId, {
          ...rest,
          ...(ipv4Address !== undefined && { ipv4Address }),
          ...(ipv6Address !== undefined && { ipv6Address }),
        })
        this.hold(attachmentId, request.containerId, networkId)
        offer.done()
        return endpoint
      } catch (thrown) {
        offer.failed(new TaskError(messageOf(thrown)))
        throw thrown
      }
    } catch (thrown) {
      await this.detach(managers, attachmentId)
      throw thrown
    }
  }

  /** The attachment, after the managers have assigned it to this node. */
  private waitForOffer(attachmentId: string, signal: AbortSignal): Promise<Offer> {
    const present = this.offers.get(attachmentId)
    if (present) return Promise.resolve(present)
    const offer = new Promise<Offer>((resolve) => this.waiters.set(attachmentId, resolve))
    return unlessAborted(offer, signal).finally(() => this.waiters.delete(attachmentId))
  }

  /**
   * Sends a request to the managers with a time limit. Undefined if this host is in no swarm. Refusals get Docker's
   * text.
   */
  private async callManagers<T>(
    ref: string,
    question: (managers: AttachmentManagers, signal: AbortSignal) => Promise<T>,
    timeoutMs: number,
  ): Promise<T | undefined> {
    const why =
      'attaching to network failed, make sure your network options are correct and check manager logs: context deadline exceeded'
    using limit = new TimeLimit(this.deps.clock, timeoutMs, () => unavailable(why))
    try {
      const managers = await this.waitForManagers(limit.signal)
      if (managers === 'none') return undefined
      await managers.waitUntilConnected(limit.signal)
      return await question(managers, limit.signal)
    } catch (thrown) {
      switch (kindOf(thrown)) {
        case 'forbidden':
          throw new StatusError(
            'forbidden',
            `Could not attach to network ${ref}: rpc error: code = PermissionDenied desc = ${messageOf(thrown)}`,
            { cause: thrown },
          )
        case 'notFound':
          throw new StatusError('notFound', `network ${ref} not found`, { cause: thrown })
        case 'deadline':
        case 'unavailable':
          throw unavailable(`Could not attach to network ${ref}: ${messageOf(thrown)}`, thrown)
        default:
          throw thrown instanceof StatusError
            ? new StatusError(thrown.kind, `Could not attach to network ${ref}: ${thrown.message}`, { cause: thrown })
            : thrown
      }
    }
  }

  private async waitForManagers(signal: AbortSignal): Promise<AttachmentManagers | 'none'> {
    while (this.managers === undefined) {
      let wake = (): void => undefined
      const decision = new Promise<void>((resolve) => (wake = resolve))
      this.decided.add(wake)
      await unlessAborted(decision, signal).finally(() => this.decided.delete(wake))
    }
    return this.managers
  }

  /** As in Docker, a name goes before the start of an id, also the name of a network that only the managers know. */
  private async meantLocally(ref: string): Promise<ReturnType<NetworkController['find']> | undefined> {
    const local = this.local(ref)
    if (!local || local.name === ref || ref.length >= shortIdLength) return local
    const asked = this.callManagers(ref, (managers, signal) => managers.find(ref, signal), findTimeoutMs)
    return (await asked.catch(() => undefined))?.spec.name === ref ? undefined : local
  }

  private local(ref: string): ReturnType<NetworkController['find']> | undefined {
    try {
      return this.deps.controller.find(ref)
    } catch (thrown) {
      if (kindOf(thrown) === 'notFound') return undefined
      throw thrown
    }
  }

  /** Whether the container uses this attachment. After a start of the daemon, its address tells. */
  private isHeld(task: Task): boolean {
    const [attachment] = task.networks
    const containerId = task.spec.attachment?.containerId
    if (!attachment || containerId === undefined) return false
    const held = this.held.get(keyOfTask(task))
    if (held) return held.taskId === task.id
    const endpoint = this.deps.controller
      .endpointsOf(containerId)
      .find(({ networkId }) => networkId === attachment.network.id)
    const own =
      endpoint &&
      attachment.addresses
        .map(stripPrefixLength)
        .some((one) => one === endpoint.ipv4Address || one === endpoint.ipv6Address)
    if (!own) return false
    this.hold(task.id, containerId, attachment.network.id)
    // It may have been renamed while no daemon could send the name.
    if (endpoint.containerName !== task.annotations.name) this.unsentNames.set(task.id, endpoint.containerName)
    void this.sendNames()
    return true
  }

  private hold(taskId: string, containerId: string, networkId: string): void {
    let leave: () => void = () => undefined
    const left = new Promise<void>((resolve) => (leave = resolve))
    this.held.set(keyOf(containerId, networkId), { taskId, containerId, networkId, left, leave })
  }

  private heldBy(containerId: string): Held[] {
    return [...this.held.values()].filter((held) => held.containerId === containerId)
  }

  /** The container left the network. If no manager answers now, the end of its task reports it. */
  private async giveBack(held: Held | undefined): Promise<void> {
    if (!held) return
    this.forget(held)
    const { managers } = this
    if (managers && managers !== 'none') await this.detach(managers, held.taskId)
  }

  private forget(held: Held): void {
    const key = keyOf(held.containerId, held.networkId)
    this.unsentNames.delete(held.taskId)
    if (this.held.get(key) === held) this.held.delete(key)
    held.leave()
  }

  /** Never rejects: a name that cannot be sent now is sent with the next session. */
  private async sendNames(): Promise<void> {
    this.sendRounds++
    const { managers } = this
    if (!managers || managers === 'none') return
    await Promise.all(
      [...this.unsentNames].map(([attachment, name]) => {
        const work = this.sending.get(attachment) ?? this.sendRenames(managers, attachment, name)
        this.sending.set(attachment, work)
        return work
      }),
    )
  }

  /** Sends one name after another, because the managers may handle parallel calls in any order. */
  private async sendRenames(managers: AttachmentManagers, attachment: string, first: string): Promise<void> {
    for (let name: string | undefined = first; name !== undefined; name = this.unsentNames.get(attachment)) {
      const { sendRounds } = this
      const sent = await this.sendName(managers, attachment, name)
      if (sent && this.unsentNames.get(attachment) === name) this.unsentNames.delete(attachment)
      // Another request came since, so the managers may answer by now.
      if (!sent && this.sendRounds === sendRounds) break
    }
    this.sending.delete(attachment)
  }

  private async sendName(managers: AttachmentManagers, attachment: string, name: string): Promise<boolean> {
    using limit = new TimeLimit(this.deps.clock, renameTimeoutMs, () => unavailable('no manager answered in time'))
    try {
      await managers.rename(attachment, name, limit.signal)
      return true
    } catch (thrown) {
      this.deps.log.debug("cannot report a container's new name to the managers", { err: thrown, attachment })
      return false
    }
  }

  private async detach(managers: AttachmentManagers, attachmentId: string): Promise<void> {
    using limit = new TimeLimit(this.deps.clock, detachTimeoutMs, () => unavailable('no manager answered in time'))
    try {
      await managers.detach(attachmentId, limit.signal)
    } catch (thrown) {
      this.deps.log.debug('cannot return an attachment yet', { err: thrown, attachment: attachmentId })
    }
  }
}

function keyOf(containerId: string, networkId: string): string {
  return `${containerId}/${networkId}`
}

function keyOfTask(task: Task): string {
  return keyOf(task.spec.attachment?.containerId ?? '', task.networks[0]?.network.id ?? '')
}

function stripPrefixLength(cidr: string): string {
  return cidr.split('/', 1)[0] as string
}
