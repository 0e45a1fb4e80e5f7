import { goodCopyOf } from '#model/data/volume-standby.js'
import { nodeName } from '#model/node.js'
import type { ReadTx } from '../../store/store.js'

/** Continues the remedy for a volume whose node is down or removed. Empty if the volume has no standby copy. */
export function suggestStandbyPromotion(tx: ReadTx, nodeId: string, volume: string): string {
  const standby = tx.standbysOfVolume(volume).find(({ primaryId }) => primaryId === nodeId)
  const copy = standby && goodCopyOf(standby)
  if (!copy || !tx.get('node', copy.nodeId)) return ''
  const node = tx.get('node', nodeId)
  // A node's record changes when it is found down, and perhaps later.
  const seconds = node ? Math.ceil((node.meta.updatedAtMs - copy.momentMs) / 1000) : 0
  const loss = node && seconds > 0 ? ` (${seconds} s, or more if ${nodeName(node)} is only cut off)` : ''
  return `. Or run "skep volume promote ${volume}", which goes on with the standby copy on ${copy.nodeName}, and loses the writes after ${new Date(copy.momentMs).toISOString()}${loss}`
}
