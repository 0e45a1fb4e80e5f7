import { StatusError } from '#base/errors.js'
import type { EncodedMessage } from './encoding/encoded-message.js'
import {
  CallKind,
  methodPath,
  type Attempt,
  type CallContext,
  type Caller,
  type CallOptions,
  type Client,
  type Handlers,
  type Method,
  type ServiceTable,
} from './service-table.js'

/** The node for which a call is forwarded. The receiver checks it as if that node called. */
export interface OnBehalfOf {
  caller: Caller | undefined
  remoteAddress: string
}

export interface TransportOptions extends CallOptions {
  onBehalfOf?: OnBehalfOf
  attempt?: Attempt | undefined
  /** The call has one request and a stream of responses, and may share a stream with others. */
  multiplexed?: boolean
}

/** Sends calls as bytes. Every kind of call has a stream in each direction. Unary calls have one message. */
export interface Transport {
  /**
   * Throws `StatusError`s, and `NotAppliedError` if the call certainly had no effect. If the call ends before its
   * requests, they are no longer read. A read that is already waiting cannot be cancelled, so a source that may wait
   * for long has to end by itself.
   */
  call(path: string, requests: AsyncIterable<EncodedMessage>, options: TransportOptions): AsyncIterable<Uint8Array>
  /** A cheaper way to call a unary method that is `frequent`, if the transport has one. */
  ask?(path: string, request: Uint8Array, options: TransportOptions): Promise<Uint8Array>
}

/** A node's connection to the manager of its session. */
export interface ManagerConnection {
  transport: Transport
  /** Aborted when the node has a session with another manager. */
  left: AbortSignal
}

/** Any method, if its types do not matter. */
export type AnyMethod = Method<unknown, unknown, CallKind>
export type AnyHandler = (request: unknown, call: CallContext) => Promise<unknown> | AsyncIterable<unknown>

/** The time limit of unary calls without their own. */
export const unaryTimeoutMs = 30_000

/** A method with its handler. */
export interface ServedMethod {
  readonly path: string
  readonly method: AnyMethod
  readonly handle: (requests: AsyncIterable<Uint8Array>, call: CallContext) => AsyncIterable<Uint8Array>
  /** As `handle`, for a call in a batch. Only unary methods that are `frequent` have it. */
  readonly answer?: (request: Uint8Array, call: CallContext) => Promise<Uint8Array>
}

/** The methods of a table with their names. */
export function methodsOf<M>(table: ServiceTable<M>): [name: keyof M & string, method: AnyMethod][] {
  return Object.entries(table.methods as Record<string, AnyMethod>) as [keyof M & string, AnyMethod][]
}

/** Connects handlers to their methods' codecs, for `GrpcServer.serve`. */
export function servedMethods<M>(table: ServiceTable<M>, handlers: Handlers<M>): ServedMethod[] {
  return methodsOf(table).map(([name, method]) => {
    const handler = handlers[name].bind(handlers) as AnyHandler
    return {
      path: methodPath(table.name, name),
      method,
      handle: async function* (requests, call) {
        const decoded = decodeAll(method, requests)
        for await (const response of results(
          method,
          handler(takesMany(method) ? decoded : await only(decoded), call),
        )) {
          yield method.response.encode(response)
        }
      },
      ...(isBatched(method) && {
        answer: async (request: Uint8Array, call: CallContext) =>
          method.response.encode(await handler(method.request.decode(request), call)),
      }),
    }
  })
}

/** A client of the table's methods over a transport. */
export function clientOf<M>(table: ServiceTable<M>, transport: Transport, onBehalfOf?: OnBehalfOf): Client<M> {
  const client: Record<string, unknown> = {}
  for (const [name, method] of methodsOf(table)) {
    const path = methodPath(table.name, name)
    if (isBatched(method) && transport.ask) {
      const ask = transport.ask.bind(transport)
      client[name] = async (input: unknown, { signal, timeoutMs = unaryTimeoutMs }: CallOptions = {}) =>
        method.response.decode(await ask(path, method.request.encode(input), { signal, timeoutMs, onBehalfOf }))
      continue
    }
    const stream = (input: unknown, options: CallOptions) =>
      decodeResponses(
        method,
        transport.call(path, encodeAll(method, input), {
          ...options,
          ...(onBehalfOf && { onBehalfOf }),
          multiplexed: isMultiplexed(method),
        }),
      )
    client[name] = clientMethod(method, stream)
  }
  return client as Client<M>
}

/** Wraps a function that returns a stream to fit the kind of the method. */
export function clientMethod(
  method: AnyMethod,
  stream: (input: unknown, options: CallOptions) => AsyncIterable<unknown>,
): unknown {
  if (method.kind === CallKind.serverStream || method.kind === CallKind.bidi) {
    return (input: unknown, options: CallOptions = {}) => stream(input, options)
  }
  const limit = method.kind === CallKind.unary ? { timeoutMs: unaryTimeoutMs } : {}
  return (input: unknown, options: CallOptions = {}) => only(stream(input, { ...limit, ...options }))
}

/** A handler's result as a stream. */
export async function* results(
  method: AnyMethod,
  given: Promise<unknown> | AsyncIterable<unknown>,
): AsyncIterable<unknown> {
  if (method.kind === CallKind.unary || method.kind === CallKind.clientStream) yield await given
  else yield* given as AsyncIterable<unknown>
}

/**
 * The message of a stream that must have exactly one. Reads to the end, because leaving early would reset the stream,
 * and peers consider many resets an attack.
 */
export async function only<T>(stream: AsyncIterable<T>): Promise<T> {
  let found: { message: T } | undefined
  for await (const message of stream) {
    if (found) throw new StatusError('internal', 'the call has more messages than one')
    found = { message }
  }
  if (!found) throw new StatusError('internal', 'the call ended without its message')
  return found.message
}

export async function* once<T>(value: T): AsyncGenerator<T> {
  yield value
}

const isBatched = ({ frequent, kind }: AnyMethod): boolean => frequent === true && kind === CallKind.unary

export const isMultiplexed = ({ frequent, kind }: AnyMethod): boolean =>
  frequent === true && kind === CallKind.serverStream

/** Whether the method's requests are a stream. */
export function takesMany(method: AnyMethod): boolean {
  return method.kind === CallKind.clientStream || method.kind === CallKind.bidi
}

async function* decodeAll(method: AnyMethod, requests: AsyncIterable<Uint8Array>): AsyncGenerator<unknown> {
  for await (const bytes of requests) yield method.request.decode(bytes)
}

async function* decodeResponses(method: AnyMethod, responses: AsyncIterable<Uint8Array>): AsyncGenerator<unknown> {
  for await (const bytes of responses) yield method.response.decode(bytes)
}

async function* encodeAll(method: AnyMethod, input: unknown): AsyncGenerator<EncodedMessage> {
  for await (const message of takesMany(method) ? (input as AsyncIterable<unknown>) : once(input))
    yield method.request.encodeParts(message)
}
