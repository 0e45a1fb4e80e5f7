import { delay } from '#base/clock.js'
import { errorCodeOf, kindOf } from '#base/errors.js'
import { memberStopMaxMs } from '#model/data/volume-restore.js'
import { answerWaitMaxMs, ask } from '#model/questions/question.js'

const retryDelayMs = 500
const retriesMax = 30

/** As `ask`, for an order that may be repeated. A node reports a restore in a new session, which can lose its answer. */
export const askAcrossSessions: typeof ask = async (deps, nodeId, question, body, signal) => {
  for (let retries = 0; ; retries++) {
    try {
      return await ask(deps, nodeId, question, body, signal)
    } catch (thrown) {
      if (errorCodeOf(thrown) !== 'no-session' || retries >= retriesMax) throw thrown
    }
    await delay(deps.clock, retryDelayMs, signal)
  }
}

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
