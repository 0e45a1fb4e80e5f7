import { listSome } from '#base/list-some.js'
import type { Service } from '#model/service.js'
import { budgetOf, describeBudget, findStopWait } from '../orchestrator/rules/stop-budget.js'
import type { ReadTx } from '../store/store.js'
import { protectedStackOf } from '../stacks/rules/protection.js'

/**
 * Why a deployment may not remove these services: their tasks stop at once, so it cannot wait for the budget of a cluster
 * that stays. Ask before any of them is removed.
 */
export function refuseRemovedMembers(tx: ReadTx, removed: readonly Service[]): string[] {
  const isRemoved = ({ id }: Service): boolean => removed.some((one) => one.id === id)
  const reasons = removed.flatMap((service) => {
    const budget = budgetOf(tx, service)
    if (!budget?.isDeclared || budget.services.every(isRemoved)) return []
    const leaving = budget.services.filter(isRemoved)
    const wait = findStopWait(
      tx,
      leaving.flatMap(({ id }) => tx.tasksByService(id)),
      'scaling',
    )
    if (!wait) return []
    const away =
      wait.waitsFor.length > 0 ? ` while ${listSome(wait.waitsFor.map(({ name }) => name))} is away` : ' at once'
    const names = leaving.map(({ spec }) => spec.name)
    // A protected stack refuses that command.
    const atOnce = protectedStackOf(tx, service.spec) ? '' : `, or use "skep service rm ${names.join(' ')}"`
    return `${listSome(names)} cannot be removed${away}, because ${describeBudget(budget)}. Scale to 0 first, which waits for its turn${atOnce}`
  })
  return [...new Set(reasons)]
}
