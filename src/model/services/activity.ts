import { mayStart, UpdateState, type Service } from '../service.js'
import { isAsleep } from './sleep.js'

/**
 * The things that change a service's tasks:
 * - `update`: an update or rollback replaces tasks.
 * - `held`: a new version waits for its dependencies or its `pre_start`.
 * - `failed`: an update or rollback is paused, because its tasks have failed.
 * - `canary`: a new version runs in some slots, and is neither promoted nor rolled back.
 * - `scaling`: a step of autoscaling.
 * - `sleep`: the service dozes, sleeps or wakes.
 * - `rebalance`: the choice of a task to move to an emptier node.
 * - `move`: that task is on its way.
 */
export type Activity = 'update' | 'held' | 'failed' | 'canary' | 'scaling' | 'sleep' | 'rebalance' | 'move'

/**
 * An activity neither begins nor goes on while the service has one of those in its row. Scaling and sleep do not yield to
 * `held` and `failed`, which may last for ever: their tasks get the version that worked.
 */
const yieldsTo = {
  update: ['failed', 'held', 'canary'],
  canary: ['failed'],
  scaling: ['update', 'sleep'],
  sleep: ['update', 'canary'],
  rebalance: ['update', 'failed', 'held', 'canary', 'move'],
  move: ['update', 'failed', 'held', 'canary'],
} as const satisfies Partial<Record<Activity, readonly Activity[]>>

type State = Pick<Service, 'spec' | 'specVersion' | 'updateStatus' | 'startOrder' | 'canary' | 'sleep' | 'move'>

const isUnderWay = {
  update: (service: State): boolean => {
    const state = service.updateStatus?.state
    return (state === UpdateState.updating || state === UpdateState.rollbackStarted) && !isUnderWay.held(service)
  },
  held: (service: State): boolean => !mayStart(service, service.specVersion),
  // A canary that waits is paused too, for the sake of Docker's clients.
  failed: ({ updateStatus, canary }: State): boolean =>
    updateStatus?.state === UpdateState.rollbackPaused ||
    (updateStatus?.state === UpdateState.paused && !canary?.isWaiting),
  canary: ({ canary }: State): boolean => canary !== undefined,
  sleep: ({ sleep, spec }: State): boolean => sleep !== undefined || isAsleep(spec),
  move: ({ move }: State): boolean => move !== undefined,
}

export function hasActivity(service: State, activity: keyof typeof isUnderWay): boolean {
  return isUnderWay[activity](service)
}

/** The activity of the service for which this one has to wait. Undefined if it may go on. */
export function obstacleTo(activity: keyof typeof yieldsTo, service: State): Activity | undefined {
  return yieldsTo[activity].find((other) => hasActivity(service, other))
}
