import { anySignal } from '#base/abort.js'
import { delay, withTimeout, type Clock } from '#base/clock.js'
import { errorCodeOf, invalid, kindOf, messageOf, StatusError } from '#base/errors.js'
import { decodeJson, encodeJson } from '#base/json-bytes.js'
import type { Check } from '../schema/json-check.js'
import { NodeState, type Node } from '../node.js'

/** How a body or an answer looks on the wire. */
export interface Form<T> {
  encode(value: T): Uint8Array
  /** Throws for what the other side should not have sent. */
  decode(bytes: Uint8Array): T
}

/**
 * Decides whether `ask` sends a question again.
 * - A `query` only reads.
 * - An `order` has the node do something, and has the same result if it arrives twice.
 * - A question that is asked `once` is not safe to repeat, or its caller acts on a node's silence, as a probe or a loop does.
 */
export type Nature = 'query' | 'order' | 'once'

/** Something that managers ask a node through its session. All of them are in `questions.ts`. */
export interface Question<Body, Answer> {
  /** The name on the wire. */
  readonly kind: string
  readonly nature: Nature
  /** How long to wait in all. The default is `answerWaitMaxMs`, and only an order may have more. */
  readonly timeoutMs?: number
  readonly body: Form<Body>
  readonly answer: Form<Answer>
}

/** The leader keeps no question open for longer. */
export const answerWaitMaxMs = 60_000
const askAgainMs = 250
/**
 * How long a node without a session is asked again. Sessions end with elections, new certificates and restarts.
 * A command may wait for a query, and the node's daemon may be stopped.
 */
const sessionWaitMs: Record<Nature, number> = { query: 4_000, order: 15_000, once: 0 }

export function json<T>(check: Check<T>, bytesMax = Infinity): Form<T> {
  return {
    encode: encodeJson,
    decode(bytes) {
      if (bytes.length > bytesMax) throw invalid(`it has more than ${bytesMax} bytes`)
      return check(decodeJson(bytes), '')
    },
  }
}

export const plainText: Form<string> = {
  encode: (text) => Buffer.from(text),
  decode: (bytes) => Buffer.from(bytes).toString('utf8'),
}

export const nothing: Form<void> = { encode: () => new Uint8Array(), decode: () => undefined }

export function canAnswer(node: Node | undefined): node is Node {
  return node?.status.state === NodeState.ready
}

/** Carries a question to a node, and its answer back. */
export type AskNode = (nodeId: string, kind: string, body: Uint8Array, signal?: AbortSignal) => Promise<Uint8Array>

export interface AskDeps {
  askNode: AskNode
  clock: Clock
}

/**
 * Resolves with the node's answer. Rejects with the node's own error, `deadline`, `unavailable` if it has no session,
 * `unsupported` if it does not know the question, or `invalid` if its answer is malformed.
 */
export async function ask<Body, Answer>(
  deps: AskDeps,
  nodeId: string,
  question: Question<Body, Answer>,
  body: NoInfer<Body>,
  signal?: AbortSignal,
): Promise<Answer> {
  const { kind, timeoutMs } = question
  const send = (until: AbortSignal | undefined): Promise<Uint8Array> =>
    sendWithRetries(deps, nodeId, question, question.body.encode(body), until)
  const sendWithin = async (limitMs: number): Promise<Uint8Array> => {
    const late = new AbortController()
    using until = anySignal(signal, late.signal)
    return await withTimeout(deps.clock, limitMs, send(until), () => {
      late.abort()
      return lateAnswerError(nodeId, limitMs)
    })
  }
  const answer = await (timeoutMs === undefined ? send(signal) : sendWithin(timeoutMs))
  return decode(question.answer, answer, `the answer of node ${nodeId} to the question ${kind}`)
}

/** The one place that repeats a question: after a lost session, and while an order outlasts `answerWaitMaxMs`. */
async function sendWithRetries(
  deps: AskDeps,
  nodeId: string,
  { kind, nature, timeoutMs = answerWaitMaxMs }: Pick<Question<never, unknown>, 'kind' | 'nature' | 'timeoutMs'>,
  body: Uint8Array,
  signal: AbortSignal | undefined,
): Promise<Uint8Array> {
  let withoutSessionMs = 0
  let answerLeftMs = timeoutMs
  for (;;) {
    try {
      return await deps.askNode(nodeId, kind, body, signal)
    } catch (thrown) {
      if (errorCodeOf(thrown) === 'no-session' && withoutSessionMs < sessionWaitMs[nature]) {
        withoutSessionMs += askAgainMs
        await delay(deps.clock, askAgainMs, signal)
      } else if (kindOf(thrown) === 'deadline' && nature === 'order' && answerLeftMs > answerWaitMaxMs) {
        answerLeftMs -= answerWaitMaxMs
        withoutSessionMs = 0
      } else throw thrown
    }
  }
}

export function lateAnswerError(nodeId: string, limitMs: number): StatusError {
  return new StatusError('deadline', `node ${nodeId} did not answer within ${limitMs / 1000} s`, {
    errorCode: 'late-answer',
  })
}

/** What a node answers to each question. */
export class Answers {
  private readonly byKind = new Map<string, (body: Uint8Array) => Promise<Uint8Array>>()

  /** `answerOthers` gets the questions that have no answer here. */
  constructor(private readonly answerOthers: Answers['answer']) {}

  set<Body, Answer>(
    question: Question<Body, Answer>,
    answer: (body: Body) => NoInfer<Answer> | Promise<NoInfer<Answer>>,
  ): this {
    this.byKind.set(question.kind, async (bytes) =>
      question.answer.encode(await answer(decode(question.body, bytes, `the question ${question.kind}`))),
    )
    return this
  }

  /** Rejects with `invalid` if the body is malformed. */
  async answer(kind: string, body: Uint8Array): Promise<Uint8Array> {
    return this.byKind.get(kind)?.(body) ?? this.answerOthers(kind, body)
  }
}

function decode<T>(form: Form<T>, bytes: Uint8Array, what: string): T {
  try {
    return form.decode(bytes)
  } catch (thrown) {
    // The reason may quote what was sent.
    throw invalid(`${what} is malformed: ${messageOf(thrown).slice(0, 300)}`, thrown)
  }
}
