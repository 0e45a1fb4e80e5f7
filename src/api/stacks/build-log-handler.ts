import { kindOf, notFound, unavailable } from '#base/errors.js'
import { nodeName } from '#model/node.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { encodeBuild, type BuildLogJson } from '#model/stacks/source-build.js'
import { filterHistory } from '../access/filters/services.js'
import type { ApiDeps } from '../backends.js'
import type { Handler } from '../route.js'

/** Reads a part of a build's log from the manager that ran the build. Whoever may read the source may read it. */
export function buildLogHandler({ swarm, clock }: Pick<ApiDeps, 'swarm' | 'clock'>): Handler {
  return async (exchange) => {
    const control = swarm.control()
    const stack = exchange.param('name')
    const id = exchange.query.text('build')
    const offset = Math.max(0, exchange.query.wholeNumber('offset') ?? 0)
    // The build is read before its log, so that the log of a build that has ended is complete.
    const { builds } = await control.getSource(stack, exchange.actor)
    const build = builds.findLast((one) => id === undefined || one.id === id)
    if (!build) throw notFound(`stack ${stack} has no such build. See "skep stack build-log --list ${stack}"`)
    const node = await control.getNode(build.nodeId).catch((thrown: unknown) => {
      throw kindOf(thrown) === 'notFound'
        ? notFound('the log of this build was on a manager that has left the swarm')
        : thrown
    })
    const name = nodeName(node)
    const away = (): Error =>
      unavailable(`the log of this build is on ${name}, which does not answer. Try again when it is back`)
    if (!canAnswer(node)) throw away()
    const asking = { askNode: control.askNode, clock }
    const part = await ask(asking, node.id, questions.buildLog, { id: build.id, offset }, exchange.signal).catch(
      (thrown: unknown) => {
        throw ['unavailable', 'deadline'].includes(kindOf(thrown)) ? away() : thrown
      },
    )
    // A build is listed a moment before its log is opened.
    if (!part && build.endedAtMs !== undefined)
      throw notFound(
        `${name} no longer has the log of this build. A manager deletes old logs, and all when it is demoted`,
      )
    const json: BuildLogJson = {
      Build: encodeBuild(build),
      Output: part?.output ?? '',
      Offset: part?.offset ?? offset,
      Message: part?.message ?? '',
    }
    exchange.json(200, exchange.filter(json, filterHistory))
  }
}
