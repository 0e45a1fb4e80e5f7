import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { isOpenProblem, type Problem } from '#model/problem.js'
import type { ReadTx } from '../../store/store.js'
import type { Condition } from './lifecycle.js'
import { isSilenced } from './silences.js'
import { describeSubject } from './text.js'

const effectsMax = 2_000
const namedEffectsMax = 10

/**
 * The problems that deserve an alert of their own, by id. Warnings do not, because a healthy swarm may have some for
 * good. A problem that another one explains is only named in that one's alert. This goes on until that alert is
 * resolved, which gives the services of a host that has returned the time to start.
 */
export function readConditions(tx: ReadTx, nowMs: number): Map<string, Condition> {
  const problems = tx.list('problem').filter((problem) => isOpenProblem(problem) && problem.level === 'problem')
  const byId = new Map(problems.map((problem) => [problem.id, problem]))
  const byRoot = groupBy(problems, (problem) => findRootCause(problem, byId))
  const recovering = new Set(tx.list('alert').flatMap(({ id, effectIds }) => (byId.has(id) ? [] : effectIds)))
  const conditions = new Map<string, Condition>()
  for (const problem of problems) {
    const { id, code, subject, message, remedy, sinceMs } = problem
    const isExplained = !byRoot.has(problem) || recovering.has(id)
    if (isExplained && tx.get('alert', id)?.status !== 'firing') continue
    const effects = byRoot.get(problem)?.filter((other) => other !== problem) ?? []
    const names = new Set(effects.map((effect) => describeSubject(effect.subject)))
    names.delete(describeSubject(subject))
    conditions.set(id, {
      id,
      code,
      subject,
      message,
      remedy,
      sinceMs,
      affected: listSome([...names].sort(), namedEffectsMax),
      effectIds: effects.slice(0, effectsMax).map((effect) => effect.id),
      isSilenced: isSilenced(tx, problem, nowMs),
    })
  }
  return conditions
}

/** Problems that explain each other in a circle are each their own cause, so that none is hidden. */
function findRootCause(problem: Problem, byId: ReadonlyMap<string, Problem>): Problem {
  const seen = new Set<Problem>()
  let root = problem
  while (!seen.has(root)) {
    seen.add(root)
    root = byId.get(root.causeId) ?? root
  }
  return root
}
