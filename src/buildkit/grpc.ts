import { waitForDrain, onAbort } from '#base/abort.js'
import { Duplex } from 'node:stream'
import {
  Metadata,
  status as Status,
  type sendUnaryData,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type UntypedHandleCall,
} from '@grpc/grpc-js'
import { invalid, kindOf, messageOf, StatusError, type ErrorKind } from '#base/errors.js'
import { grpcMessageLengthMax, grpcStatusCodes } from '#base/grpc-status.js'
import type { Logger } from '#base/log.js'
import type { BuildLimits } from '#model/engine-api/build.js'
import { solveMessageOf } from '#model/builds/dockerfile-error.js'
import { sourceDetails } from './error-details.js'

/** A caller who is no admin. */
export interface BuildUser {
  name: string
  buildLimits: BuildLimits | undefined
}

/** Decides about one call by the path of its method. Throws to refuse it, and returns undefined for an admin. */
export type Admission = (path: string) => Promise<BuildUser | undefined>

/** The context of a call, besides its request. */
export interface Call {
  /** Aborted when the caller cancels or disconnects, or its deadline passes. */
  readonly signal: AbortSignal
  /** The first value of a header. Empty if it is missing. */
  header(name: string): string
  readonly user?: BuildUser | undefined
}

/** One remote procedure by its path: `/moby.buildkit.v1.Control/Solve`. */
export interface Procedure {
  readonly path: string
  readonly kind: 'unary' | 'serverStream' | 'bidi'
  /** Messages as unchanged bytes. */
  handler(log: Logger, user?: BuildUser): UntypedHandleCall
}

/** The procedure's handler, which now runs only for calls that are admitted. */
export function admitting({ path, handler }: Procedure, admit: Admission, log: Logger): UntypedHandleCall {
  return (call: ServerUnaryCall<Buffer, Buffer>, done?: sendUnaryData<Buffer>) => {
    const run = (user: BuildUser | undefined): void => {
      if (!call.cancelled) Reflect.apply(handler(log, user), undefined, [call, done])
    }
    admit(path)
      .then(run)
      .catch((thrown: unknown) => {
        if (done) done(failure(path, thrown, log))
        else if (!call.cancelled) call.emit('error', failure(path, thrown, log))
      })
  }
}

/** Encodes and decodes one type of message, as `protobufjs` does. */
interface Message<T, Properties> {
  encode(message: Properties): { finish(): Uint8Array }
  decode(data: Uint8Array): T
}

const codes: Readonly<Record<ErrorKind, number>> = {
  ...grpcStatusCodes,
  // For this code alone, clients show no prefix before the message, which explains mistakes in a Dockerfile or the
  // failure of a command.
  invalid: Status.UNKNOWN,
}

/** Converts the error of a failed client. */
export function errorOf(code: number, message: string): StatusError {
  const kind = (Object.keys(codes) as ErrorKind[]).find((one) => codes[one] === code)
  return new StatusError(kind ?? 'internal', message === '' ? 'the client ended its build' : message)
}

/** The code and message that a client gets for an error. */
export function statusOf(thrown: unknown): { code: number; message: string } {
  return { code: codes[kindOf(thrown)], message: solveMessageOf(thrown).slice(0, grpcMessageLengthMax) }
}

/** A method with one message in each direction. */
export function unary<Q, QP, A, AP>(
  path: string,
  request: Message<Q, QP>,
  answer: Message<A, AP>,
  handle: (request: Q, call: Call) => AP | Promise<AP>,
): Procedure {
  return {
    path,
    kind: 'unary',
    handler: (log, user) => (call: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>) => {
      const { context, end } = contextOf(call, user)
      const work = async (): Promise<Buffer> =>
        Buffer.from(answer.encode(await handle(decodeRequest(request, call.request), context)).finish())
      work()
        .then(
          (data) => done(null, data),
          (thrown: unknown) => done(failure(path, thrown, log)),
        )
        .finally(end)
    },
  }
}

/** A method with many answers. `handle` returns them encoded. */
export function serverStream<Q, QP>(
  path: string,
  request: Message<Q, QP>,
  handle: (request: Q, call: Call) => AsyncIterable<Uint8Array>,
  headers: () => Readonly<Record<string, string>> = () => ({}),
): Procedure {
  return {
    path,
    kind: 'serverStream',
    handler: (log, user) => (call: ServerWritableStream<Buffer, Buffer>) => {
      const { context, end } = contextOf(call, user)
      const sent = new Metadata()
      for (const [name, value] of Object.entries(headers())) sent.set(name, value)
      call.sendMetadata(sent)
      const work = async (): Promise<void> => {
        for await (const data of handle(decodeRequest(request, call.request), context)) {
          context.signal.throwIfAborted()
          if (!call.write(Buffer.from(data))) await waitForDrain(call, context.signal)
        }
      }
      work()
        .then(
          () => call.end(),
          (thrown: unknown) => {
            if (!call.cancelled) call.emit('error', failure(path, thrown, log))
          },
        )
        .finally(end)
    },
  }
}

/** A connection within a call: messages with bytes in both directions. The call ends when `handle` does. */
export function bytesStream(
  path: string,
  message: Message<{ data: Uint8Array }, { data: Uint8Array }>,
  handle: (connection: Duplex, call: Call) => Promise<void>,
): Procedure {
  return {
    path,
    kind: 'bidi',
    handler: (log, user) => (call: ServerDuplexStream<Buffer, Buffer>) => {
      const { context, end } = contextOf(call, user)
      const connection = new Duplex({
        read: () => void call.resume(),
        write(chunk: Buffer, _, done) {
          if (call.write(Buffer.from(message.encode({ data: chunk }).finish()))) done()
          else call.once('drain', done)
        },
      })
      connection.on('error', () => undefined)
      call.on('data', (data: Buffer) => {
        try {
          const bytes = decodeRequest(message, data).data
          if (bytes.length > 0 && !connection.push(bytes)) call.pause()
        } catch (thrown) {
          connection.destroy(thrown as Error)
        }
      })
      call.once('end', () => connection.push(null))
      onAbort(context.signal, () => connection.destroy())
      handle(connection, context)
        .then(
          () => call.end(),
          (thrown: unknown) => {
            if (!call.cancelled) call.emit('error', failure(path, thrown, log))
          },
        )
        .finally(end)
    },
  }
}

function decodeRequest<T, P>(message: Message<T, P>, data: Buffer): T {
  try {
    return message.decode(data)
  } catch (cause) {
    throw invalid(`the message cannot be read: ${messageOf(cause)}`, cause)
  }
}

function contextOf(
  call: { metadata: Metadata; once(event: 'cancelled', listener: () => void): unknown },
  user: BuildUser | undefined,
): {
  context: Call
  end: () => void
} {
  const controller = new AbortController()
  call.once('cancelled', () => controller.abort(new StatusError('cancelled', 'the client went away')))
  return {
    context: {
      user,
      signal: controller.signal,
      header: (name) => String(call.metadata.get(name)[0] ?? ''),
    },
    end: () => controller.abort(new StatusError('cancelled', 'the call is over')),
  }
}

function failure(
  path: string,
  thrown: unknown,
  log: Logger,
): Error & { code: Status; details: string; metadata: Metadata } {
  if (thrown instanceof StatusError) log.debug('call refused', { method: path, err: thrown })
  else log.error('call failed', { method: path, err: thrown })
  const { code, message: details } = statusOf(thrown)
  const metadata = new Metadata()
  const source = sourceDetails(thrown, code, details)
  if (source) metadata.set('grpc-status-details-bin', source)
  return Object.assign(new Error(details, { cause: thrown }), { code, details, metadata })
}
