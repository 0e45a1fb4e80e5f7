import { ErrorKind, invalid, messageOf, StatusError } from '#base/errors.js'
import type { AuthConfig } from '#model/engine-api/image.js'
import { digestOf } from '#sys/digest.js'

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
  auth: AuthConfig
  signal: AbortSignal
}

/** One repository of a registry, for small documents: the daemon transfers images. */
export class DocumentRepository {
  private base: string
  private authorization: string | undefined

  constructor(
    private readonly host: string,
    private readonly name: string,
    private readonly options: RegistryOptions,
  ) {
    this.base = `https://${host === 'docker.io' ? 'registry-1.docker.io' : host}`
  }

  /** A manifest by its tag or digest. */
  async manifest(reference: string): Promise<{ mediaType: string; digest: string; content: Buffer }> {
    const accept =
      'application/vnd.oci.image.manifest.v1+json, application/vnd.oci.image.index.v1+json, application/vnd.docker.distribution.manifest.v2+json'
    const answer = await this.ask('GET', `manifests/${reference}`, { headers: { accept } })
    const content = await contentOf(answer)
    const digest = digestOf(content)
    if (reference.startsWith('sha256:') && reference !== digest)
      throw new StatusError(ErrorKind.unavailable, `${this.host}: the manifest does not match its digest ${reference}`)
    return { mediaType: answer.headers.get('content-type') ?? '', digest, content }
  }

  async blob({ digest, size }: Descriptor): Promise<Buffer> {
    if (size > answerBytesMax)
      throw invalid(`${this.host}/${this.name}: ${digest} is larger than ${answerBytesMax} bytes`)
    const content = await contentOf(await this.ask('GET', `blobs/${digest}`))
    if (digestOf(content) !== digest)
      throw new StatusError(ErrorKind.unavailable, `${this.host}: the content does not match its digest ${digest}`)
    return content
  }

  async writeBlob(content: Buffer): Promise<void> {
    const digest = digestOf(content)
    const present = await this.ask('HEAD', `blobs/${digest}`, {}, [404])
    if (present.ok) return
    const begun = await this.ask('POST', 'blobs/uploads/')
    const place = new URL(begun.headers.get('location') ?? '', begun.url)
    place.searchParams.set('digest', digest)
    await this.ask('PUT', place, { body: content, headers: { 'content-type': 'application/octet-stream' } })
  }

  /** Returns the status of a registry that refuses the manifest, for other reasons than missing permission. */
  async writeManifest(tag: string, mediaType: string, content: Buffer): Promise<number> {
    const refusals = Array.from({ length: 100 }, (_, i) => 400 + i).filter(
      (status) => ![401, 403, 407].includes(status),
    )
    const answer = await this.ask(
      'PUT',
      `manifests/${tag}`,
      { body: content, headers: { 'content-type': mediaType } },
      refusals,
    )
    return answer.status
  }

  /** Sends a request, again with a token if the registry asks for one. Throws for all but the allowed failures. */
  private async ask(
    method: string,
    path: string | URL,
    { headers = {}, body }: { headers?: Record<string, string>; body?: Buffer } = {},
    allowed: readonly number[] = [],
  ): Promise<Response> {
    const send = async (): Promise<Response> => {
      const url = path instanceof URL ? path : new URL(`${this.base}/v2/${this.name}/${path}`)
      // Uploads may go to another server, which must not get the credentials.
      const isOwn = url.origin === new URL(this.base).origin
      return fetch(url, {
        method,
        headers: {
          ...headers,
          ...(isOwn && this.authorization !== undefined && { authorization: this.authorization }),
        },
        signal: this.options.signal,
        ...(body && { body: new Uint8Array(body) }),
      })
    }
    let answer = await send().catch((thrown: unknown) => {
      if (!this.options.insecure || this.base.startsWith('http:') || path instanceof URL) throw this.unreachable(thrown)
      this.base = this.base.replace(/^https:/, 'http:')
      return send().catch((again: unknown) => {
        throw this.unreachable(again)
      })
    })
    if (answer.status === 401) {
      this.authorization = await this.authorize(answer.headers.get('www-authenticate') ?? '')
      answer = await send()
    }
    if (answer.ok || allowed.includes(answer.status)) return answer
    const text = (await contentOf(answer)).toString('utf8').slice(0, 500)
    const kind = answer.status === 404 ? ErrorKind.notFound : ErrorKind.unavailable
    throw new StatusError(kind, `${this.host}/${this.name}: the registry answered ${answer.status} ${text}`.trim())
  }

  private unreachable(thrown: unknown): Error {
    const cause = thrown instanceof Error && thrown.cause !== undefined ? thrown.cause : thrown
    return new StatusError(ErrorKind.unavailable, `${this.base}: ${messageOf(cause)}`, { cause: thrown })
  }

  /** The header that answers a challenge (distribution-spec; Docker's token authentication). */
  private async authorize(challenge: string): Promise<string> {
    const { username = '', password = '', identitytoken: refresh } = this.options.auth
    const basic = `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`
    const refused = (why: string): Error => new StatusError(ErrorKind.forbidden, `${this.host}/${this.name}: ${why}`)
    if (/^basic /i.test(challenge)) {
      if (username === '') throw refused('the registry wants credentials: run skep login')
      return basic
    }
    const fields = new Map([...challenge.matchAll(/(\w+)="([^"]*)"/g)].map(([, key = '', value = '']) => [key, value]))
    const address = fields.get('realm') ?? ''
    if (!URL.canParse(address)) throw refused('the registry does not say how to log in')
    const realm = new URL(address)
    if (realm.protocol !== 'https:' && !this.base.startsWith('http:'))
      throw refused(`the registry wants credentials sent without TLS to ${realm.host}`)
    const query = {
      service: fields.get('service') ?? '',
      scope: fields.get('scope') ?? `repository:${this.name}:pull,push`,
    }
    const asksWithToken = refresh !== undefined && refresh !== ''
    if (!asksWithToken) realm.search = new URLSearchParams(query).toString()
    const answer = await fetch(realm, {
      signal: this.options.signal,
      ...(asksWithToken
        ? {
            method: 'POST',
            body: new URLSearchParams({
              ...query,
              grant_type: 'refresh_token',
              refresh_token: refresh,
              client_id: 'skep',
            }),
          }
        : username !== '' && { headers: { authorization: basic } }),
    })
    if (!answer.ok) throw refused(`the login at ${realm.host} failed with ${answer.status}: run skep login`)
    const found = JSON.parse((await contentOf(answer)).toString('utf8')) as { token?: string; access_token?: string }
    return `Bearer ${found.token ?? found.access_token ?? ''}`
  }
}

async function contentOf(answer: Response): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of answer.body ?? []) {
    size += chunk.length
    if (size > answerBytesMax)
      throw new StatusError(ErrorKind.unavailable, `${answer.url}: the answer is larger than ${answerBytesMax} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
