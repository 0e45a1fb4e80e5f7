import { must } from '#base/assert.js'
import { StatusError } from '#base/errors.js'
import { encodeJson } from '#base/json-bytes.js'
import { Answers, type AskNode, type Question } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'

/** A node without answers yet, which refuses other questions as a real one does. */
export function noAnswers(): Answers {
  return new Answers((kind) => Promise.reject(new StatusError('unsupported', `there are no questions of kind ${kind}`)))
}

/** Nodes that answer one question, through its real forms. `others` gets the other questions. */
export function nodesAnswering<Body, Answer>(
  question: Question<Body, Answer>,
  answer: (nodeId: string, body: Body, signal: AbortSignal) => NoInfer<Answer> | Promise<NoInfer<Answer>>,
  others?: AskNode,
): AskNode {
  return (nodeId, kind, bytes, signal = new AbortController().signal) =>
    others && kind !== question.kind
      ? others(nodeId, kind, bytes, signal)
      : noAnswers()
          .set(question, (body) => answer(nodeId, body, signal))
          .answer(kind, bytes)
}

/** Nodes that answer several questions with one function. Each body goes through the check of its question. */
export function inJson(
  answer: (nodeId: string, kind: string, body: unknown, signal?: AbortSignal) => Promise<unknown>,
): AskNode {
  return async (nodeId, kind, bytes, signal) => {
    const question = must(
      Object.values(questions).find((one) => one.kind === kind),
      `${kind} is a question`,
    )
    return encodeJson(await answer(nodeId, kind, question.body.decode(bytes), signal))
  }
}
