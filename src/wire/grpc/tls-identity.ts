import type { experimental } from '@grpc/grpc-js'

/** A node's certificate and trusted roots, all PEM. */
export interface TlsIdentity {
  /** The node's certificate, followed by intermediates. */
  certPem: string
  keyPem: string
  /** The roots to trust. */
  rootsPem: string
  clusterId: string
  nodeId: string
}

/** The current identity. It changes when the certificate is renewed. */
export interface IdentitySource {
  current(): TlsIdentity
  /** Calls `listener` after each change. Returns a function that stops it. */
  onChange(listener: () => void): () => void
}

/** An identity that never changes. */
export const fixedIdentity = (identity: TlsIdentity): IdentitySource => ({
  current: () => identity,
  onChange: () => () => undefined,
})

type CertificateProvider = Parameters<typeof experimental.createCertificateProviderServerCredentials>[0]
type CaListener = Parameters<CertificateProvider['addCaCertificateListener']>[0]
type IdentityListener = Parameters<CertificateProvider['addIdentityCertificateListener']>[0]

/** Passes an identity and its changes to a gRPC server, which uses them for new connections. */
export class ServerCertificates implements CertificateProvider {
  private readonly ca = new Set<CaListener>()
  private readonly identity = new Set<IdentityListener>()
  private readonly stop: () => void

  constructor(private readonly source: IdentitySource) {
    this.stop = source.onChange(() => {
      for (const listener of this.ca) this.notifyCaListener(listener)
      for (const listener of this.identity) this.notifyIdentityListener(listener)
    })
  }

  addCaCertificateListener(listener: CaListener): void {
    this.ca.add(listener)
    // Later, because the library records a first value only after this call has returned.
    queueMicrotask(() => this.notifyCaListener(listener))
  }

  removeCaCertificateListener(listener: CaListener): void {
    this.ca.delete(listener)
  }

  addIdentityCertificateListener(listener: IdentityListener): void {
    this.identity.add(listener)
    queueMicrotask(() => this.notifyIdentityListener(listener))
  }

  removeIdentityCertificateListener(listener: IdentityListener): void {
    this.identity.delete(listener)
  }

  close(): void {
    this.stop()
  }

  private notifyCaListener(listener: CaListener): void {
    listener({ caCertificate: Buffer.from(this.source.current().rootsPem) })
  }

  private notifyIdentityListener(listener: IdentityListener): void {
    const { certPem, keyPem } = this.source.current()
    listener({ certificate: Buffer.from(certPem), privateKey: Buffer.from(keyPem) })
  }
}
