import { anySignal } from '#base/abort.js'
import { must } from '#base/assert.js'
import { Backoff } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import { messageOf, StatusError } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import { WakeQueue } from '#base/wake-queue.js'
import { NotAppliedError } from '../grpc/error-status.js'
import {
  CallKind,
  type Attempt,
  type CallContext,
  type Caller,
  type CallOptions,
  type Client,
  type Handlers,
  type ServiceTable,
} from '../service-table.js'
import {
  clientMethod,
  clientOf,
  isMultiplexed,
  methodsOf,
  only,
  once,
  results,
  servedMethods,
  takesMany,
  unaryTimeoutMs,
  type AnyHandler,
  type AnyMethod,
  type ServedMethod,
  type Transport,
  type TransportOptions,
} from '../transport.js'
import { isLost, RepeatedWrite, type WriteRecord } from './repeated-write.js'

/** The leader, as this manager knows it. */
export type Leader = { self: true } | { self: false; nodeId: string; address: string }

/** The parts of Raft's leadership that calls need. */
export interface Leadership {
  /** Undefined without a leader. `self` only once this manager is ready to serve as the leader. */
  current(): Leader | undefined
  /** The Raft term of that leader. */
  term(): number
  /** Calls `listener` after each change. Returns a function that stops it. */
  onChange(listener: () => void): () => void
}

export interface LeaderRouterOptions {
  leadership: Leadership
  connections: { to(address: string): Transport }
  clock: Clock
  rng: Rng
  /** How long a call waits for a leader. */
  leaderTimeoutMs?: number
}

type Answer = NonNullable<ServedMethod['answer']>

/** How long a call waits for an election. */
const defaultLeaderTimeoutMs = 10_000

/**
 * Routes calls to the leader. Without a leader, or if it does not answer, a call waits and is retried for a limited
 * time, so a command right after a leader's death succeeds. A call is repeated only if it certainly had no effect, if
 * it is read-only, or if the leader would recognise it (`RepeatedWrite`). An attempt of a unary call is bound to its
 * term, because the network may deliver it long after its caller has given up.
 */
export class LeaderRouter {
  /** A change of the leader concerns the streams of all nodes, and the managers have to hear each other meanwhile. */
  private readonly wakeQueue: WakeQueue

  constructor(private readonly options: LeaderRouterOptions) {
    this.wakeQueue = WakeQueue.forEndings(options.clock)
  }

  /** Serves methods on this manager: here if it leads, otherwise forwarded to the leader. */
  serveOrForward<M>(table: ServiceTable<M>, handlers: Handlers<M>): ServedMethod[] {
    return servedMethods(table, handlers).map(({ path, method, handle, answer }) => {
      const routed: ServedMethod['handle'] = (requests, call) => {
        if (call.forwardedBy !== undefined || call.attempt)
          return this.handleLocally(() => handle(requests, call), call)
        return this.route(method, requests, call.signal, (leader, input, signal, attempt) => {
          if (leader.self) return handle(input, { ...call, signal, attempt })
          return this.options.connections.to(leader.address).call(path, input, {
            signal,
            attempt,
            onBehalfOf: call,
            actor: call.actor,
            multiplexed: isMultiplexed(method),
          })
        })
      }
      if (!answer) return { path, method, handle: routed }
      const alone: Answer = (request, call) => only(routed(once(request), call))
      const batched = method.needsTerm ? alone : this.answerThroughLeader(path, answer, alone)
      return { path, method, handle: routed, answer: batched }
    })
  }

  /** As `serveOrForward`, but this manager answers by itself while it has no leader. */
  serveAnywhereWithoutLeader<M>(table: ServiceTable<M>, handlers: Handlers<M>): ServedMethod[] {
    const here = servedMethods(table, handlers)
    return this.serveOrForward(table, handlers).map(({ path, method, handle: routed }, at) => {
      const { handle } = must(here[at], 'both lists have the same methods')
      const isAlone = (call: CallContext): boolean =>
        call.forwardedBy === undefined && !this.options.leadership.current()
      return { path, method, handle: (requests, call) => (isAlone(call) ? handle : routed)(requests, call) }
    })
  }

  /** Tries a call of a batch once with the present leader. If that had no effect, it is routed as other calls are. */
  private answerThroughLeader(path: string, answer: Answer, alone: Answer): Answer {
    const { leadership, connections } = this.options
    return async (request, call) => {
      if (call.forwardedBy !== undefined) return this.handleLocally(() => answer(request, call), call)
      const leader = leadership.current()
      try {
        if (leader?.self) return await answer(request, call)
        const asked =
          leader && connections.to(leader.address).ask?.(path, request, { timeoutMs: unaryTimeoutMs, onBehalfOf: call })
        if (asked) return await asked
      } catch (thrown) {
        if (!(thrown instanceof NotAppliedError)) throw thrown
      }
      return alone(request, call)
    }
  }

  /**
   * A client for this process. It calls the handlers directly if this manager leads, and the leader otherwise. With
   * `writes`, by which the handlers recognise a repetition, a write whose answer was lost is repeated.
   */
  client<M>(table: ServiceTable<M>, handlers: Handlers<M>, self: () => Caller, writes?: WriteRecord): Client<M> {
    const client: Record<string, unknown> = {}
    for (const [name, method] of methodsOf(table)) {
      const handler = handlers[name].bind(handlers) as AnyHandler
      const many = takesMany(method)
      client[name] = clientMethod(method, (input, options) => {
        const requests = many ? (input as AsyncIterable<unknown>) : once(input)
        return this.route(
          method,
          requests,
          options.signal,
          (leader, stream, signal, attempt) => {
            if (leader.self)
              return callHandler(method, handler, stream, {
                caller: self(),
                remoteAddress: '',
                signal,
                forwardedBy: undefined,
                attempt,
                actor: options.actor,
              })
            return callRemote(clientOf(table, this.options.connections.to(leader.address))[name], method, stream, {
              ...options,
              signal,
              attempt,
            })
          },
          options.timeoutMs,
          writes && isWrite(method) ? new RepeatedWrite(writes) : undefined,
        )
      })
    }
    return client as Client<M>
  }

  /** A call that another manager has sent to its leader is not forwarded again. */
  private handleLocally<T>(handle: () => T, { attempt, forwardedBy, caller }: CallContext): T {
    const { leadership } = this.options
    if (leadership.current()?.self !== true)
      throw new NotAppliedError(`this manager does not lead (asked by ${String(forwardedBy ?? caller?.nodeId)})`)
    if (attempt) checkTerm(leadership, attempt)
    return handle()
  }

  private async *route<In, Out>(
    method: AnyMethod,
    requests: AsyncIterable<In>,
    outer: AbortSignal | undefined,
    send: (leader: Leader, requests: AsyncIterable<In>, signal: AbortSignal, attempt?: Attempt) => AsyncIterable<Out>,
    timeoutMs?: number,
    write?: RepeatedWrite,
  ): AsyncGenerator<Out> {
    const { leadership, clock, rng, leaderTimeoutMs = defaultLeaderTimeoutMs } = this.options
    const untilMs = clock.monotonicMs() + Math.min(leaderTimeoutMs, timeoutMs ?? Infinity)
    const backoff = new Backoff(rng, 50, 500)
    const again = takesMany(method) ? undefined : await only(requests)
    let last = 'the swarm does not have a leader'
    for (;;) {
      outer?.throwIfAborted()
      const leader = leadership.current()
      if (leader) {
        const term = new LeaderTerm(leadership, leader, outer, this.wakeQueue)
        const attempt = method.kind === CallKind.unary ? { term: leadership.term(), write: write?.nextId() } : undefined
        let begun = false
        try {
          for await (const response of send(
            leader,
            again === undefined ? requests : once(again),
            term.signal,
            attempt,
          )) {
            begun = true
            yield response
          }
          return
        } catch (thrown) {
          outer?.throwIfAborted()
          const failure = term.over && !(thrown instanceof NotAppliedError) ? leaderChanged() : thrown
          write?.throwUnlessRepeatable(failure)
          const repeatable =
            write !== undefined || failure instanceof NotAppliedError || (isLost(failure) && method.readOnly === true)
          // A partly read stream of requests cannot be sent again.
          if (begun || !repeatable || (again === undefined && !(thrown instanceof NotAppliedError && leader.self)))
            throw failure
          last = messageOf(failure)
        } finally {
          term.end()
        }
      }
      const leftMs = untilMs - clock.monotonicMs()
      if (leftMs <= 0) throw write?.unknownOutcome ?? noLeader(last)
      await this.changeOrDelay(Math.min(leftMs, backoff.nextMs()), outer)
    }
  }

  /** Waits until the leader changes, at most `ms`, and then for this call's turn. */
  private async changeOrDelay(ms: number, outer: AbortSignal | undefined): Promise<void> {
    const woken = new AbortController()
    const stop = this.options.leadership.onChange(() => woken.abort())
    using signal = anySignal(outer, woken.signal)
    await delay(this.options.clock, ms, signal).catch(() => undefined)
    stop()
    await new Promise<void>((resolve) => this.wakeQueue.add(resolve))
  }
}

/**
 * One attempt is bound to one leader. It ends when another one takes over, because the old one may be cut off and never
 * answer.
 */
class LeaderTerm {
  private readonly controller = new AbortController()
  private readonly stop: () => void
  readonly signal: AbortSignal & Disposable
  /** Whether another leader took over. */
  over = false

  constructor(leadership: Leadership, leader: Leader, outer: AbortSignal | undefined, wakeQueue: WakeQueue) {
    this.signal = anySignal(outer, this.controller.signal)
    this.stop = leadership.onChange(() => {
      const now = leadership.current()
      // After a moment without a leader, it may be the same one again.
      if (!now || sameLeader(now, leader) || this.over || this.signal.aborted) return
      this.over = true
      wakeQueue.add(() => this.controller.abort(leaderChanged()))
    })
  }

  end(): void {
    this.stop()
    this.signal[Symbol.dispose]()
  }
}

function sameLeader(a: Leader, b: Leader): boolean {
  return a.self || b.self ? a.self === b.self : a.nodeId === b.nodeId && a.address === b.address
}

/** Throws `NotAppliedError` unless this manager leads in the term of the attempt. */
export function checkTerm(leadership: Leadership, { term }: Attempt): void {
  if (leadership.current()?.self !== true || leadership.term() !== term)
    throw new NotAppliedError('the managers have held an election since the request was sent')
}

export const isWrite = ({ kind, readOnly }: AnyMethod): boolean => kind === CallKind.unary && readOnly !== true

const leaderChanged = (): StatusError => new StatusError('unavailable', 'the leader changed')

function noLeader(last: string): StatusError {
  return new NotAppliedError(
    "The swarm does not have a leader. It's possible that too few managers are online. " +
      `Make sure more than half of the managers are online. (${last})`,
  )
}

async function* callHandler(
  method: AnyMethod,
  handler: AnyHandler,
  requests: AsyncIterable<unknown>,
  call: CallContext,
): AsyncGenerator<unknown> {
  yield* results(method, handler(takesMany(method) ? requests : await only(requests), call))
}

async function* callRemote(
  invoke: unknown,
  method: AnyMethod,
  requests: AsyncIterable<unknown>,
  options: TransportOptions,
): AsyncGenerator<unknown> {
  const call = invoke as (input: unknown, options: CallOptions) => Promise<unknown> | AsyncIterable<unknown>
  yield* results(method, call(takesMany(method) ? requests : await only(requests), options))
}
