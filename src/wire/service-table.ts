import type { Actor } from '#model/access/actor.js'
import type { NodeRole } from '#model/node.js'
import { codec, type Codec } from './encoding/codec.js'
import { skep } from './gen/skep.js'

/** The callers of a method: roles in the caller's certificate, or anyone, even without a certificate. */
export type CallerRole = NodeRole | 'anyone'

/** The number of messages in each direction. */
export const CallKind = {
  unary: 'unary',
  serverStream: 'serverStream',
  clientStream: 'clientStream',
  bidi: 'bidi',
} as const
export type CallKind = (typeof CallKind)[keyof typeof CallKind]

/** One remote procedure. */
export interface Method<Request, Response, Kind extends CallKind> {
  readonly kind: Kind
  readonly request: Codec<Request>
  readonly response: Codec<Response>
  readonly roles: readonly CallerRole[]
  /** Read-only, so a call with an unknown result can be repeated. */
  readonly readOnly?: boolean
  /**
   * Every node calls it often or keeps it open, so its calls share a stream. Only for methods that workers may call:
   * unary ones whose handlers end soon without being cancelled (proto/batches.proto), and those with a stream of
   * responses (proto/multiplex.proto).
   */
  readonly frequent?: boolean
  /**
   * For a frequent call that writes, and that no session ties to a term. A manager forwards it alone, because a batch
   * names no term.
   */
  readonly needsTerm?: boolean
}

/** A declared service. `GrpcServer` serves it, and `clientOf` calls it. Paths are derived from the names. */
export interface ServiceTable<M> {
  /** `skep.v1.Dispatcher` */
  readonly name: string
  readonly methods: M
}

export const service = <M>(name: string, methods: M): ServiceTable<M> => ({ name: `skep.v1.${name}`, methods })

/** `/skep.v1.Dispatcher/UpdateTaskStatus` for the method `updateTaskStatus`. */
export function methodPath(serviceName: string, method: string): string {
  return `/${serviceName}/${method.charAt(0).toUpperCase()}${method.slice(1)}`
}

const declare =
  <Kind extends CallKind>(kind: Kind) =>
  <Request, Response>(
    request: Codec<Request>,
    response: Codec<Response>,
    roles: readonly CallerRole[],
    options: { readOnly?: boolean; frequent?: boolean; needsTerm?: boolean } = {},
  ): Method<Request, Response, Kind> => ({ kind, request, response, roles, ...options })

export const unary = declare(CallKind.unary)
export const serverStream = declare(CallKind.serverStream)
export const clientStream = declare(CallKind.clientStream)
export const bidi = declare(CallKind.bidi)

/** The caller, from a verified certificate of this cluster. */
export interface Caller {
  nodeId: string
  role: NodeRole
  clusterId: string
}

/** The context of a call, besides its request. */
export interface CallContext {
  /** Undefined only for methods that are open to anyone, if the caller has no certificate. */
  readonly caller: Caller | undefined
  /** The caller's host address without port. For a forwarded call, the address of the node that started it. */
  readonly remoteAddress: string
  /** Aborted when the caller cancels or disconnects, or its deadline passes. */
  readonly signal: AbortSignal
  /** The node id of the manager that forwarded the call to the leader. */
  readonly forwardedBy: string | undefined
  /** The client for which a manager calls, if it has named one. */
  readonly actor?: Actor | undefined
  /** Present if a manager has chosen this one as the leader for the call. */
  readonly attempt?: Attempt | undefined
}

/** One try to have the leader serve a unary call. */
export interface Attempt {
  /** The Raft term in which it was sent. It has no effect in any other. */
  readonly term: number
  /** The same in all attempts of a write that may be repeated. */
  readonly write?: WriteId | undefined
}

/** What the leader recognises a repeated write by. */
export interface WriteId {
  readonly id: string
  /** No attempt has made an entry of the Raft log up to this index. */
  readonly afterIndex: number
}

/** The handlers of a server. They throw `StatusError`s, whose kind reaches the caller. */
export type Handlers<M> = {
  [K in keyof M]: M[K] extends Method<infer Request, infer Response, infer Kind>
    ? Handler<Request, Response, Kind>
    : never
}

export type Handler<Request, Response, Kind extends CallKind> = Kind extends 'unary'
  ? (request: Request, call: CallContext) => Promise<Response>
  : Kind extends 'serverStream'
    ? (request: Request, call: CallContext) => AsyncIterable<Response>
    : Kind extends 'clientStream'
      ? (requests: AsyncIterable<Request>, call: CallContext) => Promise<Response>
      : (requests: AsyncIterable<Request>, call: CallContext) => AsyncIterable<Response>

/** Options of a call. */
export interface CallOptions {
  /** Cancels the call. */
  signal?: AbortSignal
  /** The call then fails with `deadline`. Unary calls have 30 s by default, streams have no limit. */
  timeoutMs?: number
  /** For a manager's stream of requests without a time limit: it gets a connection of its own (`DirectClient`). */
  direct?: boolean
  /** The client for which a manager calls. Not for methods that are `frequent`. */
  actor?: Actor | undefined
}

/** The methods of a client, the same over the network and within the process. */
export type Client<M> = {
  [K in keyof M]: M[K] extends Method<infer Request, infer Response, infer Kind>
    ? ClientMethod<Request, Response, Kind>
    : never
}

type ClientMethod<Request, Response, Kind extends CallKind> = Kind extends 'unary'
  ? (request: Request, options?: CallOptions) => Promise<Response>
  : Kind extends 'serverStream'
    ? (request: Request, options?: CallOptions) => AsyncIterable<Response>
    : Kind extends 'clientStream'
      ? (requests: AsyncIterable<Request>, options?: CallOptions) => Promise<Response>
      : (requests: AsyncIterable<Request>, options?: CallOptions) => AsyncIterable<Response>

/** A message without fields. */
export type Empty = Record<never, never>
export const emptyCodec = codec<Empty>(skep.v1.Empty)
