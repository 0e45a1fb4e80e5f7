import { matches, parseConstraints, type Constraint } from '#model/services/constraint.js'
import { nodeCount, type Filter, type Refusal } from './filter.js'

const unsatisfied: Refusal = (nodes) => `scheduling constraints not satisfied on ${nodeCount(nodes)}`

/** Placement constraints, `node.labels.zone==east`. */
export const constraintFilter: Filter = {
  prepare(task) {
    const expressions = task.spec.placement?.constraints ?? []
    if (expressions.length === 0) return undefined
    let constraints: Constraint[]
    try {
      constraints = parseConstraints(expressions)
    } catch {
      // Constraints are checked when the spec is accepted. If one cannot be parsed even so, it keeps the task off every
      // node.
      return () => unsatisfied
    }
    return ({ node }) => (matches(constraints, node) ? undefined : unsatisfied)
  },
}
