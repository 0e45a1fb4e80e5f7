import { NodeState, type Node } from '#model/node.js'
import type { WriteTx } from '../store/store.js'

/** The node after a change of its status. A goodbye counts until the node is ready again, also once it is down. */
export function withOrderlyStop(node: Node): Node {
  const { orderlyStop: _, ...rest } = node
  if (node.status.state === NodeState.disconnected) return { ...rest, orderlyStop: 'daemon' }
  return node.status.state === NodeState.ready ? rest : node
}

/**
 * When hosts are shut down one after another, the last ones find no quorum to tell. So when a manager returns from an
 * orderly stop, each node with standby copies that this leader still waits for may have stopped in order too.
 */
export function doubtUnheardNodes(tx: WriteTx, old: Node, node: Node, hasSession: (nodeId: string) => boolean): void {
  if (!node.managerStatus || !hasReturned(old, node)) return
  for (const id of new Set(tx.list('volumeStandby').map(({ primaryId }) => primaryId))) {
    const primary = id === node.id || hasSession(id) ? undefined : tx.get('node', id)
    if (!primary || primary.status.state === NodeState.down || primary.orderlyStop) continue
    // A new leader may not have recorded yet that the node is no longer ready.
    const state = primary.status.state === NodeState.ready ? NodeState.unknown : primary.status.state
    tx.update('node', { ...primary, status: { ...primary.status, state }, orderlyStop: 'unheard' })
  }
}

function hasReturned(old: Node, node: Node): boolean {
  const [before, now] = [old.description, node.description]
  if (old.orderlyStop === 'daemon' && node.status.state === NodeState.ready) return true
  return before?.shutDownBootId !== now?.shutDownBootId || (before?.hostStop !== undefined && !now?.hostStop)
}
