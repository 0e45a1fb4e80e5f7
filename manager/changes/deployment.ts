import { invalid } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import type { Consent } from '#model/stacks/concern.js'
import type { ServiceId } from '#model/ids.js'
import type { Site } from '#model/monitoring/site.js'
import type { ServiceSpec } from '#model/service.js'
import { checkStackName, stackLabel } from '#model/stacks/stack.js'
import type { ChangeDeps } from '../control/deps.js'
import { emptySurvey, surveyVolumes, type VolumeSurvey } from '../control/empty-volumes.js'
import { warnOfHeldPorts } from '../control/held-ports.js'
import { withImpliedVolumes } from '../control/implied-volumes.js'
import { withMarkOfStack } from '../specs/defaults/mark.js'
import { withProjectMounts } from '../specs/project-mounts.js'
import { runSteps } from '../store/steps.js'
import { locateFilledVolumes } from './filled-volumes.js'
import { planRollback } from './rollback.js'
import { adaptToCopy } from '../stack-copies/rules/copy/copy-request.js'

/** A request with all that has to be known before its transaction, which cannot wait for anything. */
export interface Deployment extends VolumeSurvey {
  /** For a rollback, the changes that it meant a moment ago. Its transaction works them out again. */
  request: ChangeRequest
  /** By name. */
  newServiceIds: ReadonlyMap<string, ServiceId>
  /** By the names of the services. */
  portWarnings: ReadonlyMap<string, string[]>
  consent?: Consent | undefined
  /** The answers of the stack's sites just before. Undefined if they were not asked. */
  sitesBefore?: readonly Site[] | undefined
}

/** Throws `invalid` for a malformed request. */
export async function prepareDeployment(deps: ChangeDeps, given: ChangeRequest, actor?: Actor): Promise<Deployment> {
  checkRequest(given)
  const { stack, rollbackTo } = given
  const view = deps.store.view()
  let request = given
  if (stack !== undefined && rollbackTo !== undefined)
    ({ request } = await runSteps(
      planRollback(view, stack, rollbackTo, deps.images, given.keptServices),
      deps.clock,
      () => deps.store.nextTurn(),
    ))
  else if (stack !== undefined) {
    request = withStackLabels(adaptToCopy(view, given, stack), stack)
    request = { ...request, services: await withImpliedVolumes(deps, request.services) }
  }
  // The nodes are asked about the volumes that take the place of a new service's binds, too.
  const asStored = (spec: ServiceSpec): ServiceSpec =>
    stack === undefined ? spec : withProjectMounts(view, spec, rollbackTo === undefined ? 'file' : 'revision').spec
  const created = request.services
    .filter(({ name }) => !view.byName('service', name))
    .map((spec) => ({ id: deps.ids.objectId() as ServiceId, spec: asStored(spec) }))
  const updated = request.services.flatMap((spec) => {
    const old = view.byName('service', spec.name)
    const isRolledBack = request.rolledBackServices?.includes(spec.name)
    return old ? { id: old.id, spec: isRolledBack ? (old.previousSpec ?? spec) : spec } : []
  })
  const asMarked = <T extends { spec: ServiceSpec }>(service: T): T => ({
    ...service,
    spec: withMarkOfStack(view, service.spec, request.defaults),
  })
  const isTakeover = Boolean(request.firstTasks?.length)
  const [survey, portWarnings] = await Promise.all([
    surveyVolumes(deps, [...created, ...updated].map(asMarked), isTakeover, Object.keys(request.filledVolumes ?? {})),
    warnOfHeldPorts(deps, request.services, actor, isTakeover ? stack : undefined),
  ])
  // Going back is the way out of trouble, and the tasks of a takeover have their node already.
  const mayLackVolumes = isTakeover || rollbackTo !== undefined || Boolean(request.rolledBackServices?.length)
  return {
    request: given.returnsData ? { ...request, returnsData: true } : request,
    portWarnings,
    newServiceIds: new Map(created.map(({ id, spec }) => [spec.name, id])),
    ...survey,
    ...(mayLackVolumes && { missingVolumes: [] }),
    presentVolumes: [...locateFilledVolumes(view, request, [...created, ...updated]), ...survey.presentVolumes],
  }
}

/** A restore brings its data along, so there is nothing to ask the nodes. */
export function prepareRestore(request: ChangeRequest, stack: string): Deployment {
  return {
    request: withStackLabels({ ...request, stack }, stack),
    newServiceIds: new Map(),
    portWarnings: new Map(),
    ...emptySurvey,
  }
}

export function checkRequest(request: ChangeRequest): void {
  const { stack, prune, commit, rollbackTo } = request
  if (stack !== undefined) checkStackName(stack)
  else if (prune) throw invalid('only a stack can be pruned: name it in Stack')
  else if (rollbackTo !== undefined) throw invalid('only a stack can be rolled back to a revision: name it in Stack')
  else if (request.lifetime) throw invalid('only a stack can have a lifetime: name it in Stack')
  else if (request.stopped) throw invalid('only a stack can be stopped: name it in Stack')
  else if (request.defaults) throw invalid('only a stack can have the defaults: name it in Stack')
  if (request.file && request.services.length === 0)
    throw invalid('the file has no services: to remove a stack, use "skep stack rm"')
  if (commit !== undefined && !/^[!-~]{1,100}$/.test(commit))
    throw invalid(
      'invalid commit: give up to 100 printable characters without spaces, such as the output of "git rev-parse HEAD"',
    )
  const objects = [request.secrets, request.configs, request.networks, request.services, request.removedServices]
  if (rollbackTo !== undefined && (prune || objects.some(({ length }) => length > 0)))
    throw invalid('a rollback takes its objects from the revision: give only Stack and RollbackTo')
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
