import { anySignal } from '#base/abort.js'
import { Backoff } from '#base/backoff.js'
import { delay, rfc3339, type Clock } from '#base/clock.js'
import { messageOf, StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { jittered, type Rng } from '#base/rng.js'
import { NodeRole } from '#model/node.js'
import { isValidAt } from '#pki/certificate-grace.js'
import {
  readNodeCertificate,
  verifyNodeCertificate,
  verifyTimelessly,
  type NodeIdentity as CertificateIdentity,
} from '#pki/node-certificate.js'
import { backdateMs, parseCertificate, splitPem } from '#pki/root-ca.js'
import { trustAnchors } from '#pki/root-renewal.js'
import type { CaMethods } from '#wire/services/ca-service.js'
import type { Client } from '#wire/service-table.js'
import type { IdentitySource, TlsIdentity } from '#wire/grpc/tls-identity.js'
import type { IdentityFiles, NodeFiles } from './identity-files.js'
import { requestCertificate, type IssuedCertificate } from './join.js'
import { renewalTimeMs } from './renewal-time.js'

/** The longest pauses between attempts without a valid certificate. The whole swarm may be waiting for a manager. */
const returnPauseMaxMs = { manager: 3_000, worker: 12_000 } as const

/** The dependencies of an identity. */
export interface NodeIdentityDeps {
  files: IdentityFiles
  clock: Clock
  rng: Rng
  log: Logger
  /** Called with a new manager's identity before its key is written, so that encryption can be set up first. */
  beforeManager?: (identity: TlsIdentity) => Promise<void>
  /** Called before a worker's certificate replaces a manager's on disk. */
  beforeDemotion?: () => Promise<void>
}

/**
 * This node's identity: its certificate, on disk and on all connections. It is renewed in time, and when the managers
 * request it.
 */
export class NodeIdentity implements IdentitySource {
  private readonly listeners = new Set<() => void>()
  private readonly roleListeners = new Set<(role: NodeRole) => void>()
  private wake: (() => void) | undefined
  private wanted = false
  /** The role of the managers' last request. */
  private soughtRole: NodeRole | undefined
  /** Another role was requested than for the last attempt, so do not wait. */
  private urgent = false
  private inFlight = 0
  private anchors: { rootsPem: string; anchorsPem: string } | undefined
  /** When this process got the certificate, because another clock or an external CA has written its dates. */
  private receivedAtMs: number | undefined
  private isInterim = false

  private constructor(
    private readonly deps: NodeIdentityDeps,
    private held: NodeFiles,
    private identity: CertificateIdentity,
  ) {}

  /**
   * The identity on disk. Undefined if this node is not part of a swarm. Throws `invalid` if the certificate does not
   * match its key or root. It may have expired: see `isValid`.
   */
  static async load(deps: NodeIdentityDeps): Promise<NodeIdentity | undefined> {
    const files = await deps.files.load()
    if (!files) return undefined
    return new NodeIdentity(deps, files, verifyTimelessly(files.certPem, files.keyPem, files.rootsPem))
  }

  /** Uses a new identity, and saves it. */
  static async adopt(deps: NodeIdentityDeps, { certPem, keyPem, rootsPem }: NodeFiles): Promise<NodeIdentity> {
    const identity = verifyNodeCertificate(certPem, keyPem, rootsPem, deps.clock.nowMs())
    const files = { certPem, keyPem, rootsPem }
    if (identity.role === NodeRole.manager)
      await deps.beforeManager?.({ ...files, clusterId: identity.clusterId, nodeId: identity.nodeId })
    await deps.files.save(files)
    return new NodeIdentity(deps, files, identity)
  }

  get nodeId(): string {
    return this.identity.nodeId
  }
  get clusterId(): string {
    return this.identity.clusterId
  }
  /** The role in the certificate. */
  get role(): NodeRole {
    return this.identity.role
  }
  get expiresAtMs(): number {
    return this.identity.notAfterMs
  }
  /** Whether the certificate is valid now. Others refuse the connections of this node otherwise. */
  get isValid(): boolean {
    return isValidAt(this.identity, this.deps.clock.nowMs())
  }
  /** The holder and the dates in the certificate. */
  get certificate(): Readonly<CertificateIdentity> {
    return this.identity
  }

  /** Whether a certificate was requested and has not arrived. */
  get renewing(): boolean {
    return this.inFlight > 0
  }

  current(): TlsIdentity {
    const { rootsPem } = this.held
    if (this.anchors?.rootsPem !== rootsPem) this.anchors = { rootsPem, anchorsPem: trustAnchors(rootsPem) }
    return { ...this.held, rootsPem: this.anchors.anchorsPem, clusterId: this.clusterId, nodeId: this.nodeId }
  }

  /** The roots as the managers have sent them. Those of `current` are for TLS. */
  get rootsPem(): string {
    return this.held.rootsPem
  }

  onChange(listener: () => void): () => void {
    this.listeners.add(listener)
    return () => this.listeners.delete(listener)
  }

  /** Calls `listener` with the new role after a promotion or demotion took effect in the certificate. */
  onRole(listener: (role: NodeRole) => void): () => void {
    this.roleListeners.add(listener)
    return () => this.roleListeners.delete(listener)
  }

  /**
   * The managers request a renewal, for a change of role or a new root. It happens soon instead of at its regular time.
   * Failed attempts keep their pauses, but a request for another `role` is carried out at once.
   */
  renewSoon(role: NodeRole = this.role): void {
    this.wanted = true
    if (role !== (this.soughtRole ?? this.role)) this.urgent = true
    this.soughtRole = role
    this.wake?.()
  }

  /**
   * An interim certificate is renewed only now that the managers have recorded its key. If a crash took the next one,
   * they would otherwise know no key that this node has.
   */
  sessionHasBegun(): void {
    if (this.isInterim) this.retryNow()
  }

  /** The wall clock was set: renews now if that is due, or could not be done by the old time. */
  clockWasSet(): void {
    if (this.wanted || !this.isValid || this.deps.clock.nowMs() >= this.renewalAtMs()) this.retryNow()
  }

  /** Renews without the pause after a failed attempt. */
  retryNow(): void {
    this.wanted = true
    this.urgent = true
    this.wake?.()
  }

  /** Sets the trusted roots. Refuses a text without a certificate, because trusting nobody cannot be undone. */
  async trustRoots(rootsPem: string): Promise<void> {
    const roots = splitPem(rootsPem)
    if (roots.length === 0) throw new StatusError('invalid', 'the managers sent no root certificate')
    const trusted = roots.join('')
    if (trusted === splitPem(this.held.rootsPem).join('')) return
    for (const root of roots) parseCertificate(root)
    await this.deps.files.saveRoots(trusted)
    this.held = { ...this.held, rootsPem: trusted }
    this.notifyListeners()
  }

  /** Requests a certificate for a new key now. `ca` chooses a manager for each request. */
  async renew(ca: () => Client<CaMethods>, signal: AbortSignal): Promise<void> {
    await this.replace(() => requestCertificate(ca, this.held.rootsPem, { clock: this.deps.clock, signal }), false)
  }

  /** Uses a verified certificate for the present key. The next session brings the roots, and an ordinary renewal. */
  async takeInterim(certPem: string): Promise<void> {
    await this.replace(async () => ({ ...this.held, ...readNodeCertificate(certPem), certPem }), true)
  }

  private async replace(request: () => Promise<IssuedCertificate>, isInterim: boolean): Promise<void> {
    const before = this.role
    this.inFlight++
    try {
      await this.take(await request())
      this.isInterim = isInterim
    } finally {
      this.inFlight--
    }
    this.notifyListeners()
    if (this.role !== before) for (const listener of this.roleListeners) listener(this.role)
  }

  private async take(issued: IssuedCertificate): Promise<void> {
    if (issued.nodeId !== this.nodeId)
      throw new StatusError('internal', `renewal gave the certificate of node ${issued.nodeId}`)
    const { certPem, keyPem, rootsPem } = issued
    if (issued.role === NodeRole.manager)
      await this.deps.beforeManager?.({ certPem, keyPem, rootsPem, clusterId: this.clusterId, nodeId: this.nodeId })
    else if (this.role === NodeRole.manager) await this.deps.beforeDemotion?.()
    await this.deps.files.save({ certPem, keyPem, rootsPem })
    this.held = { certPem, keyPem, rootsPem }
    this.identity = readNodeCertificate(certPem)
    this.receivedAtMs = this.deps.clock.nowMs()
    this.deps.log.info('certificate renewed', { role: this.role, expires: rfc3339(this.expiresAtMs) })
  }

  /**
   * Renews when that is due or requested, and retries until it succeeds. While the certificate is not valid, each attempt
   * is one of `comeBack`. Ends when aborted.
   */
  async keepRenewed(
    ca: () => Client<CaMethods>,
    signal: AbortSignal,
    comeBack = (): Promise<void> => this.renew(ca, signal),
  ): Promise<void> {
    const { clock, rng, log } = this.deps
    const backoff = new Backoff(rng, 1_000, 5 * 60_000)
    let loggedReason = ''
    while (!signal.aborted) {
      const leftMs = this.isValid ? Math.max(0, this.renewalAtMs() - clock.nowMs()) : 0
      if (!this.wanted) await this.pause(leftMs, () => this.wanted, signal)
      if (signal.aborted) return
      this.wanted = false
      this.urgent = false
      try {
        await (this.isValid ? this.renew(ca, signal) : comeBack())
        backoff.reset()
        loggedReason = ''
      } catch (thrown) {
        if (signal.aborted) return
        this.wanted = true
        const reason = messageOf(thrown)
        if (this.isValid)
          log.warn(`certificate not renewed, it expires at ${rfc3339(this.expiresAtMs)}: ${reason}`, { err: thrown })
        else if (reason !== loggedReason) log.error(`this node cannot take part in its swarm: ${reason}`)
        loggedReason = reason
        const pauseMaxMs = this.isValid ? Infinity : jittered(rng, returnPauseMaxMs[this.role], 0.2)
        if (!this.urgent) await this.pause(Math.min(backoff.nextMs(), pauseMaxMs), () => this.urgent, signal)
        if (this.urgent) backoff.reset()
      }
    }
  }

  private renewalAtMs(): number {
    const { notBeforeMs, notAfterMs } = this.identity
    // The certificate is valid from an hour before its creation.
    const madeMs = this.receivedAtMs ?? Math.min(notBeforeMs + backdateMs, notAfterMs)
    return renewalTimeMs(madeMs, notAfterMs, this.deps.rng)
  }

  /** Ends early once `over` is true, which `renewSoon` may cause. */
  private async pause(ms: number, over: () => boolean, signal: AbortSignal): Promise<void> {
    const woken = new AbortController()
    this.wake = () => {
      if (over()) woken.abort(new Error('woken'))
    }
    using either = anySignal(signal, woken.signal)
    await delay(this.deps.clock, ms, either).catch(() => undefined)
    this.wake = undefined
  }

  private notifyListeners(): void {
    for (const listener of this.listeners) listener()
  }
}
