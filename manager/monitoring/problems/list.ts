import { problemsFeature, problemsSince } from '#model/monitoring/problem.js'
import { encodeProblem, encodeRestarts, type ProblemsJson } from '#model/monitoring/problem-json.js'
import { listWithReleases, managersBefore } from '../../store/releases.js'
import type { ReadTx } from '../../store/store.js'

/** The set of problems for the API. */
export function listProblems(tx: ReadTx, hasLeader: boolean): ProblemsJson {
  const whyStale = hasLeader ? whyNotKept(tx) : 'the swarm has no leader'
  return {
    Problems: tx
      .list('problem')
      .toSorted((a, b) => a.sinceMs - b.sinceMs)
      .map(encodeProblem),
    Restarts: tx.list('serviceRestarts').map(encodeRestarts),
    ...(whyStale !== undefined && { WhyStale: whyStale }),
  }
}

export function whyNotKept(tx: ReadTx): string | undefined {
  const older = managersBefore(tx, problemsSince)
  if (older.length === 0) return undefined
  return `${problemsFeature} needs skep ${problemsSince} on all managers: first upgrade ${listWithReleases(older)}`
}
