import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http'
import { Readable, type Duplex } from 'node:stream'
import { invalid } from '#base/errors.js'
import type { ApiUser } from '#model/access/api-user.js'
import { recoveryHeader } from '#model/backups/recovery-file.js'
import { credentialsHeader } from '#model/data/volume-backup.js'
import { passphraseHeader } from '#model/data/swarm-backup.js'
import { signInPath } from '#model/access/issuer-json.js'
import { redeemPath } from '#model/access/user-json.js'
import { isJsonType, jsonBytesMax, readBody } from './body.js'
import { userOf } from './connection-user.js'
import type { Transport } from './exchange.js'
import { checkUri } from './unambiguous-request.js'
import { splitVersion } from './versions.js'

/** A request as its reviewers see it, without credentials. */
export interface ReviewedRequest extends ApiUser {
  method: string
  /** As it was sent, with version and query. */
  uri: string
  /** By canonical names, like `Content-Type`. */
  headers: Readonly<Record<string, string>>
  /** Only JSON. */
  body?: Buffer
}

/** An answer before it is sent. */
export interface ReviewedAnswer {
  status: number
  headers: Readonly<Record<string, string>>
  /** Only JSON that is complete, not the parts of a stream. */
  body?: Buffer
}

/** Decides about requests and their answers. Both methods throw for a refusal, and if they cannot decide. */
export interface Reviewer {
  /** Whether anything is reviewed. */
  readonly isActive: boolean
  request(request: ReviewedRequest): Promise<void>
  answer(request: ReviewedRequest, answer: ReviewedAnswer): Promise<void>
}

/** BuildKit's clients speak gRPC on a connection of their own, which is reviewed as this request. */
export function grpcRequest(socket: Duplex): ReviewedRequest {
  return { method: 'POST', uri: '/grpc', headers: {}, ...userOf(socket) }
}

/** Headers with credentials, which are none of a reviewer's business. */
const secretHeaders: readonly string[] = [
  'authorization',
  'x-registry-auth',
  'x-registry-config',
  credentialsHeader,
  passphraseHeader,
  recoveryHeader,
]

/** The review of one request and its answer. */
export class Review {
  /** Whether request or answer were refused. */
  refused = false

  private constructor(
    private readonly reviewer: Reviewer,
    private readonly asked: ReviewedRequest,
  ) {}

  /** Returns the transport with the body unread. Throws for a refusal. */
  static async begin(
    reviewer: Reviewer,
    request: IncomingMessage,
    transport: Transport,
  ): Promise<{ review: Review; transport: Transport }> {
    // If a header is repeated, the reviewer gets the value that handlers read.
    const headers = publicHeaders(request.headers)
    const { url: uri = '/', method = 'GET' } = request
    checkUri(uri)
    const seesBody = isJsonType(request.headers['content-type']) && !isLogin(uri)
    const body = seesBody ? await readBody(transport.body) : undefined
    if (body && !body.data)
      throw invalid(`request body too large for authorization plugin: size exceeds ${jsonBytesMax} bytes`)
    const asked: ReviewedRequest = {
      method,
      uri,
      headers,
      ...(body?.data && { body: body.data }),
      ...userOf(request.socket),
    }
    await reviewer.request(asked)
    const unread = body?.data && { ...transport, body: Readable.from(body.size === 0 ? [] : [body.data]) }
    return { review: new Review(reviewer, asked), transport: unread ?? transport }
  }

  /** Throws for a refusal. */
  async answer(status: number, given: OutgoingHttpHeaders, text?: string): Promise<void> {
    const headers = publicHeaders(given)
    const body =
      text !== undefined && isJsonType(headers['Content-Type']) && !isLogin(this.asked.uri)
        ? Buffer.from(text)
        : undefined
    try {
      await this.reviewer.answer(this.asked, { status, headers, ...(body && { body }) })
    } catch (thrown) {
      this.refused = true
      throw thrown
    }
  }
}

/** The headers without secrets. Plugins look them up by the names that Go's library uses, like `Content-Type`. */
function publicHeaders(headers: OutgoingHttpHeaders): Record<string, string> {
  const hidden = [...secretHeaders, 'host']
  return Object.fromEntries(
    Object.entries(headers)
      .filter(([name]) => !hidden.includes(name.toLowerCase()))
      .map(([name, value]) => [
        name.toLowerCase().replace(/(?<![^-])[a-z]/g, (letter) => letter.toUpperCase()),
        String(Array.isArray(value) ? value.at(-1) : value),
      ]),
  )
}

const sourcePath = /^\/skep\/v1\/stacks\/[^/]+\/source\/?$/

/** A body with a password, a token or an invitation's secret. */
function isLogin(uri: string): boolean {
  try {
    const { path } = splitVersion(uri.split('?')[0] ?? '')
    return path.startsWith('/auth') || path === redeemPath || path === signInPath || sourcePath.test(path)
  } catch {
    // A version that is refused anyway.
    return true
  }
}
