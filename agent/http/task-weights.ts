import type { CanaryRow } from '#model/services/canary.js'
import type { ProxyTask } from './proxy-state.js'

/** Each unit of a weight is an entry in the proxy's map of turns, so the search ends at the first good ones. */
const weightMax = 256
const relativeErrorMax = 0.005

/** Weighs the tasks so that the canary's get its percentage of the requests together, as nearly as whole weights can. */
export function withCanaryWeights(tasks: readonly ProxyTask[], { weight, taskIds }: CanaryRow): readonly ProxyTask[] {
  const ids = new Set(taskIds)
  const serving = tasks.filter(({ isServing }) => isServing)
  const canaries = serving.filter(({ id }) => ids.has(id)).length
  const others = serving.length - canaries
  if (canaries === 0 || others === 0) return tasks
  let best = { canary: 1, other: 1, error: Infinity }
  for (let other = 1; other <= weightMax && best.error > weight * relativeErrorMax; other++) {
    const exact = (other * others * weight) / (canaries * (100 - weight))
    const canary = Math.min(weightMax, Math.max(1, Math.round(exact)))
    const error = Math.abs((100 * canary * canaries) / (canary * canaries + other * others) - weight)
    if (error < best.error) best = { canary, other, error }
  }
  return tasks.map((task) => ({ ...task, weight: ids.has(task.id) ? best.canary : best.other }))
}
