import { mention } from '#model/access/mention.js'
import { sharedNamespacesOf } from '#model/containers/shared-namespaces.js'
import type { ReadTx } from '../../store/store.js'
import type { NodeSet } from '../node-set.js'
import { nodeCount, type Filter, type Refusal } from './filter.js'

/** A task needs the services whose namespaces it joins on its own node. One that has no node yet will follow it. */
export function namespacesFilter(view: () => ReadTx, nodes: NodeSet): Filter {
  return {
    prepare({ spec, serviceAnnotations: { labels } }) {
      const owners = sharedNamespacesOf({ labels, task: spec }).flatMap((name) => {
        const owner = view().byName('service', name)
        const refusal: Refusal = (count) =>
          `${nodeCount(count)} without the ${mention.service(name)}, whose namespace it joins`
        return owner ? { id: owner.id, refusal } : []
      })
      if (owners.length === 0) return undefined
      return (node) => owners.find(({ id }) => nodes.loads.serviceCount(id) > 0 && node.serviceCount(id) === 0)?.refusal
    },
  }
}
