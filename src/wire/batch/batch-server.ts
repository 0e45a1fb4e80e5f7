import type { ServerDuplexStream } from '@grpc/grpc-js'
import { onAbort } from '#base/abort.js'
import { invalid } from '#base/errors.js'
import {
  answerBatchCodec,
  batchCallsMax,
  callBatchCodec,
  type BatchedAnswer,
  type BatchedCall,
} from './batch-messages.js'
import { toFailure } from '../grpc/error-status.js'

/**
 * With this many calls of one stream unanswered, no more are read. A manager forwards the calls of all of its nodes.
 */
const unansweredMax = 16_384

/**
 * Answers the calls on a stream of `BatchClient`. Answers that are ready at the same time go together. Resolves when
 * the caller has ended the stream and has every answer. Rejects with the signal's reason, and for a damaged batch.
 */
export async function serveBatches(
  stream: ServerDuplexStream<Uint8Array, Uint8Array>,
  answer: (call: BatchedCall) => Promise<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  let ready: BatchedAnswer[] = []
  let unanswered = 0
  let [isFull, hasEnded] = [false, false]
  let settle: (failure?: Error) => void = () => undefined
  const over = new Promise<void>((resolve, reject) => (settle = (failure) => (failure ? reject(failure) : resolve())))

  const updateFlow = (): void => {
    if (hasEnded && unanswered === 0) settle()
    else if (isFull || unanswered >= unansweredMax) stream.pause()
    else if (stream.isPaused()) stream.resume()
  }
  const send = (): void => {
    const answers = ready
    ready = []
    if (signal.aborted) return
    unanswered -= answers.length
    isFull = !stream.write(answerBatchCodec.encode({ answers }))
    updateFlow()
  }
  const add = (one: BatchedAnswer): void => {
    if (ready.push(one) === 1) setImmediate(send)
  }
  const begin = async (call: BatchedCall): Promise<void> => {
    unanswered++
    try {
      add({ id: call.id, response: await answer(call) })
    } catch (thrown) {
      add({ id: call.id, failure: toFailure(thrown) })
    }
  }

  stream.on('data', (bytes: Uint8Array) => {
    if (signal.aborted) return
    try {
      const { calls } = callBatchCodec.decode(bytes)
      if (calls.length > batchCallsMax)
        throw invalid(`a batch has ${calls.length} calls: send at most ${batchCallsMax} in one`)
      for (const call of calls) void begin(call)
      updateFlow()
    } catch (thrown) {
      settle(thrown as Error)
    }
  })
  stream.on('drain', () => {
    isFull = false
    updateFlow()
  })
  stream.on('end', () => {
    hasEnded = true
    updateFlow()
  })
  using _aborted = onAbort(signal, () => settle(signal.reason as Error))
  await over
}
