import { nodeCount, type Filter, type Refusal } from './filter.js'
import type { VolumeHomes } from '../../data/rules/volume-homes.js'

const withoutVolume: Refusal = (nodes) => `${nodeCount(nodes)} without its volume`

/** A task runs only on the node that holds its local volumes, or a directory that it has to stay with. */
export function volumeHomeFilter(homes: VolumeHomes): Filter {
  return {
    prepare(task) {
      const own = homes.requiredBy(task)
      if (own.length === 0) return undefined
      return ({ node }) => (own.every(({ nodeId }) => nodeId === node.id) ? undefined : withoutVolume)
    },
  }
}
