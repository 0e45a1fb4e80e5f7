import { onAbort } from '#base/abort.js'
import { Backoff } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import { kindOf, StatusError } from '#base/errors.js'
import type { Rng } from '#base/rng.js'
import { WakeQueue } from '#base/wake-queue.js'
import { NotAppliedError } from '../grpc/error-status.js'
import {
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
} from '../transport.js'

/** The leader, as this manager knows it. */
export type Leader = { self: true } | { self: false; nodeId: string; address: string }

/** The parts of Raft's leadership that calls need. */
export interface Leadership {
  /** Undefined without a leader. `self` only once this manager is ready to serve as the leader. */
  current(): Leader | undefined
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
 * it is read-only, or if repeating it does no harm. A new leader serves only after it has applied everything before its
 * term, so such a call finds out there whether it had succeeded.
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
        if (call.forwardedBy !== undefined) return this.handleLocally(() => handle(requests, call), call)
        return this.route(method, requests, call.signal, (leader, input, signal) => {
          if (leader.self) return handle(input, { ...call, signal })
          return this.options.connections
            .to(leader.address)
            .call(path, input, { signal, onBehalfOf: call, multiplexed: isMultiplexed(method) })
        })
      }
      return { path, method, handle: routed, ...(answer && { answer: this.answerThroughLeader(path, answer, routed) }) }
    })
  }

  /** Tries a call of a batch once with the present leader. If that had no effect, it is routed as other calls are. */
  private answerThroughLeader(path: string, answer: Answer, routed: ServedMethod['handle']): Answer {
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
      return only(routed(once(request), call))
    }
  }

  /** A client for this process. It calls the handlers directly if this manager leads, and the leader otherwise. */
  client<M>(table: ServiceTable<M>, handlers: Handlers<M>, self: () => Caller): Client<M> {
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
          (leader, stream, signal) => {
            if (leader.self)
              return callHandler(method, handler, stream, {
                caller: self(),
                remoteAddress: '',
                signal,
                forwardedBy: undefined,
              })
            return callRemote(clientOf(table, this.options.connections.to(leader.address))[name], method, stream, {
              ...options,
              signal,
            })
          },
          options.timeoutMs,
        )
      })
    }
    return client as Client<M>
  }

  /** A call that another manager forwarded is not forwarded again. */
  private handleLocally<T>(handle: () => T, call: CallContext): T {
    if (this.options.leadership.current()?.self !== true) {
      throw new NotAppliedError(`this manager does not lead (asked by ${String(call.forwardedBy)})`)
    }
    return handle()
  }

  private async *route<In, Out>(
    method: AnyMethod,
    requests: AsyncIterable<In>,
    outer: AbortSignal | undefined,
    attempt: (leader: Leader, requests: AsyncIterable<In>, signal: AbortSignal) => AsyncIterable<Out>,
    timeoutMs?: number,
  ): AsyncGenerator<Out> {
    const { leadership, clock, rng, leaderTimeoutMs = defaultLeaderTimeoutMs } = this.options
    const untilMs = clock.monotonicMs() + Math.min(leaderTimeoutMs, timeoutMs ?? Infinity)
    const backoff = new Backoff(rng, 50, 500)
    const again = takesMany(method) ? undefined : await only(requests)
    let last = 'the swarm does not have a leader'
    let unknown: Error | undefined
    for (;;) {
      outer?.throwIfAborted()
      const leader = leadership.current()
      if (leader) {
        const term = new LeaderTerm(leadership, leader, outer, this.wakeQueue)
        let begun = false
        try {
          for await (const response of attempt(leader, again === undefined ? requests : once(again), term.signal)) {
            begun = true
            yield response
          }
          return
        } catch (thrown) {
          outer?.throwIfAborted()
          const failure = term.over && !(thrown instanceof NotAppliedError) ? leaderChanged(method) : thrown
          const lost = kindOf(failure) === 'unavailable' && !(failure instanceof NotAppliedError)
          if (lost && method.onceOnly) unknown = toError(failure)
          // An earlier attempt may have succeeded and caused this refusal.
          else if (unknown && (kindOf(failure) === 'outOfSequence' || kindOf(failure) === 'conflict')) throw unknown
          const repeatable =
            failure instanceof NotAppliedError || (lost && (method.readOnly === true || method.onceOnly === true))
          // A partly read stream of requests cannot be sent again.
          if (begun || !repeatable || (again === undefined && !(thrown instanceof NotAppliedError && leader.self)))
            throw failure
          last = toError(failure).message
        } finally {
          term.end()
        }
      }
      const leftMs = untilMs - clock.monotonicMs()
      if (leftMs <= 0) throw unknown ?? noLeader(last)
      await this.changeOrDelay(Math.min(leftMs, backoff.nextMs()), outer)
    }
  }

  /** Waits until the leader changes, at most `ms`, and then for this call's turn. */
  private async changeOrDelay(ms: number, outer: AbortSignal | undefined): Promise<void> {
    const woken = new AbortController()
    const stop = this.options.leadership.onChange(() => woken.abort())
    const signal = outer ? AbortSignal.any([outer, woken.signal]) : woken.signal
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
  private readonly outer: Disposable
  /** Whether another leader took over. */
  over = false

  constructor(leadership: Leadership, leader: Leader, outer: AbortSignal | undefined, wakeQueue: WakeQueue) {
    // `AbortSignal.any` would take several times as long, and every heartbeat of a node passes here.
    this.outer = onAbort(outer, () => this.controller.abort(outer?.reason))
    this.stop = leadership.onChange(() => {
      const now = leadership.current()
      // After a moment without a leader, it may be the same one again.
      if (!now || sameLeader(now, leader) || this.over || this.signal.aborted) return
      this.over = true
      wakeQueue.add(() => this.controller.abort(new StatusError('unavailable', 'the leader changed')))
    })
  }

  get signal(): AbortSignal {
    return this.controller.signal
  }

  end(): void {
    this.stop()
    this.outer[Symbol.dispose]()
  }
}

function sameLeader(a: Leader, b: Leader): boolean {
  return a.self || b.self ? a.self === b.self : a.nodeId === b.nodeId && a.address === b.address
}

function leaderChanged(method: AnyMethod): StatusError {
  const unknown = method.readOnly
    ? ''
    : ': the outcome of this call is not known, look at the current state before trying again'
  return new StatusError('unavailable', `the leader changed${unknown}`)
}

const toError = (thrown: unknown): Error => (thrown instanceof Error ? thrown : new Error(String(thrown)))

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
  options: CallOptions,
): AsyncGenerator<unknown> {
  const call = invoke as (input: unknown, options: CallOptions) => Promise<unknown> | AsyncIterable<unknown>
  yield* results(method, call(takesMany(method) ? requests : await only(requests), options))
}
