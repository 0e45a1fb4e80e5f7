import { CallLimit } from '#base/call-limit.js'
import type { Clock } from '#base/clock.js'
import { messageOf, unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Cluster } from '#model/cluster.js'
import { isValidAt } from '#pki/certificate-grace.js'
import { checkChain, issueNodeCertificate, readNodeCertificate } from '#pki/node-certificate.js'
import { keyDigestOf, readReturnProof } from '#pki/return-proof.js'
import type { Leadership } from '#wire/forwarding/leader-proxy.js'
import type { IdentitySource } from '#wire/grpc/tls-identity.js'
import type { CallContext, Handlers } from '#wire/service-table.js'
import type { ReturnMethods, ReturnRequest, ReturnResponse } from '#wire/services/return-service.js'
import type { Store } from '../../store/store.js'
import { externalSigner, type ExternalRequest } from './external-ca.js'
import { judgeReturn } from './return-rules.js'
import { findOwnSigner, signerOf, trustedRoots } from './trust.js'

/** Long enough for an election, a session and an ordinary renewal, also between clocks that differ somewhat. */
const interimValidityMs = 3600_000

export interface ReturnsDeps {
  identity: IdentitySource
  store: Store
  raft: { isMember(nodeId: string): boolean }
  leadership: Leadership
  clock: Clock
  log: Logger
}

/**
 * Gives a member whose certificate is not valid an interim one for the same key, with which it renews as usual. Nothing is
 * stored, so a crash on either side loses nothing. The leader answers. While there is none, each manager answers the
 * other managers, who could otherwise never elect one. No manager answers itself, because it cannot know that it was removed.
 */
export class Returns {
  private readonly limit: CallLimit
  private readonly consents = new Set<(nodeId: string) => boolean>()

  constructor(private readonly deps: ReturnsDeps) {
    this.limit = new CallLimit(deps.clock, 'requests to return')
  }

  handlers(): Handlers<ReturnMethods> {
    return { ask: (request, call) => this.answer(request, call) }
  }

  /** Until the result is disposed, these managers may return after their grace, while there is no leader. */
  consent(covers: (nodeId: string) => boolean): Disposable {
    this.consents.add(covers)
    return { [Symbol.dispose]: () => void this.consents.delete(covers) }
  }

  private async answer({ certificatePem, csrPem }: ReturnRequest, call: CallContext): Promise<ReturnResponse> {
    const { identity, store, raft, leadership, clock, log } = this.deps
    this.limit.take(call.remoteAddress)
    const applicant = { ...readNodeCertificate(certificatePem), keyDigest: keyDigestOf(certificatePem) }
    const proof = await readReturnProof(csrPem, certificatePem)
    const { nodeId } = applicant
    const isLeader = leadership.current()?.self === true
    const base = { isFromLeader: isLeader, certificatePem: '', message: '' }
    const view = store.view()
    const [cluster] = view.list('cluster')
    if (!cluster || (!isLeader && nodeId === identity.current().nodeId)) return { ...base, state: 'no-leader' }
    // A rotation of the root waits for all members, so a certificate of an earlier root is not a member's present one.
    if (applicant.clusterId !== cluster.id || !isSignedFor(cluster, certificatePem))
      return { ...base, state: isLeader ? 'removed' : 'no-leader' }
    const verdict = judgeReturn(applicant, {
      cluster,
      node: view.get('node', nodeId),
      isRaftMember: raft.isMember(nodeId),
      isLeader,
      hasConsent: proof.hasConsent || [...this.consents].some((covers) => covers(nodeId)),
      nowMs: clock.nowMs(),
    })
    if ('refusal' in verdict) return { ...base, state: verdict.refusal }
    const { role } = verdict
    try {
      const interimPem = await this.sign(cluster, { csrPem, nodeId, role }, call.signal)
      log.info(`node ${nodeId} returns with an interim certificate`, { role, address: call.remoteAddress })
      return { ...base, state: 'issued', certificatePem: interimPem }
    } catch (thrown) {
      log.warn(`interim certificate not issued for node ${nodeId}`, { err: thrown })
      return { ...base, state: 'failed', message: messageOf(thrown) }
    }
  }

  /** The swarm's own key comes first, because an external CA may refuse a manager whose certificate has expired. */
  private async sign(cluster: Cluster, request: ExternalRequest, signal: AbortSignal): Promise<string> {
    const { identity, clock } = this.deps
    const signer = findOwnSigner(cluster)
    if (signer) {
      const options = { ...request, clusterId: cluster.id, validityMs: interimValidityMs, nowMs: clock.nowMs() }
      return (await issueNodeCertificate(signer, options)) + signer.intermediatesPem
    }
    const external = externalSigner(() => identity.current(), clock)(cluster, request, signal)
    if (!external) throw unavailable('the key of the root is with an external CA, and the swarm names none')
    try {
      return (await external) + signerOf(cluster.rootCa).intermediatesPem
    } catch (thrown) {
      if (isValidAt(readNodeCertificate(identity.current().certPem), clock.nowMs())) throw thrown
      throw unavailable(`the CA has to accept the expired certificate of a manager once, but ${messageOf(thrown)}`)
    }
  }
}

function isSignedFor({ rootCa }: Cluster, chainPem: string): boolean {
  try {
    checkChain(chainPem, trustedRoots(rootCa))
    return true
  } catch {
    return false
  }
}
