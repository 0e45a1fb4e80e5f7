import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { isIP } from 'node:net'
import { unlessAborted } from '#base/abort.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import { errnoOf, messageOf } from '#base/errors.js'
import { readAtMost } from '#base/streams.js'
import { describeAnswer } from '#model/http/front-answers.js'
import { version } from '#sys/version.js'
import { explainFront, ownProxyRemedy, silentFrontRemedy } from './front-advice.js'
import { printable } from './problem.js'

export interface NameCheckDeps {
  /** The IPv4 and IPv6 addresses of a name. Empty if it has none. Rejects if no name server answers. */
  resolve: (name: string) => Promise<string[]>
  /** The ports on which the authority may fetch the token. One of them has to answer. */
  ports: readonly number[]
  /** The name of the node that has this address. */
  nodeAt: (address: string) => string | undefined
  /** Whether the swarm trusts a proxy in front of it. */
  hasFront: boolean
  /** Whether the swarm's proxies leave the authority's port to another server. */
  hasOtherPort: boolean
  clock: Clock
  signal: AbortSignal
}

/** Why the authority would fail to fetch a token through a name. */
export interface NameProblem {
  message: string
  /** Some addresses answer correctly, and the others not at all. */
  isPartial: boolean
}

interface Failure {
  /** `silent` has accepted the connection, and `front` is a CDN or proxy. */
  kind: 'closed' | 'silent' | 'noRoute' | 'otherServer' | 'front'
  reason: string
}

type Outcome = { kind: 'answered' } | Failure

const timeoutMs = 10_000
const addressesMax = 16
/** As many as Let's Encrypt follows (va/http.go of Boulder). */
const redirectsMax = 10
const answerBytesMax = 4_096

/**
 * Fetches a token as the authority will (RFC 8555, 8.3), but from each address of the name, because the authority may
 * choose any. Resolves with undefined if the swarm's proxies answer.
 */
export async function checkName(
  deps: NameCheckDeps,
  name: string,
  { token, thumbprint }: { token: string; thumbprint: string },
): Promise<NameProblem | undefined> {
  let addresses: string[]
  try {
    using limit = new TimeLimit(deps.clock, 2 * timeoutMs, () => new Error('no answer'), deps.signal)
    addresses = isIP(name) === 0 ? await unlessAborted(deps.resolve(name), limit.signal) : [name]
  } catch (thrown) {
    deps.signal.throwIfAborted()
    const reason = errnoOf(thrown) ?? messageOf(thrown)
    return { message: `cannot look up ${name} (${reason}): check the name servers of the leader`, isPartial: false }
  }
  if (addresses.length === 0)
    return {
      message: `${name} has no DNS record: add an A or AAAA record with the address of a node`,
      isPartial: false,
    }
  // In a fixed order, so that the message changes only with the facts.
  const results = await Promise.all(
    [...new Set(addresses)]
      .sort()
      .slice(0, addressesMax)
      .map(async (address) => ({ address, ...(await checkAddress(deps, name, address, token, thumbprint)) })),
  )
  const hasAnswer = results.some(({ kind }) => kind === 'answered')
  const failures = results.filter((result) => result.kind !== 'answered')
  // A leader without IPv6 cannot judge such an address.
  const telling = failures.filter(({ kind, address }) => kind !== 'noRoute' || isIP(address) === 4)
  const [first] = hasAnswer || telling.length > 0 ? telling : failures
  if (!first) return undefined
  return {
    message: describeFailure(deps, name, first, hasAnswer),
    isPartial: hasAnswer && failures.every(({ kind }) => kind !== 'otherServer' && kind !== 'front'),
  }
}

function describeFailure(
  { nodeAt, hasFront, hasOtherPort }: NameCheckDeps,
  name: string,
  { address, kind, reason }: Failure & { address: string },
  doOthersAnswer: boolean,
): string {
  if (kind === 'front') return `${name} is behind a CDN or proxy ${reason}`
  const node = nodeAt(address)
  const subject = name === address ? `${name} is` : `${name} points to ${address}, which is`
  if (node !== undefined && hasOtherPort && kind === 'otherServer')
    return `${subject} node ${node}, but ${reason}: ${ownProxyRemedy}`
  if (node === undefined && kind === 'silent')
    return `${subject} no node's address, and ${reason}: ${silentFrontRemedy}`
  if (node !== undefined) {
    const remedy = kind === 'otherServer' ? 'stop that server' : 'open the port in its firewall'
    return `${subject} node ${node}, but ${reason}: ${remedy}, and run "skep doctor" there`
  }
  const record = isIP(address) === 6 ? 'AAAA' : 'A'
  const remedy =
    name === address ? 'forward the port to a node' : `correct the ${record} record, or forward the port to a node`
  if (hasFront && kind === 'otherServer')
    return `${subject} no node's address, and ${reason}: if that is your CDN or proxy, ${ownProxyRemedy}`
  const behindNat = doOthersAnswer
    ? ''
    : '. If the nodes cannot reach their own public address, use "skep swarm update --acme-skip-check"'
  return `${subject} no node's address, and ${reason}: ${remedy}${behindNat}`
}

/** The outcome on the first port that is open, unless another port answers correctly. */
async function checkAddress(
  deps: NameCheckDeps,
  name: string,
  address: string,
  token: string,
  thumbprint: string,
): Promise<Outcome> {
  const { ports, clock, signal } = deps
  let first: Failure | undefined
  for (const port of ports) {
    using limit = new TimeLimit(clock, timeoutMs, () => new Error('timeout'), signal)
    const url = new URL(`http://${isIP(name) === 6 ? `[${name}]` : name}:${port}/.well-known/acme-challenge/${token}`)
    const outcome = await fetchToken({ ...deps, signal: limit.signal }, url, address, `${token}.${thumbprint}`)
    signal.throwIfAborted()
    if (outcome.kind === 'answered') return outcome
    // Behind a proxy, the swarm's own port is usually closed, and the proxy's answer says more.
    if (!first || (first.kind === 'closed' && outcome.kind !== 'closed')) first = outcome
  }
  return first ?? { kind: 'answered' }
}

/** Follows redirects, which a load balancer sends for HTTPS, and a CDN for `www`. */
async function fetchToken(
  deps: NameCheckDeps,
  url: URL,
  address: string,
  expected: string,
  redirects = 0,
): Promise<Outcome> {
  const { signal } = deps
  const port = url.port || (url.protocol === 'https:' ? '443' : '80')
  let response: IncomingMessage
  let isConnected = false
  try {
    response = await get(url, address, signal, () => (isConnected = true))
  } catch (thrown) {
    if (isConnected && signal.aborted) return { kind: 'silent', reason: `its port ${port} is open but does not answer` }
    return describeConnectionFailure(thrown, port, signal.aborted)
  }
  const { statusCode = 0, headers } = response
  const body = await readAtMost(response, answerBytesMax, () => new Error('too long')).catch(() => '')
  if (statusCode === 200 && body.toString().trimEnd() === expected) return { kind: 'answered' }
  const answer = { status: statusCode, headers }
  const front = explainFront(answer, deps.hasFront)
  const { location } = headers
  const isRedirect = statusCode >= 300 && statusCode < 400 && location !== undefined && URL.canParse(location, url.href)
  const next = isRedirect && redirects < redirectsMax ? new URL(location, url) : undefined
  if (next && /^https?:$/.test(next.protocol)) {
    if (next.hostname === url.hostname) return fetchToken(deps, next, address, expected, redirects + 1)
    // Authorities follow no redirect to an address or to an unusual port.
    const isName = isIP(next.hostname) === 0 && !next.hostname.startsWith('[')
    if (isName && (next.port === '' || deps.ports.includes(Number(next.port)))) {
      const outcome = await fetchFromOtherName(deps, next, expected, redirects + 1)
      // A CDN's login page has another name.
      return outcome.kind === 'answered' || front === undefined ? outcome : { kind: 'front', reason: front }
    }
  }
  if (front !== undefined) return { kind: 'front', reason: front }
  return { kind: 'otherServer', reason: `another server answers on its port ${port} (${describeAnswer(answer)})` }
}

/** The first address of the name that accepts a connection decides. */
async function fetchFromOtherName(
  deps: NameCheckDeps,
  url: URL,
  expected: string,
  redirects: number,
): Promise<Outcome> {
  const addresses = await unlessAborted(deps.resolve(url.hostname), deps.signal).catch((): string[] => [])
  let reason = 'no address is found'
  for (const address of addresses.toSorted().slice(0, addressesMax)) {
    const outcome = await fetchToken(deps, url, address, expected, redirects)
    if (outcome.kind === 'answered' || outcome.kind === 'front') return outcome
    reason = outcome.reason
    if (outcome.kind === 'otherServer') break
  }
  return { kind: 'otherServer', reason: printable(`it redirects to ${url.hostname}, where ${reason}`) }
}

function describeConnectionFailure(thrown: unknown, port: string, isLate: boolean): Outcome {
  const code = errnoOf(thrown) ?? 'failure'
  if (isLate || code === 'ETIMEDOUT' || code === 'EHOSTUNREACH')
    return { kind: 'closed', reason: `nothing answers on its port ${port}` }
  if (code === 'ECONNREFUSED') return { kind: 'closed', reason: `its port ${port} is closed` }
  if (code === 'ENETUNREACH' || code === 'EADDRNOTAVAIL' || code === 'EAFNOSUPPORT')
    return { kind: 'noRoute', reason: 'the leader has no route to it' }
  return { kind: 'otherServer', reason: `another server answers on its port ${port} (${code})` }
}

function get(url: URL, address: string, signal: AbortSignal, onConnect: () => void): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const options = {
      hostname: address,
      headers: { Host: url.host, 'User-Agent': `skep/${version}` },
      agent: false,
      signal,
    }
    // The name has no valid certificate yet, and the authority does not verify one either.
    const request =
      url.protocol === 'https:'
        ? httpsRequest(url, { ...options, rejectUnauthorized: false })
        : httpRequest(url, options)
    request.once('socket', (socket) => socket.once('connect', onConnect))
    request.once('response', resolve).on('error', reject)
    // An answer that switches protocols only closes the request.
    request.once('close', () => reject(new Error('closed'))).end()
  })
}
