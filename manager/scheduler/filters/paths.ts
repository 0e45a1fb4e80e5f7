import { getOrCreate } from '#base/get-or-create.js'
import { listSome } from '#base/list-some.js'
import { boundPathsOf, findPathGap } from '#model/data/bound-paths.js'
import { explainGap } from '#model/data/path-gap.js'
import type { Filter, Refusal } from './filter.js'

/** A task goes only to a node that has the paths which it binds, and their contents. */
export const pathsFilter: Filter = {
  prepare(task) {
    if (boundPathsOf(task).length === 0) return undefined
    const refusals = new Map<string, Refusal>()
    return ({ node }) => {
      const gap = findPathGap(node, task)
      if (!gap) return undefined
      const refusal: Refusal = (_count, names) =>
        explainGap(task.serviceAnnotations.name, names ? listSome(names) : 'that node', gap).join('. ')
      return getOrCreate(refusals, `${gap.cause} ${gap.path}`, () => refusal)
    }
  },
}
