import { anySignal } from '#base/abort.js'
import { CallLimit } from '#base/call-limit.js'
import { delay, type Clock } from '#base/clock.js'
import { conflict, StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import type { Cluster } from '#model/cluster.js'
import type { NodeId } from '#model/ids.js'
import { Availability, CertificateState, NodeRole, NodeState, type Node, type NodeCertificate } from '#model/node.js'
import { currentRelease, outdatedRemedy } from '#model/release.js'
import { readCsr } from '#pki/csr.js'
import { parseJoinToken, sameToken } from '#pki/join-token.js'
import type { CallContext, Caller, Handlers } from '#wire/service-table.js'
import type {
  CaMethods,
  IssueNodeCertificateRequest,
  NodeCertificateStatusResponse,
} from '#wire/services/ca-service.js'
import { trustedRoots } from './trust.js'
import { checkMayGrow } from './second-node.js'
import { checkMayManage, checkMayRun } from '../../store/releases.js'
import type { Store } from '../../store/store.js'

/** How long a request for a certificate's status is held open. */
const statusWaitMs = 20_000
/** How many such requests callers without a certificate may have open at once. */
const waitingMax = 500
/** A request for a certificate of a P-256 key is some 400 bytes. */
const csrBytesMax = 8 * 1024
/** The role in certificates of those whose disks the unlock key opens. */
const managerSubsystem = 'swarm-manager'

export interface AuthorityDeps {
  store: Store
  clock: Clock
  ids: IdSource
}

/**
 * The cluster's certificate authority as nodes call it, served by the leader. It only writes requests into the store,
 * and `signingLoop` answers them: an accepted request survives a change of leader.
 */
export class Authority {
  private readonly limit: CallLimit
  private waiting = 0

  constructor(private readonly deps: AuthorityDeps) {
    this.limit = new CallLimit(deps.clock, 'requests for certificates')
  }

  /** The handlers for `LeaderRouter.served(caService, …)`. */
  handlers(): Handlers<CaMethods> {
    return {
      getRootCaCertificate: async (_request, call) => {
        this.bound(call)
        const { rootCa, dataPathPort, isBesideDocker = false } = this.cluster()
        return { certificatePem: rootCa.certPem, dataPathPort, isBesideDocker, release: currentRelease }
      },
      issueNodeCertificate: async (request, call) => {
        this.bound(call)
        return { nodeId: await this.issue(request, call) }
      },
      nodeCertificateStatus: async ({ nodeId }, call) => {
        this.bound(call)
        return this.status(nodeId, call)
      },
      getUnlockKey: async () => {
        const cluster = this.cluster()
        const key = cluster.unlockKeys.find(({ subsystem }) => subsystem === managerSubsystem)?.key
        return { key: key ?? new Uint8Array(), version: cluster.meta.version }
      },
    }
  }

  private bound({ caller, remoteAddress }: CallContext): void {
    if (!caller) this.limit.take(remoteAddress)
  }

  private async issue(request: IssueNodeCertificateRequest, call: CallContext): Promise<string> {
    if (request.csrPem.length > csrBytesMax)
      throw new StatusError('invalid', `CSR of ${request.csrPem.length} bytes is too long`)
    if (request.token === '') {
      if (!call.caller) throw new StatusError('unauthorized', 'a valid join token is necessary to join this cluster')
      return this.renew(call.caller, request.csrPem)
    }
    const role = roleOfToken(this.cluster(), request.token)
    await readCsr(request.csrPem)
    return this.admit(role, request, call.remoteAddress)
  }

  /** Adds a new node. The token is checked again within the transaction, because it may have been rotated. */
  private admit(
    role: NodeRole,
    { csrPem, token, availability, release }: IssueNodeCertificateRequest,
    address: string,
  ): Promise<string> {
    if (availability !== '' && !(availability in Availability)) {
      throw new StatusError('invalid', `invalid availability "${availability}": it is active, pause or drain`)
    }
    const id = this.deps.ids.objectId() as NodeId
    return this.deps.store.update((tx) => {
      const cluster = tx.list('cluster')[0]
      if (!cluster || roleOfToken(cluster, token) !== role) throw staleToken()
      if (release === undefined) throw conflict(`this node's skep is too old for this swarm: ${outdatedRemedy}`)
      if (role === NodeRole.manager) checkMayManage(tx, release, 'this node')
      else checkMayRun(release, 'this node')
      checkMayGrow(tx)
      tx.create('node', {
        id,
        spec: { name: '', labels: {}, role, availability: availability || Availability.active },
        status: { state: NodeState.unknown, message: '', address },
        observedRole: role,
        certificate: { state: CertificateState.pending, message: '', role, csrPem, commonName: id },
      })
      return id
    })
  }

  /** A node with a certificate gets a new one, for the role that its spec names. */
  private async renew(caller: Caller, csrPem: string): Promise<string> {
    await readCsr(csrPem)
    return this.deps.store.update((tx) => {
      const node = tx.get('node', caller.nodeId)
      if (!node) {
        throw new StatusError(
          'notFound',
          `node ${caller.nodeId} is not part of this swarm any more: leave with --force and join again`,
        )
      }
      const { role, certificatePem } = node.certificate
      const certificate: NodeCertificate = {
        state: CertificateState.pending,
        message: '',
        role,
        csrPem,
        commonName: node.id,
      }
      // The old certificate's expiry says how long a removed node must be refused, until the new one is issued.
      tx.update('node', {
        ...node,
        certificate: { ...certificate, ...(certificatePem !== undefined && { certificatePem }) },
      })
      return node.id
    })
  }

  private async status(nodeId: string, call: CallContext): Promise<NodeCertificateStatusResponse> {
    if (!call.caller && this.waiting >= waitingMax)
      throw new StatusError('exhausted', 'too many nodes wait for their certificates: try again later')
    this.waiting++
    try {
      const node = await this.waitForAnswer(nodeId, call.signal)
      const { state, message, role, certificatePem } = node.certificate
      return {
        state: state === CertificateState.failed ? 'failed' : 'issued',
        message,
        role,
        certificatePem: certificatePem ?? '',
        rootCaPem: trustedRoots(this.cluster().rootCa),
      }
    } finally {
      this.waiting--
    }
  }

  /** Waits until the node's request is answered. */
  private async waitForAnswer(nodeId: string, signal: AbortSignal): Promise<Node> {
    const { tx, events } = this.deps.store.viewAndWatch((event) => event.table === 'node' && event.object.id === nodeId)
    const ended = new AbortController()
    using either = anySignal(signal, ended.signal)
    const timeout = delay(this.deps.clock, statusWaitMs, either).then(
      () => events.close(),
      () => events.close(),
    )
    try {
      let node = tx.get('node', nodeId)
      if (!node) throw new StatusError('notFound', `node ${nodeId} not found`)
      if (isSettled(node)) return node
      for await (const event of events) {
        if (event.table !== 'node') continue
        if (event.action === 'remove') throw new StatusError('notFound', `node ${nodeId} was removed`)
        node = event.object
        if (isSettled(node)) return node
      }
      throw new StatusError('unavailable', `the certificate of node ${nodeId} is not issued yet: ask again`)
    } finally {
      ended.abort()
      await timeout
    }
  }

  private cluster(): Cluster {
    const cluster = this.deps.store.view().list('cluster')[0]
    if (!cluster) throw new StatusError('unavailable', 'the swarm is being set up: try again')
    return cluster
  }
}

/**
 * Whether the request is answered. A certificate that was issued may be due for renewal before its node fetched it. It
 * is returned all the same, because the node asks for the next one only after that.
 */
function isSettled({ certificate: { state, certificatePem } }: Node): boolean {
  if (state === CertificateState.issued || state === CertificateState.failed) return true
  return (state === CertificateState.renew || state === CertificateState.rotate) && certificatePem !== undefined
}

/** The role that a join token stands for. Throws `invalid` with the reason. */
function roleOfToken({ rootCa }: Cluster, token: string): NodeRole {
  const given = token.trim()
  // Always compare both, so that the time taken reveals nothing.
  const [manager, worker] = [sameToken(given, rootCa.joinTokens.manager), sameToken(given, rootCa.joinTokens.worker)]
  if (manager) return NodeRole.manager
  if (worker) return NodeRole.worker
  if (parseJoinToken(given).rootDigest !== rootCa.digest) {
    throw new StatusError(
      'invalid',
      'invalid join token: it is of another swarm, or from before the root CA of this one was rotated',
    )
  }
  throw staleToken()
}

function staleToken(): StatusError {
  return new StatusError(
    'invalid',
    'invalid join token: it is wrong or was rotated. Print the current one on a manager with "skep swarm join-token worker" or "skep swarm join-token manager"',
  )
}
