import type { ReadTx } from '#manager/store/store.js'
import type { ObjectFinding } from '#model/engine-api/swarm-changes.js'
import { isOpenProblem, type Problem } from '#model/monitoring/problem.js'
import { findingOf } from '#model/monitoring/problem-json.js'

/** The leader's open problems. */
export function listWatchFindings(view: ReadTx): ObjectFinding[] {
  return view.list('problem').filter(isOpenProblem).map(encodeFinding)
}

function encodeFinding(problem: Problem): ObjectFinding {
  const { subject, nodeId } = problem
  const finding = findingOf(problem, problem.sinceMs)
  if (subject.kind === 'service') return { ...finding, ServiceID: subject.id }
  return nodeId ? { ...finding, NodeID: nodeId } : finding
}
