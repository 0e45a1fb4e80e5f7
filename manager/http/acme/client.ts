import type { IncomingHttpHeaders } from 'node:http'
import { TimeLimit, type Clock } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { ConnectionError } from '#registry/errors.js'
import { readBody, type Transport, type Trust } from '#registry/transport.js'
import { identifierOf } from './chain.js'
import { bindExternalAccount, publicJwk, signRequest, type ExternalAccount } from './jws.js'
import { AcmeProblem, AuthorityAway, membersOf, printable, readProblem, retryAfterMs } from './problem.js'

export interface AcmeClientDeps {
  directoryUrl: string
  /** The roots that verify the directory's server. */
  trust: Trust
  transport: Pick<Transport, 'send'>
  clock: Clock
  /** Ends all requests. */
  signal: AbortSignal
}

/** An account that signs requests. Its URL is empty while it is not registered. */
export interface Account {
  keyPem: string
  url: string
}

/** RFC 8555, 7.1.3. */
export interface Order {
  status: string
  authorizationUrls: string[]
  finalizeUrl: string
  /** Set once the status is `valid`. */
  certificateUrl: string | undefined
  error: unknown
  retryAfterMs: number
}

export type ChallengeType = 'http-01' | 'dns-01'

/** RFC 8555, 7.1.4, with only the challenge of one type. */
export interface Authorization {
  status: string
  challenge: { url: string; status: string; token: string; error: unknown } | undefined
  retryAfterMs: number
}

/** The time in which the authority wants a certificate renewed (RFC 9773, 4.2). */
export interface RenewalInfo {
  startMs: number
  endMs: number
  retryAfterMs: number
}

interface Directory {
  newNonce: string
  newAccount: string
  newOrder: string
  renewalInfo: string | undefined
  profiles: string[]
  readAtMs: number
}

interface Reply {
  headers: IncomingHttpHeaders
  text: string
  /** Empty unless the text is a JSON object. */
  members: Record<string, unknown>
}

const requestTimeoutMs = 30_000
const replyBytesMax = 128 * 1024
const urlLengthMax = 2_048
const directoryLifetimeMs = 3_600_000
const noncesMax = 16
const badNonceAttemptsMax = 10
/** An order has one name, and so one authorization. */
const authorizationsMax = 4

/**
 * The requests of ACME (RFC 8555) to one authority. It keeps no state but the directory and nonces. Each method rejects
 * with `AcmeProblem`, `AuthorityAway` or the signal's reason. No library is used, because those on npm support neither
 * renewal information nor profiles.
 */
export class AcmeClient {
  private directory: Directory | undefined
  private readonly nonces: string[] = []

  constructor(private readonly deps: AcmeClientDeps) {}

  /** The URL of the key's account, or why it has none (7.3.1 and 7.3.6). */
  async findAccount(keyPem: string): Promise<{ url: string } | 'unknown' | 'deactivated'> {
    const { newAccount } = await this.readDirectory()
    try {
      const { headers, members } = await this.post({ keyPem, url: '' }, newAccount, { onlyReturnExisting: true })
      if (members.status === 'deactivated' || members.status === 'revoked') return 'deactivated'
      return { url: checkUrl(headers.location, 'account') }
    } catch (thrown) {
      if (!(thrown instanceof AcmeProblem)) throw thrown
      if (thrown.type === 'unauthorized') return 'deactivated'
      if (thrown.type === 'accountDoesNotExist' || thrown.type === 'externalAccountRequired') return 'unknown'
      throw thrown
    }
  }

  /** Agrees to the authority's terms of service, and returns the account's URL (7.3). */
  async createAccount(keyPem: string, email: string, external?: ExternalAccount): Promise<string> {
    const { newAccount } = await this.readDirectory()
    const { headers } = await this.post({ keyPem, url: '' }, newAccount, {
      termsOfServiceAgreed: true,
      ...(email !== '' && { contact: [`mailto:${email}`] }),
      ...(external && { externalAccountBinding: bindExternalAccount(keyPem, external, newAccount) }),
    })
    return checkUrl(headers.location, 'account')
  }

  /** Replaces the account's contact (7.3.2). */
  async updateContact(account: Account, email: string): Promise<void> {
    await this.post(account, account.url, { contact: email === '' ? [] : [`mailto:${email}`] })
  }

  /** Returns the order's URL (7.4). `replaces` is the renewal id of the name's current certificate (RFC 9773, 5). */
  async placeOrder(account: Account, name: string, replaces?: string): Promise<string> {
    const { newOrder, profiles, renewalInfo } = await this.readDirectory()
    const identifier = identifierOf(name)
    // Let's Encrypt certifies addresses only with this profile (draft-ietf-acme-profiles, 4).
    const isShortLived = identifier.type === 'ip' && profiles.includes('shortlived')
    const order = { identifiers: [identifier], ...(isShortLived && { profile: 'shortlived' }) }
    const place = async (payload: object): Promise<string> =>
      checkUrl((await this.post(account, newOrder, payload)).headers.location, 'order')
    if (replaces === undefined || renewalInfo === undefined) return await place(order)
    try {
      return await place({ ...order, replaces })
    } catch (thrown) {
      // The certificate may be replaced already, forgotten, or another account's. Authorities answer that in many
      // ways, some with status 500.
      const isAnswer = thrown instanceof AcmeProblem || thrown instanceof AuthorityAway
      if (!isAnswer || thrown.retryAfterMs > 0 || thrown.status === 0 || thrown.status === 429) throw thrown
      return await place(order)
    }
  }

  async readOrder(account: Account, url: string): Promise<Order> {
    return this.parseOrder(await this.post(account, url))
  }

  /** Sends the certificate request of an order that is `ready` (7.4). */
  async finalizeOrder(account: Account, order: Order, csr: string): Promise<Order> {
    return this.parseOrder(await this.post(account, order.finalizeUrl, { csr }))
  }

  /** RFC 8555, 7.5. */
  async readAuthorization(account: Account, url: string, wanted: ChallengeType): Promise<Authorization> {
    const { members, headers } = await this.post(account, url)
    const { status, challenges } = members
    const found = (Array.isArray(challenges) ? challenges : []).map(membersOf).find(({ type }) => type === wanted)
    return {
      status: printable(String(status), 20),
      retryAfterMs: retryAfterMs(headers, this.deps.clock.nowMs()),
      challenge: found && {
        url: checkUrl(found.url, 'challenge'),
        status: String(found.status),
        token: String(found.token),
        error: found.error,
      },
    }
  }

  /** Asks the authority to verify the challenge now (7.5.1). */
  async startChallenge(account: Account, url: string): Promise<void> {
    await this.post(account, url, {})
  }

  /** The chain in PEM, unchecked (7.4.2). */
  async downloadChain(account: Account, url: string): Promise<string> {
    return (await this.post(account, url, undefined, { Accept: 'application/pem-certificate-chain' })).text
  }

  /** Undefined if the authority offers none (RFC 9773, 4). */
  async readRenewalInfo(renewalId: string): Promise<RenewalInfo | undefined> {
    const { renewalInfo } = await this.readDirectory()
    if (renewalInfo === undefined) return undefined
    const { members, headers } = await this.send('GET', `${renewalInfo.replace(/\/$/, '')}/${renewalId}`)
    const { start, end } = membersOf(members.suggestedWindow)
    const [startMs, endMs] = [Date.parse(String(start)), Date.parse(String(end))]
    if (!(startMs < endMs)) throw new AcmeProblem('the authority sent renewal information without a valid window')
    return { startMs, endMs, retryAfterMs: retryAfterMs(headers, this.deps.clock.nowMs()) }
  }

  /** RFC 8555, 7.1.1. Every failure is `AuthorityAway`, because it concerns no single order. */
  private async readDirectory(): Promise<Directory> {
    const { clock, directoryUrl } = this.deps
    if (this.directory && clock.monotonicMs() - this.directory.readAtMs < directoryLifetimeMs) return this.directory
    try {
      const { members } = await this.send('GET', directoryUrl)
      this.directory = {
        newNonce: checkUrl(members.newNonce, 'newNonce'),
        newAccount: checkUrl(members.newAccount, 'newAccount'),
        newOrder: checkUrl(members.newOrder, 'newOrder'),
        renewalInfo: members.renewalInfo === undefined ? undefined : checkUrl(members.renewalInfo, 'renewalInfo'),
        profiles: Object.keys(membersOf(membersOf(members.meta).profiles)),
        readAtMs: clock.monotonicMs(),
      }
      return this.directory
    } catch (thrown) {
      if (!(thrown instanceof AcmeProblem)) throw thrown
      throw new AuthorityAway(`${directoryUrl} gives no ACME directory: ${thrown.message}`, 0, thrown.retryAfterMs)
    }
  }

  private parseOrder({ members, headers }: Reply): Order {
    const { status, authorizations, finalize, certificate, error } = members
    const urls: unknown[] = Array.isArray(authorizations) ? authorizations : []
    if (urls.length > authorizationsMax) throw new AcmeProblem('the authority asks for too many authorizations')
    return {
      status: printable(String(status), 20),
      authorizationUrls: urls.map((url) => checkUrl(url, 'authorization')),
      finalizeUrl: status === 'ready' ? checkUrl(finalize, 'finalize') : '',
      certificateUrl: status === 'valid' ? checkUrl(certificate, 'certificate') : undefined,
      error,
      retryAfterMs: retryAfterMs(headers, this.deps.clock.nowMs()),
    }
  }

  /** A signed request (6.2), repeated with the nonce of the refusal after `badNonce` (6.5). */
  private async post(account: Account, url: string, payload?: object, headers = {}): Promise<Reply> {
    const signer = account.url === '' ? { jwk: publicJwk(account.keyPem) } : { kid: account.url }
    for (let attempt = 1; ; attempt++) {
      const jws = signRequest(account.keyPem, { ...signer, nonce: await this.takeNonce(), url }, payload)
      try {
        return await this.send('POST', url, { 'Content-Type': 'application/jose+json', ...headers }, jws)
      } catch (thrown) {
        if (!(thrown instanceof AcmeProblem) || thrown.type !== 'badNonce') throw thrown
        if (attempt === badNonceAttemptsMax) throw new AuthorityAway(thrown.message)
      }
    }
  }

  /** The newest nonce, or one from `newNonce` (7.2). */
  private async takeNonce(): Promise<string> {
    if (this.nonces.length === 0) await this.send('HEAD', (await this.readDirectory()).newNonce)
    const nonce = this.nonces.pop()
    if (nonce === undefined) throw new AuthorityAway('the authority gives no nonce')
    return nonce
  }

  private async send(method: 'GET' | 'HEAD' | 'POST', url: string, headers = {}, body?: object): Promise<Reply> {
    const { status, ...reply } = await this.exchange(method, url, headers, body)
    const nonce = reply.headers['replay-nonce']
    if (typeof nonce === 'string' && /^[\w-]{1,512}$/.test(nonce) && this.nonces.push(nonce) > noncesMax)
      this.nonces.shift()
    if (status >= 200 && status < 300) return reply
    const { type, text } = readProblem(reply.members)
    const pauseMs = retryAfterMs(reply.headers, this.deps.clock.nowMs())
    const reason = text || `HTTP status ${status}`
    if (status >= 500 || status === 408)
      throw new AuthorityAway(`the authority is out of order: ${reason}`, status, pauseMs)
    throw new AcmeProblem(`the authority refuses: ${reason}`, type, status, pauseMs)
  }

  private async exchange(
    method: 'GET' | 'HEAD' | 'POST',
    url: string,
    headers: Record<string, string>,
    json?: object,
  ): Promise<Reply & { status: number }> {
    const { transport, trust, clock, signal } = this.deps
    const late = (): Error => new Error(`no answer from ${new URL(url).host} within ${requestTimeoutMs / 1_000} s`)
    using limit = new TimeLimit(clock, requestTimeoutMs, late, signal)
    try {
      const body = json && { body: Buffer.from(JSON.stringify(json)) }
      const answer = await transport.send({ method, url: new URL(url), headers, ...body, trust, signal: limit.signal })
      const text = (await readBody(answer, replyBytesMax)).toString()
      return { status: answer.status, headers: answer.headers, text, members: parseMembers(text) }
    } catch (thrown) {
      signal.throwIfAborted()
      const reason = messageOf(limit.signal.aborted ? limit.signal.reason : thrown)
      const remedy =
        thrown instanceof ConnectionError && thrown.isUntrusted
          ? ': if it is a private one, give its root with "skep swarm update --acme-ca-cert FILE"'
          : ''
      throw new AuthorityAway(`cannot reach the authority: ${printable(reason)}${remedy}`)
    }
  }
}

/** All requests go by HTTPS (RFC 8555, 6.1). */
function checkUrl(value: unknown, purpose: string): string {
  if (typeof value === 'string' && value.length <= urlLengthMax && value.startsWith('https://') && URL.canParse(value))
    return value
  throw new AcmeProblem(`the authority's answer has no usable URL for "${purpose}"`)
}

function parseMembers(text: string): Record<string, unknown> {
  try {
    return membersOf(JSON.parse(text))
  } catch {
    return {}
  }
}
