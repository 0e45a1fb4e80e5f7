import type { RootCa } from '#model/cluster.js'
import type { NodeId } from '#model/ids.js'
import { CertificateState, type Node } from '#model/node.js'
import { subjectOf, type Issuer } from '#pki/issuer.js'
import { createJoinToken } from '#pki/join-token.js'
import { parseCertificate, rootDigest } from '#pki/root-ca.js'
import { batch } from '../../store/batch.js'
import type { ReadTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

/** A node that was issued a certificate of the new root is asked again if it does not use it within this time. */
const reissueAfterMs = 30_000

/**
 * Moves all nodes to a new root. Each is asked to renew its certificate. Once all use certificates of the new root, the
 * old one is no longer trusted, and join tokens name the new one. A node that is down delays this until it comes back
 * or is removed, because it would be locked out.
 */
class Rotation implements LoopHandler {
  readonly name = 'root rotation'
  readonly ignoresTasks = true
  private readonly issuers = new Map<string, Issuer>()
  private readonly waitingSinceMs = new Map<NodeId, number>()

  constructor(
    private readonly deps: LoopDeps,
    private readonly loop: Loop,
  ) {}

  reset(_tx: ReadTx): void {
    this.waitingSinceMs.clear()
  }

  observe(_change: StoreChange): void {
    // `run` reads the store again: rotations are rare.
  }

  async run(): Promise<void> {
    const { store, log } = this.deps
    const rotation = store.view().list('cluster')[0]?.rootCa.rotation
    if (!rotation) {
      this.waitingSinceMs.clear()
      return
    }
    const issuer = await this.issuerOf(rotation.certPem)
    const behind = store
      .view()
      .list('node')
      .filter((node) => !shows(node, issuer))
    if (behind.length === 0) return this.finish(rotation.certPem, issuer)
    const asked = behind.filter((node) => this.isToAsk(node, rotation))
    if (asked.length === 0) return
    log.info(`the root CA is rotated: ${asked.length} nodes are asked for new certificates`, { behind: behind.length })
    await batch(store, asked, (tx, { id, certificate }) => {
      const node = tx.get('node', id)
      if (
        !node ||
        node.certificate.state !== CertificateState.issued ||
        node.certificate.certificatePem !== certificate.certificatePem
      )
        return
      tx.update('node', { ...node, certificate: { ...node.certificate, state: CertificateState.rotate } })
    })
  }

  /** Nodes that were asked, or have answered, a short time ago are not asked again. */
  private isToAsk({ id, certificate }: Node, rotation: NonNullable<RootCa['rotation']>): boolean {
    if (certificate.state !== CertificateState.issued) {
      this.waitingSinceMs.delete(id)
      return false
    }
    if (!signedBy(certificate.certificatePem, rotation.certPem)) return true
    const nowMs = this.deps.clock.monotonicMs()
    const sinceMs = this.waitingSinceMs.get(id) ?? nowMs
    this.waitingSinceMs.set(id, sinceMs)
    if (nowMs - sinceMs >= reissueAfterMs) return this.waitingSinceMs.delete(id)
    this.loop.wakeWithin('reissue', reissueAfterMs)
    return false
  }

  /** Checks the nodes again within the transaction, because one may have joined. */
  private async finish(certPem: string, issuer: Issuer): Promise<void> {
    const digest = rootDigest(certPem)
    const joinTokens = { worker: createJoinToken(digest), manager: createJoinToken(digest) }
    const done = await this.deps.store.update((tx) => {
      const cluster = tx.list('cluster')[0]
      const rotation = cluster?.rootCa.rotation
      if (!cluster || rotation?.certPem !== certPem || !tx.list('node').every((node) => shows(node, issuer)))
        return false
      const { lastForcedRotation } = cluster.rootCa
      tx.update('cluster', {
        ...cluster,
        rootCa: { certPem, keyPem: rotation.keyPem, digest, joinTokens, lastForcedRotation },
      })
      return true
    })
    if (done) this.deps.log.info('the rotation of the root CA is complete', { digest })
  }

  private async issuerOf(certPem: string): Promise<Issuer> {
    const known = this.issuers.get(certPem)
    if (known) return known
    const issuer = await subjectOf(certPem)
    this.issuers.clear()
    this.issuers.set(certPem, issuer)
    return issuer
  }
}

/** Whether the node reports a certificate of this issuer. */
function shows({ description }: Node, { subject, publicKey }: Issuer): boolean {
  const tls = description?.tls
  return (
    tls !== undefined &&
    Buffer.compare(tls.issuerPublicKey, publicKey) === 0 &&
    Buffer.compare(tls.issuerSubject, subject) === 0
  )
}

function signedBy(chainPem: string | undefined, rootPem: string): boolean {
  return (
    chainPem !== undefined && chainPem !== '' && parseCertificate(chainPem).verify(parseCertificate(rootPem).publicKey)
  )
}

/** The loop that carries out a rotation of the root CA. Start it while leading. */
export function rotationLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, Rotation)
}
