import { createHash } from 'node:crypto'
import { delay, type Clock } from '#base/clock.js'
import type { AcmeOrder } from '#model/http/http-certificate.js'
import { checkChain, createRequest, type IssuedChain } from './chain.js'
import type { Account, AcmeClient, Order } from './client.js'
import { thumbprintOf } from './jws.js'
import { AcmeProblem, readProblem } from './problem.js'

export interface OrderDeps {
  client: AcmeClient
  account: Account
  /** Stores a change of the order for the next leader. */
  saveOrder: (change: Partial<AcmeOrder>) => Promise<void>
  /** Chooses DNS-01 instead of HTTP-01. Resolves when the swarm's name servers have the TXT record. */
  publishText?: (text: string) => Promise<void>
  clock: Clock
  signal: AbortSignal
}

/** The authority is still working on an order. */
export class OrderPending extends Error {
  override readonly name = 'OrderPending'
  constructor(
    status: string,
    /** How long to wait before asking again. */
    readonly pauseMs: number,
  ) {
    super(`the authority has not finished the order, which is ${status}`)
  }
}

const firstPollMs = 250
const pollMaxMs = 5_000
/** After this time a slow order makes room for others, and is continued later. */
const pollingMaxMs = 90_000
const continueMinMs = 10_000
const continueMaxMs = 3 * 60_000
const orderAgeMaxMs = 24 * 3_600_000

/**
 * Takes an order from whichever state it has (RFC 8555, 7.1.6) to its certificate, so any leader can continue it.
 * Rejects with `OrderPending`, or as the client does. After an `AcmeProblem` the order is of no more use.
 */
export async function completeOrder(deps: OrderDeps, name: string, stored: AcmeOrder): Promise<IssuedChain> {
  const { client, account, clock, signal } = deps
  const { url, keyPem } = stored
  let { startedAtMs } = stored
  const deadlineMs = clock.monotonicMs() + pollingMaxMs
  const started = new Set<string>()
  for (let polls = 0; ; polls++) {
    let order = await client.readOrder(account, url)
    if (order.status === 'ready') {
      startedAtMs = clock.nowMs()
      await deps.saveOrder({ startedAtMs })
      order = await client.finalizeOrder(account, order, await createRequest(name, keyPem))
    }
    if (order.certificateUrl !== undefined)
      return checkChain(await client.downloadChain(account, order.certificateUrl), name, keyPem, clock.nowMs())
    const checks = order.status === 'processing' ? undefined : await advanceChallenges(deps, order, started)
    if (order.status === 'invalid')
      throw new AcmeProblem(`the authority has given up the order: ${readProblem(order.error).text || 'it is invalid'}`)
    const ageMs = clock.nowMs() - startedAtMs
    if (ageMs > orderAgeMaxMs)
      throw new AcmeProblem(`the authority has not finished the order within a day: it is ${order.status}`)
    const retryAfterMs = Math.max(order.retryAfterMs, checks?.retryAfterMs ?? 0)
    const pauseMs = Math.max(retryAfterMs, Math.min(firstPollMs * 2 ** polls, pollMaxMs))
    // A long Retry-After is not obeyed: ZeroSSL asks for a day, and often finishes within minutes.
    if (clock.monotonicMs() + pauseMs > deadlineMs)
      throw checks?.problem ?? new OrderPending(order.status, Math.min(Math.max(ageMs, continueMinMs), continueMaxMs))
    await delay(clock, pauseMs, signal)
  }
}

/**
 * Starts the challenges that are not in `started`, and throws if one has failed. The result has the `problem` of a
 * challenge that the authority tries again (RFC 8555, 8.2).
 */
async function advanceChallenges(
  { client, account, publishText }: OrderDeps,
  order: Order,
  started: Set<string>,
): Promise<{ retryAfterMs: number; problem: AcmeProblem | undefined }> {
  const type = publishText ? 'dns-01' : 'http-01'
  let longestPauseMs = 0
  let problem: AcmeProblem | undefined
  for (const url of order.authorizationUrls) {
    const { status, challenge, retryAfterMs } = await client.readAuthorization(account, url, type)
    if (status === 'valid') continue
    const { text } = readProblem(challenge?.error)
    const failure = new AcmeProblem(`the authority cannot verify the name: ${text || `its authorization is ${status}`}`)
    if (status !== 'pending' && status !== 'processing') throw failure
    if (!challenge) throw new AcmeProblem(`the authority offers no ${type.toUpperCase()} challenge for this name`)
    if (text !== '') problem = failure
    longestPauseMs = Math.max(longestPauseMs, retryAfterMs)
    if (challenge.status !== 'pending' || started.has(url)) continue
    started.add(url)
    await publishText?.(challengeTextOf(challenge.token, account))
    await client.startChallenge(account, challenge.url)
  }
  return { retryAfterMs: longestPauseMs, problem }
}

/** RFC 8555, 8.4. */
function challengeTextOf(token: string, { keyPem }: Account): string {
  return createHash('sha256')
    .update(`${token}.${thumbprintOf(keyPem)}`)
    .digest('base64url')
}
