import { must } from '#base/assert.js'
import { certificateLoop } from '#manager/http/certificate-loop.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import type { WriteTx } from '#manager/store/store.js'
import {
  httpAuthorityId,
  type AcmeAccount,
  type HttpCertificate,
  type IssuedCertificate,
} from '#model/http/http-certificate.js'
import { httpLabel } from '#model/http/http-route.js'
import { fallbackCertificateName } from '#model/http/http-secret-rows.js'
import { httpConfig, type HttpConfig } from '#model/http/http-settings.js'
import { codec } from '#wire/encoding/codec.js'
import { skep } from '#wire/gen/skep.js'
import { eventually } from '#test/support/eventually.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { cluster, secret, service, serviceSpec } from '#test/support/cluster/objects.js'

export const dayMs = 24 * 3600_000

export const bcrypt = '$2y$04$JYnCbDj8HawnR4mvW7f5AOtu2prTlyvh9opnGysSLSd3a4MCRrl.G'

export async function ownPem(name: string): Promise<string> {
  const { pem, keyPem } = await issueCertificate(name, await issueCertificate('root'))
  return `${pem}\n${keyPem}`
}

export function fromAcme(nowMs: number, days: number): IssuedCertificate {
  const times = { notBeforeMs: nowMs, notAfterMs: nowMs + days * dayMs }
  return { source: 'acme', origin: 'https://acme.test/', chainPem: `chain ${nowMs}`, keyPem: 'key', ...times }
}

export function acmeAccount(directoryUrl: string): Omit<AcmeAccount, 'meta'> {
  return {
    ...codec<AcmeAccount>(skep.v1.AcmeAccount).decode(new Uint8Array()),
    id: directoryUrl,
    keyPem: 'key of the account',
    thumbprint: 'thumbprint',
  }
}

/** A store with one node and the loop for certificates. Its clock starts at the real time, which TLS compares with. */
export class CertificateFixture implements AsyncDisposable {
  readonly manager = new TestManager()
  readonly store = this.manager.store
  readonly clock = this.manager.clock
  private loop: StoreLoop | undefined

  static async start(): Promise<CertificateFixture> {
    const fixture = new CertificateFixture()
    fixture.clock.setWall(Date.now() - fixture.clock.nowMs())
    await fixture.store.update((tx) => {
      tx.create('cluster', cluster())
      tx.create('node', testNode('n1'))
    })
    await fixture.changeLeader()
    return fixture
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loop?.[Symbol.asyncDispose]()
    await this.manager[Symbol.asyncDispose]()
  }

  async changeLeader(): Promise<void> {
    await this.loop?.[Symbol.asyncDispose]()
    this.loop = certificateLoop(this.manager.deps)
    this.loop.start()
    await this.manager.quiet()
  }

  async write(change: (tx: WriteTx) => void): Promise<void> {
    await this.store.update(change)
    await this.manager.quiet()
  }

  /** Creates or updates the service, and waits until the loop has seen a route. */
  async route(name: string, label: string): Promise<void> {
    const spec = serviceSpec(name, { labels: { [httpLabel]: label } })
    await this.write((tx) => {
      const old = tx.get('service', name)
      if (old) tx.update('service', { ...old, spec })
      else tx.create('service', service(name, { spec }))
    })
    await this.issued(fallbackCertificateName)
  }

  /** Gives the name to a new secret, as a new version does. */
  setSecret(name: string, text: string): Promise<void> {
    return this.write((tx) => {
      const old = tx.byName('secret', name)
      if (old) tx.update('secret', { ...old, spec: { ...old.spec, name: `${name}@${old.id}` } })
      tx.create('secret', secret(this.manager.ids.objectId(), { spec: { name, labels: {}, data: Buffer.from(text) } }))
    })
  }

  setConfig(config: Partial<HttpConfig>): Promise<void> {
    return this.write((tx) => {
      const old = must(tx.list('cluster')[0], 'there is a cluster')
      tx.update('cluster', { ...old, spec: { ...old.spec, http: { ...httpConfig.zero(), ...config } } })
    })
  }

  /** Writes as the loop for ACME does. */
  changeRecord(name: string, change: Partial<HttpCertificate>): Promise<void> {
    return this.write((tx) => tx.update('httpCertificate', { ...must(this.record(name), name), ...change }))
  }

  /** Sets the wall clock, and tells the loop as a leader does. No timer fires. */
  setClock(byMs: number): void {
    this.clock.setWall(byMs)
    this.loop?.clockWasSet()
  }

  /** Sets the wall clock forward, and lets the loop's timer fire. */
  async passDays(days: number): Promise<void> {
    this.clock.setWall(days * dayMs - 3600_000)
    await this.clock.advance(3600_000)
    await this.manager.quiet()
  }

  record(name: string): HttpCertificate | undefined {
    return this.store.view().get('httpCertificate', name)
  }

  /** Waits for a certificate other than `old`. */
  issued(name: string, old?: IssuedCertificate): Promise<IssuedCertificate> {
    const find = (): IssuedCertificate | undefined => {
      const issued = this.record(name)?.issued
      return issued?.chainPem === old?.chainPem ? undefined : issued
    }
    return eventually(`a certificate for ${name}`, find, { everyMs: 2 })
  }

  get rootPem(): string {
    return must(this.store.view().get('httpAuthority', httpAuthorityId), 'there is an authority').certPem
  }
}
