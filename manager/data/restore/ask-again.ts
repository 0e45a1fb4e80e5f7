import { kindOf } from '#base/errors.js'
import { memberStopMaxMs } from '#model/data/volume-restore.js'
import { answerWaitMaxMs, ask } from '#model/questions/question.js'

/** As `ask`, for an order that may be repeated. A node reports a restore in a new session, which can lose its answer. */
export const askAcrossSessions: typeof ask = (deps, nodeId, question, body, signal) =>
  ask(deps, nodeId, { ...question, sessionWaitMs: 15_000 }, body, signal)

/** As `askAcrossSessions`, for an order that may outlast a question, because it waits for a task to stop. */
export const askUntilAnswered: typeof ask = async (deps, nodeId, question, body, signal) => {
  for (let waitedMs = answerWaitMaxMs; ; waitedMs += answerWaitMaxMs) {
    try {
      return await askAcrossSessions(deps, nodeId, question, body, signal)
    } catch (thrown) {
      if (kindOf(thrown) !== 'deadline' || waitedMs > memberStopMaxMs) throw thrown
    }
  }
}
