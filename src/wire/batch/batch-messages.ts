import { envelopeCodec } from '../encoding/codec.js'
import { skep } from '#wire/gen/skep.js'
import { methodPath } from '../service-table.js'
import type { OnBehalfOf } from '../transport.js'

/** See proto/batches.proto. */
export interface BatchedCall {
  id: number
  path: string
  request: Uint8Array
  onBehalfOf?: OnBehalfOf | undefined
}

export interface CallFailure {
  kind: string
  message: string
  notApplied: boolean
  errorCode?: string
}

export interface BatchedAnswer {
  id: number
  response?: Uint8Array
  failure?: CallFailure
}

export const exchangePath = methodPath('skep.v1.Batches', 'exchange')
/** A batch with more calls is refused. */
export const batchCallsMax = 1_000
/** A manager that takes only calls by themselves is asked again after this time. */
export const retryBatchingAfterMs = 60_000
export const callBatchCodec = envelopeCodec<{ calls: BatchedCall[] }>(skep.v1.CallBatch)
export const answerBatchCodec = envelopeCodec<{ answers: BatchedAnswer[] }>(skep.v1.AnswerBatch)

/** The message of a call or answer that has no fields. */
export const noBytes = new Uint8Array(0)
