import { diskLabels, diskObstacleOf, type Node } from '#model/node.js'
import { nodeCount, type Filter, type Refusal } from './filter.js'

const full: Refusal = (nodes) => `${nodeCount(nodes)} ${diskLabels['short-of-space']}`
const failed: Refusal = (nodes) => `${nodeCount(nodes)} with a failed disk`

function refusalOf(node: Node): Refusal | undefined {
  if (diskObstacleOf(node) === undefined) return undefined
  return node.description?.diskProblem === undefined ? full : failed
}

/** New tasks need a disk that works and has space. An attachment follows its container, which exists already. */
export const spaceFilter: Filter = {
  prepare: (task) => (task.spec.attachment ? undefined : ({ node }) => refusalOf(node)),
}
