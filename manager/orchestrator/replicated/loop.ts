import type { AskDeps } from '#model/questions/question.js'
import { TaskState } from '#model/task-state.js'
import type { LoopDeps, StoreLoop } from '../../store/store-loop.js'
import { orchestratorLoop } from '../orchestrator-loop.js'
import { mayOverlap } from '../overlap.js'
import type { ServiceKind } from '../service-loop.js'
import { isDraining, isInvalidNode } from '../slots.js'
import { reconcileReplicated, startsFirst } from './reconcile.js'

/** Replicated services run a number of tasks, on any suitable node. */
const replicatedKind: ServiceKind = {
  name: 'replicated',
  relates: (service) => service.spec.mode.kind === 'replicated',
  reconcile: reconcileReplicated,
  verdict(service, task, node) {
    if (task.status.state > TaskState.running) return 'restart'
    const running = task.status.state === TaskState.running
    if (task.nodeId !== '' && isInvalidNode(node))
      return running && startsFirst(service) && isDraining(node) ? 'reconcile' : 'restart'
    // Another task of the slot may be waiting for this one to run, or a canary for a slot to take.
    return running && (mayOverlap(service) || service.canary) ? 'reconcile' : 'keep'
  },
  followsNodes: false,
  updates: true,
  followsTasks: false,
}

/** The loop for replicated services. Start it while leading. */
export function replicatedLoop(deps: LoopDeps & AskDeps): StoreLoop {
  return orchestratorLoop(deps, replicatedKind)
}
