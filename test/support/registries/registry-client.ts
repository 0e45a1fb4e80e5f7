import { seededRng } from '#base/rng.js'
import { TokenCache } from '#registry/authorizer.js'
import { RegistryClient } from '#registry/client.js'
import { ManifestCache } from '#registry/manifest-cache.js'
import { Transport } from '#registry/transport.js'
import { TrustStore } from '#registry/trust-store.js'
import { systemClock } from '#sys/system-clock.js'

/** A client for a registry on loopback, without anything else of a host. */
export class TestRegistryClient implements Disposable {
  private readonly transport = new Transport({ userAgent: 'skep/test' })
  readonly client: RegistryClient

  constructor(host: string) {
    const deps = {
      transport: this.transport,
      trust: new TrustStore([]),
      manifests: new ManifestCache(),
      clock: systemClock,
      rng: seededRng(1),
    }
    const endpoint = { origin: `http://${host}`, prefix: '', mirror: false, insecure: true }
    this.client = new RegistryClient({ ...deps, tokens: new TokenCache(systemClock) }, endpoint, {}, [])
  }

  [Symbol.dispose](): void {
    this.transport[Symbol.dispose]()
  }
}
