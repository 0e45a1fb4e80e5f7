import type { ServiceSpec } from '#model/service.js'
import { autoscaleOf } from '#model/services/autoscale.js'
import type { ReadTx } from '../../store/store.js'

/** The command that stops a service's tasks. `service scale` refuses a service with autoscaling or scale to zero. */
export function stopCommandOf(spec: ServiceSpec): string {
  return autoscaleOf(spec)
    ? `skep service update --autoscale none --replicas 0 ${spec.name}`
    : `skep service scale ${spec.name}=0`
}

/** The command that stops all services with a volume of this name. Undefined if there are none. */
export function findStopCommand(tx: ReadTx, volume: string): string | undefined {
  const ids = new Set(tx.tasksWithLocalVolume(volume).map(({ serviceId }) => serviceId))
  const services = [...ids].flatMap((id) => tx.get('service', id) ?? [])
  return services.map(({ spec }) => stopCommandOf(spec)).join('; ') || undefined
}
