import { autoscaleOf, explainOwnReplicas } from './autoscale.js'
import { slotCountOf } from '../data/local-volumes.js'
import type { ServiceSpec } from '../service.js'

/** Says that a service did not get the number of replicas that the client chose. `old` is absent for a new service. */
export function autoscaleWarningsOf(sent: ServiceSpec, stored: ServiceSpec, old?: ServiceSpec): string[] {
  const autoscale = autoscaleOf(stored)
  const [asked, replicas] = [slotCountOf(sent), slotCountOf(stored)]
  if (!autoscale || asked === replicas || asked === (old ? slotCountOf(old) : 1)) return []
  return [
    `${stored.name} has ${replicas} ${replicas === 1 ? 'replica' : 'replicas'}, not ${asked}: ${explainOwnReplicas(autoscale)}`,
  ]
}
