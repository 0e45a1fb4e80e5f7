import type { Clock } from '#base/clock.js'
import { must } from '#base/assert.js'
import { invalid, notFound, StatusError } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { RecentEntries } from '#base/recent-entries.js'
import { digestOf } from '#sys/digest.js'
import type { Rng } from '#base/rng.js'
import type { DistributionInspect, ImageSearchResponseItem } from '#model/engine-api/image.js'
import { hostPlatform, parsePlatform, type Descriptor, type Digest, type Platform } from '../descriptor.js'
import type { ImageStore } from '../image-store.js'
import { isIndex, parseIndex, type ImageConfigFile } from '../manifest.js'
import type { Progress } from '../progress.js'
import { familiarName, familiarRepository, withDefaultTag, type Reference } from '#model/images/image-reference.js'
import type { ImageTrust } from '../trust/image-trust.js'
import { noCredentials, TokenCache } from '#registry/authorizer.js'
import { RegistryClient, type ClientDeps } from '#registry/client.js'
import { ManifestCache } from '#registry/manifest-cache.js'
import { anonymous, type Credentials } from '#registry/credentials.js'
import { Endpoints, hubDomain, type Endpoint, type RegistrySettings } from '#registry/endpoints.js'
import { ConnectionError, explain, explainRead, RegistryError } from '#registry/errors.js'
import type { LayerMemory } from './layer-memory.js'
import { Semaphore } from '#base/semaphore.js'
import { checkManifest, fetchConfig, fetchManifest, platformsOf, readManifest, resolveManifest } from './manifests.js'
import type { ArrivalDeps } from './arrival.js'
import { pullImage, type PullDeps } from './pull.js'
import { repositorySource } from './pull-source.js'
import type { ProxySettings } from '#registry/proxies.js'
import { contentToPush, mountSources, pushImage, type PushDeps, type PushedContent } from './push.js'
import { hasSameImages } from './same-images.js'
import { hasNoIndex, searchCatalogue, searchIndex } from './search.js'
import { listTags } from './tags.js'
import { dropBody, Transport } from '#registry/transport.js'
import { TrustStore } from '#registry/trust-store.js'

export interface RegistriesOptions extends RegistrySettings {
  /** Directories with certificates, such as `/etc/docker/certs.d`. */
  certificates: readonly string[]
  downloadsAtOnce: number
  uploadsAtOnce: number
  downloadAttemptsMax: number
  userAgent: string
  /** See `Transport`. */
  idleTimeoutMs?: number
  proxies?: ProxySettings
}

export interface RegistriesDeps {
  store: ImageStore
  memory: LayerMemory
  /** The results of `checkMayPull`. */
  allowedPulls: Bucket<true>
  clock: Clock
  rng: Rng
  /** By default, every image is trusted. */
  trust?: ImageTrust
}

const allowedPullsMax = 10_000
const hubIndex: Endpoint = { origin: 'https://index.docker.io', prefix: '', mirror: false, insecure: false }

/** The parameters for a user's request to a registry. */
export interface PullOptions {
  credentials?: Credentials
  /** `linux/arm64`. By default, this host's. */
  platform?: string
  /** See `PullRequest`. */
  forServices?: boolean
}

/** All operations with registries. Errors belong to the catalogue and have Docker's text. */
export class Registries implements Disposable {
  readonly endpoints: Endpoints
  private readonly transport: Transport
  private readonly client: ClientDeps
  private readonly downloads: Semaphore
  private readonly uploads: Semaphore
  private readonly allowedPulls: RecentEntries<true>
  private readonly arriving = new Map<Digest, Promise<void>>()

  constructor(
    private readonly deps: RegistriesDeps,
    private options: RegistriesOptions,
  ) {
    this.endpoints = new Endpoints(options)
    this.allowedPulls = new RecentEntries(deps.allowedPulls, allowedPullsMax)
    this.transport = new Transport(options)
    this.client = {
      transport: this.transport,
      trust: new TrustStore(options.certificates),
      tokens: new TokenCache(deps.clock),
      manifests: new ManifestCache(),
      clock: deps.clock,
      rng: deps.rng,
    }
    this.downloads = new Semaphore(options.downloadsAtOnce)
    this.uploads = new Semaphore(options.uploadsAtOnce)
  }

  /** Changes the settings. Current operations keep the old ones. Throws `invalid` without changing anything. */
  reconfigure(
    changes: RegistrySettings & Pick<RegistriesOptions, 'downloadsAtOnce' | 'uploadsAtOnce' | 'downloadAttemptsMax'>,
  ): void {
    this.endpoints.replace(changes)
    this.options = { ...this.options, ...changes }
    this.downloads.change(changes.downloadsAtOnce)
    this.uploads.change(changes.uploadsAtOnce)
  }

  /**
   * Pulls an image. A reference without tag and digest means all tags of its repository. Throws `notFound`,
   * `unauthorized`, `invalid` and others with Docker's text.
   */
  async pull(reference: Reference, options: PullOptions, progress: Progress, signal: AbortSignal): Promise<void> {
    const platform = platformOf(options.platform)
    const asked = options.platform !== undefined && options.platform !== ''
    const deps = this.pullDeps()
    await this.withReadClient(reference, options.credentials, signal, async (client) => {
      const all = reference.tag === undefined && reference.digest === undefined
      const tags = all ? await listTags(client, reference.path, signal) : [reference.tag]
      for (const tag of tags) {
        const one: Reference = all ? { ...reference, tag: tag as string } : reference
        await pullImage(
          deps,
          repositorySource(deps, client, reference.path),
          { reference: one, platform, platformAsked: asked, forServices: options.forServices === true },
          progress,
          signal,
        )
      }
    })
  }

  /**
   * Pushes an image to its registry, and without a tag all tags of the repository. Of an index, it is everything, or the
   * image for a platform. Throws `notFound` if there is no such image here. Returns the manifest in the registry, of
   * several tags the last one.
   */
  async push(
    reference: Reference,
    { credentials = anonymous, platform }: PullOptions,
    progress: Progress,
    signal: AbortSignal,
  ): Promise<Descriptor> {
    const { store } = this.deps
    if (reference.digest !== undefined) throw invalid('cannot push a digest reference')
    const tags = store.tagsOf(reference)
    if (tags.length === 0)
      throw notFound(`An image does not exist locally with the tag: ${familiarRepository(reference)}`)
    const chosen = tags.filter(({ name }) => reference.tag === undefined || name.tag === reference.tag)
    if (chosen.length === 0) throw notFound(`tag does not exist: ${familiarName(reference)}`)
    const images = chosen.map(({ name, target }) => ({
      name: { ...name, tag: name.tag ?? '' },
      content: contentToPush(store, target, platform, familiarName(name)),
    }))
    return this.pushAll(images, reference, credentials, progress, signal)
  }

  private async pushAll(
    images: readonly { name: Reference & { tag: string }; content: PushedContent }[],
    reference: Reference,
    credentials: Credentials,
    progress: Progress,
    signal: AbortSignal,
  ): Promise<Descriptor> {
    const { store } = this.deps
    const { domain, path } = reference
    progress({ status: `The push refers to repository [${domain}/${path}]` })
    const deps = { store, memory: this.deps.memory, uploads: this.uploads }
    const sources = new Set(images.flatMap(({ content }) => mountSources(this.deps.memory, content, reference)))
    const scopes = [`repository:${path}:pull,push`, ...[...sources].map((source) => `repository:${source}:pull`)]
    try {
      return await this.tryEndpoints(
        domain,
        credentials,
        scopes,
        signal,
        async (client) => {
          const pushed: Descriptor[] = []
          for (const { name, content } of images)
            pushed.push(await pushImage(deps, client, content, name, progress, signal))
          return must(pushed.at(-1), 'there are images to push')
        },
        this.endpoints.of(domain).filter((endpoint) => !endpoint.mirror),
      )
    } catch (thrown) {
      throw explain(thrown)
    }
  }

  /**
   * Runs `work` for the first address of a registry that succeeds, to get something other than an image. Throws like
   * `pull`.
   */
  receive<T>(
    reference: Reference,
    credentials: Credentials,
    signal: AbortSignal,
    work: (client: RegistryClient, deps: ArrivalDeps) => Promise<T>,
  ): Promise<T> {
    return this.withReadClient(reference, credentials, signal, (client) => work(client, this.arrivals()))
  }

  /** Like `receive`, for pushing something other than an image. Throws like `push`. */
  async send<T>(
    reference: Reference,
    credentials: Credentials,
    signal: AbortSignal,
    work: (client: RegistryClient, deps: PushDeps) => Promise<T>,
  ): Promise<T> {
    const candidates = this.endpoints.of(reference.domain).filter((endpoint) => !endpoint.mirror)
    const deps = { store: this.deps.store, memory: this.deps.memory, uploads: this.uploads }
    try {
      return await this.tryEndpoints(
        reference.domain,
        credentials,
        [`repository:${reference.path}:pull,push`],
        signal,
        (client) => work(client, deps),
        candidates,
      )
    } catch (thrown) {
      throw explain(thrown)
    }
  }

  /**
   * Throws like `pull` unless the registry gives the image for these credentials, or has once done so for this owner. An
   * image that is here may have come with another's login.
   */
  async checkMayPull(
    owner: string,
    reference: Reference,
    credentials: Credentials,
    signal: AbortSignal,
  ): Promise<void> {
    const { domain, path, tag, digest } = withDefaultTag(reference)
    const version = digest ?? tag ?? ''
    const key = digestOf(JSON.stringify([owner, domain, path, version]))
    if (this.allowedPulls.get(key)) return
    await this.withReadClient(reference, credentials, signal, (client) => checkManifest(client, path, version, signal))
    await this.allowedPulls.put(key, true)
  }

  /** The digest behind a tag. Throws like `pull`, and leaves it to the caller when to ask a busy registry again. */
  digestOf(reference: Reference, credentials: Credentials, signal: AbortSignal): Promise<Digest> {
    const { path, tag = '' } = withDefaultTag(reference)
    return this.withReadClient(reference, credentials, signal, (client) =>
      checkManifest(client, path, tag, signal, true),
    )
  }

  /** Whether the reference's digest and another one lead to the same images on these architectures. Throws like `pull`. */
  hasSameImages(
    reference: Reference,
    otherDigest: string,
    architectures: readonly string[],
    credentials: Credentials,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { path, digest = '' } = reference
    return this.withReadClient(reference, credentials, signal, (client) =>
      hasSameImages((one) => fetchManifest(client, path, one, signal), [digest, otherDigest], architectures),
    )
  }

  /** Describes what the registry has for a name. Throws like `pull`. */
  async inspect(reference: Reference, credentials: Credentials, signal: AbortSignal): Promise<DistributionInspect> {
    const { path, tag, digest } = withDefaultTag(reference)
    return await this.withReadClient(reference, credentials, signal, async (client) => {
      const fetched = await fetchManifest(client, path, digest ?? tag ?? '', signal)
      const { descriptor, document } = fetched
      if (isIndex(document))
        return {
          Descriptor: descriptor,
          Platforms: platformsOf(parseIndex(document, `the index ${descriptor.digest}`)),
        }
      const { config } = await fetchConfig(
        client,
        path,
        readManifest(fetched),
        this.options.downloadAttemptsMax,
        signal,
      )
      const { architecture, os, variant } = config
      return { Descriptor: descriptor, Platforms: [{ architecture, os, ...(variant !== undefined && { variant }) }] }
    })
  }

  /** The configuration of an image, without getting its layers. Throws like `pull`. */
  async imageConfig(
    reference: Reference,
    { credentials = anonymous, platform }: PullOptions,
    signal: AbortSignal,
  ): Promise<ImageConfigFile> {
    const { path, tag, digest } = withDefaultTag(reference)
    return await this.withReadClient(reference, credentials, signal, async (client) => {
      const { manifest } = await resolveManifest(client, path, digest ?? tag ?? '', platformOf(platform), signal)
      return (await fetchConfig(client, path, manifest, this.options.downloadAttemptsMax, signal)).config
    })
  }

  /**
   * `term` may start with a registry: `registry.example:5000/web`. If Docker Hub's index cannot be reached, mirrors
   * list what they have.
   */
  async search(
    term: string,
    limit: number,
    credentials: Credentials,
    signal: AbortSignal,
  ): Promise<ImageSearchResponseItem[]> {
    const slash = term.indexOf('/')
    const first = slash < 0 ? '' : term.slice(0, slash)
    const named = /[.:]/.test(first) || first === 'localhost'
    const [domain, words] = named ? [first, term.slice(slash + 1)] : [hubDomain, term]
    const candidates = named
      ? this.endpoints.of(domain)
      : [hubIndex, ...this.endpoints.of(domain).filter((endpoint) => endpoint.mirror)]
    let unreached: unknown
    try {
      return await this.tryEndpoints(
        domain,
        credentials,
        ['registry:catalog:*'],
        signal,
        async (client) => {
          if (client.endpoint.mirror) return await searchCatalogue(client, domain, words, limit, signal)
          try {
            return await searchIndex(client, words, limit, signal)
          } catch (thrown) {
            unreached = thrown
            if (!named || !hasNoIndex(thrown)) throw thrown
            return searchCatalogue(client, domain, words, limit, signal)
          }
        },
        candidates,
      )
    } catch (thrown) {
      throw explain(named ? thrown : (unreached ?? thrown))
    }
  }

  /**
   * Asks the registry whether credentials are valid. Returns a token to use instead of the password, if the registry
   * has such tokens. Throws `unauthorized`.
   */
  async logIn(server: string, credentials: Credentials, signal: AbortSignal): Promise<{ identityToken: string }> {
    const domain = domainOf(server)
    const candidates = this.endpoints.of(domain).filter((endpoint) => !endpoint.mirror)
    try {
      return await this.tryEndpoints(
        domain,
        credentials,
        [],
        signal,
        async (client) => {
          const url = client.url('')
          try {
            dropBody(await client.ask(url, { signal }))
          } catch (thrown) {
            if (!(thrown instanceof RegistryError) || (thrown.status !== 401 && thrown.code !== noCredentials))
              throw thrown
            throw new StatusError(
              'unauthorized',
              `login attempt to ${url.href} failed with status: 401 Unauthorized (${thrown.message})`,
              { cause: thrown },
            )
          }
          return { identityToken: client.authorizer.refreshToken ?? '' }
        },
        candidates,
      )
    } catch (thrown) {
      throw explain(thrown)
    }
  }

  /** What `pullImage` needs, so that a pull from another source shares downloads and limits with those from here. */
  pullDeps(): PullDeps {
    return { ...this.arrivals(), memory: this.deps.memory, trust: this.deps.trust }
  }

  [Symbol.dispose](): void {
    this.transport[Symbol.dispose]()
  }

  private arrivals(): ArrivalDeps {
    return {
      store: this.deps.store,
      downloads: this.downloads,
      attemptsMax: this.options.downloadAttemptsMax,
      arriving: this.arriving,
    }
  }

  /** Runs it for the first address of the registry that succeeds. */
  private async withReadClient<T>(
    reference: Reference,
    credentials: Credentials = anonymous,
    signal: AbortSignal,
    work: (client: RegistryClient) => Promise<T>,
  ): Promise<T> {
    try {
      return await this.tryEndpoints(reference.domain, credentials, [`repository:${reference.path}:pull`], signal, work)
    } catch (thrown) {
      throw explainRead(thrown, withDefaultTag(reference))
    }
  }

  private async tryEndpoints<T>(
    domain: string,
    credentials: Credentials,
    scopes: readonly string[],
    signal: AbortSignal,
    work: (client: RegistryClient) => Promise<T>,
    candidates: readonly Endpoint[] = this.endpoints.of(domain),
  ): Promise<T> {
    for (const [i, endpoint] of candidates.entries()) {
      try {
        const done = await work(new RegistryClient(this.client, endpoint, credentials, scopes))
        this.endpoints.recordEndpoint(domain, endpoint)
        return done
      } catch (thrown) {
        signal.throwIfAborted()
        if (i + 1 >= candidates.length || !shouldTryNext(endpoint, thrown)) throw thrown
      }
    }
    throw new StatusError('internal', `the registry ${domain} has no address`)
  }
}

/** A mirror may fail in any way. For a registry with two protocols, only an unsupported first one counts. */
function shouldTryNext(endpoint: Endpoint, thrown: unknown): boolean {
  if (endpoint.mirror)
    return explain(thrown) !== thrown || (thrown instanceof StatusError && thrown.kind !== 'cancelled')
  return thrown instanceof ConnectionError && thrown.neverConnected
}

/** Parses a server as in `docker login`, with or without scheme and path. */
function domainOf(server: string): string {
  const host = server.replace(/^https?:\/\//, '').split('/', 1)[0] ?? ''
  if (host === '' || host === 'index.docker.io' || host === hubDomain || host === 'registry-1.docker.io')
    return hubDomain
  if (!/^[A-Za-z0-9._:[\]-]+$/.test(host)) throw invalid(`invalid registry address ${JSON.stringify(server)}`)
  return host
}

function platformOf(text: string | undefined): Platform {
  return text === undefined || text === '' ? hostPlatform() : parsePlatform(text)
}
