import type { Duplex } from 'node:stream'
import { onAbort, unlessAborted } from '#base/abort.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { kindOf, messageOf, StatusError, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { abortError, NotAppliedError } from '../grpc/error-status.js'
import type { PeerConnections } from './peer-connections.js'
import { exchangeMessages, type Member, type PeerAddress } from './peer-protocol.js'
import type { PeerManager, PeerRelay } from './peer-relay.js'
import type { PeerStream } from './peer-stream.js'
import type { PeerRequest } from './peers.js'

interface PeerClientDeps {
  nodeId: string
  connections: PeerConnections
  relay: PeerRelay
  /** Undefined on a worker. */
  manager(): PeerManager | undefined
  /** The managers that the leader has named, the best first. */
  listManagers(): PeerAddress[]
  clock: Clock
  log: Logger
}

/** Short, because a manager can relay. */
const directTimeoutMs = 1_000
const cutOffTimeoutMs = 5_000
/** The first round passes quickly over a manager that is away. The second one waits for a manager that is busy. */
const managerTimeoutsMs = [2_500, 10_000]
/** How long a manager's answer about a node is used, and so how long a removed node can still open streams. */
const memberMaxAgeMs = 2_000
const probeSilentPortAfterMs = 60_000

/** Opens streams to other nodes: directly if possible, or else through a manager. */
export class PeerClient {
  /** Recent and pending answers of managers, by node id. */
  private readonly members = new Map<string, Promise<Member | undefined>>()
  /** The nodes whose port drops packets, with the address and the monotonic time of the last attempt. */
  private readonly silentPorts = new Map<string, { address: string; triedMs: number }>()
  /** The manager that answered last. Those before it in the list may be away. */
  private preferredManagerId = ''

  constructor(private readonly deps: PeerClientDeps) {}

  /** See `Peers.open`. */
  async open(request: PeerRequest, signal: AbortSignal): Promise<Duplex> {
    const { nodeId, address } = request
    const member = address
      ? { ...address, nodeId, name: nodeId, isDown: false }
      : await unlessAborted(this.findMember(nodeId), signal, () => abortError(signal))
    if (!member) throw unavailable(`node ${request.nodeId} is not a member of the swarm`)
    const { name } = member
    if (member.isDown && !request.isCutOff) throw unavailable(`node ${name} is down`)
    const direct =
      request.isCutOff || address
        ? await this.deps.connections.connect(member, cutOffTimeoutMs, signal)
        : await this.connectDirectly(member, signal)
    const stream = direct ? await sendOpen(direct, member, request, signal) : await this.relay(member, request, signal)
    stream.peer = `node ${name}`
    const listener = onAbort(signal, () => stream.cut(abortError(signal)))
    return stream.once('close', () => listener[Symbol.dispose]())
  }

  /** Undefined if the node was removed or never joined. Throws `unavailable` if no manager answers. */
  findMember(nodeId: string): Promise<Member | undefined> {
    const manager = this.deps.manager()
    if (manager) return Promise.resolve(manager.findMember(nodeId))
    const known = this.members.get(nodeId)
    if (known) return known
    const asked = this.askManagers((address, timeoutMs) => this.askForMember(address, nodeId, timeoutMs))
    const forget = (): void => void this.members.delete(nodeId)
    this.members.set(nodeId, asked)
    asked.then((member) => (member ? this.deps.clock.setTimer(memberMaxAgeMs, forget) : forget()), forget)
    return asked
  }

  private async askForMember(manager: PeerAddress, nodeId: string, timeoutMs: number): Promise<Member | undefined> {
    const { connections, clock } = this.deps
    const late = (): Error => new StatusError('deadline', `no answer from ${manager.host}, port ${manager.port}`)
    using limit = new TimeLimit(clock, timeoutMs, late)
    try {
      const stream = await connections.connect(manager, timeoutMs, limit.signal)
      const { member } = await exchangeMessages(stream, { type: 'find', nodeId }, limit.signal)
      stream.destroy()
      return member
    } catch (thrown) {
      const reason = `no manager answers: ${messageOf(thrown)}`
      throw new NotAppliedError(reason, { cause: thrown })
    }
  }

  /** Undefined if the stream has to go through a manager. */
  private async connectDirectly(member: Member, signal: AbortSignal): Promise<PeerStream | undefined> {
    const silent = this.silentPorts.get(member.nodeId)
    if (silent?.address !== addressOf(member)) return this.tryPort(member, signal)
    const nowMs = this.deps.clock.monotonicMs()
    if (nowMs - silent.triedMs >= probeSilentPortAfterMs) {
      silent.triedMs = nowMs
      void this.tryPort(member).then((probe) => probe?.destroy())
    }
    return undefined
  }

  private async tryPort(member: Member, signal?: AbortSignal): Promise<PeerStream | undefined> {
    const { connections, clock, log } = this.deps
    try {
      const stream = await connections.connect(member, directTimeoutMs, signal)
      this.silentPorts.delete(member.nodeId)
      return stream
    } catch (thrown) {
      if (signal?.aborted) throw thrown
      log.debug('cannot connect to a node, so a manager relays', { node: member.name, err: thrown })
      // A refusal costs no time, and ends when the node's daemon has started.
      if (kindOf(thrown) === 'deadline')
        this.silentPorts.set(member.nodeId, { address: addressOf(member), triedMs: clock.monotonicMs() })
      return undefined
    }
  }

  private async relay(member: Member, request: PeerRequest, signal: AbortSignal): Promise<PeerStream> {
    const { nodeId, connections, relay } = this.deps
    return this.askManagers(async (manager, timeoutMs) => {
      if (manager.nodeId === nodeId) return relay.open(nodeId, request, signal)
      const stream = await connections.connect(manager, timeoutMs, signal).catch((thrown: unknown) => {
        if (signal.aborted) throw thrown
        throw new NotAppliedError(`no manager relays to node ${member.name}: ${messageOf(thrown)}`, { cause: thrown })
      })
      return sendOpen(stream, member, request, signal)
    })
  }

  /** Tries one manager after another, this node first, as long as they throw `NotAppliedError`. Late ones are asked again. */
  private async askManagers<T>(ask: (manager: PeerAddress, timeoutMs: number) => Promise<T>): Promise<T> {
    const firstId = this.deps.manager() ? this.deps.nodeId : this.preferredManagerId
    const rank = ({ nodeId }: PeerAddress): number => (nodeId === firstId ? 0 : 1)
    let failure: Error | undefined
    let managers = this.deps.listManagers().sort((a, b) => rank(a) - rank(b))
    for (const timeoutMs of managerTimeoutsMs) {
      const late: PeerAddress[] = []
      for (const manager of managers) {
        try {
          const result = await ask(manager, timeoutMs)
          this.preferredManagerId = manager.nodeId
          return result
        } catch (thrown) {
          if (!(thrown instanceof NotAppliedError)) throw thrown
          failure ??= thrown
          if (kindOf(thrown.cause) === 'deadline') late.push(manager)
        }
      }
      managers = late
    }
    throw failure ?? unavailable('this node knows no manager yet')
  }
}

const addressOf = ({ host, port }: PeerAddress): string => `${host} ${port}`

async function sendOpen(stream: PeerStream, to: Member, open: PeerRequest, signal: AbortSignal): Promise<PeerStream> {
  stream.peer = `node ${to.name}`
  await exchangeMessages(
    stream,
    { type: 'open', nodeId: to.nodeId, service: open.service, request: open.request },
    signal,
  )
  return stream
}
