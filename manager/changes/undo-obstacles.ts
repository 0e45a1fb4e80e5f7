/* The reasons why the leader leaves a rollback, or a part of it, to a person. */
import { isDatabaseDirectory } from '#model/data/data-writer.js'
import { dataOf } from '#model/data/task-data.js'
import { pinnedIdsOf } from '#model/images/pinned-image.js'
import { hasKind } from '#model/monitoring/failure.js'
import { failureOfStartOrder } from '#model/monitoring/failure-of.js'
import { FailureAction, isJobMode, type Service, type ServiceSpec } from '#model/service.js'
import type { ChangePlan, PlannedChange } from '#model/stacks/change-plan.js'
import { buildInputsLabel } from '#model/stacks/stack-source.js'
import { TaskState } from '#model/task-state.js'
import { isMigration } from '../orchestrator/rules/migrations.js'
import { membersOf } from '../stacks/rules/members.js'
import { objectsAt } from '../stacks/rules/stack-entries.js'
import type { FailedRevision } from '../stacks/rules/undo.js'
import type { ReadTx } from '../store/store.js'

const describedMax = 5

export interface Obstacle {
  /** The service that has to stay as it is. Absent if the rollback is refused as a whole. */
  service?: string
  /** Viewers and alerts get it. */
  sentence: string
}

export function listObstacles(tx: ReadTx, failure: FailedRevision, { changes }: ChangePlan): Obstacle[] {
  const migrations = listFailedMigrations(tx, failure)
  return changes.flatMap((change) => {
    const service = change.kind === 'service' ? tx.byName('service', change.name) : undefined
    const reason = findReason(tx, change, service, migrations)
    return reason === undefined ? [] : { service: change.name, sentence: `${change.name} ${reason}.` }
  })
}

/** The errors themselves may name what viewers must not see. */
export function refusalOf({ stack }: FailedRevision): Obstacle {
  return { sentence: `The rollback was refused. See why with "skep stack rollback --plan ${stack}".` }
}

export function describeObstacles(obstacles: readonly Obstacle[]): string {
  const sentences = obstacles.slice(0, describedMax).map(({ sentence }) => sentence)
  const left = obstacles.length - describedMax
  return [...sentences, ...(left > 0 ? [`${left} more cannot go back either.`] : [])].join(' ')
}

function findReason(
  tx: ReadTx,
  change: PlannedChange,
  service: Service | undefined,
  failedMigrations: readonly ServiceSpec[],
): string | undefined {
  if (change.risksData)
    return change.action === 'remove' ? 'has data, and a rollback would remove it' : 'would leave data behind'
  if (change.startsEmpty) return 'would start with an empty volume'
  if (!service) return undefined
  if (service.spec.update?.failureAction === FailureAction.continue) return 'has the failure action continue'
  if (!startsOnData(tx, change, service) || failedMigrations.some((one) => isApplicationOf(one, service.spec)))
    return undefined
  return 'has volumes, and the failed version may have changed their data'
}

/** The plan looks only at live tasks. After a crash, it takes those that have ended to tell what the service writes to. */
function startsOnData(tx: ReadTx, { hasVolumes }: PlannedChange, service: Service): boolean {
  if (hasVolumes) return true
  if (isMigration(tx, service) || isJobMode(service.spec.mode)) return false
  return tx
    .tasksByService(service.id)
    .some(
      (task) =>
        task.specVersion === service.specVersion &&
        task.status.state >= TaskState.running &&
        dataOf(task).some(({ kind }) => kind !== 'path'),
    )
}

/**
 * Whether the service runs the code that the migration is for, and so cannot work without it. A database may have the
 * migration's image too, for its client program. It may have converted its files, which the earlier version would damage.
 */
function isApplicationOf(migration: ServiceSpec, spec: ServiceSpec): boolean {
  const isDatabase =
    migration.before?.dependsOn.some(({ service }) => service === spec.name) ||
    spec.task.container?.mounts.some(({ target }) => isDatabaseDirectory(target))
  return !isDatabase && hasSameCode(migration, spec)
}

function hasSameCode(a: ServiceSpec, b: ServiceSpec): boolean {
  const keysOf = ({ task, labels }: ServiceSpec): string[] => [
    ...pinnedIdsOf(task),
    ...[task.container?.image, labels[buildInputsLabel]].flatMap((key) => key || []),
  ]
  return keysOf(a).some((key) => keysOf(b).includes(key))
}

/** The specs that the revision has for its awaited services that have failed, and for those whose `pre_start` has. */
export function listFailedMigrations(tx: ReadTx, { stack, number }: FailedRevision): ServiceSpec[] {
  const hasFailed = (service: Service): boolean =>
    hasKind(failureOfStartOrder(service.startOrder), 'pre-start-failed') ||
    (isMigration(tx, service) &&
      (service.rollouts?.recent.at(-1)?.outcome === 'failed' || service.updateStatus?.rollbackReason !== undefined))
  const recorded = objectsAt(tx, stack, 'service', number)
  return membersOf(tx, stack, 'service')
    .filter(hasFailed)
    .map(({ spec }) => recorded.get(spec.name)?.service ?? spec)
}
