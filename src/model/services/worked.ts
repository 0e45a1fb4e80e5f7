import { hasActivity } from './activity.js'
import { isJobMode, mayStart, type Service, type ServiceSpec } from '../service.js'
import { isStopped } from './stop.js'

export interface ServiceVersion {
  spec: ServiceSpec
  specVersion: number
}

/**
 * The version that new tasks get in place of the current one, while that is held, has failed or is a canary. Undefined if
 * they get the current one.
 */
export function fallbackOf(service: Service): ServiceVersion | undefined {
  const { previousSpec: spec, previousSpecVersion: specVersion = 0 } = service
  if (!spec) return undefined
  if (service.canary) return { spec, specVersion }
  const isHeld = hasActivity(service, 'held')
  if (!isHeld && !hasActivity(service, 'failed')) return undefined
  // Each version of a job without a schedule is a run of its own.
  if (isJobMode(spec.mode) && !service.runs) return undefined
  // A user has stopped that version, perhaps so that it does not run beside the new one's migration.
  if (isStopped({ spec, ...(service.runs && { runs: service.runs }) })) return undefined
  if (isHeld && service.startOrder?.wasStopped) return undefined
  const { current, previous } = service.worked
  // A version that is allowed to start, but has had no occasion yet, is better than one that is not.
  const isBetter = previous || (isHeld && mayStart(service, specVersion))
  return isBetter && !current ? { spec, specVersion } : undefined
}
