import { conflict } from '#base/errors.js'
import { listSome } from '#base/list-some.js'
import { httpRoutesOf } from '#model/http/http-route.js'
import { nodeName, NodeState, type Node } from '#model/node.js'
import { runsAtLeast } from '#model/release.js'
import type { ServiceSpec } from '#model/service.js'
import type { Feature } from '#model/settings/setting.js'
import { agentFeatureOf, featuresOfSpec } from '#model/settings/settings.js'
import { isWanted, writtenSources } from '#model/task.js'
import { forEach, once, type CheckContext, type Check } from './check.js'
import { checkManagersHave, managersBefore, useRelease } from '../store/releases.js'
import type { WriteTx } from '../store/store.js'

/** What the spec asks for, and older managers would lose or misread. It is declared in `src/model/settings`. */
export function featuresOf(spec: ServiceSpec): Feature[] {
  return featuresOfSpec(spec)
}

/** All managers know the spec's features. A rollback brings nothing that they have not stored before. */
export const checkFeatures: Check = forEach(
  featuresOf,
  ({ name, since }, _spec, { tx, isRollback }) => isRollback || checkManagersHave(tx, since, name),
)

/** An update would stop a task that cannot leave its older node, and the next one would wait for that node's upgrade. */
export const checkTiedNodes: Check = once((spec, { tx, present, isRollback }: CheckContext) => {
  const feature = agentFeatureOf(spec)
  if (!feature || !present || isRollback) return
  const nodes = tx
    .tasksByService(present.id)
    .filter(isWanted)
    .filter((task) => spec.mode.kind === 'global' || writtenSources(task).length > 0)
    .flatMap(({ nodeId }) => tx.get('node', nodeId) ?? [])
  refuseOlder(nodes, feature, 'the nodes of its tasks')
})

const hostRouteFeature: Feature = { name: "a route to a service on its host's network", since: '0.6.0' }

/** Every node takes visitors, and an older proxy would answer them with 503. */
export const checkProxies: Check = once((spec, { tx, present, isRollback }: CheckContext) => {
  const hasHostRoute = ({ labels, task }: ServiceSpec): boolean =>
    task.networks.some(({ target }) => tx.get('network', target)?.spec.name === 'host') &&
    httpRoutesOf(labels).length > 0
  if (isRollback || !hasHostRoute(spec) || (present && hasHostRoute(present.spec))) return
  const described = tx.list('node').filter(({ description }) => description)
  refuseOlder(described, hostRouteFeature, 'all nodes')
})

function refuseOlder(nodes: readonly Node[], { name, since }: Feature, where: string): void {
  const older = nodes.filter((node) => node.status.state !== NodeState.down && !runsAtLeast(node, since))
  if (older.length === 0) return
  const names = listSome([...new Set(older.map(nodeName))].sort())
  throw conflict(`${name} needs skep ${since} on ${where}: first upgrade ${names}`)
}

/** Records the features of an admitted spec, except those that it has from an older manager that is still there. */
export function useServiceFeatures(tx: WriteTx, spec: ServiceSpec): void {
  for (const { name, since } of featuresOf(spec))
    if (managersBefore(tx, since).length === 0) useRelease(tx, since, name)
}
