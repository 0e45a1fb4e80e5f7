import type { Task } from '#model/task.js'

/** With more waiting tasks, a turn has several, because all nodes may have to be ranked for each turn. */
const singleTurnsMax = 1_000
/** The number of turns then. */
const longTurns = 100

/**
 * The tasks in the order in which to place them: first the tasks of services with the fewest tasks on all nodes, which
 * `countOf` returns. If nodes come back one by one, all waiting services share the room on each, and the first service
 * does not fill it with all of its replicas.
 */
export function inTurns(tasks: readonly Task[], countOf: (serviceId: string) => number): Task[] {
  const perTurn = tasks.length > singleTurnsMax ? Math.ceil(tasks.length / longTurns) : 1
  const next = new Map<string, number>()
  const ranked = tasks.map((task) => {
    const { serviceId } = task
    const rank = next.get(serviceId) ?? countOf(serviceId)
    next.set(serviceId, rank + 1)
    return { task, rank: Math.floor(rank / perTurn) }
  })
  // Sorting is stable, so single turns keep the order in which the tasks came.
  const byService = (a: Task, b: Task): number =>
    perTurn === 1 || a.serviceId === b.serviceId ? 0 : a.serviceId < b.serviceId ? -1 : 1
  return ranked.sort((a, b) => a.rank - b.rank || byService(a.task, b.task)).map(({ task }) => task)
}
