/**
 * Releases up to 0.6.0 end each change of the cluster with a guard, at which still earlier ones stop: the removal of a row
 * without an id, from a table that may not exist.
 */
export function withoutGuard<Action extends { action: string; id: string }>(actions: Action[]): Action[] {
  const last = actions.at(-1)
  return last?.action === 'remove' && last.id === '' ? actions.slice(0, -1) : actions
}
