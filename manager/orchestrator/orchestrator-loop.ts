import { StoreLoop, type LoopDeps } from '../store/store-loop.js'
import { ServiceLoop, type ServiceKind } from './service-loop.js'

/** The loop for one kind of service. */
export function orchestratorLoop(deps: LoopDeps, kind: ServiceKind): StoreLoop {
  return new StoreLoop({ ...deps, kind }, ServiceLoop)
}
