import type { BatchedCall, CallFailure } from '../batch/batch-messages.js'
import { envelopeCodec } from '../encoding/codec.js'
import { skep } from '#wire/gen/skep.js'
import { methodPath } from '../service-table.js'

/** See proto/multiplex.proto. */
export interface StreamRequests {
  opened: BatchedCall[]
  read: { id: number; bytes: number }[]
  cancelled: number[]
}

export interface StreamResponse {
  id: number
  message?: Uint8Array
  ended?: boolean
  failure?: CallFailure
}

export const carryPath = methodPath('skep.v1.Multiplexer', 'carry')
export const streamRequestsCodec = envelopeCodec<StreamRequests>(skep.v1.StreamRequests)
export const streamResponsesCodec = envelopeCodec<{ responses: StreamResponse[] }>(skep.v1.StreamResponses)

/** A message with more requests is refused. */
export const streamRequestsMax = 1_000
/** A message of the carrier is sent once it has this size. */
export const carriedBytesAim = 1024 * 1024
/** A stream waits while this much of it is unread, as a stream of HTTP/2 does. */
export const windowBytes = 64 * 1024

/** The bytes that a message counts for in its stream's window. The 64 limit the number of empty messages too. */
export const windowBytesOf = (message: Uint8Array): number => message.length + 64
