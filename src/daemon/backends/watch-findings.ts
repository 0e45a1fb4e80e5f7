import type { Clock } from '#base/clock.js'
import { judgeService } from '#manager/monitoring/problems/judge.js'
import { faultsBetweenHosts } from '#manager/monitoring/problems/node-faults.js'
import { usesRelease } from '#manager/store/releases.js'
import { runSteps, type Steps } from '#manager/store/steps.js'
import type { ReadTx, Store } from '#manager/store/store.js'
import type { ObjectFinding } from '#model/engine-api/swarm-changes.js'
import { isOpenProblem, problemsSince, type Fault, type Problem } from '#model/monitoring/problem.js'
import { findingOf } from '#model/monitoring/problem-json.js'

/** The leader keeps no problems while one of the managers is too old for them. */
export const hasProblemSet = (view: ReadTx): boolean => usesRelease(view, problemsSince)

/** The leader's open problems. If it keeps none, the faults of nodes and services that the store shows. */
export async function listWatchFindings(deps: {
  store: Pick<Store, 'view' | 'nextTurn'>
  clock: Clock
}): Promise<ObjectFinding[]> {
  const { store, clock } = deps
  const view = store.view()
  if (hasProblemSet(view)) return view.list('problem').filter(isOpenProblem).map(encodeFinding)
  return (await runSteps(findFaults(view, clock.nowMs()), clock, () => store.nextTurn())).map(encodeFinding)
}

function* findFaults(view: ReadTx, nowMs: number): Steps<Fault[]> {
  const nodes = view.list('node')
  const faults = faultsBetweenHosts(nodes, new Map(), view.list('cluster')[0]?.dataPathPort)
  for (const service of view.list('service')) {
    yield
    faults.push(...judgeService(view, nodes, service, nowMs))
  }
  return faults
}

function encodeFinding(fault: Fault | Problem): ObjectFinding {
  const { subject, nodeId } = fault
  const finding = findingOf(fault, 'sinceMs' in fault ? fault.sinceMs : undefined)
  if (subject.kind === 'service') return { ...finding, ServiceID: subject.id }
  return nodeId ? { ...finding, NodeID: nodeId } : finding
}
