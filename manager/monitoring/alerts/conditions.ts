import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { isOpenProblem, type Problem } from '#model/monitoring/problem.js'
import type { ReadTx } from '../../store/store.js'
import type { Condition } from './lifecycle.js'
import { isSilenced } from './silences.js'
import { describeSubject } from './text.js'
import { sealOfSubject } from '../../stacks/rules/seal.js'

const namedEffectsMax = 10

/**
 * The problems that deserve an alert of their own, by id. Warnings do not, because a healthy swarm may have some for
 * good. A problem that another one explains is only named in that one's alert. This goes on until that alert is
 * resolved, which gives the services of a host that has returned the time to start.
 */
export function readConditions(tx: ReadTx, nowMs: number): Map<string, Condition> {
  const problems = tx
    .list('problem')
    .filter((problem) => isOpenProblem(problem) && problem.level === 'problem' && !sealOfSubject(tx, problem.subject))
  const byId = new Map(problems.map((problem) => [problem.id, problem]))
  const byRoot = groupBy(problems, (problem) => findRootCause(problem, byId))
  const isFiring = (id: string): boolean => tx.get('alert', id)?.status === 'firing'
  const conditions = new Map<string, Condition>()
  for (const problem of problems) {
    const { id, code, subject, message, remedy, sinceMs, causeId } = problem
    const isExplained = !byRoot.has(problem) || (!byId.has(causeId) && isFiring(causeId))
    if (isExplained && !isFiring(id)) continue
    const effects = byRoot.get(problem)?.filter((other) => other !== problem) ?? []
    // An effect on the whole swarm, such as a quorum at risk, is told in full, because its subject says nothing.
    const ofSwarm = effects.filter((effect) => effect.subject.kind === 'swarm')
    const others = effects.filter((effect) => effect.subject.kind !== 'swarm')
    const names = new Set(others.map((effect) => describeSubject(effect.subject)))
    names.delete(describeSubject(subject))
    conditions.set(id, {
      id,
      code,
      subject,
      message: [message, ...ofSwarm.map((effect) => effect.message)].join(' '),
      remedy,
      sinceMs,
      affected: listSome([...names].sort(), namedEffectsMax),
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
