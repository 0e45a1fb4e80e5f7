import type { VolumeHomes } from '../../store/volume-homes.js'
import { nodeCount, type Filter, type Refusal } from './filter.js'

const withoutVolume: Refusal = (nodes) => `${nodeCount(nodes)} without its volume`

/** A task runs only on the node that holds its local volumes. */
export function volumeHomeFilter(homes: VolumeHomes): Filter {
  return {
    prepare(task) {
      const own = homes.of(task)
      if (own.length === 0) return undefined
      return ({ node }) => (own.every(({ nodeId }) => nodeId === node.id) ? undefined : withoutVolume)
    },
  }
}
