import type { ApiServer, TlsFiles, UserListener } from '#api/server.js'
import { managerNeeded } from '#api/swarm/manager-needed.js'
import type { SignInRequest, UsersBackend } from '#api/users/backend.js'
import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { OutsideNetwork } from '#engine/network/outside-network.js'
import type { Manager } from '#manager/manager.js'
import { apiAddressesIn, apiCaDigestIn } from '#manager/users/rules/api-addresses.js'
import { UserSessions } from '#manager/users/user-sessions.js'
import type { Issuer, IssuerSpec, VerifiedSignIn } from '#model/access/issuer.js'
import { formatSwarmAddress } from '#model/access/swarm-address.js'
import type { Credential, UserSession } from '#model/access/user.js'
import { splitAddress } from '#node/addresses.js'
import type { SwarmNode } from '#node/swarm-node.js'
import type { ProxySettings } from '#registry/proxies.js'
import { ApiPort } from './api-port.js'
import type { TokenVerifier } from './token-verifier.js'

interface DaemonUsersDeps {
  swarm(): Pick<SwarmNode, 'membership' | 'control'>
  /** Set for a daemon without root. */
  outside: OutsideNetwork | undefined
  proxies: ProxySettings
  clock: Clock
  log: Logger
}

interface ManagerParts {
  manager: Manager
  sessions: UserSessions
  port?: ApiPort
  verifier?: Promise<TokenVerifier>
}

/** Serves users while this node is a manager. */
export class DaemonUsers implements UsersBackend {
  private current: ManagerParts | undefined
  private server: ApiServer | undefined

  constructor(private readonly deps: DaemonUsersDeps) {}

  /** Why the API port is not open although it should be. */
  get portFailure(): string | undefined {
    return this.current?.port?.failure
  }

  /** The signal is aborted when the manager stops. */
  follow(manager: Manager, signal: AbortSignal): void {
    const { store, raft } = manager
    const sessions = new UserSessions({
      store,
      barrier: () => raft.confirmRead(),
      noteKeyUse: async (key) => this.deps.swarm().control().noteKeyUse(key),
      clock: this.deps.clock,
    })
    this.current = { manager, sessions }
    this.startPort()
    onAbort(signal, () => {
      sessions[Symbol.dispose]()
      this.current?.port?.[Symbol.dispose]()
      void this.current?.verifier?.then((verifier) => verifier[Symbol.dispose]())
      this.current = undefined
    })
  }

  /** After a restart, the manager is there before the server. */
  serveWith(server: ApiServer): void {
    this.server = server
    this.startPort()
  }

  openSession(credential: Credential, close: () => void): UserSession {
    return this.requireManager().sessions.open(credential, close)
  }

  listAddresses(): string[] {
    return this.current ? apiAddressesIn(this.current.manager.store.view()) : []
  }

  swarmAddress(): string {
    const managers = this.listAddresses()
    if (managers.length === 0) return ''
    return formatSwarmAddress({ managers, caDigest: apiCaDigestIn(this.requireManager().manager.store.view()) })
  }

  listIssuers(): Issuer[] {
    return this.requireManager().manager.store.view().list('issuer')
  }

  async checkIssuer(spec: IssuerSpec): Promise<string[]> {
    return (await this.loadVerifier()).checkIssuer(spec)
  }

  async verifyToken(request: SignInRequest): Promise<VerifiedSignIn> {
    // Without this, a stranger could make any manager load the libraries.
    if (this.listIssuers().length === 0)
      throw new StatusError('unauthorized', 'this swarm trusts no issuer: an admin can run "skep issuer add"')
    const verifier = await this.loadVerifier()
    return verifier.verify(this.requireManager().manager.store.view(), request)
  }

  /** Loads the verifier on first use, so that its libraries take no memory in a swarm without issuers. */
  private loadVerifier(): Promise<TokenVerifier> {
    const { proxies, clock } = this.deps
    const parts = this.requireManager()
    parts.verifier ??= import('./token-verifier.js').then((loaded) => new loaded.TokenVerifier(proxies, clock))
    return parts.verifier
  }

  private requireManager(): ManagerParts {
    if (this.current) return this.current
    // This throws the error that says why the host is no manager.
    this.deps.swarm().control()
    throw managerNeeded.worker()
  }

  private startPort(): void {
    const { current, server } = this
    if (!current || !server) return
    const { store } = current.manager
    current.port = new ApiPort({ ...this.deps, store, listen: (port, tls) => this.listen(server, port, tls) })
  }

  /** Listens on the address of `--listen-addr`, like the port for nodes. */
  private async listen(server: ApiServer, port: number, tls: TlsFiles): Promise<UserListener> {
    const { membership } = this.deps.swarm()
    if (!membership) throw managerNeeded.notInSwarm()
    const { host } = splitAddress(membership.state.listenAddress, port)
    const forwarded = this.deps.outside?.forward('tcp', host, port)
    try {
      const listener = await server.listenForUsers({ host: forwarded ? '0.0.0.0' : host, port }, tls, this)
      const close = (graceMs?: number): void => {
        listener.close(graceMs)
        forwarded?.close()
      }
      return { ...listener, close }
    } catch (thrown) {
      forwarded?.close()
      throw thrown
    }
  }
}
