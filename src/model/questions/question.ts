import { anySignal } from '#base/abort.js'
import { delay, withTimeout, type Clock } from '#base/clock.js'
import { errorCodeOf, invalid, messageOf, StatusError } from '#base/errors.js'
import { decodeJson, encodeJson } from '#base/json-bytes.js'
import type { Check } from '../schema/json-check.js'
import { NodeState, type Node } from '../node.js'
import { oldestRelease, runsAtLeast } from '../release.js'

/** How a body or an answer looks on the wire. */
export interface Form<T> {
  encode(value: T): Uint8Array
  /** Throws for what the other side should not have sent. */
  decode(bytes: Uint8Array): T
}

/** Something that managers ask a node through its session. All of them are in `questions.ts`. */
export interface Question<Body, Answer> {
  /** The name on the wire. */
  readonly kind: string
  /** The first release whose nodes answer it, if that is later than `oldestRelease`. */
  readonly since?: string
  /** How long to wait, if it is less than `answerWaitMaxMs`. */
  readonly timeoutMs?: number
  /**
   * A node without a session is asked again for this long. It begins a new one whenever its description changes, and that
   * moment must not count as silence. Only for questions that may be repeated.
   */
  readonly sessionWaitMs?: number
  readonly body: Form<Body>
  readonly answer: Form<Answer>
}

/** The leader keeps no question open for longer. */
export const answerWaitMaxMs = 60_000
const askAgainMs = 250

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

/** Whether the node is there, and new enough for the question. */
export function canAnswer(
  node: Node | undefined,
  { since = oldestRelease }: Pick<Question<never, unknown>, 'since'>,
): node is Node {
  return node?.status.state === NodeState.ready && runsAtLeast(node, since)
}

/** Carries a question to a node, and its answer back. */
export type AskNode = (nodeId: string, kind: string, body: Uint8Array, signal?: AbortSignal) => Promise<Uint8Array>

export interface AskDeps {
  askNode: AskNode
  clock: Clock
}

/**
 * Resolves with the node's answer. Rejects with the node's own error, `deadline`, `unavailable` if it has no session,
 * `unsupported` if it is too old, or `invalid` if its answer is malformed.
 */
export async function ask<Body, Answer>(
  deps: AskDeps,
  nodeId: string,
  question: Question<Body, Answer>,
  body: NoInfer<Body>,
  signal?: AbortSignal,
): Promise<Answer> {
  const { kind, timeoutMs, sessionWaitMs = 0 } = question
  const send = async (until: AbortSignal | undefined): Promise<Uint8Array> => {
    for (let waitedMs = 0; ; waitedMs += askAgainMs) {
      try {
        return await deps.askNode(nodeId, kind, question.body.encode(body), until)
      } catch (thrown) {
        if (errorCodeOf(thrown) !== 'no-session' || waitedMs >= sessionWaitMs) throw thrown
      }
      await delay(deps.clock, askAgainMs, until)
    }
  }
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
