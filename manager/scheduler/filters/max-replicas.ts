import type { Filter, Refusal } from './filter.js'

/** Docker's text, which contains no number. */
const exceeded: Refusal = () => 'max replicas per node limit exceed'

/** Limits the tasks of a service on one node. `uncounted` gives the number of tasks that the node leaves out. */
export function maxReplicasFilterWith(uncounted: (nodeId: string, serviceId: string) => number): Filter {
  return {
    prepare({ spec, serviceId }) {
      const limit = spec.placement?.maxReplicas ?? 0
      if (limit === 0) return undefined
      return (node) =>
        node.serviceCount(serviceId) + uncounted(node.node.id, serviceId) < limit ? undefined : exceeded
    },
  }
}

export const maxReplicasFilter = maxReplicasFilterWith(() => 0)
