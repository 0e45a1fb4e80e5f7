import { conflict } from '#base/errors.js'
import { isEncrypted, presentOptionsOf } from '#model/networks/encrypted-option.js'
import { nodeName } from '#model/node.js'
import { isWanted } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'

/**
 * A swarm's only node needs no tunnels. Throws `conflict` if it cannot make them, and has tasks that would need them beside
 * another node: they would not start again.
 */
export function checkMayGrow(tx: ReadTx): void {
  const [only, second] = tx.list('node')
  const problem = only?.description?.encryptionProblem
  if (!only || second || problem === undefined) return
  const networks = tx.tasksByNode(only.id).flatMap((task) => (isWanted(task) ? task.networks : []))
  if (networks.some(({ network }) => isEncrypted(presentOptionsOf(network))))
    throw conflict(`traffic between hosts is encrypted, which ${nodeName(only)} cannot do: ${problem}. Then join again`)
}
