import { delay } from '#base/clock.js'
import { kindOf, notFound, unavailable } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import { CertificateState, type NodeCertificate, type NodeRole } from '#model/node.js'
import type { Manager } from '#manager/manager.js'
import type { TlsIdentity } from '#wire/grpc/tls-identity.js'
import type { SimClock } from '../sim-clock.js'
import { updateAt } from './leader-update.js'
import type { Process } from './process.js'

const retryMs = 1_000

/**
 * Takes the place of the managers' certificate authority, whose cryptography does not wait for virtual time. The text
 * of a certificate is its role.
 */
export class SimAuthority {
  constructor(
    private readonly clock: SimClock,
    private readonly rng: Rng,
    /** The leader, if the node can reach it. */
    private readonly leaderOf: (nodeId: string) => Manager | undefined,
    private readonly leader: () => Manager | undefined,
  ) {}

  /** Requests a certificate, and returns its role. Throws `unavailable` if the leader cannot be reached. */
  async renew(nodeId: string): Promise<NodeRole> {
    await change(this.leaderOf(nodeId), this.clock, nodeId, (certificate) => ({
      ...certificate,
      state: CertificateState.pending,
    }))
      // A request that failed may have been committed all the same.
      .finally(() => this.sign(nodeId))
    for (;;) {
      await delay(this.clock, 20 + this.rng.below(200))
      const certificate = this.leaderOf(nodeId)?.store.view().get('node', nodeId)?.certificate
      if (!certificate) throw unavailable('no manager answers')
      // The next certificate may be wanted already, and is requested once this one has arrived.
      if (certificate.state !== CertificateState.pending && certificate.certificatePem !== undefined)
        return certificate.certificatePem as NodeRole
    }
  }

  /** Signs the request for the role that the node has by then, whatever becomes of the node. */
  private sign(nodeId: string): void {
    this.clock.setTimer(5 + this.rng.below(100), () => {
      change(this.leader(), this.clock, nodeId, (certificate) =>
        certificate.state === CertificateState.pending
          ? { ...certificate, state: CertificateState.issued, certificatePem: certificate.role }
          : certificate,
      ).catch((thrown: unknown) => {
        if (kindOf(thrown) !== 'notFound') this.sign(nodeId)
      })
    })
  }
}

async function change(
  leader: Manager | undefined,
  clock: SimClock,
  nodeId: string,
  make: (certificate: NodeCertificate) => NodeCertificate,
): Promise<void> {
  await updateAt(leader, clock, (tx) => {
    const node = tx.get('node', nodeId)
    if (!node) throw notFound(`node ${nodeId} not found`)
    const certificate = make(node.certificate)
    if (certificate !== node.certificate) tx.update('node', { ...node, certificate })
  })
}

/** The certificate on a host's disk. */
export interface HeldCertificate {
  role: NodeRole
}

/** A host's certificate as one run of its daemon uses and renews it. */
export class SimIdentity {
  private readonly listeners = new Set<() => void>()
  private readonly roleListeners = new Set<(role: NodeRole) => void>()
  private wanted = false
  private underWay = false

  constructor(
    private readonly process: Process,
    private readonly held: HeldCertificate,
    private readonly authority: SimAuthority,
    private readonly clock: SimClock,
  ) {}

  get role(): NodeRole {
    return this.held.role
  }
  get renewing(): boolean {
    return this.underWay
  }

  current(): TlsIdentity {
    return { nodeId: this.process.host, clusterId: 'cluster', certPem: '', keyPem: '', rootsPem: '' }
  }

  onChange(listener: () => void): () => void {
    this.listeners.add(listener)
    return () => this.listeners.delete(listener)
  }

  onRole(listener: (role: NodeRole) => void): () => void {
    this.roleListeners.add(listener)
    return () => this.roleListeners.delete(listener)
  }

  async trustRoots(): Promise<void> {}

  renewSoon(): void {
    const isIdle = !this.wanted && !this.underWay
    this.wanted = true
    if (isIdle) void this.renew()
  }

  private async renew(): Promise<void> {
    while (this.wanted && !this.process.dead) {
      this.wanted = false
      this.underWay = true
      const role = await this.authority.renew(this.process.host).catch(() => undefined)
      this.underWay = false
      if (this.process.dead) return
      if (role) this.take(role)
      else {
        this.wanted = true
        await delay(this.clock, retryMs)
      }
    }
  }

  private take(role: NodeRole): void {
    const isNew = role !== this.held.role
    this.held.role = role
    this.process.caller = { ...this.process.caller, role }
    for (const listener of this.listeners) listener()
    if (isNew) for (const listener of this.roleListeners) listener(role)
  }
}
