import { Availability, NodeState } from '#model/node.js'
import { nodeCount, type Filter, type Refusal } from './filter.js'

const drained: Refusal = (nodes) => `${nodeCount(nodes)} drained`
const paused: Refusal = (nodes) => `${nodeCount(nodes)} paused`
const down: Refusal = (nodes) => `${nodeCount(nodes)} down`
const notReady: Refusal = (nodes) => `${nodeCount(nodes)} not available for new tasks`

/** New tasks need nodes that are up and active. An attachment follows its container, which the user started there. */
export const readyFilter: Filter = {
  prepare:
    (task) =>
    ({ node: { spec, status, description } }) => {
      if (status.state === NodeState.down) return down
      if (task.spec.attachment) return status.state === NodeState.ready ? undefined : notReady
      if (spec.availability === Availability.drain) return drained
      if (spec.availability === Availability.pause) return paused
      return status.state === NodeState.ready && !description?.hostStop ? undefined : notReady
    },
}
