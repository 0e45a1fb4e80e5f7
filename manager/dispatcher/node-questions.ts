import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { ErrorKind, parseErrorCode, StatusError } from '#base/errors.js'
import type { IdSource } from '#base/id.js'
import { answerWaitMaxMs, lateAnswerError } from '#model/questions/question.js'
import type { AnswerQuestionRequest, NodeQuestion } from '#wire/services/dispatcher-service.js'

/** The most open questions to one node. */
const openMax = 50
const bodyBytesMax = 1024 * 1024

interface Open {
  nodeId: string
  resolve(body: Uint8Array): void
  reject(failure: StatusError): void
}

/** Questions to nodes that have not been sent or answered. */
export class NodeQuestions {
  private readonly open = new Map<string, Open>()
  private readonly unsent = new Map<string, NodeQuestion[]>()

  constructor(
    private readonly clock: Clock,
    private readonly ids: IdSource,
  ) {}

  /**
   * Resolves with the node's answer. `notify` has the questions sent. Rejects with the node's error, `deadline`,
   * `exhausted` if the node has too many open questions, or `unavailable` if its session ends.
   */
  async ask(
    nodeId: string,
    kind: string,
    body: Uint8Array,
    notify: () => void,
    signal: AbortSignal | undefined,
  ): Promise<Uint8Array> {
    if ([...this.open.values()].filter((one) => one.nodeId === nodeId).length >= openMax) {
      throw new StatusError('exhausted', `node ${nodeId} is asked ${openMax} things already: try again later`)
    }
    if (signal?.aborted) throw new StatusError('cancelled', 'the question was cancelled')
    const id = this.ids.objectId()
    let end: (failure: StatusError) => void = () => undefined
    const timer = this.clock.setTimer(answerWaitMaxMs, () => end(lateAnswerError(nodeId, answerWaitMaxMs)))
    using _cancel = onAbort(signal, () => end(new StatusError('cancelled', 'the question was cancelled')))
    try {
      return await new Promise<Uint8Array>((resolve, reject) => {
        end = reject
        this.open.set(id, { nodeId, resolve, reject })
        this.unsent.set(nodeId, [...(this.unsent.get(nodeId) ?? []), { id, kind, body }])
        notify()
      })
    } finally {
      timer.cancel()
      this.open.delete(id)
      this.drop(nodeId, id)
    }
  }

  hasUnsent(nodeId: string): boolean {
    return this.unsent.has(nodeId)
  }

  /** A cancelled question is not sent. */
  private drop(nodeId: string, id: string): void {
    const left = this.unsent.get(nodeId)?.filter((question) => question.id !== id)
    if (!left) return
    if (left.length > 0) this.unsent.set(nodeId, left)
    else this.unsent.delete(nodeId)
  }

  /** Takes the questions to send to the node. */
  take(nodeId: string): NodeQuestion[] {
    const taken = this.unsent.get(nodeId) ?? []
    this.unsent.delete(nodeId)
    return taken
  }

  /** Handles an answer. An answer that nobody waits for, or from another node, is dropped. */
  answer(nodeId: string, { id, body, errorKind, errorCode, error }: Omit<AnswerQuestionRequest, 'sessionId'>): void {
    const open = this.open.get(id)
    if (open?.nodeId !== nodeId) return
    if (errorKind !== '') {
      const kind = errorKind in ErrorKind ? (errorKind as ErrorKind) : 'internal'
      open.reject(new StatusError(kind, error, { errorCode: parseErrorCode(errorCode) }))
    } else if (body.length > bodyBytesMax)
      open.reject(new StatusError('exhausted', `the answer of node ${nodeId} is over ${bodyBytesMax} bytes`))
    else open.resolve(body)
  }

  /** The node's session is over: its open questions fail. */
  forget(nodeId: string): void {
    this.unsent.delete(nodeId)
    for (const open of [...this.open.values()])
      if (open.nodeId === nodeId) open.reject(noSessionError(`the session of node ${nodeId} ended before it answered`))
  }

  clear(): void {
    for (const { nodeId } of [...this.open.values()]) this.forget(nodeId)
    this.unsent.clear()
  }
}

export function noSessionError(message: string): StatusError {
  return new StatusError('unavailable', message, { errorCode: 'no-session' })
}
