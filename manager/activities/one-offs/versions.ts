import { hasActivity } from '#model/services/activity.js'
import { taskSpecsEqual } from '#model/schema/equality.js'
import { UpdateState, type Service, type TaskSpec } from '#model/service.js'
import { isOver, isWanted } from '../../orchestrator/slots.js'
import { findFallback } from '../../specs/worked.js'
import type { ReadTx } from '../../store/store.js'

/**
 * Says which version a one-off with its service's image runs, if the user could expect another. It is the service's spec,
 * also one that is held or has failed: that version may only lack the migration that the command makes.
 */
export function describeVersion(tx: ReadTx, service: Service): string[] {
  const { name, task: own } = service.spec
  const state = service.updateStatus?.state
  if (
    state === UpdateState.rollbackStarted ||
    state === UpdateState.rollbackPaused ||
    state === UpdateState.rollbackCompleted
  )
    return [
      `the last update of ${name} was rolled back, so the command runs the version before it (${imageOf(own)}). For the newer one, use compose run in its project`,
    ]
  const live = tx.tasksByService(service.id).filter((task) => isWanted(task) && !isOver(task))
  const inUse = [findFallback(tx, service)?.spec.task, ...live.map(({ spec }) => spec)]
  const earlier = inUse.find((spec) => spec && !taskSpecsEqual(withoutRestart(spec), withoutRestart(own)))
  if (!earlier) return []
  return [
    `the command runs the newest version of ${name} (${imageOf(own)})${progressOf(service)}. The service still uses an earlier one (${imageOf(earlier)}). To run that one, roll the service back first`,
  ]
}

/** The runs of a schedule have a restart policy of their own. */
const withoutRestart = ({ restart: _, ...spec }: TaskSpec): TaskSpec => spec

const imageOf = ({ container }: TaskSpec): string => `image ${container?.image.split('@', 1)[0]}`

function progressOf(service: Service): string {
  if (hasActivity(service, 'failed')) return ', whose update is paused'
  if (hasActivity(service, 'held')) return `, which ${service.startOrder?.waitsFor || 'waits for its turn'}`
  return hasActivity(service, 'canary') ? ', which is a canary' : ''
}
