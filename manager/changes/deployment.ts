import { invalid } from '#base/errors.js'
import type { ChangeRequest } from '#model/change-plan.js'
import type { ServiceId } from '#model/ids.js'
import type { ServiceSpec } from '#model/service.js'
import { checkStackName, stackLabel } from '#model/stack.js'
import type { ControlDeps } from '../control/deps.js'
import { findPresentVolumes, type PresentVolume } from '../control/present-volumes.js'

/** A request with all that has to be known before its transaction, which cannot wait for anything. */
export interface Deployment {
  request: ChangeRequest
  /** By name. */
  newServiceIds: ReadonlyMap<string, ServiceId>
  /** The volumes of the new services that nodes have already. */
  presentVolumes: readonly PresentVolume[]
}

/** Throws `invalid` if the request names its stack wrongly. */
export async function prepareDeployment(deps: ControlDeps, given: ChangeRequest): Promise<Deployment> {
  const { stack, prune } = given
  if (stack !== undefined) checkStackName(stack)
  else if (prune) throw invalid('only a stack can be pruned: name it in Stack')
  const request = stack === undefined ? given : withStackLabels(given, stack)
  const view = deps.store.view()
  const created = request.services
    .filter(({ name }) => !view.byName('service', name))
    .map((spec) => ({ id: deps.ids.objectId() as ServiceId, spec }))
  return {
    request,
    newServiceIds: new Map(created.map(({ id, spec }) => [spec.name, id])),
    presentVolumes: await findPresentVolumes(deps, created),
  }
}

/** Docker's clients find the objects and the containers of a stack by its label. */
function withStackLabels(request: ChangeRequest, stack: string): ChangeRequest {
  const withLabel = <T extends { labels: Record<string, string> }>(object: T): T => ({
    ...object,
    labels: { ...object.labels, [stackLabel]: stack },
  })
  const withServiceLabels = ({ task, ...spec }: ServiceSpec): ServiceSpec =>
    withLabel({ ...spec, task: { ...task, ...(task.container && { container: withLabel(task.container) }) } })
  return {
    ...request,
    secrets: request.secrets.map(withLabel),
    configs: request.configs.map(withLabel),
    networks: request.networks.map(withLabel),
    services: request.services.map(withServiceLabels),
  }
}
