import { nodeName, type Node } from '#model/node.js'
import { isRebooting, rebootGraceMs, rebootLabel, rebootMarkOf, rebootRecoveryMs } from '#model/hosts/reboot.js'
import { ofEarlierBoot } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { budgetOf } from '../orchestrator/rules/stop-budget.js'
import type { WriteTx } from '../store/store.js'

/**
 * Returns the node without the label and the pause of `skep node reboot`, if its new description shows that the host has
 * rebooted. The command's silences then end soon. A longer silence is a user's, and stays.
 */
export function finishReboot(tx: WriteTx, old: Node, node: Node, nowMs: number): Node {
  const mark = rebootMarkOf(node.spec.labels)
  if (!mark || old.description?.bootId === node.description?.bootId) return node
  const restore = isRebooting(node) ? mark.restore : undefined
  const untilMs = nowMs + rebootRecoveryMs
  for (const target of restore ? [`node/${nodeName(old)}`, 'no-leader'] : []) {
    const silence = tx.get('alertSilence', target)
    if (silence && silence.untilMs > untilMs && silence.untilMs <= nowMs + rebootGraceMs)
      tx.update('alertSilence', { ...silence, untilMs })
  }
  const { [rebootLabel]: _, ...labels } = node.spec.labels
  const spec = { ...node.spec, labels, availability: restore ?? node.spec.availability }
  return { ...node, spec, specChangedAfter: old.meta.version }
}

/**
 * A node is ready a moment before it reports what a reboot has done to its tasks. Members of clusters must not count as
 * back in that moment, or a stop that has waited for them would take a second one.
 */
export function doubtMembersAfterBoot(tx: WriteTx, old: Node, node: Node): void {
  const [before, now] = [old.description?.bootId, node.description?.bootId]
  if (before === undefined || now === undefined || before === now) return
  for (const task of tx.tasksByNode(node.id)) {
    const service = task.status.state === TaskState.running ? tx.get('service', task.serviceId) : undefined
    if (service && budgetOf(tx, service))
      tx.update('task', { ...task, status: { ...task.status, appliedBy: ofEarlierBoot } })
  }
}
