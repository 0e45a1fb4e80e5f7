import type { AskDeps } from '#model/questions/question.js'
import { Availability } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import type { LoopDeps, StoreLoop } from '../../store/store-loop.js'
import { orchestratorLoop } from '../orchestrator-loop.js'
import { mayOverlap } from '../overlap.js'
import type { ServiceKind } from '../service-loop.js'
import { reconcileGlobal, exclusionReason } from './reconcile.js'

/** Global services run one task on every suitable node. */
const globalKind: ServiceKind = {
  name: 'global',
  relates: (service) => service.spec.mode.kind === 'global',
  reconcile: reconcileGlobal,
  verdict(service, task, node) {
    if (exclusionReason({ service }, node) !== undefined) return 'shutdown'
    if (task.status.state === TaskState.running && mayOverlap(service)) return 'reconcile'
    if (task.status.state <= TaskState.running) return 'keep'
    // A paused node gets no new tasks, and a replacement is a new task.
    return node?.spec.availability === Availability.pause ? 'shutdown' : 'restart'
  },
  followsNodes: true,
  updates: true,
  followsTasks: false,
}

/** The loop for global services. Start it while leading. */
export function globalLoop(deps: LoopDeps & AskDeps): StoreLoop {
  return orchestratorLoop(deps, globalKind)
}
