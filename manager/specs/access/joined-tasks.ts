import { sharedNamespacesOf } from '#model/containers/shared-namespaces.js'
import type { TaskSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { withoutSchedules } from './backups.js'
import { quoted, type Need, type RuleContext } from './rules.js'
import { taskRule } from './service-rules.js'

/**
 * What a deployer needs to join the namespaces of other services. That reaches as far as a shell in their tasks, so it
 * needs the grants for those, and for the tasks that they join in turn.
 */
export function joinedTaskNeeds(task: TaskSpec, context: RuleContext): Need[] {
  const { tx, stack } = context
  const ownersOf = (one: TaskSpec): string[] => sharedNamespacesOf({ labels: { [stackLabel]: stack }, task: one })
  const needs: Need[] = []
  // The loop also visits the names that it adds.
  const names = new Set(ownersOf(task))
  for (const name of names) {
    const owner = tx.byName('service', name)
    if (!owner) continue
    if (owner.spec.labels[stackLabel] !== stack) {
      needs.push(`it may share namespaces only with services of its stack, and ${quoted(name)} is none`)
      continue
    }
    const running = tx.tasksByService(owner.id).filter(({ status }) => status.state <= TaskState.running)
    const specs = new Map(running.map(({ specVersion, spec }) => [specVersion, spec]))
    for (const spec of [owner.spec.task, ...specs.values()]) {
      needs.push(...taskRule(withoutSchedules(spec), { ...context, name }))
      for (const next of ownersOf(spec)) names.add(next)
    }
  }
  return needs
}
