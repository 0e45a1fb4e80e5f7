import type { AskDeps } from '#model/questions/question.js'
import { Availability } from '#model/node.js'
import { isOneOff } from '#model/jobs/one-off.js'
import { isAbandoned } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { LoopDeps, StoreLoop } from '../../store/store-loop.js'
import { exclusionReason } from '../global/reconcile.js'
import { orchestratorLoop } from '../orchestrator-loop.js'
import type { ServiceKind } from '../service-loop.js'
import { isInvalidNode } from '../slots.js'
import { reconcileGlobalJob, reconcileReplicatedJob } from './reconcile.js'

/** Jobs that run a number of tasks to completion, on any suitable node. */
const replicatedJobKind: ServiceKind = {
  name: 'replicated job',
  relates: (service) => service.spec.mode.kind === 'replicatedJob' && !isOneOff(service.spec),
  reconcile: reconcileReplicatedJob,
  verdict(service, task, node) {
    if (task.jobIteration !== service.jobStatus?.jobIteration || task.status.state === TaskState.complete) return 'keep'
    if (isAbandoned(service, task.specVersion)) return 'shutdown'
    return task.status.state > TaskState.running || (task.nodeId !== '' && isInvalidNode(node)) ? 'restart' : 'keep'
  },
  followsNodes: false,
  updates: false,
  followsTasks: true,
}

/** Jobs that run once on every suitable node. */
const globalJobKind: ServiceKind = {
  name: 'global job',
  relates: (service) => service.spec.mode.kind === 'globalJob',
  reconcile: reconcileGlobalJob,
  verdict(service, task, node) {
    if (task.jobIteration !== service.jobStatus?.jobIteration || task.status.state === TaskState.complete) return 'keep'
    if (isAbandoned(service, task.specVersion)) return 'shutdown'
    if (exclusionReason({ service }, node) !== undefined) return 'shutdown'
    if (task.status.state <= TaskState.running) return 'keep'
    return node?.spec.availability === Availability.pause ? 'shutdown' : 'restart'
  },
  followsNodes: true,
  updates: false,
  followsTasks: true,
}

/** The loops for jobs. Start them while leading. */
export function jobLoops(deps: LoopDeps & AskDeps): StoreLoop[] {
  return [orchestratorLoop(deps, replicatedJobKind), orchestratorLoop(deps, globalJobKind)]
}
