import type { Clock } from '#base/clock.js'
import { invalid, StatusError, type ErrorKind } from '#base/errors.js'
import type { AuthConfig } from '#model/engine-api/image.js'
import { noCredentials, TokenCache } from '#registry/authorizer.js'
import { RegistryClient, type Ask } from '#registry/client.js'
import { ManifestCache } from '#registry/manifest-cache.js'
import { credentialsOf } from '#registry/credentials.js'
import { Endpoints } from '#registry/endpoints.js'
import { ConnectionError, ContentMismatchError, RegistryError } from '#registry/errors.js'
import { readBody, Transport } from '#registry/transport.js'
import { hasBlob, uploadData, uploadManifest } from '#registry/upload.js'
import { digestOf } from '#sys/digest.js'
import { systemRng } from '#sys/system-rng.js'
import { version } from '../../version.js'

/** More of a registry's answers is not read. */
const answerBytesMax = 4 * 1024 * 1024

/** Content of a registry, by its digest (image-spec, `descriptor.md`). */
export interface Descriptor {
  mediaType: string
  digest: string
  size: number
  annotations?: Record<string, string>
  artifactType?: string
}

export interface RegistryOptions {
  /** The registry may be reached without TLS. */
  insecure: boolean
  actions: 'pull' | 'pull,push'
  auth: AuthConfig
  clock: Clock
  signal: AbortSignal
}

/** One repository of a registry, for small documents: the daemon transfers images. */
export class DocumentRepository {
  /** One for each address to try, in order. An address that cannot be reached is dropped. */
  private readonly clients: RegistryClient[]

  constructor(
    private readonly host: string,
    private readonly name: string,
    private readonly options: RegistryOptions,
  ) {
    const { insecure, actions, auth, clock } = options
    const deps = {
      transport: new Transport({ userAgent: `skep/${version}` }),
      // Certificates are always verified, with the authorities of Node.js, which include NODE_EXTRA_CA_CERTS.
      trust: { of: () => Promise.resolve({ id: 'default', insecure: false }) },
      tokens: new TokenCache(clock),
      manifests: new ManifestCache(),
      clock,
      rng: systemRng,
    }
    this.clients = new Endpoints({ mirrors: [], insecure: insecure ? [host] : [] })
      .of(host)
      .map((endpoint) => new RegistryClient(deps, endpoint, credentialsOf(auth), [`repository:${name}:${actions}`]))
  }

  /** A manifest by its tag or digest. */
  async manifest(reference: string): Promise<{ digest: string; content: Buffer }> {
    const accept =
      'application/vnd.oci.image.manifest.v1+json, application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.v2+json'
    const content = await this.read(`manifests/${reference}`, { headers: { accept } })
    const digest = digestOf(content)
    if (reference.startsWith('sha256:') && reference !== digest)
      throw new StatusError('unavailable', `${this.host}: the manifest does not match its digest ${reference}`)
    return { digest, content }
  }

  async blob({ digest, size }: Descriptor): Promise<Buffer> {
    if (size > answerBytesMax)
      throw invalid(`${this.host}/${this.name}: ${digest} is larger than ${answerBytesMax} bytes`)
    const content = await this.read(`blobs/${digest}`, { verified: true })
    if (digestOf(content) !== digest)
      throw new StatusError('unavailable', `${this.host}: the content does not match its digest ${digest}`)
    return content
  }

  writeBlob(content: Buffer): Promise<void> {
    const { signal } = this.options
    return this.withClient(async (client) => {
      if (!(await hasBlob(client, this.name, digestOf(content), signal)))
        await uploadData(client, this.name, content, signal)
    })
  }

  /** Returns the status of a registry that refuses the manifest, for other reasons than missing permission. */
  writeManifest(tag: string, mediaType: string, data: Buffer): Promise<number> {
    const manifest = { data, descriptor: { mediaType, digest: digestOf(data) } }
    return this.withClient(async (client) => {
      try {
        await uploadManifest(client, this.name, tag, manifest, this.options.signal)
        return 201
      } catch (thrown) {
        const status = thrown instanceof RegistryError ? thrown.status : 0
        if (status >= 400 && status < 500 && ![401, 403, 407].includes(status)) return status
        throw thrown
      }
    })
  }

  private read(path: string, request: Pick<Ask, 'headers' | 'verified'>): Promise<Buffer> {
    return this.withClient(async (client) => {
      const answer = await client.ask(client.url(`${this.name}/${path}`), { ...request, signal: this.options.signal })
      return readBody(answer, answerBytesMax)
    })
  }

  /** Runs requests at the first address that answers. */
  private async withClient<T>(run: (client: RegistryClient) => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await run(this.clients[0] as RegistryClient)
      } catch (thrown) {
        if (!(thrown instanceof ConnectionError) || this.clients.length === 1) throw this.explain(thrown)
        this.clients.shift()
      }
    }
  }

  /** Adds the repository to the error of a request, and the remedy if there is one. */
  private explain(thrown: unknown): unknown {
    const error = (kind: ErrorKind, why: string): Error =>
      new StatusError(kind, `${this.host}/${this.name}: ${why}`, { cause: thrown })
    if (thrown instanceof ConnectionError || thrown instanceof ContentMismatchError)
      return error('unavailable', thrown.message)
    if (!(thrown instanceof RegistryError)) return thrown
    const { code, status, message } = thrown
    const login = `run "skep login ${this.host}"`
    if (code === noCredentials) return error('forbidden', `the registry wants credentials: ${login}`)
    if (status === 401) return error('forbidden', `${message}: ${login}`)
    return error(status === 404 ? 'notFound' : 'unavailable', `the registry answered ${status} ${message}`)
  }
}
