import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { refusedChanges, type ApplyResult, type ChangePlan, type ChangeRequest } from '#model/stacks/change-plan.js'
import type { Control } from '#model/control.js'
import { deepEqual } from '#model/schema/equality.js'
import { isEarlierVersion } from '#model/services/file-version.js'
import { isJobMode, type ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { StoredRevision } from '#model/stacks/stack-record.js'
import type { SimCluster } from './cluster.js'
import { stackName } from './features.js'
import { hasUnknownOutcome } from './late-calls.js'
import { isUsersService } from './specs.js'

/** A config that no service uses. Its content is the number of the deployment, by which the check knows its commit. */
const markName = 'release'

interface Deployment {
  name: string
  request: ChangeRequest
  /** Only if the managers were asked to keep to it. */
  plan: ChangePlan | undefined
  isMade: boolean
}

/** A deployment or a rollback of a stack is one commit that has all of it, or it leaves nothing. That commit changes what its plan has named. */
export class DeploymentsAreWhole {
  /** The ids of the services that deployments have removed. */
  readonly pruned = new Set<string>()
  private readonly deployments: Deployment[] = []
  /** The services as they were when each revision of the stack was last written. */
  private readonly revisions = new Map<number, ServiceSpec[]>()
  /** The events of the commit that is being applied. */
  private events: StoreEvent[] = []

  constructor(private readonly cluster: SimCluster) {}

  /** Deploys the request. If `review` is given, it gets the plan first, and the managers have to keep to that. */
  async deploy(
    control: Control,
    given: ChangeRequest,
    review?: (plan: ChangePlan) => Promise<void>,
  ): Promise<ApplyResult> {
    const number = this.deployments.length
    const isRollback = given.rollbackTo !== undefined
    const mark = { name: markName, labels: {}, data: Buffer.from(String(number)) }
    const request = isRollback ? given : { ...given, configs: [mark, ...given.configs] }
    const name = `${isRollback ? 'rollback' : 'deployment'} ${number}`
    const deployment: Deployment = { name, request, plan: undefined, isMade: false }
    this.deployments.push(deployment)
    try {
      if (review) await review((deployment.plan = await control.plan(request)))
      const result = await control.apply(request, deployment.plan?.id, { kind: 'tls', name })
      if (result.errors.length > 0) throw refusedChanges(result.errors)
      if (!deployment.isMade && (!isRollback || result.revision !== undefined))
        this.cluster.violate(`${name} was acknowledged, but is not in the store`)
      return result
    } catch (thrown) {
      if (!hasUnknownOutcome(thrown)) this.cluster.requests.record(name, 'refused')
      throw thrown
    }
  }

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table === 'commit') this.checkCommit(view)
    else this.events.push(event)
  }

  private checkCommit(view: ReadTx): void {
    const events = this.events.splice(0)
    const revision = newRevisionIn(events)
    const deployment = this.findDeployment(events, revision)
    if (deployment) this.checkDeployment(view, events, deployment, revision?.rollbackTo)
    const newest = view.get('stack', stackName)?.revisions.at(-1)
    if (newest && (revision || events.some(({ table, action }) => table === 'stackEntry' && action !== 'remove')))
      this.revisions.set(
        newest.number,
        view.list('service').map(({ spec }) => spec),
      )
  }

  /** A rollback has no objects of its own, so it is known by the actor of its revision. */
  private findDeployment(events: readonly StoreEvent[], revision: StoredRevision | undefined): Deployment | undefined {
    if (revision?.cause === 'rollback')
      return this.deployments.find(({ name }) => deepEqual(revision.actor, { kind: 'tls', name }))
    for (const { table, action, object, old } of events)
      if (table === 'config' && action !== 'remove' && object.spec.name === markName && old?.spec.name !== markName)
        return this.deployments[Number(Buffer.from(object.spec.data))]
    return undefined
  }

  private checkDeployment(
    view: ReadTx,
    events: readonly StoreEvent[],
    deployment: Deployment,
    rollbackTo?: number,
  ): void {
    const { cluster } = this
    const { name, request, plan } = deployment
    deployment.isMade = true
    cluster.log.add(`${name} is made${rollbackTo ? `, to revision ${rollbackTo}` : ''}`)
    cluster.requests.record(name, 'made')
    for (const one of events) if (one.table === 'service' && one.action === 'remove') this.pruned.add(one.object.id)
    const missing = rollbackTo ? missingImages(view, this.revisions.get(rollbackTo)) : missingParts(view, request)
    if (missing.length > 0) cluster.violate(`${name} is not whole: it lacks ${missing.join(', ')}`)
    const surprises = plan ? differencesFromPlan(plan, events) : []
    if (plan && plan.rollbackTo !== rollbackTo) surprises.push(`it does not lead to revision ${plan.rollbackTo}`)
    if (surprises.length > 0) cluster.violate(`${name} differs from its plan: ${surprises.join(', ')}`)
  }
}

function newRevisionIn(events: readonly StoreEvent[]): StoredRevision | undefined {
  for (const { table, action, object, old } of events)
    if (table === 'stack' && action !== 'remove' && object.revisions.at(-1)?.number !== old?.revisions.at(-1)?.number)
      return object.revisions.at(-1)
  return undefined
}

/** A rollback leaves alone what would run once. */
function missingImages(view: ReadTx, specs: readonly ServiceSpec[] = []): string[] {
  return specs.flatMap(({ name, mode, task }) => {
    if (isJobMode(mode) || task.restart?.condition === 'none') return []
    const image = task.container?.image
    return view.byName('service', name)?.spec.task.container?.image === image ? [] : `${image} for ${name}`
  })
}

function missingParts(view: ReadTx, request: ChangeRequest): string[] {
  const essenceOf = (spec: ServiceSpec | undefined): unknown => {
    const { [stackLabel]: _, ...labels } = spec?.labels ?? {}
    return [labels, spec?.task.container?.image, spec?.task.placement, spec?.endpoint, spec?.before]
  }
  const names = new Set(request.services.map(({ name }) => name))
  const isLeft = (spec: ServiceSpec): boolean =>
    isUsersService(spec) && spec.labels[stackLabel] === request.stack && !names.has(spec.name)
  return [
    ...request.services.filter(
      (spec) => !deepEqual(essenceOf(view.byName('service', spec.name)?.spec), essenceOf(spec)),
    ),
    ...request.networks.filter(({ name }) => !view.byName('network', name)),
    ...(['secret', 'config'] as const).flatMap((table) =>
      request[`${table}s`].filter(({ name, data }) =>
        Buffer.compare(view.byName(table, name)?.spec.data ?? Buffer.of(), data),
      ),
    ),
    ...view
      .list('service')
      .flatMap(({ spec }) => (request.prune && isLeft(spec) ? { name: `the removal of ${spec.name}` } : [])),
  ].map(({ name }) => name)
}

function differencesFromPlan({ changes, errors }: ChangePlan, events: readonly StoreEvent[]): string[] {
  const planned = new Set(changes.map(({ kind, name, action }) => `${action} ${kind} ${name}`))
  const done = new Set<string>()
  for (const event of events) {
    const { table, action } = event
    if (table === 'service' && (action !== 'update' || !deepEqual(event.old.spec, event.object.spec)))
      done.add(`${action} service ${event.object.spec.name}`)
    if (table === 'network' && action === 'create' && event.object.spec.labels[stackLabel] !== undefined)
      done.add(`create network ${event.object.spec.name}`)
    if ((table !== 'secret' && table !== 'config') || action === 'remove') continue
    // New content is another object, which takes the name from the old one.
    const { name } = event.object.spec
    if (isEarlierVersion(name) || event.old?.spec.name === name) continue
    const hadName = events.some((other) => other.table === table && other.old?.spec.name === name)
    done.add(`${hadName ? 'update' : 'create'} ${table} ${name}`)
  }
  // The tasks of a service may change although its spec does not.
  const isOfTasks = (change: string): boolean => change.startsWith('update service')
  return [
    ...errors.map((error) => `it is not refused for ${error}`),
    ...[...done].filter((change) => !planned.has(change)).map((change) => `${change} was not planned`),
    ...[...planned]
      .filter((change) => !done.has(change) && !isOfTasks(change))
      .map((change) => `${change} is not done`),
  ]
}
