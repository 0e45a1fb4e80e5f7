import { encodeProblem, encodeRestarts, type ProblemsJson } from '#model/monitoring/problem-json.js'
import type { ReadTx } from '../../store/store.js'

/** The set of problems for the API. */
export function listProblems(tx: ReadTx, hasLeader: boolean): ProblemsJson {
  return {
    Problems: tx
      .list('problem')
      .toSorted((a, b) => a.sinceMs - b.sinceMs)
      .map(encodeProblem),
    Restarts: tx.list('serviceRestarts').map(encodeRestarts),
    ...(!hasLeader && { WhyStale: 'the swarm has no leader' }),
  }
}
