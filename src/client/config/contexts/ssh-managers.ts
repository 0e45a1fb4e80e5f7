import type { Agent } from 'node:http'
import type { Duplex } from 'node:stream'
import { TimeLimit, type Clock } from '#base/clock.js'
import { messageOf, StatusError, unavailable } from '#base/errors.js'
import { parseHost } from '#client/host.js'
import { DaemonError, HttpClient, type ManagerChoice, type SshDialer } from '#client/http.js'
import { firstToAnswer, ManagerDialer, managersMax, type FoundManager } from '#client/manager-dialer.js'
import { listAddresses } from '#client/ssh-addresses.js'
import type { SystemInfo } from '#model/engine-api/system.js'
import type { Node } from '#model/engine-api/swarm.js'
import { explainRefusal, findLoginError } from './login-error.js'
import { createSharedSshDialer } from './shared-ssh.js'
import type { ContextStore, KnownSwarm, StoredContext } from './store.js'

/** In place of the usual 30 s, because there is another way. It covers the connection and sshd's greeting, but no prompt. */
const connectTimeoutSeconds = 10
/** The first manager fails by itself if its host is dead. If it is only slow, its user may be typing a password. */
const firstHeadStartMs = 15_000
const laterHeadStartMs = 1_000
const ownHostTimeoutMs = 120_000
/** A manager without a quorum holds a request for 20 s. Only a manager that is in use gets that long. */
const quorumWaitMs = 5_000
const quorumWaitInUseMs = 25_000
/** The swarm may reach the context's host while this machine does not, and each try then costs a timeout. */
const returnAfterMs = 120_000
/** Without a quorum anywhere, each search waits for all timeouts. */
const lastResortLifetimeMs = 60_000

export interface SshManagersDeps {
  store: ContextStore
  clock: Clock
  /** Of `ssh`, with the PATH on which it is found. */
  environment?: NodeJS.ProcessEnv
  /** Called when requests begin to go to a manager other than the context's host, with the reason if that was tried. */
  onStandIn: (address: string, reason: string | undefined) => void
}

type SwarmInfo = NonNullable<SystemInfo['Swarm']>

/**
 * The managers of a context over ssh. It learns them from the one that answers, and keeps them in the context. The
 * context's own host stays as it is, and is preferred while it works.
 */
export class SshManagers implements ManagerChoice {
  /** The manager in use, or else the one that is tried first. */
  address: string
  /** Whether a connection to the context's own host has failed at the login. */
  hasOwnHostFailed = false
  readonly dialOwnHost: SshDialer
  private swarm: KnownSwarm | undefined
  private readonly dialOther: SshDialer
  private readonly dialer: ManagerDialer
  private readonly clients = new Map<string, HttpClient>()
  private announced: string

  constructor(
    private readonly context: StoredContext,
    private readonly deps: SshManagersDeps,
  ) {
    const { clock, environment } = deps
    this.swarm = context.swarm
    this.address = this.swarm?.managers[0] ?? context.host
    this.announced = context.host
    const options = { clock, ...(environment && { environment }) }
    const dialOwn = createSharedSshDialer({ ...options, ...(this.swarm && { connectTimeoutSeconds }) })
    this.dialOwnHost = async (host) => {
      const connection = await dialOwn(host)
      return connection.once('close', () => (this.hasOwnHostFailed = findLoginError(connection.errored) !== undefined))
    }
    // The user has not named these hosts, and several are tried at once, so none may ask a question.
    this.dialOther = createSharedSshDialer({ ...options, connectTimeoutSeconds, neverAsks: true })
    this.dialer = new ManagerDialer((isInUse) => this.find(isInUse), clock)
  }

  /** The known managers, without the context's host. */
  get others(): string[] {
    return (this.swarm?.managers ?? []).filter((address) => address !== this.context.host)
  }

  connect(): Promise<Duplex> {
    return this.dialer.connect()
  }

  async sessions(): Promise<Agent | undefined> {
    return (await this.dialer.current()).sessions
  }

  doubt(): boolean {
    return this.dialer.doubt() && this.swarm !== undefined
  }

  /** The context's host has just failed, so the search tries it last. */
  passOverOwnHost(): void {
    const { swarm, others } = this
    if (!swarm) return
    this.address = others[0] ?? this.address
    this.save({ ...swarm, managers: others, failedAtMs: this.deps.clock.nowMs() })
    this.hasOwnHostFailed = false
  }

  /** Learns the managers again, after a command has changed them. A failure leaves what is known. */
  async refresh(): Promise<void> {
    await this.learnAt(this.address).catch(() => undefined)
  }

  /** The context's host has created or joined a swarm, which is the context's from now on. */
  async adoptOwnSwarm(): Promise<void> {
    this.save(undefined)
    this.address = this.context.host
    await this.refresh()
  }

  private async find(isInUse: boolean): Promise<FoundManager> {
    if (this.swarm) return this.search(this.swarm, isInUse)
    await this.learnAt(this.context.host)
    return { http: this.clientOf(this.context.host) }
  }

  /** Throws only if the host cannot be reached. Whatever else is wrong there, the command's own request will tell. */
  private async learnAt(address: string): Promise<void> {
    const info = await this.readInfo(address).catch((thrown: unknown) => {
      if (thrown instanceof DaemonError) return undefined
      throw thrown
    })
    if (!info?.Cluster?.ID || (this.swarm && this.swarm.id !== info.Cluster.ID)) return
    const nodes = await this.listManagers(address, info, quorumWaitMs).catch(() => undefined)
    if (nodes) this.learn(address, info, nodes, this.swarm?.failedAtMs)
  }

  private async search(swarm: KnownSwarm, isInUse: boolean): Promise<FoundManager> {
    const { host } = this.context
    const { clock } = this.deps
    /** Hosts of this swarm that answer, but cannot lead to a quorum. Commands such as `doctor` still work there. */
    const lastResorts = new Set<string>()
    let ownFailure: unknown
    let isOwnTried = false
    const ask = async (address: string, signal: AbortSignal) => {
      isOwnTried ||= address === host
      try {
        const info = await this.readInfo(address, signal)
        if (info.Cluster?.ID === swarm.id || (address === host && isStillMember(info, swarm))) lastResorts.add(address)
        this.checkIsManager(address, info, swarm)
        const nodes = await this.listManagers(address, info, isInUse ? quorumWaitInUseMs : quorumWaitMs, signal)
        return { address, info, nodes }
      } catch (thrown) {
        const failure = explainFailure(address, thrown, address === host)
        if (address === host && !signal.aborted) ownFailure = failure
        throw failure
      }
    }
    const order = [...new Set([this.address, ...swarm.managers, host])]
    try {
      const { address, info, nodes } = await firstToAnswer(order, clock, ask, {
        headStartMsOf: (one) => (one === order[0] || one === host ? firstHeadStartMs : laterHeadStartMs),
        timeoutMsOf: (one) => (one === host ? ownHostTimeoutMs : undefined),
      })
      this.learn(address, info, nodes, isOwnTried ? clock.nowMs() : swarm.failedAtMs)
      return this.use(address, ownFailure)
    } catch (thrown) {
      const [address] = lastResorts.has(host) ? [host] : lastResorts
      if (address === undefined) throw unavailable(messageOf(thrown), ownFailure)
      return { ...this.use(address, ownFailure), lifetimeMs: lastResortLifetimeMs }
    }
  }

  private use(address: string, ownFailure: unknown): FoundManager {
    if (address !== this.announced && address !== this.context.host)
      this.deps.onStandIn(address, ownFailure === undefined ? undefined : messageOf(ownFailure))
    this.address = this.announced = address
    return { http: this.clientOf(address) }
  }

  /** A name or a private address may lead to another machine from here, and a host may have been set up anew. */
  private checkIsManager(address: string, info: SwarmInfo, swarm: KnownSwarm): void {
    const { name, host } = this.context
    if (info.Cluster?.ID === swarm.id) return
    if (info.LocalNodeState === 'locked') throw unavailable('it is locked')
    const fault = info.Cluster?.ID ? 'it manages another swarm' : 'it is not a manager'
    if (address !== host) throw unavailable(fault)
    throw unavailable(
      `${fault}. To use it anyway, and forget the other managers, run "skep context update ${name} --docker host=${host}"`,
    )
  }

  private async readInfo(address: string, signal?: AbortSignal): Promise<SwarmInfo> {
    const info = await this.clientOf(address).json<SystemInfo | undefined>('GET', '/info', signal && { signal })
    return info?.Swarm ?? {}
  }

  /** Only a manager with a quorum answers. Empty if there is no other manager. */
  private async listManagers(address: string, info: SwarmInfo, waitMs: number, signal?: AbortSignal): Promise<Node[]> {
    if ((info.Managers ?? 0) <= 1) return []
    using limit = new TimeLimit(this.deps.clock, waitMs, () => unavailable('it has no quorum'), signal)
    const query = { filters: JSON.stringify({ role: ['manager'] }) }
    try {
      return await this.clientOf(address).json<Node[]>('GET', '/nodes', { query, signal: limit.signal })
    } catch (thrown) {
      throw limit.signal.reason ?? thrown
    }
  }

  /** `failedAtMs` is when the context's host was last tried in vain, and counts only if `address` is another. */
  private learn(address: string, info: SwarmInfo, nodes: readonly Node[], failedAtMs: number | undefined): void {
    const { host } = this.context
    const id = info.Cluster?.ID ?? ''
    const nodeId = (address === host ? info.NodeID : this.swarm?.nodeId) ?? ''
    const addressesOf = (node: Node): string[] => (node.ID === nodeId ? [host] : listAddresses(node, host, undefined))
    const all = [...nodes.filter(isWorking), ...nodes].flatMap(addressesOf)
    const isBack =
      nodes.some((node) => isWorking(node) && addressesOf(node).includes(host)) &&
      Math.abs(this.deps.clock.nowMs() - (failedAtMs ?? 0)) >= returnAfterMs
    const managers = [...new Set([...(isBack ? [host] : []), address, ...all])].slice(0, managersMax)
    if (managers.every((one) => one === host)) return this.save(undefined)
    this.save({ id, nodeId, managers, ...(address !== host && failedAtMs !== undefined && { failedAtMs }) })
  }

  private save(swarm: KnownSwarm | undefined): void {
    if (JSON.stringify(swarm) === JSON.stringify(this.swarm)) return
    this.swarm = swarm
    const { store } = this.deps
    try {
      const present = store.get(this.context.name)
      // The name may lead to another host by now.
      if (present.host === this.context.host) store.save({ ...present, swarm })
    } catch {
      // A context that is read-only, or was removed, still serves this command.
    }
  }

  private clientOf(address: string): HttpClient {
    const dial = address === this.context.host ? this.dialOwnHost : this.dialOther
    const client = this.clients.get(address) ?? new HttpClient(parseHost(address, false), undefined, dial)
    client.reuseSessions()
    this.clients.set(address, client)
    return client
  }
}

const isWorking = ({ Status, ManagerStatus }: Node): boolean =>
  Status?.State === 'ready' && ManagerStatus?.Reachability === 'reachable'

/** Only a running manager tells its swarm, and a node that is locked or broken does not even tell its id. */
const isStillMember = ({ NodeID, LocalNodeState }: SwarmInfo, { nodeId }: KnownSwarm): boolean =>
  NodeID ? NodeID === nodeId : LocalNodeState !== 'inactive'

/** A refusal by the context's own host ends the search, because hosts ban an address after a few of them. */
function explainFailure(address: string, thrown: unknown, isOwnHost: boolean): StatusError {
  const login = findLoginError(thrown)
  let message = login ? (explainRefusal(address, login.message) ?? login.message.trim()) : messageOf(thrown)
  if (login?.isRefused && !isOwnHost) message += `. To be asked for a password, put "-H ${address}" before the command`
  return new StatusError(isOwnHost && login?.isRefused ? 'unauthorized' : 'unavailable', message, { cause: thrown })
}
