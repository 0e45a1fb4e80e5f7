import { backoffMs } from '#base/backoff.js'
import { kindOf, messageOf, StatusError } from '#base/errors.js'
import type { NodeId } from '#model/ids.js'
import { CertificateState, type Node, type NodeCertificate } from '#model/node.js'
import { issueNodeCertificate } from '#pki/node-certificate.js'
import type { SignExternally } from './external-ca.js'
import { signerOf } from './trust.js'
import type { ReadTx } from '../../store/store.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

/** Requests handled at once. An external CA may be slow, and no node should wait for another's certificate. */
const atOnce = 16

/** Signs nodes' certificate requests: `pending` becomes `issued`, or `failed` with the reason. */
class Signing implements LoopHandler {
  readonly name = 'certificate signing'
  readonly ignoresTasks = true
  private readonly pending = new Set<NodeId>()
  /** One request of a node at a time. The node may send another while its first is handled. */
  private readonly requests: Jobs<NodeId>

  constructor(
    private readonly deps: LoopDeps & { signExternally: SignExternally | undefined },
    loop: Loop,
  ) {
    this.requests = loop.jobs({
      atOnce,
      run: (id, signal) => this.sign(id, signal),
      onFailure: (id, err) => {
        this.pending.add(id)
        const level = kindOf(err) === 'unavailable' ? 'debug' : 'error'
        deps.log[level](`cannot store the certificate of node ${id}, retrying`, { err })
      },
      pauseMs: (failures) => backoffMs(deps.rng, 20, 5_000, failures),
    })
  }

  reset(tx: ReadTx): void {
    this.pending.clear()
    for (const node of tx.list('node')) this.trackRequest(node)
  }

  observe(change: StoreChange): void {
    if (change.table === 'node' && change.action !== 'remove') this.trackRequest(change.object)
  }

  async run(): Promise<void> {
    for (const id of this.pending) {
      if (this.requests.isFull) return
      if (this.requests.has(id)) continue
      this.pending.delete(id)
      this.requests.start(id, id)
    }
  }

  private trackRequest({ id, certificate }: Node): void {
    if (certificate.state !== CertificateState.pending || certificate.csrPem === undefined) return
    this.pending.add(id)
  }

  private async sign(id: NodeId, signal: AbortSignal): Promise<void> {
    const { store } = this.deps
    const asked = store.view().get('node', id)?.certificate
    if (asked?.state !== CertificateState.pending || asked.csrPem === undefined) return
    const answer = await this.answer(id, asked, asked.csrPem, signal)
    await store.update((tx) => {
      const node = tx.get('node', id)
      // The node has sent another request, or for another role: that one is signed next.
      if (!node || node.certificate.csrPem !== asked.csrPem || node.certificate.role !== asked.role) return
      tx.update('node', { ...node, certificate: answer })
    })
  }

  private async answer(
    id: NodeId,
    asked: NodeCertificate,
    csrPem: string,
    signal: AbortSignal,
  ): Promise<NodeCertificate> {
    const cluster = this.deps.store.view().list('cluster')[0]
    try {
      if (!cluster) throw new StatusError('unavailable', 'the swarm has no root CA yet')
      const signer = signerOf(cluster.rootCa)
      const external = this.deps.signExternally?.(cluster, { csrPem, nodeId: id, role: asked.role }, signal)
      if (!external && signer.keyPem === '')
        throw new StatusError('unavailable', 'the key of the root is with an external CA, and the swarm names none')
      const certificatePem = await (external ??
        issueNodeCertificate(signer, {
          csrPem,
          nodeId: id,
          role: asked.role,
          clusterId: cluster.id,
          validityMs: cluster.spec.ca.nodeCertExpiryNs / 1e6,
          nowMs: this.deps.clock.nowMs(),
        }))
      this.deps.log.info(`certificate issued for node ${id}`, { role: asked.role })
      return {
        ...asked,
        state: CertificateState.issued,
        message: '',
        certificatePem: certificatePem + signer.intermediatesPem,
      }
    } catch (thrown) {
      // The next leader signs it.
      signal.throwIfAborted()
      this.deps.log.warn(`certificate not issued for node ${id}`, { err: thrown })
      return { ...asked, state: CertificateState.failed, message: messageOf(thrown) }
    }
  }
}

/** The loop that signs certificates, through an external CA if the cluster has one. Start it while leading. */
export const signingLoop = (deps: LoopDeps, signExternally?: SignExternally): StoreLoop =>
  new StoreLoop({ ...deps, signExternally }, Signing)
