import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { TimeLimit, type Clock, type Timer } from '#base/clock.js'
import { errnoOf, kindOf, messageOf, unavailable } from '#base/errors.js'
import { complete, listOf, text } from '#model/schema/json-check.js'
import { whoamiPath, type WhoamiJson } from '#model/access/user-json.js'
import { parseHost } from './host.js'
import { HttpClient, type ClientTls } from './http.js'

/** How long a manager has to answer before the next one is tried too, as in RFC 8305. */
const headStartMs = 500
/** Longer than a manager waits for its quorum, so that its reason arrives. */
const answerTimeoutMs = 20_000
const connectTimeoutMs = 5_000
/** A long command asks again after this time, because its manager may have lost the quorum. */
const choiceLifetimeMs = 10_000
/** Without probes, a client would wait for ever for a manager that has lost its power or network. */
const keepAliveAfterMs = 30_000
export const managersMax = 64

const managersAnswer = complete<Pick<WhoamiJson, 'Managers'>>({ Managers: listOf(text) })

interface SearchTimes {
  /** How long this address has to answer before the next one is tried too. */
  headStartMsOf?: (address: string) => number
  /** Undefined stands for the usual time. */
  timeoutMsOf?: (address: string) => number | undefined
}

/**
 * The result of the first address at which `attempt` succeeds. A refused key ends the search, because all managers
 * would refuse it. Otherwise throws `unavailable` with the reason of each address.
 */
export async function firstToAnswer<T>(
  addresses: readonly string[],
  clock: Clock,
  attempt: (address: string, signal: AbortSignal) => Promise<T>,
  { headStartMsOf = () => headStartMs, timeoutMsOf }: SearchTimes = {},
): Promise<T> {
  const done = new AbortController()
  const waiting = [...addresses]
  const reasons: string[] = []
  let timer: Timer | undefined
  try {
    return await new Promise<T>((resolve, reject) => {
      const tryNext = async (): Promise<void> => {
        const address = waiting.shift()
        if (address === undefined || done.signal.aborted) return
        timer?.cancel()
        timer = clock.setTimer(headStartMsOf(address), () => void tryNext())
        using limit = new TimeLimit(clock, timeoutMsOf?.(address) ?? answerTimeoutMs, noAnswer, done.signal)
        try {
          resolve(await attempt(address, limit.signal))
        } catch (thrown) {
          reasons.push(`\n  ${address}: ${explainFailure(limit.signal.reason ?? thrown)}`)
          if (kindOf(thrown) === 'unauthorized') reject(thrown as Error)
          else if (reasons.length < addresses.length) void tryNext()
          else reject(unavailable(`cannot use any manager of the swarm:${reasons.sort().join('')}`))
        }
      }
      void tryNext()
    })
  } finally {
    timer?.cancel()
    done.abort()
  }
}

const anotherSwarm = 'this is not the API port of the swarm that the key is for'
/** By the error codes of Node.js for sockets and certificates. */
const explanations: Record<string, string> = {
  ECONNREFUSED: 'nothing listens there: the manager is stopped, locked or demoted, or the API port has changed',
  ERR_TLS_CERT_ALTNAME_INVALID:
    'the managers have no certificate for this address: an admin can add it with "skep swarm update --api-address"',
  SELF_SIGNED_CERT_IN_CHAIN: anotherSwarm,
  CERT_SIGNATURE_FAILURE: anotherSwarm,
  CERT_NOT_YET_VALID: "its certificate is not valid yet: this machine's clock is behind, or the manager's is ahead",
  CERT_HAS_EXPIRED:
    "its certificate has expired: this machine's clock is ahead, or the manager's is behind. If both are right, the CA of this key has expired: ask an admin for a new invitation",
}

function explainFailure(thrown: unknown): string {
  const cause = thrown instanceof Error ? thrown.cause : undefined
  return explanations[errnoOf(cause) ?? ''] ?? messageOf(thrown)
}

const noAnswer = (): Error => unavailable('the connection timed out')

export interface FoundManager {
  http: HttpClient
  /** How long the choice holds, if not for the usual time. */
  lifetimeMs?: number
}

/** Finds a manager that has a quorum. `isInUse`: the command has already talked to one. */
export type FindManager = (isInUse: boolean) => Promise<FoundManager>

/** Connects a client to a manager. It stays with one, because a build's requests must meet there. */
export class ManagerDialer {
  private choice: Promise<HttpClient> | undefined
  /** Infinite during a search. */
  private validUntilMs = Infinity

  constructor(
    private readonly find: FindManager,
    private readonly clock: Clock,
  ) {}

  /** The manager to use now. */
  current(): Promise<HttpClient> {
    return this.choose(this.clock.monotonicMs() > this.validUntilMs ? this.choice : undefined)
  }

  /** Makes the next connection choose again. Returns false if the last search has found no manager. */
  doubt(): boolean {
    if (this.validUntilMs !== Infinity) this.validUntilMs = -Infinity
    return this.choice !== undefined
  }

  async connect(): Promise<Duplex> {
    const choice = this.current()
    const manager = await choice
    try {
      return await this.connectTo(manager, connectTimeoutMs)
    } catch {
      // No request was sent yet, so another manager may get it.
      return this.connectTo(await this.choose(choice), answerTimeoutMs)
    }
  }

  private async connectTo(manager: HttpClient, timeoutMs: number): Promise<Duplex> {
    using limit = new TimeLimit(this.clock, timeoutMs, noAnswer)
    const connection = await manager.connection(limit.signal)
    // ssh sends probes of its own.
    return connection instanceof Socket ? connection.setKeepAlive(true, keepAliveAfterMs) : connection
  }

  /** Callers that find the same choice outdated share the next. */
  private choose(outdated: Promise<HttpClient> | undefined): Promise<HttpClient> {
    if (this.choice && this.choice !== outdated) return this.choice
    this.validUntilMs = Infinity
    this.choice = this.find(this.choice !== undefined).then(({ http, lifetimeMs = choiceLifetimeMs }) => {
      this.validUntilMs = this.clock.monotonicMs() + lifetimeMs
      return http
    })
    this.choice.catch(() => (this.choice = undefined))
    return this.choice
  }
}

/** Dials the API ports with a user's key. `onChange` gets the swarm's present addresses, beginning with the one that has answered. */
export function createApiPortDialer(
  addresses: readonly string[],
  tls: ClientTls,
  clock: Clock,
  onChange?: (addresses: readonly string[]) => void,
): ManagerDialer {
  let known = addresses
  const ask = async (address: string, signal: AbortSignal) => {
    const http = new HttpClient(parseHost(address, true), tls)
    const { Managers } = managersAnswer(await http.json('GET', whoamiPath, { signal }), '')
    return { http, present: [...new Set([address, ...Managers])].slice(0, managersMax) }
  }
  const find: FindManager = async (isInUse) => {
    // A manager that is in use is not given up for being a little slow.
    const headStartMsOf = (): number => (isInUse ? connectTimeoutMs : headStartMs)
    const { http, present } = await firstToAnswer(known, clock, ask, { headStartMsOf })
    if (present.join() !== known.join()) onChange?.(present)
    known = present
    return { http }
  }
  return new ManagerDialer(find, clock)
}
