import { nodeName, type Node } from '#model/node.js'
import { isRebooting, rebootGraceMs, rebootLabel, rebootMarkOf, rebootRecoveryMs } from '#model/hosts/reboot.js'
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
