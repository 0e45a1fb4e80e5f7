import { shortOfSpace } from '#model/node.js'
import { nodeCount, type Filter, type Refusal } from './filter.js'

const full: Refusal = (nodes) => `${nodeCount(nodes)} ${shortOfSpace}`

/** New tasks need disk space. An attachment follows its container, which exists already. */
export const spaceFilter: Filter = {
  prepare: (task) =>
    task.spec.attachment ? undefined : ({ node }) => (node.description?.spaceProblem === undefined ? undefined : full),
}
