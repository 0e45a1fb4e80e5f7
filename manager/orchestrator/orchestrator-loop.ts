import type { AskDeps } from '#model/questions/question.js'
import { StoreLoop, type LoopDeps } from '../store/store-loop.js'
import { ServiceLoop, type ServiceKind } from './service-loop.js'

/** The loop for one kind of service. */
export function orchestratorLoop(deps: LoopDeps & AskDeps, kind: ServiceKind): StoreLoop {
  return new StoreLoop({ ...deps, kind }, ServiceLoop)
}
