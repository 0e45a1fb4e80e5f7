import { listRoutes } from '#manager/http/status.js'
import type { ReadTx } from '#manager/store/store.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import type { ObjectFinding } from '#model/engine-api/swarm-changes.js'
import { namesOf, routeAddress } from '#model/http/http-route.js'
import { isOpenProblem, type Problem } from '#model/monitoring/problem.js'
import { findingOf } from '#model/monitoring/problem-json.js'

/** The leader's open problems. */
export function listWatchFindings(view: ReadTx): ObjectFinding[] {
  let routes: ReturnType<typeof listRoutes> | undefined
  const listUsers = ({ subject: { kind, id } }: Problem): string[] => {
    if (kind === 'route')
      return (routes ??= listRoutes(view))
        .filter(({ route }) => routeAddress(route) === id || namesOf(route).includes(id))
        .map(({ service }) => service.id)
    if (kind !== 'volume') return []
    const users = [
      ...view.tasksWithLocalVolume(id),
      ...view.byIdPrefix('volumeLocation', volumeLocationId(id), Infinity),
    ]
    return users.map(({ serviceId }) => serviceId).filter((serviceId) => view.get('service', serviceId))
  }
  return view
    .list('problem')
    .filter(isOpenProblem)
    .map((problem) => {
      const UsedBy = [...new Set(listUsers(problem))]
      return { ...encodeFinding(problem), ...(UsedBy.length > 0 && { UsedBy }) }
    })
}

function encodeFinding(problem: Problem): ObjectFinding {
  const { subject, nodeId } = problem
  const finding = findingOf(problem, problem.sinceMs)
  if (subject.kind === 'service') return { ...finding, ServiceID: subject.id }
  return nodeId ? { ...finding, NodeID: nodeId } : finding
}
